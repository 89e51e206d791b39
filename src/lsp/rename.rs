//! Gives something another name, at all its places.

use std::collections::BTreeSet;

use camino::Utf8Path;
use gen_lsp_types::{Position, PrepareRenamePlaceholder, PrepareRenameResult};

use super::analysis::Analysis;
use super::edits::{Changes, changes};
use super::files::Files;
use super::names::mention;
use crate::lint::Fix;
use crate::lint::fix::apply;
use crate::redact::Cover;
use crate::schema::{Mention, RefKind, quoted, shown, value};
use crate::source::{SourceMap, Span};
use crate::syntax;
use crate::world::Overlay;

/// The name at a position, if it can be changed: it is declared in the topology.
pub(super) fn prepare(
    files: &Files,
    analysis: &Analysis,
    path: &Utf8Path,
    position: Position,
) -> Option<PrepareRenameResult> {
    let mention = mention(files, analysis, path, position)?;
    let declared =
        |other: &Mention<'_>| other.thing == mention.thing && other.declared.is_some() && !other.span.is_empty();
    analysis.mentions().iter().find(|other| declared(other))?;
    let range = files.range(analysis.source(path)?, mention.span);
    // Only a declared name is shown: some users write a secret in the place of its name.
    Some(PrepareRenamePlaceholder { range, placeholder: mention.thing.name.to_owned() }.into())
}

/// The changes that give the thing at a position another name.
///
/// # Errors
/// Why it cannot have that name, for the person who typed it.
pub(super) fn rename(
    files: &Files,
    analysis: &Analysis,
    path: &Utf8Path,
    position: Position,
    new: &str,
) -> Result<Changes, String> {
    let mention = mention(files, analysis, path, position).ok_or("there is no name of the topology here")?;
    let all = analysis.mentions();
    let same: Vec<&Mention<'_>> = all.iter().filter(|other| other.thing == mention.thing).collect();
    if !same.iter().any(|other| other.declared.is_some()) {
        return Err("this name is not declared in the topology".to_owned());
    }
    if same.iter().any(|other| other.span.is_empty()) {
        return Err(
            "a piece declares this name: change name= of its `use`, and the names that begin with it".to_owned()
        );
    }
    check(new)?;
    if new != mention.thing.name
        && all.iter().any(|other| {
            let thing = other.thing;
            other.declared.is_some()
                && (thing.kind, thing.owner, thing.name) == (mention.thing.kind, mention.thing.owner, new)
        })
    {
        return Err(format!("{} is declared already", shown(new)));
    }
    if mention.thing.kind == RefKind::Secret && analysis.lock.secrets.contains(mention.thing.name) {
        return Err(format!(
            "hacc has generated {} and keeps it under this name: with another name, the next build would generate a new one",
            shown(mention.thing.name)
        ));
    }
    // A place in a part that cannot be read would keep the old name.
    if !analysis.is_kdl() {
        return Err("the topology has errors of syntax: correct them first, so that no place is missed".to_owned());
    }
    let mut edits: Vec<(Span, String)> = Vec::new();
    for other in same {
        let Some((_, source)) = analysis.sources.source_of(other.span) else { continue };
        // A value without quotes may need them with the new name.
        let bare = analysis.sources.text_of(other.value).is_some_and(|raw| !raw.contains('"'));
        let edit = if bare {
            let part = |from, to| source.text().get((from - source.base()) as usize..(to - source.base()) as usize);
            let before = part(other.value.start, other.span.start).unwrap_or("");
            let after = part(other.span.end, other.value.end).unwrap_or("");
            (other.value, quoted(&format!("{before}{new}{after}")))
        } else {
            (other.span, new.to_owned())
        };
        edits.push(edit);
        edits.extend(kept_choices(analysis, other));
        edits.extend(kept_vrids(analysis, other));
    }
    works(files, analysis, &edits)?;
    Ok(changes(files, &analysis.sources, &edits))
}

/// Refuses edits after which the topology has more errors: hacc makes some names itself, and a piece can hold others.
fn works(files: &Files, analysis: &Analysis, edits: &[(Span, String)]) -> Result<(), String> {
    let fix = Fix { title: String::new(), safe: true, edits: edits.to_vec() };
    let mut world = Overlay::over(&files.world);
    for (id, text) in apply(&analysis.sources, &[&fix]).texts {
        world.put(analysis.sources.get(id).path(), text);
    }
    let after = Analysis::of(&world, analysis.target());
    let before: BTreeSet<&str> = analysis.errors().iter().map(|error| error.message.as_str()).collect();
    let new = after.errors().iter().find(|error| !before.contains(error.message.as_str()));
    match new.filter(|_| after.errors().len() > analysis.errors().len()) {
        Some(error) => Err(format!("with this name, {}", Cover::new(&after.sources, &[]).text(&error.message))),
        None => Ok(()),
    }
}

/// Refuses what is no name.
fn check(new: &str) -> Result<(), String> {
    let mut sources = SourceMap::new();
    let id = sources.add("", format!("name {}", quoted(new))).ok_or("the name is too long")?;
    let (document, _) = syntax::read(sources.get(id));
    let value = document.nodes().next().and_then(|node| node.arg(0)).ok_or("this is no name")?;
    value::name(value).map(|_| ()).map_err(|problem| {
        let note = problem.note.map_or_default(|note| format!("; {note}"));
        format!("a name {}: {}{note}", problem.says, problem.label)
    })
}

/// A node that was built keeps its addresses and ports only with `was=`: they are in the lock under its old name.
fn kept_choices(analysis: &Analysis, mention: &Mention<'_>) -> Option<(Span, String)> {
    let node = mention.declared.filter(|_| mention.thing.kind == RefKind::Node)?;
    let mut nodes = analysis.documents().iter().flat_map(syntax::Document::all_nodes);
    let named = nodes.find(|of| of.span() == node).is_some_and(|of| of.prop("was").is_some());
    let name = mention.thing.name;
    let kept = analysis.lock.addresses.keys().any(|key| key.split_once('/').is_some_and(|(_, node)| node == name))
        || analysis.lock.ports.keys().any(|key| key.split('/').next() == Some(name));
    (kept && !named).then(|| (Span::new(mention.value.end, mention.value.end), format!(" was={}", quoted(name))))
}

/// The VRID of a VIP that was built is in the lock under the names of the VIP and its balancer. With another number, members with
/// old and new files would ignore each other.
fn kept_vrids(analysis: &Analysis, mention: &Mention<'_>) -> Vec<(Span, String)> {
    let Some(renamed) = mention.declared else { return Vec::new() };
    let components = analysis.documents().iter().flat_map(syntax::Document::nodes);
    let vips = components.flat_map(|of| of.children().filter(|node| node.name() == "vip").map(move |vip| (of, vip)));
    let written = vips
        .filter(|(of, vip)| [of.span(), vip.span()].contains(&renamed) && vip.prop("vrid").is_none())
        .filter_map(|(of, vip)| {
            let vrid = analysis.lock.vrids.get(&format!("{}/{}", of.arg(0)?.as_str()?, vip.arg(0)?.as_str()?))?;
            let end = vip.args().last()?.span().end;
            Some((Span::new(end, end), format!(" vrid={vrid}")))
        });
    written.collect()
}
