//! Fixes, as actions that the editor offers.

use camino::Utf8Path;
use gen_lsp_types::{CodeAction, CodeActionKind, Diagnostic, Range, WorkspaceEdit};
use serde_json::json;

use super::analysis::Analysis;
use super::client::Client;
use super::diagnostics::shown;
use super::edits::{Changes, between, changes, together};
use super::files::Files;
use super::targets::Target;
use crate::autofix::{Limits, fix_all, fix_files};
use crate::check::lint_files;
use crate::lint::{Confidence, Finding};
use crate::source::{SourceMap, Span};
use crate::world::World;

/// The kind of the action that applies all safe fixes. Editors can run it whenever a file is saved.
pub(super) const FIX_ALL: CodeActionKind = CodeActionKind::Custom(std::borrow::Cow::Borrowed("source.fixAll.hacc"));

/// The actions for a range of a file; `only`: the kinds that the editor asks for.
pub(super) fn actions(
    files: &Files,
    client: &Client,
    analysis: &Analysis,
    path: &Utf8Path,
    range: Range,
    only: Option<&[CodeActionKind]>,
) -> Vec<CodeAction> {
    let wants = |kind: &CodeActionKind| only.is_none_or(|only| only.iter().any(|wanted| includes(wanted, kind)));
    let mut found: Vec<CodeAction> = Vec::new();
    let mut any_safe = false;
    for shown in shown(files, analysis) {
        let errors = shown.item.diagnostic.more.as_ref().map(|more| &more.edits).filter(|edits| !edits.is_empty());
        any_safe |= shown.item.fix.is_some_and(|fix| fix.safe) || errors.is_some();
        let place = shown.diagnostic.range;
        if shown.path != path || place.end < range.start || range.end < place.start || !wants(&CodeActionKind::QuickFix)
        {
            continue;
        }
        let action = match (shown.item.fix, errors) {
            (Some(fix), _) => {
                let title = shown.fix.unwrap_or_default();
                let title = if fix.safe { title } else { format!("{title} (changes how the cluster behaves)") };
                quick_fix(files, client, analysis, shown.diagnostic, &title, fix.safe, &fix.edits)
            }
            (None, Some(edits)) => {
                quick_fix(files, client, analysis, shown.diagnostic, "Write what was probably meant", true, edits)
            }
            (None, None) => continue,
        };
        if !found.contains(&action) {
            found.push(action);
        }
    }
    if any_safe && wants(&FIX_ALL) {
        let action = CodeAction {
            title: "Apply all safe fixes of hacc".to_owned(),
            kind: Some(FIX_ALL),
            ..CodeAction::default()
        };
        found.push(if client.resolves {
            CodeAction { data: Some(json!({ "path": path.as_str() })), ..action }
        } else {
            CodeAction { edit: Some(all_safe(files, client, analysis)), ..action }
        });
    }
    found
}

/// Whether an action of `kind` is one of those that the editor calls `wanted`: `source` includes `source.fixAll`.
fn includes(wanted: &CodeActionKind, kind: &CodeActionKind) -> bool {
    let (wanted, kind) = (wanted.to_string(), kind.to_string());
    wanted.is_empty() || kind.strip_prefix(&wanted).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

fn quick_fix(
    files: &Files,
    client: &Client,
    analysis: &Analysis,
    diagnostic: Diagnostic,
    title: &str,
    safe: bool,
    edits: &[(Span, String)],
) -> CodeAction {
    CodeAction {
        title: title.to_owned(),
        kind: Some(CodeActionKind::QuickFix),
        diagnostics: Some(vec![diagnostic]),
        is_preferred: safe.then_some(true),
        edit: Some(together(files, changes(files, &analysis.sources, edits), client.versions)),
        ..CodeAction::default()
    }
}

/// What `hacc lint --fix` would change in a cluster.
pub(super) fn all_safe(files: &Files, client: &Client, analysis: &Analysis) -> WorkspaceEdit {
    let wanted = |finding: &Finding| finding.confidence >= Confidence::Likely;
    let world = files.world.clone();
    let changed = match analysis.target() {
        Target::Topology(path) => {
            let folder = path.parent().unwrap_or(Utf8Path::new(""));
            let may_edit = |file: &Utf8Path| file == path || file.starts_with(folder);
            let limits = Limits { behaviour: false, wanted: &wanted, may_edit: &may_edit };
            fix_all(world, path, &analysis.lock, limits).map_or_default(|fixed| fixed.files)
        }
        Target::Piece(_) => Vec::new(),
        Target::Folder(folder) => {
            let may_edit = |file: &Utf8Path| file.starts_with(folder);
            let limits = Limits { behaviour: false, wanted: &wanted, may_edit: &may_edit };
            let judge = |world: &dyn World, sources: &mut SourceMap| {
                lint_files(world, std::slice::from_ref(folder), sources).findings.findings
            };
            fix_files(world, &judge, limits).files
        }
    };
    let edits = changed.iter().map(|file| {
        let path = crate::world::plain(&file.path);
        let edits = between(files, &path, &file.before, &file.after);
        (path, edits)
    });
    together(files, edits.collect::<Changes>(), client.versions)
}
