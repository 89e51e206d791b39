//! What `use` brings in.

use std::collections::BTreeMap;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::FxHashMap;

use crate::diagnostic::Diagnostic;
use crate::schema::shown;
use crate::source::{Kind, SourceMap, Span};
use crate::syntax::{self, Document, Node};
use crate::system::{Allow, Scope};
use crate::world::{World, plain};

use super::super::piece::{self, Piece};
use super::{Files, Unread, Wanted, text};

impl Files {
    /// Reads a piece of topology with the values of the `use` that names it; returns its includes, the last one first.
    pub(super) fn bring_in(
        &mut self,
        world: &dyn World,
        next: &Wanted,
        sources: &mut SourceMap,
        found: &mut Vec<Diagnostic>,
    ) -> Vec<Wanted> {
        let from = &self.texts[next.from];
        let Some(node) = from.document.node(next.node) else { return Vec::new() };
        let Some((written, name)) = node.arg(0).and_then(|written| Some((written, written.as_str()?))) else {
            return Vec::new();
        };
        let read = match crate::pieces::named(name) {
            Some(text) => Ok(text.to_owned()),
            None if piece::is_file(name) => text(world, &next.path),
            None => {
                found.push(piece::unknown(written, name));
                return Vec::new();
            }
        };
        let text = match read {
            Ok(text) => text,
            Err(Unread { why, help }) => {
                let diagnostic = Diagnostic::new("unreadable", format!("cannot use {}: {why}", next.path));
                let hint = "the path is relative to the file that uses it".to_owned();
                found.push(diagnostic.label(next.span, "not readable").maybe_help(help).maybe_help(Some(hint)));
                return Vec::new();
            }
        };
        let mut above = Some(next.from);
        while let Some(at) = above {
            if self.texts[at].path == next.path {
                found.push(self.again(next, at));
                return Vec::new();
            }
            above = self.texts[at].included.map(|(file, _)| file);
        }
        let mut scratch = SourceMap::new();
        let Some(id) = scratch.add(next.path.clone(), text.as_str()) else { return Vec::new() };
        let (document, problems) = syntax::read(scratch.get(id));
        let piece = Piece::of(&document);
        let (text, given) = match &piece {
            // Its own errors are reported at their places.
            _ if !problems.is_empty() => (text, Vec::new()),
            Some(piece) => {
                let mut wrong = piece.check(name, node);
                wrong.extend(same_name(&mut self.names, next, node));
                if !wrong.is_empty() {
                    found.extend(wrong);
                    return Vec::new();
                }
                let folder = self.folder(name, &next.path);
                match piece.filled(node, &folder, &mut self.orders, &mut self.spent) {
                    Ok(filled) if filled.refusals.is_empty() => {
                        self.findings.extend(filled.findings);
                        (filled.text, filled.given)
                    }
                    other => {
                        found.extend(other.map_or_else(|of| in_piece(of, &document, next, sources), |of| of.refusals));
                        return Vec::new();
                    }
                }
            }
            None => {
                found.push(
                    Diagnostic::new("not-a-piece", format!("{} is not a piece of topology", next.path))
                        .label(next.span, "has no `piece` node")
                        .help("write piece \"what it is\" at its top, or `include` instead of `use`"),
                );
                return Vec::new();
            }
        };
        let (index, first) = (self.texts.len(), sources.iter().count());
        let wanted =
            self.add(world, (next.path.clone(), Kind::Piece), text, Some((next.from, next.span)), sources, found);
        let added = sources.iter().nth(first).map(|(id, source)| (id, source.base()));
        if let Some((id, base)) = added {
            let at = |local: usize| u32::try_from(local).map_or(u32::MAX, |local| base.saturating_add(local));
            let given = given.into_iter().map(|(place, from)| (Span::new(at(place.start), at(place.end)), from));
            sources.set_used(id, next.span, given.collect());
        }
        // Without its values, the nodes of a broken text would only cause further errors.
        if self.texts.len() > index && problems.is_empty() {
            self.targets.insert((next.from, next.node), index);
            found.extend(piece.iter().flat_map(|piece| piece.misspelt(&self.texts[index].document)));
        }
        wanted
    }

    /// The folder of the piece at `path`, as `files` and `build=` need it: relative to the folder of the topology.
    fn folder(&self, name: &str, path: &Utf8Path) -> String {
        if !piece::is_file(name) {
            return crate::pieces::FOLDER.to_owned();
        }
        let [base, folder] = [self.texts[0].path.as_path(), path].map(|file| plain(file).with_file_name(""));
        if Utf8Path::new(name).is_absolute() || folder.is_absolute() != base.is_absolute() {
            return folder.as_str().trim_end_matches('/').to_owned();
        }
        let common = base.iter().zip(folder.iter()).take_while(|(a, b)| a == b).count();
        let parts: Vec<&str> = base.iter().skip(common).map(|_| "..").chain(folder.iter().skip(common)).collect();
        if parts.is_empty() { ".".to_owned() } else { parts.join("/") }
    }

    /// An `allow` in a `use` applies to everything that it brings in.
    pub fn widen(&self, allows: &mut Vec<Allow>) {
        // A `warn` points at the `use` itself.
        let mut kept = Vec::new();
        let mut inside: FxHashMap<Span, Vec<&mut Allow>> = FxHashMap::default();
        for allow in allows.iter_mut() {
            if let Scope::Node(span) = allow.scope {
                inside.entry(span).or_default().push(allow);
            }
        }
        if inside.is_empty() {
            return;
        }
        for ((file, node), target) in &self.targets {
            let Some(node) = self.texts[*file].document.node(*node).filter(|node| node.name() == "use") else {
                continue;
            };
            let Some(allows) = inside.get_mut(&node.span()) else { continue };
            let first = &self.texts[*target];
            let after = self.texts[*target + 1..].iter().take_while(|text| text.depth > first.depth);
            let all = after.fold(first.document.span(), |all, text| all.to(text.document.span()));
            for allow in allows {
                kept.extend(
                    [piece::RULE, piece::CHOICE].contains(&allow.rule.value.as_str()).then(|| (**allow).clone()),
                );
                allow.scope = Scope::File(all);
            }
        }
        allows.extend(kept);
    }
}

/// Adds the unfilled text of a piece to the sources, and moves its mistakes there.
fn in_piece(mut found: Vec<Diagnostic>, piece: &Document, next: &Wanted, sources: &mut SourceMap) -> Vec<Diagnostic> {
    let added = sources.add_as(Kind::Piece, next.path.clone(), piece.text().to_owned());
    let base = added.map(|id| {
        sources.set_used(id, next.span, Vec::new());
        sources.get(id).base()
    });
    for label in found.iter_mut().flat_map(|of| &mut of.labels) {
        let (start, end) = (label.span.start - piece.base(), label.span.end - piece.base());
        label.span = base.map_or(next.span, |base| Span::new(base + start, base + end));
    }
    found
}

/// The report on a piece that has this name already: every name in it would be declared twice.
fn same_name(names: &mut BTreeMap<(Utf8PathBuf, String), Span>, next: &Wanted, node: Node<'_>) -> Option<Diagnostic> {
    let name = node.prop("name")?.value();
    let before = *names.entry((next.path.clone(), name.as_str()?.to_owned())).or_insert(name.span());
    (before != name.span()).then(|| {
        Diagnostic::new(
            "duplicate-name",
            format!("two `use` have the name {}", shown(name.as_str().unwrap_or_default())),
        )
        .label(name.span(), "again")
        .label(before, "first here")
        .note("the names of all components, nodes and secrets of a piece begin with it")
        .help("give one of them another name")
    })
}
