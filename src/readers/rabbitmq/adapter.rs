//! How hacc recognises RabbitMQ and its files.

use super::{Parsed, claims, conf, cookie, env, plugins, statements, terms, unused};
use crate::readers::folder::{FileType, Kind, OTHER, Sample, Syntax, Tree, Verdict, wrap};
use crate::readers::{Adapter, json};
use crate::releases::{SERVICES, is_rabbitmq_conf_key};
use crate::system::Program;

pub(in crate::readers) static ADAPTER: Adapter = Adapter {
    name: "rabbitmq",
    aliases: "rabbitmq-server",
    local_images: "rabbit",
    files: &[CONFIG, TERMS, ENV, PLUGINS, DEFINITIONS, COOKIE],
    detect,
    file_prefixes: "definitions",
    file_words: "advanced cookie definitions enabled env erlang plugins",
    folders: "rabbitmq-server",
    state_folder: Some("rabbitmq"),
    setup_job: |words| is_setup(words).then_some("its command only sets up other brokers"),
    unused_files: unused::files,
    port_name: |port| SERVICES.iter().find(|of| of.port == port).map(|of| of.name),
    // Management and metrics. Another image than the official one does not show its plugins; hacc's brokers have both.
    implied_ports: &[15_672, 15_692],
    start_commands: "rabbitmq-diagnostics rabbitmq-server",
    claims: |folder, _| Box::new(claims::Brokers::new(folder)),
    statements: |system| Box::new(statements::Pass::of(system)),
    ..Adapter::DEFAULT
};

const PROGRAM: Option<Program> = Some(Program::Rabbitmq);

pub(super) const CONFIG: Kind = &FileType {
    file_names: &["rabbitmq.conf"],
    needs_line_feeds: Some("RabbitMQ"),
    ..FileType::new("rabbitmq.conf", "configuration of RabbitMQ", PROGRAM, |text| {
        wrap(conf::read(text), |file| Tree::custom(Parsed::Conf(file)))
    })
};

pub(super) const TERMS: Kind = &FileType {
    file_names: &["advanced.config", "rabbitmq.config"],
    comments: &["%"],
    ..FileType::new("advanced.config", "configuration of RabbitMQ", PROGRAM, |text| {
        wrap(terms::read(text), |file| Tree::custom(Parsed::Terms(file)))
    })
};

const ENV: Kind = &FileType {
    file_names: &["rabbitmq-env.conf"],
    ..FileType::new("rabbitmq-env.conf", "environment of RabbitMQ", PROGRAM, |text| {
        wrap(env::read(text), |file| Tree::custom(Parsed::Env(file)))
    })
};

const PLUGINS: Kind = &FileType {
    file_names: &["enabled_plugins"],
    comments: &["%"],
    ..FileType::new("enabled_plugins", "plugins of RabbitMQ", PROGRAM, |text| {
        wrap(plugins::read(text), |file| Tree::custom(Parsed::Plugins(file)))
    })
};

const COOKIE: Kind = &FileType {
    mounted_as: Some((".erlang.cookie", "a service has it as its cookie")),
    comments: &[],
    ..FileType::new("cookie", "Erlang cookie", PROGRAM, |text| {
        wrap(cookie::read(text), |file| Tree::custom(Parsed::Cookie(file)))
    })
};

pub(super) const DEFINITIONS: Kind = &FileType {
    comments: &[],
    ..FileType::new("definitions", "definitions of RabbitMQ", PROGRAM, |text| wrap(json::read(text), Tree::Json))
};

fn detect(file: &Sample<'_>) -> Option<Verdict> {
    match file.syntax {
        Syntax::Unknown if is_cookie(file.name, file.text.trim_end()) => Some(Verdict::Is(COOKIE, "by its name")),
        Syntax::Erlang => Some(Verdict::Is(terms(file.lines)?, "has Erlang terms for RabbitMQ")),
        Syntax::Json => definitions(file),
        Syntax::Named if is_foreign(file.lines) => Some(Verdict::Not(OTHER)),
        Syntax::Lines if file.name != ENV.name && is_conf(file) => {
            Some(Verdict::Is(CONFIG, "has keys of rabbitmq.conf"))
        }
        _ => None,
    }
}

fn is_cookie(name: &str, text: &str) -> bool {
    let is_word = || text.len() >= 16 && text.bytes().all(|byte| byte.is_ascii_alphanumeric());
    name.contains("cookie") && (name.contains("erlang") || name.contains("rabbit") || is_word())
}

fn definitions(file: &Sample<'_>) -> Option<Verdict> {
    let has = |keys| file.count_keys(keys) > 0;
    let parts = file.count_keys("bindings exchanges permissions policies queues topic_permissions users vhosts");
    if has("rabbit_version rabbitmq_version")
        || (has("vhosts") && has("permissions policies users"))
        || (parts >= 2 && file.path_has("definitions"))
    {
        return Some(Verdict::Is(DEFINITIONS, "has definitions of RabbitMQ"));
    }
    // The export of a broker may begin with its bindings or queues.
    (!file.whole && parts > 0).then_some(Verdict::More)
}

/// `advanced.config` or `enabled_plugins`.
fn terms(lines: &[&str]) -> Option<Kind> {
    let first = lines.first()?;
    // A list, or one that lacks its first bracket. Sources, schemas and build files of Erlang are neither.
    let is_section = first.ends_with(']') && !first.contains('{');
    let lacks_bracket = first.starts_with("{rabbit") || (first.starts_with('{') && lines.last()?.ends_with("]."));
    let is_list = (first.starts_with('[') && !is_section) || lacks_bracket;
    if is_list && lines.iter().any(|line| line.replace(' ', "").contains("{rabbit")) {
        return Some(TERMS);
    }
    let atoms =
        |line: &&str| line.bytes().all(|byte| byte.is_ascii_lowercase() || b"[]_,. \t0123456789'".contains(&byte));
    (first.starts_with('[') && lines.iter().all(atoms) && lines.iter().any(|line| line.contains("rabbitmq_")))
        .then_some(PLUGINS)
}

/// Whether several lines have no key of `rabbitmq.conf`, and not all of them have its form.
fn is_foreign(lines: &[&str]) -> bool {
    let is_known = |line: &&str| line.split([' ', '=', ':']).next().is_some_and(is_rabbitmq_conf_key);
    lines.len() > 1 && !lines.iter().any(is_known) && !lines.iter().all(|line| line.contains('='))
}

fn is_conf(file: &Sample<'_>) -> bool {
    /// Other programs have these as well.
    const COMMON: [&str; 3] = ["heartbeat", "log.", "queue_"];
    let (mut known, mut own) = (0, file.path_has("rabbit"));
    // One line may have a mistake.
    if file.lines.iter().filter(|line| !line.contains('=')).nth(1).is_some() {
        return false;
    }
    for (key, _) in file.lines.iter().filter_map(|line| line.split_once('=')) {
        if is_rabbitmq_conf_key(key.trim()) {
            known += 1;
            own |= !COMMON.iter().any(|start| key.starts_with(start));
        }
    }
    own && known * 2 > file.lines.len()
}

/// Whether a command only runs tools that change other brokers, and then ends. A script may also start one.
fn is_setup(words: &[&str]) -> bool {
    let has = |text: &str| words.iter().any(|word| word.contains(text));
    (has("rabbitmqctl") || has("rabbitmqadmin"))
        && !["rabbitmq-server", "docker-entrypoint", ".sh"].into_iter().any(has)
}
