//! Whether containers and units run what the folder of their host says.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value;

use crate::remote::{Fleet, Machine};
use crate::system::System;

use super::answers::{Answers, HOST};
use super::containers::Comparison;
use super::members::Service;
use super::{Live, ProblemKind, State, names};

/// What removes a difference between a member and its files.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Repair {
    /// The operator: the cause is not hacc's to change.
    Manual,
    /// Its units are enabled.
    Enable,
    /// `install` runs.
    Install,
    /// It reads its files again.
    Reload,
    /// What `systemctl set-property` has put over hacc's settings is turned off, and it restarts.
    Reset,
    /// It restarts; a container is recreated.
    Restart,
    /// Its image is built, and it is recreated.
    Rebuild,
    /// It is recreated with another image or volume, which its data may not survive.
    Replace,
}

/// The JSON values of an answer. Releases of Compose differ in whether they double `$`, so each run of them is one.
fn values(answers: &Answers, host: &str, topic: &str) -> Option<Vec<Value>> {
    let mut bytes = STANDARD.decode(answers.get(host, HOST, topic).ok()?.replace('\n', "")).ok()?;
    bytes.dedup_by(|a, b| *a == b'$' && *b == b'$');
    serde_json::Deserializer::from_slice(&bytes).into_iter().collect::<Result<_, _>>().ok()
}

pub(super) fn read(fleet: &Fleet, system: &System, services: &[Service], answers: &Answers, live: &mut Live) {
    for (host, machine) in &fleet.machines {
        let (inspected, composed) = (values(answers, host, "inspected"), values(answers, host, "composed"));
        for Service { name, unit, .. } in services.iter().filter(|of| names(system, of.unit).0 == host) {
            if matches!(live.state(name), State::Absent | State::Unknown) {
                continue;
            }
            let found = if machine.packages {
                answers.get(host, name, "drift").map(|lines| of_units(name, lines, live))
            } else {
                let container = format!("/{}-{name}", system.name.value);
                let project = composed.as_ref().and_then(|all| all.first());
                of_container(machine, answers, (name, &container), project, inspected.as_deref(), live)
            };
            let mut found = match found {
                Ok(found) => found,
                Err(why) => {
                    let message = format!("cannot compare `{name}` on `{host}` with its files: {why}");
                    live.report_member(ProblemKind::Unknown, name, message);
                    continue;
                }
            };
            let component = &system.components[system.units[*unit].component];
            let release = live.members.get(name).and_then(|member| member.release.as_ref());
            let has_other_image = found.iter().any(|(repair, _)| *repair == Repair::Replace);
            if let Some((wanted, real)) = component.release.version.known().zip(release)
                && (machine.packages || component.program.is_store() && has_other_image)
                && !format!("{real}.").starts_with(&format!("{}.{}.", wanted.major, wanted.minor))
            {
                // Data of another series needs the steps of an upgrade, if there are any.
                found = vec![(Repair::Manual, format!("release {real} instead of {wanted}"))];
            }
            report(name, host, found, live);
        }
    }
}

fn report(name: &str, host: &str, found: Vec<(Repair, String)>, live: &mut Live) {
    let (manual, own): (Vec<_>, Vec<_>) = found.into_iter().partition(|(repair, _)| *repair == Repair::Manual);
    for (kind, list) in [(ProblemKind::Overridden, &manual), (ProblemKind::ChangedMember, &own)] {
        let what: Vec<&str> = list.iter().map(|(_, what)| what.as_str()).collect();
        if !what.is_empty() {
            live.report_member(kind, name, format!("`{name}` on `{host}` differs: {}", what.join(", ")));
        }
    }
    live.repairs.extend((!own.is_empty()).then(|| (name.to_owned(), own)));
}

fn of_units(name: &str, lines: &str, live: &mut Live) -> Vec<(Repair, String)> {
    let mut found = Vec::new();
    for (word, what) in lines.lines().filter_map(|line| line.split_once(' ')) {
        let repair = match word {
            "manual" => Repair::Manual,
            "enable" => Repair::Enable,
            "install" => Repair::Install,
            "reload" => Repair::Reload,
            "reset" => Repair::Reset,
            "restart" => Repair::Restart,
            "note" => {
                live.notes.insert(format!("`{name}`: {what}"));
                continue;
            }
            _ => continue,
        };
        found.push((repair, what.to_owned()));
    }
    found
}

fn of_container(
    machine: &Machine,
    answers: &Answers,
    (name, container): (&str, &str),
    project: Option<&Value>,
    inspected: Option<&[Value]>,
    live: &mut Live,
) -> Result<Vec<(Repair, String)>, String> {
    let inspected = inspected.ok_or("`docker inspect` fails")?;
    let Some(container) = inspected.iter().find(|of| of["Name"] == container) else { return Ok(Vec::new()) };
    let project = project.ok_or_else(|| format!("`docker compose config` fails in {}", machine.folder))?;
    // The compose file was edited, or a change removes the member. Both are reported.
    let Some(service) = project["services"].get(name) else { return Ok(Vec::new()) };
    let image = inspected.iter().find(|of| of["Id"] == container["Image"]).unwrap_or(&Value::Null);
    if let Some((member, volumes)) = live.members.get_mut(name).zip(image["Config"]["Volumes"].as_object()) {
        member.image_volumes = volumes.keys().cloned().collect();
    }
    let comparison = Comparison { project, service, container, image };
    let mut found = comparison.differences();
    let origin = container["Config"]["Labels"]["com.docker.compose.project.working_dir"].as_str();
    let mut spellings = answers.get(&machine.name, HOST, "folder").unwrap_or(&machine.folder).lines();
    if let Some(origin) = origin.filter(|origin| spellings.all(|folder| folder != *origin)) {
        let repair = if service["build"].is_null() { Repair::Restart } else { Repair::Rebuild };
        found.push((repair, format!("created from {origin}")));
    } else if comparison.has_old_image() {
        live.notes.insert(format!("the tag of the image of `{name}` has moved: a new container gets another image"));
    }
    Ok(found)
}
