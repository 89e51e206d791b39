//! How a balancer or an nginx forwards connections.

/// Mode of a listen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Bytes.
    Tcp,
    /// Requests.
    Http,
}

impl Mode {
    /// How it is written.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Tcp => "tcp",
            Self::Http => "http",
        }
    }
}

/// What a health check tests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CheckKind {
    /// Whether the broker is a member of a majority (brokers only; the default for them).
    Member,
    /// Whether a connection can be opened.
    Tcp,
    /// Whether a request succeeds.
    Http,
}

/// The port that a check asks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CheckPort {
    /// The port of this name of the component with the servers.
    Name(String),
    /// This port.
    Number(i64),
}

/// How nginx chooses a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Balance {
    /// The one with the fewest connections.
    Leastconn,
    /// Round robin.
    Roundrobin,
    /// By the client's address.
    Source,
    /// The less busy of two random ones.
    Random,
}

impl Balance {
    /// Its word in a topology.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Leastconn => "leastconn",
            Self::Roundrobin => "roundrobin",
            Self::Source => "source",
            Self::Random => "random",
        }
    }
}

/// How instances are followed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Follow {
    /// By nginx-upsync-module, from the key-value store.
    Upsync,
    /// By name, from Consul's DNS.
    Dns,
}

impl Follow {
    /// How it is written.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Upsync => "upsync",
            Self::Dns => "dns",
        }
    }
}

/// hacc's own word for a port whose connections all go to one server, while the others wait.
pub const STANDBY: &str = "standby";
