//! The changes from one cluster to another, before anything is done: in the model, in the files, and to running
//! containers.
//!
//! ```text
//!  Side (old) ─┐            ┌─► model     what changed in the topology, in the terms of the cluster
//!              ├─► compare ─┼─► files     which files change, with masked secrets on both sides
//!  Side (new) ─┘            ├─► impact    the effect on each service, and the steps in order
//!                           └─► findings  which the change causes, and which it fixes
//! ```
//!
//! Both sides are whole topologies, wherever they come from: a file, a revision of git, or an output folder, which keeps the
//! topology that it was built from.

pub(crate) mod compose;
pub mod files;
mod findings;
mod hidden;
pub mod impact;
mod machines;
pub mod model;
mod pairs;
mod read;

pub use findings::Findings;
pub use hidden::Secrecy;
pub use impact::last_copy;
pub(crate) use machines::renamed as renamed_hosts;
pub use read::{UnrenderedSide, sides};

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::check::Checked;
use crate::emit::templates::Ability;
use crate::emit::{Object, Service, Tree};
use crate::inputs::Target;
use crate::source::Spanned;
use crate::store::ManualEdit;
use crate::system::System;
use crate::threads;
use crate::values::Version;

/// One of the two clusters that are compared.
pub struct Side {
    /// Its name: `topo.kdl`, `out`, `topo.kdl at origin/main`.
    pub name: String,
    /// The checked topology, and what follows from it.
    pub checked: Arc<Checked>,
    /// Its files. They hold the names of secrets instead of the values.
    pub tree: Tree,
    /// What its files are for.
    pub target: Target,
    /// What Compose runs, as it is planned.
    pub(crate) services: Vec<Service>,
    /// What Kubernetes has, as it is planned.
    objects: Vec<Object>,
    /// Whether a template of the user may have written the compose files: those may run something else.
    pub(crate) own_compose: bool,
    /// What its scripts can do.
    pub(crate) abilities: Vec<Ability>,
    /// Whether it is an output folder.
    pub is_built: bool,
    /// Of an output folder: the release of hacc that wrote it.
    built_by: Option<Version>,
    /// Of the old side: if a change to it is not complete, the services that it may have started.
    pub unfinished: Option<BTreeSet<String>>,
    /// Of an output folder: what was changed there since it was built.
    pub by_hand: Vec<ByHand>,
    /// Of the old side: renamed hosts, each with its old and its new name. Everything else here has the new names.
    pub renamed_hosts: Vec<[Spanned<String>; 2]>,
    /// What is known of its secrets.
    pub secrets: Secrecy,
    /// Of the old side, if the running cluster was asked: when each node changes.
    pub turns: BTreeMap<String, Turn>,
    /// Of the old side: only a host that was absent has it. The cluster has judged and made the change, so nothing refuses it.
    pub is_left_over: bool,
    /// Of the new side: the hosts on which no command can run for a cluster.
    pub absent: BTreeSet<String>,
    /// If the running cluster was asked: the paths at which the image of each node declares a volume.
    pub image_volumes: BTreeMap<String, Vec<String>>,
}

/// When a running node changes, among those of its component.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Turn {
    /// It serves no clients, and the change may repair it.
    Unhealthy,
    /// It has no special role.
    #[default]
    Ordinary,
    /// It is a primary or holds a VIP. As the last one, it causes only one failover.
    Primary,
}

impl Side {
    /// The model of a cluster, without its files.
    #[must_use]
    pub fn new(name: String, checked: impl Into<Arc<Checked>>) -> Self {
        Self {
            name,
            checked: checked.into(),
            tree: Tree::default(),
            target: Target::Docker,
            services: Vec::new(),
            objects: Vec::new(),
            own_compose: false,
            abilities: Ability::ALL.into(),
            is_built: false,
            built_by: None,
            unfinished: None,
            by_hand: Vec::new(),
            renamed_hosts: Vec::new(),
            secrets: Secrecy::default(),
            turns: BTreeMap::new(),
            is_left_over: false,
            absent: BTreeSet::new(),
            image_volumes: BTreeMap::new(),
        }
    }
}

/// A file that was changed after hacc wrote it.
#[derive(Clone, PartialEq, Eq)]
pub struct ByHand {
    /// Relative to the output folder.
    pub path: String,
    /// What was done to it.
    pub hand: ManualEdit,
    /// Its text now, if that was changed. It may hold secrets: only [`files`] decides what is shown of it.
    text: Vec<u8>,
    /// Whether it may hold an unknown secret, by the text that hacc wrote there or would write today.
    secret: bool,
}

/// Renamed units: from the old name to the new one. Only `was=` renames a unit; it counts while the old side has that
/// name and the new one does not.
#[must_use]
pub fn renames<'a>(old: &'a System, new: &'a System) -> BTreeMap<&'a str, &'a str> {
    let names = |system: &'a System| -> BTreeMap<&'a str, Option<&'a str>> {
        let units = system.units.values();
        units.map(|unit| (unit.name.value.as_str(), unit.was.as_ref().map(|was| was.value.as_str()))).collect()
    };
    let (before, after) = (names(old), names(new));
    let told = after.iter().filter_map(|(name, was)| Some(((*was)?, *name)));
    told.filter(|(was, name)| before.contains_key(was) && !after.contains_key(was) && !before.contains_key(name))
        .collect()
}

/// All that differs between two sides.
#[derive(Clone, Debug)]
pub struct Difference<'a> {
    /// Changes of the topology.
    pub model: Vec<model::Change>,
    /// The effect on running containers.
    pub impact: impact::Impact<'a>,
    /// Changes of the files.
    pub files: Vec<files::FileChange>,
    /// Changes by hand in an output folder.
    pub by_hand: Vec<files::HandChange>,
    /// Findings that only the new side has, and those that only the old one has.
    pub findings: Findings<'a>,
    /// What hand-written files say and the topology does not; access rules first.
    pub left_out: Vec<LeftOut>,
}

/// A statement of hand-written files that the files built from a topology do not have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeftOut {
    /// What it is about: `access`, `traffic`, `container` or `setting`.
    pub concern: &'static str,
    /// Its place.
    pub place: crate::source::Place,
    /// Its words on one line, without secrets.
    pub text: String,
    /// What follows from its loss, where that is not obvious.
    pub means: Option<&'static str>,
}

impl std::fmt::Display for LeftOut {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}: {}:{}: {}", self.concern, self.place.path, self.place.line, self.text)?;
        self.means.map_or(Ok(()), |means| write!(f, " ({means})"))
    }
}

impl Difference<'_> {
    /// Whether there is no difference.
    #[must_use]
    pub fn is_none(&self) -> bool {
        let written = self.files.is_empty() && self.by_hand.is_empty() && self.left_out.is_empty();
        self.model.is_empty() && written && self.findings.new.is_empty() && self.findings.gone.is_empty()
    }
}

/// Compares only what two sides describe, not their files: for a cluster whose files hacc did not write.
#[must_use]
pub fn compare_models<'a>(old: &'a Side, new: &'a Side) -> Difference<'a> {
    let mut model = model::changes(old, new);
    // Their description is a text that no one can open.
    for change in &mut model {
        change.before.clear();
    }
    Difference {
        model,
        impact: impact::Impact::default(),
        files: Vec::new(),
        by_hand: Vec::new(),
        findings: findings::findings(old, new),
        left_out: Vec::new(),
    }
}

/// Compares two sides.
#[must_use]
pub fn compare<'a>(old: &'a Side, new: &'a Side) -> Difference<'a> {
    let (files, findings) = (files::changes(old, new), findings::findings(old, new));
    Difference { by_hand: files::by_hand(old, new, &files), files, findings, ..effects(old, new) }
}

/// Only the changes of the model and of the values of secrets.
#[must_use]
pub fn changes(old: &Side, new: &Side) -> Vec<model::Change> {
    let mut changes = model::changes(old, new);
    hidden::tell(old, new, &mut changes);
    changes
}

/// Only the changes of the model, and their effect on running containers. Files and findings are not compared: their lists are empty.
#[must_use]
pub fn effects<'a>(old: &'a Side, new: &'a Side) -> Difference<'a> {
    let (mut model, mut impact) = threads::join(|| changes(old, new), || impact::impact(old, new));
    hidden::redact_impact(new, &mut impact);
    if new.target == Target::Kubernetes {
        // Containers, volumes and addresses are others there; the effects tell what a change means.
        for change in &mut model {
            change.means = None;
        }
    }
    let findings = Findings::default();
    Difference { model, impact, files: Vec::new(), by_hand: Vec::new(), findings, left_out: Vec::new() }
}
