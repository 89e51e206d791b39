//! Recognises secrets by names and values.

use crate::releases::is_rabbitmq_conf_key;
use crate::suggest::closest_within;
use crate::suggest::is_one_step;

use super::harmless::is_path;
use super::within::{is_reference, secrets_within};

/// Whether a variable, property or setting of this name holds a secret: `DB_PASSWORD`, `dbPassword`, `PGPASSWORD`,
/// `API_KEY`, `default_pass`.
///
/// The last word decides what a value is: `PASSWORD_FILE` is a file, `KEY_PREFIX` a prefix, `TOKEN_TTL` a time. Numbers
/// and words of age after it change nothing: `DB_PASSWORD_2`, `SECRET_KEY_BASE`, `TOKEN_OLD`.
pub fn names_secret(name: &str) -> bool {
    /// Words that distinguish several values, but do not describe them.
    const WHICH: [&str; 7] = ["BASE", "CURRENT", "NEW", "NEXT", "OLD", "PREVIOUS", "VALUE"];
    /// Also as the end of a word.
    #[rustfmt::skip]
    const ENDS: [&str; 13] = [
        "PASSWORD", "PASSWD", "PASSWORT", "PASSPHRASE", "PASSCODE", "SECRET", "TOKEN", "APIKEY", "ACCESSKEY",
        "ACCOUNTKEY", "PRIVATEKEY", "SECRETKEY", "CREDENTIALS",
    ];
    let upper = name.to_ascii_uppercase();
    let words: Vec<&str> = upper.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let count = words.iter().rposition(|word| !WHICH.contains(word) && !word.bytes().all(|byte| byte.is_ascii_digit()));
    let Some((last, before)) = count.and_then(|last| words.get(..=last)).and_then(<[&str]>::split_last) else {
        return false;
    };
    let last = last.trim_end_matches(|c: char| c.is_ascii_digit());
    match last {
        "PASS" | "PW" | "PSK" | "CREDS" => true,
        // Alone it is the working directory.
        "PWD" => !before.is_empty(),
        "AUTH" => before.last().is_some_and(|program| program.ends_with("CLI")),
        "COOKIE" => matches!(before.last(), Some(&("ERL" | "ERLANG" | "RABBITMQ" | "RELEASE"))),
        "KEY" => before.last().is_some_and(|kind| !is_open_key(kind)),
        // `ALLOW_EMPTY_PASSWORD` is a switch of Bitnami's images.
        last => before.last() != Some(&"EMPTY") && ENDS.iter().any(|end| last.ends_with(end)),
    }
}

/// Whether a name may be a misspelt one of these: `default_passs`. Enough to hide a value, but not for a finding.
pub fn may_name_secret(name: &str) -> bool {
    const WORDS: [&str; 4] = ["pass", "passwd", "password", "secret"];
    let last = name.rsplit(|c: char| !c.is_alphanumeric()).next().unwrap_or_default();
    names_secret(name) || closest_within(last, WORDS, 1).is_some()
}

/// Whether a name ends with a key that is not secret: `dead-letter-routing-key`.
fn finds_something(name: &str) -> bool {
    let upper = name.to_ascii_uppercase();
    let mut words = upper.rsplit(|c: char| !c.is_alphanumeric());
    words.next() == Some("KEY") && words.next().is_some_and(is_open_key)
}

/// Keys that are not secret: those for look-ups, and the public half of a pair.
fn is_open_key(kind: &str) -> bool {
    #[rustfmt::skip]
    const KINDS: [&str; 20] = [
        "BINDING", "CACHE", "CONSUL", "FOREIGN", "GROUP", "HASH", "HOST", "INDEX", "KV", "LOCK", "MESSAGE", "OBJECT",
        "PARTITION", "PRIMARY", "PUBLIC", "PUBLISHABLE", "REGISTRY", "ROUTING", "SITE", "SORT",
    ];
    KINDS.contains(&kind)
}

/// Whether `value`, of a variable with the name of a secret, is the secret itself: not a switch, the path of a file,
/// another variable, or an address without a password.
pub fn is_secret_itself(value: &str) -> bool {
    const SWITCHES: [&str; 10] = ["", "0", "1", "false", "no", "none", "off", "on", "true", "yes"];
    let value = value.trim();
    let path = ["/", "./", "../", "~/"].iter().any(|start| value.starts_with(start)) && value[1..].contains(['/', '.']);
    let variable = ["${", "$("].iter().any(|open| value.starts_with(open)) && is_reference(value, &(0..value.len()));
    let address = value.contains("://") && !value.contains('@');
    !SWITCHES.contains(&value.to_ascii_lowercase().as_str()) && !path && !variable && !address
}

/// Whether a variable has a secret that its name alone does not prove: a login (`NEO4J_AUTH`), a salt, or the gossip key
/// in settings of Consul.
#[must_use]
pub fn has_unnamed_secret(name: &str, value: &str) -> bool {
    let ends = |ends: &[&str]| ends.iter().any(|end| name.ends_with(end));
    let is_login = ends(&["_AUTH", "_LOGIN", "_USERPASS"]) && value.contains(['/', ':']);
    ((is_login || ends(&["_SALT", "_PEPPER"])) && is_secret_itself(value)) || value.contains("\"encrypt\"")
}

/// Whether a line of rabbitmq.conf holds a secret. OAuth's `default_key` and `additional_scopes_key` are only names.
pub fn is_secret_setting(key: &str, value: &str) -> bool {
    let is_named = names_secret(key) && (!key.ends_with("key") || key.ends_with("secret_key"));
    (is_named && is_secret_itself(value) && !value.starts_with("encrypted:")) || !secrets_within(value).is_empty()
}

/// Whether a value in plain text may be a secret: by its name, even if that is misspelt, or because it is an address
/// with a login. It hides more than [`may_name_secret`]: hiding too much does less harm.
pub fn may_be_secret(name: &str, value: &str) -> bool {
    const WORDS: [&str; 8] = ["pass", "secret", "token", "credential", "private", "apikey", "pwd", "auth"];
    let lower = name.to_ascii_lowercase();
    let says = |text: &str| WORDS.iter().any(|word| text.contains(word));
    let content = !value.is_empty()
        && (may_have_login(value) || has_unnamed_secret(name, value) || !secrets_within(value).is_empty());
    if content || (lower.ends_with("key") && finds_something(name)) {
        return content;
    }
    let resembles = || {
        lower.ends_with("key")
            || says(&lower)
            || apart(&lower).any(|joined| says(&joined))
            || (!name.contains(' ') && resembles_secret(&lower))
    };
    // A key that the broker supports is not misspelt: `auth_backends.1`.
    may_name_secret(name) || (resembles() && !is_rabbitmq_conf_key(name))
}

/// Whether a name and its value are swapped: only the value is the name of a secret.
pub fn is_swapped(name: &str, value: &str) -> bool {
    name.contains(char::is_lowercase) && !is_path(value) && may_be_secret(value, "") && !may_be_secret(name, "")
}

/// A password that was written after the name of a user, and where it begins: `NAME:PASSWORD`.
pub fn behind_name(user: &str) -> Option<(usize, &str)> {
    let (name, password) = user.split_once(':')?;
    (!password.is_empty()).then_some((name.len() + 1, password))
}

/// Neighbouring words as one: a word may have been split by a blank or a line break.
fn apart(text: &str) -> impl Iterator<Item = String> {
    let words = || text.split([' ', '_', '-', '.', '\t']).filter(|word| !word.is_empty());
    words().zip(words().skip(1)).map(|(a, b)| format!("{a}{b}"))
}

/// Whether a name contains a word for a secret with one spelling mistake: `API_TOEKN`, `APIKYE`.
fn resembles_secret(name: &str) -> bool {
    #[rustfmt::skip]
    const WORDS: [&str; 11] = [
        "password", "passwd", "passwort", "passphrase", "passcode", "secret", "token", "apikey", "accesskey",
        "secretkey", "credential",
    ];
    const LAST: [&str; 3] = ["pass", "pwd", "key"];
    /// Longer names do not occur.
    const LONGEST: usize = 64;
    let letters: String = name.chars().filter(char::is_ascii_alphabetic).take(LONGEST).collect();
    if LAST[..2].iter().any(|word| letters.contains(word)) {
        return true;
    }
    let near = |word: &&str| {
        // With one mistake, the beginning or the end stays the same: so only few names are compared letter by letter.
        let kept = (word.len() - 1) / 2;
        let size = word.len();
        (letters.contains(&word[..kept]) || letters.contains(&word[size - kept..]))
            && (size - 1..=size + 1).any(|size| {
                let starts = 0..(letters.len() + 1).saturating_sub(size);
                starts.into_iter().any(|at| is_one_step(&letters[at..at + size], word))
            })
    };
    let last = name.rsplit(|c: char| !c.is_alphanumeric()).next().unwrap_or_default();
    WORDS.iter().any(near) || (last.len() > 1 && LAST.iter().any(|word| is_one_step(last, word)))
}

/// Whether a text may contain an address with a user or a password, even if a character of it is missing: everything
/// that begins like an address, except addresses without a login.
pub fn may_have_login(text: &str) -> bool {
    if !text.bytes().any(|byte| matches!(byte, b'@' | b'/')) {
        return false;
    }
    text.split(|c: char| c.is_whitespace() || "\"'`<>,;".contains(c)).any(|word| {
        let login = word.rsplit_once('@').is_some_and(|(login, host)| {
            login.contains([':', '/']) && !host.starts_with("sha256:") && !login.ends_with('/')
        });
        login || (word.contains("//") && !word.starts_with('/') && !is_open_address(word))
    })
}

/// Whether this is an address without a login: `amqp://mq:5672/vhost`.
pub fn is_open_address(text: &str) -> bool {
    let Some((scheme, rest)) = text.split_once("://") else { return false };
    let end = rest.find(['/', '?', '#']).unwrap_or(rest.len());
    let (host, port) = rest[..end].rsplit_once(':').unwrap_or((&rest[..end], "1"));
    let is_name = |text: &str| text.chars().all(|c| c.is_alphanumeric() || "+-._=${}".contains(c));
    let variable = port.starts_with(['$', '{']) && !port.contains('@');
    // After a colon without a port, a password may follow.
    is_name(&scheme.replace(':', ""))
        && (is_name(host) || host.starts_with('['))
        && (variable || (1..=5).contains(&port.len()) && port.bytes().all(|byte| byte.is_ascii_digit()))
        && !rest[end..].contains('@')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_word_says_what_a_value_is() {
        for name in [
            "PASSWORD",
            "DB_PASSWORD",
            "dbPassword",
            "PGPASSWORD",
            "MYSQL_PWD",
            "DB_PASS",
            "PASS",
            "API_KEY",
            "APP_KEY",
            "AWS_SECRET_ACCESS_KEY",
            "SECRET_KEY_BASE",
            "DB_PASSWORD_2",
            "PASSWORD1",
            "JWT_SECRET",
            "GITHUB_TOKEN",
            "RABBITMQ_ERLANG_COOKIE",
            "RABBITMQ_ERL_COOKIE",
            "default_pass",
            "ssl_options.password",
            "SSH_PRIVATE_KEY",
        ] {
            assert!(names_secret(name), "{name}");
        }
        for name in [
            "",
            "_",
            "2",
            "KEY",
            "KEY_PREFIX",
            "PASSWORD_FILE",
            "TOKEN_TTL",
            "SECRET_NAME",
            "PWD",
            "OLDPWD",
            "BYPASS",
            "COMPASS",
            "ROUTING_KEY",
            "PUBLIC_KEY",
            "CONSUL_KEY",
            "MONKEY",
            "MAX_TOKENS",
            "ALLOW_EMPTY_PASSWORD",
            "SESSION_COOKIE",
            "AWS_ACCESS_KEY_ID",
            "DB_USER",
            "PASSWORD_MIN_LENGTH",
        ] {
            assert!(!names_secret(name), "{name}");
        }
    }

    #[test]
    fn a_slip_of_the_pen_hides_as_well() {
        for name in ["default_passs", "default_pas", "DB_PASWORD", "secert", "db_password"] {
            assert!(may_name_secret(name), "{name}");
        }
        for name in ["default_vhost", "PATH", "PORT", "BASE", "heartbeat", "", "channel_max", "PASSWORD_FILE"] {
            assert!(!may_name_secret(name), "{name}");
        }
    }

    #[test]
    fn what_may_be_a_secret_is_found_behind_every_slip() {
        for name in ["API_TOKEN", "DB_PASSWORD", "JWT_SECRET", "API_KEY", "DB_PASS"] {
            for at in 0..name.len() {
                let (before, after) = name.split_at(at);
                let without = format!("{before}{}", &after[1..]);
                let twice = format!("{before}{}{after}", &after[..1]);
                let apart = format!("{before}_{after}");
                let mut swapped: Vec<char> = name.chars().collect();
                swapped.swap(at, (at + 1).min(name.len() - 1));
                for slip in [without, twice, apart, swapped.into_iter().collect()] {
                    assert!(may_be_secret(&slip, "x"), "{slip}");
                }
            }
        }
        for name in ["LOG_LEVEL", "MODE", "PORT", "BROKER", "DB_HOST", "WORKERS", "TZ", "LANG", "PATH", "default_vhost"]
        {
            assert!(!may_be_secret(name, "x"), "{name}");
        }
    }

    #[test]
    fn keys_of_the_broker_are_no_slips() {
        for (key, hidden) in [
            ("auth_backends.1", false),
            ("auth_mechanisms.1", false),
            ("ssl_options.keyfile", false),
            ("default_pass", true),
            ("auth_ldap.dn_lookup_bind.password", true),
            ("auth_backend", true),
        ] {
            assert_eq!(may_be_secret(key, "ldap"), hidden, "{key}");
        }
    }

    #[test]
    fn a_broken_address_hides_its_login() {
        let address = "amqp://srm:hunter2@mq:5672/x";
        assert!(may_have_login(address));
        for at in 0..address.len() {
            let (before, after) = address.split_at(at);
            assert!(may_have_login(&format!("{before}{}", &after[1..])), "without {at}");
        }
        for text in [
            "amqp://mq:5672/x",
            "http://a/?x=1",
            "/a//b",
            "shop/web:1.0",
            "web@sha256:00",
            "a@b.example",
            "unix:///run/x",
            "jdbc:mysql://db:3306/x",
            "http://${HOST}:80;",
            "a://b:1,a://c:1",
        ] {
            assert!(!may_have_login(text), "{text}");
        }
    }

    #[test]
    fn what_only_leads_to_a_secret_is_none() {
        for value in ["hunter2", "12345678", "a/b+c==", "/9j4AAQSkZJRg", "amqp://a:b@mq", "é", "${Tulip7", "$(Tulip7"]
        {
            assert!(is_secret_itself(value), "{value}");
        }
        for value in ["", "yes", "FALSE", "/run/secrets/db", "./db.txt", "${DB_PASSWORD}", "http://auth:80/token", "/"]
        {
            assert_eq!(is_secret_itself(value), value == "/", "{value}");
        }
    }
}
