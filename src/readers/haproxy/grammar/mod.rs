//! Checks each line against the table of keywords, and collects the names and files that it refers to.
//!
//! A line is checked up to its first mistake or variable. Lines in a branch of an `.if` may be for another release, and are skipped.

mod expressions;
mod table;
mod unknown;
mod values;

pub(super) use table::{Keyword, keyword};
pub(super) use unknown::pasted;
pub(super) use values::is_placeholder;

use std::borrow::Cow;

use super::faults::{Fault, Faults, TESTED};
use super::{File, Line, Section, Word};
use crate::readers::among;
use crate::source::{Span, Spanned};

/// A name or a path in a line.
#[derive(Debug)]
pub(super) struct Reference {
    /// What it names, in the words of the table: `acl`, `peers`, `file`, `fetch`.
    pub kind: &'static str,
    pub name: Spanned<String>,
}

/// What the lines of a configuration refer to.
#[derive(Debug, Default)]
pub(super) struct Parsed<'a> {
    pub sections: Vec<(Section<'a>, Vec<Reference>)>,
    /// Whether a line is not understood, so that any setting may be in it.
    pub has_gaps: bool,
}

/// Ends the check of a line: with its mistake, or with nothing if the rest is not known.
type Step = Result<(), Option<Box<Fault>>>;

fn refuse(fault: Fault) -> Step {
    Err(Some(Box::new(fault)))
}

/// `is_verbatim`: HAProxy certainly reads the files as they are, so they have no placeholders.
pub(super) fn check<'a>(files: &[&'a File], is_verbatim: bool, faults: &mut Faults) -> Parsed<'a> {
    let sections = || files.iter().flat_map(|file| file.sections());
    // Modules of HAProxy Enterprise add keywords and sections.
    let has_modules = files.iter().flat_map(|file| file.lines()).any(|line| line.keyword().starts_with("module-"));
    let mut parsed = Parsed::default();
    for section in sections().filter(|section| section.header().branch().is_none()) {
        let mut parser = Parser {
            section,
            words: Vec::new(),
            next: 0,
            after: "",
            faults: &mut *faults,
            references: Vec::new(),
            is_verbatim,
            has_modules,
            has_gaps: false,
        };
        parser.lines();
        parsed.has_gaps |= parser.has_gaps;
        parsed.sections.push((section, parser.references));
    }
    parsed
}

struct Parser<'p, 'a> {
    section: Section<'a>,
    /// The words of the current line.
    words: Vec<Word<'a>>,
    next: usize,
    /// The keyword whose arguments are read.
    after: &'static str,
    faults: &'p mut Faults,
    references: Vec<Reference>,
    is_verbatim: bool,
    has_modules: bool,
    has_gaps: bool,
}

impl<'a> Parser<'_, 'a> {
    fn lines(&mut self) {
        let Some(set) = table::set_of(self.section.keyword()) else { return };
        self.line("section", self.section.header());
        let mut is_continued = false;
        for line in
            self.section.lines().filter(|line| line.branch().is_none() && !line.keyword().starts_with(['.', '[']))
        {
            // The reader reports both.
            let continues = line.words().next_back().is_some_and(|word| word.raw() == "\\");
            if std::mem::replace(&mut is_continued, continues)
                || continues
                || line.words().len() > super::reader::MAX_WORDS
            {
                self.has_gaps = true;
            } else if self.faults.is_full() || (!self.line(set, line) && self.may_begin_section(line)) {
                self.has_gaps = true;
                return;
            }
        }
    }

    /// Returns whether its first word is known.
    fn line(&mut self, set: &'static str, line: Line<'a>) -> bool {
        self.words.clear();
        self.words.extend(line.words());
        self.next = usize::from(among("no default", line.keyword()) && self.words.len() > 1);
        self.after = "";
        let result = if line.starts_with(&["no", "log"]) { Ok(()) } else { self.keyword(set) };
        let is_known = result.is_ok() || !self.after.is_empty();
        // `#{port}` and `##PORT##` are placeholders, but begin a comment.
        let is_cut = || !self.is_verbatim && line.comment().is_some_and(|comment| comment.start == line.span().end);
        let fault = result.err().flatten().filter(|_| !is_cut());
        self.has_gaps |= !is_known;
        if fault.is_some() || line.keyword().ends_with("backend") {
            let pasted = line.words().find_map(unknown::pasted_in);
            self.has_gaps |= pasted.is_some();
            if let Some(fault) = pasted.or(fault.map(|fault| *fault)) {
                self.faults.push(fault);
            }
        }
        is_known
    }

    fn peek(&self) -> Option<Word<'a>> {
        self.words.get(self.next).copied()
    }

    fn is_at_end(&self) -> bool {
        self.peek().is_none_or(|word| word.is("if") || word.is("unless"))
    }

    /// The next word, which has to exist.
    fn take(&mut self) -> Result<(Cow<'a, str>, Span), Option<Box<Fault>>> {
        let Some(word) = self.peek() else {
            let at = self.words.last().map_or(Span::NONE, |word| word.span());
            let message = format!("an argument of `{}` is missing", self.after);
            return Err(Some(Box::new(Fault::new(at, message, "write it in the same line, after a space"))));
        };
        self.next += 1;
        let text = word.value();
        let is_substituted = !self.is_verbatim && values::has_variable(word.raw());
        if word.is_dynamic() || is_substituted || text.is_empty() { Err(None) } else { Ok((text, word.span())) }
    }

    fn refer(&mut self, kind: &'static str, name: &str, at: Span) {
        self.references.push(Reference { kind, name: Spanned::new(name.to_owned(), at) });
    }

    /// One keyword of a set, and its arguments.
    fn keyword(&mut self, set: &'static str) -> Step {
        let (text, at) = self.take()?;
        let mut name = text.split('(').next().unwrap_or_default();
        if name.starts_with("track-sc") {
            name = name.trim_end_matches(|c: char| c.is_ascii_digit());
        } else if set == "check-expect" && name.len() > 1 {
            name = name.trim_start_matches('!');
        }
        let found = self.find(set, name, at)?;
        let title = if set == "timeout" { set } else { found.name };
        self.after = title;
        self.place(found, at)?;
        if let Some(variable) = text.strip_prefix("set-var(")
            && !among(
                "check preq pres proc psess ptxn req res sess txn",
                variable.split('.').next().unwrap_or_default(),
            )
        {
            return refuse(Fault::new(
                at,
                "this variable has no scope",
                "begin its name with `txn.`, `sess.`, `req.`, `res.` or `proc.`",
            ));
        }
        for argument in found.arguments.split_ascii_whitespace() {
            self.after = title;
            match argument.strip_suffix('?') {
                None => self.argument(argument)?,
                Some(_) if self.peek().is_none() => {}
                Some(argument @ ("if" | "@balance")) => self.argument(argument)?,
                Some(argument) => {
                    self.argument(argument).map_err(|fault| fault.map(|fault| Box::new(fault.since(TESTED))))?;
                }
            }
        }
        Ok(())
    }

    /// Looks a keyword up, and reports it if it is for other releases.
    fn find(&mut self, set: &'static str, name: &str, at: Span) -> Result<&'static Keyword, Option<Box<Fault>>> {
        let Some(found) = keyword(set, name) else {
            self.has_gaps |= among("bind mode option server timeout", set);
            return Err(self.unknown(set, name, at).map(Box::new));
        };
        if let Some((major, minor)) = found.removed {
            let help =
                if found.instead.is_empty() { "remove it".to_owned() } else { format!("write {}", found.instead) };
            let fault = Fault::new(at, format!("`{name}` was removed in HAProxy {major}.{minor}"), help);
            self.faults.push(fault.since((major, minor)));
        }
        if found.first > self.faults.newest {
            let ((major, minor), runs) = (found.first, self.faults.newest);
            let message = format!("`{name}` needs HAProxy {major}.{minor}, but this is {}.{}", runs.0, runs.1);
            let fault = Fault::new(at, message, "use a newer release, or remove it");
            return Err(Some(Box::new(fault.unless(Some("a patch release has added this keyword")))));
        }
        // Older releases refuse the file in any case.
        self.faults.oldest = self.faults.oldest.max(found.first.min(TESTED));
        Ok(found)
    }

    fn place(&mut self, found: &Keyword, at: Span) -> Step {
        let section = self.section.keyword();
        let needs_name = section == "defaults" && found.has_flag("named");
        if !(found.is("refused", section) || (needs_name && self.section.name().is_none())) {
            return Ok(());
        }
        self.has_gaps = true;
        let fits = |section: &&str| !found.is("refused", section) && !found.is("ignored", section);
        let right: Vec<&str> = ["frontend", "backend"].into_iter().filter(fits).collect();
        let name = if needs_name { " without a name" } else { "" };
        let message = format!("`{}` is not allowed in a `{section}` section{name}", found.name);
        refuse(Fault::new(at, message, format!("move the line to a `{}` or `listen`", right.join("`, `"))))
    }

    fn argument(&mut self, argument: &'static str) -> Step {
        if let Some(set) = argument.strip_prefix('@') {
            let Some(set) = set.strip_suffix('*') else { return self.keyword(set) };
            let after = self.after;
            while !self.is_at_end() {
                self.after = after;
                self.keyword(set)?;
            }
            return Ok(());
        }
        match argument {
            "." if self.peek().is_some() => return self.surplus(),
            "." => {}
            "..." => {
                while !self.is_at_end() {
                    self.next += 1;
                }
            }
            "if" => return self.condition(),
            "acl" => return self.acl(self.words.len()),
            "log" => return self.log(),
            "table" if self.peek().is_some_and(|word| word.is("table")) => {
                self.next += 1;
                return self.value("&table");
            }
            "table" => {
                if let Some(own) = self.section.name().filter(|_| self.section.keyword() != "defaults") {
                    self.refer("table", &own.value(), self.words[0].span());
                }
            }
            kind => return self.value(kind),
        }
        Ok(())
    }

    fn surplus(&mut self) -> Step {
        let (_, at) = self.take()?;
        let help = "write one setting in each line, quotes around a value with spaces, and `#` before a comment";
        refuse(Fault::new(at, format!("`{}` has too many arguments", self.after), help).since(TESTED))
    }

    /// The arguments of `log`: a target, options, a facility and up to two levels.
    fn log(&mut self) -> Step {
        let (target, at) = self.take()?;
        if target == "global" && self.peek().is_none() && self.section.keyword() != "global" {
            return Ok(());
        }
        if target == "global" && self.section.keyword() == "global" {
            self.has_gaps = true;
            return refuse(Fault::new(at, "`log global` is not allowed in `global`", "move the line to `defaults`"));
        }
        if self.peek().is_none() && !is_placeholder(&target) {
            let help = "write `log global`, or a target and a facility: `log stdout format raw local0`";
            return refuse(Fault::new(at, "`log` has no facility", help));
        }
        if let Some(ring) = target.strip_prefix("ring@") {
            self.refer("ring", ring, at);
        }
        while self.peek().is_some_and(|word| keyword("log", word.raw()).is_some()) {
            self.keyword("log")?;
        }
        self.after = "log";
        self.value(values::FACILITIES)?;
        for _ in 0..2 {
            if self.peek().is_some() {
                self.value(values::LEVELS)?;
            }
        }
        self.argument(".")
    }
}
