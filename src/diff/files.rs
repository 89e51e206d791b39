//! Which emitted files change.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::plan::{Artifact, Keep};
use crate::secrecy::{KnownValues, NOT_SHOWN, may_be_secret};
use crate::store::ManualEdit;

use super::hidden::split;
use super::pairs::pairs;
use super::{ByHand, Side};

/// The change of one file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileChange {
    /// Relative to the output folder.
    pub path: String,
    /// Its change between the two topologies.
    pub planned: Planned,
    /// Whether it holds a secret.
    pub secret: bool,
    /// Its texts, as they may be shown, on the old side and on the new side.
    pub texts: [Option<Arc<str>>; 2],
}

/// A change by hand to a file of an output folder since the last build.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HandChange {
    /// The folder, as the user named it.
    pub folder: String,
    /// Relative to the folder.
    pub path: String,
    /// What was done.
    pub hand: ManualEdit,
    /// Whether the topologies change it too.
    pub planned: bool,
    /// Whether it may hold a secret.
    pub secret: bool,
    /// If it was edited: its text as it was written, and as it is now, both without secrets.
    pub texts: Option<[Arc<str>; 2]>,
}

/// The change of one file between two topologies.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Planned {
    /// It is new.
    Added,
    /// It is removed.
    Removed,
    /// It has another text.
    Changed,
    /// It has other permissions.
    Mode,
}

/// All files that change, by path.
#[must_use]
pub fn changes(old: &Side, new: &Side) -> Vec<FileChange> {
    // The texts of a side have names in the place of secrets; the same value may also appear as something else.
    let text = |artifact: &Artifact| new.secrets.known.hide(&artifact.text()).into();
    let change = |(before, after): (Option<&Artifact>, Option<&Artifact>)| {
        let planned = match (before, after) {
            (None, _) => Planned::Added,
            (_, None) => Planned::Removed,
            // Files that belong to a program after its start are not written again.
            (Some(a), Some(b)) if a.keep == Keep::Seeded && b.keep == Keep::Seeded => return None,
            (Some(a), Some(b)) if a.body != b.body => Planned::Changed,
            (Some(a), Some(b)) if a.mode != b.mode => Planned::Mode,
            _ => return None,
        };
        Some(FileChange {
            path: after.or(before)?.path().to_string(),
            planned,
            secret: before.into_iter().chain(after).any(|artifact| artifact.secret),
            texts: [before.map(text), after.map(text)],
        })
    };
    pairs(&old.tree, &new.tree).filter_map(change).collect()
}

/// Changes by hand on either side, by path; `changes` are those between the topologies.
#[must_use]
pub fn by_hand(old: &Side, new: &Side, changes: &[FileChange]) -> Vec<HandChange> {
    let of = |side: &Side| -> Vec<HandChange> {
        let change = |by_hand: &ByHand| {
            let path = by_hand.path.as_str();
            let written = side.tree.get(path.into());
            let before =
                || written.map(|artifact| side.secrets.known.hide(&artifact.text()).into()).unwrap_or_default();
            HandChange {
                folder: side.name.clone(),
                path: by_hand.path.clone(),
                hand: by_hand.hand,
                planned: changes.binary_search_by(|change| change.path.as_str().cmp(path)).is_ok(),
                secret: by_hand.secret,
                texts: (by_hand.hand == ManualEdit::Edited)
                    .then(|| [before(), shown(by_hand, written, &side.secrets.known).into()]),
            }
        };
        side.by_hand.iter().map(change).collect()
    };
    let mut all = of(old);
    all.extend(of(new));
    all
}

/// The text of an edited file without secrets. Lines that hacc writes too are shown as it writes them, with names in
/// the place of secrets. If the file may hold a secret, old or new, only the first word of other lines is shown, and
/// only if hacc writes lines that begin with it. In other files, known values and likely secrets are left out.
fn shown(by_hand: &ByHand, written: Option<&Artifact>, known: &KnownValues) -> String {
    let text = String::from_utf8_lossy(&by_hand.text);
    let ours = written.map(Artifact::text).unwrap_or_default();
    let lines: BTreeSet<&str> = ours.lines().collect();
    let first = |line: &str| line.split_whitespace().next().map(str::to_owned);
    let words: BTreeSet<String> = ours.lines().filter(|line| !line.contains("secret:")).filter_map(first).collect();
    let mut out = String::with_capacity(text.len());
    for line in text.lines() {
        let indent = &line[..line.len() - line.trim_start().len()];
        let named = known.hide(line);
        if lines.contains(named.as_ref()) {
            out.push_str(&named);
        } else if by_hand.secret {
            out.push_str(indent);
            if let Some(word) = first(line).filter(|word| words.contains(word)) {
                out.push_str(&word);
                out.push(' ');
            }
            out.push_str(NOT_SHOWN);
        } else if looks_secret(line) {
            out.push_str(split(line).map_or(indent, |(head, ..)| head));
            out.push_str(NOT_SHOWN);
        } else {
            without_keys(&named, &mut out);
        }
        out.push('\n');
    }
    out
}

/// Whether a line is likely to hold a secret, by its words.
fn looks_secret(line: &str) -> bool {
    // Directives of nginx that forward requests.
    const PASSES: [&str; 4] = ["proxy_pass", "fastcgi_pass", "uwsgi_pass", "grpc_pass"];
    let hands_on = PASSES.iter().any(|word| line.trim_start().starts_with(word));
    may_be_secret(if hands_on { "" } else { line }, line) || gives_login(line)
}

/// Whether a line calls a program with a user and a password: `curl -u root:…`.
fn gives_login(line: &str) -> bool {
    const OPTIONS: [&str; 3] = ["-u", "--user", "--proxy-user"];
    let mut words = line.split([' ', '\t', '=']);
    words.any(|word| OPTIONS.contains(&word)) && words.next().is_some_and(|login| login.contains(':'))
}

/// A line without random words: these may be old keys and passwords, which cannot be compared any more.
fn without_keys(line: &str, out: &mut String) {
    let is_part = |c: char| c.is_ascii_alphanumeric() || "+/=_-".contains(c);
    for word in line.split_inclusive(|c| !is_part(c)) {
        let bare = word.trim_end_matches(|c| !is_part(c));
        if is_random(bare) {
            out.push_str(NOT_SHOWN);
            out.push_str(&word[bare.len()..]);
        } else {
            out.push_str(word);
        }
    }
}

/// Whether a word switches between small letters, capitals and digits as often as random text.
fn is_random(word: &str) -> bool {
    const SHORTEST: usize = 8;
    let kind = |byte: &u8| (byte.is_ascii_lowercase(), byte.is_ascii_uppercase(), byte.is_ascii_digit());
    let turns = word.as_bytes().windows(2).filter(|pair| kind(&pair[0]) != kind(&pair[1])).count();
    let hex = word.bytes().all(|byte| byte.is_ascii_hexdigit());
    word.len() >= SHORTEST && turns * 4 >= word.len() && (hex || word.bytes().any(|byte| byte.is_ascii_uppercase()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_are_told_from_words() {
        for key in ["a7Kd93mQ", "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=", "WnRkPwXbHqLs", "9f86d081884c7d65"] {
            assert!(is_random(key), "{key}");
        }
        for word in
            ["proxy_socket_keepalive", "172", "upstream-servers", "MAXIMUM", "client_max_body_size", "/etc/hacc/start"]
        {
            assert!(!is_random(word), "{word}");
        }
        assert!(looks_secret("  password: x") && looks_secret("proxy_pass http://root:pw@host/;"));
        assert!(looks_secret("curl -fsS -u root:pw http://x") && looks_secret("see http://a/ and http://b:pw@c/"));
        assert!(!looks_secret("    proxy_pass http://10.0.0.1:80;") && !looks_secret("worker_processes 4;"));
        let mut out = String::new();
        without_keys("    set x a7Kd93mQ; # so", &mut out);
        assert_eq!(out, "    set x (not shown); # so");
    }
}
