//! Copies the text of a piece with the values of one `use`. No line moves: the repetitions of an `each` share a line.

use std::ops::Range;
use std::sync::Arc;

use minijinja::Value;
use rustc_hash::FxHashMap;

use super::expression::{self, braced, listed, text};
use super::scope::{Scope, is_unset, items};
use super::{CHOICE, DIRECTIVES, RULE};
use crate::diagnostic::Diagnostic;
use crate::schema::quoted;
use crate::source::{Span, limits};
use crate::syntax::{self, Document, Entry, Node};
use crate::system::{Confidence, Finding, Level};

/// The most nodes and repetitions of one `use`, and how deep its nodes can be.
const STEPS: usize = 200_000;
const DEPTH: usize = 64;

/// The most bytes that all pieces of a topology write and calculate, with their work counted in bytes too.
pub(in crate::topology) const BUDGET: usize = 256 << 20;

/// What a node or a repetition counts as.
const STEP: usize = 64;

/// A mistake of the piece, with a place in its unfilled text.
type Failure = Box<Diagnostic>;

/// The result for one `use`.
#[derive(Default)]
pub(in crate::topology) struct Filled {
    pub text: String,
    /// Where each whole value of the `use` is in the text, and where it was written.
    pub given: Vec<(Range<usize>, Span)>,
    /// What `refuse` reports.
    pub refusals: Vec<Diagnostic>,
    /// What `warn` and `demand` report.
    pub findings: Vec<Finding>,
}

/// What becomes of a value of the piece.
enum New {
    /// It was nothing but a parameter or an expression.
    Whole(Value, Option<Span>),
    /// The text, and the same in its original quotes and lines if those can hold it.
    Text(String, Option<String>),
}

struct Filler<'d> {
    piece: &'d Document,
    /// The first place of each text in the `use`: an expression keeps no places.
    written: FxHashMap<&'d str, Span>,
    out: Filled,
    /// The offset up to which the lines of the piece were written.
    done: u32,
    /// Whether this is inside a directive, where nodes are printed and not copied.
    is_inside: bool,
    steps: usize,
    /// What all pieces have used of the [`BUDGET`], without the text of this one.
    spent: &'d mut usize,
}

/// Fills in the values of `node`, which are in `scope`.
pub(super) fn fill<'d>(
    piece: &'d Document,
    node: Node<'d>,
    scope: Scope,
    spent: &'d mut usize,
) -> Result<Filled, Failure> {
    let (mut written, mut open) = (FxHashMap::default(), std::collections::VecDeque::from([node]));
    while let Some(node) = open.pop_front() {
        for value in node.entries().map(value_of) {
            written.entry(value.as_str().unwrap_or_default()).or_insert(value.span());
        }
        open.extend(node.children());
    }
    written.remove("");
    let mut filler =
        Filler { piece, written, out: Filled::default(), done: piece.base(), is_inside: false, steps: 0, spent };
    filler.nodes(&mut piece.nodes().filter(|node| !node.is("piece")), Arc::new(scope), 0)?;
    piece.nodes().last().map_or(Ok(()), |last| filler.step(last, 0))?;
    filler.copy_to(piece.span().end);
    *filler.spent += filler.out.text.len();
    Ok(filler.out)
}

pub(super) const fn value_of(entry: Entry<'_>) -> syntax::Value<'_> {
    match entry {
        Entry::Arg(value) => value,
        Entry::Prop(prop) => prop.value(),
    }
}

impl<'d> Filler<'d> {
    /// The text of the piece up to this offset that was not written yet.
    fn take(&mut self, end: u32) -> &'d str {
        let (start, base) = (self.done, self.piece.base());
        self.done = end.max(start);
        &self.piece.text()[(start - base) as usize..(self.done - base) as usize]
    }

    fn copy_to(&mut self, end: u32) {
        let text = self.take(end);
        self.out.text.push_str(text);
    }

    /// Writes only the line ends up to this offset, and the last indentation.
    fn skip_to(&mut self, end: u32, line_end: &str) {
        let text = self.take(end);
        self.out.text.push_str(&line_end.repeat(text.matches('\n').count()));
        let last = text.rsplit_once('\n').map_or("", |(_, last)| last);
        self.out.text.extend(last.chars().take_while(|c| *c == ' '));
    }

    fn step(&mut self, node: Node<'_>, depth: usize) -> Result<(), Failure> {
        self.steps += 1;
        *self.spent += STEP;
        let limit = if *self.spent > BUDGET {
            format!("all pieces together write and calculate at most {} MiB", BUDGET >> 20)
        } else if self.steps > STEPS || depth > DEPTH || self.out.text.len() > limits::TEXT {
            format!("a piece gives at most {STEPS} nodes, {DEPTH} levels and {} MiB", limits::TEXT >> 20)
        } else {
            return Ok(());
        };
        let report = Diagnostic::new("include-limit", limit).label(node.name_span(), "too much from here on");
        Err(Box::new(report.help("write shorter lists, or several `use`")))
    }

    fn nodes(
        &mut self,
        nodes: &mut dyn Iterator<Item = Node<'d>>,
        mut scope: Arc<Scope>,
        depth: usize,
    ) -> Result<(), Failure> {
        for node in nodes {
            self.step(node, depth)?;
            if !DIRECTIVES.contains(&node.name()) {
                self.node(node, &scope, depth)?;
            } else if self.is_inside {
                self.directive(node, &mut scope, depth)?;
            } else {
                self.copy_to(node.span().start);
                self.is_inside = true;
                self.directive(node, &mut scope, depth)?;
                self.is_inside = false;
                self.skip_to(node.span().end, "\n");
                // A `;` may follow.
                self.out.text.extend(["/-", node.name()]);
            }
        }
        Ok(())
    }

    fn directive(&mut self, node: Node<'d>, scope: &mut Arc<Scope>, depth: usize) -> Result<(), Failure> {
        let Some(source) = super::expression_of(node) else { return self.report(node, scope) };
        let value = expression::evaluate(source.as_str().unwrap_or_default(), source.span(), scope, self.spent)?;
        let name = node.arg(0).and_then(syntax::Value::as_str).unwrap_or_default();
        match node.name() {
            "let" => Arc::make_mut(scope).set(name, value, None),
            "when" if value.is_true() => self.nodes(&mut node.children(), Arc::clone(scope), depth + 1)?,
            "each" if !is_unset(&value) => {
                let Some(all) = items(&value) else {
                    let report = Diagnostic::new("invalid-expression", "`each` needs a list");
                    let report = report.label(source.span(), format!("gives a {}", value.kind()));
                    return Err(Box::new(report.help("for N repetitions, write range(N)")));
                };
                let mut inner = Arc::clone(scope);
                for (index, item) in (1_usize..).zip(all) {
                    self.step(node, depth)?;
                    Arc::make_mut(&mut inner).set("loop", Value::from_pairs([("index", index)]), None);
                    Arc::make_mut(&mut inner).set(name, item, None);
                    self.nodes(&mut node.children(), Arc::clone(&inner), depth + 1)?;
                }
            }
            _ => {}
        }
        Ok(())
    }

    /// A `refuse` or a `warn`.
    fn report(&mut self, node: Node<'d>, scope: &Arc<Scope>) -> Result<(), Failure> {
        let mut spent = 0;
        let mut said = |value: Option<syntax::Value<'_>>| -> Result<Option<String>, Failure> {
            let Some(value) = value else { return Ok(None) };
            Ok(match new(value, scope, &mut spent)? {
                Some(New::Whole(value, _)) => Some(text(&value)),
                Some(New::Text(text, _)) => Some(text),
                None => value.as_str().map(str::to_owned),
            })
        };
        let message = said(node.arg(0))?.unwrap_or_default();
        let mut prop = |key: &str| said(node.prop(key).map(syntax::Prop::value));
        let path = prop("at")?.unwrap_or_default();
        // A default has no place, but its block has.
        let mut paths = std::iter::successors(Some(path.as_str()), |path| Some(path.rsplit_once('.')?.0));
        let at = paths.find_map(|path| scope.path(path).and_then(|(value, at)| at.or_else(|| self.place(&value))));
        let code = match node.name() {
            "warn" => RULE,
            "demand" => CHOICE,
            _ => "invalid-value",
        };
        let mut diagnostic = Diagnostic::new(code, message)
            .label(at.unwrap_or(scope.span), prop("label")?.unwrap_or_else(|| "written here".to_owned()))
            .maybe_help(prop("help")?);
        if let Some(note) = prop("note")? {
            diagnostic = diagnostic.note(note);
        }
        let level = match prop("level")?.as_deref() {
            _ if node.is("demand") => Level::Error,
            Some("error") => Level::Error,
            Some("advice") => Level::Advice,
            _ => Level::Warning,
        };
        *self.spent += spent;
        if node.is("warn") || node.is("demand") {
            let confidence = Confidence::Certain;
            self.out.findings.push(Finding { level, confidence, before_guess: None, diagnostic, fix: None });
        } else {
            self.out.refusals.push(diagnostic);
        }
        Ok(())
    }

    fn place(&self, value: &Value) -> Option<Span> {
        self.written.get(value.as_str()?).copied()
    }

    fn node(&mut self, node: Node<'d>, scope: &Arc<Scope>, depth: usize) -> Result<(), Failure> {
        let entries = node.entries().map(|entry| Ok((entry, new(value_of(entry), scope, self.spent)?)));
        let entries = entries.collect::<Result<Vec<_>, Failure>>()?;
        let is_nothing = |new: &Option<New>| matches!(new, Some(New::Whole(of, _)) if listed(of).iter().all(is_unset));
        if entries.iter().any(|(entry, new)| matches!(entry, Entry::Arg(_)) && is_nothing(new)) {
            self.leave_out(node.span());
            return Ok(());
        }
        if self.is_inside {
            self.skip_to(node.span().start, "\n");
            self.out.text.push_str(self.raw(node.name_span()));
        }
        for (entry, new) in entries {
            match entry {
                Entry::Prop(prop) if is_nothing(&new) => self.leave_out(prop.span()),
                _ => self.entry(node, entry, new),
            }
        }
        let has_braces = self.is_inside && node.children_span().is_some();
        self.out.text.extend(has_braces.then_some(" { "));
        self.nodes(&mut node.children(), Arc::clone(scope), depth + 1)?;
        self.out.text.extend(has_braces.then_some("}").into_iter().chain(self.is_inside.then_some("; ")));
        Ok(())
    }

    fn raw(&self, span: Span) -> &'d str {
        &self.piece.text()[(span.start - self.piece.base()) as usize..(span.end - self.piece.base()) as usize]
    }

    fn leave_out(&mut self, span: Span) {
        if !self.is_inside {
            self.copy_to(span.start);
            self.out.text.push_str("/-");
        }
    }

    fn entry(&mut self, node: Node<'d>, entry: Entry<'d>, new: Option<New>) {
        let old = value_of(entry);
        match entry {
            _ if !self.is_inside => self.copy_to(old.span().start),
            Entry::Arg(_) => self.out.text.push(' '),
            Entry::Prop(prop) => self.out.text.extend([" ", self.raw(prop.key_span()), "="]),
        }
        match new {
            None if !self.is_inside => return,
            None => self.out.text.push_str(&old.as_str().map_or_else(|| old.raw().to_owned(), quoted)),
            Some(New::Text(_, Some(raw))) if !self.is_inside => {
                self.take(old.span().end);
                self.out.text.push_str(&raw);
            }
            Some(New::Text(text, _)) => self.out.text.push_str(&quoted(&text)),
            Some(New::Whole(value, at)) if matches!(entry, Entry::Prop(_)) => self.value(&value, at, false),
            Some(New::Whole(value, at)) => {
                for (n, item) in listed(&value).iter().enumerate() {
                    self.out.text.extend((n > 0).then_some(' '));
                    // A variable takes only text.
                    self.value(item, at, node.is("env"));
                }
            }
        }
        if !self.is_inside {
            self.skip_to(old.span().end, " \\\n");
        }
    }

    fn value(&mut self, value: &Value, at: Option<Span>, as_text: bool) {
        let start = self.out.text.len();
        let written = match value.kind() {
            minijinja::value::ValueKind::Number if !as_text => text(value),
            minijinja::value::ValueKind::Bool if !as_text => format!("#{}", text(value)),
            _ => quoted(&text(value)),
        };
        self.out.text.push_str(&written);
        if let Some(at) = at.or_else(|| self.place(value)) {
            self.out.given.push((start..self.out.text.len(), at));
        }
    }
}

/// `None`: the value has nothing to fill in.
fn new(value: syntax::Value<'_>, scope: &Arc<Scope>, spent: &mut usize) -> Result<Option<New>, Failure> {
    let Some(old) = value.as_str() else { return Ok(None) };
    let (mut filled, mut done) = (String::new(), 0);
    let mut raw = Some((String::new(), value.raw()));
    for (at, inside) in braced(old) {
        let found = match expression::within(inside) {
            Some(source) => Some((expression::evaluate(source, value.span(), scope, spent)?, None)),
            // Other words belong to a template of the program.
            None => scope.path(inside),
        };
        let Some((found, place)) = found else { continue };
        let word = &old[at..at + inside.len() + 4];
        if word == old {
            return Ok(Some(New::Whole(found, place)));
        }
        let part = text(&found);
        *spent += part.len();
        // The next step reports it.
        if *spent > BUDGET {
            break;
        }
        filled.extend([&old[done..at], &part]);
        done = at + word.len();
        let is_plain = quoted(&part).len() == part.len() + 2 && !part.contains('#') && !word.contains('\n');
        raw = raw.filter(|_| is_plain).and_then(|(head, rest)| {
            let (before, after) = rest.split_once(word)?;
            Some((head + before + &part, after))
        });
    }
    Ok((done > 0).then(|| New::Text(filled + &old[done..], raw.map(|(head, rest)| head + rest))))
}
