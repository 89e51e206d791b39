//! The two sides of a build into a folder that has an earlier one. They hold only the [scope](super::scope) of the change, and only the
//! texts of files that it touches: enough for its [effects](super::effects).

use std::collections::BTreeSet;
use std::sync::Arc;

use camino::Utf8Path;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::check::{Checked, claims_of};
use crate::plan::{Artifact, Tree, top};
use crate::ready::{FOR_KUBERNETES, Ready};
use crate::source::SourceMap;
use crate::store::{Facts, Standing};
use crate::syntax::Document;
use crate::system::System;
use crate::world::World;
use crate::{threads, topology};

use super::read::{Plans, Touched};
use super::scope::{Scope, differing};
use super::{Half, Side, WORTH_THREADS};

/// If a change concerns more containers, a build does not print its effect: that takes as long as the build itself, and `hacc diff` prints
/// it on request.
pub const MOST_CONTAINERS: usize = 1000;

/// Why a build has no sides.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Untold {
    /// The change concerns more than [`MOST_CONTAINERS`].
    TooLarge,
    /// The earlier build cannot be read, or not be compared with this one.
    Unreadable,
}

/// A build before it writes.
pub struct Rebuild<'a> {
    /// The output folder.
    pub out: &'a Utf8Path,
    /// What it holds.
    pub standing: &'a Arc<Standing>,
    /// The name of the topology's file.
    pub name: String,
    /// The topology.
    pub checked: &'a Arc<Checked>,
    /// Its parsed texts.
    pub documents: &'a [Document],
    /// The files beside it.
    pub ready: &'a Arc<Ready>,
    /// What the new manifest says of it.
    pub facts: &'a Facts,
    /// Its files.
    pub tree: &'a Tree,
}

impl Rebuild<'_> {
    /// The cluster before and after.
    ///
    /// # Errors
    /// Why they are not known. The build does not depend on them.
    pub fn sides(&self, world: &dyn World, sources: &mut SourceMap) -> Result<(Side, Side), Untold> {
        let (before, _) = self.standing.built().map_err(|_| Untold::Unreadable)?;
        let system = &self.checked.system;
        let mut paths = self.standing.touched(self.tree);
        // No program reads the README of a host.
        paths.retain(|path| path.split_once('/').is_none_or(|(_, rest)| rest != "README.txt"));
        let touched = &paths;
        let (old, new) = (topology::outline(&before.said), topology::outline(&self.checked.said));
        let mut changed = differing(&old, &new);
        let secrets = self.facts.values.iter().filter(|(name, print)| before.values.get(*name) != Some(print));
        changed.extend(secrets.map(|(name, _)| name.as_str()));
        add_users(&mut changed, &paths, system);
        let scope = Scope::of(&changed, [&old, &new]);
        let components = system.components.values().filter(|component| scope.has(&component.name.value));
        let units: Vec<_> = components.flat_map(|component| &component.units).collect();
        if units.len() > MOST_CONTAINERS {
            return Err(Untold::TooLarge);
        }
        // A manifest for Kubernetes and the script that installs packages cover all components. Packages use the LAN without naming it.
        let has_packages = system.hosts.values().any(|host| host.packages.is_some());
        let is_whole = units.len() == system.units.len()
            || before.topology.ends_with(FOR_KUBERNETES)
            || (has_packages && system.units.len() <= MOST_CONTAINERS)
            || units.iter().any(|unit| system.is_packaged(**unit));
        if !is_whole {
            let (old, new) = threads::both(
                threads::pay(system.units.len(), WORTH_THREADS),
                || Half::standing(world, self.out, Arc::clone(self.standing), &scope.text(&old), sources),
                || {
                    claims_of(
                        &topology::part(self.documents, |n| new.get(n).is_some_and(|top| scope.keeps(top))),
                        &self.checked.lock,
                    )
                },
            );
            let plans = old.and_then(|old| Plans::of(old, self.half().only(new?), Some(touched)));
            if let Some(plans) = plans.ok().filter(|plans| self.has_same_files(plans.new_files(), touched)) {
                return plans.sides().map_err(|_| Untold::Unreadable);
            }
        }
        if system.units.len() > MOST_CONTAINERS {
            return Err(Untold::TooLarge);
        }
        let old = Half::standing(world, self.out, Arc::clone(self.standing), &before.said, sources);
        old.and_then(|old| Plans::of(old, self.half(), Some(touched))?.sides()).map_err(|_| Untold::Unreadable)
    }

    fn half(&self) -> Half {
        Half::ready(self.name.clone(), Arc::clone(self.checked), Arc::clone(self.ready))
    }

    /// Whether a part alone gives the touched files that the whole topology gives. If not, they depend on more than the scope has.
    fn has_same_files(&self, part: &Tree, touched: Touched<'_>) -> bool {
        let is_same =
            |file: &Artifact| part.get(file.path()).is_some_and(|other| file.is_masked() || file.body == other.body);
        touched.iter().filter_map(|path| self.tree.get((*path).into())).all(is_same)
    }
}

/// Adds the components whose containers use these files. A file outside of the folder of one container concerns all components of its
/// host, and so does a change of the host itself.
fn add_users<'a>(changed: &mut FxHashSet<&'a str>, paths: &BTreeSet<&'a str>, system: &'a System) {
    let hosts: FxHashSet<&str> = paths.iter().map(|path| top(path)).chain(changed.iter().copied()).collect();
    let units = system.units.values().filter(|unit| hosts.contains(system.hosts[unit.host].name.value.as_str()));
    let places = units.map(|unit| {
        let (host, component) = (&system.hosts[unit.host].name, &system.components[unit.component].name);
        ((host.value.as_str(), unit.name.value.as_str()), component.value.as_str())
    });
    let places: FxHashMap<(&str, &str), &str> = places.collect();
    for (host, rest) in paths.iter().filter_map(|path| path.split_once('/')) {
        let component = rest.split_once('/').and_then(|(folder, _)| places.get(&(host, folder)));
        changed.insert(component.copied().unwrap_or(host));
    }
    let on_changed_hosts: Vec<&str> =
        places.iter().filter(|((host, _), _)| changed.contains(host)).map(|(_, component)| *component).collect();
    changed.extend(on_changed_hosts);
}
