//! Which texts cannot be secrets, whatever they are used for.

use std::net::Ipv6Addr;
use std::ops::Range;

use super::names::{is_open_address, may_be_secret, may_have_login, may_name_secret};

/// Whether a text is too short for a secret, an address, a number with or without a unit, a version, a path, or the name of a
/// variable.
pub fn is_harmless(text: &str) -> bool {
    text.chars().nth(2).is_none()
        || is_number(text)
        || text.parse::<Ipv6Addr>().is_ok()
        || is_variable(text)
        || is_path(text)
        || (!may_have_login(text) && is_open_address(text))
}

/// Numbers, IPv4 addresses and networks, versions, sizes, times. A number of more than five digits may be a password.
pub fn is_number(text: &str) -> bool {
    const UNITS: [&str; 16] =
        ["", "%", "ms", "s", "m", "h", "d", "B", "k", "kB", "MB", "GB", "TB", "KiB", "MiB", "GiB"];
    let text = text.strip_prefix('-').unwrap_or(text);
    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic() || c == '%');
    let parts = || digits.split(['.', ':', '/']);
    UNITS.contains(&&text[digits.len()..])
        && parts().count() <= 6
        && parts().all(|part| (1..=5).contains(&part.len()) && part.bytes().all(|byte| byte.is_ascii_digit()))
}

/// `DB_HOST`: capitals with a line between them.
fn is_variable(text: &str) -> bool {
    text.contains('_')
        && text.starts_with(|c: char| c.is_ascii_uppercase())
        && text.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit() || byte == b'_')
}

/// Paths of small letters, with two parts or an ending; base64 has capitals.
pub fn is_path(text: &str) -> bool {
    let begins = ["/", "./", "../", "~/"].iter().any(|start| text.starts_with(start));
    begins
        && text.len() > 1
        && text[1..].contains(['/', '.'])
        && text.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"/._-~".contains(&byte))
}

/// Whether a word looks like a normal word or a name: letters, `-` and `.`, and digits only at its end.
pub fn is_plain(word: &str) -> bool {
    let word = word.trim_matches(|c: char| c.is_ascii_punctuation() || "“”‘’…–→".contains(c));
    let letters = word.trim_end_matches(|c: char| c.is_ascii_digit());
    let digits = word.len() - letters.len();
    // `Word`, `WORD` and `RabbitMQ`, but no `wOrDs`.
    let capitals = || letters.chars().map(char::is_uppercase);
    digits <= 2
        && letters.chars().all(|c| c.is_alphabetic() || !c.is_ascii() || "-_./'".contains(c))
        && match capitals().zip(capitals().skip(1)).filter(|(a, b)| a != b).count() {
            0 | 1 => true,
            2 => !letters.starts_with(char::is_lowercase),
            _ => false,
        }
}

/// The parts of a sentence or a command that may be secrets: text that is neither a word nor harmless, and everything
/// after a word for a secret.
pub fn doubtful(text: &str, known: impl Fn(&str) -> bool) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    let mut before = "";
    let mut at = 0;
    for piece in text.split_inclusive(|c: char| c.is_whitespace() || c == '=') {
        let word = piece.trim_end_matches(|c: char| c.is_whitespace() || c == '=');
        let range = at..at + word.len();
        at += piece.len();
        if word.is_empty() {
            continue;
        }
        let says = |word: &str| word.len() > 2 && may_be_secret(word, "");
        if says(word) || says(&format!("{before}{word}")) {
            // The word itself is not a secret, unless it is joined with the value.
            let start = if is_plain(word) && word.len() <= LONGEST_NAME { range.end } else { range.start };
            found.push(start..text.len());
            break;
        }
        if !is_word(word, &known) {
            found.push(range);
        }
        before = word;
    }
    found.retain(|range| !range.is_empty());
    found
}

/// The parts of a text at a known place that may be secrets: values after an option for one, and random words.
pub fn suspect(text: &str) -> Vec<Range<usize>> {
    let is_command = text.split_whitespace().any(|word| word.starts_with('-'));
    let (mut found, mut before, mut at) = (Vec::new(), "", 0);
    for piece in text.split_inclusive(char::is_whitespace) {
        let word = piece.trim_end();
        let start = at;
        at += piece.len();
        let says = |word: &str| may_be_secret(word, "");
        if is_command && (says(word) || (!word.is_empty() && says(&format!("{before}{word}")))) {
            // The word itself is not a secret, unless it is joined with the value.
            let from = if is_plain(word) && word.len() <= LONGEST_NAME { start + word.len() } else { start };
            found.push(from..text.len());
            break;
        }
        let is_part = |c: char| c.is_alphanumeric() || "+-_".contains(c);
        if word.split(|c| !is_part(c)).any(is_mixed) {
            found.push(start..start + word.len());
        }
        before = word;
    }
    found.retain(|range| !range.is_empty());
    found
}

/// Whether a word switches between small letters, capitals and digits as often as random text.
pub fn is_mixed(word: &str) -> bool {
    const SHORTEST: usize = 6;
    let kind = |byte: &u8| (byte.is_ascii_lowercase(), byte.is_ascii_uppercase(), byte.is_ascii_digit());
    let turns = || word.as_bytes().windows(2).filter(|pair| kind(&pair[0]) != kind(&pair[1])).count();
    word.len() >= SHORTEST
        && word.bytes().any(|byte| byte.is_ascii_uppercase())
        && word.bytes().any(|byte| byte.is_ascii_digit())
        && word.bytes().any(|byte| byte.is_ascii_lowercase())
        && turns() * 2 >= word.len()
}

/// The parts of a comment that do not look like words. Text after a word for a secret is mostly prose about it, except
/// directly after its colon: `old password: tulip`.
pub fn odd(text: &str, known: impl Fn(&str) -> bool) -> Vec<Range<usize>> {
    let names = |word: &str| matches!(word.to_ascii_lowercase().as_str(), "pw" | "pwd") || may_name_secret(word);
    let (mut at, mut found, mut is_value) = (0, Vec::new(), false);
    for piece in text.split_inclusive(char::is_whitespace) {
        let word = piece.trim_end();
        let end = at + word.len();
        let (name, value) = word.split_once([':', '=']).unwrap_or(("", word));
        if is_value && !word.is_empty() || !is_word(word, &known) {
            found.push(at..end);
        } else if !value.is_empty() && names(name) {
            found.push(end - value.len()..end);
        }
        is_value = if word.is_empty() { is_value } else { value.is_empty() && names(name) };
        at += piece.len();
    }
    found
}

/// Whether a part of a sentence is a word, or harmless.
fn is_word(word: &str, known: impl Fn(&str) -> bool) -> bool {
    let bare = word.trim_matches(|c: char| "\"'`,:;.()[]\\".contains(c));
    // `http:start`, `conf/haproxy.cfg:14-16`
    let is_part = |part: &str| is_plain(part) || is_range(part);
    (!word.contains("//") && bare.split([':', '/']).all(is_part)) || is_harmless(bare) || known(bare)
}

/// Numbers of lines: `14-16`.
fn is_range(text: &str) -> bool {
    text.split('-').all(|number| (1..=5).contains(&number.len()) && number.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Longer ones are names joined with a value.
const LONGEST_NAME: usize = 16;

/// Whether a word looks as if a program had made it: a key in base64, a UUID, `Kq7vT2`.
pub fn is_random(word: &str) -> bool {
    /// No name that people write is as long, and has small letters, capitals and digits.
    const LONG: usize = 24;
    let has = |is: fn(&u8) -> bool| word.as_bytes().iter().any(is);
    if word.len() < 6 || !has(u8::is_ascii_digit) {
        return false;
    }
    if word.len() >= LONG && word.bytes().all(|byte| byte.is_ascii_hexdigit()) && has(u8::is_ascii_alphabetic) {
        return true;
    }
    let dashes = word.len() == 36 && [8, 13, 18, 23].iter().all(|at| word.as_bytes()[*at] == b'-');
    if dashes && word.bytes().all(|byte| byte.is_ascii_hexdigit() || byte == b'-') {
        return true;
    }
    has(u8::is_ascii_uppercase)
        && has(u8::is_ascii_lowercase)
        && word
            .split(|c: char| !(c.is_ascii_alphanumeric() || c == '+'))
            .any(|part| part.len() >= LONG || is_mixed(part))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_harmless_is_known() {
        for text in [
            "5672",
            "172.30.8.0/24",
            "10.0.0.1:80",
            "3.10.8",
            "512MiB",
            "1.5s",
            "-1",
            "DB_URL",
            "fd00::1",
            "/run/x",
            "./a.kdl",
            "amqp://mq:5672",
        ] {
            assert!(is_harmless(text), "{text}");
        }
        for text in ["73313373", "hunter2", "S3cr3t", "/9j4AAQ/Zz", "amqp://a:b@mq", "TULIP", "1a2b3c", "word"] {
            assert!(!is_harmless(text), "{text}");
        }
    }

    #[test]
    fn of_a_command_words_are_shown_and_what_follows_a_password_is_not() {
        let shown = |text: &str| {
            let mut shown = text.to_owned();
            for range in doubtful(text, |_| false).into_iter().rev() {
                shown.replace_range(range, "*");
            }
            shown
        };
        assert_eq!(shown("run --port 80 --log=info serve"), "run --port 80 --log=info serve");
        assert_eq!(shown("run --password tulip -v"), "run --password*");
        assert_eq!(shown("run --to ken tulip"), "run --to ken*");
        assert_eq!(shown("run S3cr3t now"), "run * now");
        assert!(odd("no literal secrets here, at http://a:80", |_| false).is_empty());
        let found = odd("it was S3cr3t", |_| false);
        assert_eq!((found.len(), found[0].clone()), (1, 7..13));
        for (text, hidden) in [("old password: tulip", 14..19), ("pass:tulip now", 5..10), ("pw:  tulip", 5..10)] {
            assert_eq!(odd(text, |_| false), [hidden], "{text}");
        }
        assert!(odd("the password is in the vault: ask there", |_| false).is_empty());
        assert_eq!(shown("a rule, as it is said: don't"), "a rule, as it is said: don't");
    }
}
