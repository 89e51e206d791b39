//! Whether a file of the user is private. No copy of it is less protected than the file itself.

use memchr::memmem;

use crate::secret_scan::commands::passwords_in;
use crate::secret_scan::within::has_password;

use super::written::is_written_out;
use super::{dockerfile_passwords, native_passwords};

/// Endings of programs and texts, which speak of passwords more often than they hold one.
const CODE: &str = "c go h html java js md php pub py rb rs sh ts";

/// What hacc may do with the content of a file.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Privacy {
    /// Anything.
    #[default]
    Open,
    /// Git ignores its copies, and no report shows it.
    Withheld,
    /// Also, only the owner may read a copy.
    Private,
}

/// How a file is kept, beside its topology.
#[derive(Clone, Copy, Debug, Default)]
#[allow(clippy::struct_excessive_bools)] // independent observations
pub struct Protection {
    /// Other users cannot read it, or a folder around it.
    pub is_closed: bool,
    /// The topology has no further readers, so the cause may be a umask.
    pub is_topology_closed: bool,
    /// Git ignores it, but not the topology.
    pub is_ignored: bool,
    /// It is in a repository, and git does not track it.
    pub is_untracked: bool,
}

/// The privacy of a file with this path and content.
#[must_use]
pub fn privacy(path: &str, content: &[u8], kept: Protection) -> Privacy {
    let looks_secret = looks_secret(path, content);
    if kept.is_closed && !kept.is_topology_closed
        || looks_secret && (kept.is_closed || kept.is_ignored || kept.is_untracked)
    {
        Privacy::Private
    } else if looks_secret || kept.is_ignored || kept.is_closed || file_has_password(path, content) {
        Privacy::Withheld
    } else {
        Privacy::Open
    }
}

/// Whether a file as a whole is a secret, by its name or because it has a private key.
#[must_use]
pub fn looks_secret(path: &str, content: &[u8]) -> bool {
    is_named_like_secret(path) || memmem::find(content, b"PRIVATE KEY-----").is_some()
}

/// Whether a text has a password in plain text among other things. A program may have to read it as any user.
#[must_use]
pub fn file_has_password(path: &str, content: &[u8]) -> bool {
    /// One is in every line with a password. Most lines have none, and a folder can be large.
    const HINTS: [&str; 14] = [
        "pass", "pw", "secret", "token", "key", "auth", "cred", "cookie", "psk", "salt", "bearer", "encrypt", "@", " -",
    ];
    if content.contains(&0) {
        return false;
    }
    let (text, name) = (String::from_utf8_lossy(content), path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase());
    if name.contains("dockerfile") && !dockerfile_passwords(&text).is_empty() {
        return true;
    }
    let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
    let is_script = ending == "sh" || text.starts_with("#!/bin/");
    let is_code = !is_script && CODE.split(' ').any(|listed| listed == ending);
    let has_one = |line: &str| {
        let mut places = passwords_in(line);
        if is_code {
            places.retain(|place| line[..place.start].ends_with(['"', '\'']));
        } else if !is_script && !line.trim_start().starts_with(['#', ';', '/', '*']) {
            // In a setting, a blank is enough between name and value.
            places.extend(native_passwords(line));
        }
        has_password(line) || places.into_iter().any(|place| is_written_out(&line[place]))
    };
    let lower = text.to_ascii_lowercase();
    let mut lines = text.lines().zip(lower.lines()).filter(|(_, lower)| HINTS.iter().any(|hint| lower.contains(hint)));
    lines.any(
        |(line, _)| if ending == "xml" { has_one(&line.replace("</", " /").replace('>', "=")) } else { has_one(line) },
    )
}

fn is_named_like_secret(path: &str) -> bool {
    const ENDINGS: &str = "cookie env envrc htpasswd jks key keystore keytab netrc npmrc p12 pfx pgpass pypirc";
    const STEMS: &str = "credentials id_ecdsa id_ed25519 id_rsa passwd password passwords secret secrets token";
    let name = path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase();
    let (stem, ending) = name.rsplit_once('.').unwrap_or((&name, ""));
    let has = |list: &str, word: &str| list.split(' ').any(|listed| listed == word);
    let is_sample = has("dist example sample template", ending);
    has(ENDINGS, ending) || !is_sample && (name.starts_with(".env.") || has(STEMS, stem) && !has(CODE, ending))
}

#[cfg(test)]
mod tests {
    use super::Privacy::{Open, Private, Withheld};
    use super::*;

    #[test]
    fn name_content_mode_and_git_decide_together() {
        let open = Protection::default();
        let (closed, ignored) = (Protection { is_closed: true, ..open }, Protection { is_ignored: true, ..open });
        let umask = Protection { is_topology_closed: true, ..closed };
        let key = concat!("-----BEGIN EC PRIVATE", " KEY-----");
        for (path, content, expected) in [
            ("conf/web.conf", "", [Open, Private, Withheld, Withheld]),
            ("app/token.py", "", [Open, Private, Withheld, Withheld]),
            ("app/.env.example", "", [Open, Private, Withheld, Withheld]),
            ("conf/config.yml", "db:\n  password: tulip\n", [Withheld, Private, Withheld, Withheld]),
            ("app/.env", "", [Withheld, Private, Private, Private]),
            ("app/.env.production", "", [Withheld, Private, Private, Private]),
            ("conf/Secrets.yml", "", [Withheld, Private, Private, Private]),
            ("conf/both.pem", key, [Withheld, Private, Private, Private]),
        ] {
            let found = [open, closed, ignored, umask].map(|kept| privacy(path, content.as_bytes(), kept));
            assert_eq!(found, expected, "{path}");
        }
    }

    #[test]
    fn a_password_is_found_in_the_usual_formats() {
        for (path, content, expected) in [
            ("a.json", r#"{"password": "tulip"}"#, true),
            ("a.ini", "[db]\npassword = tulip", true),
            ("a.xml", "<password>tulip</password>", true),
            ("redis.conf", "requirepass tulip", true),
            ("run.sh", "mysql -ptulip", true),
            ("a.py", "SECRET_KEY = 'tulip'", true),
            ("a.py", "connect(\"postgres://shop:tulip@db/shop\")", true),
            ("Dockerfile", "FROM debian:13\nENV DB_PASSWORD tulip", true),
            ("a.py", "password = read_it()", false),
            ("a.yml", "password: ${DB_PASSWORD}\npassword_file: /run/secrets/db", false),
            ("nginx.conf", "# the password is elsewhere\nproxy_pass backend;", false),
        ] {
            assert_eq!(file_has_password(path, content.as_bytes()), expected, "{content}");
        }
    }
}
