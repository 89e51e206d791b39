//! Data that stay on a host after their node has left.

use std::collections::{BTreeMap, BTreeSet};

use crate::system::{Program, Unit};

use super::rollout::Rollout;
use super::step::{Action, Precondition, Purpose, Step, Storage};
use super::{Destructive, Side};

/// All storage of a side, each after its host, with the node that uses it.
fn storage(side: &Side) -> BTreeMap<(&str, Storage<'_>), &Unit> {
    let system = &side.checked.system;
    let volumes: BTreeMap<&str, _> = side.services.iter().map(|of| (of.name.as_str(), &of.named_volumes)).collect();
    let mut all = BTreeMap::new();
    for (id, unit) in system.units.iter() {
        let (host, name) = (system.hosts[unit.host].name.value.as_str(), unit.name.value.as_str());
        let used = match (system.is_packaged(id), system.components[unit.component].program, volumes.get(name)) {
            (true, Program::Rabbitmq, _) => vec![Storage::Broker(name)],
            (true, Program::Consul, _) => vec![Storage::Consul],
            (false, _, Some(volumes)) => volumes.iter().map(|(_, volume)| Storage::Volume(volume)).collect(),
            _ => Vec::new(),
        };
        all.extend(used.into_iter().map(|storage| ((host, storage), unit)));
    }
    all
}

impl<'a> Rollout<'a, '_> {
    /// Checks that nodes which join a running cluster find no data of a removed node of their name: with them, they
    /// would act as members that the others have forgotten.
    pub(super) fn check_storage(&self) -> Vec<Step<'a>> {
        let (before, after) = (storage(self.old), storage(self.new));
        let kept = || after.iter().filter(|(at, _)| before.contains_key(at)).map(|(_, unit)| *unit);
        let running: BTreeSet<_> = kept().map(|unit| unit.component).collect();
        let members: BTreeSet<_> = kept().map(|unit| &unit.name.value).collect();
        let joins = |unit: &Unit| {
            let component = &self.new.checked.system.components[unit.component];
            let is_cluster = component.program.is_store() || self.majorities.contains(component.name.value.as_str());
            is_cluster && running.contains(&unit.component) && !members.contains(&unit.name.value)
        };
        let check = |(&(host, storage), unit): (&(&'a str, Storage<'a>), &&'a Unit)| {
            let node = unit.name.value.as_str();
            self.services.step(
                host,
                &[node],
                Purpose::CheckStorage(node),
                vec![Action::Require(Precondition::NoStaleData(storage))],
            )
        };
        after.iter().filter(|(_, unit)| joins(unit)).map(check).collect()
    }

    /// Deletes the storage that no node uses any more.
    pub(super) fn destroy_storage(&self) -> Vec<Destructive<'a>> {
        let after = storage(self.new);
        let destroy = |((host, storage), unit): ((&'a str, Storage<'a>), &'a Unit)| {
            let node = unit.name.value.as_str();
            let id = match storage {
                Storage::Volume(name) => format!("volume/{host}/{name}"),
                Storage::Broker(_) | Storage::Consul => format!("data/{host}/{node}"),
            };
            let step = self.services.step(
                host,
                &[node],
                Purpose::DeleteStorage(storage),
                vec![Action::DeleteStorage(storage)],
            );
            Destructive { id, destroys: "all that the node has stored there", step }
        };
        storage(self.old).into_iter().filter(|(at, _)| !after.contains_key(at)).map(destroy).collect()
    }
}
