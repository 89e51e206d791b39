//! Passwords within the texts of `native` nodes.
//!
//! A search by words works on any text, and keeps its layout. Where a text has [keys](super::keys), they decide whether that was enough.

use std::ops::Range;

use crate::readers::native::read;
use crate::secret_scan::commands::{merged, passwords_in, passwords_in_lists};
use crate::secret_scan::harmless::is_plain;
use crate::secret_scan::names::{has_unnamed_secret, names_secret};
use crate::secret_scan::within::secrets_within;
use crate::source::{SourceMap, Span};
use crate::syntax;
use crate::system::native::{Format, Native};

use super::declared::distinctive;
use super::keys::{Keys, format_of, withheld};
use super::written::is_written_out;
use super::{WITHHELD, is_withheld};

/// Words before a secret that do not name one everywhere.
const BEFORE: [&str; 12] = [
    "requirepass",
    "masterauth",
    "auth_pass",
    "insecure-password",
    "encrypt",
    "Basic",
    "Bearer",
    "AUTH",
    "initial_management",
    "master",
    "agent",
    "dynamic-cookie-key",
];

/// Keywords that only look like the name of a secret.
fn is_directive(name: &str) -> bool {
    name == "cookie"
        || ["proxy_", "fastcgi_", "grpc_", "uwsgi_", "scgi_", "memcached_", "auth_", "ssl_"]
            .iter()
            .any(|start| name.starts_with(start) && !name.ends_with("token") && !name.ends_with("password"))
}

/// Whether a word of a native line names a secret, such as `$http_x_api_key`.
pub fn is_secret_name(word: &str) -> bool {
    let name = word.trim_matches(|c: char| !c.is_alphanumeric());
    names_secret(name)
        || name.to_ascii_lowercase().contains("authorization")
        || name == "dynamic-cookie-key"
        || (name == "key" && word.contains('$'))
}

/// The places of the texts with which a line compares a variable for a secret: `if ($token != "…")`.
fn compared(line: &str) -> Vec<Range<usize>> {
    let one = |(at, _): (usize, &str)| {
        let test = line[at + 1..].trim_start();
        let after = test.strip_prefix('$')?.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || c == '_');
        let rest = after.trim_start().strip_prefix(['=', '!', '~'])?.trim_start_matches(['=', '~', '*', ' ', '\t']);
        let quote = rest.chars().next().filter(|c| matches!(c, '"' | '\''));
        let value = &rest[usize::from(quote.is_some())..];
        let end = value.find(|c: char| quote.map_or(c == ' ' || c == ')', |quote| c == quote)).unwrap_or(value.len());
        let start = line.len() - value.len();
        (is_secret_name(&test[..test.len() - after.len()]) && is_written_out(&value[..end]))
            .then_some(start..start + end)
    };
    line.match_indices('(').filter_map(one).collect()
}

/// Follows the lines of a text through blocks of secrets: an nginx `map` of a secret variable, and Consul's `tokens`.
#[derive(Default)]
pub struct SecretBlock {
    is_open: bool,
}

impl SecretBlock {
    /// Takes the next line, and returns the places of its keys (`map`) or values (`tokens`).
    pub fn secret_in(&mut self, line: &str) -> Vec<Range<usize>> {
        let (mut found, mut start, mut quote) = (Vec::new(), 0, None);
        let ends = line.match_indices(move |c: char| {
            if matches!(c, '"' | '\'') && quote.is_none_or(|open| open == c) {
                quote = quote.xor(Some(c));
            }
            quote.is_none() && matches!(c, '{' | '}' | ';' | ',')
        });
        // The braces of a variable, such as `${secret:NAME}`, are no block.
        let mut in_variable = false;
        for (end, sign) in ends.chain([(line.len(), "")]) {
            let opens_variable = sign == "{" && line[..end].ends_with('$');
            if std::mem::replace(&mut in_variable, opens_variable) || opens_variable {
                continue;
            }
            let statement = line[start..end].trim_start();
            let from = end - statement.len();
            let mut words = statement.split_whitespace();
            let first = words.next().unwrap_or_default();
            if first.starts_with('#') {
                break;
            } else if !self.is_open {
                self.is_open =
                    first.starts_with("\"tokens\"") || (first == "map" && words.next().is_some_and(is_secret_name));
            } else if let Some(colon) = first.find("\":") {
                found.push(from + colon + 2..end);
            } else if !matches!(first, "default" | "include") {
                found.push(from..from + statement.trim_end().rfind(char::is_whitespace).unwrap_or(0));
            }
            self.is_open &= sign != "}";
            start = end + sign.len();
        }
        found.retain(|place| !place.is_empty());
        found
    }
}

/// The places of the passwords in a native text. Each is free of quotes and separators, so the text can be read again with
/// other words there.
#[must_use]
pub fn native_passwords(text: &str) -> Vec<Range<usize>> {
    let (mut found, mut start) = (Vec::new(), 0);
    let is_json = text.trim_start().starts_with('{');
    let mut block = SecretBlock::default();
    let mut listed = passwords_in_lists(text).into_iter().peekable();
    for line in text.split_inclusive('\n') {
        // The name of such a directive would make a password of its argument.
        let first = line.split_whitespace().next().filter(|word| is_directive(word)).unwrap_or_default();
        let bare = line.replacen(first, &"x".repeat(first.len()), 1);
        let mut within = [passwords_in(&bare), secrets_within(&bare), block.secret_in(line), compared(line)].concat();
        while let Some(place) = listed.next_if(|place| place.start < start + line.len()) {
            within.push(place.start - start..place.end - start);
        }
        let within = merged(within);
        let (mut before, mut at, mut in_reference) = ("", 0, false);
        for word in line.split(|c: char| c.is_ascii_whitespace() || "\"';,{}[]\\".contains(c)) {
            let place = at..at + word.len();
            at = place.end + 1;
            let left = &line[..place.start];
            if std::mem::replace(&mut in_reference, line[place.end..].starts_with("{secret:")) {
                before = "";
                continue;
            }
            if matches!(word, "" | ":") {
                continue;
            }
            // A variable at the end of a condition has no value: `if ($token) { return 403; }`.
            let ends_condition = word.trim_start_matches('(').starts_with('$') && word.ends_with(')');
            let name = std::mem::replace(&mut before, if ends_condition { "" } else { word }).trim_end_matches(':');
            let is_syntax = is_json
                || word.starts_with(['|', '>', '!', '&', '#', '-'])
                || word.ends_with(':')
                || matches!(word, "=" | "~" | "~*");
            let is_key = line[place.end..].starts_with("\":");
            let has_query = word.contains('?') && !word.contains('$');
            if (is_syntax && !left.ends_with(['"', '\'']) && !word.starts_with("--") && !word.starts_with("-p"))
                || is_key
                || (word.starts_with(['$', '/', '.']) && !has_query)
            {
                continue;
            }
            let end = place.end - usize::from(word.ends_with('$') && line[place.end..].starts_with('{'));
            let first = within.partition_point(|of| of.end <= place.start);
            let mut parts: Vec<Range<usize>> =
                within[first..].iter().take_while(|of| of.start < end).cloned().collect();
            if name == "auth" {
                parts.extend(word.find(':').map(|colon| place.start + colon + 1..end));
            } else if let Some((name, _)) = word.split_once('=').filter(|(name, value)| has_unnamed_secret(name, value))
            {
                parts.push(place.start + name.len() + 1..end);
            } else if BEFORE.contains(&name)
                || has_unnamed_secret(name, word)
                || (names_secret(name) && !name.contains(['=', '/']) && !is_directive(name))
            {
                parts.push(place.clone());
            }
            if !matches!(word, "true" | "false" | "null" | "on" | "off" | "Basic" | "Bearer") && !left.ends_with('\\') {
                found.extend(
                    parts.into_iter().map(|part| start + part.start.max(place.start)..start + part.end.min(end)),
                );
            }
        }
        start += line.len();
    }
    found.retain(|place| !place.is_empty());
    merged(found)
}

/// The same, with all places of these `passwords` of its keys. One that is a usual word may mean something else elsewhere.
fn with_repeats(text: &str, passwords: &[&str]) -> Vec<Range<usize>> {
    let repeated = distinctive(passwords.iter().copied().filter(|password| !is_plain(password)));
    let mut places = native_passwords(text);
    places.extend(repeated.found(text).map(|(place, _)| place));
    merged(places)
}

/// Whether a native text has a password, or had one before it was stored. Its file is private then.
#[must_use]
pub fn has_native_password(native: &Native) -> bool {
    let text = &native.text.value;
    is_withheld(text)
        || !native_passwords(text).is_empty()
        || !Keys::of(format_of(native.section), text).passwords().is_empty()
}

/// The text of a native `section` as an output folder stores it.
#[must_use]
pub fn without_native_passwords(section: &str, text: &str) -> String {
    const SECTIONS: [(Format, &str); 6] = [
        (Format::Compose, "compose"),
        (Format::Consul, "consul"),
        (Format::Haproxy, "haproxy"),
        (Format::Haproxy, "backend"),
        (Format::Keepalived, "keepalived"),
        (Format::Nginx, "http"),
    ];
    let format = format_of(section);
    let keys = Keys::of(format, text);
    let passwords = keys.passwords();
    if passwords.is_empty() && native_passwords(text).is_empty() {
        return text.to_owned();
    }
    let masked = |text: &str| {
        let places = with_repeats(text, &passwords);
        [false, true].map(|keeps_comments| withheld(text, &places, keeps_comments))
    };
    // What looks like a password may be syntax, and a stored topology has to be readable again.
    let is_read =
        |text: &str, (format, section): (Format, &str)| read(format, section, text, &|_| Span::new(0, 0)).is_ok();
    let is_usable = |stored: &String| {
        let mut sections = SECTIONS.into_iter().filter(|(_, section)| format_of(section) == format);
        sections.all(|of| !is_read(text, of) || is_read(stored, of))
    };
    let in_place = masked(text).into_iter().filter(|stored| keys.are_withheld_in(stored));
    let rewritten = keys.rewritten().into_iter().flat_map(|text| masked(&text));
    // A key reaches the file, where it tells a comparison that a value is missing.
    in_place.chain(rewritten).find(is_usable).unwrap_or_else(|| match format {
        Some(_) => format!("{{\"x-withheld\": \"{WITHHELD}\"}}"),
        None => format!("# {WITHHELD}"),
    })
}

/// What a report covers of a native text.
pub(super) struct Covered {
    /// Places in the string; `None`: all of it, because these would miss a password.
    pub places: Option<Vec<Range<usize>>>,
    /// The passwords of its keys.
    pub passwords: Vec<String>,
}

impl Covered {
    /// For a string of a topology, with its quotes and escapes. Its section may be misspelt; YAML includes JSON.
    pub(super) fn of(raw: &str) -> Self {
        let keys = Keys::of(Some(Format::Compose), &decoded(raw));
        let passwords = keys.passwords();
        // Every replacement keeps the length. Without its brace, the words of a broken mapping are not taken for JSON's.
        let opened = raw.strip_prefix("\"{").map_or_else(|| raw.replacen('"', " ", 1), |rest| format!("  {rest}"));
        let places = with_repeats(&opened.replace("\\n", " \n").replace("\\\"", " \""), &passwords);
        // The value of an alias is elsewhere.
        let has_alias = places.iter().any(|place| raw[place.clone()].starts_with('*'));
        let is_enough =
            passwords.is_empty() || (!has_alias && keys.are_withheld_in(&decoded(&withheld(raw, &places, false))));
        Self { places: is_enough.then_some(places), passwords: passwords.into_iter().map(str::to_owned).collect() }
    }
}

/// The value of a string of a topology; of a broken one, the text between its quotes.
fn decoded(raw: &str) -> String {
    let mut sources = SourceMap::new();
    let id = sources.add("native", format!("native {raw}\n"));
    let document = id.map(|id| syntax::read(sources.get(id)).0);
    let value = document.as_ref().and_then(|document| document.nodes().next()?.arg(0)?.as_str());
    value.unwrap_or_else(|| super::reader::bare(raw)).to_owned()
}
