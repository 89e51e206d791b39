//! Lines that are valid alone, but that HAProxy refuses together or without another one. Each was tried with 2.2 to 3.2.

use rustc_hash::FxHashMap;

use super::config::{Config, Proxy};
use super::options::Opt;
use super::settings::Key;
use crate::readers::among;
use crate::readers::haproxy::faults::{Fault, Faults, OLDEST, TESTED};
use crate::readers::haproxy::grammar::is_placeholder;
use crate::readers::haproxy::{Line, Section, Word};
use crate::readers::problems::clip;
use crate::values::Mode;

const RENAME: &str = "give one of them another name, or remove it";

/// Names that are defined twice. Only within one file: HAProxy may read two files as alternatives.
pub(super) fn repeated(config: &Config<'_>, faults: &mut Faults) {
    for file in &config.files {
        let mut seen = FxHashMap::default();
        for section in file.sections().filter(|section| section.header().branch().is_none()) {
            let spaces: &[_] = match section.keyword() {
                "listen" => &[("frontend", (1, 6)), ("backend", (1, 6))],
                "frontend" => &[("frontend", (1, 6)), ("proxy", (3, 3))],
                "backend" => &[("backend", (1, 6)), ("proxy", (3, 3))],
                "resolvers" => &[("resolvers", OLDEST)],
                "peers" => &[("peers", TESTED)],
                "cache" => &[("cache", TESTED)],
                _ => continue,
            };
            let Some(name) = section.name() else { continue };
            for (space, since) in spaces {
                // Most configurations with one name for a frontend and its backend run on older releases.
                if let Some(first) = seen.insert((*space, name.raw()), name.span())
                    && (*space != "proxy" || faults.oldest > TESTED)
                {
                    let fault =
                        Fault::new(name.span(), format!("two sections are called `{}`", clip(name.raw())), RENAME);
                    faults.push(fault.with(first, "the first one").since(*since));
                }
            }
            repeated_lines(section, faults);
        }
    }
}

fn repeated_lines(section: Section<'_>, faults: &mut Faults) {
    let mut seen = FxHashMap::default();
    for line in section.lines().filter(|line| line.branch().is_none()) {
        let name = match (line.keyword(), line.word(1)) {
            ("server" | "nameserver", Some(name)) if line.flag("id").is_none() => name.raw(),
            ("stick-table", _) => "",
            _ => continue,
        };
        let Some(first) = seen.insert((line.keyword(), name), line.span()) else { continue };
        let fault = if name.is_empty() {
            Fault::new(line.span(), "this section has two stick tables", "move one to a `backend` of its own")
        } else {
            Fault::new(line.span(), format!("two servers of this section are called `{}`", clip(name)), RENAME)
        };
        faults.push(fault.with(first, "the first one").since((2, 0)));
    }
}

pub(super) fn find(config: &Config<'_>, faults: &mut Faults) {
    let verifies = config.is_closed && config.global("ssl-server-verify").is_none_or(|word| word.is("required"));
    let allows_commands = !config.is_closed || config.global_lines().any(|line| line.keyword() == "external-check");
    for proxy in config.active() {
        routes(config, proxy, faults);
        binds(proxy, faults);
        check_steps(proxy, faults);
        if config.knows_defaults() {
            servers(proxy, verifies, faults);
        }
        if let Some((_, word)) =
            proxy.settings.word(Key::Check, 1).filter(|(_, word)| word.is("external-check") && !allows_commands)
        {
            faults.push(Fault::new(
                word.span(),
                "external checks are not enabled",
                "write `external-check` in `global`",
            ));
        }
    }
    let has_more_counters = !config.is_closed || config.global("tune.stick-counters").is_some();
    let is_beyond =
        |word: &Word<'_>| word.raw().strip_prefix("track-sc").is_some_and(|n| n.parse::<u32>().is_ok_and(|n| n > 2));
    for line in config.files.iter().flat_map(|file| file.lines()).filter(|line| is_literal(*line)) {
        if let Some(word) = line.words().take(3).find(is_beyond).filter(|_| !has_more_counters) {
            let help = "write `track-sc0` to `track-sc2`, or raise `tune.stick-counters`";
            faults.push(
                Fault::new(word.span(), "HAProxy has only three stick counters", help)
                    .unless(Some("it was built with more")),
            );
        }
        if let Some(fault) = within(line) {
            faults.push(fault);
        }
    }
}

/// Whether HAProxy reads exactly these words.
fn is_literal(line: Line<'_>) -> bool {
    line.branch().is_none() && !line.words().any(|word| word.is_dynamic() || word.raw().contains('$'))
}

/// Arguments of one line that need or exclude each other.
fn within(line: Line<'_>) -> Option<Fault> {
    let count = |words: &str| words.split(' ').filter(|word| line.flag(word).is_some()).count();
    let fault = |message: &str, help: &str| Fault::new(line.span(), message, help);
    Some(match (line.keyword(), line.word(1)?.raw()) {
        ("stick-table", _) if count("type size") < 2 => {
            fault("a stick table needs `type` and `size`", "add what is missing")
        }
        ("frontend" | "listen", _)
            if line.word(2).is_some_and(|word| !word.raw().contains(':')) && line.section()?.from().is_none() =>
        {
            fault(
                "only `from DEFAULTS` may follow the name of a section",
                "write a name without spaces, and addresses after `bind`",
            )
        }
        ("cookie", _) if count("insert prefix rewrite") > 1 => {
            fault("`insert`, `prefix` and `rewrite` exclude each other", "keep one of them")
        }
        ("option", "pgsql-check") if line.words().len() < 4 => {
            fault("`option pgsql-check` needs a user", "add `user NAME`").since(TESTED)
        }
        ("option", "httpchk") if line.word(4).is_some_and(|version| version.value().contains("\r\n")) => {
            let help = "write them in a line of their own: `http-check send hdr Host NAME`";
            fault("`option httpchk` has headers after the HTTP version", help).since((2, 7))
        }
        ("no", "option")
            if line.word(2).is_some_and(|name| among("forwardfor httpchk httplog tcp-check tcplog", name.raw())) =>
        {
            fault(
                "this option cannot be turned off with `no`",
                "move the option from `defaults` to the sections that need it",
            )
            .since(TESTED)
        }
        _ => return None,
    })
}

fn routes(config: &Config<'_>, front: &Proxy<'_>, faults: &mut Faults) {
    for (word, back) in config.routes(front) {
        if std::ptr::eq(front, back) {
            faults.push(Fault::new(word.span(), "this section names itself as its backend", "remove the line"));
        } else if config.mode(front) == Some(Mode::Http) && config.mode(back) == Some(Mode::Tcp) {
            let message =
                format!("a frontend in `mode http` cannot use `{}`, which is in `mode tcp`", clip(word.raw()));
            let fault = Fault::new(word.span(), message, "write the same `mode` in both sections");
            faults.push(fault.with(back.mode_place(), "`mode tcp`, which is also the default"));
        }
    }
}

fn binds(proxy: &Proxy<'_>, faults: &mut Faults) {
    let has_store = proxy.section.last_of(&["ssl-f-use"]).is_some();
    for line in proxy.binds.iter().filter(|line| is_literal(**line)) {
        let any = |words: &str| words.split(' ').find_map(|word| line.flag(word));
        let certificate = any("crt crt-list default-crt generate-certificates strict-sni");
        let verifies = line.value_of("verify").filter(|word| !word.is("none"));
        faults.push(match (line.flag("ssl"), certificate, verifies) {
            (Some(ssl), None, _) if !has_store => {
                Fault::new(ssl.span(), "this TLS port has no certificate", "add `crt FILE`")
            }
            (None, Some(word), _) => Fault::new(word.span(), "this port has a certificate, but no `ssl`", "add `ssl`")
                .ignored("the port expects plain text, so every TLS handshake fails"),
            (Some(_), _, Some(word)) if !has_store && any("ca-file ca-verify-file crt-list").is_none() => {
                Fault::new(word.span(), "HAProxy has no authority to verify clients with", "add `ca-file FILE`")
            }
            _ => continue,
        });
    }
}

fn servers(proxy: &Proxy<'_>, verifies: bool, faults: &mut Faults) {
    for server in proxy.sure_servers().filter(|server| is_literal(server.line)) {
        let option = |option| server.options.word(option);
        if let Some(ssl) = option(Opt::Ssl).or(option(Opt::Check).and(option(Opt::CheckSsl)))
            && option(Opt::Verify).map_or(verifies, |word| word.is("required"))
            && option(Opt::Authority).is_none()
        {
            let help = "add `ca-file FILE`; or `verify none`, which accepts any certificate";
            faults.push(Fault::new(ssl.span(), "HAProxy has no authority to verify this server with", help));
        }
        let Some(check) = option(Opt::Check) else { continue };
        if let Some(track) = option(Opt::Track) {
            let fault = Fault::new(track.span(), "a server cannot have both `check` and `track`", "remove one of them");
            faults.push(fault.with(check.span(), "its own check"));
        }
        let lacks_port = |word: &Word<'_>| {
            !word.raw().contains([':', '/', '@']) && !word.raw().starts_with('_') && !is_placeholder(word.raw())
        };
        if let Some(address) = server.line.word(2).filter(lacks_port)
            && option(Opt::Port).or(option(Opt::Addr)).or(option(Opt::Healthcheck)).is_none()
            && proxy.settings.line(Key::CheckElsewhere).is_none()
            && proxy.settings.word(Key::Check, 1).is_none_or(|(_, kind)| !kind.is("external-check"))
        {
            let help = "write `:PORT` after the address, or add `port PORT`";
            faults.push(Fault::new(address.span(), "the check of this server has no port", help).since((1, 8)));
        }
    }
}

/// The order of `connect`, `send` and `expect`.
fn check_steps(proxy: &Proxy<'_>, faults: &mut Faults) {
    for keyword in ["http-check", "tcp-check"] {
        let (mut last, mut connects): (Option<Word<'_>>, bool) = (None, false);
        for line in proxy.section.lines().filter(|line| line.keyword() == keyword) {
            let Some(step) = line.word(1).filter(|step| among("connect expect send send-binary", step.raw())) else {
                continue;
            };
            if line.branch().is_some() {
                return;
            }
            let is_late = if step.is("connect") { !connects } else { step.is("send") && keyword == "http-check" };
            if let Some(before) = last.filter(|last| is_late && !last.is("connect")) {
                let message = format!("`{keyword} {}` cannot follow `{}` here", step.raw(), before.raw());
                let fault = Fault::new(
                    step.span(),
                    message,
                    "write one `connect`, one `send` and then `expect` for each request",
                );
                faults.push(fault.with(before.span(), "the step before it").since(TESTED));
            }
            connects |= step.is("connect");
            last = Some(step);
        }
    }
}
