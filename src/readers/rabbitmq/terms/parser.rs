use super::{Kind, Terms, errors, strings, words};
use crate::diagnostic::Diagnostic;
use crate::readers::json::brackets::{Commas, Comments, Grammar, Reader, in_brackets};
use crate::source::Source;

/// What follows from any syntax error.
const EFFECT: &str = "RabbitMQ refuses the whole file and does not start";

/// Reads a text. The terms contain what could be understood; without errors, that is the whole text.
///
/// Linear in the length of the text. An error costs the term around it at most.
#[must_use]
pub fn read(source: &Source) -> (Terms, Vec<Diagnostic>) {
    let mut erlang = Erlang { reader: Reader::new(source, Comments::Percent), long_strings: true, calls: true };
    erlang.reader.blank();
    if errors::is_sysctl(erlang.reader.rest()) {
        errors::sysctl(&mut erlang.reader);
    } else {
        erlang.terms();
    }
    errors::comments(&mut erlang.reader);
    erlang.reader.invisible_signs();
    let Reader { mut nodes, problems, .. } = erlang.reader;
    nodes.finish();
    (Terms { nodes }, problems.finish_with("a list of Erlang terms", EFFECT))
}

pub(super) struct Erlang<'a> {
    pub reader: Reader<'a, Kind>,
    /// Whether strings may have several lines. After one whose quote is missing, they may not: most do not, and each text is
    /// searched only once.
    pub long_strings: bool,
    /// Whether calls of functions are expected to end. After one that does not, they are errors.
    pub calls: bool,
}

impl<'a> Grammar<'a> for Erlang<'a> {
    type Kind = Kind;
    const NAME: &'static str = "Erlang";

    fn reader(&mut self) -> &mut Reader<'a, Kind> {
        &mut self.reader
    }

    fn item(&mut self, inside: Kind) {
        self.term();
        if inside == Kind::Map {
            self.reader.blank();
            if self.reader.rest().starts_with(b"=>") {
                self.reader.pos += 2;
                self.reader.blank();
            } else {
                errors::no_arrow(&mut self.reader);
            }
            match self.reader.peek() {
                None | Some(b',' | b'}' | b']') => self.unread(self.reader.pos),
                Some(_) => self.term(),
            }
        }
    }

    fn commas(_: Kind) -> Commas {
        Commas::Strict
    }

    fn unread(&mut self, start: usize) {
        self.reader.nodes.leaf(Kind::Unread, start, self.reader.pos, 0);
    }

    /// `[a | b]` is a list with an end of its own. Here, that is one more item.
    fn separates(byte: u8) -> bool {
        matches!(byte, b',' | b'|')
    }

    /// The dot after a term is outside of all brackets.
    fn ends(&mut self) -> bool {
        words::is_dot(self.reader.rest())
    }

    fn goes_on(&mut self) -> bool {
        self.reader.blank();
        matches!(self.reader.peek(), Some(b',' | b']' | b'}'))
    }
}

impl Erlang<'_> {
    /// Reads terms with their dots up to the end of the text.
    fn terms(&mut self) {
        // Whether the dot after the last term is missing.
        let mut missing = false;
        loop {
            self.reader.blank();
            match self.reader.peek() {
                None => return,
                Some(b',' | b']' | b'}' | b'|' | b'.') => {
                    errors::outside(&mut self.reader);
                    continue;
                }
                Some(_) => {}
            }
            let failures = self.reader.failures;
            if self.reader.nodes.next() > 0 && !missing {
                errors::second_term(&mut self.reader);
            }
            self.term();
            let end = self.reader.pos;
            self.reader.blank();
            missing = !words::is_dot(self.reader.rest());
            if missing {
                errors::no_dot(&mut self.reader, end);
            } else {
                self.reader.pos += 1;
            }
            if self.reader.failures == failures {
                self.reader.lost = false;
            }
        }
    }

    pub(super) fn term(&mut self) {
        match (self.reader.peek(), self.reader.peek_at(1)) {
            (Some(b'['), _) => in_brackets(self, Kind::List, 1, b']'),
            (Some(b'{'), _) => in_brackets(self, Kind::Tuple, 1, b'}'),
            (Some(b'#'), Some(b'{')) => in_brackets(self, Kind::Map, 2, b'}'),
            (Some(b'"' | b'~'), _) => strings::string(self),
            (Some(b'<'), Some(b'<')) => strings::binary(self),
            (Some(b'\''), _) => strings::quoted_atom(self),
            (Some(b'0'..=b'9' | b'-' | b'+' | b'$'), _) => words::number(self),
            (Some(b'a'..=b'z'), _) => words::atom(self),
            _ => self.not_a_term(self.reader.pos),
        }
    }

    /// Moves past something that begins at `start` and is no term.
    pub(super) fn not_a_term(&mut self, start: usize) {
        self.reader.pos = start;
        words::skip(&mut self.reader);
        errors::not_a_term(&mut self.reader, start);
        self.unread(start);
    }
}
