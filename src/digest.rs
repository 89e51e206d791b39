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
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits.map(|digit| char::from(b"0123456789abcdef"[usize::from(digit)])).collect()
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
