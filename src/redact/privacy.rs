//! Whether a file of the user is private. No copy of it is less protected than the file itself.

use memchr::memmem;

use crate::secret_scan::commands::passwords_in;
use crate::secret_scan::within::has_password;

use super::stand_in::is_stand_in;
use super::written::is_written_out;
use super::{dockerfile_passwords, names_secret, native_passwords};

/// Endings of programs and texts, which speak of passwords more often than they hold one.
const CODE: &str = "astro c cc cjs clj cpp cs css dart erb erl ex exs go h hpp html java js jsx kt lua md mjs php pl png \
                    proto pub py pyi rb rs rst scala scss sh svelte svg swift ts tsx vue";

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
    has_private_key(content) || (is_named_like_secret(path) && !is_harmless(path, content))
}

/// A program that reads keys has the first line of one too, but within a line, and without the rest.
fn has_private_key(content: &[u8]) -> bool {
    const MARK: &[u8] = b"PRIVATE KEY-----";
    memmem::find_iter(content, MARK).any(|at| {
        let rest = &content[at + MARK.len()..];
        let mut words =
            rest[..rest.len().min(256)].split(|byte| !byte.is_ascii_alphanumeric() && !b"+/".contains(byte));
        matches!(rest.first(), None | Some(b'\r' | b'\n')) || words.any(|word| word.len() >= 48)
    })
}

/// Whether the content refutes the name: the public key of a package repository, or settings of npm without a login.
fn is_harmless(path: &str, content: &[u8]) -> bool {
    let text = String::from_utf8_lossy(content);
    if path.rsplit('/').next() == Some(".npmrc") {
        let logs_in = |line: &str| ["_auth", "_password"].iter().any(|key| line.contains(key)) && !line.contains("=${");
        return !text.lines().any(|line| logs_in(line) || has_password(line));
    }
    let is_public = |line: &str| line.starts_with("-----BEGIN ") && line.contains(" PUBLIC KEY");
    text.lines().next().is_some_and(is_public) && !text.contains("PRIVATE KEY")
}

/// Whether a text has a password in plain text among other things. A program may have to read it as any user.
#[must_use]
pub fn file_has_password(path: &str, content: &[u8]) -> bool {
    /// One is in every line with a password. Most lines have none, and a folder can be large.
    const HINTS: [&str; 15] = [
        "pass",
        "pw",
        "secret",
        "token",
        "key",
        "auth",
        "cred",
        "cookie",
        "psk",
        "salt",
        "bearer",
        "encrypt",
        "identified",
        "@",
        " -",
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
        if !is_code && !is_script && !line.trim_start().starts_with(['#', ';', '/', '*']) {
            // In a setting, a blank is enough between name and value.
            places.extend(native_passwords(line));
        }
        // Without quotation marks it is a variable, or the type of a column.
        if (is_code || ending == "sql") && !has_password(line) {
            places.retain(|place| line[..place.start].ends_with(['"', '\'']) || line[place.start..].starts_with('\''));
        }
        places.into_iter().any(|place| !is_stand_in(line, &place) && is_written_out(&line[place]))
    };
    let lower = text.to_ascii_lowercase();
    let mut lines = text.lines().zip(lower.lines()).filter(|(_, lower)| HINTS.iter().any(|hint| lower.contains(hint)));
    lines.any(|(line, _)| has_one(&as_assignment(line, ending))) || has_listed_password(&text)
}

/// A line without what its language puts between a name and its value.
fn as_assignment(line: &str, ending: &str) -> String {
    match ending {
        "xml" => line.replace("</", " /").replace('>', "="),
        "php" if line.contains("define(") => line.replacen(',', "=", 1),
        "kt" | "py" | "ts" => [": String =", ": string =", ": str ="]
            .into_iter()
            .fold(line.to_owned(), |line, typed| line.replace(typed, " =")),
        _ => line.to_owned(),
    }
}

/// In a list of variables, as Kubernetes has it: `- name: DB_PASSWORD`, and `value: …` in the next line.
fn has_listed_password(text: &str) -> bool {
    text.lines().zip(text.lines().skip(1)).any(|(first, second)| {
        let pair = first.trim().strip_prefix("- name:").zip(second.trim().strip_prefix("value:"));
        pair.is_some_and(|(name, value)| names_secret(name) && is_written_out(value.trim_matches([' ', '"', '\''])))
    })
}

fn is_named_like_secret(path: &str) -> bool {
    const ENDINGS: &str = "cookie envrc htpasswd jks key keystore keytab netrc npmrc p12 pfx pgpass pypirc";
    const STEMS: &str = "credentials id_ecdsa id_ed25519 id_rsa passwd password passwords secret secrets token";
    let name = path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase();
    let (stem, ending) = name.rsplit_once('.').unwrap_or((&name, ""));
    let has = |list: &str, word: &str| list.split(' ').any(|listed| listed == word);
    let is_sample = [stem, ending].iter().any(|part| has("dist example sample template", part));
    let is_variables = ending == "env" || name.starts_with(".env.");
    has(ENDINGS, ending) || !is_sample && (is_variables || has(STEMS, stem) && !has(CODE, ending))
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
        let (reads_key, has_key) = (format!("pem.startswith('{key}')"), format!("'{key}' + '{}'", "A".repeat(64)));
        for (path, content, expected) in [
            ("conf/web.conf", "", [Open, Private, Withheld, Withheld]),
            ("app/token.py", "", [Open, Private, Withheld, Withheld]),
            ("app/.env.example", "", [Open, Private, Withheld, Withheld]),
            ("conf/config.yml", "db:\n  password: tulip\n", [Withheld, Private, Withheld, Withheld]),
            ("app/.env", "", [Withheld, Private, Private, Private]),
            ("app/.env.production", "", [Withheld, Private, Private, Private]),
            ("conf/Secrets.yml", "", [Withheld, Private, Private, Private]),
            ("app/Password.tsx", "", [Open, Private, Withheld, Withheld]),
            ("app/example.env", "", [Open, Private, Withheld, Withheld]),
            ("app/.npmrc", "engine-strict=true\n//a/:_authToken=${NPM_TOKEN}", [Open, Private, Withheld, Withheld]),
            ("app/.npmrc", "//a/:_authToken=tulip", [Withheld, Private, Private, Private]),
            ("app/signing.key", "-----BEGIN PGP PUBLIC KEY BLOCK-----\n", [Open, Private, Withheld, Withheld]),
            ("app/keys.py", reads_key.as_str(), [Open, Private, Withheld, Withheld]),
            ("app/keys.py", has_key.as_str(), [Withheld, Private, Private, Private]),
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
            ("a.php", "define('DB_PASSWORD', 'tulip');", true),
            ("a.ts", "const password: string = 'tulip';", true),
            ("a.yml", "- name: DB_PASSWORD\n  value: tulip", true),
            ("a.yml", "- name: DB_PASSWORD\n  value: ${WORD}", false),
            ("a.sql", "CREATE USER shop IDENTIFIED BY 'tulip';", true),
            ("a.sql", "CREATE TABLE users (\n  password text NOT NULL\n);", false),
            ("package.json", r#"  "jsonwebtoken": "^9.0.2","#, false),
            ("en.yml", "password: Password", false),
            ("a.py", r#"word = input("Password: ").strip()"#, false),
            ("a.py", r#"labels = {"password": "Your password"}"#, false),
            ("run.sh", r#"echo "Missing password: set it""#, false),
            ("redis.conf", "# such as redis://user:pass@host", false),
            ("a.tsx", "const token = useToken();", false),
            ("a.py", "password = read_it()", false),
            ("a.yml", "password: ${DB_PASSWORD}\npassword_file: /run/secrets/db", false),
            ("nginx.conf", "# the password is elsewhere\nproxy_pass backend;", false),
        ] {
            assert_eq!(file_has_password(path, content.as_bytes()), expected, "{content}");
        }
    }
}
