//! What is known of one cluster, as its files are now.

use std::cell::OnceCell;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::FxHashSet;

use super::targets::Target;
use crate::check::{LintResult, analyse, lint_files};
use crate::diagnostic::Diagnostic;
use crate::redact::{self, Cover};
use crate::report::{self, Item};
use crate::schema::{Mention, RefKind, Schema, Thing, mentions};
use crate::source::{Kind, Source, SourceMap, Span};
use crate::store::LockFile;
use crate::syntax::{self, Cursor, Document, content};
use crate::system::{Lock, System};
use crate::topology;
use crate::world::{World, plain};

/// A cluster.
pub(super) struct Analysis {
    target: Target,
    pub sources: SourceMap,
    /// Of a topology.
    understood: Option<crate::check::Analysis>,
    /// What hacc chose for it at earlier builds.
    pub lock: Lock,
    /// The texts of a topology, as KDL.
    documents: OnceCell<Vec<Document>>,
    /// The pieces that `use` brings in, with their values.
    pieces: OnceCell<Vec<Document>>,
    judged: OnceCell<LintResult>,
}

impl Analysis {
    /// Reads a cluster. Its rules run when the findings are needed.
    pub(super) fn of(world: &dyn World, target: &Target) -> Self {
        let mut sources = SourceMap::new();
        let (mut understood, mut lock, judged) = (None, Lock::default(), OnceCell::new());
        match target {
            Target::Topology(path) => {
                // With the values of its lock, as a build has them.
                let errors = match LockFile::read(world, &mut sources, path) {
                    Ok(file) => {
                        lock = file.lock;
                        Vec::new()
                    }
                    Err(errors) => errors,
                };
                let mut found = analyse(world, path, &lock, &mut sources);
                found.errors.splice(0..0, errors);
                understood = Some(found);
            }
            Target::Piece(path) => {
                let read = topology::read_piece(world, path, &mut sources);
                let hidden = read.topology.iter().flat_map(redact::literals).collect();
                understood =
                    Some(crate::check::Analysis { errors: read.errors, hidden, ..crate::check::Analysis::default() });
            }
            Target::Folder(folder) => {
                let found = lint_files(world, std::slice::from_ref(folder), &mut sources);
                judged.get_or_init(|| found);
            }
        }
        Self {
            target: target.clone(),
            sources,
            understood,
            lock,
            documents: OnceCell::new(),
            pieces: OnceCell::new(),
            judged,
        }
    }

    /// Whether another text at this path could change it.
    pub(super) fn reads(&self, path: &Utf8Path) -> bool {
        match &self.target {
            Target::Folder(folder) => path.starts_with(folder),
            // A file that could not be included may exist now.
            Target::Topology(_) | Target::Piece(_) => {
                self.source(path).is_some()
                    || self.understood.iter().flat_map(|found| &found.errors).any(|error| error.code == "unreadable")
            }
        }
    }

    /// Errors and findings.
    pub(super) fn judged(&self) -> &LintResult {
        self.judged.get_or_init(|| self.understood.as_ref().map_or_default(|found| found.lint(&self.sources)))
    }

    /// Whether the rules have run.
    pub(super) fn is_judged(&self) -> bool {
        self.judged.get().is_some()
    }

    /// What `hacc lint` shows, and what hides secrets in it.
    pub(super) fn items(&self) -> (Vec<Item<'_>>, Cover) {
        let judged = self.judged();
        let items = judged.errors.iter().map(Item::from).chain(judged.findings.likely().map(Item::from)).collect();
        let items = report::distinct(&self.sources, items);
        let places = || items.iter().flat_map(|item| &item.diagnostic.labels).map(|label| label.span).collect();
        let cover =
            if items.is_empty() { Cover::default() } else { Cover::near(&self.sources, &judged.hidden, places()) };
        (items, cover)
    }

    /// Whether all of its texts are KDL.
    pub(super) fn is_kdl(&self) -> bool {
        !self.understood.iter().flat_map(|found| &found.errors).any(|error| error.code == "syntax")
    }

    /// The claims of the valid part of a topology.
    pub(super) fn system(&self) -> Option<&System> {
        Some(&self.understood.as_ref()?.built.as_ref()?.system)
    }

    /// The text at this path.
    pub(super) fn source(&self, path: &Utf8Path) -> Option<&Source> {
        self.sources.iter().map(|(_, source)| source).find(|source| plain(source.path()) == path)
    }

    /// The texts of a topology.
    pub(super) fn documents(&self) -> &[Document] {
        self.documents.get_or_init(|| self.read(Kind::Topology))
    }

    fn read(&self, kind: Kind) -> Vec<Document> {
        let texts = self.sources.iter().map(|(_, source)| source);
        texts.filter(|source| source.kind() == kind).map(|source| syntax::read(source).0).collect()
    }

    /// The language of the piece, if the cursor is in a `use` in the text at this path.
    pub(super) fn piece_language(
        world: &dyn World,
        path: &Utf8Path,
        text: &str,
        cursor: &Cursor<'_>,
    ) -> Option<Schema> {
        let own = || Some((cursor.node, content(text[cursor.whole.clone()].split_whitespace().nth(1)?)));
        let (_, name) = cursor.around.first().copied().or_else(own).filter(|(word, _)| *word == "use")?;
        if cursor.around.is_empty() && cursor.part == syntax::Part::Name {
            return None;
        }
        Schema::of_standard_piece(name).or_else(|| {
            let (text, _) = crate::source::Encoding::decode(world.read(&path.with_file_name(name)).ok()?).ok()?;
            Schema::of_piece_text(name, &text)
        })
    }

    /// Every name in a topology, at each of its places. What a piece declares has an empty place at its `use`.
    pub(super) fn mentions(&self) -> Vec<Mention<'_>> {
        if matches!(self.target, Target::Folder(_)) {
            return Vec::new();
        }
        let mut all = mentions(Schema::builtin(), self.documents().iter().flat_map(Document::nodes));
        all.extend(self.documents().iter().flat_map(Document::all_nodes).flat_map(secrets_in_texts));
        let pieces = self.pieces.get_or_init(|| self.read(Kind::Piece));
        let mut seen = FxHashSet::default();
        let inside = mentions(Schema::builtin(), pieces.iter().flat_map(Document::nodes)).into_iter();
        all.extend(inside.filter_map(|of| self.at_use(of)).filter(|of| seen.insert((of.thing, of.span))));
        all
    }

    /// A name in a piece, at its place in the `use`. `None`: a reference that the piece itself has written.
    fn at_use<'d>(&self, mention: Mention<'d>) -> Option<Mention<'d>> {
        if mention.declared.is_some() {
            let outer = |at: &Span| Some(self.sources.source_of(*at)?.1.used()).filter(|used| used.is_some());
            let used = std::iter::successors(Some(mention.span), outer).last()?;
            let span = Span::new(used.start, used.start);
            return Some(Mention { span, value: span, declared: Some(span), ..mention });
        }
        let value = self.sources.given(mention.value)?;
        let name = mention.thing.name;
        let start = value.start + u32::try_from(self.sources.text_of(value)?.find(name)?).ok()?;
        Some(Mention { span: Span::new(start, start + u32::try_from(name.len()).ok()?), value, ..mention })
    }

    /// The errors of a topology that were found before its rules ran.
    pub(super) fn errors(&self) -> &[Diagnostic] {
        self.understood.as_ref().map_or(&[], |found| &found.errors)
    }

    /// The file of a topology.
    pub(super) fn topology(&self) -> Option<&Utf8PathBuf> {
        match &self.target {
            Target::Topology(path) | Target::Piece(path) => Some(path),
            Target::Folder(_) => None,
        }
    }

    pub(super) const fn target(&self) -> &Target {
        &self.target
    }
}

/// The names in each `${secret:NAME}` of a native text, or of `as=` of an `env`.
fn secrets_in_texts(node: syntax::Node<'_>) -> Vec<Mention<'_>> {
    const OPENING: &str = "${secret:";
    let form = node.prop("as").filter(|_| node.is("env")).map(syntax::Prop::value);
    let mut found = Vec::new();
    for text in node.args().filter(|_| node.is("native")).chain(form) {
        let (raw, value) = (text.raw(), text.span());
        for (at, _) in raw.match_indices(OPENING) {
            let from = at + OPENING.len();
            let Some((name, _)) = raw[from..].split_once('}').filter(|(name, _)| !name.is_empty()) else { continue };
            let (Ok(start), Ok(end)) = (u32::try_from(from), u32::try_from(from + name.len())) else { continue };
            let thing = Thing { kind: RefKind::Secret, owner: "", name };
            let span = Span::new(value.start + start, value.start + end);
            found.push(Mention { thing, within: "", span, value, declared: None });
        }
    }
    found
}
