//! What the servers behind a proxy speak: by `protocol=`, by their own files or image, or by the number of the port.
//!
//! Sources, read on 2026-12-31; none of this was tried with the programs:
//!
//! | Server | TLS in the first bytes | PROXY protocol | Source |
//! |---|---|---|---|
//! | PostgreSQL | from 17 on, with `ssl` and ALPN | never | `ProcessSSLStartup` and `ProcessStartupPacket` in `backend_startup.c` |
//! | MySQL, MariaDB | never: the server speaks first | MariaDB 10.3 and Percona, with `proxy_protocol_networks` | their pages on the connection phase and on that variable |
//! | Redis, Valkey | at `tls-port`, beside `port` unless that is 0 | never | their pages on TLS; their source trees of 2024-10 |
//! | MongoDB | at its one port, if `net.tls.mode` allows it | at `proxyPort` of mongod, `loadBalancerPort` of mongos | "Upgrade a Cluster to Use TLS/SSL"; `docs/load_balancer_support.md` |
//! | etcd | at `https://` URLs, with `cert-file` or `auto-tls` | assumed: never | "Transport security model" |
//!
//! etcd counts as HTTP for its JSON gateway, but its own clients speak `gRPC` (its page on that gateway): see
//! [`Speakers::is_etcd`].

use rustc_hash::FxHashMap;

use crate::releases::Database;
use crate::system::{
    ApplicationClaim, Component, DatabaseMember, Engine, ForwardClaim, Id, ListenClaim, PortProtocol, ProxyClaim,
    System, Unit,
};

/// The protocol of a port, and what its server certainly cannot read in front of it.
#[derive(Clone, Copy, Debug)]
pub struct Speech {
    /// The protocol.
    pub protocol: PortProtocol,
    /// Whether more than the number of the port shows it.
    pub is_certain: bool,
    /// Whether a header of the PROXY protocol makes the connection fail.
    pub refuses_proxy: bool,
    /// Whether a TLS handshake in the first bytes ends the connection.
    pub refuses_tls: bool,
}

impl Speech {
    /// Whether it is the protocol of a database.
    #[must_use]
    pub const fn is_database(self) -> bool {
        !matches!(self.protocol, PortProtocol::Http | PortProtocol::Transfer | PortProtocol::Other)
    }
}

/// The indexes that find the [`Speech`] of ports.
#[derive(Debug)]
pub struct Speakers<'a> {
    system: &'a System,
    members: FxHashMap<(Id<Unit>, i64), &'a DatabaseMember>,
    claims: FxHashMap<Id<Component>, &'a ApplicationClaim>,
    /// The container and the port of the first server of each forward, also if no claim has that port.
    others: FxHashMap<Id<ForwardClaim>, (Option<Id<Unit>>, i64)>,
}

/// Whether a service declares that this port accepts a TLS handshake in the first bytes.
#[must_use]
pub fn takes_handshake(system: &System, port: &ListenClaim) -> bool {
    system.operations.get(&system.units[port.unit].component).is_some_and(|of| of.handshake_at(&port.name).is_some())
}

const fn usual(port: i64) -> Option<PortProtocol> {
    Some(match port {
        3_306 => PortProtocol::Mysql,
        5_432 => PortProtocol::Postgresql,
        6_379 => PortProtocol::Redis,
        26_379 => PortProtocol::Sentinel,
        27_017 => PortProtocol::Mongodb,
        _ => return None,
    })
}

const fn of_engine(engine: Engine) -> PortProtocol {
    match engine {
        Engine::Redis => PortProtocol::Redis,
        Engine::Sentinel => PortProtocol::Sentinel,
        Engine::Patroni => PortProtocol::Postgresql,
        Engine::Etcd => PortProtocol::Http,
        Engine::Galera => PortProtocol::Mysql,
        Engine::Mongo => PortProtocol::Mongodb,
    }
}

impl<'a> Speakers<'a> {
    /// Builds the indexes, in linear time.
    #[must_use]
    pub fn of(system: &'a System) -> Self {
        let members = system.databases.iter().filter_map(|(unit, of)| Some(((*unit, i64::from(of.port?)), of)));
        let mut others = FxHashMap::default();
        let written =
            system.server_addresses.values().filter_map(|of| Some((of.forward, of.container, *of.port.known()?)));
        let elsewhere = system.forwards.iter().flat_map(|(id, forward)| {
            forward.elsewhere.iter().map(move |server| (id, None, i64::from(server.address.value.port())))
        });
        for (forward, container, port) in written.chain(elsewhere) {
            others.entry(forward).or_insert((container, port));
        }
        let claims = system.applications.values().map(|claim| (claim.application, claim)).collect();
        Self { system, members: members.collect(), claims, others }
    }

    /// What a proxy's connections meet at the port `end`; without one, at its first server.
    #[must_use]
    pub fn behind(&self, proxy: &ProxyClaim, end: Option<&ListenClaim>) -> Option<Speech> {
        let (unit, port) = self.server(proxy, end)?;
        let likely = |protocol| Speech { protocol, is_certain: false, refuses_proxy: false, refuses_tls: false };
        let Some(unit) = unit else { return usual(port).map(likely) };
        if !self.system.program(unit).is_foreign() {
            return None;
        }
        let member = self.members.get(&(unit, port)).copied();
        let declared = end.and_then(|end| self.system.declared_protocol(end)).map(|of| of.value);
        let by_image = || usual(port).filter(|_| self.database(unit).is_some());
        let Some(protocol) = declared.or(member.map(|of| of_engine(of.engine))).or_else(by_image) else {
            return usual(port).map(likely);
        };
        let lacks = |words: &[&str]| {
            member.map_or_else(|| self.service_lacks(unit, words), |member| member_lacks(member, words))
        };
        // Another program can speak the protocol of a database and accept both, as CockroachDB or a tunnel does.
        let is_original = member.is_some() || self.database(unit).is_some() || lacks(&[]);
        let refuses_proxy = match protocol {
            PortProtocol::Mysql | PortProtocol::Http | PortProtocol::Transfer | PortProtocol::Other => {
                lacks(&["proxy-protocol", "proxy_protocol"])
            }
            PortProtocol::Mongodb => lacks(&["loadbalancerport", "proxyport"]),
            _ => is_original,
        };
        let only_negotiates = match protocol {
            PortProtocol::Mysql => is_original,
            PortProtocol::Postgresql => self.image(unit).is_some_and(|of| Database::Postgres.runs_before(of, "17")),
            _ => false,
        };
        let has_tls = end.is_some_and(|end| self.system.declared_tls(end).is_some());
        // A piece declares TLS at each port that has it.
        let claim = self.claims.get(&self.system.units[unit].component);
        let is_piece = claim.is_some_and(|claim| Engine::of_piece(self.system, claim).is_some());
        let refuses_tls = only_negotiates || !has_tls && (is_piece || lacks(&["tls", "ssl", "https", "cert"]));
        Some(Speech { protocol, is_certain: true, refuses_proxy, refuses_tls })
    }

    /// Whether that server is the port of etcd for clients: by its files, its image, or the number of the port.
    #[must_use]
    pub fn is_etcd(&self, proxy: &ProxyClaim, end: Option<&ListenClaim>) -> bool {
        const CLIENTS: i64 = 2_379;
        /// The usual ports for peers and for metrics.
        const OTHERS: [i64; 2] = [2_380, 2_381];
        let Some((unit, port)) = self.server(proxy, end) else { return false };
        let Some(unit) = unit else { return port == CLIENTS };
        let piece = || Engine::of_piece(self.system, self.claims.get(&self.system.units[unit].component)?);
        self.system.program(unit).is_foreign()
            && (port == CLIENTS
                || end.is_some_and(|end| end.name == "client") && piece() == Some(Engine::Etcd)
                || self.members.get(&(unit, port)).is_some_and(|of| of.engine == Engine::Etcd)
                || (self.database(unit) == Some(Database::Etcd) && !OTHERS.contains(&port)))
    }

    fn server(&self, proxy: &ProxyClaim, end: Option<&ListenClaim>) -> Option<(Option<Id<Unit>>, i64)> {
        match end {
            Some(end) => Some((Some(end.unit), *end.port.known()?)),
            None => self.others.get(&proxy.forward).copied(),
        }
    }

    fn image(&self, unit: Id<Unit>) -> Option<&str> {
        self.system.components[self.system.units[unit].component].release.image.known().map(String::as_str)
    }

    fn database(&self, unit: Id<Unit>) -> Option<Database> {
        Database::of_image(self.image(unit)?)
    }

    /// Whether a topology shows all that configures a service, and none of that has one of these words.
    fn service_lacks(&self, unit: Id<Unit>, words: &[&str]) -> bool {
        let id = self.system.units[unit].component;
        let Some(claim) = self.claims.get(&id).filter(|_| self.system.operations.contains_key(&id)) else {
            return false;
        };
        let own = &claim.own;
        let is_piece =
            !own.files.is_empty() && own.files.iter().all(|of| of.path.value.starts_with(crate::pieces::FOLDER));
        let is_stock = own.files.is_empty() && own.recipe.is_none() && self.database(unit).is_some();
        let variables = claim.env.iter().flat_map(|(name, value)| value.known().into_iter().chain([&name.value]));
        let mut texts = variables.chain(claim.start.known()).chain(own.command.iter().map(|word| &word.value));
        (is_piece || is_stock) && !self.system.natives.contains_key(&unit) && !texts.any(|text| mentions(text, words))
    }
}

/// Whether hacc has read all settings of a member, and none of them has one of these words.
fn member_lacks(member: &DatabaseMember, words: &[&str]) -> bool {
    let mut settings = member.settings.values.iter();
    // `patronictl` changes the settings of PostgreSQL while it runs, and an unknown URL of etcd can be `https://`.
    !member.settings.is_open
        && member.engine != Engine::Patroni
        && !settings.any(|(key, of)| {
            mentions(key, words) || of.value.as_deref().map_or(key.ends_with("urls"), |text| mentions(text, words))
        })
}

fn mentions(text: &str, words: &[&str]) -> bool {
    let text = text.to_ascii_lowercase();
    words.iter().any(|word| text.contains(*word))
}
