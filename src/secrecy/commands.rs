//! Passwords among the words of a command.

use std::ops::Range;

use super::within::secrets_within;

/// Options for a password whose names do not show that, each with a word that the command must have.
const OPTIONS: [(&str, &str); 7] = [
    ("-encrypt", ""),
    ("-setcookie", ""),
    ("--masterauth", ""),
    ("--requirepass", ""),
    ("-a", "redis-"),
    ("-a", "valkey-"),
    ("-p", "mongo"),
];

/// The places of the passwords in a command line: in order, and apart from each other.
#[must_use]
pub fn passwords_in(line: &str) -> Vec<Range<usize>> {
    let mut found = secrets_within(line);
    let options: Vec<&str> =
        OPTIONS.iter().filter(|(_, program)| line.contains(program)).map(|(option, _)| *option).collect();
    let of_mysql = line.contains("mysql") || line.contains("mariadb");
    let (mut at, mut follows) = (0, false);
    for piece in line.split_inclusive(char::is_whitespace) {
        let (start, word) = (at, piece.trim_end());
        at += piece.len();
        if word.is_empty() {
            continue;
        }
        let joined =
            word.split_once('=').filter(|(option, _)| options.contains(option)).map(|(option, _)| option.len() + 1);
        let joined = joined.or_else(|| (of_mysql && word.starts_with("-p")).then_some(2));
        let Some(from) = std::mem::replace(&mut follows, options.contains(&word)).then_some(0).or(joined) else {
            continue;
        };
        let (from, rest) = (start + from, &line[start + from..]);
        found.push(match rest.chars().next().filter(|quote| matches!(quote, '"' | '\'')) {
            Some(quote) => from + 1..rest[1..].find(quote).map_or(line.len(), |end| from + 1 + end),
            None => from..(start + word.trim_end_matches([';', '"', '\'']).len()).max(from),
        });
    }
    found.retain(|range| !range.is_empty() && !is_variable(&line[range.clone()]));
    found.sort_by_key(|range| range.start);
    let mut apart: Vec<Range<usize>> = Vec::new();
    for range in found {
        match apart.last_mut() {
            Some(last) if range.start <= last.end => last.end = last.end.max(range.end),
            _ => apart.push(range),
        }
    }
    apart
}

fn is_variable(word: &str) -> bool {
    let is_part = |c: char| c.is_ascii_uppercase() || c.is_ascii_digit() || c == '_';
    word.strip_prefix('$').is_some_and(|name| name.starts_with(['{', '(']) || name.chars().all(is_part))
}
