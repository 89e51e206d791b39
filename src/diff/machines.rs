//! Renamed hosts: a machine is the same as long as it has its address.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;

use crate::emit::{Artifact, Tree};
use crate::source::Spanned;
use crate::system::{Host, Id, System};

use super::Side;

/// Gives the hosts of the old side the names that the new side has for the same machines, with their files.
pub(super) fn follow(old: &mut Side, new: &Side) {
    let renamed = renamed(&old.checked.system, &new.checked.system);
    if renamed.is_empty() {
        return;
    }
    let mut folders: BTreeMap<String, String> = BTreeMap::new();
    for (id, name) in renamed {
        let host = &mut Arc::make_mut(&mut old.checked).system.hosts[id];
        folders.insert(host.name.value.clone(), name.value.clone());
        old.renamed_hosts.push([host.name.clone(), name.clone()]);
        host.name.value = name.value;
    }
    let moved = |path: &str| {
        let (host, rest) = path.split_once('/')?;
        Some(format!("{}/{rest}", folders.get(host)?))
    };
    let artifact = |artifact: Artifact| match moved(artifact.path().as_str()) {
        Some(path) => artifact.at(path),
        None => artifact,
    };
    let artifacts = std::mem::take(&mut old.tree).into_artifacts();
    old.tree = Tree::new(artifacts.into_iter().map(artifact).collect()).unwrap_or_default();
    for by_hand in &mut old.by_hand {
        if let Some(path) = moved(&by_hand.path) {
            by_hand.path = path;
        }
    }
}

/// Hosts whose names only the old side has, with the names that only the new side has for their addresses.
pub(crate) fn renamed(old: &System, new: &System) -> Vec<(Id<Host>, Spanned<String>)> {
    let names = |system: &System| system.hosts.values().map(|host| host.name.value.clone()).collect::<BTreeSet<_>>();
    let (before, after) = (names(old), names(new));
    let come = new.hosts.values().filter(|host| !before.contains(&host.name.value));
    let mut come: BTreeMap<IpAddr, Spanned<String>> =
        come.filter_map(|host| Some((*host.address.known()?, host.name.clone()))).collect();
    let gone = old.hosts.iter().filter(|(_, host)| !after.contains(&host.name.value));
    gone.filter_map(|(id, host)| Some((id, come.remove(host.address.known()?)?))).collect()
}
