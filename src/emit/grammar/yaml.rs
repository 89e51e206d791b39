use std::fmt::Write as _;

use super::{Refusal, refuse_any};

/// A value of a compose file. `$` is doubled, because Compose interpolates inside every scalar.
pub(super) fn write(out: &mut String, text: &str) -> Result<(), Refusal> {
    // Most values are names and addresses.
    if text.bytes().all(|byte| matches!(byte, b' ' | b'!' | b'#' | b'%'..=b'[' | b']'..=b'~')) {
        out.extend(["\"", text, "\""]);
        return Ok(());
    }
    refuse_any(text, |c| c == '\0')?;
    escaped(out, text, "$$");
    Ok(())
}

/// A text in double quotes, which every YAML reader takes as a string.
pub(in crate::emit) fn quoted(out: &mut String, text: &str) {
    escaped(out, text, "$");
}

/// Characters that are not printable are escaped.
fn escaped(out: &mut String, text: &str, dollar: &str) {
    out.push('"');
    for c in text.chars() {
        match c {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            '$' => out.push_str(dollar),
            '\n' => out.push_str("\\n"),
            '\t' => out.push_str("\\t"),
            '\r' => out.push_str("\\r"),
            // C0 and C1 controls, DEL, the byte order mark and Unicode's own line ends.
            '\0'..='\x1f' | '\x7f'..='\u{9f}' | '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}' => {
                let _ = write!(out, "\\u{:04x}", u32::from(c));
            }
            c => out.push(c),
        }
    }
    out.push('"');
}
