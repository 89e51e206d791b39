//! Secrets: from what a topology declares and what was generated before to the values that files need. No value is ever
//! shown.

mod authority;
pub(crate) mod cipher;
mod gossip;
mod kept;
mod key;
mod masked;
mod pem;
mod resolve;
mod tls;
mod values;

pub use authority::{authority_certificate, issued_values};
pub use gossip::{GOSSIP_KEY_BYTES, gossip_key_bytes};
pub use kept::Secrets;
pub use key::FingerprintKey;
pub(crate) use resolve::value_of_bytes;
pub use resolve::{Need, Wanted, resolve};
pub use tls::{certificates, error_pages, tls_values};
pub use values::{SecretValue, SecretValues};
