//! Whether a written value has a password.
//!
//! A yes stops a build, so it needs more than a doubt. [`hides_value`](super::hides_value) adds the doubts.

use crate::secret_scan::commands::passwords_in;
use crate::secret_scan::harmless::is_number;
use crate::secret_scan::names::{has_unnamed_secret, is_secret_itself, names_secret};
use crate::secret_scan::within::has_password;
use crate::system::Told;

/// What hacc fills in within `own=` and `as=`.
const PLACEHOLDERS: [&str; 7] =
    ["{name}", "{address}", "{number}", "{port}", Told::ADDRESSES, Told::LISTEN, Told::AUTHORITY];

/// Whether the value of a variable or key has a password in plain text. A command has an empty name.
#[must_use]
pub fn has_plain_password(name: &str, value: &str) -> bool {
    (names_secret(name) && is_secret_itself(value))
        || (has_unnamed_secret(name, value) && !only_resembles_login(value))
        || has_password(value)
        || super::had_private_key(value)
        || passwords_in(value).into_iter().any(|place| is_written_out(&value[place]))
}

/// The same for the text of `own=` or `as=`. What hacc fills in is no password.
#[must_use]
pub fn form_has_password(name: &str, form: &str) -> bool {
    let filled = |word: &str| PLACEHOLDERS.into_iter().fold(form.to_owned(), |text, mark| text.replace(mark, word));
    filled("").contains(char::is_alphanumeric) && has_plain_password(name, &filled("0"))
}

/// The texts from which hacc makes the value of a variable. A separator of signs alone holds no password.
pub fn forms(told: &Told) -> impl Iterator<Item = &str> + Clone {
    let (form, separator) = match told {
        Told::Own(form) => (form.as_str(), ""),
        Told::To { form, separator, .. } => (form.as_str(), separator.as_str()),
    };
    std::iter::once(form).chain(separator.contains(char::is_alphanumeric).then_some(separator))
}

/// A path, an address with a port, or JSON whose `"encrypt"` is a switch and no key in base64.
fn only_resembles_login(value: &str) -> bool {
    value.starts_with('/')
        || value.rsplit_once(':').is_some_and(|(_, port)| is_number(port))
        || (value.contains("\"encrypt\"") && !value.contains("=\""))
}

/// Whether the text in the place of a password is one: no variable, and no port in a list such as `1@a:9093,2@b:9093`.
pub(super) fn is_written_out(text: &str) -> bool {
    is_secret_itself(text)
        && !text.split([' ', '"', '\'']).any(|word| word.starts_with('$'))
        && !text.split_once([',', ';']).is_some_and(|(port, _)| is_number(port))
}
