//! Words of the files of other programs: which name secrets, and which lead elsewhere.

use std::ops::Range;

use crate::secret_scan::harmless::{is_path, is_random};
use crate::secret_scan::names::{is_open_address, may_be_secret, names_secret};
use crate::secret_scan::within::is_reference;
use crate::suggest::is_one_step;

/// What a word of a doubtful line is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Meaning {
    /// The name of a secret, or another word of the format.
    Name,
    /// A file, a variable, a switch: the secret is not here.
    Elsewhere,
    /// Anything else.
    Value,
}

/// Names that resemble those of secrets.
const OPEN: [&str; 24] = [
    "auth_basic",
    "auth_basic_user_file",
    "auth_request",
    "bypass",
    "fastcgi_pass",
    "grpc_pass",
    "http_auth",
    "http_auth_group",
    "key",
    "keys",
    "memcached_pass",
    "passive",
    "passthrough",
    "pid",
    "pids",
    "pids_limit",
    "proxy_cache_key",
    "proxy_pass",
    "route_key",
    "routing_key",
    "scgi_pass",
    "ssl_passthrough",
    "tokenize",
    "uwsgi_pass",
];

/// Words of the formats that can be on the line of a secret.
const STRUCTURE: [&str; 25] = [
    "ah",
    "arg",
    "auth",
    "auth_type",
    "authentication",
    "encrypt",
    "env",
    "environment",
    "export",
    "external",
    "file",
    "groups",
    "http-request",
    "insecure-password",
    "literal",
    "masterauth",
    "name",
    "password_hash",
    "requirepass",
    "secrets",
    "sentinel",
    "set",
    "stats",
    "tokens",
    "user",
];

/// Last parts of the names of secrets.
const LAST: [&str; 9] = ["cookie", "credentials", "key", "pass", "passphrase", "passwd", "password", "secret", "token"];

/// Settings without a value.
const LONE: [&str; 12] = [
    "backup",
    "daemon",
    "ip_hash",
    "least_conn",
    "master-worker",
    "nopreempt",
    "quiet",
    "smtp_alert",
    "track_script",
    "vmac_xmit_base",
    "vrrp_skip_check_adv_addr",
    "vrrp_strict",
];

/// A word without the signs around it.
fn bare(word: &str) -> &str {
    word.trim_matches(|c: char| !c.is_alphanumeric())
}

/// The part of a name after its last sign.
fn last_part(name: &str) -> &str {
    name.rsplit(|c: char| !c.is_alphanumeric()).next().unwrap_or_default()
}

/// Whether this is exactly a name that is not for a secret.
pub(super) fn is_open_word(word: &str) -> bool {
    OPEN.binary_search(&bare(word)).is_ok()
}

/// Whether a word in the place of a name may be one for a secret, misspelt or joined with its value.
pub(super) fn may_name(word: &str) -> bool {
    let name = bare(word);
    if name.len() < 3 || name.contains('/') {
        return false;
    }
    let lower = name.to_ascii_lowercase();
    let cookie = lower.contains("setcookie") || (lower.contains("cookie") && lower.contains("rabbit"));
    let erlang = lower.split(|c: char| !c.is_alphanumeric()).any(|part| is_one_step(part, "erlang"));
    cookie
        || (erlang && is_one_step(last_part(&lower), "cookie"))
        || is_one_step(&lower, "encrypt")
        || may_be_secret(name, "")
}

/// Whether a word is the name of a secret wherever it is.
pub(super) fn names_for_certain(word: &str) -> bool {
    let name = bare(word);
    if name.contains('/') || is_open_word(word) {
        return false;
    }
    let variable = name.contains('_')
        && name.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit() || byte == b'_');
    let last = last_part(name);
    ["pass", "passwd", "password", "passphrase"].iter().any(|known| last.eq_ignore_ascii_case(known))
        || (variable && names_secret(name))
}

/// Whether two neighbours are the name of a secret that was split.
pub(super) fn joins_to_secret(one: &str, other: &str) -> bool {
    /// The longest word.
    const LONGEST: usize = 10;
    let end = last_part(one.trim_end_matches('"'));
    let start = other.split(|c: char| !c.is_alphanumeric()).next().unwrap_or_default();
    if end.is_empty() || start.is_empty() || end.len() + start.len() > LONGEST {
        return false;
    }
    let joined = format!("{end}{start}").to_ascii_lowercase();
    LAST[3..].contains(&joined.as_str()) || matches!(joined.as_str(), "auth" | "encrypt" | "cookie")
}

/// Whether a word is before the name of a user: `default_user`, `username`, `"name"`.
pub(super) fn names_user(word: &str) -> bool {
    let last = last_part(bare(word));
    ["user", "username", "login", "name"].iter().any(|known| last.eq_ignore_ascii_case(known))
}

/// Where the password of `USER:PASSWORD` begins; 0 if it is not clear.
pub(super) fn behind_user(login: &str) -> usize {
    let plain = |user: &str| {
        !user.is_empty() && user.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'_')
    };
    login.split_once(':').filter(|(user, rest)| plain(user) && !rest.is_empty()).map_or(0, |(user, _)| user.len() + 1)
}

/// Whether a word is in capitals, with a line between them: `RABBITMQ_DEFAULT_VHOST`.
pub(super) fn is_variable_name(word: &str) -> bool {
    word.contains('_') && word.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit() || byte == b'_')
}

/// Whether `stats` with this word has no login.
pub(super) fn shows_stats(word: &str) -> bool {
    const WORDS: [&str; 13] = [
        "admin",
        "bind-process",
        "enable",
        "hide-version",
        "http-request",
        "maxconn",
        "realm",
        "refresh",
        "scope",
        "show-desc",
        "show-legends",
        "show-node",
        "socket",
    ];
    WORDS.contains(&word) || matches!(word, "timeout" | "uri" | "auth")
}

/// Whether a word alone on its line is a setting.
pub(super) fn is_lone_setting(word: &str) -> bool {
    LONE.contains(&word)
}

/// Whether a line with this first word is certainly not the rest of a value.
pub(super) fn begins_section(word: &str) -> bool {
    const SECTIONS: [&str; 10] =
        ["backend", "cache", "defaults", "frontend", "global", "listen", "peers", "program", "resolvers", "userlist"];
    word.ends_with(':') || SECTIONS.contains(&word)
}

/// Whether a word is the name in `${NAME}` or `${NAME:-default}`. Without the closing brace, it is the rest of a value.
pub(super) fn is_in_braces(text: &str, place: &Range<usize>) -> bool {
    let after_name = text[place.start..].trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '_');
    text[..place.start].ends_with("${")
        && !after_name.starts_with(['"', '\'', ',', ' '])
        && is_reference(text, &(place.start - 2..place.end))
}

/// What a word of a doubtful line is.
pub(super) fn meaning(text: &str, place: Range<usize>) -> Meaning {
    let word = &text[place.clone()];
    let name = bare(word);
    let lower = name.to_ascii_lowercase();
    let is_name = || {
        let last = last_part(&lower);
        let signs = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-.".contains(&byte));
        // `PGPASSWORD`
        let joined = last.len() <= 12 && ["password", "secret", "token"].iter().any(|known| last.ends_with(known));
        // `valueAPI_TOKEN`, where a line break is missing.
        let glued = name.as_bytes().windows(3).any(|three| {
            three[0].is_ascii_lowercase() && three[1].is_ascii_uppercase() && !three[2].is_ascii_lowercase()
        });
        signs && !glued && (LAST.contains(&last) || joined)
    };
    let variable = word.strip_prefix('$').is_some_and(|name| {
        !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit() || byte == b'_')
    });
    if variable || is_in_braces(text, &place) {
        Meaning::Elsewhere
    } else if STRUCTURE.binary_search(&lower.as_str()).is_ok() || is_name() {
        Meaning::Name
    } else if is_path(word)
        || (word.contains("://") && is_open_address(word))
        || matches!(lower.as_str(), "false" | "no" | "none" | "null" | "off" | "on" | "true" | "yes")
    {
        Meaning::Elsewhere
    } else {
        Meaning::Value
    }
}

/// Whether a word looks like the name of a setting: `disk_free_limit.absolute`. In the place of a value, both were swapped.
pub(super) fn is_setting(word: &str) -> bool {
    word.contains('_') && word.bytes().all(|byte| byte.is_ascii_lowercase() || b"_.".contains(&byte))
}

/// The places of the words of a text that look like generated keys, whatever stands before them.
#[must_use]
pub fn random_words(text: &str) -> Vec<Range<usize>> {
    /// Shorter words of mixed letters and digits are mostly names.
    const SHORTEST: usize = 8;
    let words = text.split(|c: char| c.is_whitespace() || "\"'`=,;:/@&?|<>(){}\\".contains(c));
    let keys = words.filter(|word| {
        word.len() >= SHORTEST && !word.starts_with(['-', '+']) && !word.contains('$') && is_random(word)
    });
    keys.map(|word| {
        let start = word.as_ptr() as usize - text.as_ptr() as usize;
        start..start + word.len()
    })
    .collect()
}
