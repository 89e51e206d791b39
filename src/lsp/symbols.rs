//! The outline of a topology.

use camino::Utf8Path;
use gen_lsp_types::{DocumentSymbol, SymbolKind};

use super::files::Files;
use crate::schema::{RefKind, Schema, Shape, Slot, Type};
use crate::source::{Source, SourceMap};
use crate::syntax::{self, Node, Value};

/// The nodes of one file that have a name, as a tree.
#[allow(deprecated)] // a field of the protocol that every symbol still has
pub(super) fn symbols(files: &Files, path: &Utf8Path) -> Option<Vec<DocumentSymbol>> {
    let mut sources = SourceMap::new();
    let source = sources.add(path, &*files.text(path)?).map(|id| sources.get(id))?;
    let (document, _) = syntax::read(source);
    let schema = Schema::builtin();
    let of = |node| symbol(files, source, schema, schema.document(), node);
    Some(document.nodes().filter_map(of).collect())
}

/// The calls are as deep as the schema.
fn symbol(files: &Files, source: &Source, schema: &Schema, parent: &Shape, node: Node<'_>) -> Option<DocumentSymbol> {
    let shape = schema.child(parent, node.name())?;
    // Nodes without a name are settings of the node around them.
    let (first, value) = if node.name() == "use" {
        (shape.prop("name")?, node.prop("name")?.value())
    } else {
        let is_name = |slot: &&Slot| matches!(slot.ty, Type::Name | Type::Ref(_) | Type::Path) || slot.name == "name";
        (shape.args.first().filter(is_name)?, node.arg(0)?)
    };
    let name = Value::as_str(value).filter(|name| !name.is_empty() && !first.may_hold_secret())?;
    let inner = node.children().filter_map(|child| symbol(files, source, schema, shape, child));
    let children: Vec<DocumentSymbol> = inner.collect();
    Some(DocumentSymbol {
        name: name.to_owned(),
        detail: Some(node.name().to_owned()),
        kind: kind(shape),
        tags: None,
        #[allow(deprecated)] // replaced by the tags
        deprecated: None,
        range: files.range(source, node.span()),
        selection_range: files.range(source, value.span()),
        children: (!children.is_empty()).then_some(children),
    })
}

/// The nearest of the kinds that editors have pictures for.
fn kind(shape: &Shape) -> SymbolKind {
    match shape.args.first().and_then(|slot| slot.declares) {
        Some(RefKind::Host) => SymbolKind::Package,
        Some(RefKind::Network) => SymbolKind::Interface,
        Some(RefKind::Secret) => SymbolKind::Key,
        Some(RefKind::Component) => SymbolKind::Module,
        Some(RefKind::Node) => SymbolKind::Object,
        Some(RefKind::Port | RefKind::Vip) => SymbolKind::Event,
        _ if shape.word == "use" => SymbolKind::Module,
        _ => SymbolKind::Property,
    }
}
