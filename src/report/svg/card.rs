use std::fmt::Write;

use super::super::scene::{Card, Line, Tone};
use super::super::xml::escape;

/// Room between a frame and what is in it.
pub(super) const PAD: i64 = 8;
/// Width of a network's mark, with the room behind it.
const MARK: i64 = 13;
/// How many colours there are for networks in `style.css`.
const COLOURS: usize = 8;
/// Names are short by their rules; of a free text no more characters than this are shown.
const SHOWN: usize = 60;

/// A rectangle in pixels.
#[derive(Clone, Copy)]
pub(super) struct Rect {
    pub(super) x: i64,
    pub(super) y: i64,
    pub(super) w: i64,
    pub(super) h: i64,
}

/// The class, the size in pixels, and whether it is bold: as in `style.css`.
const fn font(tone: Tone) -> (&'static str, i64, bool) {
    match tone {
        Tone::Title => ("title", 22, true),
        Tone::Head => ("head", 15, true),
        Tone::Name => ("name", 13, true),
        Tone::Plain => ("plain", 12, false),
        Tone::Quiet => ("quiet", 12, false),
        Tone::Open => ("open", 12, false),
        Tone::Alarm => ("alarm", 12, true),
    }
}

/// The width in pixels, rather too large than too small: which font a reader has is not known. Measured with one of the
/// widest fonts for `sans-serif`.
pub(super) fn width(card: &[Line]) -> i64 {
    let of = |line: &Line| {
        let (_, size, bold) = font(line.tone);
        let percent = if bold { 114 } else { 100 };
        let mark = if line.network.is_some() { MARK } else { 0 };
        shortened(&line.text).chars().map(advance).sum::<i64>() * size * percent / 100_000 + 1 + mark
    };
    card.iter().map(of).max().unwrap_or_default()
}

/// The height in pixels.
pub(super) fn height(card: &[Line]) -> i64 {
    card.iter().map(|line| font(line.tone).1 + 4).sum()
}

/// Thousandths of the font's size.
const fn advance(c: char) -> i64 {
    match c {
        'i' | 'j' | 'l' | '.' | ',' | ':' | ';' | '\'' | '|' | ' ' | '/' | 'I' => 350,
        'f' | 't' | 'r' | '(' | ')' | '[' | ']' | '-' | '!' => 425,
        'W' | '@' | '%' | 'm' | '…' => 1010,
        'w' | 'M' | '→' | '#' | '~' | '=' | '+' | '<' | '>' | '^' => 870,
        'a'..='z' | '0'..='9' => 650,
        ' '..='~' => 800,
        // Scripts of wide characters, and all unknown ones.
        _ => 1100,
    }
}

/// The text, or its beginning and an ellipsis.
fn shortened(text: &str) -> String {
    match text.char_indices().nth(SHOWN) {
        None => text.to_owned(),
        Some(_) => text.chars().take(SHOWN - 1).chain(['…']).collect(),
    }
}

/// Writes the lines, from this left upper corner.
pub(super) fn write(card: &[Line], left: i64, mut top: i64, out: &mut String) {
    for line in card {
        let (class, size, _) = font(line.tone);
        let (mut x, y) = (left, top + size);
        if let Some(network) = line.network {
            let _ =
                writeln!(out, "<circle class=\"n{}\" cx=\"{}\" cy=\"{}\" r=\"4\"/>", network % COLOURS, x + 4, y - 4);
            x += MARK;
        }
        let _ = write!(out, "<text class=\"{class}\" x=\"{x}\" y=\"{y}\">");
        escape(&shortened(&line.text), out);
        out.push_str("</text>\n");
        top += size + 4;
    }
}

/// Writes a frame with the card in its left upper corner. Its title has the whole text, for pointers and screen readers.
pub(super) fn framed(class: &str, Rect { x, y, w, h }: Rect, card: &[Line], out: &mut String) {
    out.push_str("<g>");
    title(&card.iter().map(|line| line.text.as_str()).collect::<Vec<_>>().join(", "), out);
    let _ = writeln!(out, "<rect class=\"{class}\" x=\"{x}\" y=\"{y}\" width=\"{w}\" height=\"{h}\" rx=\"6\"/>");
    write(card, x + PAD, y + PAD - 2, out);
    out.push_str("</g>\n");
}

/// Writes the title of the element that was opened last.
pub(super) fn title(text: &str, out: &mut String) {
    out.push_str("<title>");
    escape(text, out);
    out.push_str("</title>");
}

/// The width and height of a frame that has room for any one of these cards.
pub(super) fn room<'a>(cards: impl IntoIterator<Item = &'a Card>) -> (i64, i64) {
    let (w, h) = cards.into_iter().fold((0, 0), |(w, h), card| (width(card).max(w), height(card).max(h)));
    (w + 2 * PAD, h + 2 * PAD - 4)
}
