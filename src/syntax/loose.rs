//! The words of any text, as far as they can be recognised: broken, commented out, or not a topology at all.

/// The kind of a part of a text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// Without quotes.
    Word,
    /// With quotes, in any form.
    Quoted,
    Equals,
    /// The end of a node: of its line, or a `;`.
    End,
    Open,
    Close,
    /// The following text is commented out, up to the end of the line or to [`Kind::CommentEnd`].
    Comment,
    CommentEnd,
}

/// A part of a text.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Token {
    pub(crate) kind: Kind,
    pub(crate) start: usize,
    pub(crate) end: usize,
    /// Whether it follows a word or a quoted text without a space.
    pub(crate) glued: bool,
}

/// The start of the lines with which a merge separates two sides.
const MERGE: [&[u8]; 4] = [b"<<<<<<<", b"|||||||", b"=======", b">>>>>>>"];

/// Every token of a text. Curly and single quotes are parts of words, as KDL has it.
pub(crate) fn tokens(text: &str) -> Vec<Token> {
    let bytes = text.as_bytes();
    // Growing would copy it; what stays unused takes no memory.
    let mut out: Vec<Token> = Vec::with_capacity(bytes.len() / 4);
    let mut at = 0;
    // A comment ends with its line, whatever begins in it.
    let mut comment = 0;
    while at < bytes.len() {
        let start = at;
        let rest = if at < comment { &bytes[at..comment] } else { &bytes[at..] };
        // A conflict mark has at most the name of a branch.
        if (at == 0 || bytes[at - 1] == b'\n') && MERGE.iter().any(|mark| rest.starts_with(mark)) {
            at = line_end(bytes, at);
            continue;
        }
        let kind = match rest[0] {
            b'\n' => {
                at += 1;
                Kind::End
            }
            b';' | b'{' | b'}' | b'=' => {
                at += 1;
                match rest[0] {
                    b';' => Kind::End,
                    b'{' => Kind::Open,
                    b'}' => Kind::Close,
                    _ => Kind::Equals,
                }
            }
            b' ' | b'\t' | b'\r' | b'(' | b')' => {
                at += 1;
                continue;
            }
            // A raw string of KDL 1: `r"…"`.
            b'r' if quoted_length(&rest[1..]) > 0 => {
                at += 1;
                continue;
            }
            b'\\' if ends_line(rest) > 0 => {
                at += ends_line(rest);
                continue;
            }
            b'/' if rest.starts_with(b"/-") => {
                at += 2;
                continue;
            }
            b'/' if rest.starts_with(b"//") => {
                comment = line_end(bytes, at);
                at += 2;
                Kind::Comment
            }
            b'/' if rest.starts_with(b"/*") => {
                at += 2;
                Kind::Comment
            }
            b'*' if rest.starts_with(b"*/") => {
                at += 2;
                Kind::CommentEnd
            }
            // Not a comment in KDL, but meant as one.
            b'#' if rest.get(1).is_none_or(|byte| b" \t#".contains(byte)) => {
                comment = line_end(bytes, at);
                at += 1;
                Kind::Comment
            }
            b'"' | b'#' if let length @ 1.. = quoted_length(rest) => {
                at += length;
                Kind::Quoted
            }
            _ => {
                let length = word_length(&text[at..]).unwrap_or(rest.len());
                if length == 0 {
                    // White space of other scripts.
                    at += text[at..].chars().next().map_or(1, char::len_utf8);
                    continue;
                }
                at += length;
                Kind::Word
            }
        };
        let glued = out.last().is_some_and(|last| last.end == start && matches!(last.kind, Kind::Word | Kind::Quoted));
        out.push(Token { kind, start, end: at, glued });
    }
    out
}

/// Length of the word at the start of `text`; `None` if nothing ends it.
fn word_length(text: &str) -> Option<usize> {
    let ends = |c: char| c.is_whitespace() || matches!(c, ';' | '{' | '}' | '=' | '(' | ')' | '"' | '\u{FEFF}');
    // Most words have only these bytes, which need no decoding.
    let usual = text.bytes().take_while(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-' | b'.' | b'/')).count();
    if matches!(text.as_bytes().get(usual), Some(b' ' | b'=')) {
        Some(usual)
    } else {
        Some(usual + text[usual..].find(ends)?)
    }
}

/// The end of the line that contains `at`.
fn line_end(bytes: &[u8], at: usize) -> usize {
    memchr::memchr(b'\n', &bytes[at..]).map_or(bytes.len(), |end| at + end)
}

/// Length of a `\` that continues the line, with the line's end; 0 if there is none.
fn ends_line(bytes: &[u8]) -> usize {
    let blanks = bytes[1..].iter().take_while(|byte| matches!(byte, b' ' | b'\t' | b'\r')).count();
    if bytes.get(1 + blanks) == Some(&b'\n') { blanks + 2 } else { 0 }
}

/// Length of the quoted text at the start of `bytes`; 0 if there is none. An unclosed text ends with its line, and one
/// of several lines at the end of the whole text, because its real end is unknown.
fn quoted_length(bytes: &[u8]) -> usize {
    // Most are short, and have no escapes.
    if let [b'"', rest @ ..] = bytes
        && let Some(length @ 1..) = rest.iter().position(|byte| matches!(byte, b'"' | b'\\' | b'\n'))
        && rest[length] == b'"'
    {
        return length + 2;
    }
    let hashes = bytes.iter().take_while(|byte| **byte == b'#').count();
    if bytes.get(hashes) != Some(&b'"') {
        return 0;
    }
    // Three quotes begin a text of several lines only at the end of a line.
    let behind = bytes[hashes..].strip_prefix(b"\"\"\"");
    let several = behind.is_some_and(|behind| {
        behind.iter().find(|byte| !matches!(byte, b' ' | b'\t' | b'\r')).is_none_or(|byte| *byte == b'\n')
    });
    let quotes = if several { 3 } else { 1 };
    let closes = |rest: &[u8]| {
        let (own, behind) = rest.split_at(quotes.min(rest.len()));
        own == &b"\"\"\""[..quotes] && behind.starts_with(&bytes[..hashes])
    };
    let start = hashes + quotes;
    // Not beyond the text: a long line may contain thousands of them.
    for at in memchr::memchr2_iter(b'"', b'\n', &bytes[start..]).map(|at| at + start) {
        let escapes = bytes[start..at].iter().rev().take_while(|byte| **byte == b'\\').count();
        let escaped = hashes == 0 && escapes % 2 == 1;
        if bytes[at] == b'\n' {
            if !several && !escaped {
                return at;
            }
        } else if !escaped && closes(&bytes[at..]) {
            return at + quotes + hashes;
        }
    }
    bytes.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parts(text: &str) -> Vec<&str> {
        tokens(text).iter().map(|token| &text[token.start..token.end]).collect()
    }

    #[test]
    fn broken_texts_have_words_too() {
        assert_eq!(parts("env \"A\" \"b c\"; x=1"), ["env", "\"A\"", "\"b c\"", ";", "x", "=", "1"]);
        assert_eq!(parts("a=\"\"b\" c\nd"), ["a", "=", "\"\"", "b", "\" c", "\n", "d"]);
        assert_eq!(parts("a \"\"\"b\"\nc"), ["a", "\"\"", "\"b\"", "\n", "c"]);
        assert_eq!(parts("a \"\"\"\n b\n \"\"\" c"), ["a", "\"\"\"\n b\n \"\"\"", "c"]);
        assert_eq!(parts("a \"\"\"\n b\n c"), ["a", "\"\"\"\n b\n c"]);
        assert_eq!(parts("// a \"\"\"\n b"), ["//", "a", "\"\"\"", "\n", "b"]);
        assert_eq!(parts("<<<<<<< HEAD\na\n=======\n"), ["\n", "a", "\n", "\n"]);
        assert_eq!(parts("a #\"b\"c\"# #true"), ["a", "#\"b\"c\"#", "#true"]);
        assert_eq!(parts("a \\\n b \"c\\\"d\" /- e // f"), ["a", "b", "\"c\\\"d\"", "e", "//", "f"]);
        assert_eq!(parts("# a “b c”\u{a0}é"), ["#", "a", "“b", "c”", "é"]);
    }
}
