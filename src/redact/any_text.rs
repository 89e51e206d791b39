//! Passwords in a file of the user, whose format hacc does not parse.

use crate::secret_scan::commands::passwords_in;
use crate::secret_scan::harmless::is_random;
use crate::secret_scan::within;

use super::stand_in::is_stand_in;
use super::written::is_written_out;
use super::{dockerfile_passwords, names_secret, native_passwords};

/// Endings of programs and texts, which speak of passwords more often than they hold one.
pub(super) const CODE: &str = "astro c cc cjs clj cpp cs css dart erb erl ex exs go h hpp html java js jsx kt lua md mjs php pl png \
    proto pub py pyi rb rs rst scala scss sh svelte svg swift ts tsx vue";

/// One is in every line with a password. Most lines have none, and a folder can be large.
const HINTS: &str = "pass|pw|secret|token|key|auth|cred|cookie|psk|salt|bearer|encrypt|identified|hook|@| -| >";

/// Names that do not say that they are for a secret. A generated value after them does.
const DOUBTFUL: &str = "auth authorization basic encrypt presharedkey";

pub(super) fn among(list: &str, word: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}

/// `name`: that of the file, in lower case.
pub(super) fn has_password(name: &str, text: &str) -> bool {
    if name.contains("dockerfile") && !dockerfile_passwords(text).is_empty() {
        return true;
    }
    let ending = name.rsplit_once('.').map_or("", |(_, ending)| ending);
    let is_script = ending == "sh" || text.starts_with("#!/bin/");
    let is_code = !is_script && among(CODE, ending);
    let has_one = |line: &str| {
        let mut places = passwords_in(line);
        if !is_code && !is_script && !line.trim_start().starts_with(['#', ';', '/', '*']) {
            // In a setting, a blank is enough between name and value.
            places.extend(native_passwords(line));
        }
        // Without quotation marks it is a variable, or the type of a column.
        if (is_code || ending == "sql") && !within::has_password(line) {
            places.retain(|place| line[..place.start].ends_with(['"', '\'']) || line[place.start..].starts_with('\''));
        }
        places.into_iter().any(|place| !is_stand_in(line, &place) && is_written_out(&line[place]))
    };
    let has_hint = |line: &String| {
        let lower = line.to_ascii_lowercase();
        HINTS.split('|').any(|hint| lower.contains(hint))
    };
    joined(text)
        .filter(has_hint)
        .any(|line| has_one(&as_assignment(&line, ending)) || has_unnamed_password(&line, is_code))
        || has_listed_password(text)
}

/// The lines, each with the next one if that continues it.
fn joined(text: &str) -> impl Iterator<Item = String> {
    let mut lines = text.split(['\r', '\n']).map(str::trim_end).filter(|line| !line.is_empty()).peekable();
    std::iter::from_fn(move || {
        let mut line = lines.next()?.to_owned();
        while let Some(next) = lines.next_if(|_| line.ends_with('\\')) {
            line.pop();
            line.extend([" ", next]);
        }
        let key = line.trim_end_matches(['-', '+', '>', '|', ' ']);
        let is_value = |next: &&&str| !next.contains(':') && !next.trim_start().starts_with(['-', '#', '{', '[', '}']);
        if let Some(value) = lines.peek().filter(is_value).filter(|_| key.ends_with(':')) {
            line = format!("{key} {}", value.trim_start());
        }
        Some(line)
    })
}

/// A line without what its language puts between a name and its value.
fn as_assignment(line: &str, ending: &str) -> String {
    match ending {
        "xml" => line.replace("</", " /").replace('>', "="),
        "php" if line.contains("define(") => line.replacen(',', "=", 1),
        "kt" | "py" | "ts" => [": String =", ": string =", ": str ="]
            .into_iter()
            .fold(line.to_owned(), |line, typed| line.replace(typed, " =")),
        _ => line.replace("identified by ", "IDENTIFIED BY "),
    }
}

/// The default of a variable, a user of Redis, the address of a webhook, or a generated word after a name that can be for a secret.
fn has_unnamed_password(line: &str, is_code: bool) -> bool {
    let of_shell = line.split("${").skip(1).filter_map(|rest| rest.split_once('}')?.0.split_once(":-"));
    let of_code = ["environ.get(", "env(", "ENV.fetch("].into_iter().flat_map(|call| line.split(call).skip(1));
    let of_code = of_code.filter_map(|rest| {
        let mut quoted = rest.split(')').next()?.split(['"', '\'']).skip(1).step_by(2);
        quoted.next().zip(quoted.next())
    });
    let words = || line.split([' ', '\t', '"', '\'', ':', '=', ',', '{', '}']).filter(|word| !word.is_empty());
    let is_key = |(name, value): (&str, &str)| {
        (among(DOUBTFUL, &name.to_ascii_lowercase()) || names_secret(name)) && is_random(value)
    };
    of_shell.chain(of_code).any(|(name, value)| names_secret(name) && is_written_out(value))
        || (line.starts_with("user ") && words().filter_map(|word| word.strip_prefix('>')).any(is_written_out))
        || words().any(|word| word.starts_with("//") && word.contains("hook") && word.split('/').any(is_random))
        || (!is_code && words().zip(words().skip(1)).any(is_key))
}

/// In a list of variables, as Kubernetes has it: `name: DB_PASSWORD`, and `value: …`.
fn has_listed_password(text: &str) -> bool {
    let is_between = |c: char| c.is_whitespace() || "\"':,".contains(c);
    text.match_indices("name").chain(text.match_indices("value")).any(|(at, _)| {
        let lines = text[at..text.floor_char_boundary(at + 512)].lines().filter_map(|line| line.split(" #").next());
        let words = lines.filter(|line| !line.starts_with('#')).flat_map(|line| line.split(is_between));
        let mut words = words.filter(|word| !word.is_empty());
        matches!(
            [(); 4].map(|()| words.next()),
            [Some("name"), Some(name), Some("value"), Some(value)] | [Some("value"), Some(value), Some("name"), Some(name)]
                if names_secret(name) && !value.starts_with(['{', '}', '-']) && is_written_out(value)
        )
    })
}
