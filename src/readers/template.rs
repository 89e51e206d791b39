//! Placeholders of templates: `{{ name }}` and `{% if … %}` of Jinja and Go, `<%= name %>` of ERB, `@NAME@`, `%NAME%`, `__NAME__`, `<name>`.
//!
//! People keep such files beside the finished ones. No program reads them as a configuration, but most of their lines can be understood.

use super::folder::{FileType, Kind};
use super::problems::error;
use crate::diagnostic::Diagnostic;
use crate::source::Span;

/// The message with which a reader reports a template. The folder then skips the file.
pub const IS_TEMPLATE: &str = "this file is a template";

/// How many bytes a placeholder may have. Without a limit, a long line of `{` would be searched again and again.
const MAX_LENGTH: usize = 256;

/// How long the placeholder is that starts here. It ends in the same line.
pub fn placeholder(bytes: &[u8]) -> Option<usize> {
    let end = match bytes.get(..2)? {
        // Of several braces in a row, the last two.
        b"{{" if bytes.get(2) != Some(&b'{') => b"}}",
        b"{%" => b"%}",
        b"<%" => b"%>",
        _ => return None,
    };
    let inside = &bytes[2..bytes.len().min(MAX_LENGTH)];
    // Most searches find nothing, and this is the fastest way to see it.
    memchr::memchr(end[1], inside)?;
    let length = memchr::memmem::find(inside, end)?;
    memchr::memchr(b'\n', &inside[..length]).is_none().then_some(length + 4)
}

/// Whether a word contains a placeholder.
pub fn has_placeholder(word: &str) -> bool {
    let bytes = word.as_bytes();
    // `(?<name>…)` is a group of a regular expression.
    let is_group = |at: usize| at > 0 && matches!(bytes[at - 1], b'?' | b'P');
    memchr::memchr2_iter(b'{', b'<', bytes)
        .any(|at| placeholder(&bytes[at..]).is_some() || (!is_group(at) && is_named(&bytes[at..])))
        || memchr::memchr2_iter(b'@', b'%', bytes).any(|at| is_named(&bytes[at..]))
        || word.strip_prefix("__").is_some_and(|rest| rest.starts_with(char::is_uppercase) && rest.contains("__"))
}

/// Whether a name between two marks starts here: `@HOST@`, `%HOST%`, `<host>`.
fn is_named(bytes: &[u8]) -> bool {
    let Some((first, rest)) = bytes.split_first() else { return false };
    let letters = |allowed: fn(&u8) -> bool| {
        rest.iter().take(MAX_LENGTH).take_while(|byte| allowed(byte) || matches!(byte, b'_' | b'0'..=b'9')).count()
    };
    let (length, end) = match first {
        b'<' => (letters(|byte| byte.is_ascii_alphabetic() || matches!(byte, b'-' | b'.' | b' ')), b'>'),
        // `%ST%B` is a format of HAProxy's log: its names are short.
        b'%' => (letters(u8::is_ascii_uppercase), b'%'),
        b'@' => (letters(u8::is_ascii_uppercase), b'@'),
        _ => return false,
    };
    length > usize::from(end != b'@') && rest.get(length) == Some(&end)
}

/// Whether a file has statements of a template engine, such as `{% if … %}`, or values that only such an engine makes valid.
pub fn has_blocks(kind: Kind, text: &str) -> bool {
    if kind == FileType::SHELL || !["{{", "{%", "<%"].iter().any(|start| text.contains(start)) {
        return false;
    }
    // A block of text in YAML can hold a template for another program.
    let mut block: Option<usize> = None;
    text.lines().any(|line| {
        let content = line.trim();
        let indent = line.len() - line.trim_start().len();
        if content.is_empty() || content.starts_with('#') || block.is_some_and(|outer| indent > outer) {
            return false;
        }
        let is_yaml = kind == FileType::COMPOSE;
        block = (is_yaml && content.trim_end_matches('-').ends_with(['|', '>'])).then_some(indent);
        let value = content.split_once(": ").map(|(_, value)| value).or(content.strip_prefix("- ")).filter(|_| is_yaml);
        // Erlang has tuples of tuples.
        let is_tag = |text: &str| placeholder(text.as_bytes()).is_some_and(|end| !text[..end].contains(','));
        is_tag(content) || value.is_some_and(|value| is_tag(value) && !value.starts_with("{{."))
    })
}

/// The error for the first placeholder of a file.
pub fn is_template(span: Span, program: &str) -> Diagnostic {
    error(IS_TEMPLATE)
        .label(span, "another program replaces this")
        .note(format!("{program} refuses the file as it is, and hacc cannot check what it does not see"))
        .help("give hacc the file that is made from the template")
}
