//! What stands in the place of a password in a Dockerfile or a source file, but is none.

use std::ops::Range;

/// Whether the text at this place only resembles a password. A wrong "no" refuses a build, or keeps a source file out of git.
pub(super) fn is_stand_in(text: &str, place: &Range<usize>) -> bool {
    let (Some(before), Some(value)) = (text.get(..place.start), text.get(place.clone())) else { return false };
    // A long line can have many places.
    let before =
        before[before.floor_char_boundary(before.len().saturating_sub(256))..].rsplit('\n').next().unwrap_or_default();
    let value = value.trim_matches([' ', '"', '\'', ',']);
    let user = before.rsplit('/').next().unwrap_or_default();
    (value.len() <= 2 && !value.contains(char::is_alphanumeric))
        || is_dummy(value)
        || is_version(value)
        || is_prose(before, value)
        || value.strip_prefix("--").is_some_and(|option| option.chars().all(|c| c.is_ascii_lowercase() || c == '-'))
        || is_file(value)
        || (matches!(user, "user:" | "username:") && matches!(value, "pass" | "password"))
        // The token is in the place of the user.
        || (user.starts_with('$') && value == "x-oauth-basic")
}

/// Django and Rails need some key to prepare their assets: `dummy`, `build-only`.
fn is_dummy(value: &str) -> bool {
    const MARKS: [&str; 9] =
        ["build", "collectstatic", "dummy", "fake", "placeholder", "precompile", "notused", "unset", "unused"];
    const FILLERS: &str = "a assets during for is just key not only password secret the this time token used value";
    let lower = value.to_ascii_lowercase();
    let words = || lower.split(['-', '_', ' ']);
    words().all(|word| MARKS.contains(&word) || FILLERS.split(' ').any(|filler| filler == word))
        && words().any(|word| MARKS.contains(&word))
}

/// The relative path of a key.
fn is_file(value: &str) -> bool {
    let (path, ending) = value.rsplit_once('.').unwrap_or_default();
    matches!(ending, "json" | "key" | "pem") && path.chars().all(|c| c.is_alphanumeric() || "/._-".contains(c))
}

/// Of a package whose name ends like that of a secret: `tiktoken==0.7.0`, `"jsonwebtoken": "^9.0.2"`.
fn is_version(value: &str) -> bool {
    let numbers = value.trim_start_matches(['^', '~', '=', '<', '>']).split('-').next().unwrap_or_default();
    numbers.contains('.') && numbers.bytes().all(|byte| byte.is_ascii_digit() || b".*".contains(&byte))
}

/// A label, a prompt or a message: `"Your password"`, `input("Password: ")`, `echo "Missing password: set it"`.
fn is_prose(before: &str, value: &str) -> bool {
    let is_words = |text: &str| text.chars().all(|c| c.is_alphabetic() || c == ' ');
    let is_label = value == "Password" || (value.contains(' ') && value.to_ascii_lowercase().contains("password"));
    let ends_prompt = before.ends_with(": \"") && before.matches('"').count().is_multiple_of(2);
    let opening = before.strip_suffix(": ").and_then(|before| before.rsplit_once(['"', '\'']));
    let is_message = opening.is_some_and(|(_, words)| is_words(words) && words.trim().contains(' '));
    ends_prompt || (is_words(value) && (is_label || is_message))
}
