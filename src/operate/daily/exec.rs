//! `hacc exec`. A client finds its password beside the program, so none travels from here.

use std::process::Command;

use super::named;
use crate::commands::READ_SECRETS;
use crate::diagnostic::Diagnostic;
use crate::operate::live::State;
use crate::operate::member::Place;
use crate::operate::{Cluster, Failure};
use crate::remote::quoted;
use crate::system::{OperationKind, System};

/// What runs in a member.
#[derive(Clone, Copy, Debug)]
pub enum Invocation<'a> {
    /// The client of its program, with these arguments.
    Client(&'a [String]),
    /// A program with its arguments.
    Command(&'a [String]),
}

/// A process for this machine that connects its standard streams to a member.
#[derive(Debug)]
pub struct Attached {
    /// Its exit code is that of the command.
    pub command: Command,
    /// The member and its host, if hacc has chosen among several.
    pub chosen: Option<String>,
}

impl Cluster<'_> {
    /// Prepares a command in a member. Of a component, it takes the primary, or else a healthy node, or else one that runs.
    ///
    /// # Errors
    /// If none runs.
    pub fn exec(&mut self, name: &str, what: Invocation<'_>, is_terminal: bool) -> Result<Attached, Failure> {
        let (side, observer) = self.inspected()?;
        let places = named(&observer.members, name)?;
        let health = observer.ask(&self.fleet, places.iter().copied());
        let can_run = |place: &&Place| match health.state(place) {
            State::Healthy => !health.0[*place].is_done,
            State::Starting | State::Unhealthy => true,
            // A machine is there also when its program is not.
            State::Stopped | State::Absent | State::Paused => observer.members[*place].is_packaged(),
            State::Unknown => false,
        };
        let rank = |place: &&Place| (health.state(place) != State::Healthy, !health.0[*place].is_primary);
        let Some(place) = places.iter().copied().filter(can_run).min_by_key(rank) else {
            let state = |place: &&Place| match (self.silent.get(&place.host), health.0.get(*place)) {
                (None, Some(member)) => format!("{} is {}", place.service, member.state_word()),
                (why, _) => format!("{} does not answer: {}", place.host, why.map_or("no reply", String::as_str)),
            };
            return Err(Diagnostic::new(
                "no-member",
                format!("`{name}` has no process beside which a command could run"),
            )
            .note(places.iter().map(state).collect::<Vec<_>>().join("; "))
            .help(format!("`hacc logs {name}` shows its log, and `hacc apply` starts what is down"))
            .into());
        };
        let (member, system) = (&observer.members[place], &side.checked.system);
        let words = |words: &[String]| words.iter().map(|word| quoted(word)).collect::<Vec<_>>().join(" ");
        let line = match what {
            Invocation::Command(command) => words(command),
            Invocation::Client(arguments) => {
                // A generation of an earlier release has a piece without its client.
                let declared = [system, self.target.system()].into_iter().find_map(|of| client(of, &member.component));
                let script =
                    declared.filter(|_| !member.is_register).map_or_else(|| built_in(system, place), str::to_owned);
                format!("sh -c {} hacc-client {}", quoted(&format!("{READ_SECRETS}{script}")), words(arguments))
            }
        };
        let script = if member.is_packaged() {
            format!("cd / && exec {line}")
        } else {
            format!(
                "exec docker exec -i{} {}-{} {line}",
                if is_terminal { "t" } else { "" },
                self.name(),
                place.service
            )
        };
        let command = self.fleet.machines[&place.host].attached(&script, is_terminal).ok_or_else(|| {
            Diagnostic::new("no-access", "this connection has no terminal").help("use ssh or --local")
        })?;
        Ok(Attached { command, chosen: (places.len() > 1).then(|| format!("{} on {}", place.service, place.host)) })
    }
}

/// The script that a service declares.
fn client<'s>(system: &'s System, component: &str) -> Option<&'s str> {
    let (id, _) = system.components.iter().find(|(_, of)| of.name.value == component)?;
    system.operations.get(&id)?.text(OperationKind::Client)
}

/// The script for any other member. It falls back on a shell.
fn built_in(system: &System, place: &Place) -> String {
    let unit = system.units.iter().find(|(_, unit)| unit.name.value == place.service);
    let mut listens = unit.iter().flat_map(|(_, unit)| &unit.listens).map(|listen| &system.listens[*listen]);
    let port = listens.find(|listen| listen.name == "http").and_then(|listen| listen.port.known());
    format!(
        "program={} port={}\n{}",
        unit.map_or("", |(id, _)| system.program(id).word()),
        port.map_or_default(ToString::to_string),
        include_str!("../../../stdlib/operate/client.sh")
    )
}
