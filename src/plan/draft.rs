use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use minijinja::Value;
use rustc_hash::FxHashMap;
use serde::Serialize;

use crate::source::Span;

use super::{Apply, Fill, Keep, Stamp, rule};

/// A file before its text is made: the template, its variables, and the settings of the file.
pub(super) struct Draft {
    /// Its path, below the output folder.
    pub path: String,
    /// Name of the template.
    pub template: &'static str,
    /// The variables of the template; `None`: it is [not filled](Fill).
    pub context: Option<Value>,
    /// Its stamp, if the build keeps stamps.
    pub stamp: Option<Stamp>,
    /// The stamp of its template and variables, without its path: files with an equal one have the same text.
    pub of_text: Option<Stamp>,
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
    pub(super) fn new(path: String, template: &'static str, context: &impl Serialize, from: &Provenance<'_>) -> Self {
        let (stamps, is_built) = match from.fill {
            Fill::All => (None, false),
            Fill::New(stamps) => {
                let both = stamps.of(&path, template, context);
                (both, both.is_some_and(|(stamp, _)| stamps.is_built(stamp)))
            }
            Fill::Only(is_wanted) => (None, !is_wanted(&path, template)),
        };
        let (stamp, of_text) = stamps.unzip();
        Self {
            path,
            template,
            context: (!is_built).then(|| from.recent.value(template, of_text, context)),
            stamp,
            of_text,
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
pub(super) struct Provenance<'a> {
    /// As in the manifest: `rabbitmq/mq/mq3`.
    pub path: Arc<str>,
    /// Its place in the topology.
    pub span: Span,
    /// Which of its files get a text.
    pub fill: Fill<'a>,
    /// The variables of the files before.
    pub recent: Recent,
}

/// The last variables of each template, with their stamp: the members of a component have many equal files.
#[derive(Clone, Default)]
pub(super) struct Recent(Rc<RefCell<FxHashMap<&'static str, (Stamp, Value)>>>);

impl Recent {
    /// The variables as the engine needs them.
    fn value(&self, template: &'static str, of_text: Option<Stamp>, context: &impl Serialize) -> Value {
        let mut last = self.0.borrow_mut();
        if let Some((_, value)) = last.get(template).filter(|(stamp, _)| Some(*stamp) == of_text) {
            return value.clone();
        }
        let value = Value::from(minijinja::value::Serde(context));
        last.extend(of_text.map(|stamp| (template, (stamp, value.clone()))));
        value
    }
}
