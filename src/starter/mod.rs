//! The first files of a project: the starter for one host, an example, or a topology for machines that exist.

mod examples;
mod lan;
mod machine;
mod runs;
mod stack;
mod text;

use std::collections::BTreeSet;
use std::net::IpAddr;

use ipnet::Ipv4Net;

pub use examples::{EXAMPLES, Example};
pub use machine::Machine;
pub use stack::Part;

use crate::diagnostic::Diagnostic;
use crate::releases::{DefaultImage, default_images, default_version, first_maintained};

/// The name of a topology if nothing gives another.
pub const NAME: &str = "my-cluster";

/// The fewest hosts of which a majority survives the loss of one.
const FEWEST: usize = 3;

/// The starter for one host.
pub fn for_one_host(name: &str) -> String {
    renamed(include_str!("../../stdlib/init.kdl"), name)
}

/// A topology for machines that exist.
#[derive(Debug)]
pub struct ForHosts {
    /// Its text.
    pub text: String,
    /// What was found and chosen, in lines for the user.
    pub notes: Vec<String>,
}

/// Refuses too few hosts, and a destination that is named twice.
///
/// # Errors
/// With what to do instead.
pub fn require_hosts(destinations: &[String]) -> Result<(), Vec<Diagnostic>> {
    let mut seen = BTreeSet::new();
    if let Some(twice) = destinations.iter().find(|of| !seen.insert(*of)) {
        let error = Diagnostic::new("same-host", format!("`{}` is named twice", twice.escape_debug()));
        return Err(vec![error.help("name three different machines")]);
    }
    let (message, note) = match destinations.len() {
        FEWEST.. => return Ok(()),
        2 => (
            "two hosts cannot survive the loss of either",
            "a write is confirmed when a majority has it, and one of two is no majority",
        ),
        _ => ("one host cannot survive its own loss", "all data would be on that machine"),
    };
    let help = "name three machines, each with --host. For a cluster on one machine, leave --host out, and give the host its `address=` and `ssh=`";
    Err(vec![Diagnostic::new("too-few-hosts", message).note(note).help(help)])
}

/// The topology for these machines. With `within`, they use their addresses in that range.
///
/// # Errors
/// If they have no network in common, or cannot run the programs.
pub fn for_hosts(
    name: &str,
    machines: &[Machine],
    within: Option<Ipv4Net>,
    parts: &BTreeSet<Part>,
) -> Result<ForHosts, Vec<Diagnostic>> {
    let (lan, runs) = match (lan::of(machines, within), runs::of(machines)) {
        (Ok(lan), Ok(runs)) => (lan, runs),
        (lan, runs) => return Err([lan.err(), runs.err()].into_iter().flatten().flatten().collect()),
    };
    let without_docker = machines.iter().find_map(|machine| Some((&machine.destination, machine.no_docker.as_ref()?)));
    if let Some((host, why)) = without_docker.filter(|_| parts.iter().any(|part| *part != Part::Rabbitmq)) {
        let error =
            Diagnostic::new("unusable-host", format!("`{host}` cannot run containers")).note(format!("Docker: {why}"));
        return Err(vec![
            error.help("install Docker with Compose and buildx there. With packages, `--with` takes only rabbitmq"),
        ]);
    }
    let plan = text::Plan { name, parts, machines, names: &host_names(machines), lan: &lan, runs: &runs };
    Ok(ForHosts { text: plan.text(), notes: plan.notes() })
}

/// A line for each default release in a topology of which hacc was tested only with a series past its support.
pub fn past_support(topology: &str) -> String {
    let line = |default: DefaultImage| {
        let (program, tested) = (default.program, default.tested()?);
        let (version, ended) = (default_version(program)?, tested.ended?);
        let is_used = |line: &str| line.contains(program) && line.contains(&format!("=\"{version}\""));
        let other =
            match first_maintained(program, version).filter(|_| tested.numbers().eq([version.major, version.minor])) {
                Some(next) => format!("{next} gets the fixes, and was not tried"),
                None => format!("{version} was not tried"),
            };
        topology.lines().any(is_used).then(|| {
            format!(
                "  {program} {}, the newest series that hacc was tested with, had support until {ended}; {other}\n",
                tested.name
            )
        })
    };
    default_images().filter_map(line).collect()
}

/// The valid name that is nearest to a text; `None` if no part of it can be used.
pub fn name_from(text: &str) -> Option<String> {
    let valid = |c: char| if c.is_ascii_alphanumeric() { c.to_ascii_lowercase() } else { '-' };
    let name: String = text.chars().map(valid).take(63).collect();
    Some(name.trim_matches('-').to_owned()).filter(|name| !name.is_empty())
}

/// The names that the machines give themselves, or else those for ssh, or else numbers: the first kind that tells all apart.
fn host_names(machines: &[Machine]) -> Vec<String> {
    let label = |host: &str| {
        let name = name_from(host.split('.').next()?).filter(|_| host.parse::<IpAddr>().is_err())?;
        // The output folder has a folder `images`.
        Some(name).filter(|name| !matches!(name.as_str(), "localhost" | "images"))
    };
    let for_ssh = |destination: &str| {
        let host = destination.trim_start_matches("ssh://").rsplit('@').next()?;
        label(host.split(':').next().filter(|_| !host.contains('[') && host.matches(':').count() < 2)?)
    };
    let own: Option<Vec<String>> = machines.iter().map(|of| label(&of.name)).collect();
    let given: Option<Vec<String>> = machines.iter().map(|of| for_ssh(&of.destination)).collect();
    let differ = |names: &Vec<String>| names.iter().collect::<BTreeSet<_>>().len() == names.len();
    own.into_iter()
        .chain(given)
        .find(differ)
        .unwrap_or_else(|| (1..=machines.len()).map(|n| format!("host{n}")).collect())
}

/// One of hacc's own topologies under another valid name.
fn renamed(text: &str, name: &str) -> String {
    let line =
        |line: &str| if line.starts_with("topology \"") { format!("topology \"{name}\"\n") } else { line.to_owned() };
    text.split_inclusive('\n').map(line).collect()
}
