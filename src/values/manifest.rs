/// The first bytes of a file that [`is_manifest`] looks at.
pub const MANIFEST_START: usize = 256;

/// Whether a file begins as the `manifest.json` of a build.
#[must_use]
pub fn is_manifest(bytes: &[u8]) -> bool {
    memchr::memmem::find(&bytes[..bytes.len().min(MANIFEST_START)], b"\"generator\": \"hacc").is_some()
}
