//! Secrets: from what a topology declares and what was generated before to the values that files need. No value is ever
//! shown.

mod gossip;
mod kept;
mod key;
mod masked;
mod pem;
mod resolve;
mod tls;
mod values;

pub use gossip::{GOSSIP_KEY_BYTES, gossip_key_bytes};
pub use kept::Secrets;
pub use key::FingerprintKey;
pub use resolve::{Need, Wanted, resolve};
pub use tls::{certificate_names, error_pages, tls_values};
pub use values::{SecretValue, SecretValues};

/// Lower-case hexadecimal.
pub(crate) fn hex(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len() * 2);
    push_hex(&mut text, bytes);
    text
}

/// The same at the end of a text.
pub(crate) fn push_hex(text: &mut String, bytes: &[u8]) {
    const DIGITS: &[u8; 16] = b"0123456789abcdef";
    let mut digits = [[0; 2]; 32];
    for part in bytes.chunks(digits.len()) {
        for (pair, byte) in digits.iter_mut().zip(part) {
            *pair = [DIGITS[usize::from(byte >> 4)], DIGITS[usize::from(byte & 15)]];
        }
        text.push_str(std::str::from_utf8(digits[..part.len()].as_flattened()).unwrap_or_default());
    }
}
