use rustc_hash::FxHashSet;

use crate::lint::proxies::program;
use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::system::{Effect, Host, Id, Program, System, Unit};

/// A server of a proxy, or a check of keepalived, with a port on which its member does not listen.
pub const RULE: Rule = Rule {
    name: "server-port-closed",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/server-port-closed.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    tracked(context.system, sink);
    for line in context.system.lines.values() {
        let Effect::PortClosed { by, port, instead, published, check } = line.effect else { continue };
        let name = &context.system.units[by].name;
        let open = instead.map_or_else(String::new, |instead| format!(", but on {instead}"));
        let help = match (instead, program(context.system, by)) {
            (Some(instead), _) => format!("write port {instead}"),
            (None, Program::Rabbitmq) => "write a port that it opens, or enable the plugin for this one".to_owned(),
            (None, _) => "write a port that it opens".to_owned(),
        };
        sink.finding(format!("`{}` does not listen on port {port}{open}", name.value))
            .confidence(Confidence::Likely)
            .label(line.at, if published { "only the host has this port" } else { "closed" })
            .labels(line.others.iter().map(|span| (*span, format!("`{}` listens here", name.value))))
            .note(if check {
                "every check fails: HAProxy marks the server as down, although it is healthy"
            } else if published {
                "every connection is refused: a published port exists on the host, not between containers"
            } else {
                "every connection is refused, although the server is healthy"
            })
            .help_in_files(help)
            .emit();
    }
}

/// Checks of HAProxy by keepalived that ask a port of their own machine.
fn tracked(system: &System, sink: &mut Sink) {
    let mut known: FxHashSet<Id<Unit>> = system.processes.values().map(|claim| claim.unit).collect();
    let published = system.publishes.values().filter_map(|claim| Some((claim.host, *claim.port.known()?)));
    let mut open: FxHashSet<(Id<Host>, i64)> = published.collect();
    for listen in system.listens.values() {
        if let Some(port) = listen.port.known() {
            open.insert((system.units[listen.unit].host, *port));
        } else {
            known.remove(&listen.unit);
        }
    }
    let mut seen = FxHashSet::default();
    for claim in system.vrrps.values().filter(|claim| program(system, claim.unit) == Program::Haproxy) {
        let (unit, Some(check)) = (&system.units[claim.unit], &claim.check) else { continue };
        let Some(port) = check.script.known().and_then(|command| asked(command)) else { continue };
        let Some(first) = unit.listens.first().filter(|_| known.contains(&claim.unit)) else { continue };
        if open.contains(&(unit.host, port)) || !seen.insert(check.script.span()) {
            continue;
        }
        sink.finding(format!(
            "HAProxy of `{}` does not listen on port {port}, which keepalived checks",
            unit.name.value
        ))
        .confidence(Confidence::Likely)
        .label(check.script.span(), "closed")
        .label(system.listens[*first].port.span(), "HAProxy listens here")
        .note("every check fails: keepalived takes HAProxy for dead, although it is healthy")
        .help_in_files("write a port that HAProxy opens, or add a `bind` for this one")
        .emit();
    }
}

/// The port of the machine itself that a single command tries. Others can talk to a `stats socket`, which is no `bind`.
fn asked(command: &str) -> Option<i64> {
    let words = || command.split([' ', '/', ':', '\'', '"']).filter(|word| !word.is_empty());
    let probes = words().any(|word| matches!(word, "curl" | "wget" | "-z" | "-zv" | "-vz"));
    if !(probes || command.contains("/dev/tcp/")) || command.contains(['|', ';', '!']) {
        return None;
    }
    words().skip_while(|word| !matches!(*word, "127.0.0.1" | "localhost")).nth(1)?.parse().ok()
}
