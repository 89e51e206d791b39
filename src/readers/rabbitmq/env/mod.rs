//! `rabbitmq-env.conf`: variables that RabbitMQ takes from a shell script: `NODENAME=rabbit@mq1`.
//!
//! [`read`] finds the assignments and does not run anything. Other commands are legal; [`Env::commands`] has their places. A variable that
//! the environment of RabbitMQ already has is not changed by this file.

mod errors;
mod parser;
#[cfg(test)]
mod tests;
mod words;

use std::borrow::Cow;
use std::sync::Arc;

pub use parser::read;

use crate::source::{Span, Spanned};

/// A `rabbitmq-env.conf` that was read.
pub struct Env {
    text: Arc<str>,
    base: u32,
    variables: Vec<VariableData>,
    /// Other commands than assignments: start and end.
    commands: Vec<(u32, u32)>,
    comments: Vec<(u32, u32)>,
    complete: bool,
}

/// Offsets are local to the text.
#[derive(Clone, Copy, Debug)]
struct VariableData {
    name: (u32, u32),
    /// With its quotes.
    value: (u32, u32),
    expands: bool,
}

/// One assignment: a handle, cheap to copy.
#[derive(Clone, Copy)]
pub struct Variable<'a> {
    env: &'a Env,
    data: &'a VariableData,
}

impl Env {
    /// The assignments in order.
    pub fn variables(&self) -> impl DoubleEndedIterator<Item = Variable<'_>> + ExactSizeIterator {
        self.variables.iter().map(|data| Variable { env: self, data })
    }

    /// The assignment that counts for a variable, with or without `RABBITMQ_` before its name. In the file too, both are allowed; the one
    /// with the prefix is stronger.
    #[must_use]
    pub fn get(&self, name: &str) -> Option<Variable<'_>> {
        let name = name.strip_prefix("RABBITMQ_").unwrap_or(name);
        let short = || self.variables().rfind(|variable| variable.name().value == name);
        self.variables().rfind(|variable| variable.name().value.strip_prefix("RABBITMQ_") == Some(name)).or_else(short)
    }

    /// Where there are other commands. They may change variables, or decide whether an assignment takes place.
    pub fn commands(&self) -> impl ExactSizeIterator<Item = Span> {
        self.commands.iter().map(|part| self.span(*part))
    }

    /// The comments in order, from `#` to the end of the line.
    pub fn comments(&self) -> impl ExactSizeIterator<Item = Span> {
        self.comments.iter().map(|part| self.span(*part))
    }

    /// Whether the text has no error. If it has one, variables may be missing, so nothing follows from an absence.
    #[must_use]
    pub const fn is_complete(&self) -> bool {
        self.complete
    }

    /// Exactly the text that was read.
    #[must_use]
    pub fn print(&self) -> &str {
        &self.text
    }

    fn span(&self, (start, end): (u32, u32)) -> Span {
        Span::new(self.base + start, self.base + end)
    }

    fn piece(&self, (start, end): (u32, u32)) -> &str {
        self.text.get(start as usize..end as usize).unwrap_or("")
    }
}

impl std::fmt::Debug for Env {
    /// Without the values, which may be secrets.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_list().entries(self.variables()).finish()
    }
}

impl<'a> Variable<'a> {
    /// The name as it is written.
    #[must_use]
    pub fn name(self) -> Spanned<&'a str> {
        Spanned::new(self.env.piece(self.data.name), self.env.span(self.data.name))
    }

    /// The value without quotes. What the shell replaces is kept as written: see [`expands`](Self::expands).
    #[must_use]
    pub fn value(self) -> Spanned<Cow<'a, str>> {
        Spanned::new(words::unquote(self.env.piece(self.data.value)), self.env.span(self.data.value))
    }

    /// Whether the shell replaces a part of the value: `$HOSTNAME`, `$(hostname)`.
    #[must_use]
    pub const fn expands(self) -> bool {
        self.data.expands
    }
}

impl std::fmt::Debug for Variable<'_> {
    /// Without the value, which may be a secret.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} at {:?}", self.name().value, self.value().span)
    }
}
