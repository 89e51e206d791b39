//! The test of an import: the files that hacc would build from the topology are read like those that people have, and compared.

use std::collections::BTreeSet;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::{FxHashMap, FxHashSet};

use super::existing::{Beside, Existing};
use super::names::Names;
use super::outside;
use crate::check::Checked;
use crate::diagnostic::Diagnostic;
use crate::diff::Side;
use crate::diff::model::{self, Aspect, Change, Sort, Subject};
use crate::emit::Tree;
use crate::readers::folder::Folder;
use crate::readers::statements::{Keys, Part, Reading, Sheet, container_key};
use crate::source::SourceMap;
use crate::system::{Fact, Program, System};
use crate::values::SecretSource;
use crate::world::Memory;

/// The files of a topology, read.
pub(super) struct Built<'a> {
    pub files: Existing,
    pub sources: SourceMap,
    pub topology: &'a System,
}

impl<'a> Built<'a> {
    pub(super) fn read(tree: &Tree, topology: &'a System) -> Self {
        // Files of the user are no part of what hacc writes, and may look like another cluster.
        let own =
            tree.iter().filter(|file| !matches!(file.template, "docker/files" | "docker/image" | crate::emit::SCRIPT));
        let world = own.fold(Memory::new(), |world, file| {
            // A start script copies the files of a broker from the mounted folder to their place.
            let text = || file.text().replace("= /etc/rabbitmq/definitions", "= /etc/hacc/definitions");
            let is_conf = file.path().file_name() == Some("rabbitmq.conf");
            world.file(file.path(), if is_conf { text().into_bytes() } else { file.body.bytes().into_owned() })
        });
        let beside = Beside { here: Utf8Path::new("/"), topology: Utf8Path::new("") };
        // A folder such as `old` or `test` is read only if it is named, and hosts and nodes can have such names.
        let folders =
            tree.iter().flat_map(|file| file.path().ancestors().skip(1).map(Utf8Path::to_owned).collect::<Vec<_>>());
        let folders: BTreeSet<Utf8PathBuf> = folders.collect();
        let folders: Vec<Utf8PathBuf> = folders.into_iter().collect();
        let foreign = topology.units.values().filter(|unit| topology.components[unit.component].program.is_foreign());
        let foreign: FxHashSet<&str> = foreign.map(|unit| unit.name.value.as_str()).collect();
        let mut sources = SourceMap::new();
        // All hosts of a topology are one deployment.
        let folder = Folder::read(&world, &folders, &mut sources);
        let files = Existing::read_with(&world, folder, beside, &foreign, &sources);
        Self { files, sources, topology }
    }

    /// Each container with each of its networks.
    pub(super) fn networks(&self) -> Vec<(&str, &str)> {
        let services = self.files.adopted.folder.projects.iter().flat_map(|project| &project.model.services);
        services.flat_map(|of| of.networks.iter().map(move |on| (of.name.written(), on.network.written()))).collect()
    }

    /// Their statements.
    pub(super) fn sheet(&self) -> Sheet {
        let adopted = &self.files.adopted;
        let names = Names::of(&adopted.system);
        Reading { adopted, names: names.units(), addresses: &addresses(self.topology) }.sheet()
    }

    /// All that they say.
    pub(super) fn keys(&self) -> Keys {
        let (mut keys, system) = (self.sheet().keys, self.topology);
        let is_outside = |value: &Fact<String>| {
            value.secret().is_some_and(|id| matches!(system.secrets[id].source, SecretSource::Env(_)))
        };
        let cookies = system.cookies.values().filter(|claim| is_outside(&claim.cookie));
        let cookies = cookies.flat_map(|claim| outside::COOKIES.map(|name| (claim.unit, name)));
        let users = system.users.values().filter(|claim| is_outside(&claim.password));
        let users = users.flat_map(|claim| &system.components[claim.cluster].units);
        for (unit, name) in cookies.chain(users.map(|unit| (*unit, outside::PASSWORD))) {
            keys.add(&system.units[unit].name.value, container_key(Part::Variable(name)));
        }
        for claim in system.applications.values() {
            let (own, units) = (&claim.own, &system.components[claim.application].units);
            let starts = claim.start.known().is_some() || !own.command.is_empty();
            let parts =
                [(starts, Part::Start), (own.health.is_some(), Part::Health), (own.recipe.is_some(), Part::Build)];
            let mut parts: Vec<Part<'_>> = parts.into_iter().filter_map(|(has, part)| has.then_some(part)).collect();
            parts.push(Part::Replicas(units.len()));
            parts.extend(
                claim.env.iter().filter(|(_, value)| is_outside(value)).map(|(name, _)| Part::Variable(&name.value)),
            );
            // A single file keeps its name.
            let paths = own.files.iter().flat_map(|files| {
                let name = Utf8Path::new(&files.path.value).file_name().unwrap_or_default();
                [files.at.value.clone(), format!("{}/{name}", files.at.value)]
            });
            let paths: Vec<String> = paths.collect();
            parts.extend(paths.iter().map(|path| Part::Files(path)));
            for unit in units {
                for part in &parts {
                    keys.add(&system.units[*unit].name.value, container_key(*part));
                }
            }
        }
        keys
    }
}

/// Who answers at each address and port of a topology.
fn addresses(system: &System) -> FxHashMap<String, String> {
    let mut found = FxHashMap::default();
    for (id, listen) in system.listens.iter() {
        let (unit, Some(port)) = (&system.units[listen.unit], listen.port.known()) else { continue };
        let own = unit.addresses.iter().filter_map(|claim| system.addresses[*claim].ip.known());
        found.extend(own.map(|ip| (format!("{ip}:{port}"), id)));
    }
    for claim in system.publishes.values() {
        let address = system.hosts[claim.host].address.known().zip(claim.port.known());
        found.extend(address.map(|(ip, port)| (format!("{ip}:{port}"), claim.listen)));
    }
    let name = |(address, id)| {
        let listen: &crate::system::ListenClaim = &system.listens[id];
        Some((address, format!("{}:{}", system.units[listen.unit].name.value, listen.port.known()?)))
    };
    found.into_iter().filter_map(name).collect()
}

/// The values of the model that the files have, and the built ones have otherwise. What hacc adds is no difference.
pub(super) fn changes(files: &Existing, built: &Built<'_>, topology: &Checked) -> Result<Vec<Change>, Vec<Diagnostic>> {
    let side = |files: &Existing| {
        files.in_words(topology, &super::native::Kept::default()).map(|of| Side::new(String::new(), of.checked))
    };
    let mut changes = model::changes(&side(files)?, &side(&built.files)?);
    // hacc names ports that share a number after their host names; the statements compare where each of these leads.
    let added: FxHashSet<_> = changes.iter().filter(|of| of.sort == Sort::Added).filter_map(port).collect();
    changes.retain(|change| is_said(change) && port(change).is_none_or(|port| !added.contains(&port)));
    Ok(changes)
}

/// The proxy and the number of a port that is added or removed as a whole, if it is known where it leads.
fn port(change: &Change) -> Option<(String, i64)> {
    let Subject::Port { proxy, number } = &change.subject else { return None };
    let is_described = change.old.is_some() || change.new.is_some();
    (change.aspect == Aspect::Whole && is_described).then(|| (proxy.clone(), *number))
}

/// Whether the files that were read say something else. What this comparison cannot see is left to that of the statements.
fn is_said(change: &Change) -> bool {
    // hacc copies files of TLS, and pages for errors, into the folders of the containers.
    const COPIES: [&str; 3] = ["/etc/hacc/tls", "/etc/hacc/send-", "/etc/hacc/error-"];
    let sees_thing = match change.subject {
        // Which containers are one component is a guess for built files too.
        Subject::Component(Program::Rabbitmq) => change.sort != Sort::Removed,
        // hacc starts other programs by a script of its own, from images and with volumes under names of its own.
        Subject::Component(program) | Subject::Member(program) => !program.is_foreign(),
        Subject::Secret => false,
        Subject::Port { .. } | Subject::Other => true,
    };
    let sees_fact = match &change.aspect {
        // Files have passwords, but no names for them: equal names are a coincidence.
        Aspect::Secret | Aspect::Servers | Aspect::OrderOfNames => false,
        Aspect::Files(files) => !files.iter().any(|file| COPIES.iter().any(|start| file.starts_with(start))),
        Aspect::Whole | Aspect::Other => true,
    };
    change.old.is_some() && change.sort != Sort::Renamed && sees_thing && sees_fact
}
