use crate::source::{Span, Spanned};
use crate::values::{CheckKind, CheckPort, ErrorPage, Mode};

use super::{Fact, ForwardClaim, Id, ListenClaim, TlsClaim, Unit};

/// How a port of a balancer or an nginx forwards connections, as its program runs it.
#[derive(Clone, Debug)]
pub struct ProxyClaim {
    /// The unit.
    pub unit: Id<Unit>,
    /// Its port.
    pub listen: Id<ListenClaim>,
    /// The targets.
    pub forward: Id<ForwardClaim>,
    /// Whether it forwards bytes or requests.
    pub mode: Fact<Mode>,
    /// How a server is chosen, in the words of HAProxy.
    pub balance: Fact<String>,
    /// The most connections at once on this port; absent: only the process has a limit.
    pub maxconn: Fact<i64>,
    /// Whether connections begin with a line of the PROXY protocol.
    pub accept_proxy: Fact<bool>,
    /// Whether servers get such a line.
    pub send_proxy: Fact<bool>,
    /// TLS with clients that ends here; `None`: it forwards what they send, encrypted or not.
    pub tls: Option<TlsClaim>,
    /// TLS with the servers.
    pub send_tls: Option<TlsClaim>,
    /// The largest request body in bytes; absent: not a web service of nginx.
    pub max_body: Fact<u64>,
    /// The host names that it serves, separated by blanks; absent: any, or not known.
    pub server_name: Fact<String>,
    /// The prefixes of the paths for which it is, separated by spaces. Absent: all other paths. Only topologies have it.
    pub path: Fact<String>,
    /// A port of the unit for plain HTTP that leads here.
    pub redirect: Option<Id<ListenClaim>>,
    /// How long it waits.
    pub timeouts: TimeoutClaims,
    /// How servers are checked; `None`: only by failed connections.
    pub check: Option<ProbeClaim>,
    /// Its servers, in the order of the forward's targets, and after them those that run elsewhere.
    pub servers: Vec<ServerClaim>,
    /// The whole declaration.
    pub span: Span,
}

impl ProxyClaim {
    /// The prefixes of `path`.
    pub fn paths(&self) -> impl Iterator<Item = &str> {
        self.path.known().into_iter().flat_map(|paths| paths.split_ascii_whitespace())
    }

    /// Whether it passes the bytes on as they are, encrypted or not.
    #[must_use]
    pub fn is_relay(&self) -> bool {
        self.mode.known() == Some(&Mode::Tcp) && self.tls.is_none() && self.send_tls.is_none()
    }

    /// Whether it takes only some host names or paths of its port.
    #[must_use]
    pub fn is_routed(&self) -> bool {
        self.names().chain(self.paths()).next().is_some()
    }

    /// The host names that it serves; none: any.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.server_name.known().into_iter().flat_map(|names| names.split_ascii_whitespace())
    }
}

/// Milliseconds that a proxy waits; absent: its program has no such limit.
#[derive(Clone, Debug)]
pub struct TimeoutClaims {
    /// For a connection to a server to open.
    pub connect: Fact<u64>,
    /// For an idle client.
    pub client: Fact<u64>,
    /// For an idle server.
    pub server: Fact<u64>,
    /// For a connection that is idle on both sides, after both have sent data. If it is set, the two above apply only
    /// to requests.
    pub idle: Fact<u64>,
}

/// HAProxy's own milliseconds between two checks of a server. It and the next two are in `include/haproxy/defaults.h`, the same
/// since 1.5.
pub const OWN_INTER: u64 = 2_000;
/// HAProxy's own number of successful checks in a row until a server is up.
pub const OWN_RISE: i64 = 2;
/// HAProxy's own number of failed checks in a row until a server is down.
pub const OWN_FALL: i64 = 3;

/// Checks of a port's servers.
#[derive(Clone, Debug)]
pub struct ProbeClaim {
    /// The kind of the check.
    pub kind: Fact<CheckKind>,
    /// Milliseconds between two checks.
    pub every: Fact<u64>,
    /// The same while the state of a server changes.
    pub fast: Fact<u64>,
    /// The same while a server is down.
    pub down: Fact<u64>,
    /// Milliseconds that one check may take.
    pub timeout: Fact<u64>,
    /// Successes until a server counts as up.
    pub rise: Fact<i64>,
    /// Failures until it counts as down.
    pub fall: Fact<i64>,
    /// The path of the request.
    pub path: Fact<String>,
    /// The `Host` header of the request.
    pub host: Fact<String>,
    /// The user that the check logs in as; absent: it does not log in.
    pub user: Fact<String>,
    /// The user's password, a secret.
    pub password: Fact<String>,
    /// What else it asks.
    pub asks: AskClaim,
}

impl ProbeClaim {
    /// Whether it logs in, or a step sends a secret.
    #[must_use]
    pub fn sends_secret(&self) -> bool {
        self.password.secret().is_some()
            || self.asks.steps.iter().any(|step| matches!(step, StepClaim::Send(_, Some(_))))
    }
}

/// How a check finds the servers that may get connections, beyond whether they answer.
#[derive(Clone, Debug, Default)]
pub struct AskClaim {
    /// The port that it asks; `None`: the one that gets the connections.
    pub port: Option<Spanned<CheckPort>>,
    /// The method of an HTTP request; `None`: the [usual one](Self::http_method).
    pub method: Option<Spanned<&'static str>>,
    /// The only status that counts as success.
    pub status: Option<Spanned<i64>>,
    /// For TCP: what is sent, and what has to come back.
    pub steps: Vec<StepClaim>,
}

impl AskClaim {
    /// Whether a text of a check has a word with which Patroni, Redis, Vault and their like are asked for a role.
    #[must_use]
    pub fn names_role(text: &str) -> bool {
        const ROLES: &str = "async ismaster leader master primary read-only read-write replica role slave standby sync";
        let text = text.to_ascii_lowercase();
        let mut words = text.split(|c: char| !c.is_ascii_alphabetic() && c != '-');
        text.contains("/sys/health") || words.any(|word| ROLES.split(' ').any(|role| role == word))
    }

    /// The method of an HTTP request, written or not.
    #[must_use]
    pub fn http_method(&self) -> &'static str {
        self.method.map_or("GET", |method| method.value)
    }
}

/// A step of a check by TCP.
#[derive(Clone, Debug)]
pub enum StepClaim {
    /// A line, and the secret at its end.
    Send(Spanned<String>, Option<Fact<String>>),
    /// A text in the answer, and whether it is a regular expression.
    Expect(Spanned<String>, bool),
}

/// The weight that HAProxy and nginx give a server without one.
pub const USUAL_WEIGHT: i64 = 1;

/// One server of a port.
#[derive(Clone, Debug)]
pub struct ServerClaim {
    /// Its share of the connections; absent: [`USUAL_WEIGHT`].
    pub weight: Fact<i64>,
    /// Whether it is used only while no other one can serve.
    pub backup: Fact<bool>,
    /// Most connections at once; absent: no limit.
    pub maxconn: Fact<i64>,
    /// Whether it can get connections, apart from its weight.
    pub state: ServerState,
    /// After which of its failures the proxy uses another server.
    pub avoids: Avoids,
    /// The place of its `server` node, if it has one.
    pub span: Span,
}

impl ServerClaim {
    /// Whether the proxy sends new connections there.
    #[must_use]
    pub fn is_used(&self) -> bool {
        self.state != ServerState::Disabled && self.weight.known() != Some(&0)
    }
}

/// Whether a server can get connections.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ServerState {
    /// It can.
    Enabled,
    /// The proxy never uses it: `disabled`, `down`, or a check that never passes.
    Disabled,
    /// The files prove that nothing answers at its address.
    Unreachable,
}

/// The failed servers that a proxy avoids, by checks or by trying another server. Each includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Avoids {
    /// None: a dead server keeps its share of the clients.
    Nothing,
    /// Those to which it cannot connect.
    Dead,
    /// Those that accept a connection and do not answer.
    Hung,
    /// Those that answer with an error, because they lack a majority or something behind them.
    Failing,
}

/// The limits of the process of a balancer or an nginx.
#[derive(Clone, Debug)]
pub struct ProcessClaim {
    /// The unit.
    pub unit: Id<Unit>,
    /// HAProxy: sessions, two connections each (`maxconn`). nginx: connections of a worker (`worker_connections`).
    pub connections: Fact<i64>,
    /// nginx: processes; absent: one per processor. HAProxy: always one.
    pub workers: Fact<i64>,
    /// HAProxy: milliseconds that connections survive a reload. nginx: absent, they may stay.
    pub drain: Fact<u64>,
    /// HAProxy: timeouts of ports without their own. nginx: absent.
    pub timeouts: TimeoutClaims,
    /// Pages for errors, by status.
    pub error_pages: Vec<ErrorPage>,
}

/// The statistics page of a balancer.
#[derive(Clone, Debug)]
pub struct StatsClaim {
    /// The unit.
    pub unit: Id<Unit>,
    /// Its port.
    pub listen: Id<ListenClaim>,
    /// Its path.
    pub path: Fact<String>,
    /// The user that may read it; absent: anyone who can connect.
    pub user: Fact<String>,
    /// The user's password, a secret.
    pub password: Fact<String>,
    /// The whole declaration.
    pub span: Span,
}
