//! YAML as people write it: blocks, and long texts line by line.

use std::fmt::Write as _;

use serde_json::Value;

use crate::emit::grammar::quoted;

/// One file with these documents. Keys with the value `null` are left out.
pub(super) fn documents(objects: &[Value]) -> String {
    let mut out = "# Written by hacc: change the topology, not this file.\n".to_owned();
    for object in objects {
        out.push_str("---\n");
        block(&mut out, object, 0);
    }
    out
}

/// The lines of a map or list.
fn block(out: &mut String, value: &Value, depth: usize) {
    match value {
        Value::Object(map) => {
            for (key, value) in map.iter().filter(|(_, value)| !value.is_null()) {
                indent(out, depth);
                field(out, key, value, depth);
            }
        }
        Value::Array(items) => {
            for item in items {
                indent(out, depth);
                out.push_str("- ");
                match item {
                    // Its first line is that of the dash.
                    Value::Object(map) if !map.is_empty() => {
                        for (n, (key, value)) in map.iter().filter(|(_, value)| !value.is_null()).enumerate() {
                            if n > 0 {
                                indent(out, depth + 1);
                            }
                            field(out, key, value, depth + 1);
                        }
                    }
                    item => {
                        scalar(out, item, depth + 1);
                        out.push('\n');
                    }
                }
            }
        }
        _ => {}
    }
}

fn field(out: &mut String, key: &str, value: &Value, depth: usize) {
    scalar(out, &Value::String(key.to_owned()), depth);
    out.push(':');
    match value {
        Value::Object(map) if !map.is_empty() => {
            out.push('\n');
            block(out, value, depth + 1);
        }
        Value::Array(items) if !items.is_empty() => {
            out.push('\n');
            block(out, value, depth + 1);
        }
        value => {
            out.push(' ');
            scalar(out, value, depth + 1);
            out.push('\n');
        }
    }
}

fn scalar(out: &mut String, value: &Value, depth: usize) {
    match value {
        Value::String(text) if is_plain(text) => out.push_str(text),
        Value::String(text) if fits_block(text) => {
            out.push('|');
            for line in text.lines() {
                out.push('\n');
                indent(out, depth);
                out.push_str(line);
            }
        }
        Value::String(text) => quoted(out, text),
        // Numbers, words, and empty maps and lists are the same in JSON.
        value => {
            let _ = write!(out, "{value}");
        }
    }
}

fn indent(out: &mut String, depth: usize) {
    out.extend(std::iter::repeat_n("  ", depth));
}

/// Whether every reader takes the text for itself without quotes: words that YAML 1.1 has for yes, no and nothing are not.
fn is_plain(text: &str) -> bool {
    const MEANT: [&str; 10] = ["true", "false", "yes", "no", "on", "off", "null", "y", "n", "nan"];
    let inner = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.' | '/');
    text.starts_with(|c: char| c.is_ascii_alphabetic())
        && text.chars().all(inner)
        && !MEANT.contains(&text.to_ascii_lowercase().as_str())
}

/// Whether the text can be written line by line: each ends, and none has what a reader would change.
fn fits_block(text: &str) -> bool {
    let fits =
        |line: &str| !line.is_empty() && !line.starts_with([' ', '\t']) && !line.contains(|c: char| c.is_control());
    text.ends_with('\n') && text[..text.len() - 1].split('\n').all(fits) && text.is_ascii()
}
