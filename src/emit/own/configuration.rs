//! The files that a running service reads again: the variables of `configure`, and its certificates.

use serde::Serialize;

use crate::commands::SECRETS_FILE;
use crate::emit::Emitter;
use crate::emit::compose::Variable;
use crate::emit::draft::Draft;
use crate::system::{Configure, Id, OwnClaim, Unit};

use super::Environment;

/// The variables of `refresh`.
#[derive(Serialize)]
struct Refresh {
    secrets: &'static str,
    /// With `|` between them.
    names: String,
}

impl Emitter<'_> {
    /// These files of one node; `variables` are those of `configure`.
    pub(super) fn reloaded_files(&self, own: &OwnClaim, unit: Id<Unit>, variables: Vec<Variable>) -> Vec<Draft> {
        let Some(operations) = self.system.operations.get(&self.system.units[unit].component) else {
            return Vec::new();
        };
        let (from, folder, reloads) = (self.from(unit), self.folder(unit), own.hooks.configure.is_some());
        let mut drafts = Vec::new();
        if reloads {
            let path = format!("{folder}/{}", Configure::FILE);
            drafts.push(Draft::new(path, "service/configuration", &Environment { variables }, &from).secret());
        }
        let names = Vec::from_iter(own.live_variables()).join("|");
        if !names.is_empty() {
            let context = Refresh { secrets: SECRETS_FILE, names };
            drafts.push(Draft::new(format!("{folder}/refresh"), "service/refresh", &context, &from).script());
        }
        if let Some(tls) = &operations.tls {
            let template = if reloads { "service/tls.pem" } else { "application/private" };
            drafts.extend(tls.files.parts().filter_map(|(part, _)| {
                self.pem(format!("{folder}/tls/{}.pem", part.word()), template, &tls.files, &[part], &from)
            }));
        }
        drafts
    }
}
