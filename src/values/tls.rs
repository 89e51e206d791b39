//! Files of certificates, and how strictly TLS is used.

use crate::source::{Span, Spanned};

/// Files in PEM, relative to the topology.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TlsFiles {
    /// The certificate for the other side, with the intermediate ones.
    pub certificate: Option<Spanned<String>>,
    /// Its private key; by default in the certificate's file.
    pub key: Option<Spanned<String>>,
    /// Authorities whose certificates are trusted.
    pub authority: Option<Spanned<String>>,
}

/// The secret from which hacc's authority and all its keys follow.
pub const AUTHORITY_SECRET: &str = "hacc-authority";

/// Stands for the certificate of that authority, in the place of a path.
pub const AUTHORITY_FILE: &str = "(issued by hacc)";

/// Around the name of a certificate that hacc issues, in the place of a path.
const ISSUED: [&str; 2] = ["(issued for ", ")"];

/// Around the name of the secret that holds a key, in the place of a path.
const IN_SECRET: [&str; 2] = ["(the secret ", ")"];

/// What stands for a secret in the place of a path.
#[must_use]
pub fn secret_as_path(name: &str) -> String {
    IN_SECRET.join(name)
}

/// The secret that a path stands for.
#[must_use]
pub fn secret_of_path(path: &str) -> Option<&str> {
    path.strip_prefix(IN_SECRET[0])?.strip_suffix(IN_SECRET[1])
}

/// The `server-name=` that accepts every certificate of the authority.
pub const ANY_NAME: &str = "*";

/// Whether a path stands for something that hacc issues.
#[must_use]
pub fn is_issued(path: &str) -> bool {
    path == AUTHORITY_FILE || path.starts_with(ISSUED[0])
}

impl TlsFiles {
    /// A certificate that hacc issues for `holder`, with its key and authority.
    #[must_use]
    pub fn issued(holder: &str, at: Span) -> Self {
        let [certificate, authority] =
            [ISSUED.join(holder), AUTHORITY_FILE.to_owned()].map(|of| Some(Spanned::new(of, at)));
        Self { certificate, key: None, authority }
    }

    /// The DNS name that only this issued certificate has; `None`: it is a file.
    #[must_use]
    pub fn issued_name(&self) -> Option<String> {
        let holder = self.certificate.as_ref()?.value.strip_prefix(ISSUED[0])?.strip_suffix(ISSUED[1])?;
        Some(format!("{holder}.hacc.internal"))
    }

    /// The file of a part. A key that is not written is in the file of its certificate.
    #[must_use]
    pub fn file(&self, part: Part) -> Option<&Spanned<String>> {
        match part {
            Part::Certificate => self.certificate.as_ref(),
            Part::Key => self.key.as_ref().or(self.certificate.as_ref()),
            Part::Authority => self.authority.as_ref(),
        }
    }

    /// Each part that is written.
    pub fn parts(&self) -> impl Iterator<Item = (Part, &Spanned<String>)> {
        let all = [Part::Certificate, Part::Key, Part::Authority];
        all.into_iter().filter_map(|part| Some((part, self.file(part)?)))
    }

    /// These files, and those of `all` for missing ones. A certificate and its key belong together.
    #[must_use]
    pub fn or(&self, all: &Self) -> Self {
        let pair = if self.certificate.is_some() || self.key.is_some() { self } else { all };
        Self {
            certificate: pair.certificate.clone().or_else(|| all.certificate.clone()),
            key: pair.key.clone(),
            authority: self.authority.clone().or_else(|| all.authority.clone()),
        }
    }
}

/// The content that is used of a PEM file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Part {
    /// Certificates, the own one first.
    Certificate,
    /// A private key.
    Key,
    /// Certificates of authorities.
    Authority,
}

impl Part {
    /// The word for it in a topology.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Certificate => "certificate",
            Self::Key => "key",
            Self::Authority => "authority",
        }
    }

    /// The name of its text among the values of secrets, whose own names have no colon.
    #[must_use]
    pub fn name(self, file: &str) -> String {
        format!("{}:{file}", self.word())
    }
}

/// Whether the other side has to show a certificate that an authority of the files signed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verify {
    /// Not requested.
    None,
    /// Optional; an invalid one is refused.
    Optional,
    /// Required.
    Required,
}

impl Verify {
    /// The word for it in a topology and in haproxy.cfg.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Optional => "optional",
            Self::Required => "required",
        }
    }
}

/// A version of TLS.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TlsVersion {
    /// 1.2 (RFC 5246).
    V12,
    /// 1.3 (RFC 8446).
    V13,
}

impl TlsVersion {
    /// The number in a topology.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::V12 => "1.2",
            Self::V13 => "1.3",
        }
    }
}

/// Where a broker finds its certificate, its key and its authorities; the start script gives it copies of them.
pub(crate) const IN_CONTAINER: [(Part, &str, &str); 3] = [
    (Part::Authority, "cacertfile", "/etc/hacc/tls-authority.pem"),
    (Part::Certificate, "certfile", "/etc/hacc/tls.pem"),
    (Part::Key, "keyfile", "/etc/hacc/tls.key"),
];

/// The names of the files with which brokers, and Consul servers, know each other.
pub(crate) const MEMBER_FILES: [(Part, &str); 3] =
    [(Part::Authority, "members-authority.pem"), (Part::Certificate, "members.pem"), (Part::Key, "members.key")];
