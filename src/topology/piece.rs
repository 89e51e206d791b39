//! `use PIECE name=NAME …`: a file of a topology with the values of one `use` in it.
//!
//! A piece is read like an included file. Its text is copied with the values in the place of `{{name}}` and `{{PARAMETER}}`; lines stay
//! where they are. So every later phase sees nothing but nodes with places.

use std::collections::BTreeSet;

use crate::diagnostic::Diagnostic;
use crate::pieces;
use crate::schema::{self, Block, Schema};
use crate::source::{SourceMap, Span};
use crate::suggest::closest;
use crate::syntax::{Document, Node, Prop, Value};

mod directives;
mod expression;
mod fill;
mod hosts;
mod mistakes;
mod scope;

pub(super) use directives::DIRECTIVES;
use directives::expression_of;
pub use expression::condition_holds;
pub(super) use expression::condition_mistake;
pub(super) use fill::{BUDGET, Filled};
pub(super) use hosts::HostOrders;

/// The rule that reports a `warn`.
pub(super) const RULE: &str = "piece-setting-unusable";

/// The rule that reports a `demand`.
pub(super) const CHOICE: &str = "choice-needed";

/// The word in double braces for the folder of the piece, relative to that of the topology.
const FOLDER: &str = "piece-folder";

/// Whether a `use` names a file, and not a piece of hacc.
pub(super) fn is_file(name: &str) -> bool {
    name.contains(['/', '.'])
}

/// Moves what is said about a value that a piece took from its `use` to the `use`, and says it once.
pub fn at_their_use(found: Vec<Diagnostic>, sources: &SourceMap) -> Vec<Diagnostic> {
    let mut before = BTreeSet::new();
    let moved = found.into_iter().filter_map(|mut diagnostic| {
        let mut is_moved = false;
        if let Some(used) = use_of_builtin(&diagnostic, sources).filter(|_| diagnostic.code == "missing-host") {
            let moved = Diagnostic::new(diagnostic.code, "this `use` has no host to run on").label(used, "needs `on`");
            (diagnostic, is_moved) =
                (moved.help("name the host of each server in the `use`: { on \"a\" \"b\" \"c\"; }"), true);
        }
        for label in &mut diagnostic.labels {
            if let Some(from) = sources.given(label.span) {
                (label.span, is_moved) = (from, true);
            }
        }
        let first = diagnostic.labels.first().map(|label| label.span);
        (!is_moved || before.insert((diagnostic.message.clone(), first))).then_some(diagnostic)
    });
    moved.collect()
}

/// The `use` of the piece of hacc in which a report has its place. Its user cannot edit that text.
fn use_of_builtin(diagnostic: &Diagnostic, sources: &SourceMap) -> Option<Span> {
    let (_, source) = sources.source_of(diagnostic.labels.first()?.span)?;
    Some(source.used()).filter(|used| used.is_some() && source.path().starts_with(pieces::SOURCE))
}

/// The report on a piece that does not exist.
pub(super) fn unknown(written: Value<'_>, name: &str) -> Diagnostic {
    let names: Vec<String> = pieces::all().map(|(name, _)| format!("`{name}`")).collect();
    let near = closest(name, pieces::all().map(|(name, _)| name));
    Diagnostic::new("unknown-piece", format!("hacc has no piece {}", schema::shown(name)))
        .label(written.span(), "not a piece of hacc")
        .help(match near {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("its pieces are {}; for one of your own, write the path of its file", names.join(", ")),
        })
}

/// A piece and what its `use` can hold.
pub(super) struct Piece<'d> {
    document: &'d Document,
    declared: Block<'d>,
}

impl<'d> Piece<'d> {
    /// Reads the declaration of a piece; `None`: the file has none.
    pub fn of(document: &'d Document) -> Option<Self> {
        Some(Self { document, declared: Block::of_piece(document)? })
    }

    /// Everything that is wrong with a `use` of this piece, which calls it `name`.
    pub fn check(&self, name: &str, node: Node<'_>) -> Vec<Diagnostic> {
        let mut found = schema::check(&Schema::of_piece(name, &self.declared), [node], None);
        // `hacc explain` knows the parameters by the name of the piece.
        for topic in found.iter_mut().filter_map(|of| of.more.as_mut()?.topic.as_mut()) {
            *topic = String::from(if is_file(name) { "use" } else { name });
        }
        mistakes::of_block(&self.declared, node, &mut found);
        if found.is_empty() {
            found.extend(mistakes::of_lists(self.document, &self.declared, node));
        }
        found
    }

    fn names(&self) -> Vec<&str> {
        let parameters = self.declared.parameters.iter().map(|parameter| parameter.name);
        parameters.chain(self.declared.blocks.iter().map(|block| block.variable)).chain(["name", FOLDER]).collect()
    }

    /// What is wrong with its directives and expressions, whatever the `use` is.
    pub fn mistakes(&self) -> Vec<Diagnostic> {
        directives::check(self.document, &self.names())
    }

    /// The words in double braces that are probably parameters or variables, misspelt, in a copy of its text.
    pub fn misspelt(&self, filled: &Document) -> Vec<Diagnostic> {
        let local = directives::body(self.document).filter(|node| node.is("let") || node.is("each"));
        let mut names = self.names();
        names.extend(local.filter_map(|node| node.arg(0)?.as_str()));
        mistakes::misspelt(filled, &names)
    }

    /// The text of the piece with the values of this `use`, or the mistakes of the piece, with places in its own text.
    pub fn filled(
        &self,
        node: Node<'_>,
        folder: &str,
        orders: &mut HostOrders,
        spent: &mut usize,
    ) -> Result<Filled, Vec<Diagnostic>> {
        let mistakes = self.mistakes();
        if !mistakes.is_empty() {
            return Err(mistakes);
        }
        let mut scope = scope::Scope::of(&self.declared, node);
        let name = node.prop("name").map(Prop::value);
        scope.set("name", name.map(scope::converted).into(), name.map(Value::span));
        scope.set(FOLDER, folder.into(), None);
        for parameter in self.declared.parameters.iter().filter(|parameter| parameter.stable) {
            match orders.arrange(node, parameter) {
                Ok(order) => scope.reorder(parameter.name, &order),
                Err(refusal) => return Ok(Filled { refusals: vec![*refusal], ..Filled::default() }),
            }
        }
        fill::fill(self.document, node, scope, spent).map_err(|mistake| vec![*mistake])
    }
}
