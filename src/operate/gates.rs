//! Which members have to be healthy before and after each task.

use std::collections::BTreeSet;

use super::live::State;
use super::member::Place;
use super::observe::{Health, Observer};
use super::task::{Gate, Task};

/// Adds the gates. `up` are the members that should run before the first task.
///
/// A gate asks for no more members than the plan leaves running: the plan announces the outages that no order avoids.
pub fn add_gates(tasks: &mut [Task], mut up: BTreeSet<Place>, observer: &Observer) {
    for Task { host, commands, .. } in tasks {
        for command in commands {
            let places =
                |names: &[String]| -> BTreeSet<Place> { names.iter().map(|name| Place::new(host, name)).collect() };
            let stops = places(&command.stops);
            command.gates.clear();
            for place in &stops {
                let Some(member) = observer.members.get(place).filter(|_| up.contains(place)) else { continue };
                let peers = observer.peers(place, &up);
                let (stopping, others) = (&peers & &stops, &peers - &stops);
                let needed = member.needed(peers.len()).min(others.len());
                up.retain(|other| other != place && !stopping.contains(other));
                command.gates.extend((needed > 0).then_some(Gate { stopping, others, needed }));
            }
            up.extend(places(&command.starts));
        }
    }
}

/// The members that should run after some tasks.
pub fn up_after<'t>(tasks: impl Iterator<Item = &'t Task>, mut up: BTreeSet<Place>) -> BTreeSet<Place> {
    for task in tasks {
        for place in task.places(|command| &command.stops) {
            up.remove(&place);
        }
        up.extend(task.places(|command| &command.starts));
    }
    up
}

/// In a component that is down, the first repaired member may not become healthy alone. So only its last task waits.
pub fn defer_waits(tasks: &mut [Task], is_down: impl Fn(&Place) -> bool, observer: &Observer) {
    for n in 0..tasks.len() {
        for place in tasks[n].waits.clone().into_iter().filter(&is_down) {
            let has_peer = |task: &Task| observer.peers(&place, &task.waits).iter().any(&is_down);
            if let Some(last) = tasks.iter().rposition(has_peer).filter(|last| *last > n) {
                tasks[n].waits.remove(&place);
                tasks[last].waits.insert(place);
            }
        }
    }
}

impl Gate {
    /// Whether the stop takes nothing from the component.
    pub fn is_open(&self, health: &Health, may_vote: bool) -> bool {
        let is_failing = |place: &Place| !matches!(health.state(place), State::Healthy | State::Unknown);
        health.healthy(&self.others) >= self.needed
            || self.stopping.iter().all(|place| health.is_down(place))
            || self.stopping.iter().all(is_failing) && (!may_vote || self.others.iter().all(is_failing))
    }
}
