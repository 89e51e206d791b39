//! Places in a text that is made of indented lines.

/// The line around an offset, without its line break.
#[derive(Clone, Copy, Debug)]
pub(super) struct Line<'a> {
    pub start: usize,
    pub text: &'a str,
}

impl<'a> Line<'a> {
    pub fn around(text: &'a str, at: usize) -> Self {
        let bytes = text.as_bytes();
        let at = at.min(bytes.len());
        let start = memchr::memrchr(b'\n', &bytes[..at]).map_or(0, |before| before + 1);
        Self::from(text, start)
    }

    fn from(text: &'a str, start: usize) -> Self {
        let rest = text.get(start..).unwrap_or("");
        let line = memchr::memchr(b'\n', rest.as_bytes()).map_or(rest, |end| &rest[..end]);
        Self { start, text: line.strip_suffix('\r').unwrap_or(line) }
    }

    pub fn next(self, text: &'a str) -> Option<Self> {
        let end = self.start + self.text.len();
        let after = end + memchr::memchr(b'\n', text.as_bytes().get(end..)?)? + 1;
        Some(Self::from(text, after))
    }

    pub const fn end(self) -> usize {
        self.start + self.text.len()
    }

    /// Number of spaces before the first other character.
    pub fn indentation(self) -> usize {
        self.text.len() - self.text.trim_start_matches(' ').len()
    }

    /// Where its first character is that is no white space.
    pub fn content(self) -> usize {
        self.start + self.text.len() - self.text.trim_start().len()
    }

    /// Whether only white space or a comment is on it.
    pub fn is_blank(self) -> bool {
        let content = self.text.trim_start();
        content.is_empty() || content.starts_with('#')
    }

    pub fn has_tab_before_content(self) -> bool {
        !self.is_blank() && self.text[..self.content() - self.start].contains('\t')
    }

    /// One past everything that belongs to this line by its indentation: deeper lines, and the items of a list behind a key.
    pub fn block_end(self, text: &'a str) -> usize {
        let indentation = self.indentation();
        let is_key = self.text.trim_end().ends_with(':') && !is_item(self.text.trim_start());
        let mut end = self.end();
        let mut line = self;
        while let Some(next) = line.next(text) {
            let item = is_key && next.indentation() == indentation && is_item(next.text.trim_start());
            if !next.is_blank() && next.indentation() <= indentation && !item {
                break;
            }
            if !next.is_blank() {
                end = next.end();
            }
            line = next;
        }
        end
    }

    /// Where the next line begins that is not indented; else the end of the text.
    pub fn next_top_level(self, text: &str) -> usize {
        let mut line = self;
        while let Some(next) = line.next(text) {
            if !next.is_blank() && next.text.starts_with(|c: char| c.is_alphanumeric() || matches!(c, '_' | '"' | '\''))
            {
                return next.start;
            }
            line = next;
        }
        text.len()
    }

    /// Where its value begins: behind the first `: ` that is not in quotes, else behind `- `, else at its first character.
    pub fn value(self) -> usize {
        let mut quote = None;
        let bytes = self.text.as_bytes();
        for (at, byte) in bytes.iter().enumerate() {
            match (quote, byte) {
                (Some(open), byte) if open == *byte => quote = None,
                (None, b'"' | b'\'') => quote = Some(*byte),
                (None, b':') if matches!(bytes.get(at + 1), Some(b' ' | b'\t')) => {
                    return self.start + at + 1;
                }
                _ => {}
            }
        }
        let content = self.content();
        if is_item(self.text.trim_start()) { content + 1 } else { content }
    }
}

fn is_item(content: &str) -> bool {
    content == "-" || content.starts_with("- ")
}

/// The place of a `:` that lacks its space, if a text is a key glued to its value: `image:nginx`, but not `http://a` or `12:30`.
#[must_use]
pub fn missing_space(text: &str) -> Option<usize> {
    let colon = text.find(':')?;
    let (key, value) = (&text[..colon], &text[colon + 1..]);
    let is_name = key.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
        && key.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-' | b'.'));
    (is_name && !value.is_empty() && !value.starts_with(['/', ' ', '\\'])).then_some(colon)
}
