//! Whether a file of the user is private. No copy of it is less protected than the file itself.

use memchr::memmem;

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
    let looks_secret = is_named_like_secret(path) || memmem::find(content, b"PRIVATE KEY-----").is_some();
    if kept.is_closed && !kept.is_topology_closed
        || looks_secret && (kept.is_closed || kept.is_ignored || kept.is_untracked)
    {
        Privacy::Private
    } else if looks_secret || kept.is_ignored || kept.is_closed {
        Privacy::Withheld
    } else {
        Privacy::Open
    }
}

fn is_named_like_secret(path: &str) -> bool {
    const ENDINGS: &str = "cookie env envrc htpasswd jks key keystore keytab netrc npmrc p12 pfx pgpass pypirc";
    const STEMS: &str = "credentials id_ecdsa id_ed25519 id_rsa passwd password passwords secret secrets token";
    const CODE: &str = "c go h html java js md php pub py rb rs sh ts";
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
            ("app/.env", "", [Withheld, Private, Private, Private]),
            ("app/.env.production", "", [Withheld, Private, Private, Private]),
            ("conf/Secrets.yml", "", [Withheld, Private, Private, Private]),
            ("conf/both.pem", key, [Withheld, Private, Private, Private]),
        ] {
            let found = [open, closed, ignored, umask].map(|kept| privacy(path, content.as_bytes(), kept));
            assert_eq!(found, expected, "{path}");
        }
    }
}
