//! `command`, `entrypoint` and the test of a health check: a list of words, or a text that Compose splits.

use super::layers::{Layer, Reader};
use super::map::Map;
use super::setting::Text;
use crate::readers::yaml::Kind;

/// The words of a command.
#[derive(Clone, Debug, PartialEq)]
pub struct Command {
    /// Program and arguments, after quotes were removed. Empty if the command of the image is switched off with `[]` or `""`.
    pub words: Vec<Text>,
    /// The whole text; `None` where a list is written.
    pub text: Option<Text>,
    /// What Compose silently leaves out of a text: from the first `&`, `|`, `;`, `<` or `>` outside of quotes on, because no shell
    /// runs. `a && b` is only `a`.
    pub dropped: Option<Text>,
}

impl Command {
    /// A later file replaces the command, also with nothing.
    pub(super) fn read(map: &mut Map<'_>, key: &str) -> Option<Self> {
        let layers = map.take(key);
        let last = *layers.last()?;
        (!map.reader.is_null(last)).then(|| Self::of(map.reader, last, key))
    }

    pub(super) fn of(reader: &Reader, layer: Layer, what: &str) -> Self {
        if reader.node(layer).kind() != Kind::Scalar {
            let words = reader.items(&[layer], what).into_iter().map(|item| reader.text(item)).collect();
            return Self { words, text: None, dropped: None };
        }
        let text = reader.text(layer);
        let (words, dropped) = split(&text);
        Self { words, dropped, text: Some(text) }
    }
}

/// Splits a text into words, and returns what is left out. An unclosed quote, which Compose refuses, ends at the end.
fn split(text: &Text) -> (Vec<Text>, Option<Text>) {
    let masked = text.masked();
    let mut words = Vec::new();
    let mut word = String::new();
    let mut start = None;
    let mut quote = None;
    let mut escaped = false;
    for (at, c) in masked.char_indices() {
        if escaped {
            escaped = false;
            word.push(c);
            continue;
        }
        match (c, quote) {
            ('\\', None | Some('"' | '`' | ')')) => escaped = true,
            (c, Some(open)) if c == open => {
                quote = None;
                // Back quotes and `$(…)` stay as they are.
                if matches!(c, '`' | ')') {
                    word.push(c);
                }
            }
            ('"' | '\'', None) => quote = Some(c),
            ('`', None) => {
                quote = Some(c);
                word.push(c);
            }
            ('(', None) if word.ends_with('$') => {
                quote = Some(')');
                word.push(c);
            }
            (' ' | '\t' | '\r' | '\n', None) => {
                if let Some(start) = start.take() {
                    words.push(text.part(start, at).changed(&std::mem::take(&mut word)));
                }
                continue;
            }
            (';' | '&' | '|' | '<' | '>', None) => {
                // The number of `2>` belongs to the sign.
                if let Some(start) = start.filter(|_| !(c == '>' && word.starts_with(|c: char| c.is_ascii_digit()))) {
                    words.push(text.part(start, at).changed(&word));
                }
                return (words, Some(text.part(at, masked.len())));
            }
            (c, _) => word.push(c),
        }
        start.get_or_insert(at);
    }
    if let Some(start) = start {
        words.push(text.part(start, masked.len()).changed(&word));
    }
    (words, None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::readers::compose::setting::Origin;
    use crate::source::Span;

    #[test]
    fn a_text_is_split_as_compose_does() {
        // Seen with Docker Compose 2.40.3.
        let cases: [(&str, &[&str], Option<&str>); 13] = [
            ("a 'b c'  $x", &["a", "b c", "$x"], None),
            ("a && b", &["a"], Some("&& b")),
            ("a 2>&1", &["a"], Some(">&1")),
            ("a \"b c\" d'e f'", &["a", "b c", "de f"], None),
            ("a $(b c) d", &["a", "$(b c)", "d"], None),
            ("a `b c` d", &["a", "`b c`", "d"], None),
            ("a \\ b", &["a", " b"], None),
            ("a '' b", &["a", "", "b"], None),
            ("a \"b\\\"c\" \\\"d", &["a", "b\"c", "\"d"], None),
            ("a 'b\\c'", &["a", "b\\c"], None),
            ("sh -c \"a && b\"", &["sh", "-c", "a && b"], None),
            ("a #b\nc", &["a", "#b", "c"], None),
            ("", &[], None),
        ];
        for (text, expected, dropped) in cases {
            let text = Text::new(text.into(), Span::new(0, 99), Origin::default(), false);
            let (words, rest) = split(&text);
            let words: Vec<_> = words.iter().map(|word| word.known().unwrap()).collect();
            assert_eq!((words.as_slice(), rest.as_ref().and_then(Text::known)), (expected, dropped));
        }
    }
}
