//! No-break spaces, which text from a web page often has.

use crate::diagnostic::Diagnostic;
use crate::source::{Source, Span};

const NO_BREAK: [char; 3] = ['\u{A0}', '\u{2007}', '\u{202F}'];

/// The first no-break space where YAML needs a space: in the indentation, or after the first `-` or `:` of a line.
pub(super) fn no_break_space(source: &Source) -> Option<Diagnostic> {
    let text = Some(source.text()).filter(|text| !text.is_ascii())?;
    // The indentation of a key that has its value: deeper lines continue that text.
    let (mut start, mut scalar) = (0, None);
    for line in text.split_inclusive('\n') {
        let content = line.trim_start_matches(' ');
        let depth = line.len() - content.len();
        if !content.trim_ascii().is_empty() && scalar.is_none_or(|outer| depth <= outer) {
            let after_key =
                content.trim_start_matches(|c: char| c.is_ascii_alphanumeric() || "._-".contains(c)).strip_prefix(':');
            let rest = after_key.or_else(|| content.strip_prefix('-')).unwrap_or(content);
            if let Some(space) = rest.chars().next().filter(|c| NO_BREAK.contains(c)) {
                let at = source.base() + u32::try_from(start + line.len() - rest.len()).ok()?;
                let problem = Diagnostic::new(
                    "yaml-syntax",
                    format!("this line has a no-break space (U+{:04X})", u32::from(space)),
                )
                .label(
                    Span::new(at, at + u32::try_from(space.len_utf8()).ok()?),
                    "looks like a space, but is text for YAML",
                )
                .help("replace all no-break spaces in the file with spaces");
                return Some(problem);
            }
            scalar = rest.trim_start().starts_with(['|', '>', '"', '\'']).then_some(depth);
        }
        start += line.len();
    }
    None
}
