//! Accepts weak passwords that a cluster has already, since its clients would not know new ones, and visible variables.

use std::collections::BTreeSet;

use super::Remarks;
use super::fit::{checked, innermost};
use super::node::laid_out;
use crate::lint::{Category, Level, category};
use crate::readers::folder::{Folder, Tree};
use crate::redact::dockerfile_passwords;
use crate::source::SourceMap;
use crate::syntax;
use crate::system::System;
use crate::system::native::Usage;
use crate::values::Recipe;

const REASON: &str = "imported from the existing cluster: change it after the move";

/// The existing containers show their variables too, and hacc does not know the entry points of their images.
const VISIBLE: &str = "secret-in-inspect";

/// Whether an import accepts the findings of a rule.
pub(super) fn is_accepted(rule: &str) -> bool {
    category(rule) == Some(Category::WeakLogin) || rule == VISIBLE
}

/// The text with an `allow` in each node whose password would stop a build. `folder` has the Dockerfiles that it names.
pub(super) fn allowed(text: String, folder: &Folder, remarks: &mut Remarks) -> String {
    let mut sources = SourceMap::new();
    let (Ok(checked), Some(id)) = (checked(&text), sources.add("topo.kdl", text.as_str())) else { return text };
    let (document, _) = syntax::read(sources.get(id));
    let nodes: Vec<_> = document.all_nodes().collect();
    let mut places = BTreeSet::new();
    let accepted =
        checked.findings.findings.iter().filter(|of| of.level == Level::Error && is_accepted(of.diagnostic.code));
    let (visible, weak): (Vec<_>, Vec<_>) = accepted.partition(|of| of.diagnostic.code == VISIBLE);
    for finding in weak {
        let Some(node) = finding.diagnostic.labels.first().and_then(|label| innermost(&nodes, label.span)) else {
            continue;
        };
        let end = (node.span().end - document.base()) as usize;
        places.insert((end, node.children_span().is_some(), finding.diagnostic.code));
    }
    let places: Vec<_> = places.into_iter().collect();
    let (mut new, mut done) = (String::new(), 0);
    for rules in places.chunk_by(|one, other| one.0 == other.0) {
        let (end, has_block, _) = rules[0];
        new.extend([text[done..end - usize::from(has_block)].trim_end(), if has_block { "\n" } else { " {\n" }]);
        new.extend(rules.iter().map(|(.., rule)| format!("allow \"{rule}\" reason=\"{REASON}\"\n")));
        new.push('}');
        done = end;
    }
    for rule in places.iter().map(|of| of.2).collect::<BTreeSet<_>>() {
        remarks.to_check.push(format!(
            "`allow \"{rule}\"` accepts a weak login of your files: change the login, then remove that line"
        ));
    }
    new += &text[done..];
    let mut recipes = folder.files.iter().filter(|file| matches!(file.tree, Tree::Dockerfile(_)));
    let is_in_image =
        builds_folder(&checked.system) && recipes.any(|file| !dockerfile_passwords(&file.text).is_empty());
    if is_in_image || !visible.is_empty() {
        new.extend(["\nallow \"", VISIBLE, "\" reason=\"as in the existing cluster\"\n"]);
    }
    laid_out(new)
}

fn builds_folder(system: &System) -> bool {
    let mut recipes = system.applications.values().filter_map(|claim| claim.own.recipe.as_ref());
    let mut named = system.natives.values().flatten().flat_map(|native| &native.content.files);
    recipes.any(|recipe| matches!(recipe.value, Recipe::Folder(_))) || named.any(|file| file.usage == Usage::Build)
}
