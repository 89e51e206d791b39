//! `hacc restart`: one member at a time, while the others serve.

use std::collections::BTreeSet;

use super::{named, peers};
use crate::diagnostic::Diagnostic;
use crate::operate::live::{self, Scope, State};
use crate::operate::maintain::Proposal;
use crate::operate::member::{Member, Members, Place, names};
use crate::operate::planner::{self, Goal, Health};
use crate::operate::{Cluster, Console, Failure};
use crate::system::Program;

impl Cluster<'_> {
    /// Restarts a member or the nodes of a component: unhealthy ones first, primaries last. `force` accepts the outage of a
    /// component that has no node to spare, and lets one unhealthy member restart without its gate.
    ///
    /// # Errors
    /// If the other nodes are not enough, or a member does not become healthy.
    pub fn restart(&mut self, name: &str, force: bool, console: &dyn Console) -> Result<(), Failure> {
        let (side, observer) = self.installed(None)?;
        let members = &observer.members;
        let mut places = named(members, name)?;
        let (member, is_single) = (&members[places[0]], places.len() == 1);
        let live = live::probe(&self.fleet, &side.checked, Scope::Component(&member.component));
        let mut health = Health::of(&live);
        // An unfinished change can have further nodes, and a witness is in another component.
        let is_related = |of: &Member| of.component == member.component || of.is_peer(member);
        let further = members.iter().filter(|(place, of)| is_related(of) && !health.0.contains_key(*place));
        let further = observer.ask(&self.fleet, further.map(|(place, _)| place).collect::<Vec<_>>());
        health.0.extend(further.0);

        let obstacles: Vec<Diagnostic> = places.iter().filter_map(|place| self.obstacle(place, &health)).collect();
        places.retain(|place| self.obstacle(place, &health).is_none());
        if places.is_empty() {
            return Err(obstacles.into());
        }
        for obstacle in obstacles {
            console.say(&format!("warning: {}, so it is left out", obstacle.message));
        }
        let is_ungated = is_single && force && health.state(places[0]) != State::Healthy;
        for place in places.iter().filter(|_| !is_ungated) {
            require_others(members, place, &places, &health, force)?;
        }
        let nodes = peers(members, places[0]).len() + 1;
        if force && !member.runs_once && nodes <= member.needed(nodes) {
            console.say(&format!("`{}` is unavailable while a node restarts.", member.component));
        } else if member.program == Program::Rabbitmq
            && places.iter().any(|of| live.indispensable.contains(&of.service))
        {
            console.say("A queue without replicas is unavailable while its broker restarts.");
        }

        let (mut tasks, mut awaited) = (Vec::new(), BTreeSet::new());
        for place in places {
            let register = side.services.iter().find(|of| of.registers.as_ref() == Some(&place.service));
            let register = register.map(|of| of.name.as_str());
            let register = register.filter(|name| health.state(&Place::new(&place.host, name)) != State::Absent);
            let task = if is_ungated {
                planner::restart_unhealthy(place, member)
            } else {
                planner::restart(members, place, register)
            };
            // It may be healthy only when its peers have restarted too.
            awaited.extend(task.waits.iter().filter(|_| !is_ungated).cloned());
            tasks.push(task);
        }
        let goal = Goal { command: format!("restart {name}"), tasks, healthy: awaited, ..Goal::default() };
        let line = self.maintain((&side, &observer), Proposal::of(goal, health), console, |session| {
            session.steps()?;
            let is_well = !is_ungated && session.executor.settle(&side.checked)?.problems.is_empty();
            Ok(format!("restarted {name}{}", if is_well { "" } else { "; `hacc status` shows its health" }))
        })?;
        line.inspect(|line| console.say(line));
        Ok(())
    }

    /// Why hacc cannot stop and start a member.
    pub(super) fn obstacle(&self, place: &Place, health: &Health) -> Option<Diagnostic> {
        let Place { host, service } = place;
        let (why, help) = match health.state(place) {
            _ if self.journal.drained.contains(host) => {
                (format!("is on the drained host {host}"), format!("`hacc undrain {host}` starts it"))
            }
            State::Unknown => (format!("gives no answer on {host}"), "`hacc status` shows the cause".to_owned()),
            State::Absent => (format!("does not exist on {host}"), "`hacc apply` creates it".to_owned()),
            _ => return None,
        };
        Some(Diagnostic::new("no-member", format!("{service} {why}")).help(help))
    }
}

/// Refuses at once what the gate of a member would wait for in vain. Those of `all` that fail restart before it.
fn require_others(
    members: &Members,
    place: &Place,
    all: &[&Place],
    health: &Health,
    force: bool,
) -> Result<(), Failure> {
    let (member, name, others) = (&members[place], &place.service, peers(members, place));
    let (component, needs, state) = (&member.component, member.needed(others.len() + 1), health.state(place));
    if member.is_register || member.runs_once || state == State::Stopped {
        return Ok(());
    }
    let refusal = Diagnostic::new("member-needed", format!("`{component}` needs {name}"));
    if state == State::Healthy && others.len() < needs && !force {
        return Err(refusal
            .note(format!("it serves with {needs} of its {} nodes; nothing was changed", others.len() + 1))
            .help("add nodes, or accept the outage with --force")
            .into());
    }
    let is_lacking = |other: &&Place| health.state(other) != State::Healthy && !all.contains(other);
    let lacking: Vec<&Place> = others.iter().copied().filter(is_lacking).collect();
    let left = others.len() - lacking.len();
    if left >= needs.min(others.len()) || state != State::Healthy && (left == 0 || !member.may_vote()) {
        return Ok(());
    }
    let help = if state == State::Healthy {
        format!("repair that first: see `hacc status`, and `hacc logs {}`", lacking[0].service)
    } else {
        format!("{name} is {state}, and can still count for a majority. To restart it anyway, pass --force")
    };
    Err(refusal.note(format!("not healthy: {}; nothing was changed", names(lacking))).help(help).into())
}
