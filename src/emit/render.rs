use std::collections::BTreeSet;
use std::sync::Arc;

use rustc_hash::FxHashMap;

use crate::diagnostic::Diagnostic;

use super::draft::Draft;
use super::templates::Templates;
use super::{Artifact, Body, Clash, packages, top};

/// Fills the templates of drafts, one after the other.
pub(super) struct Renderer<'a> {
    templates: &'a Templates,
    /// The hosts with packages.
    packaged: &'a BTreeSet<&'a str>,
    /// The last texts of each template that were like no other: the next ones are mostly like one of them.
    bases: FxHashMap<&'static str, Vec<Arc<[u8]>>>,
}

impl<'a> Renderer<'a> {
    pub(super) fn new(templates: &'a Templates, packaged: &'a BTreeSet<&'a str>) -> Self {
        Self { templates, packaged, bases: FxHashMap::default() }
    }

    /// The file of a draft.
    pub(super) fn render(&mut self, draft: Draft) -> Result<Artifact, Diagnostic> {
        let body = self.shared(draft.template, &self.templates.render(draft.template, &draft.context, draft.span)?);
        let path = draft.path;
        let mut artifact = Artifact::new(&path, body, draft.from).map_err(|error| {
            Diagnostic::new("path-refused", format!("`{path}` cannot be a path: {error}"))
                .label(draft.span, "for this node")
                .help("choose another name")
        })?;
        artifact.mode = draft.mode;
        artifact.secret = draft.secret;
        artifact.is_withheld = self.templates.is_private(draft.template);
        if artifact.is_withheld && self.packaged.contains(top(&path)) {
            artifact.mode = packages::private_mode(draft.template, draft.mode, draft.span)?;
        }
        artifact.keep = draft.keep;
        artifact.apply = draft.apply;
        artifact.template = draft.template;
        Ok(artifact)
    }

    fn shared(&mut self, template: &'static str, text: &str) -> Body {
        /// The first member of a cluster has other files than the others.
        const BASES: usize = 3;
        let bases = self.bases.entry(template).or_default();
        let is_near = |body: &Body| bases.len() == BASES || 4 * body.own_size() <= text.len();
        Body::like(bases, text.as_bytes()).filter(is_near).unwrap_or_else(|| {
            if bases.len() == BASES {
                bases.remove(0);
            }
            let base: Arc<[u8]> = text.as_bytes().into();
            bases.push(Arc::clone(&base));
            base.into()
        })
    }
}

pub(super) fn clash(clash: &Clash) -> Diagnostic {
    Diagnostic::new(
        "paths-clash",
        format!(
            "`{}` (from {}) and `{}` (from {}) cannot exist together",
            clash.first, clash.first_from, clash.second, clash.second_from
        ),
    )
    .help("rename one of the nodes")
}
