//! Characters from web pages and word processors that look like blanks and quotes, but are none for keepalived.

use super::scan::{self, takes_command};

/// The first such character of a line.
#[derive(Clone, Debug)]
pub(super) struct Pasted {
    /// Its offset in the text.
    pub at: usize,
    pub character: char,
    /// The first word of its line.
    pub keyword: String,
}

/// The usual name of such a character.
pub(super) const fn name(character: char) -> Option<&'static str> {
    Some(match character {
        '\u{A0}' | '\u{202F}' => "no-break space",
        '\u{2000}'..='\u{200A}' | '\u{3000}' => "typographic space",
        '\u{200B}' | '\u{2060}' => "zero-width space",
        '‘' | '’' | '“' | '”' | '„' => "curly quote",
        '\u{2010}'..='\u{2014}' | '\u{2212}' => "typographic dash",
        '｛' | '｝' => "full-width brace",
        _ => return None,
    })
}

fn is_space(character: char) -> bool {
    name(character).is_some_and(|name| name.ends_with("space"))
}

/// The text as it was meant, with the same offsets, so that one cause gives one finding. `None` without such characters.
pub(super) fn repair(text: &str) -> Option<(String, Vec<Pasted>)> {
    if text.is_ascii() {
        return None;
    }
    let (mut meant, mut found) = (String::with_capacity(text.len()), Vec::new());
    for line in text.split_inclusive('\n') {
        let end = scan::line(line.as_bytes(), 0).content.1;
        let (content, rest) = line.split_at_checked(end).unwrap_or((line, ""));
        let is_blank = |c: char| c.is_ascii_whitespace() || is_space(c);
        let keyword = content.split(is_blank).find(|word| !word.is_empty()).unwrap_or_default();
        // After the last word and a real blank, it is one more argument, which keepalived does not read.
        let (words, after) = content.split_at(content.trim_end_matches(is_blank).len());
        let read = if !words.is_empty() && after.starts_with([' ', '\t']) { words } else { content };
        let first = read.char_indices().find(|(at, c)| {
            let in_text = || read[..*at].ends_with(|c| !is_blank(c)) || keyword == "auth_pass";
            is_space(*c) || (name(*c).is_some() && !in_text())
        });
        let first = first.filter(|(at, _)| takes_command(keyword) || !read[..*at].contains('"'));
        let Some((at, character)) = first else {
            meant.push_str(line);
            continue;
        };
        found.push(Pasted { at: meant.len() + at, character, keyword: keyword.to_owned() });
        let start = meant.len();
        for c in content.chars() {
            if is_space(c) { meant.extend(std::iter::repeat_n(' ', c.len_utf8())) } else { meant.push(c) }
        }
        straighten(&mut meant, start);
        meant.push_str(rest);
    }
    (!found.is_empty()).then_some((meant, found))
}

/// Replaces a pair of curly quotes around the last words. Each has three bytes, and the word keeps both of its ends.
fn straighten(text: &mut String, start: usize) {
    const QUOTES: [char; 5] = ['‘', '’', '“', '”', '„'];
    let line = &text[start..];
    let (Some(open), Some(close)) = (line.find(QUOTES), line.rfind(QUOTES)) else { return };
    if open < close && line.ends_with(QUOTES) && !line.contains(['"', '\'', '\\', '$', '@', '~']) {
        text.replace_range(start + open..start + open + 3, "\"  ");
        text.replace_range(start + close..start + close + 3, "  \"");
    }
}
