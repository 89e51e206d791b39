//! Whether a file of the user is private. No copy of it is less protected than the file itself.

use std::borrow::Cow;

use memchr::memmem;

use crate::secret_scan::within::{KEY_LINE, has_password};

use super::any_text::{self, CODE, among};
use super::names_secret;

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

impl Protection {
    /// Whether the user has closed or ignored it, and no umask.
    #[must_use]
    pub const fn is_deliberate(self) -> bool {
        self.is_ignored || (self.is_closed && !self.is_topology_closed)
    }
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
    let text = readable(content);
    has_private_key(text.as_deref().map_or(content, str::as_bytes))
        || text.as_deref().is_some_and(|text| is_one_secret(path, text))
        || (is_named_like_secret(path) && !text.is_some_and(|text| is_harmless(path, &text)))
}

/// What people read in a file, unless it is binary. A wide encoding without a mark has NUL beside each letter.
fn readable(content: &[u8]) -> Option<Cow<'_, str>> {
    let is_marked = encoding_rs::Encoding::for_bom(content).is_some();
    if !is_marked && content.contains(&0) && memchr::memchr3(1, 2, 3, content).is_some() {
        return None;
    }
    let text = encoding_rs::UTF_8.decode(content).0;
    Some(if text.contains('\0') { text.replace('\0', "").into() } else { text })
}

/// In PEM, or of PGP, age, `puttygen` or Kubernetes. A program that reads keys has the mark too, but within a line, and without the rest.
fn has_private_key(content: &[u8]) -> bool {
    const MARKS: [&str; 5] =
        ["PRIVATE KEY-----", "PRIVATE KEY BLOCK-----", "AGE-SECRET-KEY-1", "PuTTY-User-Key-File-", "client-key-data"];
    MARKS.iter().any(|mark| {
        memmem::find_iter(content, mark).any(|at| {
            let rest = &content[at + mark.len()..];
            let mut words =
                rest[..rest.len().min(256)].split(|byte| !byte.is_ascii_alphanumeric() && !b"+/".contains(byte));
            (mark.ends_with("--") && matches!(rest.first(), None | Some(b'\r' | b'\n')))
                || words.any(|word| word.len() >= KEY_LINE)
        })
    })
}

/// Whether the content refutes the name: the public key of a package repository, or settings of npm without a login.
fn is_harmless(path: &str, text: &str) -> bool {
    if path.rsplit('/').next() == Some(".npmrc") {
        let logs_in = |line: &str| ["_auth", "_password"].iter().any(|key| line.contains(key)) && !line.contains("=${");
        return !text.lines().any(|line| logs_in(line) || has_password(line));
    }
    let is_public = |line: &str| line.starts_with("-----BEGIN ") && line.contains(" PUBLIC KEY");
    text.lines().next().is_some_and(is_public) && !text.contains("PRIVATE KEY")
}

/// Whether a text has a password or a private key, maybe among other things. A program may have to read it as any user.
#[must_use]
pub fn file_has_password(path: &str, content: &[u8]) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase();
    readable(content).is_some_and(|text| has_private_key(text.as_bytes()) || any_text::has_password(&name, &text))
}

/// Whether a file has one word, and its name or its folder says what that is: `db_password.txt`, `secrets/db`.
fn is_one_secret(path: &str, text: &str) -> bool {
    let mut names = path.rsplit('/').map(|name| name.trim_end_matches(".txt"));
    let is_named = names.next().is_some_and(|name| !name.contains('.') && names_secret(name));
    (is_named || names.next().is_some_and(|folder| folder.trim_start_matches('.').eq_ignore_ascii_case("secrets")))
        && !path.ends_with(".gitignore")
        && text.split_whitespace().take(2).count() == 1
}

fn is_named_like_secret(path: &str) -> bool {
    const ENDINGS: &str = "cookie envrc htpasswd jks key keyfile keystore keytab netrc npmrc p12 pfx pgpass ppk pypirc";
    const STEMS: &str =
        "credentials id_ecdsa id_ed25519 id_rsa passwd password passwords pgpass secret secrets token userlist";
    let name = path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase();
    let (stem, ending) = name.rsplit_once('.').unwrap_or((&name, ""));
    let is_sample = name.split(['.', '-', '_']).any(|part| among("dist example sample template", part));
    let is_variables =
        ending == "env" || name.strip_prefix(".env").is_some_and(|rest| rest.starts_with(['.', '-', '_']));
    among(ENDINGS, ending)
        || !is_sample && (is_variables || (among(STEMS, stem) || stem.ends_with("keyfile")) && !among(CODE, ending))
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
        let age = format!("AGE-SECRET-KEY-1{}", "A".repeat(58));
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
            ("conf/db_password.txt", "tulip\n", [Withheld, Private, Private, Private]),
            ("secrets/db", "tulip\n", [Withheld, Private, Private, Private]),
            ("secrets/README", "One file for each.\n", [Open, Private, Withheld, Withheld]),
            ("mail/reset_password.txt", "Dear user\n", [Open, Private, Withheld, Withheld]),
            ("app/.env-prod", "", [Withheld, Private, Private, Private]),
            ("app/.env-example", "", [Open, Private, Withheld, Withheld]),
            ("mongo-keyfile", "", [Withheld, Private, Private, Private]),
            ("keys.txt", age.as_str(), [Withheld, Private, Private, Private]),
            ("a.asc", concat!("-----BEGIN PGP PRIVATE", " KEY BLOCK-----\n"), [Withheld, Private, Private, Private]),
            ("conf/both.pem", key, [Withheld, Private, Private, Private]),
        ] {
            let found = [open, closed, ignored, umask].map(|kept| privacy(path, content.as_bytes(), kept));
            assert_eq!(found, expected, "{path}");
        }
    }

    #[test]
    fn a_secret_is_found_however_its_file_is_saved() {
        let key = concat!("-----BEGIN EC PRIVATE", " KEY-----\n");
        for (path, text, expected) in [
            ("redis.conf", "requirepass tulip\n", Withheld),
            ("redis.conf", "# a cache\nrequirepass tulip\n", Withheld),
            ("a.yml", "db:\n  user: café\n  password: tulip\n", Withheld),
            ("both.pem", key, Withheld),
            (".npmrc", "//a/:_authToken=tulip\n", Withheld),
            (".npmrc", "engine-strict=true\n", Open),
            ("a.yml", "db:\n  user: shop\n", Open),
        ] {
            for text in
                [text.to_owned(), text.replace('\n', "\r\n"), text.replace('\n', "\r"), format!("\u{feff}{text}")]
            {
                let forms: [Vec<u8>; 4] = [
                    text.bytes().collect(),
                    text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
                    text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
                    text.chars().flat_map(|c| u32::from(c).to_le_bytes()).collect(),
                ];
                assert_eq!(forms.map(|bytes| privacy(path, &bytes, Protection::default())), [expected; 4], "{text}");
            }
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
            ("a.sql", "create user shop identified by 'tulip';", true),
            ("a.yml", "password: >-\n  tulip", true),
            ("a.yml", "password:\n  min_length: 8\ntoken:\n  - a", false),
            ("a.json", "{\"password\":\n \"tulip\"}", true),
            ("a.json", r#"[{"name": "DB_PASSWORD", "value": "tulip"}]"#, true),
            ("run.sh", "redis-cli \\\n  -a tulip", true),
            ("a.yml", "password: ${DB_PASSWORD:-tulip}", true),
            ("a.yml", "password: ${DB_PASSWORD:-}", false),
            ("a.py", "word = os.environ.get('DB_PASSWORD', 'tulip')", true),
            ("a.py", "word = os.environ.get('DB_PASSWORD', '')", false),
            ("a.py", "PW = os.getenv('DB_PASSWORD', default='tulip')", true),
            ("a.yml", "- name: DB_PASSWORD # new\n  # for the shop\n  value: tulip", true),
            ("a.yml", "- value: tulip\n  name: DB_PASSWORD", true),
            ("a.yml", r#"password: "$7kq205xWHB3kt71wzc5pJ938xe""#, true),
            ("a.ini", "password = /7kq205xWHB3kt71wzc5pJ938xe/x+", true),
            ("a.yml", "url: https://hooks.shop.example/T0/7kq205xWHB3kt71wzc5pJ938xe", true),
            ("a.yml", "url: https://hooks.shop.example/v2/alerts", false),
            ("a.py", "fields = ['password', 'email']", false),
            ("users.acl", "user shop on >tulip ~* +@all", true),
            ("a.hcl", r#"encrypt = "7kq205xWHB3kt71wzc5pJ938xe==""#, true),
            ("wg0.conf", "PresharedKey = 7kq205xWHB3kt71wzc5pJ938xe=", true),
            ("config.json", r#"{"auths": {"a": {"auth": "7kq205xWHB3kt71wzc5pJ938xe=="}}}"#, true),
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
