//! Erlang terms: `advanced.config`, the old `rabbitmq.config` and `enabled_plugins`.
//!
//! [`read`] turns a text into [`Terms`], every part with its span. [`Terms::setting`] finds `{rabbit, [{key, Value}]}` by the names of
//! application and key.
//!
//! The language is what `file:consult/1` of Erlang/OTP 25 reads: terms that end with a dot. Of what is newer, sigils (`~"…"`) are read, but
//! not triple-quoted strings.
//!
//! Limits: a text has less than 4 GiB, and at most [`MAX_DEPTH`] brackets are inside each other, so code that walks the terms may recurse.

mod errors;
mod parser;
mod strings;
#[cfg(test)]
mod tests;
mod tree;
mod words;

pub use crate::readers::json::MAX_DEPTH;
pub use parser::read;
pub use tree::{Kind, Setting, Term, Terms};
