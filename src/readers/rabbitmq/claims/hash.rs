//! Password hashes of definitions: Base64 of 4 bytes of salt and the digest of salt and password (rabbitmq.com/docs/passwords).

use base64::Engine as _;
use base64::engine::{GeneralPurpose, GeneralPurposeConfig};
use sha2::{Digest as _, Sha256, Sha512};

const SALT: usize = 4;

/// RabbitMQ's algorithms, each with the bytes of salt and digest.
pub(super) const ALGORITHMS: [(&str, usize); 3] = [
    ("rabbit_password_hashing_md5", 20),
    ("rabbit_password_hashing_sha256", 36),
    ("rabbit_password_hashing_sha512", 68),
];

/// The bytes of a hash, as Erlang decodes them.
pub(super) fn decode(hash: &str) -> Option<Vec<u8>> {
    let config = GeneralPurposeConfig::new().with_decode_allow_trailing_bits(true);
    GeneralPurpose::new(&base64::alphabet::STANDARD, config).decode(hash.split_whitespace().collect::<String>()).ok()
}

/// Whether this is a hash of the password; `None` unless it is one of SHA-2.
pub(super) fn is_of(hash: &str, password: &str) -> Option<bool> {
    let bytes = decode(hash)?;
    let (salt, digest) = bytes.split_at_checked(SALT)?;
    let salted = [salt, password.as_bytes()].concat();
    match digest.len() {
        32 => Some(Sha256::digest(&salted)[..] == *digest),
        64 => Some(Sha512::digest(&salted)[..] == *digest),
        _ => None,
    }
}

/// The salt of a hash, and its length, which tells the algorithm.
pub(super) fn salt(hash: &str) -> Option<([u8; SALT], usize)> {
    let bytes = decode(hash)?;
    Some((*bytes.first_chunk()?, bytes.len()))
}
