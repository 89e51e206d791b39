//! SHA-256 of lists, and hashes as text. Each part comes after its length, so that `ab`, `c` differs from `a`, `bc`.

use sha2::{Digest as _, Sha256};

/// The hash of these parts.
pub(crate) fn of(parts: impl IntoIterator<Item = impl AsRef<[u8]>>) -> [u8; 32] {
    let mut hash = Sha256::new();
    add(&mut hash, parts);
    hash.finalize().into()
}

/// Adds these parts to a hash.
pub(crate) fn add(hash: &mut Sha256, parts: impl IntoIterator<Item = impl AsRef<[u8]>>) {
    for part in parts {
        let part = part.as_ref();
        hash.update((part.len() as u64).to_le_bytes());
        hash.update(part);
    }
}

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

#[cfg(test)]
mod tests {
    use super::*;

    /// Manifests, fingerprints of findings and names for Kubernetes keep such hashes.
    #[test]
    fn a_length_has_eight_bytes_with_the_lowest_first() {
        assert_eq!(of(["ab", "c"]), *Sha256::digest(b"\x02\0\0\0\0\0\0\0ab\x01\0\0\0\0\0\0\0c"));
    }
}
