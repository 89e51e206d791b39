//! Recognises the program that reads a file: by the content first, then by the name.

use std::net::IpAddr;

use camino::Utf8Path;

use super::Kind;
use super::name::{Format, Name};
use super::words::{BLOCKS, DIRECTIVES, KEEPALIVED, SECTIONS, SERVICE, SETTINGS};
use crate::adopt::keys;
use crate::releases::is_rabbitmq_conf_key;
use crate::source::BYTE_ORDER_MARK;

/// What a file is, and how hacc knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Verdict {
    /// It is of this kind.
    Is(Kind, &'static str),
    /// No program of a cluster reads it.
    Not(&'static str),
    /// The rest of the text decides.
    More,
}

use Verdict::{Is, More, Not};

/// What most files of a folder are.
pub(super) const OTHER: &str = "no program of a cluster reads it";

/// Lines that are looked at, at most.
const LINES: usize = 2000;

/// Names that decide if the content does not.
const BY_NAME: [(&str, Kind); 8] = [
    ("haproxy.cfg", Kind::Haproxy),
    ("keepalived.conf", Kind::Keepalived),
    ("nginx.conf", Kind::Nginx),
    ("rabbitmq.conf", Kind::RabbitmqConf),
    ("rabbitmq-env.conf", Kind::RabbitmqEnv),
    ("advanced.config", Kind::RabbitmqTerms),
    ("rabbitmq.config", Kind::RabbitmqTerms),
    ("enabled_plugins", Kind::Plugins),
];

/// Recognises a file by its path and the start of its text; `whole`: there is no more text.
pub(super) fn recognise(path: &Utf8Path, start: &str, whole: bool) -> Verdict {
    let name = Name::of(path);
    let text = start.trim_start_matches(BYTE_ORDER_MARK);
    match name.format {
        Format::Yaml => compose(&name.plain, text, whole),
        Format::Json => json(path, text, whole),
        Format::Hcl => consul(path, text),
        Format::Shell => Is(Kind::Shell, "by its name"),
        Format::Source if keys::has_instances(text) => Is(Kind::Source, "registers instances in Consul"),
        Format::Source if !whole => More,
        Format::Source | Format::Foreign => Not(OTHER),
        Format::Notes => notes(&name.plain, path, text, whole),
        Format::Open => open(&name.plain, path, text, whole),
    }
}

fn by_name(name: &str) -> Option<Kind> {
    BY_NAME.iter().find(|(known, _)| *known == name).map(|(_, kind)| *kind)
}

/// A `.txt`. Notes quote files, so it is one only if it begins and ends like one.
fn notes(name: &str, path: &Utf8Path, text: &str, whole: bool) -> Verdict {
    const NOTES: [&str; 9] = ["doc", "docs", "example", "howto", "install", "note", "notes", "readme", "todo"];
    if let Some(kind) = by_name(name) {
        return Is(kind, "by its name");
    }
    let folder = path.parent().and_then(Utf8Path::file_name).unwrap_or_default();
    if name.split(|c: char| !c.is_alphabetic()).chain([folder]).any(|word| NOTES.contains(&word)) {
        return Not("notes; `--map` tells hacc to read them");
    }
    let lines = statements(text, whole);
    let first = lines.first().map_or("", |line| first_word(line));
    let is_closed = !whole || lines.last().is_some_and(|line| line.ends_with(['}', ';']));
    let verdict = open(name, path, text, whole);
    let is_all = match verdict {
        Is(Kind::Keepalived, _) => KEEPALIVED.contains(&first) && is_closed,
        Is(Kind::Haproxy, _) => SECTIONS.contains(&first),
        Is(Kind::Nginx, _) => (BLOCKS.contains(&first) || DIRECTIVES.contains(&first) || first == "user") && is_closed,
        Is(Kind::Compose, _) => first.ends_with(':'),
        _ => true,
    };
    if is_all { verdict } else { Not("notes that quote a configuration; `--map` tells hacc to read them") }
}

/// A file whose ending tells nothing.
fn open(name: &str, path: &Utf8Path, text: &str, whole: bool) -> Verdict {
    if let Some(rest) = text.strip_prefix("#!") {
        let program = rest.lines().next().unwrap_or_default();
        let shell = program.split([' ', '/']).any(|word| matches!(word, "sh" | "bash" | "dash" | "ash" | "ksh"));
        return if shell { Is(Kind::Shell, "its first line names a shell") } else { Not(OTHER) };
    }
    // Names are in lower case here.
    if name.starts_with(".env") || Utf8Path::new(name).extension() == Some("env") {
        return Not("variables: Compose reads them with its own files");
    }
    let is_word = || text.trim_end().len() >= 16 && text.trim_end().bytes().all(|byte| byte.is_ascii_alphanumeric());
    if name.contains("cookie") && (name.contains("erlang") || name.contains("rabbit") || is_word()) {
        return Is(Kind::Cookie, "by its name");
    }
    let lines = statements(text, whole);
    if lines.iter().take(40).any(|line| line.strip_prefix("topology ").is_some_and(|rest| rest.contains('"'))) {
        return Not("a topology; name it to check it");
    }
    if is_manual(&lines) {
        return Not("a manual that quotes a configuration");
    }
    if is_dockerfile(name, &lines) {
        return Is(Kind::Dockerfile, "has instructions of a Dockerfile");
    }
    if name.contains("hosts") && is_hosts(&lines) {
        return Is(Kind::Hosts, "has addresses with names");
    }
    if name == "hostname" {
        let one = lines.len() == 1 && !lines[0].contains(char::is_whitespace);
        return if one { Is(Kind::Hostname, "by its name") } else { Not(OTHER) };
    }
    if text.trim_start().starts_with(['[', '%'])
        && let Some(kind) = terms(&lines)
    {
        return Is(kind, "has Erlang terms for RabbitMQ");
    }
    // `compose.yml.prod`, `definitions.json.mq1`
    let inner = match lines.first() {
        Some(first) if first.starts_with('{') => json(path, text, true),
        Some(first) if first_word(first).ends_with(':') && name.contains("compose") => compose("", text, true),
        _ => Not(OTHER),
    };
    if inner != Not(OTHER) {
        return inner;
    }
    if lines.iter().any(|line| KEEPALIVED.contains(&first_word(line))) {
        return Is(Kind::Keepalived, "has blocks of keepalived");
    }
    if is_haproxy(&lines) {
        return Is(Kind::Haproxy, "has sections of HAProxy");
    }
    if let Some(why) = nginx(&lines) {
        return Is(Kind::Nginx, why);
    }
    if name != "rabbitmq-env.conf" && is_rabbitmq_conf(path, &lines) {
        return Is(Kind::RabbitmqConf, "has keys of rabbitmq.conf");
    }
    // Supervisor has a `nginx.conf` too.
    if lines.first().is_some_and(|line| line.starts_with("[program:")) {
        return Not(OTHER);
    }
    by_name(name).map_or(Not(OTHER), |kind| Is(kind, "by its name"))
}

/// The lines without blank ones and comments; a last one that may be cut is left out.
fn statements(text: &str, whole: bool) -> Vec<&str> {
    let text = if whole { text } else { text.rsplit_once('\n').map_or(text, |(lines, _)| lines) };
    let lines = text.lines().take(LINES).map(str::trim);
    lines
        .filter(|line| !line.is_empty() && !line.starts_with(['#', '!', '%', ';']) && !line.starts_with("//"))
        .collect()
}

fn first_word(line: &str) -> &str {
    line.split(|c: char| c.is_whitespace() || c == '{').next().unwrap_or_default()
}

/// A manual page begins with `KEEPALIVED.CONF(5)`, and a summary of the syntax has `vrrp_instance <STRING>`.
fn is_manual(lines: &[&str]) -> bool {
    let is_title = |line: &&str| matches!(first_word(line).as_bytes(), [b'A'..=b'Z', .., b'(', b'1'..=b'8', b')']);
    let is_syntax =
        |line: &&str| line.strip_prefix("vrrp_instance").is_some_and(|rest| rest.trim_start().starts_with("<STRING>"));
    lines.first().is_some_and(is_title) || lines.iter().any(is_syntax)
}

fn is_dockerfile(name: &str, lines: &[&str]) -> bool {
    let named = ["dockerfile", "containerfile"].iter().any(|known| {
        name.strip_prefix(known).is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '-', '_']))
            || name.strip_suffix(known).is_some_and(|rest| rest.ends_with('.'))
    });
    let is = |line: &&str, words: &[&str]| words.iter().any(|word| first_word(line).eq_ignore_ascii_case(word));
    let from = lines.iter().any(|line| is(line, &["FROM"]));
    let begins = lines.first().is_some_and(|line| is(line, &["FROM", "ARG"]));
    let more = lines.iter().any(|line| is(line, &["RUN", "COPY", "ADD", "CMD", "ENTRYPOINT"]));
    from && (named || (begins && more))
}

/// Most lines are an address and names. An inventory of Ansible has settings or groups.
fn is_hosts(lines: &[&str]) -> bool {
    let entry = |line: &&&str| {
        let mut words = line.split_whitespace();
        words.next().is_some_and(|word| word.parse::<IpAddr>().is_ok()) && words.next().is_some()
    };
    lines.iter().filter(entry).count() * 2 > lines.len()
        && !lines.iter().any(|line| line.contains('=') || line.starts_with('['))
}

/// `advanced.config` or `enabled_plugins`.
fn terms(lines: &[&str]) -> Option<Kind> {
    let first = lines.first()?;
    if lines.iter().any(|line| line.replace(' ', "").contains("{rabbit")) {
        return Some(Kind::RabbitmqTerms);
    }
    let atoms =
        |line: &&str| line.bytes().all(|byte| byte.is_ascii_lowercase() || b"[]_,. \t0123456789'".contains(&byte));
    (first.starts_with('[') && lines.iter().all(atoms) && lines.iter().any(|line| line.contains("rabbitmq_")))
        .then_some(Kind::Plugins)
}

fn is_haproxy(lines: &[&str]) -> bool {
    let plain = |line: &&&str| !line.ends_with([';', '{', '}']);
    let has = |words: &[&str]| lines.iter().filter(plain).any(|line| words.contains(&first_word(line)));
    // `listen` is a directive of nginx too, and ends with `;` there. PHP-FPM and other programs write `listen = 9000` below `[www]`.
    let foreign = |line: &&str| {
        line.ends_with(';')
            || (line.starts_with('[') && line.ends_with(']'))
            || line.split_whitespace().nth(1).is_some_and(|word| word.starts_with('='))
    };
    has(&SECTIONS) && has(&SETTINGS) && !lines.iter().any(foreign)
}

fn nginx(lines: &[&str]) -> Option<&'static str> {
    let known = |word: &str| {
        DIRECTIVES.contains(&word)
            || ["proxy_", "fastcgi_", "uwsgi_", "gzip_"].iter().any(|start| word.starts_with(start))
    };
    let directive = |line: &str| line.ends_with(';') && known(first_word(line));
    let block = |line: &str| BLOCKS.contains(&first_word(line)) && (line.contains('{') || !line.contains(' '));
    let within =
        |line: &str| line.split_once('{').is_some_and(|(_, rest)| directive(rest.trim_end_matches(['}', ' ']).trim()));
    if lines.iter().any(|line| block(line)) && lines.iter().any(|line| directive(without_comment(line)) || within(line))
    {
        return Some("has blocks of nginx");
    }
    let all = !lines.is_empty() && lines.iter().all(|line| directive(without_comment(line)));
    all.then_some("has only directives of nginx: another file includes it")
}

fn without_comment(line: &str) -> &str {
    line.split_once(" #").map_or(line, |(line, _)| line.trim_end())
}

fn is_rabbitmq_conf(path: &Utf8Path, lines: &[&str]) -> bool {
    /// Other programs have these as well.
    const COMMON: [&str; 3] = ["heartbeat", "log.", "queue_"];
    let (mut known, mut own) = (0, path.as_str().to_ascii_lowercase().contains("rabbit"));
    for line in lines {
        let Some((key, _)) = line.split_once('=') else { return false };
        if is_rabbitmq_conf_key(key.trim()) {
            known += 1;
            own |= !COMMON.iter().any(|start| key.starts_with(start));
        }
    }
    own && known * 2 > lines.len()
}

fn compose(name: &str, text: &str, whole: bool) -> Verdict {
    let named = ["docker-compose", "compose", "docker-stack"]
        .iter()
        .any(|start| name.strip_prefix(start).is_some_and(|rest| rest.starts_with(['.', '-', '_'])));
    if named {
        return Is(Kind::Compose, "by its name");
    }
    let begins =
        if text.starts_with("services:") { Some(0) } else { memchr::memmem::find(text.as_bytes(), b"\nservices:") };
    let Some(at) = begins else { return if whole { Not(OTHER) } else { More } };
    let mut deep = None;
    for line in text[at..].trim_start().lines().skip(1).take(LINES) {
        let content = line.trim_start();
        let indent = line.len() - content.len();
        if content.is_empty() || content.starts_with('#') {
            continue;
        }
        if indent == 0 || content.starts_with("- ") && deep.is_none() {
            return Not(OTHER);
        }
        let service = *deep.get_or_insert(indent);
        let key = content.split_once(':').map_or("", |(key, _)| key);
        if indent > service && SERVICE.contains(&key) {
            return Is(Kind::Compose, "has services of Compose");
        }
    }
    if whole { Not(OTHER) } else { More }
}

fn json(path: &Utf8Path, text: &str, whole: bool) -> Verdict {
    let has = |key: &str| {
        let quoted = format!("\"{key}\"");
        memchr::memmem::find_iter(text.as_bytes(), &quoted)
            .any(|at| text[at + quoted.len()..].trim_start().starts_with(':'))
    };
    let count = |keys: &[&str]| keys.iter().filter(|key| has(key)).count();
    if has("rabbit_version")
        || has("rabbitmq_version")
        || (has("vhosts") && count(&["permissions", "policies", "users"]) > 0)
    {
        return Is(Kind::Definitions, "has definitions of RabbitMQ");
    }
    let parts =
        count(&["bindings", "exchanges", "permissions", "policies", "queues", "topic_permissions", "users", "vhosts"]);
    if parts >= 2 && path.as_str().to_ascii_lowercase().contains("definitions") {
        return Is(Kind::Definitions, "has definitions of RabbitMQ");
    }
    let consul =
        count(&["bind_addr", "bootstrap_expect", "client_addr", "data_dir", "datacenter", "node_name", "retry_join"]);
    let is_agent = has("datacenter") && has("server") && count(&["acl", "connect", "encrypt", "ui_config"]) > 0;
    if consul >= 2
        || is_agent
        || (in_consul(path) && consul + count(&["check", "checks", "encrypt", "service", "services"]) > 0)
    {
        return Is(Kind::Consul, "has settings of Consul");
    }
    // The export of a broker may begin with its bindings or queues.
    if !whole && parts > 0 { More } else { Not(OTHER) }
}

fn in_consul(path: &Utf8Path) -> bool {
    path.as_str().to_ascii_lowercase().contains("consul")
}

fn consul(path: &Utf8Path, text: &str) -> Verdict {
    const OWN: [&str; 15] = [
        "acl",
        "bind_addr",
        "bootstrap_expect",
        "client_addr",
        "connect",
        "data_dir",
        "datacenter",
        "encrypt",
        "node_name",
        "ports",
        "retry_join",
        "server",
        "service",
        "services",
        "ui_config",
    ];
    let top = || text.lines().take(LINES).filter(|line| line.starts_with(|c: char| c.is_ascii_lowercase()));
    let key =
        |line: &str| line.split(|c: char| c.is_whitespace() || "={".contains(c)).next().unwrap_or_default().to_owned();
    let found = top().filter(|line| OWN.contains(&key(line).as_str())).count();
    // Nomad has blocks where Consul has switches.
    let nomad =
        top().any(|line| matches!(key(line).as_str(), "server" | "client" | "job" | "plugin") && line.contains('{'));
    if !nomad && found >= if in_consul(path) { 1 } else { 2 } {
        Is(Kind::Consul, "has settings of Consul")
    } else {
        Not(OTHER)
    }
}
