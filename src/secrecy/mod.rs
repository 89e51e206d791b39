//! Decides what must never be printed, for reports, comparisons and rules.
//!
//! ```text
//!  cover     what a report may quote of a source text, and repeat in a message
//!  ├─ reader     which values of a text are covered
//!  ├─ fitting    valid nodes of the language           └─ harmless  which texts cannot be secrets
//!  ├─ language   which places may hold a secret
//!  ├─ files      lines of the files of other programs, with file_words
//!  declared  values of a topology that could be read
//!  known     values that are available, found in other texts
//!  names     secrets by the names and forms of values
//!  within    secrets within longer texts
//!  commands  passwords after the options of certain programs
//!  first_tried  passwords that are no secrets
//! ```

mod commands;
mod cover;
mod declared;
mod file_words;
mod files;
mod first_tried;
mod fitting;
mod harmless;
mod known;
mod language;
mod names;
mod reader;
mod within;

pub use commands::passwords_in;
pub use cover::Cover;
pub use declared::{in_commands, in_texts, instead_of_names, literals, named_like_secrets};
pub use first_tried::is_tried_first;
pub use known::KnownValues;
pub use names::{is_secret_itself, may_be_secret, names_secret};
pub use within::{has_password, secrets_within};

pub use crate::syntax::print::HIDDEN as NOT_SHOWN;
