//! The backup tool of each program, and the member in which it runs.

use std::time::UNIX_EPOCH;

use super::{SILENCE_SECONDS, silence};
use crate::commands::READ_SECRETS;
use crate::diagnostic::Diagnostic;
use crate::diff::Side;
use crate::operate::live::{self, ProblemKind, Scope, State};
use crate::operate::member::Place;
use crate::operate::state::LIMIT;
use crate::operate::{Cluster, Console, Failure};
use crate::redact::{KnownValues, without_secrets};
use crate::remote::{Machine, Stream, quoted};
use crate::system::{BackupFormat, Component, Id, OperationKind, Program, System};

/// Its first lines describe the functions that each script defines.
const COMMON: &str = include_str!("../../../stdlib/operate/backup/common.sh");

/// The backup script of a program or a service.
#[derive(Clone, Copy)]
pub struct Tool<'a> {
    /// In `backup.json`.
    pub program: &'a str,
    /// Of its file.
    pub extension: &'a str,
    /// What a backup lacks although a user may expect it.
    pub caveat: Option<&'static str>,
    /// What a restore does to existing data.
    pub effect: &'static str,
    /// Whether it has to delete them before it knows that the file loads.
    pub deletes_first: bool,
    script: &'a str,
    shell: &'static str,
    /// Whether only the primary has all confirmed writes.
    needs_primary: bool,
    /// How many numbers of a release name its series.
    series: usize,
}

const CONSUL: Tool<'static> = Tool {
    program: "consul",
    extension: "snap",
    caveat: None,
    effect: "deletes all its data",
    deletes_first: false,
    script: include_str!("../../../stdlib/operate/backup/consul.sh"),
    shell: "sh",
    needs_primary: false,
    series: 2,
};

const RABBITMQ: Tool<'static> = Tool {
    program: "rabbitmq",
    extension: "definitions.json",
    caveat: Some("only definitions: messages are NOT included"),
    effect: "replaces users, policies and parameters of the same names",
    script: include_str!("../../../stdlib/operate/backup/rabbitmq.sh"),
    ..CONSUL
};

impl<'a> Tool<'a> {
    pub fn of(system: &'a System, id: Id<Component>) -> Option<Self> {
        match system.components[id].program {
            Program::Rabbitmq => Some(RABBITMQ),
            Program::Consul => Some(CONSUL),
            _ => {
                let operations = system.operations.get(&id)?;
                let BackupFormat { program, extension, shell, series } = operations.backup.as_ref()?;
                Some(Self {
                    program,
                    extension,
                    deletes_first: true,
                    script: operations.text(OperationKind::Backup)?,
                    shell,
                    needs_primary: operations.has_primary,
                    series: *series,
                    ..CONSUL
                })
            }
        }
    }

    /// The series of a release, for comparisons.
    pub fn series(&self, release: Option<&str>) -> Option<Vec<u32>> {
        release?.split('.').take(self.series).map(|number| number.parse().ok()).collect()
    }
}

/// A tool in a healthy member.
pub struct Job<'a> {
    pub component: &'a str,
    pub tool: Tool<'a>,
    pub place: Place,
    pub release: Option<String>,
    pub machine: &'a Machine,
    /// What runs a command beside the program.
    enter: String,
    /// The name of the member's container, unless it runs from packages.
    container: String,
    secrets: &'a KnownValues,
}

impl<'a> Job<'a> {
    /// Chooses the member of a component: its primary, if it has one.
    pub fn new(
        cluster: &'a Cluster<'_>,
        side: &'a Side,
        component: &'a Component,
        tool: Tool<'a>,
    ) -> Result<Self, Failure> {
        let (system, name) = (&side.checked.system, component.name.value.as_str());
        let live = live::probe(&cluster.fleet, &side.checked, Scope::Component(name));
        let is_split = live
            .problems
            .iter()
            .any(|of| matches!(of.kind, ProblemKind::Primary | ProblemKind::Partition) && of.members.len() > 1);
        let units = component.units.iter().map(|unit| &system.units[*unit]);
        let chosen = units
            .filter_map(|unit| Some((unit, live.members.get(&unit.name.value)?)))
            .filter(|(_, of)| of.state == State::Healthy && (of.is_primary || !tool.needs_primary) && !is_split)
            .min_by_key(|(_, of)| !of.is_primary);
        let Some((unit, member)) = chosen else {
            let states = live.members.iter().map(|(name, of)| format!("{name} is {}", of.state));
            let causes: Vec<String> = live.problems.iter().map(|of| of.message.clone()).chain(states).collect();
            return Err(Diagnostic::new("no-member", format!("`{name}` has no healthy member with all its data"))
                .note(side.secrets.known.hide(&causes.join("; ")).into_owned())
                .help("repair what `hacc status` shows, or name the other components with --only")
                .into());
        };
        let machine = &cluster.fleet.machines[&member.host];
        let container = format!("{}-{}", system.name.value, unit.name.value);
        let mut enter = match (machine.packages, component.program) {
            (false, _) => format!("docker exec -i {container} env"),
            // Debian's rabbitmqctl changes to this user, which could not use the files of root.
            (true, Program::Rabbitmq) => {
                "cd / && setpriv --reuid rabbitmq --regid rabbitmq --clear-groups env -u TMPDIR HOME=/var/lib/rabbitmq"
                    .to_owned()
            }
            (true, _) => "env".to_owned(),
        };
        let http = unit.listens.iter().map(|listen| &system.listens[*listen]).find(|listen| listen.name == "http");
        enter.extend(http.and_then(|listen| listen.port.known()).map(|port| format!(" HACC_HTTP_PORT={port}")));
        let (place, release) = (Place::new(&member.host, &unit.name.value), member.release.clone());
        Ok(Self { component: name, tool, place, release, machine, enter, container, secrets: &side.secrets.known })
    }

    /// Runs a function of the script. An error is redacted.
    pub fn run(&self, call: &str, stream: Stream<'_>) -> Result<(), String> {
        self.run_in(&self.enter, call, stream)
            .map_err(|why| format!("{} on {}: {why}", self.place.service, self.place.host))
    }

    /// The output of a function that prints little.
    pub fn ask(&self, call: &str, console: &dyn Console) -> Result<String, String> {
        let (mut output, silence) = (Vec::new(), silence(console, SILENCE_SECONDS));
        let watch = |_| if console.is_interrupted() { Err("interrupted".to_owned()) } else { Ok(()) };
        self.run(call, Stream { input: None, output: &mut output, silence, watch: &watch })?;
        Ok(String::from_utf8_lossy(&output).into_owned())
    }

    /// Runs a function with the member's program, but without its data and without a network.
    pub fn run_apart(&self, call: &str, stream: Stream<'_>) -> Result<(), String> {
        let functions = include_str!("../../../stdlib/operate/backup/apart.sh");
        if self.machine.packages {
            return self.run_in(&format!("{functions}in_namespaces {}", self.tool.program), call, stream);
        }
        let name = format!("hacc-trial-{}-{}", self.container, UNIX_EPOCH.elapsed().unwrap_or_default().as_micros());
        self.run_in(&format!("{functions}in_container {} {name}", self.container), call, stream).inspect_err(|_| {
            // Without this, it ends with its load.
            let _ = self.machine.run(&format!("docker rm -fv {name}"), LIMIT);
        })
    }

    fn run_in(&self, enter: &str, call: &str, stream: Stream<'_>) -> Result<(), String> {
        let Tool { script, shell, program, .. } = self.tool;
        let script = quoted(&format!("{READ_SECRETS}{COMMON}{script}main \"$@\""));
        let command = format!("{enter} {shell} -c {script} hacc-{program} \"$complete\" {call}");
        let redact = |why: String| why.lines().map(|line| self.redact(line)).collect::<Vec<_>>().join("\n");
        self.machine.stream(&command, stream).map_err(redact)
    }

    /// A line of the member, for a message.
    pub fn redact(&self, line: &str) -> String {
        without_secrets(&self.secrets.hide(line)).replace(char::is_control, " ")
    }
}
