//! Deployments: which files are started together, for what, and how hacc knows.
//!
//! ```text
//! lines     the lines of a text, with the values of their variables
//! commands  what scripts, Makefiles, workflows, manuals and `.env` do with Compose files
//! changes   the variables, files and containers that they change besides
//! tasks     the commands that Ansible's modules stand for
//! programs  where Python, Go and the like start Compose
//! uses      the files that each of these commands means
//! names     what the words of a path say
//! choice    the files that one `docker compose` merges, and whether Swarm runs them
//! amendment how the commands start them otherwise than they are written
//! effects   what all scripts near a project change, and the services that they stop
//! spare     the configurations that nothing starts
//! hosts     each machine with its projects or files: its purpose, and the hosts that it can never run with
//! links     the hosts that belong together
//! files     the files of each deployment
//! ```

mod amendment;
mod changes;
mod choice;
mod commands;
mod effects;
mod files;
mod hosts;
mod lines;
mod links;
pub(super) mod names;
mod programs;
mod spare;
mod tasks;
#[cfg(test)]
mod tests;
mod uses;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use camino::{Utf8Path, Utf8PathBuf};

use super::folder::Folder;
use super::machines::Machines;
use crate::source::Span;

pub use amendment::Amendment;
pub(super) use choice::choose;
pub(super) use commands::Commands;
pub(super) use hosts::{documented, whole_folders};
pub use links::Link;
pub(super) use programs::PROGRAMS;
pub(super) use spare::spare;

/// With more Compose files in one folder or for one pattern, hacc does not compare them: each may be an overlay.
const MAX_COMPARED: usize = 64;

/// The endings of manuals.
pub(super) const MANUALS: &str = "adoc md mdx rst";

/// Files that are started together. Only their VRIDs are compared with those of another deployment.
#[derive(Debug, Default)]
pub struct Deployment {
    /// Its Compose projects, and its machines without containers.
    pub parts: Vec<Part>,
    /// Why these belong together.
    pub links: BTreeSet<Link>,
    /// The numbers of its files in [`Folder::files`], in order. Other deployments can have some of them too.
    pub files: Vec<usize>,
    /// The numbers of its projects in [`Folder::projects`], in order.
    pub(super) projects: Vec<usize>,
    /// Those of its files that no member uses.
    pub(super) spare: BTreeSet<usize>,
    /// How many of its members are containers, or programs that a topology has.
    pub(super) size: usize,
    /// Whether it is a numbered form of a project: `lesson-2`, `v3`.
    pub(super) is_of_series: bool,
    pub(super) environment: Environment,
}

impl Deployment {
    /// The name of its first part.
    pub fn name(&self) -> &str {
        self.parts.first().map_or("", |part| part.name.as_str())
    }

    /// Whether it is left out of the report, of the verdicts and of an import.
    pub fn is_aside(&self) -> bool {
        !self.parts.is_empty() && self.parts.iter().all(|part| part.is_aside)
    }
}

/// A Compose project, or a machine without containers.
#[derive(Clone, Debug)]
pub struct Part {
    /// Its Compose files, or the folder or file of its machine.
    pub name: String,
    /// What it is for.
    pub purpose: Purpose,
    /// Why hacc believes that.
    pub evidence: Evidence,
    /// How its commands start it, if one may start it otherwise than it is written.
    pub amendment: Option<Amendment>,
    /// Whether Swarm runs it.
    pub is_swarm: bool,
    /// Whether it is left out of the report, of the verdicts and of an import.
    pub is_aside: bool,
    /// The number of its machine, if it is no project.
    pub(super) machine: Option<usize>,
}

/// The deployments, those that are set aside last. There is always one, and each file is in at least one.
pub(super) fn deployments(folder: &Folder, machines: &Machines) -> Vec<Deployment> {
    let hosts = hosts::all(folder, machines);
    let mut groups: BTreeMap<usize, (Deployment, Vec<&hosts::Host<'_>>)> = BTreeMap::new();
    for (host, (first, links)) in hosts.iter().zip(links::join(folder, machines, &hosts)) {
        let (deployment, own) = groups.entry(first).or_default();
        deployment.parts.extend_from_slice(&host.parts);
        deployment.links.extend(links);
        deployment.projects.extend(&host.projects);
        deployment.size += host.members.iter().filter(|one| one.service.is_some() || !one.program.is_foreign()).count();
        deployment.environment = host.site.environment;
        deployment.is_of_series |= host.is_of_series();
        own.push(host);
    }
    let mut all: Vec<_> = groups.into_values().collect();
    all.sort_by_key(|(deployment, _)| deployment.is_aside());
    if all.is_empty() {
        all.push((Deployment::default(), Vec::new()));
    }
    files::assign(folder, &mut all);
    all.into_iter().map(|(deployment, _)| deployment).collect()
}

/// What all hosts of a deployment have in common.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Environment {
    /// See [`names::stages`].
    pub stages: u8,
    purpose: Purpose,
    /// The number of the `--deployment` that names them.
    stated: Option<usize>,
}

impl Environment {
    fn of(folder: &Folder, path: &Utf8Path, purpose: Purpose, stated: Option<usize>) -> Self {
        let stages = if stated.is_some() { 0 } else { names::stages(folder, path) };
        Self { stages, purpose: if purpose == Purpose::Part { Purpose::Runs } else { purpose }, stated }
    }
}

/// The files of one `docker compose`.
#[derive(Clone, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the files")]
pub struct Invocation {
    /// Their numbers in [`Folder::files`], in the order in which Compose merges them.
    pub files: Vec<usize>,
    /// What it is for.
    pub purpose: Purpose,
    /// Why hacc believes that.
    pub evidence: Evidence,
    /// Whether it is left out of the report, of the verdicts and of an import.
    pub is_aside: bool,
    /// The place that shows that Swarm runs it, if it does.
    pub swarm: Option<Span>,
    pub(super) environment: Environment,
    /// Whether the user has listed its files, or hacc chose it for its folder.
    pub(super) is_default: bool,
    /// Whether it is laid over a file that is not among them.
    pub is_fragment: bool,
    /// The number of that file, if it is in the same folder.
    pub base: Option<usize>,
    /// Whether it needs a service, network or volume of another file, or may get one.
    pub(super) is_open: bool,
    /// Whether a command changes its services after the start.
    pub(super) is_amended: bool,
    /// How its commands start it, if one may start it otherwise than it is written.
    pub amendment: Option<Amendment>,
    /// The services that a command can stop.
    pub(super) stops: BTreeMap<String, Amendment>,
    /// The `--env-file` on which its commands agree.
    pub(super) env_files: Vec<Utf8PathBuf>,
    /// The host names that other files may add.
    pub(super) other_hosts: BTreeSet<String>,
}

impl Invocation {
    /// Whether it is known to run. Only then can it have an error.
    pub(super) fn is_started(&self) -> bool {
        let is_known = match self.evidence {
            Evidence::Stated => true,
            Evidence::Prepared(..) | Evidence::None => false,
            _ => self.amendment.as_ref().is_none_or(|amendment| !amendment.is_uncertain),
        };
        is_known && !self.is_aside
    }

    /// Its amendment, or else a command that stops one of its services.
    pub fn amendment_or_stop(&self) -> Option<&Amendment> {
        self.amendment.as_ref().or_else(|| self.stops.values().next())
    }

    /// Whether its commands start other services, but not this one.
    pub(super) fn leaves_out(&self, service: &str) -> bool {
        self.evidence != Evidence::Stated
            && self.amendment.as_ref().is_some_and(|amendment| amendment.unstarted.contains(service))
    }

    /// Whether these are several services, and none of its commands starts two of them.
    pub(super) fn separates(&self, services: &BTreeSet<&str>) -> bool {
        let is_apart = |left: &BTreeSet<String>| services.iter().filter(|name| !left.contains(**name)).count() <= 1;
        self.evidence != Evidence::Stated
            && services.len() > 1
            && self.amendment.as_ref().is_some_and(|amendment| amendment.left_out.iter().all(is_apart))
    }
}

/// What a deployment is for. The order matters: those after `Part` are set aside, or those after `Manual` if none runs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Purpose {
    /// It serves users.
    #[default]
    Runs,
    /// It completes other files.
    Part,
    /// Development or a demonstration.
    Development,
    /// It illustrates a manual.
    Manual,
    /// Tests.
    Test,
    /// Only `docker compose run` starts it.
    Task,
    /// It only builds images.
    Builds,
    /// The user has stated other deployments.
    Unstated,
}

/// How hacc knows that a deployment is used.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// The user says so, or has named the file.
    Stated,
    /// A command in this file and line.
    Command(Utf8PathBuf, usize),
    /// Commands only build or push its images. The first one is in this file and line.
    Prepared(Utf8PathBuf, usize),
    /// Compose reads a file of this name.
    DefaultName,
    /// A playbook or a script writes its files, from this template or script.
    Generated(Utf8PathBuf),
    /// Its programs read such files on a machine.
    Machine,
    /// Nothing names it.
    None,
}

impl fmt::Display for Part {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let swarm = if self.is_swarm { " in Swarm" } else { "" };
        let aside = if self.is_aside { "; set aside" } else { "" };
        let amendment = self.amendment.as_ref().map_or_default(|amendment| format!("; {amendment}"));
        write!(f, "{}: {}{swarm} ({}{amendment}){aside}", self.name.escape_debug(), self.purpose, self.evidence)
    }
}

impl fmt::Display for Purpose {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Runs => "runs",
            Self::Part => "a part",
            Self::Development => "for development",
            Self::Test => "for tests",
            Self::Manual => "in a manual",
            Self::Task => "a task",
            Self::Builds => "only builds images",
            Self::Unstated => "not in a stated deployment",
        })
    }
}

impl fmt::Display for Evidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Stated => f.write_str("you named it"),
            Self::Command(path, line) => write!(f, "by {}:{line}", path.as_str().escape_debug()),
            Self::Prepared(path, line) => {
                write!(f, "no command starts it; {}:{line} only builds its images", path.as_str().escape_debug())
            }
            Self::DefaultName => f.write_str("Compose reads a file of this name"),
            Self::Generated(path) => write!(f, "generated from {}", path.as_str().escape_debug()),
            Self::Machine => f.write_str("the files of a machine"),
            Self::None => f.write_str("no command starts it"),
        }
    }
}
