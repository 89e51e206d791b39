use std::sync::Arc;

use rustc_hash::FxHashMap;

use crate::diagnostic::Diagnostic;

use super::draft::Draft;
use super::templates::Templates;
use super::{Artifact, Clash};

/// Fills the templates of drafts, one after the other.
pub(super) struct Renderer<'a> {
    templates: &'a Templates,
    /// The last text of each template: most are equal for several nodes, and then kept once.
    last: FxHashMap<&'static str, Arc<[u8]>>,
}

impl<'a> Renderer<'a> {
    pub(super) fn new(templates: &'a Templates) -> Self {
        Self { templates, last: FxHashMap::default() }
    }

    /// The file of a draft.
    pub(super) fn render(&mut self, draft: Draft) -> Result<Artifact, Diagnostic> {
        let body = match &draft.context {
            Some(context) => self.shared(draft.template, self.templates.render(draft.template, context, draft.span)?),
            None => Arc::default(),
        };
        let path = draft.path.clone();
        let mut artifact = Artifact::new(draft.path, body, draft.from).map_err(|error| {
            Diagnostic::new("path-refused", format!("`{path}` cannot be a path: {error}"))
                .label(draft.span, "for this node")
                .help("choose another name")
        })?;
        artifact.mode = draft.mode;
        artifact.secret = draft.secret;
        artifact.keep = draft.keep;
        artifact.apply = draft.apply;
        artifact.template = draft.template;
        artifact.stamp = draft.stamp;
        artifact.kept = draft.context.is_none();
        Ok(artifact)
    }

    fn shared(&mut self, template: &'static str, text: String) -> Arc<[u8]> {
        match self.last.get(template) {
            Some(last) if **last == *text.as_bytes() => Arc::clone(last),
            _ => {
                let body: Arc<[u8]> = text.into_bytes().into();
                self.last.insert(template, Arc::clone(&body));
                body
            }
        }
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
