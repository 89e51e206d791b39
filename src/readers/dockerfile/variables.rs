//! The variables of `ARG` and `ENV`, and in which stages they are known.

use rustc_hash::FxHashMap;

use super::parser::Parser;
use super::values::Value;
use crate::readers::shell::Script;
use crate::source::Span;

/// How many stages that are based on each other are searched for a variable.
const MAX_STAGES: usize = 32;

/// How long the value of a variable may be, in bytes, to be put into others.
const MAX_LENGTH: usize = 4096;

/// What is known of a variable.
#[derive(Clone, Debug)]
pub(super) enum Known {
    /// It has this value. `assumed` if a build argument can replace it.
    Value { text: String, span: Span, assumed: bool },
    /// The file sets no value. A build argument or the base image may do so.
    Unset,
    /// The file sets a value, but it depends on something else.
    Unknown,
}

/// The variables that one stage sets.
#[derive(Debug, Default)]
pub(super) struct Scope {
    pub env: FxHashMap<String, Known>,
    pub args: FxHashMap<String, Known>,
    /// The stage on which this one is based.
    pub base: Option<usize>,
    /// Whether commands in shell form are for a shell of POSIX.
    pub posix: bool,
}

impl Parser<'_> {
    /// A variable, where the current instruction is.
    pub(super) fn known(&mut self, name: &str) -> Known {
        self.find(name, true)
    }

    /// The same, without build arguments if the running container does not have them.
    fn find(&mut self, name: &str, args: bool) -> Known {
        let current = || {
            std::iter::successors(self.scopes.last(), |scope| scope.base.map(|base| &self.scopes[base]))
                .take(MAX_STAGES)
        };
        // ENV replaces ARG, also if it is in an earlier stage.
        let env = current().find_map(|scope| scope.env.get(name));
        let known = env.or_else(|| args.then(|| current().find_map(|scope| scope.args.get(name))).flatten());
        let length = match known {
            None => return Known::Unset,
            Some(Known::Value { text, .. }) => text.len(),
            Some(_) => 0,
        };
        if length > MAX_LENGTH || length > self.budget {
            return Known::Unknown;
        }
        let known = known.cloned().unwrap_or(Known::Unset);
        self.budget -= length;
        known
    }

    /// Notes a variable of `ENV`.
    pub(super) fn set_env(&mut self, name: &str, value: &Value) {
        let known = Known::of(value);
        if let Some(scope) = self.scopes.last_mut() {
            scope.env.insert(name.to_owned(), known);
        }
    }

    /// Notes a variable of `ARG`. Without a value, it is the one from before the first `FROM`.
    pub(super) fn set_arg(&mut self, name: &str, value: Option<&Value>) {
        let known = match value {
            Some(value) => match Known::of(value) {
                Known::Value { text, span, .. } => Known::Value { text, span, assumed: true },
                other => other,
            },
            None if self.scopes.len() > 1 => self.scopes[0].args.get(name).cloned().unwrap_or(Known::Unset),
            None => Known::Unset,
        };
        if let Some(scope) = self.scopes.last_mut() {
            scope.args.insert(name.to_owned(), known);
        }
    }

    /// Gives a script the variables that it uses.
    pub(super) fn give(&mut self, script: &mut Script, args: bool) {
        let names: Vec<String> = script.variables().into_iter().map(str::to_owned).collect();
        for name in names {
            if let Known::Value { text, span, assumed } = self.find(&name, args) {
                script.give(&name, &text, span, assumed);
            }
        }
    }
}

impl Known {
    fn of(value: &Value) -> Self {
        if value.is_known {
            Self::Value { text: value.text.clone(), span: value.span, assumed: value.assumed }
        } else {
            Self::Unknown
        }
    }
}
