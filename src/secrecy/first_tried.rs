//! Passwords that are too well known to be secrets.

/// In lower case, sorted.
const WORDS: [&str; 14] = [
    "123456", "12345678", "admin", "changeme", "default", "guest", "letmein", "pass", "passw0rd", "password", "rabbit",
    "rabbitmq", "root", "secret",
];

/// Whether attackers try this password first, whatever its letters' case.
#[must_use]
pub fn is_tried_first(password: &str) -> bool {
    WORDS.binary_search(&password.to_ascii_lowercase().as_str()).is_ok()
}

/// Whether a program seems to have made a password: `7kq205xWHB3`, but not `Admin12345`. Ten random letters and digits are 59 bits.
#[must_use]
pub fn looks_generated(password: &str) -> bool {
    password.len() >= 10 && turns(password) * 5 >= password.len() * 2
}

/// How often a word switches between small letters, capitals, digits and other characters.
pub(super) fn turns(word: &str) -> usize {
    let kind = |byte: &u8| (byte.is_ascii_lowercase(), byte.is_ascii_uppercase(), byte.is_ascii_digit());
    word.as_bytes().windows(2).filter(|pair| kind(&pair[0]) != kind(&pair[1])).count()
}
