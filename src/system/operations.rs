//! How a `service` is operated: its probe, client, switchover, backup, metrics and runbook, and the protocols of its ports.

use std::collections::BTreeMap;

use crate::diagnostic::Diagnostic;
use crate::source::{Span, Spanned};
use crate::values::{CheckPort, Verify};

use super::{Component, Fact, Id, ListenClaim, PortTls, ProxyClaim, ServiceLogin, System, TlsClaim};

/// What a service declares about its operation.
#[derive(Clone, Debug, Default)]
pub struct Operations {
    /// Its scripts and its runbook.
    pub files: BTreeMap<OperationKind, OperationFile>,
    /// Why some of them have no text.
    pub unreadable: Vec<Diagnostic>,
    /// Whether exactly one node accepts writes, and its probe lists the replicas.
    pub has_primary: bool,
    /// The form of its backups, if it has a script for them.
    pub backup: Option<BackupFormat>,
    /// The place that says that its volumes need no backup.
    pub needs_no_backup: Option<Span>,
    /// How Prometheus learns its state.
    pub metrics: Option<Metrics>,
    /// A `PromQL` expression with a result for each node whose archive fails.
    pub archive_fails: Option<String>,
    /// The name of its program for templates, if it has a runbook.
    pub engine: Option<String>,
    /// The protocols of its ports, by their names.
    pub protocols: BTreeMap<String, Spanned<PortProtocol>>,
    /// The names of the ports at which its nodes connect to each other.
    pub peer_ports: BTreeMap<String, Span>,
    /// Its certificates, and what it demands of clients.
    pub tls: Option<TlsClaim>,
    /// The place that says that its certificate must have the address of each node.
    pub compares_addresses: Option<Span>,
    /// The written `tls=` of its ports, by their names.
    pub tls_ports: BTreeMap<String, Spanned<PortTls>>,
    /// The names of the ports that never demand a certificate of clients.
    pub anonymous_ports: BTreeMap<String, Span>,
    /// Its accounts for clients, in the order of declaration.
    pub logins: Vec<ServiceLogin>,
    /// The services that name it in `witness-of=`.
    pub witnesses: Vec<Id<Component>>,
}

impl Operations {
    /// Its TLS, if a connection to this port can begin with a handshake.
    #[must_use]
    pub fn handshake_at(&self, port: &str) -> Option<&TlsClaim> {
        let negotiates = self.protocols.get(port).is_some_and(|protocol| protocol.value.negotiates_tls());
        self.tls.as_ref().filter(|_| self.tls_ports.contains_key(port) && !negotiates)
    }

    /// Whether a client needs a certificate for TLS at this port.
    #[must_use]
    pub fn demands_certificate(&self, port: &str) -> bool {
        let verifies = self.tls.as_ref().is_some_and(|tls| tls.verify.known() == Some(&Verify::Required));
        verifies && self.tls_ports.contains_key(port) && !self.anonymous_ports.contains_key(port)
    }

    /// The text of one of its files.
    #[must_use]
    pub fn text(&self, kind: OperationKind) -> Option<&str> {
        self.files.get(&kind)?.text.as_deref()
    }
}

impl System {
    /// The POSIX shell script that makes another node the primary, as in the file `HOST/NODE/switchover`. It runs in a
    /// container just before that stops, and does nothing on a replica. `None`: a stop alone does as well.
    #[must_use]
    pub fn switchover(&self, component: Id<Component>) -> Option<&str> {
        self.operations.get(&component)?.text(OperationKind::Switchover)
    }

    /// The port that a check of `server` asks, if its unit declares it.
    #[must_use]
    pub fn checked_port<'a>(
        &'a self,
        server: &'a ListenClaim,
        asked: Option<&Spanned<CheckPort>>,
    ) -> Option<&'a ListenClaim> {
        let mut all = self.units[server.unit].listens.iter().map(|id| &self.listens[*id]);
        match asked.map(|port| &port.value) {
            None => Some(server),
            Some(CheckPort::Name(name)) => all.find(|listen| listen.name == *name),
            Some(CheckPort::Number(number)) => all.find(|listen| listen.port.known() == Some(number)),
        }
    }

    /// The component, and the name of its port, that the check of a proxy asks.
    #[must_use]
    pub fn asked_by(&self, proxy: &ProxyClaim) -> Option<(Id<Component>, &str)> {
        let server = &self.listens[self.forwards[proxy.forward].targets.first()?.listen];
        let asked = self.checked_port(server, proxy.check.as_ref()?.asks.port.as_ref())?;
        Some((self.units[asked.unit].component, asked.name.as_str()))
    }

    /// Whether a service declares that a port accepts TLS.
    #[must_use]
    pub fn declared_tls(&self, listen: &ListenClaim) -> Option<Spanned<PortTls>> {
        self.operations.get(&self.units[listen.unit].component)?.tls_ports.get(&listen.name).copied()
    }

    /// The protocol that a service declares for a port.
    #[must_use]
    pub fn declared_protocol(&self, listen: &ListenClaim) -> Option<Spanned<PortProtocol>> {
        self.operations.get(&self.units[listen.unit].component)?.protocols.get(&listen.name).copied()
    }
}

/// The nodes of a service that name a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum OperationKind {
    /// Prints the role and the problems of a node.
    Probe,
    /// Starts the client of the program, logged in.
    Client,
    /// Hands the role of the primary over.
    Switchover,
    /// Dumps and loads the data.
    Backup,
    /// A template for the hosts' README.txt.
    Runbook,
}

impl OperationKind {
    /// All of them.
    pub const ALL: [Self; 5] = [Self::Probe, Self::Client, Self::Switchover, Self::Backup, Self::Runbook];

    /// Its word in a topology. A script has this name in the folder of each node.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Probe => "probe",
            Self::Client => "client",
            Self::Switchover => "switchover",
            Self::Backup => "backup",
            Self::Runbook => "runbook",
        }
    }
}

/// A script or a runbook.
#[derive(Clone, Debug)]
pub struct OperationFile {
    /// Relative to the topology.
    pub path: Spanned<String>,
    /// `None`: it is not read yet, or cannot be read.
    pub text: Option<String>,
}

/// What `backup.json` and a restore need to know of a backup script.
#[derive(Clone, Debug)]
pub struct BackupFormat {
    /// The name in `backup.json`. A backup loads only into a service with the same one.
    pub program: String,
    /// Of the file in the backup.
    pub extension: String,
    /// The shell in the image that runs the script.
    pub shell: &'static str,
    /// How many numbers of a release name its series.
    pub series: usize,
}

/// How Prometheus learns which nodes of a service are healthy. `S` refers to a secret.
#[derive(Clone, Debug)]
pub struct Metrics<S = Fact<String>> {
    /// The name of the port that is asked.
    pub port: Spanned<String>,
    /// Who asks it.
    pub source: MetricsSource<S>,
}

/// Who asks the nodes of a service.
#[derive(Clone, Debug)]
pub enum MetricsSource<S = Fact<String>> {
    /// Prometheus itself. In the expressions, [`JOB`] stands for the matcher of the service's job.
    Scraped {
        /// The path of the metrics.
        path: String,
        /// Has a result for each healthy node; `None`: each node that answers is healthy.
        healthy: Option<String>,
        /// Has a result for the primary.
        primary: Option<String>,
    },
    /// HAProxy, whose results Prometheus reads.
    Checked {
        /// Each healthy node passes it.
        healthy: MetricsCheck<S>,
        /// Only the primary passes it.
        primary: Option<MetricsCheck<S>>,
    },
}

/// Stands for `job="TOPOLOGY/SERVICE"` in an expression of `metrics`.
pub const JOB: &str = "$job";

/// A check that HAProxy runs only for Prometheus.
#[derive(Clone, Debug)]
pub enum MetricsCheck<S = Fact<String>> {
    /// A request for this path gets the status 200.
    Http(Spanned<String>),
    /// A connection, then these steps.
    Tcp(Vec<MetricsStep<S>>),
}

/// A step of a [`MetricsCheck`].
#[derive(Clone, Debug)]
pub enum MetricsStep<S = Fact<String>> {
    /// A line, and the secret at its end.
    Send(Spanned<String>, Option<S>),
    /// A text in the answer, and whether it is a regular expression.
    Expect(Spanned<String>, bool),
    /// Bytes, in hexadecimal.
    SendHex(String),
    /// The answer has one of these sequences of bytes.
    ExpectHex(Vec<String>),
}

impl<S> Metrics<S> {
    /// Whether a check of HAProxy sends a secret.
    pub fn sends_secret(&self) -> bool {
        let mut sends = false;
        self.with_secrets(|_| sends = true);
        sends
    }

    /// The same, with what `find` gives for each secret.
    pub fn with_secrets<T>(&self, mut find: impl FnMut(&S) -> T) -> Metrics<T> {
        let mut step = |step: &MetricsStep<S>| match step {
            MetricsStep::Send(text, secret) => MetricsStep::Send(text.clone(), secret.as_ref().map(&mut find)),
            MetricsStep::Expect(text, is_regex) => MetricsStep::Expect(text.clone(), *is_regex),
            MetricsStep::SendHex(bytes) => MetricsStep::SendHex(bytes.clone()),
            MetricsStep::ExpectHex(any) => MetricsStep::ExpectHex(any.clone()),
        };
        let mut check = |check: &MetricsCheck<S>| match check {
            MetricsCheck::Http(path) => MetricsCheck::Http(path.clone()),
            MetricsCheck::Tcp(steps) => MetricsCheck::Tcp(steps.iter().map(&mut step).collect()),
        };
        let source = match &self.source {
            MetricsSource::Scraped { path, healthy, primary } => {
                MetricsSource::Scraped { path: path.clone(), healthy: healthy.clone(), primary: primary.clone() }
            }
            MetricsSource::Checked { healthy, primary } => {
                MetricsSource::Checked { healthy: check(healthy), primary: primary.as_ref().map(check) }
            }
        };
        Metrics { port: self.port.clone(), source }
    }
}

/// What clients speak at a port of a service, in plain text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PortProtocol {
    /// HTTP.
    Http,
    /// Patroni's REST API, which is HTTP with pages for roles.
    Patroni,
    /// That of MySQL and MariaDB.
    Mysql,
    /// That of PostgreSQL.
    Postgresql,
    /// That of Redis.
    Redis,
    /// The same, with the commands of a Sentinel.
    Sentinel,
    /// That of MongoDB.
    Mongodb,
    /// A copy of the data between two nodes, which takes the first connection for the sender.
    Transfer,
    /// Another one that is not HTTP.
    Other,
}

impl PortProtocol {
    /// Each with its word in a topology.
    pub const WORDS: [(&'static str, Self); 9] = [
        ("http", Self::Http),
        ("patroni", Self::Patroni),
        ("mysql", Self::Mysql),
        ("postgresql", Self::Postgresql),
        ("redis", Self::Redis),
        ("sentinel", Self::Sentinel),
        ("mongodb", Self::Mongodb),
        ("transfer", Self::Transfer),
        ("other", Self::Other),
    ];

    /// Its word in a topology.
    #[must_use]
    pub fn word(self) -> &'static str {
        Self::WORDS.iter().find(|(_, of)| *of == self).map_or("", |(word, _)| word)
    }

    /// Whether a connection with TLS begins in plain text, and asks for it inside the protocol.
    #[must_use]
    pub const fn negotiates_tls(self) -> bool {
        matches!(self, Self::Mysql | Self::Postgresql)
    }

    /// Whether a connection begins with a request of HTTP.
    #[must_use]
    pub const fn is_http(self) -> bool {
        matches!(self, Self::Http | Self::Patroni)
    }
}
