//! What a syntax error is due to, in the words of the person who wrote the file, and which part to leave out to read the rest.

use std::ops::Range;

use granit_parser::ErrorKind;

use super::build::{MAX_DEPTH, MAX_NODES, Reason, Stop};
use super::lines::{Line, missing_space};
use crate::diagnostic::Diagnostic;
use crate::source::Span;

/// An error, and the way to go on behind it.
pub(super) struct Cause {
    pub diagnostic: Diagnostic,
    /// Where the mistake is. The errors that follow from it are on the same line.
    pub at: usize,
    pub patch: Patch,
}

/// What to change in the text so that the next pass gets further. The length stays the same.
pub(super) enum Patch {
    /// Replace this part with spaces.
    Blank(Range<usize>),
    /// Leave out the second side of each merge conflict, from this line on.
    Conflict(usize),
    /// Replace the tabs before the content of each line, from this line on.
    Tabs(usize),
    /// Nothing helps.
    Stop,
}

pub(super) const TEMPLATE: &str = "give hacc the file that the template produces, or put the value in quotes";

/// Lines that git writes around the two sides of a conflict, the last one behind both.
pub(super) const MARKS: [&str; 3] = ["<<<<<<< ", "=======", ">>>>>>> "];

pub(super) struct Finder<'a> {
    pub text: &'a str,
    base: u32,
    pub stop: &'a Stop,
    line: Line<'a>,
}

/// Explains why a pass over `text` ended.
pub(super) fn cause(text: &str, base: u32, stop: &Stop) -> Cause {
    let finder = Finder { text, base, stop, line: Line::around(text, stop.at) };
    match &stop.reason {
        Reason::TooManyNodes => {
            let message = format!("the file has more than {MAX_NODES} YAML nodes");
            finder.limit(&message, "split the file")
        }
        Reason::Syntax(ErrorKind::RecursionLimitExceeded) => {
            let message = format!("more than {MAX_DEPTH} levels are nested in each other");
            finder.limit(&message, "use fewer levels")
        }
        Reason::Syntax(kind) => finder.syntax(kind),
    }
}

impl Finder<'_> {
    fn syntax(&self, kind: &ErrorKind) -> Cause {
        if let Some(cause) = self.tabs(kind).or_else(|| self.conflict()) {
            return cause;
        }
        if let Some(cause) = self.stop.bracket.and_then(|bracket| self.bracket(bracket)) {
            return cause;
        }
        let at = self.stop.at;
        match kind {
            ErrorKind::UnclosedQuotedScalar
            | ErrorKind::InvalidTrailingSingleQuotedScalar
            | ErrorKind::InvalidTrailingDoubleQuotedScalar
            | ErrorKind::DocumentIndicatorInQuotedScalar
            | ErrorKind::InvalidQuotedScalarIndent => self.quote(),
            ErrorKind::UnknownQuotedScalarEscape => {
                let help = "write `\\\\` for a backslash, or put the value in single quotes";
                self.value("unknown escape sequence in double quotes", "in this value", help)
            }
            ErrorKind::UnexpectedCharacter { character } => self.character(*character),
            ErrorKind::BlockSequenceEntryNotAllowed => {
                self.value("a list cannot begin on the line of its key", "this item", "begin the list on the next line")
            }
            ErrorKind::MappingValueNotAllowed => match self.stop.scalar {
                Some((start, end)) if Line::around(self.text, start).start < Line::around(self.text, end).start => {
                    self.swallowed(start)
                }
                Some((start, _)) => {
                    let until = self.line.block_end(self.text);
                    let diagnostic = self
                        .error("a value with `: ` in it needs quotes", at..at + 1, "a second `:` in the same line")
                        .help("put the value in quotes, or begin a new line for the inner key");
                    Cause { diagnostic, at, patch: Patch::Blank(start..until) }
                }
                None => self.other(kind),
            },
            ErrorKind::SimpleKeyExpected | ErrorKind::InvalidSimpleKey => self.no_key(self.line),
            ErrorKind::ExpectedBlockMappingKey if self.glued_quotes(at) => {
                let diagnostic = self.error("a space is missing after `:`", at..at + 1, "write `: `");
                Cause { diagnostic, at, patch: Patch::Blank(self.line.content()..self.line.end()) }
            }
            ErrorKind::ExpectedBlockMappingKey
            | ErrorKind::ExpectedBlockSequenceEntry
            | ErrorKind::ExpectedDocumentStart
            | ErrorKind::InvalidIndentation
            | ErrorKind::MappingKeyNotAllowed
                if self.text[self.line.start..at].trim_matches([' ', '-']).is_empty() =>
            {
                self.indentation(kind)
            }
            ErrorKind::ExpectedBlockMappingKey if self.text[..at].ends_with(['}', ']']) => {
                let help = "put the whole value in quotes";
                let cause = self.value("there is text behind the closing bracket", "this text", help);
                Cause { patch: Patch::Blank(self.line.value()..self.line.end()), ..cause }
            }
            ErrorKind::MisplacedFlowCollectionEnd => {
                self.value("this bracket closes nothing", "here", "remove it, or put the value in quotes")
            }
            _ => self.other(kind),
        }
    }

    /// `'key':value`.
    fn glued_quotes(&self, at: usize) -> bool {
        self.text.as_bytes().get(at) == Some(&b':') && at > self.line.content()
    }

    fn tabs(&self, kind: &ErrorKind) -> Option<Cause> {
        let about_tabs = matches!(
            kind,
            ErrorKind::TabInBlockIndentation
                | ErrorKind::TabNotAllowed
                | ErrorKind::TabInIndentation
                | ErrorKind::TabInPlainScalar
                | ErrorKind::TabAtBlockScalarStart
        );
        // The parser may have stopped a line too early, or later, where the width of the tab no longer fits.
        let next = about_tabs.then(|| self.line.next(self.text)).flatten();
        let line = std::iter::once(self.line).chain(next).find(|line| line.has_tab_before_content())?;
        let tab = line.start + line.text.find('\t')?;
        let diagnostic = self
            .error("a tab is used for indentation", tab..line.content(), "replace it with spaces")
            .note("YAML allows only spaces before the first word of a line, because the width of a tab is not defined");
        Some(Cause { diagnostic, at: tab, patch: Patch::Tabs(line.start) })
    }

    /// The marks that git leaves where a merge failed. Of the two sides, the first one is read.
    fn conflict(&self) -> Option<Cause> {
        let near = self.stop.scalar.map_or(self.line, |(start, _)| Line::around(self.text, start));
        [near, self.line].iter().find(|line| MARKS.iter().any(|mark| line.text.starts_with(mark)))?;
        let start = if self.text.starts_with(MARKS[0]) { 0 } else { self.text.find("\n<<<<<<< ")? + 1 };
        let line = Line::around(self.text, start);
        let diagnostic = self
            .error("the file contains an unresolved merge conflict", start..line.end(), "the conflict begins here")
            .help("keep one side, and remove the lines with `<<<<<<<`, `=======` and `>>>>>>>`");
        Some(Cause { diagnostic, at: start, patch: Patch::Conflict(start) })
    }

    fn character(&self, character: char) -> Cause {
        match character {
            '%' if self.text[..self.stop.at].ends_with('{') => {
                self.value("this is a template, not YAML", "a mark of a template language", TEMPLATE)
            }
            '@' | '`' | '%' => {
                let message = format!("a value without quotes cannot begin with {character:?}");
                self.value(&message, "this value", "put the value in quotes")
            }
            _ => {
                let message = format!("the character U+{:04X} is not allowed in YAML", u32::from(character));
                self.value(&message, "here", "remove it; in double quotes it can be written as an escape sequence")
            }
        }
    }

    /// A plain value has swallowed the line behind it, so a `:` came where none can be.
    fn swallowed(&self, start: usize) -> Cause {
        let first = Line::around(self.text, start);
        let own_line = self.text[first.start..start].trim_matches([' ', '-']).is_empty();
        if own_line {
            // The value is no value, but a line whose key was not recognised.
            return self.no_key(first);
        }
        let (above, here) = (first.indentation(), self.line.indentation());
        let place = self.line.content()..self.stop.at;
        let diagnostic = self
            .error("this line is indented deeper than its neighbours", place, spaces(here))
            .label(self.span(&(first.content()..first.value())), spaces(above))
            .note("a key that already has a value cannot have keys of its own")
            .help("give both lines the same indentation");
        let end = self.line.block_end(self.text);
        Cause { diagnostic, at: self.line.start, patch: Patch::Blank(self.line.content()..end) }
    }

    /// A line that should be `key: value`, and is not.
    fn no_key(&self, line: Line<'_>) -> Cause {
        let content = line.content();
        // Behind the dashes of a list.
        let word = line.text.trim_start_matches([' ', '-']);
        let diagnostic = match missing_space(word) {
            // The value is not repeated: it can be a secret.
            Some(colon) => {
                let colon = line.end() - word.len() + colon;
                self.error("a space is missing after `:`", colon..colon + 1, "write `: `")
            }
            None => self
                .error("this line has no `: `", content..line.end(), "neither a key nor a list item")
                .help("write `key: value`, or `- value` for a list item"),
        };
        Cause { diagnostic, at: content, patch: Patch::Blank(content..line.end()) }
    }

    fn indentation(&self, kind: &ErrorKind) -> Cause {
        let line = self.line;
        let content = line.content();
        let item = line.text.trim_start().starts_with("- ");
        let place = content..line.end();
        let (diagnostic, patch) = match kind {
            ErrorKind::ExpectedDocumentStart => {
                let above = Line::around(self.text, self.stop.root);
                let diagnostic = self
                    .error(
                        "this line is indented less than the first key of the file",
                        place,
                        spaces(line.indentation()),
                    )
                    .label(self.span(&(above.content()..above.end())), spaces(above.indentation()));
                // One of both sides cannot be read. What is above is usually short: `version`, `name`.
                let (above, below) = (above.start..line.start, content..self.text.len());
                (diagnostic, if above.len() < below.len() { above } else { below })
            }
            ErrorKind::ExpectedBlockSequenceEntry => (
                self.error("a key is beside list items", place, "this is no list item"),
                content..line.block_end(self.text),
            ),
            _ if item => {
                (self.error("a list item is beside keys", place, "this is no key"), content..line.block_end(self.text))
            }
            _ => {
                let message = "the indentation of this line matches no line above it";
                (self.error(message, place, spaces(line.indentation())), content..line.block_end(self.text))
            }
        };
        let diagnostic = diagnostic.help("indent lines that belong together by the same number of spaces");
        Cause { diagnostic, at: line.start, patch: Patch::Blank(patch) }
    }

    /// A mistake in the value that begins where the parser stopped.
    fn value(&self, message: &str, label: &str, help: &str) -> Cause {
        let at = self.stop.at;
        let end = self.line.end().max(at);
        let diagnostic = self.error(message, at..end, label).help(help.to_owned());
        Cause { diagnostic, at, patch: Patch::Blank(at..end) }
    }

    fn other(&self, kind: &ErrorKind) -> Cause {
        let at = self.stop.at;
        let diagnostic =
            self.error("this is not valid YAML", at..at + 1, "here").note(format!("the parser says: {kind}"));
        Cause { diagnostic, at, patch: Patch::Blank(self.line.value()..self.line.end()) }
    }

    fn limit(&self, message: &str, help: &str) -> Cause {
        let at = self.stop.at;
        let diagnostic = Diagnostic::new("yaml-limit", message)
            .label(self.span(&(at..at + 1)), "nothing is read from here on")
            .help(help.to_owned());
        Cause { diagnostic, at, patch: Patch::Stop }
    }

    pub fn error(&self, message: &str, place: Range<usize>, label: impl Into<String>) -> Diagnostic {
        Diagnostic::new("yaml-syntax", message).label(self.span(&place), label)
    }

    /// The part of the text, cut at its line, and on whole characters.
    pub fn span(&self, place: &Range<usize>) -> Span {
        let start = self.text.floor_char_boundary(place.start);
        let line = Line::around(self.text, start);
        let end = self.text.ceil_char_boundary(place.end.min(line.end())).max(start);
        let global = |offset: usize| self.base + u32::try_from(offset).unwrap_or(0);
        Span::new(global(start), global(end))
    }
}

fn spaces(count: usize) -> String {
    if count == 1 { "1 space".to_owned() } else { format!("{count} spaces") }
}
