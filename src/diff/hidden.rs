//! What a comparison must not show, and what it shows instead.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;

use crate::emit::Tree;
use crate::redact::{ClearValues, KnownValues, NOT_SHOWN, named_like_secrets};
use crate::source::Span;
use crate::system::System;

use super::Side;
use super::impact::{Class, Impact};
use super::model::{Aspect, Change, Sort, Subject};

/// What is known of the secrets of both sides.
#[derive(Clone, Debug, Default)]
pub struct Secrecy {
    /// Secrets whose value differs from that of the old side.
    pub changed: BTreeSet<String>,
    /// Whether possible secrets were left out of the side when it was stored: the topology of an output folder.
    pub withheld: bool,
    /// Available values, of both sides.
    pub(crate) known: Arc<KnownValues>,
}

impl Side {
    /// A message about either side, without secrets.
    #[must_use]
    pub fn shown<'t>(&self, text: &'t str) -> Cow<'t, str> {
        self.secrets.known.hide(text)
    }
}

/// Adds which secrets have another value, and removes known values from the changes.
pub(super) fn tell(old: &Side, new: &Side, changes: &mut Vec<Change>) {
    for change in &mut *changes {
        let Change { about, fact, old, new: now, means, .. } = change;
        for said in std::iter::once(about).chain([fact, old, now, means].into_iter().flatten()) {
            if let Cow::Owned(hidden) = new.secrets.known.hide(said) {
                *said = hidden;
            }
        }
    }
    let told: BTreeSet<String> =
        changes.iter().filter(|change| change.fact.is_some()).map(|change| change.about.clone()).collect();
    let places = |side: &Side, name: &str| -> Vec<Span> {
        let secrets = &side.checked.system.secrets;
        secrets.values().find(|secret| secret.name.value == name).map(|secret| secret.span).into_iter().collect()
    };
    for name in &new.secrets.changed {
        // `key:certs/mq.key` is a file of TLS.
        let about =
            name.split_once(':').map_or_else(|| format!("secret {name}"), |(part, file)| format!("{part} {file}"));
        // With another source or length it is another secret, which is reported.
        if told.contains(&about) {
            continue;
        }
        let shown = || Some(NOT_SHOWN.to_owned());
        changes.push(Change {
            sort: Sort::Changed,
            subject: Subject::Secret,
            aspect: Aspect::Secret,
            about,
            members: Vec::new(),
            fact: Some("value".to_owned()),
            old: shown(),
            new: shown(),
            means: None,
            before: places(old, name),
            after: places(new, name),
        });
    }
}

/// Removes known values from the sentences about outages and data.
pub(super) fn redact_impact(side: &Side, impact: &mut Impact<'_>) {
    let causes = impact.effects.iter_mut().filter(|of| of.class >= Class::Rejoin).flat_map(|of| &mut of.because);
    let places = impact.data.iter_mut().map(|of| &mut of.text).chain(causes.map(|cause| &mut cause.why));
    for text in impact.outages.iter_mut().chain(&mut impact.cut_requests).chain(places) {
        if let Cow::Owned(redacted) = side.shown(text) {
            *text = redacted;
        }
    }
}

/// Removes possible secrets from the files of both sides; different ones still differ.
pub(super) fn hide_clear(systems: [&System; 2], old: Tree, new: Tree) -> (Tree, Tree) {
    let Some(mut values) = ClearValues::of(systems.into_iter().flat_map(named_like_secrets).collect()) else {
        return (old, new);
    };
    let mut hide = |tree: Tree, is_new: bool| {
        let mut artifacts = tree.into_artifacts();
        for artifact in &mut artifacts {
            if let Some(text) = values.hide(&artifact.text(), is_new) {
                artifact.body = text.into();
            }
        }
        Tree::new(artifacts).unwrap_or_default()
    };
    let old = hide(old, false);
    (old, hide(new, true))
}
