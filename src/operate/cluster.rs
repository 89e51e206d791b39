//! Connects to the hosts of a topology, and reads what they have installed.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use camino::Utf8Path;

use super::build::{Build, Reader, used_hosts};
use super::state::{File, Holder, HostState, Journal, LIMIT, Objects, Snapshot, TRANSFER_LIMIT, call};
use super::{Access, CheckoutCopy, Failure};
use crate::check::Checked;
use crate::diagnostic::Diagnostic;
use crate::inputs::SecretOptions;
use crate::remote::{Fleet, Machine, Unreachable, quoted};
use crate::secrets::Need;
use crate::source::SourceMap;
use crate::store::MANIFEST;
use crate::threads::map_waiting;
use crate::world::World;

/// Which cluster to operate.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    /// A topology, or an output folder.
    pub path: &'a Utf8Path,
    /// The output folder of the topology.
    pub out: &'a Utf8Path,
    /// The way to the hosts.
    pub access: Access<'a>,
    /// Hosts that are not contacted, and whose steps are left out.
    pub lost: &'a [String],
    /// Those of them that the operator keeps from serving until a later run has reached them.
    pub fenced: &'a [String],
    /// Which secrets need values.
    pub secrets: SecretOptions,
}

/// The wanted state of a cluster, and the state of its hosts.
pub struct Cluster<'a> {
    pub(super) request: Request<'a>,
    pub(super) reader: Reader<'a>,
    /// What the hosts are to run.
    pub(super) target: Build,
    /// The files of the topology that have another text in the target, for a release or an absent host.
    pub(super) edits: super::stages::Texts,
    /// If the target comes from `hacc release`: its line in the list of generations.
    pub(super) release: Option<String>,
    /// The topology as the user has written it, for a command that builds it.
    pub(super) copy: Option<CheckoutCopy>,
    pub(super) fleet: Fleet,
    /// The hosts that answered.
    pub(super) hosts: BTreeMap<String, HostState>,
    /// The others, each with the reason.
    pub(super) silent: BTreeMap<String, String>,
    pub(super) journal: Journal,
    /// The generations that were read.
    pub(super) builds: BTreeMap<u32, Build>,
}

impl<'a> Cluster<'a> {
    /// Builds the topology in memory. No host is contacted.
    ///
    /// # Errors
    /// As for a build.
    pub fn new(request: Request<'a>, world: &'a dyn World, sources: &'a mut SourceMap) -> Result<Self, Failure> {
        let mut reader = Reader { world, sources, objects: Objects::default(), key: None };
        let target = if request.path.is_dir() { reader.folder(request.path) } else { reader.topology(request, None) }?;
        let (edits, release, fleet, hosts, silent, journal, builds) = Default::default();
        let is_applied = request.secrets.need == Need::All;
        let copy = is_applied.then(|| CheckoutCopy::of(&target, request.path, reader.sources, world));
        Ok(Self { request, reader, target, edits, release, copy, fleet, hosts, silent, journal, builds })
    }

    /// The wanted topology, and the texts to which its places refer.
    pub fn topology(&self) -> (&Checked, &SourceMap) {
        (&self.target.side.checked, self.reader.sources)
    }

    pub(super) fn name(&self) -> &str {
        &self.target.system().name.value
    }

    /// Reads the journal and the generations in use, and refuses those of another project.
    pub(super) fn connect(&mut self) -> Result<(), Failure> {
        self.read_state()?;
        self.require_own_cluster()
    }

    pub(super) fn read_state(&mut self) -> Result<(), Failure> {
        let hosts = used_hosts(self.target.system());
        let (mut machines, mut errors) = (Vec::new(), Vec::new());
        if hosts.is_empty() {
            let refusal = Diagnostic::new("no-nodes", format!("`{}` has no node on any host", self.name()));
            errors
                .push(refusal.help("declare a component. To end a cluster, run `hacc destroy` with its last topology"));
        }
        for host in &hosts {
            self.request
                .access
                .machine(host, hosts.len() == 1)
                .map_or_else(|no| errors.push(*no), |of| machines.push(of));
        }
        if !errors.is_empty() {
            return Err(errors.into());
        }
        self.add_machines(machines);
        self.require_host_names()?;
        let journals = self.hosts.values().filter_map(|host| host.journal.as_ref());
        self.journal = journals.max_by_key(|journal| journal.serial).cloned().unwrap_or_default();
        self.require_one_cluster()?;
        self.journal.clone().in_use().try_for_each(|number| self.load(number))?;
        let running = self.journal.in_use().filter_map(|number| self.builds.get(&number)).map(Build::system);
        let volumes = self.target.side.checked.running_volumes(running);
        if volumes.is_some() && self.target.inputs.is_some() {
            self.target = self.reader.topology(self.request, volumes)?;
        }
        self.require_host_names()
    }

    /// Refuses an `ssh=` that leads to the machine of another host. The old name of a renamed host is no longer in use.
    fn require_host_names(&self) -> Result<(), Failure> {
        for (name, host) in &self.hosts {
            if let Some(other) =
                host.name.as_ref().filter(|other| *other != name && self.fleet.machines.contains_key(*other))
            {
                let refusal =
                    Diagnostic::new("other-host", format!("the way to {name} leads to the machine of {other}"));
                return Err(refusal
                    .help("correct its `ssh=`. To rename a host, keep its address in that change")
                    .into());
            }
        }
        Ok(())
    }

    fn add_machines(&mut self, machines: Vec<Machine>) {
        let (topology, Request { lost, out, access, .. }) = (self.name().to_owned(), self.request);
        let read = |of: &Machine| {
            if lost.contains(&of.name) { Err("--lost names it".to_owned()) } else { HostState::read(of, &topology) }
        };
        let states = map_waiting(&machines, read);
        // Compose mounts the folders of `reload` by paths that are relative to the output folder.
        let watches = self.target.system().applications.values().any(|claim| !claim.reloads.is_empty());
        let out = camino::absolute_utf8(out).ok().filter(|_| watches);
        for (mut machine, state) in machines.into_iter().zip(states) {
            let name = machine.name.clone();
            match state {
                Ok(state) => {
                    let known = state.folder.clone().or_else(|| state.found.clone());
                    machine.folder = known.unwrap_or_else(|| match (access, &out) {
                        (Access::Local, Some(out)) => out.join(&name).into_string(),
                        (Access::Relay(_), _) if !state.is_home_taken => format!("{}/{name}", state.home),
                        _ => format!("{}/hacc/{topology}/{name}", state.home),
                    });
                    self.hosts.insert(name.clone(), state);
                }
                Err(why) => {
                    machine.shell = Box::new(Unreachable(why.clone()));
                    self.silent.insert(name.clone(), why);
                }
            }
            self.fleet.machines.insert(name, machine);
        }
    }

    /// Connects to the hosts that only another build has, and gives its renamed hosts their new names.
    pub(super) fn add_hosts_of(&mut self, build: &mut Build) {
        let (checked, wanted) = (build.side.checked.clone(), self.target.side.checked.clone());
        let mut machines = Vec::new();
        let renamed = crate::diff::renamed_hosts(&checked.system, &wanted.system);
        for host in
            used_hosts(&checked.system).into_iter().filter(|of| !self.fleet.machines.contains_key(&of.name.value))
        {
            let name = &host.name.value;
            if let Some((_, new)) = renamed.iter().find(|(id, _)| checked.system.hosts[*id].name.value == *name) {
                build.files.rename(name, &new.value);
                if self.journal.drained.remove(name) {
                    self.journal.drained.insert(new.value.clone());
                }
                continue;
            }
            // A host can stay in the topology without nodes, with a newer `ssh=`.
            let declared = wanted.system.hosts.values().find(|of| of.name.value == *name && of.ssh.is_some());
            machines.push(self.request.access.machine(declared.unwrap_or(host), false).unwrap_or_else(|refusal| {
                let shell = Box::new(Unreachable(refusal.message));
                Machine { name: name.clone(), packages: false, folder: String::new(), shell }
            }));
        }
        self.add_machines(machines);
    }

    /// Reads a generation from the hosts.
    pub(super) fn load(&mut self, number: u32) -> Result<(), Failure> {
        while !self.builds.contains_key(&number) {
            let files = self.stored_files(number)?;
            if files.0.get(MANIFEST).and_then(|file| self.reader.objects.get(file)).is_none() {
                return Err(Diagnostic::new(
                    "generation-missing",
                    format!("no host that answers has generation {number}"),
                )
                .help(format!(
                    "restore ~/hacc/{}/.state there, or delete it on all hosts and take the cluster over",
                    self.name()
                ))
                .into());
            }
            let (mut build, known) = (self.reader.stored(number, files)?, self.hosts.len());
            self.add_hosts_of(&mut build);
            self.require_one_cluster()?;
            // Further hosts have further parts of it.
            if self.hosts.len() == known {
                self.builds.insert(number, build);
            }
        }
        Ok(())
    }

    /// The files of a generation on the hosts that are connected, with their contents.
    pub(super) fn stored_files(&mut self, number: u32) -> Result<Snapshot, Failure> {
        self.fetch(|host| host.generations.get(&number))?;
        let parts = self.hosts.values().filter_map(|host| host.generations.get(&number));
        Ok(Snapshot(parts.flat_map(|part| part.0.clone()).collect()))
    }

    /// Gets those contents of some files of each host that are not here yet.
    fn fetch(&mut self, files: impl Fn(&HostState) -> Option<&Snapshot>) -> Result<(), Failure> {
        let replies = self.ask_within(TRANSFER_LIMIT, |name, host| {
            let mut script = String::new();
            for (path, file) in files(host).iter().flat_map(|files| files.stored_on(name)) {
                if self.reader.objects.get(file).is_none() {
                    let _ = writeln!(script, "fetch {} {}", file.digest, quoted(path));
                }
            }
            script
        })?;
        for bytes in replies.values().flat_map(|text| text.lines()).filter_map(|line| STANDARD.decode(line).ok()) {
            self.reader.objects.add(0, bytes);
        }
        Ok(())
    }

    /// Reads which of the files of all builds, and of `more`, the folders of the hosts have.
    pub(super) fn read_files(&mut self, more: Option<&Build>) -> Result<(), Failure> {
        let replies = self.ask(|name, _| {
            let builds = self.builds.values().chain([&self.target]).chain(more);
            let paths: BTreeSet<&str> = builds.flat_map(|build| build.files.of(name)).map(|(path, _)| path).collect();
            format!("list_files {}", paths.into_iter().map(quoted).collect::<Vec<_>>().join(" "))
        })?;
        for (name, host) in &mut self.hosts {
            host.add_files(name, replies.get(name).map_or("", String::as_str));
        }
        self.fetch(|host| Some(&host.files))
    }

    /// The file that a host has at a path of the output folder.
    pub(super) fn present(&self, path: &str) -> Option<&File> {
        self.hosts.get(crate::emit::top(path))?.files.0.get(path)
    }

    /// Runs a script that changes nothing on each host that answers, unless it is empty.
    pub(super) fn ask(&self, script: impl Fn(&str, &HostState) -> String) -> Result<BTreeMap<String, String>, Failure> {
        self.ask_within(LIMIT, script)
    }

    fn ask_within(
        &self,
        limit: Duration,
        script: impl Fn(&str, &HostState) -> String,
    ) -> Result<BTreeMap<String, String>, Failure> {
        let scripts = self.hosts.iter().map(|(name, host)| (&self.fleet.machines[name], script(name, host)));
        let (scripts, topology) = (scripts.filter(|(_, script)| !script.is_empty()).collect::<Vec<_>>(), self.name());
        let replies = map_waiting(&scripts, |(machine, script)| {
            let reply = call(machine, topology, script, limit);
            reply.map(|text| (machine.name.clone(), text)).map_err(|why| unusable(&machine.name, &why).into())
        });
        replies.into_iter().collect()
    }

    /// Refuses a change while a host is silent, locked, or operated through another login.
    pub(super) fn require_hosts(&self) -> Result<(), Failure> {
        let silent = self.silent.iter().filter(|(name, _)| !self.request.lost.contains(name) || self.hosts.is_empty());
        let mut errors: Vec<Diagnostic> = silent.map(|(name, why)| unusable(name, why)).collect();
        errors.extend(self.holder().map(|(host, holder)| holder.refusal(host)));
        for (name, _) in self.hosts.iter().filter(|(_, host)| host.is_foreign) {
            let folder = &self.fleet.machines[name].folder;
            let message = format!("{name} runs the cluster from {folder}, which is missing or belongs to another user");
            let refusal = Diagnostic::new("other-user", message).note("each user has its own cluster lock and journal");
            errors.push(refusal.help("log in as the owner of that folder, or restore it"));
        }
        if errors.is_empty() { Ok(()) } else { Err(errors.into()) }
    }

    /// A locked host, with the holder of its lock.
    pub(super) fn holder(&self) -> Option<(&str, Holder)> {
        self.hosts.iter().find_map(|(name, host)| Some((name.as_str(), Holder::alive(host.lock.as_ref()?)?)))
    }

    /// The hosts that do not answer, or that `--lost` names.
    pub(super) fn lost(&self) -> BTreeSet<String> {
        self.silent.keys().cloned().collect()
    }

    /// The hosts that had members, and have neither a generation nor services.
    pub(super) fn wiped(&self) -> BTreeSet<String> {
        let is_installed = self.journal.serial > 0 && self.journal.installed().is_some();
        let is_used = |name: &String| {
            self.base().system().units.values().any(|unit| self.base().system().hosts[unit.host].name.value == *name)
        };
        let empty = self.hosts.iter().filter(|(name, host)| {
            is_installed && host.generations.is_empty() && host.found.is_none() && is_used(name)
        });
        empty.map(|(name, _)| name.clone()).collect()
    }

    /// A number that no generation has had, on any host.
    pub(super) fn next_number(&self) -> u32 {
        let stored = self.hosts.values().flat_map(|host| host.generations.keys().copied());
        self.journal.kept().chain(stored).max().unwrap_or(0).saturating_add(1)
    }
}

pub(super) fn unusable(host: &str, why: &str) -> Diagnostic {
    Diagnostic::new("host-unusable", format!("hacc cannot use {host}: {why}"))
        .note("nothing was changed")
        .help(format!("remove that cause. If the host is down or gone, pass `--lost {host}`"))
}
