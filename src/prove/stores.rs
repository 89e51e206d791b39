//! Where services keep the data of their clients, and which failures destroy it.

use rustc_hash::FxHashMap;

use crate::readers::claims::is_store_image;
use crate::source::{Span, Spanned};
use crate::system::{ApplicationClaim, Component, DatabaseSettings, Doubt, Gap, Id, Part, PortProtocol, System};

use super::search::{Failed, Search};
use super::{Fault, Loss};

/// A component with data.
#[derive(Clone, Copy, Debug)]
pub(super) struct Store {
    /// Its first volume, or else its name.
    pub at: Span,
    /// Whether it is a database or a broker, and not only a program with files.
    pub is_database: bool,
    has_volume: bool,
    /// The setting with which it writes nothing to its disk.
    in_memory: Option<Span>,
    /// The setting with which new tables are on one node only.
    unreplicated: Option<Span>,
}

pub(super) type Stores = FxHashMap<Id<Component>, Store>;

pub(super) fn all(system: &System) -> Stores {
    let mut stores = Stores::default();
    for claim in system.applications.values().filter(|of| system.components[of.application].program.is_foreign()) {
        let (id, volumes) = (claim.application, &claim.own.volumes);
        let protocols = system.operations.get(&id).into_iter().flat_map(|of| of.protocols.values());
        let is_database = system.components[id].release.image.known().is_some_and(|image| is_store_image(image))
            || protocols.map(|of| of.value).any(|of| {
                matches!(
                    of,
                    PortProtocol::Mysql | PortProtocol::Postgresql | PortProtocol::Redis | PortProtocol::Mongodb
                )
            });
        if is_database || !volumes.is_empty() {
            let at = volumes.first().map_or(system.components[id].name.span, |(volume, _)| volume.span);
            // In hand-written files, `/` stands for the container itself.
            let has_volume = volumes.iter().any(|(_, folder)| folder.value != "/");
            let mut store = Store { at, is_database, has_volume, in_memory: None, unreplicated: None };
            if system.operations.contains_key(&id) {
                store.read(&options(claim));
            }
            stores.insert(id, store);
        }
    }
    for (unit, member) in &system.databases {
        if let Some(store) = stores.get_mut(&system.units[*unit].component) {
            store.read(&member.settings);
        }
    }
    stores
}

impl Store {
    /// Takes over what the settings of one node say. Any node can become the one that accepts writes.
    fn read(&mut self, settings: &DatabaseSettings) {
        let no_snapshots = settings.values.get("save").filter(|of| of.value.as_deref() == Some("")).map(|of| of.span);
        let has_no_log = settings.lacks("appendonly") || settings.is("appendonly", "no").is_some();
        self.in_memory = self.in_memory.or(no_snapshots.filter(|_| has_no_log));
        let is_galera = settings.values.keys().any(|key| key.starts_with("wsrep-"));
        let engine = settings.is("default-storage-engine", "myisam aria memory csv archive");
        let is_alone = is_galera && settings.lacks("wsrep-replicate-myisam") && settings.lacks("wsrep-mode");
        self.unreplicated = self.unreplicated.or(engine.filter(|_| is_alone));
    }
}

/// The long options in the command and the variables of a service.
fn options(claim: &ApplicationClaim) -> DatabaseSettings {
    let lines = claim.env.iter().map(|(_, value)| value).chain([&claim.start]);
    let lines = lines.filter_map(|line| Some((line.known()?, line.span())));
    let words = lines.flat_map(|(line, at)| line.split_whitespace().map(move |word| (word, at)));
    let mut words = words.chain(claim.own.command.iter().map(|word| (word.value.as_str(), word.span))).peekable();
    let mut settings = DatabaseSettings::default();
    while let Some((word, at)) = words.next() {
        let Some(option) = word.strip_prefix("--") else { continue };
        let (key, value) = option.split_once(['=', ' ']).unwrap_or_else(|| {
            (option, words.next_if(|(next, _)| !next.starts_with("--")).map_or("true", |(next, _)| next))
        });
        let value = Some(value.trim_matches(['"', '\'']).to_owned());
        settings.values.insert(key.to_ascii_lowercase().replace('_', "-"), Spanned::new(value, at));
    }
    settings
}

/// Replicas whose data is only in their containers.
pub(super) fn gaps(system: &System, stores: &Stores) -> Vec<Gap> {
    let bare = stores.iter().filter(|(id, store)| !store.has_volume && system.components[**id].units.len() > 1);
    let gap = |(id, store): (&Id<Component>, &Store)| {
        let name = &system.components[*id].name.value;
        let cause = format!("`{name}` has no volume: its data is lost if all its containers are removed");
        Gap::new(Part::Component(*id), store.at, cause).about(Doubt::Data)
    };
    bare.map(gap).collect()
}

/// What these failures can destroy behind an entry.
pub(super) fn losses(search: &Search<'_, '_>, set: &[Failed]) -> Vec<Loss> {
    let system = search.system();
    let with = |faults: &[Fault]| -> Vec<Failed> { set.iter().copied().filter(|of| faults.contains(&of.1)).collect() };
    let disks = with(&[Fault::Disk, Fault::Lost]);
    let mut lost = Vec::new();
    for id in &search.ends(set) {
        let Some(own) = search.times.services.get(id) else { continue };
        let (name, size) = (&system.components[*id].name.value, system.components[*id].units.len());
        let mut lose = |what, at| lost.push(Loss { what, after: super::names::failures(system, set), at });
        let store = search.times.stores.get(id);
        // A primary that starts again before the failover is empty, and its replicas copy that.
        let emptied = store.and_then(|of| of.in_memory).filter(|_| search.lost(*id, &with(&[Fault::Exits])) > 0);
        let wiped = store.filter(|_| search.lost(*id, &disks) >= size).map(|of| of.at);
        if let Some(at) = emptied.or(wiped) {
            lose(format!("the data of `{name}`"), at);
            continue;
        }
        if let Some(at) = store.and_then(|of| of.unreplicated).filter(|_| search.lost(*id, &disks) > 0) {
            lose(format!("the tables of `{name}` with this engine, which Galera does not replicate"), at);
        }
        if let Some(failover) = own.failover {
            let replicas = if search.times.one_standby.contains(id) { 2 } else { own.needed().max(2) };
            let (failed, copies) = if failover.value.is_synchronous { (&disks[..], replicas) } else { (set, 1) };
            if search.lost(*id, failed) >= copies {
                lose(format!("the last writes to `{name}`"), failover.span);
            }
        }
    }
    lost
}
