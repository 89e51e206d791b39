//! Detects secrets in plain text, without any knowledge of a syntax. Readers ask it directly; later phases ask
//! [`redact`](crate::redact), which decides what may be printed.

pub mod commands;
pub mod harmless;
pub mod names;
pub mod within;
