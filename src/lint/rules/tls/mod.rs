//! Rules about TLS and certificates.

mod certificate_expired;
mod certificate_lacks_name;
mod certificate_unchecked;
mod certificate_untrusted;
mod tls_file_unusable;
mod tls_incomplete;
mod tls_mismatch;
mod tls_version_old;

pub(super) const RULES: &[super::Rule] = &[
    certificate_expired::RULE,
    certificate_lacks_name::RULE,
    certificate_unchecked::RULE,
    certificate_untrusted::RULE,
    tls_file_unusable::RULE,
    tls_incomplete::RULE,
    tls_mismatch::RULE,
    tls_version_old::RULE,
];
