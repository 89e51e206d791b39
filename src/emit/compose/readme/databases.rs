//! The services of the database pieces, for their runbooks.

use serde::Serialize;

use crate::emit::Emitter;
use crate::system::{Component, Engine, Id, Unit};

#[derive(Serialize)]
pub(super) struct Database {
    engine: &'static str,
    /// Those on this host.
    members: Vec<Member>,
}

#[derive(Serialize)]
struct Member {
    container: String,
    service: String,
    volume: String,
}

impl Emitter<'_> {
    pub(super) fn runbook(&self, component: Id<Component>, here: &[Id<Unit>]) -> Option<Database> {
        let claim = self.application_of.get(&component)?;
        let engine = match Engine::of_piece(self.system, claim)? {
            Engine::Galera => "Galera",
            Engine::Patroni => "Patroni",
            Engine::Etcd => "etcd",
            Engine::Redis => "Redis",
            Engine::Sentinel => "Sentinel",
            Engine::Mongo => "MongoDB",
        };
        let (volume, _) = claim.own.volumes.first()?;
        let member = |unit: &Id<Unit>| {
            let service = self.system.units[*unit].name.value.clone();
            let volume = format!("{}-{}", self.system.name.value, self.system.volume_key(&service, &volume.value));
            Member { container: self.container(*unit), service, volume }
        };
        Some(Database { engine, members: here.iter().map(member).collect() })
    }
}
