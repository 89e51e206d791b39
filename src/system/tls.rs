use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use crate::diagnostic::Diagnostic;
use crate::source::{Span, Spanned};
use crate::values::x509::Certificate;
use crate::values::{Part, TlsFiles, TlsVersion, Verify};

use super::{Component, Fact, Id, ListenClaim, System};

/// How a broker, a service or a proxy uses TLS.
#[derive(Clone, Debug)]
pub struct TlsClaim {
    /// Its certificate and key, and the authorities that it trusts.
    pub files: TlsFiles,
    /// Whether the other side has to show a certificate.
    pub verify: Fact<Verify>,
    /// The oldest version that it accepts.
    pub minimum: Fact<TlsVersion>,
    /// Whether the nodes use TLS between each other; absent for proxies.
    pub inter_node: Fact<bool>,
    /// Of brokers on Kubernetes: whether the messaging topology operator connects with TLS too.
    pub operator: Fact<bool>,
    /// Further names of an issued certificate; those that another one must have, also that of the servers of `send-tls`.
    pub names: Vec<String>,
    /// The word that turns TLS on.
    pub span: Span,
}

impl TlsClaim {
    /// The name that HAProxy demands of a service's certificate, which compares no addresses.
    #[must_use]
    pub fn checked_name(&self) -> Option<String> {
        self.files.issued_name().or_else(|| self.names.iter().find(|name| name.parse::<IpAddr>().is_err()).cloned())
    }

    /// Whether a certificate can have this DNS name or address.
    #[must_use]
    pub fn is_name(text: &str) -> bool {
        let is_label =
            |label: &str| !label.is_empty() && label.bytes().all(|of| of.is_ascii_alphanumeric() || of == b'-');
        text.parse::<IpAddr>().is_ok() || text.strip_prefix("*.").unwrap_or(text).split('.').all(is_label)
    }
}

/// A certificate that hacc issues.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Issued {
    /// The DNS name that no other one has.
    pub name: String,
    /// Its other DNS names, and its addresses.
    pub names: BTreeSet<String>,
    /// Whether its holders also connect with it. That of a proxy's port admits to no cluster.
    pub is_member: bool,
    /// Whether its addresses are DNS names too: rabbitmq-c, and so PHP's extension, compares only those.
    pub addresses_as_names: bool,
}

impl Issued {
    /// An entry of [`System::issued`]; `None`: these are files.
    pub(crate) fn of(files: &TlsFiles, names: BTreeSet<String>, is_member: bool) -> Option<(String, Self)> {
        Some((
            files.certificate.clone()?.value,
            Self { name: files.issued_name()?, names, is_member, addresses_as_names: false },
        ))
    }
}

impl System {
    /// The `tls` of a service, or of the first broker of a cluster.
    #[must_use]
    pub fn tls_of(&self, component: Id<Component>) -> Option<&TlsClaim> {
        let of_brokers = || self.brokers.values().find(|claim| claim.cluster == component)?.tls.as_deref();
        self.operations.get(&component).map_or_else(of_brokers, |of| of.tls.as_ref())
    }

    /// The `tls` whose certificate a port shows, if the port is that of a broker, a service or a proxy.
    #[must_use]
    pub fn tls_at(&self, id: Id<ListenClaim>) -> Option<&TlsClaim> {
        let unit = self.listens[id].unit;
        let of_broker = || self.brokers.values().find(|claim| claim.unit == unit)?.tls.as_deref();
        let of_proxy = || self.proxies.values().find(|claim| claim.listen == id)?.tls.as_ref();
        self.operations
            .get(&self.units[unit].component)
            .and_then(|of| of.tls.as_ref())
            .or_else(of_broker)
            .or_else(of_proxy)
    }
}

/// `tls=` of a port of a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PortTls {
    /// It refuses clients in plain text.
    Required,
    /// It accepts both.
    Optional,
}

impl PortTls {
    /// Each with its word in a topology.
    pub const WORDS: [(&'static str, Self); 2] = [("required", Self::Required), ("optional", Self::Optional)];

    /// Its word in a topology.
    #[must_use]
    pub const fn word(self) -> &'static str {
        Self::WORDS[self as usize].0
    }
}

/// What the files of all `tls` nodes hold, without private keys. Only rules use it.
#[derive(Clone, Debug, Default)]
pub struct Certificates {
    /// The files of certificates and authorities, by path.
    pub files: BTreeMap<String, CertificateFile>,
    /// Files that a build refuses.
    pub unusable: Vec<UnusableFile>,
    /// An error for each key of another certificate.
    pub mismatches: Vec<Diagnostic>,
    /// Keys that hacc cannot compare with their certificates.
    pub unchecked_keys: Vec<Spanned<String>>,
    /// When they were read, in seconds since 1970.
    pub now: Option<u64>,
}

/// The certificates of one file.
#[derive(Clone, Debug)]
pub struct CertificateFile {
    /// Those that hacc can parse, in order.
    pub all: Vec<Certificate>,
    /// The number of the first other one, from 0.
    pub unparsed: Option<usize>,
    /// Whether a program shows it as its own.
    pub is_shown: bool,
    /// The first place that names it.
    pub span: Span,
}

impl CertificateFile {
    /// The first certificate of the file.
    #[must_use]
    pub fn leaf(&self) -> Option<&Certificate> {
        self.all.first().filter(|_| self.unparsed != Some(0))
    }
}

/// A file that cannot be read, or lacks its part.
#[derive(Clone, Debug)]
pub struct UnusableFile {
    /// What it should hold.
    pub part: Part,
    /// A sentence with its path, and none of its text.
    pub problem: String,
    /// What to do.
    pub help: &'static str,
    /// Whether it is for a private key, which a checkout may lack or hold encrypted.
    pub may_be_withheld: bool,
    /// The place that names it.
    pub span: Span,
}
