//! Emitted files that were edited by hand: anything can be in them.

use std::collections::BTreeSet;

use super::emitted::split;
use super::first_tried::turns;
use super::{KnownValues, NOT_SHOWN, may_be_secret};

/// The text of an edited file without secrets. Lines that hacc writes too (`ours`) are shown as it writes them, with names in
/// the place of secrets. If the file may hold a secret, old or new, only the first word of other lines is shown, and
/// only if hacc writes lines that begin with it. In other files, known values and likely secrets are left out.
#[must_use]
pub fn edited(text: &str, ours: &str, holds_secret: bool, known: &KnownValues) -> String {
    let lines: BTreeSet<&str> = ours.lines().collect();
    let first = |line: &str| line.split_whitespace().next().map(str::to_owned);
    let words: BTreeSet<String> = ours.lines().filter(|line| !line.contains("secret:")).filter_map(first).collect();
    let mut out = String::with_capacity(text.len());
    for line in text.lines() {
        let indent = &line[..line.len() - line.trim_start().len()];
        let named = known.hide(line);
        if lines.contains(named.as_ref()) {
            out.push_str(&named);
        } else if holds_secret {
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
    let hex = word.bytes().all(|byte| byte.is_ascii_hexdigit());
    word.len() >= SHORTEST
        && turns(word) * 4 >= word.len()
        && (hex || word.bytes().any(|byte| byte.is_ascii_uppercase()))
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
