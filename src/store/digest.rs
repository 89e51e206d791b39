use rustc_hash::FxHashMap;
use sha2::{Digest as _, Sha256};

use crate::emit::{Artifact, Body};
use crate::secrets::FingerprintKey;

/// The hash of a file's content; keyed for a file with secrets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Digest {
    /// SHA-256.
    Plain([u8; 32]),
    /// HMAC-SHA256 under the fingerprint key: the file holds a secret.
    Keyed([u8; 32]),
}

impl Digest {
    /// The digest of a body without secrets.
    pub(super) fn plain(bytes: &[u8]) -> Self {
        Self::Plain(Sha256::digest(bytes).into())
    }

    /// The digest of a body with secrets.
    pub(super) fn keyed(bytes: &[u8], key: &FingerprintKey) -> Self {
        Self::Keyed(key.hmac(bytes))
    }

    /// Whether this is the digest of `bytes`. `None`: it is keyed, and the key is not available.
    pub(super) fn matches(self, bytes: &[u8], key: Option<&FingerprintKey>) -> Option<bool> {
        match self {
            Self::Plain(_) => Some(self == Self::plain(bytes)),
            Self::Keyed(_) => key.map(|key| self == Self::keyed(bytes, key)),
        }
    }
}

/// The digests of the last file of each template. Most files are the same on every node, and hashing them is the largest part
/// of a build on a processor without instructions for it.
#[derive(Default)]
pub(super) struct Digests<'a> {
    last: FxHashMap<(&'static str, bool), (&'a Body, Digest)>,
}

impl<'a> Digests<'a> {
    /// The digest of a file. `None`: it holds a secret, and there is no key.
    pub(super) fn of(&mut self, artifact: &'a Artifact, key: Option<&FingerprintKey>) -> Option<Digest> {
        let (kind, body) = ((artifact.template, artifact.secret), &artifact.body);
        if let Some((_, digest)) = self.last.get(&kind).filter(|(last, _)| *last == body) {
            return Some(*digest);
        }
        let bytes = body.bytes();
        let digest = if artifact.secret { Digest::keyed(&bytes, key?) } else { Digest::plain(&bytes) };
        self.last.insert(kind, (body, digest));
        Some(digest)
    }
}

/// Bytes from twice as many lower-case hexadecimal digits.
pub(super) fn unhex<const N: usize>(text: &str) -> Option<[u8; N]> {
    let value = |digit: u8| match digit {
        b'0'..=b'9' => Some(digit - b'0'),
        b'a'..=b'f' => Some(digit - b'a' + 10),
        _ => None,
    };
    let (pairs, []) = text.as_bytes().as_chunks() else { return None };
    let bytes: Option<Vec<u8>> = pairs.iter().map(|[high, low]| Some(value(*high)? << 4 | value(*low)?)).collect();
    bytes?.try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::digest::hex;

    #[test]
    fn prints_are_those_of_the_standards() {
        let Digest::Plain(bytes) = Digest::plain(b"abc") else { panic!() };
        assert_eq!(hex(&bytes), "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad", "FIPS 180-2, B.1");
        assert_eq!(unhex(&hex(&bytes)), Some(bytes));
        // RFC 4231, case 2: a key shorter than a block is padded with zeros, so zeros at its end change nothing.
        let mut key = [0; 32];
        key[..4].copy_from_slice(b"Jefe");
        assert_eq!(
            FingerprintKey::new(key).fingerprint(b"what do ya want for nothing?"),
            "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843"
        );
    }

    #[test]
    fn what_is_not_64_digits_is_no_print() {
        let good = "0".repeat(64);
        assert!(unhex::<32>(&good).is_some());
        for bad in ["", &good[1..], &format!("{good}0"), &good.replacen('0', "g", 1), &good.replacen('0', "A", 1)] {
            assert_eq!(unhex::<32>(bad), None, "{bad}");
        }
    }
}
