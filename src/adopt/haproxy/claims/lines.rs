//! Lines that do something else than it seems, or nothing.

use super::config::{Config, Proxy};
use super::options::Opt;
use super::settings::Key;
use super::values::milliseconds;
use crate::adopt::claims::Builder;
use crate::adopt::compose::{Service, Text};
use crate::adopt::haproxy::{Line, Word};
use crate::adopt::machines::Member;
use crate::diagnostic::Diagnostic;
use crate::source::Span;
use crate::system::{Effect, Happens, Id, LineClaim, ProblemClaim, Unit};
use crate::values::Version;

/// Settings that a `frontend` cannot have (`warnifnotcap` in `src/cfgparse-listen.c`, and `src/proxy.c` for timeouts).
const OF_SERVERS: [(&str, &str); 13] = [
    ("balance", ""),
    ("default-server", ""),
    ("fullconn", ""),
    ("http-check", ""),
    ("option", "httpchk"),
    ("option", "redispatch"),
    ("option", "tcp-check"),
    ("retries", ""),
    ("timeout", "check"),
    ("timeout", "connect"),
    ("timeout", "queue"),
    ("timeout", "server"),
    ("timeout", "tunnel"),
];

/// Settings that a `backend` cannot have.
const OF_PORTS: [(&str, &str); 5] =
    [("bind", ""), ("default_backend", ""), ("maxconn", ""), ("timeout", "client"), ("use_backend", "")];

/// HAProxy itself warns of a time below this number of milliseconds that has no unit.
const SUSPICIOUS: u64 = 100;

/// Milliseconds below which a client is disconnected between two requests, or while it types its password.
const SHORTEST: u64 = 1_000;

/// Actions of `http-request` after which no other rule is read.
const FINAL: [&str; 7] = ["auth", "deny", "redirect", "reject", "return", "silent-drop", "tarpit"];

impl<'f> Builder<'f> {
    /// What single lines do.
    pub(super) fn haproxy_lines(
        &mut self,
        member: &'f Member,
        unit: Id<Unit>,
        config: &Config<'_>,
        release: Option<Version>,
    ) {
        let mut found = Vec::new();
        let service = member.service.and_then(|(project, n)| self.folder.projects.get(project)?.model.services.get(n));
        if let Some(service) = service {
            in_container(service, config, release, &mut found);
        }
        for proxy in config.proxies.iter().filter(|proxy| !proxy.is_unsure()) {
            if let Some(address) =
                proxy.binds.first().filter(|line| line.keyword() != "bind").and_then(|line| line.word(2))
            {
                self.address_in_header(address.span(), release);
            }
            misplaced(proxy, &mut found);
            without_unit(proxy, &mut found);
            unchecked(proxy, &mut found);
            too_late(proxy, &mut found);
            keeps_sessions(proxy, &mut found);
            if config.complete {
                no_backend(config, proxy, &mut found);
            }
        }
        if config.is_main && config.complete && !config.has_timeouts {
            without_timeouts(config, &mut found);
        }
        for (effect, at, others) in found {
            self.system.lines.push(LineClaim { unit, effect, at, others });
        }
    }

    /// An address after the name of a section: `cfg_parse_listen` reads it up to 1.5.
    fn address_in_header(&mut self, at: Span, release: Option<Version>) {
        let text =
            Diagnostic::new("address-in-header", "HAProxy 1.6 and newer refuse an address after the name of a section")
                .label(at, "the form of HAProxy 1.5")
                .note("these releases do not start with this file")
                .help("write the address in a line of its own, after `bind`");
        let happens =
            if release.is_some_and(|release| release.at_least(1, 6, 0)) { Happens::Yes } else { Happens::Later };
        self.system.problems.push(ProblemClaim { refused: true, happens, text });
    }
}

/// What a line does, its place, and the places of its reasons.
type Found = (Effect, Span, Vec<Span>);

/// `daemon`, and messages to a syslog that no container has.
fn in_container(service: &Service, config: &Config<'_>, release: Option<Version>, found: &mut Vec<Found>) {
    let words = |command: &crate::adopt::compose::Command| -> Vec<String> {
        command.words.iter().filter_map(|word| Some(word.known()?.to_owned())).collect()
    };
    let (start, command) = (service.entrypoint.as_ref().map(words), service.command.as_ref().map(words));
    let all: Vec<String> = start.iter().chain(&command).flatten().cloned().collect();
    let first = all.first().map_or("haproxy", String::as_str);
    // What an image of their own starts is known only if they built it here.
    let is_official = |image: &str| {
        let name = image.split([':', '@']).next().unwrap_or_default();
        matches!(name, "haproxy" | "library/haproxy" | "docker.io/haproxy") || name.starts_with("haproxytech/")
    };
    let is_known = service.image.as_ref().and_then(Text::known).is_some_and(is_official);
    if all.is_empty() && service.build.is_none() && !is_known {
        return;
    }
    // Other commands may start a syslog, or wait for HAProxy.
    let starts = first == "haproxy" || first.ends_with("/haproxy") || first.starts_with('-');
    if !starts {
        return;
    }
    let lines = || config.globals.iter().flat_map(|global| global.lines()).filter(|line| line.branch().is_none());
    let in_front = all.iter().any(|word| matches!(word.as_str(), "-db" | "-d" | "-Ws"));
    if let Some(line) = lines().filter(|line| line.keyword() == "daemon").last().filter(|_| !in_front) {
        // The entrypoint of the official image adds `-db` to `haproxy` and to bare options.
        let kept = start.is_none() && !first.contains('/');
        found.push((Effect::Background { kept }, line.span(), Vec::new()));
    }
    let logs: Vec<Line<'_>> = lines().filter(|line| line.keyword() == "log").collect();
    let local = |line: &Line<'_>| {
        line.word(1).is_some_and(|word| {
            let to = word.value();
            let host = to.strip_prefix("udp@").unwrap_or(&to).split(':').next().unwrap_or_default().to_owned();
            matches!(host.as_str(), "127.0.0.1" | "localhost" | "/dev/log")
        })
    };
    let mounted = service.volumes.iter().any(|mount| mount.target.written().contains("/dev"));
    if let Some(line) = logs.first()
        && service.network_mode.is_none()
        && !mounted
        && logs.iter().all(local)
    {
        found.push((Effect::LogLost { release }, line.span(), Vec::new()));
    }
}

/// Settings in a section that ignores them.
fn misplaced(proxy: &Proxy<'_>, found: &mut Vec<Found>) {
    let (list, section): (&[(&str, &str)], _) = match proxy.section.keyword() {
        "frontend" => (&OF_SERVERS, "frontend"),
        "backend" => (&OF_PORTS, "backend"),
        _ => return,
    };
    for line in proxy.section.lines() {
        let second = line.word(1).map(Word::value).unwrap_or_default();
        let is = |(first, option): &&(&str, &str)| line.keyword() == *first && (option.is_empty() || second == *option);
        if let Some((first, option)) = list.iter().find(is) {
            let setting = format!("{first} {option}").trim_end().to_owned();
            found.push((Effect::Ignored { setting, section }, line.span(), Vec::new()));
        }
    }
}

/// `timeout client 30`: 30 ms; also `timeout client 500ms`, which no client can keep.
fn without_unit(proxy: &Proxy<'_>, found: &mut Vec<Found>) {
    for key in [Key::Connect, Key::Client, Key::Server, Key::Tunnel, Key::CheckTimeout] {
        let Some((line, word)) = proxy.settings.word(key, 2) else { continue };
        let text = word.value();
        let bare = text.bytes().all(|byte| byte.is_ascii_digit());
        let least = match key {
            Key::Client => SHORTEST,
            _ if bare => SUSPICIOUS,
            _ => 0,
        };
        if let Some(ms) = milliseconds(&text).filter(|ms| (1..least).contains(ms)) {
            let setting = format!("timeout {}", line.word(1).map(Word::value).unwrap_or_default());
            found.push((Effect::Milliseconds { setting, ms }, word.span(), Vec::new()));
        }
    }
}

/// The sections with servers, if the whole configuration has no timeout.
fn without_timeouts(config: &Config<'_>, found: &mut Vec<Found>) {
    let forwards = config.proxies.iter().filter(|proxy| !proxy.servers.is_empty());
    let mut places = forwards.map(|proxy| proxy.section.header().span());
    if let Some(first) = places.next() {
        found.push((Effect::NoTimeouts, first, places.collect()));
    }
}

/// Servers that HAProxy never checks, although there are several of them.
fn unchecked(proxy: &Proxy<'_>, found: &mut Vec<Found>) {
    let is_checked = |of: Opt| proxy.servers.iter().find_map(|server| server.options.word(of));
    let serving = || proxy.servers.iter().filter(|server| server.options.word(Opt::Backup).is_none());
    if !proxy.complete || serving().count() < 2 || proxy.servers.iter().any(|server| server.options.is_unsure()) {
        return;
    }
    let watched = [Opt::Check, Opt::AgentCheck, Opt::Track];
    let without: Vec<Span> = serving()
        .filter(|server| watched.iter().all(|option| server.options.word(*option).is_none()))
        .map(|server| server.line.span())
        .collect();
    let Some(first) = without.first().copied() else { return };
    let others = without.into_iter().skip(1);
    let check = watched.into_iter().find_map(is_checked);
    // Settings of a check show that one was meant.
    let own = |line: &Line<'_>| proxy.section.lines().any(|own| own.span() == line.span());
    let meant = proxy.settings.line(Key::Check).filter(own).map(Line::span).or_else(|| {
        [Opt::Inter, Opt::Fastinter, Opt::Rise, Opt::Fall].into_iter().find_map(is_checked).map(Word::span)
    });
    let (effect, others) = match (check, meant) {
        (Some(word), _) => (Effect::Unchecked { some: true, meant: true }, vec![word.span()]),
        (None, Some(meant)) => (Effect::Unchecked { some: false, meant: true }, vec![meant]),
        (None, None) => (Effect::Unchecked { some: false, meant: false }, others.collect()),
    };
    found.push((effect, first, others));
}

/// Requests that a later line refuses or redirects before `use_backend` is read.
fn too_late(proxy: &Proxy<'_>, found: &mut Vec<Found>) {
    let mut first = None;
    for line in proxy.section.lines() {
        let ends = match line.keyword() {
            "use_backend" => {
                first.get_or_insert(line.span());
                false
            }
            "redirect" => true,
            "http-request" => line.word(1).is_some_and(|word| FINAL.contains(&word.value().as_ref())),
            _ => false,
        };
        if let Some(first) = first.filter(|_| ends) {
            let always = line.flag("if").or(line.flag("unless")).is_none();
            found.push((Effect::Before { always }, line.span(), vec![first]));
            return;
        }
    }
}

/// Brokers whose clients stay connected to them after a failed check.
fn keeps_sessions(proxy: &Proxy<'_>, found: &mut Vec<Found>) {
    let amqp = |word: Word<'_>| matches!(word.value().rsplit(':').next(), Some("5671" | "5672"));
    let brokers = proxy.servers.iter().any(|server| server.line.word(2).is_some_and(amqp));
    let checks = proxy.servers.iter().filter_map(|server| server.options.word(Opt::Check));
    let ends = proxy.servers.iter().any(|server| server.options.word(Opt::MarkedDown).is_some());
    if let Some(check) = checks.min_by_key(|word| word.span()).filter(|_| brokers && !ends && proxy.servers.len() > 1) {
        found.push((Effect::KeepsSessions, check.span(), Vec::new()));
    }
}

/// Names of sections that do not exist.
fn no_backend(config: &Config<'_>, proxy: &Proxy<'_>, found: &mut Vec<Found>) {
    if config.backends.is_empty() || proxy.section.keyword() == "backend" {
        return;
    }
    for (line, word) in proxy.uses.iter().copied().chain(proxy.settings.word(Key::Backend, 1)) {
        let name = word.value();
        // A name can also be an expression.
        if !word.is_dynamic()
            && !name.contains('%')
            && line.branch().is_none()
            && !config.backends.contains_key(name.as_ref())
        {
            found.push((Effect::NoBackend { name: name.into_owned() }, word.span(), Vec::new()));
        }
    }
}
