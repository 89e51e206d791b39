//! Recognises the services of the database pieces.

use crate::source::Span;

use super::{ApplicationClaim, Engine, System};

/// The port and the variables that identify each service, also in a copy of its piece.
const SIGNATURES: [(Engine, &str, &[&str]); 6] = [
    (Engine::Patroni, "api", &["PATRONI_NAME", "DATABASE", "APP_PASSWORD"]),
    // Without `DCS_PASSWORD`, the piece is of an earlier release, and its image has no shell.
    (Engine::Etcd, "peer", &["ETCD_NAME", "DCS_PASSWORD"]),
    (Engine::Redis, "redis", &["GROUP", "ADDRESS", "SENTINELS", "PASSWORD"]),
    (Engine::Sentinel, "sentinel", &["GROUP", "ADDRESS", "PASSWORD"]),
    (Engine::Galera, "sst", &["MEMBERS", "CLUSTER", "DATABASE", "APP_PASSWORD"]),
    (Engine::Mongo, "mongo", &["SET", "MEMBERS", "KEY", "PASSWORD"]),
];

impl Engine {
    /// What a service runs, if it is one of the database pieces.
    pub(crate) fn of_piece(system: &System, claim: &ApplicationClaim) -> Option<Self> {
        let unit = &system.units[*system.components[claim.application].units.first()?];
        let variables = claim.env.iter().map(|(name, _)| name).chain(claim.own.told.iter().map(|(name, _)| name));
        let found = SIGNATURES.iter().find(|(_, port, needed)| {
            unit.listens.iter().any(|listen| system.listens[*listen].name == *port)
                && needed.iter().all(|needed| variables.clone().any(|name| name.value == *needed))
        });
        found.map(|(engine, ..)| *engine)
    }
}

impl ApplicationClaim {
    /// The text of a variable, and its place.
    pub(crate) fn variable(&self, name: &str) -> Option<(&str, Span)> {
        let (_, value) = self.env.iter().find(|(known, _)| known.value == name)?;
        Some((value.known()?.as_str(), value.span()))
    }
}
