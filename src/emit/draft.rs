use std::sync::Arc;

use minijinja::Value;
use serde::Serialize;

use crate::source::Span;

use super::{Apply, Keep, rule};

/// A file before its text is made: the template, its variables, and the settings of the file.
pub(super) struct Draft {
    /// Its path, below the output folder.
    pub path: String,
    /// Name of the template.
    pub template: &'static str,
    /// The variables of the template.
    pub context: Value,
    /// Permission bits.
    pub mode: u32,
    /// Whether the text holds the value of a secret.
    pub secret: bool,
    /// Its owner after it was written.
    pub keep: Keep,
    /// What makes the program use a new version.
    pub apply: Apply,
    /// The node of the topology it comes from.
    pub from: Arc<str>,
    /// The place of that node.
    pub span: Span,
}

impl Draft {
    /// A managed file, mode 0644.
    pub(super) fn new(path: String, template: &'static str, context: &impl Serialize, from: &Provenance) -> Self {
        Self {
            path,
            template,
            context: Value::from(minijinja::value::Serde(context)),
            mode: 0o644,
            secret: false,
            keep: Keep::Managed,
            apply: rule(template).apply,
            from: from.path.clone(),
            span: from.span,
        }
    }

    /// A script, mode 0755.
    pub(super) fn script(mut self) -> Self {
        self.mode = 0o755;
        self
    }

    /// A file that holds a secret, mode 0600.
    pub(super) fn secret(self) -> Self {
        self.secret_if(true)
    }

    /// A file that holds a secret if `holds` is true.
    pub(super) fn secret_if(mut self, holds: bool) -> Self {
        if holds {
            self.mode = 0o600;
            self.secret = true;
        }
        self
    }

    /// A file that is written if there is none, and then belongs to the program that reads it.
    pub(super) fn seeded(mut self) -> Self {
        self.keep = Keep::Seeded;
        self
    }
}

/// The declaration that a file comes from.
pub(super) struct Provenance {
    /// As in the manifest: `rabbitmq/mq/mq3`.
    pub path: Arc<str>,
    /// Its place in the topology.
    pub span: Span,
}
