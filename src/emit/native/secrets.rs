//! Puts the values of secrets into parsed native texts, where they cannot end a word.

use std::collections::BTreeMap;

use crate::diagnostic::Diagnostic;
use crate::emit::Emitter;
use crate::emit::grammar::Grammar;
use crate::system::native::{Content, Data, Entry, Format, Native, SECRET_MARK, Statement};

type Values<'a> = BTreeMap<&'a str, String>;

impl Emitter<'_> {
    pub(super) fn with_secrets(&mut self, native: &Native) -> Content {
        let grammar = match native.format {
            Format::Compose => Grammar::Compose,
            Format::Consul => Grammar::Json,
            Format::Haproxy => Grammar::Haproxy,
            Format::Keepalived => Grammar::Keepalived,
            Format::Nginx => Grammar::Nginx,
        };
        let mut values = Values::new();
        for name in &native.content.secrets {
            let value = self.secret(grammar, name, "a secret");
            values.insert(
                name.value.as_str(),
                if grammar == Grammar::Compose { value.replace('$', "$$") } else { value },
            );
        }
        let mut content = native.content.clone();
        if !values.is_empty() {
            fill_entries(&mut content.entries, &values);
            self.fill_statements(&mut content.statements, &values, grammar);
        }
        content
    }

    fn fill_statements(&mut self, statements: &mut [Statement], values: &Values<'_>, grammar: Grammar) {
        for statement in statements {
            for (n, word) in statement.words.iter_mut().enumerate().filter(|(_, word)| word.contains(SECRET_MARK)) {
                // The first word of a line could begin a section; in nginx it can be the key of a `map`.
                match fill_word(word, values, grammar).filter(|_| n > 0 || grammar == Grammar::Nginx) {
                    Some(filled) => *word = filled,
                    None => self.problems.push(
                        Diagnostic::new("cannot-be-written", "hacc cannot quote the value of a secret in this line")
                            .label(statement.at, "the value could change the meaning of the line")
                            .help("use it in an argument without variables or escapes, or choose a value of letters and digits"),
                    ),
                }
            }
            self.fill_statements(statement.block.as_deref_mut().unwrap_or_default(), values, grammar);
        }
    }
}

fn fill_entries(entries: &mut [Entry], values: &Values<'_>) {
    for entry in entries {
        entry.key = fill(&entry.key, values).0;
        if entry.text().contains(SECRET_MARK) {
            entry.value = Data::Text(fill(entry.text(), values).0);
        }
        fill_entries(entry.children_mut(), values);
    }
}

fn fill_word(word: &str, values: &Values<'_>, grammar: Grammar) -> Option<String> {
    if let (filled, true) = fill(word, values) {
        return Some(filled);
    }
    let bare = ['"', '\''].into_iter().find_map(|quote| word.strip_prefix(quote)?.strip_suffix(quote)).unwrap_or(word);
    let mut out = String::new();
    grammar.write(&mut out, &fill(bare, values).0).ok()?;
    (!bare.contains(['"', '\'', '\\', '$', '{'])).then_some(out)
}

/// The text with the values, and whether these mean the same within and without any quotes.
fn fill(text: &str, values: &Values<'_>) -> (String, bool) {
    let mut parts = text.split(SECRET_MARK);
    let (mut out, mut is_plain) = (parts.next().unwrap_or_default().to_owned(), true);
    for part in parts {
        let found = part.split_once('_').and_then(|(name, rest)| Some((values.get(name)?.as_str(), rest)));
        let (value, rest) = found.unwrap_or((SECRET_MARK, part));
        is_plain &= value.chars().all(|c| c.is_ascii_alphanumeric() || "_./:-@,+=".contains(c));
        out.push_str(value);
        out.push_str(rest);
    }
    (out, is_plain)
}
