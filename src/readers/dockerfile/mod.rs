//! Dockerfiles: text to instructions, every part with its span.
//!
//! [`read`] joins lines, splits instructions and replaces variables as `BuildKit` does (moby/buildkit, `frontend/dockerfile`). Commands in
//! shell form are read as shell scripts, and know the variables of `ENV` and `ARG`. An unknown instruction is reported and kept.
//!
//! Limits: a text has less than 4 GiB. Text that comes from variables is limited to a few times the length of the file: a value that
//! would need more is not known.

mod errors;
mod file;
mod instructions;
mod json;
mod lines;
mod parser;
#[cfg(test)]
mod tests;
mod values;
mod variables;

pub use file::{Copied, Directive, Document, File, Flag, Form, Instruction, Keyword, Pair, Stage};
pub use parser::read;
pub use values::Value;
