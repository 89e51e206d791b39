//! `hacc destroy`. The state goes last, so that a repeated command still knows what is the cluster's.

use std::collections::{BTreeMap, BTreeSet};

use crate::commands::Storage;
use crate::diagnostic::Diagnostic;
use crate::operate::cluster::unusable;
use crate::operate::execute::Executor;
use crate::operate::maintain::Proposal;
use crate::operate::member::Members;
use crate::operate::observe::Observer;
use crate::operate::ownership::{FUNCTIONS, Foreign, Inventory, Resource};
use crate::operate::planner::{self, Aim, Command, Goal, Stop, Task};
use crate::operate::state::{TRANSFER_LIMIT, call};
use crate::operate::{Cluster, Console, Failure, preview};
use crate::remote::{Unreachable, quoted};

type Inventories = BTreeMap<String, Inventory>;

impl Cluster<'_> {
    /// Removes the cluster from its hosts. Its data go only if `delete_data` is its name; they keep its folder and state there.
    ///
    /// # Errors
    /// If the hosts have another cluster, or a step fails.
    pub fn destroy(&mut self, delete_data: Option<&str>, console: &dyn Console) -> Result<(), Failure> {
        let name = self.name().to_owned();
        if let Some(other) = delete_data.filter(|other| *other != name) {
            let refusal =
                Diagnostic::new("other-topology", format!("--delete-data names `{other}`, and this is `{name}`"));
            return Err(refusal
                .note("nothing was changed")
                .help("check that this is the topology that you mean")
                .into());
        }
        self.connect()?;
        self.require_hosts()?;
        if self.builds.is_empty() {
            return self.destroy_unused(console);
        }
        // A probe would run in such a container. A service that has another owner by now is not in the inventory.
        let foreign = self.foreign(false)?;
        let errors: Vec<Diagnostic> =
            foreign.iter().filter(|of| of.resource == Resource::Container).map(Foreign::refusal).collect();
        if !errors.is_empty() {
            return Err(errors.into());
        }
        let (side, mut observer) = self.generations_in_use()?;
        let mut remains = self.read_all_generations();
        self.require_hosts()?;
        remains.extend(self.leftovers()?);
        self.leave_out_bare_hosts(&mut remains, console)?;

        let inventories = self.inventories()?;
        let has_mounts = observer.members.values().any(|of| of.has_storage && !of.is_packaged())
            || side.checked.system.applications.values().any(|claim| !claim.reloads.is_empty());
        let is_whole = delete_data.is_some() || !has_mounts && inventories.values().all(|of| of.data().is_empty());
        observer.members = self.existing(&observer, &inventories);
        let health = observer.ask(&self.fleet, observer.members.keys());
        let mut tasks = planner::stops(&observer.members, &health, |_| true, false);
        tasks.extend(inventories.iter().flat_map(|(host, inventory)| self.removals(host, inventory, is_whole)));
        tasks.extend(self.firewall_removals());
        let later = self.hosts.keys().filter(|_| is_whole).map(|host| {
            task(
                "remove-state",
                host,
                format!("remove {} and the state, with all generations", self.fleet.machines[host].folder),
                "",
            )
        });
        let later: Vec<Task> = later.collect();
        if !is_whole {
            remains.extend(inventories.iter().map(|(host, inventory)| {
                let data = inventory.data().into_iter().map(Storage::name);
                let folder = format!("{} and the state, with secrets", self.fleet.machines[host].folder);
                format!("{host}: {}", data.chain([folder]).collect::<Vec<_>>().join(", "))
            }));
        }
        if tasks.is_empty() && later.is_empty() {
            report(console, &name, &remains, is_whole);
            return Ok(());
        }
        let data = if delete_data.is_some() { ", and delete all its data" } else { "" };
        let goal = Some(Goal { command: "destroy".to_owned(), aim: Aim::Stop, tasks, ..Goal::default() });
        let proposal =
            Proposal { goal, health, later, ..Proposal::asking(&format!("Remove `{name}` from its hosts{data}?")) };
        let done = self.maintain((&side, &observer), proposal, console, |session| {
            session.help = "remove the cause, and run the command again: it continues";
            session.journal.adopted.extend(inventories.values().flat_map(|of| of.unmarked.iter().cloned()));
            session.save()?;
            session.steps()?;
            for (host, inventory) in self.inventories()? {
                remains.extend(inventory.images.iter().map(|[id, name]| {
                    format!("{host}: the image {id:.19}, built as {name}, which something else uses")
                }));
            }
            if is_whole {
                drop_states(&mut session.executor, &mut remains)?;
            }
            Ok(())
        })?;
        report(console, &name, &remains, is_whole);
        if done.is_none() {
            return Ok(());
        }
        console.say(&match (is_whole, remains.is_empty()) {
            (true, true) => format!("destroyed: the hosts have nothing of `{name}`"),
            (true, false) => format!("destroyed `{name}`, except for what is listed above"),
            (false, _) => format!("removed the members of `{name}`; `hacc apply` starts them again, with their data"),
        });
        Ok(())
    }

    /// For hosts without a journal. Nothing there carries the identity of the cluster.
    fn destroy_unused(&self, console: &dyn Console) -> Result<(), Failure> {
        let name = self.name();
        if let Some((host, _)) = self.hosts.iter().find(|(_, host)| host.found.is_some()) {
            return Err(Diagnostic::new("not-installed", format!("{host} runs `{name}` without a journal"))
                .note("hacc removes only what it knows to be this cluster's; nothing was changed")
                .help("take the cluster over with `hacc apply`, then destroy it")
                .into());
        }
        let has_files = self.hosts.values().any(|host| !host.objects.is_empty());
        if has_files {
            console.say(&format!("No member of `{name}` has started. hacc removes the files that it has uploaded."));
        }
        if !console.is_dry_run() {
            if has_files {
                console.confirm("Continue?", false)?;
            }
            self.drop_unused_states(|_| true)?;
        }
        let remains = self.leftovers()?;
        report(console, name, &remains, true);
        if !has_files {
            let but = if remains.is_empty() { "" } else { ", except for what is listed above" };
            console.say(&format!("nothing to do: the hosts have nothing of `{name}`{but}"));
        }
        Ok(())
    }

    fn drop_unused_states(&self, is_meant: impl Fn(&str) -> bool) -> Result<(), Failure> {
        let unused =
            self.hosts.iter().filter(|(host, of)| of.journal.is_none() && of.found.is_none() && is_meant(host));
        for (host, _) in unused {
            let script = format!("{FUNCTIONS}drop_unused_state");
            call(&self.fleet.machines[host], self.name(), &script, TRANSFER_LIMIT)
                .map_err(|why| unusable(host, &why))?;
        }
        Ok(())
    }

    /// Leaves out the hosts without a journal, and adds what they have to `remains`.
    fn leave_out_bare_hosts(&mut self, remains: &mut Vec<String>, console: &dyn Console) -> Result<(), Failure> {
        if !console.is_dry_run() {
            self.drop_unused_states(|host| self.hosts[host].objects.is_empty())?;
        }
        let mut bare = Vec::new();
        for (host, state) in self.hosts.iter().filter(|(_, of)| of.journal.is_none()) {
            if let Some(at) = &state.found {
                remains.push(format!("{host}: what runs from {at}, because the host has no journal of this cluster"));
            } else if !state.objects.is_empty() {
                remains.push(format!(
                    "{host}: uploaded files without a journal. A further run removes them, when no host has one"
                ));
            }
            bare.push(host.clone());
        }
        for host in &bare {
            self.leave_out(host);
        }
        Ok(())
    }

    /// Ends the contact with a host.
    fn leave_out(&mut self, host: &str) {
        if let Some(machine) = self.fleet.machines.get_mut(host) {
            machine.shell = Box::new(Unreachable("it has no journal of this cluster".to_owned()));
        }
        self.hosts.remove(host);
    }

    /// Reads the earlier generations too, and connects to the hosts that have left the topology: volumes, images and files
    /// outlive their nodes. Returns a line for each host that hacc does not reach.
    fn read_all_generations(&mut self) -> Vec<String> {
        let present: BTreeSet<String> = self.fleet.machines.keys().cloned().collect();
        for number in self.journal.kept().collect::<BTreeSet<_>>() {
            loop {
                // A generation that cannot be read any more only hides what has no label of the cluster.
                let is_read = self.load(number).is_ok();
                // Another machine or cluster can have that address by now.
                let strangers = self.hosts.iter().filter(|(host, state)| {
                    let is_own = state.journal.as_ref().is_some_and(|old| self.journal.continues(old));
                    !(present.contains(*host) || is_own && state.name.as_ref() == Some(*host))
                });
                let strangers: Vec<String> = strangers.map(|(host, _)| host.clone()).collect();
                for host in &strangers {
                    self.leave_out(host);
                }
                if is_read || strangers.is_empty() {
                    break;
                }
            }
        }
        let gone = self.journal.lost.iter().filter(|host| !self.fleet.machines.contains_key(&host.name));
        let gone = gone.map(|host| (host.name.as_str(), "it has left the topology as a lost host"));
        let unreached = self.silent.iter().map(|(host, why)| (host.as_str(), why.as_str())).chain(gone);
        let lines = unreached
            .map(|(host, why)| format!("{host}: all that it has, because hacc does not reach it: {why}"))
            .collect();
        self.silent.retain(|host, _| present.contains(host));
        lines
    }

    /// The members that are there to stop.
    fn existing(&self, observer: &Observer, inventories: &Inventories) -> Members {
        let mut members = observer.members.clone();
        members.retain(|place, member| {
            let container = format!("{}-{}", self.name(), place.service);
            inventories.get(&place.host).is_some_and(|of| {
                if member.is_packaged() {
                    of.nodes.contains(&place.service)
                } else {
                    of.names(Resource::Container).contains(&container.as_str())
                }
            })
        });
        members
    }

    /// The tasks of one host, when all members have stopped.
    fn removals(&self, host: &str, inventory: &Inventory, with_data: bool) -> Vec<Task> {
        let mut tasks = Vec::new();
        let words = |names: &[&str]| names.iter().map(|name| quoted(name)).collect::<Vec<_>>().join(" ");
        for (kind, resource, command) in
            [("containers", Resource::Container, "rm -f"), ("networks", Resource::Network, "network rm")]
        {
            let names = inventory.names(resource);
            if !names.is_empty() {
                let (what, script) =
                    (format!("remove the {kind} {}", names.join(", ")), format!("docker {command} {}", words(&names)));
                tasks.push(task(&format!("remove-{kind}"), host, what, &script));
            }
        }
        if !inventory.images.is_empty() {
            // Docker keeps an image that another container uses.
            let calls = inventory.images.iter().map(|[id, name]| format!("remove_image {} || :", words(&[id, name])));
            let script =
                include_str!("../../../stdlib/operate/images.sh").to_owned() + &calls.collect::<Vec<_>>().join("\n");
            let names: BTreeSet<&str> = inventory.images.iter().map(|[_, name]| name.as_str()).collect();
            tasks.push(task(
                "remove-images",
                host,
                format!("remove the built images {}", Vec::from_iter(names).join(", ")),
                &script,
            ));
        }
        let nodes = inventory.nodes.iter().map(String::as_str).collect::<Vec<_>>().join(", ");
        let parts = [("remove the files of", nodes), ("put back", inventory.replaced.join(", "))];
        let parts: Vec<String> =
            parts.iter().filter(|(_, of)| !of.is_empty()).map(|(verb, of)| format!("{verb} {of}")).collect();
        if !parts.is_empty() {
            let script = format!("topology={}\n{FUNCTIONS}uninstall", quoted(self.name()));
            tasks.push(task("uninstall", host, parts.join(", and "), &script));
        }
        let data = inventory.data();
        if with_data && !data.is_empty() {
            let names: Vec<String> = data.iter().map(|of| of.name()).collect();
            let script = data.iter().map(|of| of.delete()).collect::<Vec<_>>().join(" && ");
            let task = task("delete-data", host, format!("delete {}", names.join(", ")), &script);
            tasks.push(Task { irreversible: true, ..task });
        }
        tasks
    }
}

fn task(verb: &str, host: &str, what: String, script: &str) -> Task {
    let commands = (!script.is_empty()).then(|| Command { script: script.to_owned(), ..Command::default() });
    let (id, host, commands) = (format!("{verb}/@{host}"), host.to_owned(), Vec::from_iter(commands));
    Task { id, host, what, commands, is_repair: true, ..Task::default() }
}

/// Removes folder and state of each host. Its lock goes with them: freeing it would create the state again.
fn drop_states(executor: &mut Executor<'_>, remains: &mut Vec<String>) -> Result<(), Stop> {
    while let Some(machine) = executor.lock.machines.first().copied() {
        let (host, records) = (&machine.name, if machine.packages { "drop_records\n" } else { "" });
        executor.say(&format!("{host}: remove the folder and the state"));
        let script = format!("{FUNCTIONS}{records}drop_folder\ndrop_state");
        let said = executor.lock.call(machine, &script, TRANSFER_LIMIT).map_err(|why| format!("on {host}: {why}"))?;
        remains.extend(said.lines().map(|line| format!("{host}: {line}")));
        executor.lock.machines.remove(0);
    }
    Ok(())
}

fn report(console: &dyn Console, name: &str, remains: &[String], is_whole: bool) {
    let mut lines = remains.to_vec();
    lines.sort_by(|a, b| a.split(':').next().cmp(&b.split(':').next()));
    preview::section(console, "REMAINS", lines, usize::MAX);
    if !is_whole {
        console
            .say(&format!("To delete the data too, and with them the rest, run `hacc destroy --delete-data {name}`."));
    }
}
