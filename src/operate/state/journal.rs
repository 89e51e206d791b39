//! The journal: which generation is installed, and how far a change has got.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::operate::lost::LostHost;
use crate::operate::ownership::{Applied, Identity};
use crate::operate::task::Task;

/// How many complete generations the hosts keep.
pub const KEPT: usize = 10;

/// Every host has a copy. That with the highest `serial` counts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Journal {
    /// Grows with every write.
    pub serial: u64,
    /// `None`: an earlier release wrote the journal.
    #[serde(default)]
    pub identity: Option<Identity>,
    /// The changes, oldest first.
    #[serde(default)]
    pub history: Vec<Applied>,
    /// The volumes that `--take-over` has made the cluster's. Docker cannot change their labels.
    #[serde(default)]
    pub adopted: BTreeSet<String>,
    /// Machines that have left the cluster with their members.
    #[serde(default)]
    pub lost: Vec<LostHost>,
    /// The complete generations. The last one is installed.
    pub generations: Vec<Generation>,
    /// The changes that have begun since. Only the last one can be continued.
    pub runs: Vec<Run>,
    /// The ids of destructive steps that wait for consent, by the generation that had the data.
    pub undecided: BTreeMap<u32, BTreeSet<String>>,
    /// If the last change was a rollback: to this generation. A repeated `hacc rollback` does not undo it.
    pub rollback_to: Option<u32>,
    /// Hosts whose members `hacc drain` has stopped.
    pub drained: BTreeSet<String>,
    /// The restores that have begun and not completed, by component.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub restores: BTreeMap<String, Restore>,
}

/// A restore that may have changed data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Restore {
    /// The folder of the backup, as the operator named it.
    pub backup: String,
    /// The folder with the earlier data, on the operator's machine.
    pub copy: Option<String>,
    /// `USER@MACHINE`.
    pub operator: String,
    /// When it began, in UTC.
    pub time: String,
}

/// A set of files that the cluster has run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Generation {
    /// From 1. Changes that were not completed leave gaps.
    pub number: u32,
    /// When it was applied, in UTC.
    pub time: String,
    /// Who applied it: `USER@MACHINE`.
    pub operator: String,
}

/// A change that has begun.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Run {
    /// The number of the generation that it installs.
    pub generation: u32,
    /// The `serial` of the journal at its start; a part of the ids of its commands.
    pub id: u64,

    pub tasks: Vec<Task>,
    /// How many tasks are complete.
    pub done: usize,
    /// How many tasks may have changed something: `done`, or one more.
    pub begun: usize,
    /// The outages that were announced.
    pub outages: Vec<String>,
}

impl Run {
    /// The name under which the hosts record the commands of its `n`th task.
    pub fn task_id(&self, n: usize) -> String {
        format!("{}-{n}", self.id)
    }
}

impl Journal {
    /// The number of the installed generation.
    pub fn installed(&self) -> Option<u32> {
        self.generations.last().map(|generation| generation.number)
    }

    /// The generations of which members can have files, oldest first.
    pub fn in_use(&self) -> impl Iterator<Item = u32> {
        self.installed().into_iter().chain(self.runs.iter().map(|run| run.generation))
    }

    /// All generations that the hosts have to keep.
    pub fn kept(&self) -> impl Iterator<Item = u32> {
        self.generations.iter().map(|of| of.number).chain(self.in_use()).chain(self.undecided.keys().copied())
    }

    /// Records that the cluster runs a generation.
    pub fn complete(&mut self, generation: Generation) {
        self.runs.clear();
        if self.installed() != Some(generation.number) {
            self.generations.push(generation);
        }
        self.generations.drain(..self.generations.len().saturating_sub(KEPT));
    }
}
