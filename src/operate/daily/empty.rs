//! `hacc restart --empty-disk`: a member gets its data from the other nodes again.

use std::collections::BTreeSet;

use super::{named, peers};
use crate::commands::Storage;
use crate::diagnostic::Diagnostic;
use crate::diff::Side;
use crate::operate::execute::Executor;
use crate::operate::live::{self, Live, Problem, ProblemKind, Scope, State};
use crate::operate::maintain::Proposal;
use crate::operate::member::{Member, Members, Place};
use crate::operate::ownership::{Foreign, Resource};
use crate::operate::planner::{self, Emptying, Findings, Goal, Health, Stop};
use crate::operate::{Cluster, Console, Failure};
use crate::system::{Program, System};

/// What the operator has decided in advance.
#[derive(Clone, Copy, Debug)]
pub struct EmptyDisk {
    /// Consent to the deletion.
    pub irreversible: bool,
    /// Whether the host keeps a copy of the old data until the member is healthy.
    pub with_copy: bool,
    /// Consent to the loss of a broker's queues that have no replica, with the messages that reach them after the last check.
    pub force: bool,
}

impl Cluster<'_> {
    /// Replaces the data of a member by an empty disk, and waits until it has joined.
    ///
    /// # Errors
    /// Unless all other nodes are healthy and have the data; without consent; if the member does not come back.
    pub fn empty_disk(&mut self, name: &str, options: EmptyDisk, console: &dyn Console) -> Result<(), Failure> {
        let (side, observer) = self.installed(None)?;
        let members = &observer.members;
        let place = self.emptiable(members, name)?;
        // `failover` changes no file, so it counts before it is applied.
        require_replication([&side.checked.system, self.target.system()], place, &members[place])?;
        let storage = self.own_storage(&side, place, &members[place])?;
        let probe = || live::probe(&self.fleet, &side.checked, Scope::All);
        let live = probe();
        let health = Health::of(&live);
        let exists = health.state(place) != State::Absent;
        // An interrupted run may have removed its container.
        let is_resumed = !exists && !members[place].is_packaged() && !self.journal.drained.contains(&place.host);
        if let Some(obstacle) = self.obstacle(place, &health).filter(|_| !is_resumed) {
            return Err(obstacle.into());
        }
        require_copies(&side, members, place, &live)?;
        let has_sole_queues = live.indispensable.contains(&place.service);
        if has_sole_queues && !options.force {
            return Err(sole_queues(&place.service).into());
        }

        let Emptying { stop, keep, resume, empty, discard, copies } =
            Emptying::of(self.name(), members, place, &storage);
        let [keep, discard] = [keep, discard].map(|task| Vec::from_iter(options.with_copy.then_some(task)));
        let tasks = Vec::from_iter(exists.then_some(stop));
        let proposal = Proposal {
            later: keep.iter().chain([&empty]).chain(&discard).cloned().collect(),
            warning: has_sole_queues.then(|| {
                format!("The queues that only {name} has are deleted, with all messages that reach them from now on.")
            }),
            irreversible: (!options.irreversible).then(|| format!("Delete the data of {name}?")),
            ..Proposal::of(Goal { command: format!("restart {name} --empty-disk"), tasks, ..Goal::default() }, health)
        };
        let done = self.maintain((&side, &observer), proposal, console, |session| {
            // The operator may have taken long to answer.
            require_copies(&side, members, place, &probe())?;
            session.help =
                "no data were deleted. Remove the cause, and run the command again; `hacc apply` starts what is down";
            session.steps()?;
            let takeover = await_takeover(&session.executor, &side, members, place, options.force);
            if let Err(stop) = takeover.and_then(|()| session.run(keep, None)) {
                // The first failure is the one to report.
                let _ = session.run(Vec::from_iter(exists.then_some(resume)), None);
                return Err(stop.into());
            }
            session.help = "remove the cause, and run `hacc apply`: it starts the member, and lets it join";
            let joined = session.run(vec![empty], None).and_then(|()| {
                session.run(Vec::new(), Some(place))?;
                let findings = Findings::of(&session.executor.settle(&side.checked)?);
                session.run(planner::after_joins(&findings, [(place, &members[place])].into_iter()), Some(place))?;
                session.run(discard, None)
            });
            if joined.is_err() && options.with_copy {
                console.say(&format!("The old data of {name} stay in {copies} on {}.", place.host));
            }
            Ok(joined?)
        })?;
        done.inspect(|()| console.say(&format!("{name} is back, with the data of the other nodes")));
        Ok(())
    }

    /// The one member of this name, if its component has copies of its data.
    fn emptiable<'m>(&self, members: &'m Members, name: &str) -> Result<&'m Place, Failure> {
        let refuse = |code, message: String, help: &str| -> Result<&'m Place, Failure> {
            Err(Diagnostic::new(code, message).note("nothing was changed").help(help.to_owned()).into())
        };
        if !self.journal.runs.is_empty() {
            let help = "finish it with `hacc apply`, or undo it with `hacc rollback`. If both need the member, README.txt on its \
                        host says how to replace its disk";
            return refuse("unfinished-change", "a change is unfinished".to_owned(), help);
        }
        let places = named(members, name)?;
        let (place, member) = (places[0], &members[places[0]]);
        let others = peers(members, place);
        let (has_copy, others) = (others.iter().any(|other| !members[*other].is_witness()), others.len());
        if places.len() > 1 {
            refuse("several-members", format!("`{name}` has several nodes"), "name the node that gets an empty disk")
        } else if !member.has_storage || member.is_register {
            refuse("no-disk", format!("{name} has no data on disk"), "leave out --empty-disk")
        } else if !has_copy || !member.may_vote() && !member.writes_alone || others < member.needed(others + 1) {
            let help = "an empty disk is for a cluster that serves without the member: three brokers or Consul servers, or a \
                        service with `failover`, `needs=` of 2 or more or alone=#true, and a node to spare. `hacc restore` replaces the data of others";
            refuse("last-copy", format!("no other nodes of `{}` could give {name} its data", member.component), help)
        } else {
            Ok(place)
        }
    }

    /// Where hacc keeps the data of a member. Native mounts are the user's.
    fn own_storage<'s>(&self, side: &'s Side, place: &'s Place, member: &Member) -> Result<Vec<Storage<'s>>, Failure> {
        if member.is_packaged() {
            return Ok(Vec::from_iter(Storage::of_package(member.program, &place.service)));
        }
        let services = side.services.iter().filter(|of| of.name == place.service);
        let volumes: Vec<&str> = services.flat_map(|of| &of.named_volumes).map(|(_, name)| name.as_str()).collect();
        if volumes.is_empty() {
            let refusal = Diagnostic::new("no-disk", format!("{} has its data in native mounts", place.service));
            return Err(refusal.help("hacc deletes only its own volumes: empty those mounts yourself").into());
        }
        let keys: Vec<String> = volumes.iter().map(|name| Resource::Volume.key(&place.host, name)).collect();
        let foreign = self.foreign(true)?;
        let errors: Vec<Diagnostic> =
            foreign.iter().filter(|of| keys.contains(&of.key())).map(Foreign::refusal).collect();
        if errors.is_empty() { Ok(volumes.into_iter().map(Storage::Volume).collect()) } else { Err(errors.into()) }
    }
}

/// Refuses a service whose nodes may each have their own data: `needs=` says nothing about that.
fn require_replication(systems: [&System; 2], place: &Place, member: &Member) -> Result<(), Failure> {
    let (name, component) = (&place.service, &member.cluster);
    let declares = |system: &System| {
        let mut claims = system.applications.values();
        claims.any(|of| of.own.failover.is_some() && system.components[of.application].name.value == *component)
    };
    if member.program.is_store() || systems.into_iter().any(declares) {
        return Ok(());
    }
    Err(Diagnostic::new("last-copy", format!("`{component}` does not declare that its nodes replicate their data"))
        .note(format!("{name} may have the only copy of its data; nothing was changed"))
        .help("if they do, declare it with `failover`. To give those data up, follow README.txt on its host")
        .into())
}

/// Refuses unless the other nodes have all data of a member.
fn require_copies(side: &Side, members: &Members, place: &Place, live: &Live) -> Result<(), Failure> {
    let (member, name, health) = (&members[place], &place.service, Health::of(live));
    let is_doubt = |problem: &&Problem| {
        let is_about_it = problem.members.contains(name);
        problem.component == member.component
            && match problem.kind {
                ProblemKind::Primary => true,
                ProblemKind::Partition => health.state(place) == State::Healthy,
                ProblemKind::Replicas => is_about_it,
                // A queue that is down with this broker has its messages there.
                ProblemKind::Unavailable => is_about_it && member.program == Program::Rabbitmq,
                ProblemKind::Unknown => !is_about_it,
                _ => false,
            }
    };
    let unhealthy = peers(members, place).into_iter().filter(|other| health.state(other) != State::Healthy);
    let mut doubts: Vec<String> =
        unhealthy.map(|other| format!("{} is {}", other.service, health.state(other))).collect();
    doubts.extend(live.problems.iter().filter(is_doubt).map(|of| side.shown(&of.message).into_owned()));
    if doubts.is_empty() {
        return Ok(());
    }
    Err(Diagnostic::new("last-copy", format!("the other nodes of `{}` may lack data of {name}", member.component))
        .note(format!("{}; nothing was changed", doubts.join("; ")))
        .help("repair what `hacc status` shows. To give those data up, follow README.txt on the host of the member")
        .into())
}

/// No check can keep such a queue empty: its publishers reach it through any broker.
fn sole_queues(broker: &str) -> Diagnostic {
    Diagnostic::new(
        "last-copy",
        format!("{broker} has a durable queue without a replica to spare, such as a classic queue"),
    )
    .note("an empty disk deletes that queue with its bindings, and confirmed messages can be lost; nothing was changed")
    .help(format!(
        "`hacc exec {broker} --client -- list_queues --local -p VHOST name type messages` shows its queues. Stop the \
             publishers of such queues, consume their messages, and pass --force"
    ))
}

/// Waits until the others serve without a member that has stopped. If it came back empty before they have another primary,
/// they might copy its emptiness. Until a broker has stopped, a client can declare a queue that only it has.
fn await_takeover(
    executor: &Executor<'_>,
    side: &Side,
    members: &Members,
    place: &Place,
    force: bool,
) -> Result<(), Stop> {
    let (member, others) = (&members[place], peers(members, place).into_iter().cloned().collect::<BTreeSet<_>>());
    let keeps_queues = member.program == Program::Rabbitmq && !force;
    if keeps_queues || !member.program.is_store() {
        let live = executor.settle(&side.checked)?;
        let is_open = |of: &&Problem| {
            of.component == member.component
                && match of.kind {
                    ProblemKind::Primary => true,
                    ProblemKind::Unavailable => keeps_queues && of.members.contains(&place.service),
                    ProblemKind::Unknown => keeps_queues && !of.members.contains(&place.service),
                    _ => false,
                }
        };
        if let Some(problem) = live.problems.iter().find(is_open) {
            return Err(format!("without {}, {}", place.service, problem.message).into());
        }
    }
    executor.wait_healthy(&others)
}
