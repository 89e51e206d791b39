//! Follows the commands of scripts that write files: `cat`, `tee` and `envsubst`.

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};

use camino::{Utf8Path, Utf8PathBuf};

use super::draft::{MAX_TEXT, Value, variables};
use crate::readers::claims::runtime::{self, Presence, Runtime};
use crate::readers::shell::{self, BlockKind, Command, Definition, Piece, Resolved, Script, Separator, Variable, Word};
use crate::source::{Encoding, FileLine, Generated, Owner, SourceMap, Span};
use crate::world::{World, plain};

/// The files that the scripts of one container or machine write.
pub(super) struct Writer<'a> {
    pub world: &'a dyn World,
    pub sources: &'a SourceMap,
    pub runtime: Option<&'a Runtime<'a>>,
    pub owner: Owner,
    /// Bytes that all writers may still read and write.
    pub budget: &'a Cell<usize>,
    /// Whether `${NAME:-default}` is its default if no file sets the variable.
    pub takes_defaults: bool,
    pub files: BTreeMap<Utf8PathBuf, Written>,
}

/// A file so far.
pub(super) struct Written {
    pub file: Generated,
    /// The branch, loop or function that creates it.
    pub block: Option<Span>,
    /// Whether it has several versions, between which hacc cannot choose.
    pub is_ambiguous: bool,
}

/// What a pipeline prints.
#[derive(Clone, Default)]
struct Stream<'s> {
    document: Option<Word<'s>>,
    file: Option<Word<'s>>,
    /// The `envsubst` that it passes, and its list of variables.
    filter: Option<(Command<'s>, Option<Word<'s>>)>,
}

/// Whether a script can write a file that hacc follows.
pub(super) fn may_write(text: &str) -> bool {
    // `<<:` merges mappings of YAML.
    text.contains("envsubst") || text.match_indices("<<").any(|(at, _)| !text[at + 2..].starts_with(':'))
}

impl Writer<'_> {
    /// Counts bytes, and tells whether they are within the limit.
    pub fn spend(&self, bytes: usize) -> bool {
        self.budget.set(self.budget.get().saturating_sub(bytes));
        self.budget.get() > 0
    }

    pub fn line(&self, at: Span) -> Option<FileLine> {
        self.sources.place_of(Span::new(at.start, at.start)).map(|place| (place.path, place.line))
    }

    /// The path on the disk and the text of a file of the container.
    pub fn template(&self, path: &str) -> Option<(Utf8PathBuf, String)> {
        let Presence::Present(found) = self.runtime?.path(path) else { return None };
        let bytes = self.world.start(&found.source, MAX_TEXT.min(self.budget.get())).ok();
        let bytes = bytes.filter(|bytes| self.spend(bytes.len()) && bytes.len() < MAX_TEXT)?;
        Some((found.source, Encoding::decode_with_others(bytes).ok()?.0))
    }

    fn value(&self, resolved: Option<Resolved<'_>>) -> Value {
        match resolved.filter(|of| self.takes_defaults || !of.assumed) {
            Some(of) => Value::Known(of.value.into_owned(), of.from.last().and_then(|at| self.line(*at))),
            None => Value::Unknown,
        }
    }

    /// `depth`: in how many `sh -c` it is.
    pub fn script(&mut self, script: &Script, depth: usize) {
        let exports = script.commands().filter(|of| of.words().next().is_some_and(|word| word.is("export")));
        let exported: BTreeSet<&str> =
            exports.flat_map(|of| of.assignments().map(|set| set.name).chain(of.words().map(Word::raw))).collect();
        let mut stream = Stream::default();
        for command in script.commands().filter(|of| of.blocks().all(|block| block.kind != BlockKind::Substitution)) {
            if command.before() != Separator::Pipe {
                stream = Stream::default();
            }
            let mut targets = Vec::new();
            for redirect in command.redirects().filter(|of| matches!(of.descriptor, None | Some("0" | "1"))) {
                match redirect.operator {
                    "<<" | "<<-" => stream = Stream { document: redirect.document, ..Stream::default() },
                    "<" => stream = Stream { file: Some(redirect.target), ..Stream::default() },
                    ">" | ">|" | ">>" => targets.push((path(redirect.target), redirect.operator == ">>")),
                    _ => {}
                }
            }
            let call = command.invocations().pop().filter(|call| call.container.is_none());
            let (program, args) = call.as_ref().map_or(("", &[][..]), |call| (call.program.as_str(), &call.args[..]));
            match (program, args) {
                ("cat", []) => {}
                ("cat", [file]) => stream = Stream { file: Some(*file), ..Stream::default() },
                ("envsubst", [] | [_]) if stream.filter.is_none() => {
                    stream.filter = Some((command, args.first().copied()));
                }
                ("tee", _) => {
                    let appends = args.iter().any(|word| word.is("-a") || word.is("--append"));
                    targets.extend(args.iter().filter(|of| !of.raw().starts_with('-')).map(|of| (path(*of), appends)));
                }
                ("mv" | "cp", [.., from, to]) => self.rename(&path(*from), path(*to), program == "mv"),
                // `sudo sh -c 'cat > FILE' <<END`, or the whole command in quotes. A container's calls have the latter.
                _ => match call.as_ref().and_then(shell::Invocation::code).filter(|_| depth < 2) {
                    Some(code) => {
                        let inner = shell::read_text(&code.to_text()).0;
                        match only_cat(&inner) {
                            Some(target) => targets = vec![target],
                            None if self.runtime.is_none() => self.script(&inner, depth + 1),
                            None => {}
                        }
                    }
                    None => stream = Stream::default(),
                },
            }
            for (dest, appends) in
                targets.into_iter().filter(|(dest, _)| !dest.starts_with("/dev") || dest.starts_with("/dev/shm"))
            {
                self.write(command, (dest, appends), &stream, &exported);
            }
        }
    }

    /// Follows a file from a temporary place to its own. A backup copy is not followed.
    fn rename(&mut self, from: &Utf8Path, mut to: Utf8PathBuf, moves: bool) {
        if to.extension().is_none() {
            to.push(from.file_name().unwrap_or_default());
        }
        if (moves || !from.iter().any(|part| part == "etc"))
            && let Some(mut written) = self.files.remove(from)
        {
            written.file.dest.clone_from(&to);
            self.files.insert(to, written);
        } else if let Some(replaced) = self.files.get_mut(&to) {
            replaced.is_ambiguous = true;
        }
    }

    fn write(
        &mut self,
        command: Command<'_>,
        (dest, appends): (Utf8PathBuf, bool),
        stream: &Stream<'_>,
        exported: &BTreeSet<&str>,
    ) {
        let block = command.blocks().find(|of| !matches!(of.kind, BlockKind::Group | BlockKind::Subshell));
        let block = block.map(|of| of.span).or(command.is_conditional().then(|| command.span()));
        let at = self.line(command.span());
        let mut written = match self.files.remove(&dest) {
            // In a container, the file that is mounted or copied there stays in use.
            None if appends && self.runtime.is_some() => return,
            None if stream.document.is_none() && stream.filter.is_none() => return,
            Some(written) if appends => written,
            earlier => {
                let template = at.clone().unwrap_or_default().0;
                let file =
                    Generated { owner: self.owner.clone(), dest: dest.clone(), template, ..Generated::default() };
                // What it is appended to is unknown.
                let unknown = Vec::from_iter(appends.then(|| (0..0, "the text before >>".to_owned())));
                let file = Generated { unknown, is_conditional: appends, ..file };
                Written { file, block, is_ambiguous: earlier.is_some() && block.is_some() }
            }
        };
        let (file, is_certain) = (&mut written.file, block.is_none() || block == written.block);
        let before = file.text.len();
        if !is_certain || !self.spend(1) || self.print(stream, exported, file).is_none() {
            file.push_value("the text of >>", Value::Unknown, at.as_ref());
            file.push("\n", at.as_ref());
            written.is_ambiguous |= !appends;
        }
        written.is_ambiguous |= !self.spend(file.text.len() - before) || file.text.len() > MAX_TEXT;
        self.files.insert(dest, written);
    }

    /// Adds the text of a stream, if it is known.
    fn print(&self, stream: &Stream<'_>, exported: &BTreeSet<&str>, file: &mut Generated) -> Option<()> {
        let list = stream.filter.and_then(|(_, list)| list).map(Word::resolve);
        let listed: Option<BTreeSet<&str>> =
            list.as_ref().and_then(Option::as_ref).map(|list| variables(&list.value).map(|(.., name)| name).collect());
        let value_of = |name: &str| {
            let is_listed = listed.as_ref().is_none_or(|names| names.contains(name));
            let Some((command, _)) = stream.filter.filter(|_| is_listed) else { return Value::Kept };
            // Names in lower case are the program's own, as in nginx: no image sets them.
            let is_own = !name.contains(char::is_uppercase);
            match self.exported(command, name, exported) {
                // A computed list has the names of the environment.
                Value::Unknown if is_own && list.is_some() && listed.is_none() => Value::Kept,
                Value::Unknown
                    if is_own && self.runtime.is_some_and(|of| of.variable(name) == runtime::Variable::Unset) =>
                {
                    // It becomes empty. The pass of nginx reports that, and needs the name.
                    Value::Kept
                }
                value => value,
            }
        };
        if let Some(word) = stream.file {
            let (path, text) = self.template(&word.resolve()?.value)?;
            if file.text.is_empty() {
                file.template.clone_from(&path);
            }
            file.substitute(&path, &text, &value_of);
            return Some(());
        }
        for (at, piece) in stream.document?.pieces() {
            let at = self.line(at);
            match piece {
                Piece::Text(text) => file.substitute_line(&text, at.as_ref(), &value_of),
                Piece::Value(name, value) => file.push_value(name, self.value(value), at.as_ref()),
            }
        }
        Some(())
    }

    /// A variable as a program gets it that this command starts.
    fn exported(&self, command: Command<'_>, name: &str, exported: &BTreeSet<&str>) -> Value {
        if let Some(set) = command.assignments().find(|set| set.name == name) {
            return self.value(set.value.resolve());
        }
        // `env` and `sudo` change the environment.
        let Some(word) = command.words().next().filter(|word| word.raw().ends_with("envsubst")) else {
            return Value::Unknown;
        };
        let is_exported = exported.contains(name)
            || matches!(word.definition(name), Definition::Given { .. })
            || self.runtime.is_some_and(|of| of.environment().contains_key(name));
        self.value(word.value_of(Variable { name, operator: "", span: Span::NONE }).filter(|_| is_exported))
    }
}

/// The file that a word names. Unknown variables stay in it, so that equal words are one file.
fn path(word: Word<'_>) -> Utf8PathBuf {
    let text = word.resolve().map_or_else(|| word.raw().replace(['"', '\'', '{', '}'], ""), |of| of.value.into_owned());
    plain(Utf8Path::new(&text))
}

/// The target of a script that is only `cat > FILE`, and whether it appends.
fn only_cat(script: &Script) -> Option<(Utf8PathBuf, bool)> {
    let command = script.commands().next().filter(|of| script.commands().len() == 1 && of.redirects().count() == 1)?;
    let redirect = command.redirects().find(|of| of.operator.starts_with('>'))?;
    command.words().map(Word::raw).eq(["cat"]).then(|| (path(redirect.target), redirect.operator == ">>"))
}
