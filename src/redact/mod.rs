//! Decides what must never be printed, for reports, comparisons and rules.
//!
//! ```text
//!  cover     what a report may quote of a source text, and repeat in a message
//!  ├─ reader     which values of a text are covered; `mistaken` guesses that for invalid nodes
//!  ├─ fitting    valid nodes of the language
//!  ├─ language   which places may hold a secret
//!  ├─ files      lines of the files of other programs, with file_words and headers
//!  written   whether a value has a password
//!  privacy   whether a file of the user is private; `any_text` finds its passwords, and `dockerfile` what its image would show
//!  stand_in  what only resembles a password in these files
//!  native    passwords in native texts, by their words; `keys` finds them in parsed Compose and Consul
//!  declared  values of a topology that could be read
//!  known     values that are available, found in other texts
//!  stored    commands as an output folder keeps them
//!  emitted, edited  files of hacc in a comparison, as written and after an edit
//!  statements   lines of other programs that an import lists
//!  first_tried  passwords that are no secrets
//! ```

mod any_text;
mod cover;
mod declared;
mod dockerfile;
mod edited;
mod emitted;
mod file_words;
mod files;
mod first_tried;
mod fitting;
mod headers;
mod keys;
mod known;
mod language;
mod native;
mod privacy;
mod reader;
mod stand_in;
mod statements;
mod stored;
mod written;

pub use crate::secret_scan::commands::{passwords_in, passwords_in_request};
pub use crate::secret_scan::names::{
    has_unnamed_secret, is_secret_itself, is_secret_setting, may_be_secret, names_secret,
};
pub use crate::secret_scan::within::{has_password, secrets_within};
pub use cover::Cover;
pub use declared::{
    check_requests, hides_value, in_commands, in_definitions, in_texts, instead_of_names, is_password, literals,
    metrics_requests, named_like_secrets, repeated, vrrp_scripts,
};
pub use dockerfile::dockerfile_passwords;
pub use edited::edited;
pub use emitted::{ANOTHER, ClearValues, by_name};
pub use file_words::random_words;
pub use first_tried::{is_tried_first, looks_generated};
pub use keys::{KeyPassword, passwords_in_keys};
pub use known::KnownValues;
pub use native::{SecretBlock, has_native_password, is_secret_name, native_passwords, without_native_passwords};
pub use privacy::{Privacy, Protection, file_has_password, looks_secret, privacy};
pub use statements::{covered, secrets_in, without_passwords, without_secrets};
pub use stored::{WITHHELD, had_private_key, has_or_had_password, is_withheld, may_stand_for, redacted_commands};
pub use written::{form_has_password, forms, has_plain_password};

pub use crate::syntax::print::HIDDEN as NOT_SHOWN;
