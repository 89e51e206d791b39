//! HCL, as Consul reads its configuration: text to the same [`Tree`] as [`json`](super::json).
//!
//! Consul reads version 1 of the language (`github.com/hashicorp/hcl` 1.0), which has values but no expressions: no variables, no
//! functions. `ports { http = 8500 }` means the same as `ports = { http = 8500 }`, and a block with a label is an object in an object:
//! `service "web" { … }` has the value at `["service", "web"]`. A text that begins with `{` is JSON, whatever the name of the file is.
//!
//! A repeated name adds up: blocks and lists are joined. Of other values, the last one counts. [`Value::each`](super::json::Value::each)
//! and [`Value::get`](super::json::Value::get) follow this.

mod errors;
mod parser;
mod strings;
#[cfg(test)]
mod tests;

pub use super::json::{Entry, Kind, MAX_DEPTH, Tree, Value};
pub use parser::read;
