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

/// Whether a program seems to have made a password: `7kq205xWHB3`, but neither `Passw0rd1x` nor `1qaz2WSX3e`. Ten random letters and
/// digits are 59 bits.
#[must_use]
pub fn looks_generated(password: &str) -> bool {
    const WORDS: [&str; 10] = ["admin", "cookie", "iq2w", "pass", "proxy", "qaz", "qwe", "rabbit", "secret", "stat"];
    let letter =
        |c: char| "0o1i3e4a5s7t".split_once(c).filter(|_| c.is_ascii_digit()).and_then(|(_, rest)| rest.chars().next());
    let spelt: String = password.chars().map(|c| letter(c).unwrap_or(c.to_ascii_lowercase())).collect();
    // `ChangeMe12`
    let capitals =
        password.as_bytes().windows(2).filter(|two| two[0].is_ascii_uppercase() && two[1].is_ascii_lowercase());
    password.len() >= 10
        && password.bytes().all(|byte| byte.is_ascii_alphanumeric())
        && password.bytes().skip(1).any(|byte| byte.is_ascii_uppercase())
        && (turns(password) - capitals.count()) * 5 >= password.len() * 2
        && !WORDS.iter().any(|word| spelt.contains(word))
}

/// How often a word switches between small letters, capitals, digits and other characters.
pub(super) fn turns(word: &str) -> usize {
    let kind = |byte: &u8| (byte.is_ascii_lowercase(), byte.is_ascii_uppercase(), byte.is_ascii_digit());
    word.as_bytes().windows(2).filter(|pair| kind(&pair[0]) != kind(&pair[1])).count()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_people_think_of_is_not_random() {
        assert!(looks_generated("7kq205xWHB3") && looks_generated("kt71wzc5pJ938xe"));
        for made_up in [
            "P@ssw0rd123",
            "1q2w3e4r5t",
            "1Q2w3E4r5T",
            "1qaz2WSX3e",
            "Ha_Proxy_1",
            "R4bb1tMQx9",
            "Admin12345",
            "ChangeMe12",
            "LetMeIn123",
            "7kQ2x",
        ] {
            assert!(!looks_generated(made_up), "{made_up}");
        }
    }
}
