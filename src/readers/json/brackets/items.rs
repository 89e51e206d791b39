use super::{MAX_DEPTH, Reader, error};

/// Where commas belong inside a pair of brackets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::readers) enum Commas {
    /// One between two items, and nowhere else.
    Strict,
    /// At least one between two items; more anywhere.
    Loose,
    /// At most one after each item.
    Optional,
}

/// A format whose values are in brackets.
pub(in crate::readers) trait Grammar<'a> {
    /// The kinds of its nodes.
    type Kind: Copy;
    /// How messages call it.
    const NAME: &'static str;

    fn reader(&mut self) -> &mut Reader<'a, Self::Kind>;

    /// Reads one item of a node of this kind. There is at least one byte, and it is neither a comma nor a closing bracket.
    fn item(&mut self, inside: Self::Kind);

    /// Where commas belong inside a node of this kind.
    fn commas(inside: Self::Kind) -> Commas;

    /// Adds a node that stands for a value that is not read.
    fn unread(&mut self, start: usize);

    /// Whether this byte separates items.
    fn separates(byte: u8) -> bool {
        byte == b','
    }

    /// Whether a sign is next that may only be outside of all brackets.
    fn ends(&mut self) -> bool {
        false
    }

    /// Whether the text goes on although all brackets are closed. Moves past white space to find that out.
    fn goes_on(&mut self) -> bool {
        false
    }
}

/// What was read last inside a pair of brackets.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Last {
    Nothing,
    /// An item that ends here.
    Item(usize),
    /// A comma that is here.
    Comma(usize),
}

/// Reads a node in brackets, from the opening one, which has `width` bytes.
pub(in crate::readers) fn in_brackets<'a, G: Grammar<'a>>(grammar: &mut G, kind: G::Kind, width: usize, close: u8) {
    let reader = grammar.reader();
    let start = reader.pos;
    if !reader.enter(start + width - 1, close) {
        let span = reader.span(start, start + width);
        reader.skip_brackets();
        reader.fail(|| {
            error(format!("more than {MAX_DEPTH} brackets are open"))
                .label(span, "hacc does not read the value that begins here")
                .help("remove brackets around it")
        });
        return grammar.unread(start);
    }
    reader.pos += width;
    let node = reader.nodes.open(kind, start);
    let end = items(grammar, kind, Some(close));
    grammar.reader().nodes.close(node, end);
}

/// Reads items up to `close`, or to the end of the text.
///
/// An error costs the item around it. What follows is read as if the error were fixed: a missing or additional comma or bracket does
/// not change the meaning of the others. Returns where the node ends.
pub(in crate::readers) fn items<'a, G: Grammar<'a>>(grammar: &mut G, kind: G::Kind, close: Option<u8>) -> usize {
    let mut last = Last::Nothing;
    // The last bracket of the text was met, but there was more after it.
    let mut closed = false;
    loop {
        grammar.reader().blank();
        let reader = grammar.reader();
        let at = reader.pos;
        match reader.peek() {
            None => {
                if closed {
                    reader.leave(at);
                } else {
                    reader.unclosed(None);
                }
                return at;
            }
            Some(byte) if Some(byte) == close => {
                if let (Last::Comma(comma), Commas::Strict) = (last, G::commas(kind)) {
                    comma_at_end::<G>(reader, comma);
                }
                reader.pos += 1;
                if reader.depth() == 1 && goes_on(grammar, at, closed) {
                    closed = true;
                    last = Last::Item(at + 1);
                    continue;
                }
                grammar.reader().leave(at);
                return at + 1;
            }
            Some(byte @ (b'}' | b']')) => {
                if reader.is_open(byte) {
                    reader.unclosed(Some(at));
                    return at;
                }
                closes_nothing(reader, at);
            }
            Some(byte) if G::separates(byte) => {
                reader.pos += 1;
                if !matches!(last, Last::Item(_)) && G::commas(kind) != Commas::Loose {
                    comma_without_item(reader, at);
                }
                last = Last::Comma(at);
            }
            Some(_) if !grammar.ends() => last = item(grammar, kind, last),
            Some(_) => {
                grammar.reader().unclosed(Some(at));
                return at;
            }
        }
    }
}

/// Reads an item after what was read last.
fn item<'a, G: Grammar<'a>>(grammar: &mut G, kind: G::Kind, last: Last) -> Last {
    let reader = grammar.reader();
    let (at, lost) = (reader.pos, reader.lost);
    if last == Last::Item(at) && reader.text[..at].ends_with('"') {
        after_quote(reader);
    } else {
        one(grammar, kind);
    }
    let reader = grammar.reader();
    // If one of them is not understood, it may be a part of the other one.
    if let Last::Item(end) = last
        && !lost
        && !reader.lost
        && G::commas(kind) != Commas::Optional
    {
        comma_missing(reader, end, at);
    }
    Last::Item(reader.pos)
}

/// Reads an item, and notes whether the text is understood again.
fn one<'a, G: Grammar<'a>>(grammar: &mut G, kind: G::Kind) {
    let reader = grammar.reader();
    let (at, failures) = (reader.pos, reader.failures);
    grammar.item(kind);
    let reader = grammar.reader();
    if reader.pos == at {
        let span = reader.char_at(at);
        reader.skip_char();
        reader.fail(|| error("this character has no meaning here").label(span, "").help("remove it"));
    } else if reader.failures == failures {
        reader.lost = false;
    }
}

/// Whether there is text after the last bracket, which is at `at`.
fn goes_on<'a, G: Grammar<'a>>(grammar: &mut G, at: usize, reported: bool) -> bool {
    if !grammar.goes_on() {
        return false;
    }
    let reader = grammar.reader();
    let (bracket, next) = (reader.char_at(at), reader.char_at(reader.pos));
    if !reported {
        reader.fail(|| {
            error("there is more text after the last closing bracket")
                .label(next, "this is outside of all brackets")
                .label(bracket, "the last bracket closes here")
                .help("remove a closing bracket before this, or the text after it")
        });
    }
    true
}

#[cold]
fn comma_at_end<'a, G: Grammar<'a>>(reader: &mut Reader<'a, G::Kind>, comma: usize) {
    let span = reader.span(comma, comma + 1);
    reader.slip(|| {
        error(format!("{} does not allow a comma after the last item", G::NAME))
            .label(span, "no item follows")
            .help("remove the comma")
    });
}

#[cold]
fn comma_without_item<K: Copy>(reader: &mut Reader<'_, K>, comma: usize) {
    let span = reader.span(comma, comma + 1);
    reader.slip(|| error("there is nothing before this comma").label(span, "").help("remove the comma"));
}

#[cold]
fn comma_missing<K: Copy>(reader: &mut Reader<'_, K>, end: usize, next: usize) {
    let (end, next) = (reader.span(end, end), reader.char_at(next));
    reader.slip(|| {
        error("a comma is missing between two items")
            .label(end, "the first one ends here")
            .label(next, "the second one begins here")
            .help("write `,` after the first one")
    });
}

/// Reports text directly after a string: most often, a quote inside of it ended it too early.
#[cold]
fn after_quote<K: Copy>(reader: &mut Reader<'_, K>) {
    let at = reader.pos;
    let (quote, next) = (reader.span(at - 1, at), reader.char_at(at));
    reader.skip_word();
    reader.fail(|| {
        error("there is text directly after a string")
            .label(next, "this is outside of the string")
            .label(quote, "this quote ends it")
            .help("write `\\\"` for a quote inside a string, or `,` between two values")
    });
}

#[cold]
fn closes_nothing<K: Copy>(reader: &mut Reader<'_, K>, at: usize) {
    let span = reader.span(at, at + 1);
    let close = char::from(reader.text.as_bytes()[at]);
    reader.pos += 1;
    reader.fail(|| {
        error(format!("this `{close}` closes nothing"))
            .label(span, "no bracket of its kind is open")
            .help(format!("remove it, or write the missing `{}` before it", if close == '}' { '{' } else { '[' }))
    });
}
