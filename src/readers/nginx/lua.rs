//! The code in `…_by_lua_block { }` of `OpenResty`, which has braces, quotes and comments of its own.

/// One past the `}` that ends the Lua code that starts at `from`; `None` if there is none.
///
/// With `indent`, a line that starts with that many blanks and `}` ends it too, whatever the code before it has left open.
pub(super) fn end(bytes: &[u8], from: usize, indent: Option<usize>) -> Option<usize> {
    let mut pos = from;
    let mut depth = 1;
    while let Some(byte) = bytes.get(pos) {
        match byte {
            b'{' => depth += 1,
            b'}' => {
                depth -= 1;
                if depth == 0 {
                    return Some(pos + 1);
                }
            }
            b'"' | b'\'' => {
                pos = string(bytes, pos);
                continue;
            }
            b'-' if bytes.get(pos + 1) == Some(&b'-') => {
                pos = long_bracket(bytes, pos + 2).unwrap_or_else(|| line_end(bytes, pos));
                continue;
            }
            b'[' => {
                if let Some(end) = long_bracket(bytes, pos) {
                    pos = end;
                    continue;
                }
            }
            b'\n' if indent.is_some_and(|indent| closes(bytes, pos + 1, indent)) => {
                return indent.map(|indent| pos + 1 + indent + 1);
            }
            _ => {}
        }
        pos += 1;
    }
    None
}

/// Whether exactly `indent` blanks and then `}` are at the start of this line.
fn closes(bytes: &[u8], line: usize, indent: usize) -> bool {
    bytes.get(line + indent) == Some(&b'}')
        && bytes[line..line + indent].iter().all(|byte| matches!(byte, b' ' | b'\t'))
}

/// One past the string that starts here. A string without its second quote ends with the line.
fn string(bytes: &[u8], start: usize) -> usize {
    let quote = bytes[start];
    let mut pos = start + 1;
    while let Some(byte) = bytes.get(pos) {
        match byte {
            b'\\' => pos += 1,
            b'\n' => return pos,
            _ if *byte == quote => return pos + 1,
            _ => {}
        }
        pos += 1;
    }
    bytes.len()
}

/// One past `[[…]]` or `[==[…]==]` if one starts here.
fn long_bracket(bytes: &[u8], start: usize) -> Option<usize> {
    let rest = bytes.get(start..)?.strip_prefix(b"[")?;
    let level = rest.iter().take_while(|byte| **byte == b'=').count();
    let inner = start + level + 2;
    if bytes.get(inner - 1) != Some(&b'[') {
        return None;
    }
    let mut pos = inner;
    while let Some(found) = memchr::memchr(b']', &bytes[pos..]) {
        pos += found + 1;
        let closing = bytes[pos..].iter().take_while(|byte| **byte == b'=').count();
        if closing == level && bytes.get(pos + level) == Some(&b']') {
            return Some(pos + level + 1);
        }
        pos += closing;
    }
    Some(bytes.len())
}

fn line_end(bytes: &[u8], from: usize) -> usize {
    memchr::memchr(b'\n', &bytes[from..]).map_or(bytes.len(), |found| from + found)
}
