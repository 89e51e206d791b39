//! Native lines in `haproxy.cfg`.

use crate::system::native::Statement;

use super::{Pending, among, append, overlay};

/// Keywords of which only one line in a section counts, or whose lines are one setting.
const SINGLE: &str = "backlog balance chroot cookie default_backend description fullconn hard-stop-after hash-type http-reuse \
    localpeer log maxconn mode monitor-uri nbthread node pidfile retries retry-on server-state-file source stick stick-table";

pub(super) fn merge(file: &mut Vec<Statement>, pending: &mut Pending<'_>) {
    for section in &mut *file {
        let (kind, name) = (section.word(0).to_owned(), section.word(1).to_owned());
        let Some(lines) = &mut section.block else { continue };
        if among("global defaults", &kind) {
            overlay(lines, pending.take(&kind, ""), key);
        }
        let mut added = Vec::new();
        if among("frontend listen", &kind) {
            let backends = lines.iter().filter(|line| among("use_backend default_backend", line.word(0)));
            let ports: Vec<&str> = std::iter::once(name.as_str()).chain(backends.map(|line| line.word(1))).collect();
            let mut layers: Vec<Vec<Statement>> =
                ports.iter().flat_map(|port| pending.take("frontend", port)).collect();
            layers.sort_by_key(|layer| layer.first().map(|line| line.at));
            added = layers.concat();
            let options: Vec<Statement> = ports.iter().flat_map(|port| pending.options(["bind", port, ""])).collect();
            for line in lines.iter_mut().filter(|line| line.word(0) == "bind") {
                append(line, &options);
            }
        }
        if among("backend listen", &kind) {
            added.extend(pending.take("backend", &name).concat());
            let options = pending.options(["server", &name, ""]);
            for line in lines.iter_mut().filter(|line| line.word(0) == "server") {
                let own = pending.options(["server", &name, line.word(1)]);
                append(line, &options);
                append(line, &own);
            }
        }
        if !added.is_empty() {
            proxy(lines, added);
        }
    }
    overlay(file, pending.take("haproxy", ""), |of| of.block.as_ref().map(|_| [of.word(0), of.word(1)].join(" ")));
}

fn proxy(lines: &mut Vec<Statement>, added: Vec<Statement>) {
    let is_step = |line: &Statement| among("http-check tcp-check", line.word(0));
    let has_check = added.iter().any(|line| key(line).is_some_and(|key| key == "check"));
    if has_check || added.iter().any(|line| is_step(line) && among("connect send send-binary", line.word(1))) {
        lines.retain(|line| !is_step(line));
    }
    // It would answer the requests that are meant for the native backends.
    if added.iter().any(|line| among("use_backend default_backend", line.word(0))) {
        lines.retain(|line| !is_not_found(line));
    }
    overlay(lines, [added, Vec::new()], key);
    if lines.iter().all(|line| !line.word(0).starts_with('.')) {
        let mut after_server = false;
        let mut ranked: Vec<(u8, Statement)> = Vec::new();
        for line in std::mem::take(lines) {
            // `default-server` applies to the servers below it.
            after_server |= line.at.is_some() && line.word(0) == "server";
            ranked.push((if after_server && line.word(0) == "default-server" { LAST } else { rank(&line) }, line));
        }
        ranked.sort_by_key(|(rank, _)| *rank);
        lines.extend(ranked.into_iter().map(|(_, line)| line));
    }
}

fn is_not_found(line: &Statement) -> bool {
    !line.at.is_some() && [1, 2, 3, 4].map(|n| line.word(n)) == ["deny", "deny_status", "404", "unless"]
}

const LAST: u8 = 10;

/// The order in which HAProxy evaluates rules. Native ones come before those of hacc that end the evaluation.
fn rank(line: &Statement) -> u8 {
    let own = u8::from(!line.at.is_some());
    match (line.word(0), line.word(1)) {
        ("tcp-request", "connection") => 1,
        ("tcp-request", "session") => 2,
        ("tcp-request", "content") | ("monitor", _) => 3 + own,
        ("http-request", _) => 5 + u8::from(is_not_found(line)),
        ("redirect", _) => 7,
        ("use_backend" | "default_backend" | "use-server", _) => 8 + own,
        ("server" | "server-template", _) => LAST,
        _ => 0,
    }
}

fn key(line: &Statement) -> Option<String> {
    let skipped = usize::from(line.word(0) == "no");
    let (first, second) = (line.word(skipped), line.word(skipped + 1));
    Some(match (first, second) {
        ("option", "httplog" | "httpslog" | "tcplog") | ("log-format", _) => "log-format".to_owned(),
        ("option", _) if second.ends_with("chk") || second.ends_with("-check") => "check".to_owned(),
        ("user" | "uid", _) => "user".to_owned(),
        ("group" | "gid", _) => "group".to_owned(),
        ("option" | "timeout" | "errorfile" | "server" | "bind", _)
        | ("stats", "uri" | "refresh")
        | ("tcp-request", "inspect-delay")
        | ("http-check" | "tcp-check", "expect") => format!("{first} {second}"),
        _ if among(SINGLE, first) => first.to_owned(),
        _ => return None,
    })
}
