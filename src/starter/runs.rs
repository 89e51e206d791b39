//! Decides between Docker and packages.

use super::machine::Machine;
use crate::diagnostic::Diagnostic;
use crate::values::Distribution;

/// How the machines run their programs.
#[derive(Debug)]
pub(super) struct Runs {
    /// The system of those without Docker; `None`: all have it.
    pub(super) packages: Option<Distribution>,
}

/// Docker where it works, else packages. All packages have to be of one system, so that the brokers have one release.
pub(super) fn of(machines: &[Machine]) -> Result<Runs, Vec<Diagnostic>> {
    const INSTALL: &str =
        "install Docker with current plugins for Compose and buildx there, and add the user to the group `docker`";
    let (mut errors, mut first) = (Vec::new(), None::<(&Machine, Distribution)>);
    for machine in machines {
        let Some(no_docker) = &machine.no_docker else { continue };
        let refusal = |why: &str, or: &str| {
            Diagnostic::new(
                "unusable-host",
                format!("`{}` can run neither containers nor packages", machine.destination),
            )
            .note(format!("Docker: {no_docker}. Packages: {why}"))
            .help(format!("{INSTALL}; or {or}"))
        };
        let Some(system) = Distribution::ALL.into_iter().find(|of| of.word() == machine.system) else {
            let known = Distribution::ALL.map(|of| of.to_string()).join(", ");
            let system = Some(machine.system.trim_matches('-')).filter(|word| !word.is_empty()).unwrap_or("unnamed");
            errors.push(refusal(&format!("hacc does not know its system ({system})"), &format!("use one of {known}")));
            continue;
        };
        if let Some(why) = &machine.no_packages {
            errors.push(refusal(why, "log in as root, or with sudo, on a machine with systemd"));
            continue;
        }
        let (other, usual) = *first.get_or_insert((machine, system));
        if usual != system {
            let why = format!(
                "it has {system} and `{}` has {usual}, so their brokers would have different releases",
                other.destination
            );
            errors.push(refusal(&why, "give all machines the same system"));
        }
    }
    if errors.is_empty() { Ok(Runs { packages: first.map(|(_, system)| system) }) } else { Err(errors) }
}
