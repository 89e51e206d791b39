//! Lists of strings in JSON: `["nginx", "-g", "daemon off;"]`.

/// What an argument in brackets is.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum List {
    /// A list of strings: their text, and where each one is with its quotes.
    Strings(Vec<(String, usize, usize)>),
    /// A list with something else in it. Docker refuses it.
    Others,
    /// No JSON. Docker takes it as a command for a shell.
    Text,
}

/// Reads a text that may be a list.
pub(super) fn list(text: &str) -> List {
    let mut strings = Vec::new();
    let mut others = false;
    let Some(rest) = text.trim_ascii_start().strip_prefix('[') else { return List::Text };
    let mut rest = rest.trim_ascii_start();
    if let Some(end) = rest.strip_prefix(']') {
        return if end.trim_ascii().is_empty() { List::Strings(strings) } else { List::Text };
    }
    loop {
        let start = text.len() - rest.len();
        if let Some(inner) = rest.strip_prefix('"') {
            let Some((value, length)) = string(inner) else { return List::Text };
            rest = &inner[length..];
            strings.push((value, start, text.len() - rest.len()));
        } else if rest.starts_with(['[', '{']) && !strings.is_empty() {
            return List::Others;
        } else {
            let length =
                rest.find(|c: char| !c.is_ascii_alphanumeric() && !matches!(c, '.' | '+' | '-')).unwrap_or(rest.len());
            let word = &rest[..length];
            let number = word.starts_with(|c: char| c.is_ascii_digit() || c == '-') && word.parse::<f64>().is_ok();
            if !number && !matches!(word, "true" | "false" | "null") {
                return List::Text;
            }
            others = true;
            rest = &rest[length..];
        }
        rest = rest.trim_ascii_start();
        if let Some(next) = rest.strip_prefix(',') {
            rest = next.trim_ascii_start();
            continue;
        }
        return match rest.strip_prefix(']') {
            Some(end) if end.trim_ascii().is_empty() => {
                if others {
                    List::Others
                } else {
                    List::Strings(strings)
                }
            }
            _ => List::Text,
        };
    }
}

/// The value of a string whose first quote is before `text`, and how long it is with its second quote.
fn string(text: &str) -> Option<(String, usize)> {
    let mut value = String::new();
    let mut at = 0;
    loop {
        let length = text[at..].find(|c: char| c == '"' || c == '\\' || c < ' ')?;
        value.push_str(&text[at..at + length]);
        at += length + 1;
        match text.as_bytes()[at - 1] {
            b'"' => return Some((value, at)),
            b'\\' => {}
            _ => return None,
        }
        let escape = *text.as_bytes().get(at)?;
        at += 1;
        value.push(match escape {
            b'"' | b'\\' | b'/' => char::from(escape),
            b'b' => '\u{8}',
            b'f' => '\u{C}',
            b'n' => '\n',
            b'r' => '\r',
            b't' => '\t',
            b'u' => {
                let unit =
                    |at: usize| u16::from_str_radix(text.get(at..at + 4).filter(|hex| !hex.contains('+'))?, 16).ok();
                let first = unit(at)?;
                at += 4;
                // Characters beyond U+FFFF are written as two escapes.
                let second = if text[at..].starts_with("\\u") { unit(at + 2) } else { None };
                match char::decode_utf16([first]).next() {
                    Some(Ok(c)) => c,
                    _ => match second.and_then(|second| char::decode_utf16([first, second]).next()?.ok()) {
                        Some(c) => {
                            at += 6;
                            c
                        }
                        None => char::REPLACEMENT_CHARACTER,
                    },
                }
            }
            _ => return None,
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_of_strings_are_read() {
        let strings = |text: &str| match list(text) {
            List::Strings(strings) => {
                strings.into_iter().map(|(value, start, end)| (value, text[start..end].to_owned())).collect()
            }
            other => vec![(format!("{other:?}"), String::new())],
        };
        assert_eq!(
            strings(r#" [ "a" ,"b\"\\\/\n\u00e9\ud834\udd1e\ud834" ] "#),
            [
                ("a".into(), "\"a\"".into()),
                ("b\"\\/\né𝄞\u{FFFD}".into(), r#""b\"\\\/\n\u00e9\ud834\udd1e\ud834""#.into())
            ]
        );
        assert_eq!(strings("[]"), []);
    }

    #[test]
    fn other_texts_are_told_apart() {
        for text in [
            "a",
            "",
            "[",
            "['a']",
            "[ -f a ]",
            "[\"a\"] b",
            "[\"a\",]",
            "[\"a\" \"b\"]",
            "[\"a",
            "[\"\\x\"]",
            "[ 1 = 1 ]",
            "[\"a\n\"]",
            "[\"\\u+123\"]",
        ] {
            assert_eq!(list(text), List::Text, "{text}");
        }
        assert_eq!(list("[\"a\", 1]"), List::Others);
        assert_eq!(list("[true]"), List::Others);
        assert_eq!(list("[\"a\", [\"b\"]]"), List::Others);
    }
}
