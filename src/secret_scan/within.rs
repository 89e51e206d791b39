//! Secrets within longer texts: commands, addresses, lists of settings.

use std::ops::Range;

use memchr::memmem;

use super::harmless::{is_path, is_random};
use super::names::may_name_secret;

/// The most signs between a name and its value.
const BETWEEN: usize = 8;

/// Every key has a line of base64 that is as long.
pub const KEY_LINE: usize = 48;

/// The places of secrets within a text: after their names (`password=…`, `password: …`, `--password …`) and in logins
/// (`user:…@host`, `-u user:…`). Without quotation marks; some may overlap.
pub fn secrets_within(text: &str) -> Vec<Range<usize>> {
    // Most texts are one word.
    if !text.bytes().any(is_sign) {
        return Vec::new();
    }
    let mut found = in_addresses(text);
    found.extend(in_logins(text));
    found.extend(behind_names(text, signs(text, 0..text.len()), false));
    found.retain(|range| !is_reference(text, range) && !leads_elsewhere(&text[range.clone()]));
    found.extend(in_private_keys(text));
    found
}

/// The same for a text whose names are next to their values anyway: only names of options count.
pub fn secrets_in_commands(text: &str) -> Vec<Range<usize>> {
    let mut found = in_addresses(text);
    found.extend(in_logins(text));
    found.extend(behind_names(text, signs_after_options(text), true));
    found.extend(in_private_keys(text));
    found
}

/// The places of the lines of private keys in PEM or PGP. A program that reads keys has their first line too, but not the rest.
fn in_private_keys(text: &str) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    for block in text.split("-----BEGIN ").skip(1) {
        let mut parts = block.split("-----");
        let body = parts.next().filter(|label| label.contains("PRIVATE KEY")).and(parts.next()).unwrap_or_default();
        let words = body.split(|c: char| !c.is_ascii_alphanumeric() && !"+/=".contains(c)).filter(|of| of.len() > 3);
        if words.clone().any(|word| word.len() >= KEY_LINE) {
            found.extend(words.filter_map(|word| text.substr_range(word)).map(Range::from));
        }
    }
    found
}

/// Whether an address in `value` has a password, and not only a placeholder for one.
pub fn has_password(value: &str) -> bool {
    in_addresses(value).into_iter().any(|range| !is_reference(value, &range) && !is_name_of_variable(&value[range]))
}

/// Whether the password of an address can be told from the rest of it.
pub fn has_login(value: &str) -> bool {
    !in_addresses(value).is_empty()
}

/// The places of passwords in addresses: `amqp://user:PASSWORD@host`. Characters that end an address end its password
/// too: a `/` in it has to be written as `%2F`.
fn in_addresses(text: &str) -> Vec<Range<usize>> {
    let ends = |c: char| c.is_whitespace() || "/?#\"'`<>\\".contains(c);
    let behind = memmem::find_iter(text.as_bytes(), "://").map(|at| at + 3);
    behind
        .filter_map(|from| {
            let rest = &text[from..];
            let login = &rest[..rest[..rest.find(ends).unwrap_or(rest.len())].rfind('@')?];
            // A token can stand in the place of the user: `https://TOKEN@host`.
            let colon = login.find(':').map(|colon| colon + 1).or_else(|| is_random(login).then_some(0))?;
            (colon < login.len()).then(|| from + colon..from + login.len())
        })
        .collect()
}

/// The places of passwords after a user, without a scheme: `user:PASSWORD@host`, `curl -u user:PASSWORD`.
fn in_logins(text: &str) -> Vec<Range<usize>> {
    // Also among other letters, `curl -fsu`, and `--basic_auth`.
    let is_option = |word: &str| match word.strip_prefix("--") {
        Some(name) => ["user", "auth", "login"].iter().any(|end| name.ends_with(end)),
        None => word.starts_with('-') && word.ends_with('u') && word.len() <= 8,
    };
    let ends = |c: char| c.is_whitespace() || matches!(c, '"' | '\'' | '`' | '<' | '>' | '\\');
    let (mut found, mut end) = (Vec::new(), 0);
    for colon in memchr::memchr_iter(b':', text.as_bytes()) {
        if colon < end {
            continue;
        }
        let start = text[..colon].trim_end_matches(|c| !ends(c)).len();
        end = text[colon..].find(ends).map_or(text.len(), |length| colon + length);
        let word = &text[start..end];
        let before = text[..start].trim_end_matches(ends).rsplit(ends).next().unwrap_or_default();
        let option = word.split_once('=').filter(|(option, _)| is_option(option)).map(|(_, login)| login);
        let option = option.or_else(|| word.strip_prefix("-u").filter(|rest| rest.starts_with(char::is_alphanumeric)));
        let login = if is_option(before) { Some(word) } else { option };
        let login = login.filter(|login| !login.contains("://"));
        // Numbers are a user and a group of Unix.
        let login = login.filter(|login| !login.bytes().all(|byte| byte.is_ascii_digit() || byte == b':'));
        let login = login.or_else(|| {
            let (login, host) = word.rsplit_once('@').filter(|_| !word.contains("://"))?;
            let digest = host.starts_with("sha256:") || host.is_empty();
            (!digest && !login.starts_with("mailto:")).then_some(login)
        });
        if let Some((login, colon)) = login.and_then(|login| Some((login, login.find(':')? + 1))) {
            let from = start + word.find(login).unwrap_or_default();
            if colon < login.len() {
                found.push(from + colon..from + login.len());
            }
        }
    }
    found
}

/// Whether a value can follow this byte.
const fn is_sign(byte: u8) -> bool {
    matches!(byte, b'=' | b':' | b' ' | b'\t')
}

/// Whether a name can have this character.
fn is_of_name(c: char) -> bool {
    c.is_alphanumeric() || matches!(c, '-' | '_' | '.')
}

/// The places of the signs in a part of a text.
fn signs(text: &str, part: Range<usize>) -> impl Iterator<Item = usize> {
    part.filter(|at| text.as_bytes().get(*at).is_some_and(|byte| is_sign(*byte)))
}

/// The places of the signs that are near the end of an option. Most of a large topology has none.
fn signs_after_options(text: &str) -> impl Iterator<Item = usize> {
    let begins = |at: &usize| {
        let mut before = text[..*at].chars().rev();
        // Also after a line end that is written as `\n`.
        before.next().is_none_or(|c| !is_of_name(c)) || before.next() == Some('\\')
    };
    let mut done = 0;
    memchr::memchr_iter(b'-', text.as_bytes()).filter(begins).flat_map(move |at| {
        let end = text[at..].find(|c| !is_of_name(c)).map_or(text.len(), |length| at + length);
        let part = end.max(done)..end + BETWEEN + 1;
        done = part.end;
        signs(text, part)
    })
}

/// The places of values after those of the `signs` that follow names of secrets, or only names of options.
fn behind_names(text: &str, signs: impl Iterator<Item = usize>, options: bool) -> Vec<Range<usize>> {
    let (mut found, mut done) = (Vec::new(), 0);
    for at in signs {
        let sign = &text[at..=at];
        if at < done || !names_value(&text[..at], sign, options) {
            continue;
        }
        let behind = &text[at + 1..];
        let value = behind.trim_start_matches([' ', '\t', '=', '>']);
        let blank = value.len() < behind.len();
        let is_value = match sign {
            "=" => true,
            ":" => blank || value.starts_with(['"', '\'', '\\']),
            _ => !value.starts_with(['-', ':']) && !behind.trim_start().starts_with('='),
        };
        if is_value {
            // A line `password: …` is one value. The version in `tiktoken==0.7.0` is one word.
            let is_pinned = behind.strip_prefix('=').is_some_and(|rest| rest.starts_with(|c: char| c.is_ascii_digit()));
            let is_line = blank && !is_pinned && matches!(sign, "=" | ":");
            // So is the rest of `'X-Key: …'`.
            let before_name = text[..at].trim_end_matches(is_of_name);
            let quote = if before_name.len() < at && before_name.ends_with('\'') { '\'' } else { '"' };
            let range = value_of(text, text.len() - value.len(), is_line, quote);
            done = range.end;
            if !range.is_empty() {
                found.push(range);
            }
        }
    }
    found
}

/// Whether `before` ends with the name of a secret, or of an option for one: before a blank, only options count.
fn names_value(before: &str, sign: &str, options: bool) -> bool {
    /// Longer names do not occur.
    const LONGEST: usize = 64;
    let option = !matches!(sign, "=" | ":");
    let between = |c: &char| !option && " \t\"'\\:]".contains(*c);
    let before = &before[..before.len() - before.chars().rev().take(BETWEEN).take_while(between).count()];
    let length: usize = before.chars().rev().take(LONGEST).take_while(|c| is_of_name(*c)).map(char::len_utf8).sum();
    let (rest, name) = before.split_at(before.len() - length);
    // The `n` of a line end that is written as `\n`.
    let name = if rest.ends_with('\\') { name.get(1..).unwrap_or(name) } else { name };
    let last = name.rsplit(['-', '.', '_']).next().unwrap_or_default();
    (!(option || options) || name.starts_with('-'))
        && !last.is_empty()
        && !["--ask-", "--disabled-", "--no-", "--skip-", "NOPASSWD"].iter().any(|switch| name.starts_with(switch))
        && (may_name_secret(name) || ["pwd", "authorization"].iter().any(|word| last.eq_ignore_ascii_case(word)))
}

/// The value that begins at `start`: within its quotation marks, or up to where it ends without them.
fn value_of(text: &str, start: usize, line: bool, enclosing: char) -> Range<usize> {
    let rest = &text[start..];
    if let Some(quote) = ["\\\"", "\"", "'"].into_iter().find(|quote| rest.starts_with(quote)) {
        let from = start + quote.len();
        return from..text[from..].find(quote).map_or(text.len(), |end| from + end);
    }
    let mut escaped = false;
    let end = rest.char_indices().find(|(at, c)| {
        let after_escape = std::mem::take(&mut escaped);
        let ends_here = *c == '\\' && !after_escape && rest[at + 1..].starts_with(['n', 'r', 't', '"']);
        escaped = *c == '\\' && !after_escape;
        ends_here
            || *c == enclosing
            || matches!(c, '\n' | '"')
            || (!line && (c.is_whitespace() || matches!(c, '&' | ';')))
    });
    let value = &rest[..end.map_or(rest.len(), |(at, _)| at)];
    start..start + value.trim_end().trim_end_matches(['\'', '`', ')']).len()
}

/// Whether a value only names the place of a secret, or means that there is none.
fn leads_elsewhere(value: &str) -> bool {
    const SWITCHES: [&str; 8] = ["", "false", "no", "none", "null", "off", "true", "yes"];
    is_path(value) || SWITCHES.contains(&value.to_ascii_lowercase().as_str())
}

/// Whether the value at this place is a variable or a placeholder. Without its closing bracket, `${` begins a password.
pub fn is_reference(text: &str, place: &Range<usize>) -> bool {
    /// More than a name and its default need; lines can be very long.
    const LONGEST: usize = 1024;
    let value = &text[place.clone()];
    let name = value.trim_start_matches('$');
    let (open, close) = match name.bytes().next() {
        Some(b'{') => (b'{', b'}'),
        Some(b'(') if name != value => (b'(', b')'),
        _ => return is_name_of_variable(value) && !name.contains(char::is_lowercase),
    };
    let mut depth = 0;
    text.as_bytes()[place.end - name.len()..].iter().take(LONGEST).take_while(|byte| **byte != b'\n').any(|byte| {
        depth += i32::from(*byte == open) - i32::from(*byte == close);
        depth == 0
    })
}

fn is_name_of_variable(value: &str) -> bool {
    value.starts_with('$')
        && value.trim_start_matches('$').bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(text: &str) -> Vec<&str> {
        secrets_within(text).into_iter().map(|range| &text[range]).collect()
    }

    #[test]
    fn secrets_are_found_within_longer_texts() {
        for (text, secrets) in [
            ("a=amqp://u:p@ss@mq:5672/x redis://:é@r", &["p@ss", "é"][..]),
            ("run --db-password p1 --token 'a b' -x --secret", &["p1", "a b"]),
            ("php x --password=tulip -v", &["tulip"]),
            ("jdbc:mysql://db/x?user=u&password=tulip&ssl=true", &["tulip"]),
            ("-Xmx1g -Dspring.password=tulip", &["tulip"]),
            ("Server=db;Uid=u;Pwd=tulip;Port=1", &["tulip"]),
            ("user: u\npassword: two tulips\nport: 1", &["two tulips"]),
            (r"user: u\npass: two tulips\nport: 1", &["two tulips"]),
            (r#"{"password": "tulip", "port": 1}"#, &["tulip"]),
            (r#"{\"password\":\"tulip\"}"#, &["tulip"]),
            ("password = tulip", &["tulip"]),
            ("curl -u admin:tulip http://a", &["tulip"]),
            ("curl --user=admin:tulip", &["tulip"]),
            ("curl -uadmin:tulip", &["tulip"]),
            ("curl -H 'Authorization: Bearer tulip'", &["Bearer tulip"]),
            ("u:tulip@10.1.1.1:80", &["tulip"]),
            ("u:tulip@reg/x:1", &["tulip"]),
        ] {
            assert_eq!(found(text), secrets, "{text}");
        }
    }

    /// Looking only near options finds what looking at every sign finds.
    #[test]
    fn no_option_is_passed_over() {
        const PARTS: [&str; 12] = ["--password", "-token", "a-secret", "é", " ", "=", ":", "\"", r"\n", "\n", "-", "x"];
        let mut found = 0;
        for n in 0..PARTS.len().pow(4) {
            let part = |digit: u32| PARTS[n / PARTS.len().pow(digit) % PARTS.len()];
            let text = format!("{}{}{}{}tulip", part(0), part(1), part(2), part(3));
            let all = behind_names(&text, signs(&text, 0..text.len()), true);
            assert_eq!(behind_names(&text, signs_after_options(&text), true), all, "{text}");
            found += all.len();
        }
        assert!(found > 1000, "{found}");
    }

    #[test]
    fn what_is_no_secret_is_not_found() {
        for text in [
            "http://web:80/@me",
            "amqp://u@mq",
            "https://a/?x=u:p@b",
            "://",
            "--password -x",
            "--password-file x",
            "--password=${DB_PASSWORD}",
            "--password=/run/secrets/db",
            "the password is long",
            "http://token:80/",
            "shop/web:1.0@sha256:00",
            "-u 1000:1000",
            "/usr/bin/socat -u /dev/null TCP:127.0.0.1:5600",
            "rabbit@mq1",
            "--",
            "=",
            "",
        ] {
            assert_eq!(found(text), [""; 0], "{text}");
        }
    }

    #[test]
    fn long_texts_are_read_in_one_go() {
        for part in ["password=", "-", " ", "a:b@", "://a:b@", "\\", "'", ": "] {
            assert!(secrets_within(&part.repeat(40_000)).len() <= 40_000);
        }
    }
}
