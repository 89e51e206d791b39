//! Passwords among the words of a command.

use std::ops::Range;

use super::names::{is_secret_itself, names_secret};
use super::within::{is_reference, secrets_within};

/// Options for a password whose names do not show that, each with a part of the name of its program.
const OPTIONS: [(&str, &str); 22] = [
    ("-P", "mosquitto_"),
    ("-P", "sqlcmd"),
    ("-a", "keydb-"),
    ("-p", "cqlsh"),
    ("-p", "cypher-shell"),
    ("-p", "couchbase-cli"),
    ("--secret-id", "vault"),
    ("-w", "ldap"),
    ("AUTH", ""),
    ("PASSWORD", "psql"),
    ("Bearer", ""),
    ("BY", "IDENTIFIED"),
    ("--masterauth", ""),
    ("--requirepass", ""),
    ("-encrypt", ""),
    ("-setcookie", ""),
    ("-P", "ipmitool"),
    ("-a", "redis-"),
    ("-a", "valkey-"),
    ("-p", "mongo"),
    ("-p", "rabbitmqadmin"),
    ("-p", "sshpass"),
];

/// The places of the passwords in a command line: in order, and apart from each other.
#[must_use]
pub fn passwords_in(line: &str) -> Vec<Range<usize>> {
    let mut found = secrets_within(line);
    found.extend(in_documents(line));
    found.extend(for_chpasswd(line));
    // What the words of the present command have named so far.
    let (mut named, mut of_mysql) = ([false; OPTIONS.len()], false);
    let (mut at, mut follows, mut before) = (0, false, "");
    for piece in line.split_inclusive(char::is_whitespace) {
        let (start, word) = (at, piece.trim_end());
        at += piece.len();
        if word.is_empty() {
            continue;
        }
        for (named, (_, program)) in named.iter_mut().zip(OPTIONS) {
            *named |= word.contains(program);
        }
        of_mysql |= word.contains("mysql") || word.contains("mariadb");
        let is_option = |word: &str| OPTIONS.iter().zip(named).any(|((option, _), named)| named && *option == word);
        let joined = word.split_once('=').filter(|(option, _)| is_option(option)).map(|(option, _)| option.len() + 1);
        let joined = joined.or_else(|| (of_mysql && word.starts_with("-p")).then_some(2));
        // `rabbitmqctl add_user NAME PASSWORD`
        let is_user =
            matches!(std::mem::replace(&mut before, word), "add_user" | "change_password" | "authenticate_user");
        let from = std::mem::replace(&mut follows, is_option(word) || (is_user && !piece.ends_with('\n')))
            .then_some(0)
            .or(joined);
        if matches!(word, "&&" | "||" | "|") || word.ends_with(';') {
            (named, of_mysql) = ([false; OPTIONS.len()], false);
        }
        let Some(from) = from else { continue };
        let (from, rest) = (start + from, &line[start + from..]);
        found.push(match rest.chars().next().filter(|quote| matches!(quote, '"' | '\'')) {
            Some(quote) => from + 1..rest[1..].find(quote).map_or(line.len(), |end| from + 1 + end),
            None => from..(start + word.trim_end_matches([';', '"', '\'']).len()).max(from),
        });
    }
    found.retain(|range| !range.is_empty() && !is_reference(line, range));
    merged(found)
}

/// `echo 'USER:PASSWORD' | chpasswd`
fn for_chpasswd(line: &str) -> impl Iterator<Item = Range<usize>> {
    line.match_indices("chpasswd").filter_map(move |(at, _)| {
        let before = line[..at].trim_end().strip_suffix('|')?.trim_end().trim_end_matches(['"', '\'']);
        let (_, password) = before.rsplit([' ', '"', '\'', '|']).next()?.split_once(':')?;
        Some(before.len() - password.len()..before.len())
    })
}

/// The passwords in here-documents whose lines have no `=`: `requirepass PASSWORD`, `sentinel auth-pass NAME PASSWORD`.
fn in_documents(script: &str) -> Vec<Range<usize>> {
    let (mut found, mut at) = (Vec::new(), script.find("<<").unwrap_or(script.len()));
    for whole in script[at..].split_inclusive('\n') {
        let line = whole.trim_end().trim_end_matches(';');
        let is_name = |word: &str| {
            word.chars().all(|c| c.is_ascii_alphabetic() || "-_".contains(c))
                && (names_secret(word) || ["auth", "masterauth", "requirepass"].contains(&word))
        };
        let quote = line.chars().next_back().filter(|c| matches!(c, '"' | '\''));
        let line = &line[..line.len() - usize::from(quote.is_some())];
        if let Some((before, value)) = line.rsplit_once(quote.unwrap_or(' '))
            && before.split_whitespace().take(2).any(is_name)
            && !value.starts_with('$')
            && !value.contains("://")
            && is_secret_itself(value)
        {
            found.push(at + line.len() - value.len()..at + line.len());
        }
        at += whole.len();
    }
    found
}

/// The same for what a health check sends: also the last word of a line that logs in, as in Redis, IMAP and POP3, or
/// that names a secret, as in `X-Api-Key: …`. After a blank at the end, the password follows from elsewhere.
#[must_use]
pub fn passwords_in_request(text: &str) -> Vec<Range<usize>> {
    let is_login = |word: &str| {
        let word = word.trim_end_matches(':');
        ["auth", "authorization", "login"].iter().any(|login| word.eq_ignore_ascii_case(login))
            || (!word.starts_with('/') && names_secret(word))
    };
    let (mut found, mut at) = (passwords_in(text), 0);
    for whole in text.split_inclusive('\n') {
        let line = whole.trim_end_matches(['\r', '\n']);
        if let Some((before, last)) = line.rsplit_once(' ')
            && !last.is_empty()
            && before.split(' ').any(is_login)
        {
            found.push(at + before.len() + 1..at + line.len());
        }
        at += whole.len();
    }
    merged(found)
}

/// Sorts places, and joins those that touch.
pub fn merged(mut found: Vec<Range<usize>>) -> Vec<Range<usize>> {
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

/// The passwords of a command that is a list of words: the number of a word, and a place in it.
pub fn passwords_in_words(words: &[&str]) -> Vec<(usize, Range<usize>)> {
    in_words(words, passwords_in(&words.join(" ")))
}

/// The places of the passwords of commands that are lists of YAML or JSON, in order. The text need not be valid.
pub fn passwords_in_lists(text: &str) -> Vec<Range<usize>> {
    let (mut found, mut starts, mut words) = (Vec::new(), Vec::<usize>::new(), Vec::<&str>::new());
    let (mut at, mut in_brackets) = (0, false);
    for piece in text.split_inclusive(['[', ',', ']', '\n']) {
        at += piece.len();
        let item = piece.trim_start().strip_prefix("- ").or_else(|| in_brackets.then_some(piece));
        let rest = item.unwrap_or_default().trim_start_matches([' ', '\t', '"', '\'']);
        let word = rest.trim_end_matches(['[', ',', ']', '\r', '\n', ' ', '"', '\'']);
        if !word.is_empty() {
            starts.push(at - rest.len());
            words.push(word);
        }
        in_brackets = piece.ends_with('[') || (in_brackets && !piece.ends_with(']'));
        if !words.is_empty() && (item.is_none() || piece.ends_with(']') || at == text.len()) {
            let places = passwords_in_words(&words).into_iter();
            found.extend(places.map(|(n, place)| starts[n] + place.start..starts[n] + place.end));
            starts.clear();
            words.clear();
        }
    }
    found
}

/// Finds the words for `places`, which are [merged] places in the words with blanks between them.
pub fn in_words(words: &[&str], places: Vec<Range<usize>>) -> Vec<(usize, Range<usize>)> {
    let (mut passwords, mut start) = (places.into_iter().peekable(), 0);
    let mut found = Vec::new();
    for (n, word) in words.iter().enumerate() {
        let (end, mut done) = (start + word.len(), 0);
        while let Some(range) = passwords.next_if(|range| range.start <= end) {
            let from = range.start - start;
            // All that follows an option is its value, also with blanks.
            let is_value = from == 0 || (word.starts_with('-') && word.find('=') == Some(from - 1));
            if from >= done {
                done = if is_value { word.len() } else { range.end.min(end) - start };
                found.push((n, from..done));
            }
        }
        start = end + 1;
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_option_belongs_to_its_own_command() {
        for (line, password) in [
            ("mkdir -p /data/db && exec mongod", None),
            ("cp -a seed data; redis-cli ping && cp -a data seed", None),
            ("adduser --disabled-password app && psql --no-password shop", None),
            ("psql -c \"ALTER ROLE app PASSWORD 'tulip'\"", Some("tulip")),
            ("REDISCLI_AUTH=tulip redis-cli ping", Some("tulip")),
            ("curl -H 'X-Api-Key: tulip' http://localhost/", Some("tulip")),
            ("mysql -e x | mkdir -pv y", None),
            ("cp -a seed data && redis-cli -a tulip ping", Some("tulip")),
            ("/usr/bin/rabbitmqadmin -u admin -p tulip list queues", Some("tulip")),
        ] {
            let found: Vec<&str> = passwords_in(line).into_iter().map(|range| &line[range]).collect();
            assert_eq!(found, Vec::from_iter(password), "{line}");
        }
    }
}
