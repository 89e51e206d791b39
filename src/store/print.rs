use rustc_hash::FxHashMap;
use sha2::{Digest, Sha256};

use crate::plan::{Artifact, Body};
use crate::secrets::FingerprintKey;

/// What the manifest knows of a file's bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Print {
    /// SHA-256.
    Plain([u8; 32]),
    /// HMAC-SHA256 under the fingerprint key: the file holds a secret.
    Keyed([u8; 32]),
}

impl Print {
    /// The print of a body without secrets.
    pub(super) fn plain(bytes: &[u8]) -> Self {
        Self::Plain(Sha256::digest(bytes).into())
    }

    /// The print of a body with secrets.
    pub(super) fn keyed(bytes: &[u8], key: &FingerprintKey) -> Self {
        Self::Keyed(key.hmac(bytes))
    }

    /// Whether this is the print of `bytes`. `None`: it is keyed, and the key is not available.
    pub(super) fn fits(self, bytes: &[u8], key: Option<&FingerprintKey>) -> Option<bool> {
        match self {
            Self::Plain(_) => Some(self == Self::plain(bytes)),
            Self::Keyed(_) => key.map(|key| self == Self::keyed(bytes, key)),
        }
    }
}

/// The prints of the last file of each template. Most files are the same on every node, and hashing them is the largest part
/// of a build on a processor without instructions for it.
#[derive(Default)]
pub(super) struct Prints<'a> {
    last: FxHashMap<(&'static str, bool), (&'a Body, Print)>,
}

impl<'a> Prints<'a> {
    /// The print of a file. `None`: it holds a secret, and there is no key.
    pub(super) fn of(&mut self, artifact: &'a Artifact, key: Option<&FingerprintKey>) -> Option<Print> {
        let (kind, body) = ((artifact.template, artifact.secret), &artifact.body);
        if let Some((_, print)) = self.last.get(&kind).filter(|(last, _)| *last == body) {
            return Some(*print);
        }
        let bytes = body.bytes();
        let print = if artifact.secret { Print::keyed(&bytes, key?) } else { Print::plain(&bytes) };
        self.last.insert(kind, (body, print));
        Some(print)
    }
}

/// Bytes from twice as many lower-case hexadecimal digits.
pub(super) fn unhex<const N: usize>(text: &str) -> Option<[u8; N]> {
    /// The value of each digit; 0xff for other bytes. Branches would mostly be mispredicted.
    const VALUES: [u8; 256] = {
        let (mut values, mut value) = ([0xff; 256], 0);
        while value < 16 {
            values[b"0123456789abcdef"[value as usize] as usize] = value;
            value += 1;
        }
        values
    };
    let text = Some(text.as_bytes()).filter(|text| text.len() == 2 * N)?;
    let (mut bytes, mut all) = ([0; N], 0);
    for (byte, pair) in bytes.iter_mut().zip(text.as_chunks::<2>().0) {
        let [high, low] = pair.map(|digit| VALUES[usize::from(digit)]);
        *byte = high << 4 | low;
        all |= high | low;
    }
    (all < 16).then_some(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::digest::hex;

    #[test]
    fn prints_are_those_of_the_standards() {
        let Print::Plain(bytes) = Print::plain(b"abc") else { panic!() };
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
