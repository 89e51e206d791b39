//! What hand-written files say, as claims of the system.
//!
//! Every value keeps the place where it is written. What is not written has the default of its program, and what cannot be known is
//! [unresolved](crate::system::Value::Unresolved): no rule concludes from it.

mod closed;
mod commands;
mod consul;
mod containers;
pub(super) mod haproxy;
mod hosts;
mod keepalived;
mod keys;
mod lookups;
mod names;
mod networks;
pub(super) mod nginx;
pub(crate) mod own;
mod problems;
mod rabbitmq;
mod scripts;
mod served;
mod servers;
mod services;
mod shells;
#[cfg(test)]
mod tests;
mod units;
mod web;

pub use consul::is_consul_server;

use std::net::IpAddr;

use rustc_hash::FxHashMap;

use crate::adopt::folder::{File, Folder};
use crate::adopt::machines::{Machines, Member};
use crate::source::{Span, Spanned};
use crate::system::{
    Coverage, Fact, Form, Host, Id, ListenClaim, Secret, SecretId, Segment, SegmentKind, System, Unit, secret_fact,
};
use crate::values::{SecretForm, SecretSource};
use names::Names;
use servers::Wanted;

/// The system that the files of a folder describe.
#[must_use]
pub fn build(folder: &Folder, machines: &Machines) -> System {
    claims(Builder::new(folder, machines))
}

/// The same for an import, which needs every way from a port to servers, and takes the word of a proxy that its servers listen.
#[must_use]
pub fn build_whole(folder: &Folder, machines: &Machines) -> System {
    claims(Builder { whole: true, ..Builder::new(folder, machines) })
}

fn claims(mut builder: Builder<'_>) -> System {
    let (folder, machines) = (builder.folder, builder.machines);
    let brokers = rabbitmq::Brokers::of(folder, machines);
    builder.hosts();
    builder.units(&brokers);
    builder.networks();
    builder.addresses();
    for (member, unit) in machines.members.iter().zip(builder.units.clone()) {
        builder.keepalived(member, unit);
        builder.haproxy(member, unit);
        builder.nginx(member, unit);
        builder.consul(member, unit);
    }
    builder.consul_clusters();
    builder.lookups();
    builder.keys();
    builder.shells();
    builder.commands();
    builder.own();
    builder.brokers(&brokers);
    builder.vrrp_networks();
    builder.added();
    builder.containers();
    builder.services();
    builder.served();
    builder.servers();
    builder.closed();
    builder.problems();
    builder.system.allows.clone_from(&folder.allows);
    builder.system
}

struct Builder<'f> {
    folder: &'f Folder,
    machines: &'f Machines,
    system: System,
    /// Whether the claims are for an import.
    whole: bool,
    /// The hosts of the machines, in their order.
    hosts: Vec<Id<Host>>,
    /// The units of the members, in their order.
    units: Vec<Id<Unit>>,
    /// The network between the machines.
    lan: Id<Segment>,
    /// The networks of projects: by the number of the project and the key.
    networks: FxHashMap<(usize, String), Id<Segment>>,
    /// The networks of Docker by their names.
    shared: FxHashMap<String, Id<Segment>>,
    /// Containers that use the network of another one.
    spaces: FxHashMap<Id<Unit>, Id<Unit>>,
    /// Hosts by their addresses.
    hosts_at: FxHashMap<IpAddr, Vec<Id<Host>>>,
    /// Who answers at an address or a name.
    names: Names,
    /// Passwords and the like that are written in files: equal ones are one secret.
    secrets: FxHashMap<String, SecretId>,
    /// Forwards whose servers are not known yet.
    wanted: Vec<Wanted>,
    /// Ports to which proxies connect, and which may be closed.
    destinations: Vec<closed::Destination>,
    /// VRRP instances whose networks are not known yet.
    speakers: Vec<keepalived::Speaker<'f>>,
    /// What scripts tell about the commands of keepalived.
    scripts: keepalived::Scripts,
    /// What Dockerfiles tell about releases of HAProxy.
    releases: haproxy::Releases,
}

impl<'f> Builder<'f> {
    fn new(folder: &'f Folder, machines: &'f Machines) -> Self {
        let everywhere = folder.files.first().map_or(Span::NONE, |file| file.span);
        let mut system = System::new(Spanned::new(String::new(), everywhere), everywhere, Form::Files);
        system.coverage = Coverage::Open { missing: Vec::new() };
        let lan = system.segments.push(Segment {
            name: Spanned::new("the network of the machines".to_owned(), Span::NONE),
            kind: SegmentKind::Lan,
            subnet: Fact::absent(),
            gateway: Fact::absent(),
            pool: Fact::absent(),
            reserved: Vec::new(),
        });
        Self {
            folder,
            machines,
            system,
            whole: false,
            hosts: Vec::new(),
            units: Vec::new(),
            lan,
            networks: FxHashMap::default(),
            shared: FxHashMap::default(),
            spaces: FxHashMap::default(),
            hosts_at: FxHashMap::default(),
            names: Names::default(),
            secrets: FxHashMap::default(),
            wanted: Vec::new(),
            destinations: Vec::new(),
            speakers: Vec::new(),
            scripts: keepalived::Scripts::of(folder),
            releases: haproxy::Releases::of(folder),
        }
    }

    /// The files that a member uses, in the order in which its programs read them.
    fn files_of(&self, member: &'f Member) -> impl Iterator<Item = &'f File> + use<'f> {
        let folder = self.folder;
        member.files.iter().map(|used| &folder.files[used.file])
    }

    /// A port on which a unit listens.
    fn listen(&mut self, claim: ListenClaim) -> Id<ListenClaim> {
        let unit = claim.unit;
        let id = self.system.listens.push(claim);
        self.system.units[unit].listens.push(id);
        id
    }

    /// The secret that is written here: its value is never shown, but compared.
    fn secret(&mut self, value: &str, span: Span) -> Fact<String> {
        self.system.secret_places.push(span);
        let id = *self.secrets.entry(value.to_owned()).or_insert_with(|| {
            self.system.secrets.push(Secret {
                name: Spanned::new(String::new(), span),
                source: SecretSource::Literal(Spanned::new(value.to_owned(), span)),
                form: Spanned::new(SecretForm::Text, span),
                span,
            })
        });
        secret_fact(id, span)
    }
}
