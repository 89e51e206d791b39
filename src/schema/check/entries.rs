use std::borrow::Cow;

use crate::diagnostic::Diagnostic;
use crate::source::Spanned;
use crate::syntax::{Entry, Node, Prop, Value};

use super::super::{Problem, RefKind, Schema, Shape, Slot, Type, clipped, closest, shown, value};

/// Checks arguments and properties of one node.
///
/// `is_said` tells whether a property is written in another way; it is not reported as missing then.
pub(super) fn check<'s>(
    schema: &'s Schema,
    shape: &'s Shape,
    node: Node<'_>,
    is_said: impl Fn(&str) -> bool,
    found: &mut Vec<Diagnostic>,
) {
    let mut entries = Entries {
        schema,
        shape,
        node,
        word: if shape.word == "*" { clipped(node.name()).into() } else { (*shape.word).into() },
        seen: vec![None; shape.props.len()],
        args: 0,
        skipped: 0,
        extra: Vec::new(),
        meant: Vec::new(),
        found,
    };
    entries.all();
    entries.too_many();
    entries.missing(is_said);
}

struct Entries<'s, 'a, 'f> {
    schema: &'s Schema,
    shape: &'s Shape,
    node: Node<'a>,
    /// The word of the node.
    word: Cow<'s, str>,
    /// By index of the slot: the property, if it is written.
    seen: Vec<Option<Prop<'a>>>,
    args: usize,
    /// How many arguments were left out before the first that is written.
    skipped: usize,
    /// Arguments without a slot.
    extra: Vec<Value<'a>>,
    /// Slots for which misspelt words were probably meant; they are not reported as missing as well.
    meant: Vec<&'s str>,
    found: &'f mut Vec<Diagnostic>,
}

impl<'s, 'a: 's> Entries<'s, 'a, '_> {
    fn all(&mut self) {
        if let Some(ty) = self.node.ty() {
            self.annotated(ty, &format!("`{}`", self.word));
        }
        self.skipped = usize::from(self.begins_late());
        self.args = self.skipped;
        for entry in self.node.entries() {
            match entry {
                Entry::Arg(value) => self.argument(value),
                Entry::Prop(prop) => self.property(prop),
            }
        }
    }

    /// Whether the first written argument belongs to the second slot: `vip "10.0.0.1"`, without its name.
    fn begins_late(&self) -> bool {
        let ([first, second, ..], Some(value)) = (&*self.shape.args, self.node.args().next()) else {
            return false;
        };
        // Nearly any text fits a slot for text.
        let telling = first.required && second.ty == Type::Ipv4;
        telling && value::verify(first, value).is_err() && value::verify(second, value).is_ok()
    }

    fn argument(&mut self, value: Value<'a>) {
        let slot = self.shape.args.get(self.args).or_else(|| self.shape.args.last().filter(|last| last.many));
        self.args += 1;
        match slot {
            Some(slot) => self.value(slot, value, None),
            None => self.extra.push(value),
        }
    }

    fn property(&mut self, prop: Prop<'a>) {
        let Some(index) = self.shape.props.iter().position(|slot| slot.name == prop.key()) else {
            return self.unknown(prop);
        };
        if let Some(before) = self.seen[index] {
            self.found.push(
                Diagnostic::new("repeated-property", format!("{} is written twice", shown(prop.key())))
                    .label(prop.span(), "again")
                    .label(before.span(), "first here")
                    .help("keep one of them"),
            );
        }
        self.seen[index] = Some(prop);
        self.value(&self.shape.props[index], prop.value(), Some(prop));
    }

    fn value(&mut self, slot: &Slot, value: Value<'a>, prop: Option<Prop<'a>>) {
        let subject = |word: &str| match prop {
            Some(_) => format!("`{}` of `{word}`", slot.name),
            None => format!("the {} of `{word}`", slot.name),
        };
        if let Some(ty) = value.ty() {
            self.annotated(ty, &subject(&self.word));
        }
        if let Err(mut problem) = value::verify(slot, value) {
            if let Some(part) = slot.part.as_ref().filter(|_| value::is_part(value)) {
                problem = problem.no_size(part);
            }
            if let Some(bare) = slot.bare.as_ref().filter(|_| problem.code == "missing-unit") {
                problem = problem.read_as(bare, value::bare_duration(value, bare.unit));
            }
            if slot.may_hold_secret() {
                let own = slot.ty == Type::Ref(RefKind::Secret);
                let help = if own { "write the name of a secret that is declared" } else { "write it in quotes" };
                if problem.code == "wrong-type" {
                    problem.help = Some(help.into());
                }
                problem.instead = None;
            }
            let key = prop.map_or(String::new(), |_| format!("{}=", slot.name));
            self.found.push(refused(problem, &subject(&self.word), &key, value));
        }
    }

    fn annotated(&mut self, ty: Spanned<&str>, subject: &str) {
        let written = format!("({})", ty.value);
        self.found.push(
            Diagnostic::new("type-annotation", format!("{subject} takes no type annotation"))
                .label(ty.span, "has no effect")
                .help(format!("remove {}", shown(&written))),
        );
    }

    fn unknown(&mut self, prop: Prop<'a>) {
        let (word, key) = (&self.word, prop.key());
        let diagnostic = Diagnostic::new("unknown-property", format!("`{word}` has no property {}", shown(key)))
            .label(prop.key_span(), "unknown");
        let help = if let Some((before, slot)) = self.shape.arg(key) {
            self.meant.push(&slot.name);
            let before = self.node.args().take(before).map(brief);
            let all: Vec<&str> = before.chain([repeated(slot, prop.value())]).collect();
            format!("the {key} is an argument: write `{word} {}`", all.join(" "))
        } else if self.schema.children(self.shape).any(|child| child.word == key) {
            format!("`{key}` is a child node: write `{key} {}` inside the braces of `{word}`", brief(prop.value()))
        } else if let Some(meant) = closest(key, self.shape.props.iter().map(|slot| &*slot.name)) {
            self.meant.push(meant);
            format!("did you mean `{meant}`?")
        } else if self.shape.props.is_empty() {
            format!("remove it: `{word}` has no properties")
        } else {
            let all: Vec<String> = self.shape.props.iter().map(|slot| format!("`{}`", slot.name)).collect();
            format!("its properties are {}", all.join(", "))
        };
        self.found.push(diagnostic.help(help));
    }

    fn too_many(&mut self) {
        /// More labels than this only make the report longer.
        const MOST: usize = 8;
        let Some(first) = self.extra.first() else { return };
        let takes = match self.shape.args.len() {
            0 => "no arguments".to_owned(),
            1 => "one argument".to_owned(),
            n => format!("{n} arguments"),
        };
        let mut diagnostic = Diagnostic::new("too-many-arguments", format!("`{}` takes {takes}", self.word));
        for (n, value) in self.extra.iter().take(MOST).enumerate() {
            diagnostic = diagnostic.label(value.span(), if n == 0 { "one too many" } else { "and this" });
        }
        let slots = self.shape.props.iter().zip(&self.seen);
        let mut fitting = slots.filter(|(slot, seen)| slot.required && seen.is_none());
        let fits = fitting.find(|(slot, _)| value::verify(slot, *first).is_ok());
        let help = match fits {
            Some((slot, _)) => {
                self.meant.push(&slot.name);
                format!("did you mean `{}={}`?", slot.name, repeated(slot, *first))
            }
            None => self.one_each().unwrap_or_else(|| "remove the extra arguments".to_owned()),
        };
        self.found.push(diagnostic.help(help));
    }

    /// How to write several values, if each needs a node of its own.
    fn one_each(&self) -> Option<String> {
        let [slot] = &*self.shape.args else { return None };
        // Nodes that only name something else: `attach`, `include`.
        let names = matches!(slot.ty, Type::Ref(_) | Type::Path) && !slot.may_hold_secret();
        let alone = names && !self.shape.once && self.shape.props.iter().all(|slot| !slot.required);
        let fits = self.extra.len() < 4 && self.extra.iter().all(|value| value::verify(slot, *value).is_ok());
        let nodes = self.node.args().map(|value| format!("{} {}", self.word, repeated(slot, value)));
        (alone && fits).then(|| format!("write one node for each: `{}`", nodes.collect::<Vec<_>>().join("; ")))
    }

    fn missing(&mut self, is_said: impl Fn(&str) -> bool) {
        let unsaid = |slot: &&Slot| slot.required && !self.meant.contains(&&*slot.name) && !is_said(&slot.name);
        let slots = &self.shape.args;
        let args: Vec<&Slot> =
            slots.iter().take(self.skipped).chain(slots.iter().skip(self.args)).filter(unsaid).collect();
        let props = self.shape.props.iter().zip(&self.seen).filter(|(_, seen)| seen.is_none()).map(|(slot, _)| slot);
        let props: Vec<&Slot> = props.filter(unsaid).collect();
        let Some(first) = args.first().or(props.first()) else { return };

        let names = args.iter().map(|slot| format!("its {}", slot.name));
        let keys = props.iter().map(|slot| format!("`{}=`", slot.name));
        let mut all: Vec<String> = names.chain(keys).collect();
        let last = all.pop().unwrap_or_default();
        let lacking = if all.is_empty() { last } else { format!("{} and {last}", all.join(", ")) };
        let code = if args.is_empty() { "missing-property" } else { "missing-argument" };
        let mut diagnostic = Diagnostic::new(code, format!("`{}` lacks {lacking}", self.word))
            .label(self.node.name_span(), format!("needs {lacking}"))
            .help(format!("write `{}`", self.example(&args, &props)));
        if args.len() + props.len() == 1 {
            let what = if args.is_empty() { format!("`{}=`", first.name) } else { format!("the {}", first.name) };
            diagnostic = diagnostic.note(format!("{what}: {}", first.doc));
        }
        self.found.push(diagnostic);
    }

    /// The node with its arguments, as far as they are written, and with what is missing.
    fn example(&self, args: &[&Slot], props: &[&Slot]) -> String {
        let mut out = String::from(self.word.as_ref());
        // The first argument, if it was left out and is not written elsewhere.
        let first = args.first().zip(self.shape.args.first()).filter(|_| self.skipped > 0);
        let before = usize::from(first.is_some_and(|(wanted, slot)| std::ptr::eq(*wanted, slot)));
        let (before, after) = args.split_at(before);
        for slot in before {
            out.extend([" ", slot.example()]);
        }
        for (slot, value) in self.shape.args.iter().skip(self.skipped).zip(self.node.args()) {
            out.extend([" ", repeated(slot, value)]);
        }
        for slot in after {
            out.push(' ');
            out.push_str(slot.example());
        }
        for slot in props {
            out.extend([" ", &*slot.name, "=", slot.example()]);
        }
        out
    }
}

/// The value as it is written, if it may be repeated at this place.
pub(super) fn repeated<'a>(slot: &'a Slot, value: Value<'a>) -> &'a str {
    if slot.may_hold_secret() { slot.example() } else { brief(value) }
}

/// The value as it is written, if it is short enough to be repeated.
fn brief(value: Value<'_>) -> &str {
    const LONGEST: usize = 40;
    let raw = value.raw();
    if raw.len() <= LONGEST && !raw.contains(char::is_control) { raw } else { "…" }
}

/// The report on a refused value: the problem, and the slot for which the value was written.
fn refused(problem: Problem, subject: &str, key: &str, value: Value<'_>) -> Diagnostic {
    let mut diagnostic =
        Diagnostic::new(problem.code, format!("{subject} {}", problem.says)).label(value.span(), problem.label);
    diagnostic.note = problem.note.map(|note| String::from(note).into());
    diagnostic.maybe_help(match (problem.instead, problem.help) {
        (Some(instead), Some(help)) => Some(format!("write `{key}{instead}`; {help}")),
        (Some(instead), None) => Some(format!("write `{key}{instead}`")),
        (None, help) => help.map(String::from),
    })
}
