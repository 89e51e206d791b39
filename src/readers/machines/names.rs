//! Names that tell members and machines apart.

use rustc_hash::FxHashMap;

use super::{Machines, Member};
use crate::readers::among;
use crate::readers::compose::Text;
use crate::readers::folder::{FileType, Folder};

/// Gives members that have the same name longer ones: the host name or that of the container if it is set, else with the machine.
pub(super) fn distinguish(folder: &Folder, machines: &mut Machines) {
    let mut taken: FxHashMap<String, usize> = FxHashMap::default();
    for machine in &mut machines.machines {
        let mut count = taken.entry(machine.name.value.clone()).or_default();
        *count += 1;
        if *count > 1 {
            // Projects of one folder have files of their own.
            let file = folder.file_at(machine.name.span).filter(|file| file.kind == FileType::COMPOSE);
            let file = file.and_then(|file| file.path.file_name());
            if let Some(file) = file.filter(|_| machine.name.span.is_some()) {
                file.clone_into(&mut machine.name.value);
                count = taken.entry(machine.name.value.clone()).or_default();
                *count += 1;
            }
        }
        if *count > 1 {
            machine.name.value = format!("{} ({count})", machine.name.value);
        }
    }
    let mut count: FxHashMap<String, usize> = FxHashMap::default();
    for member in &machines.members {
        *count.entry(member.name.value.clone()).or_default() += 1;
    }
    let own = |member: &Member| {
        let service = member.service_in(folder)?;
        let known = |text: &Option<Text>| text.as_ref().and_then(Text::known).map(str::to_owned);
        known(&service.container_name).or_else(|| known(&service.hostname))
    };
    let better: Vec<Option<String>> =
        machines.members.iter().map(|member| (count[&member.name.value] > 1).then(|| own(member)).flatten()).collect();
    let mut again: FxHashMap<String, usize> = FxHashMap::default();
    for name in better.iter().flatten() {
        *again.entry(name.clone()).or_default() += 1;
    }
    for (member, better) in machines.members.iter_mut().zip(better) {
        if count[&member.name.value] < 2 {
            continue;
        }
        let unique = better.filter(|name| again[name] == 1 && !count.contains_key(name));
        // One machine can have several projects.
        let project = member.service.and_then(|(project, _)| folder.projects[project].folder.file_name());
        let machine = project.unwrap_or(&machines.machines[member.machine].name.value);
        member.name.value = match unique {
            Some(name) => name,
            // Programs of one machine have its name.
            None if member.service.is_none() && machine == member.name.value => {
                format!("{} of {machine}", word(folder, member))
            }
            None => format!("{} of {machine}", member.name.value),
        };
    }
    by_file(folder, machines);
}

/// Services that still have one name get that of their file.
fn by_file(folder: &Folder, machines: &mut Machines) {
    let mut count: FxHashMap<String, usize> = FxHashMap::default();
    for member in &machines.members {
        *count.entry(member.name.value.clone()).or_default() += 1;
    }
    for member in machines.members.iter_mut().filter(|member| count[&member.name.value] > 1) {
        let Some((p, s)) = member.service else { continue };
        let own = folder.projects[p].model.services[s].name.written();
        if let Some(file) = folder.file_at(member.span).and_then(|file| file.path.file_name()) {
            member.name.value = format!("{own} of {file}");
        }
    }
}

/// The program of a member, in a word.
fn word(folder: &Folder, member: &Member) -> &'static str {
    let kinds = || {
        member.files.iter().map(|used| folder.files[used.file].kind).filter(|kind| kind.program == Some(member.program))
    };
    kinds().next().filter(|_| kinds().all(|kind| kind.is_sidecar)).map_or(member.program.word(), |kind| kind.name)
}

/// Words by which people tell members of one group apart.
const ROLES: &str = "a active b backup c first follower leader left main master node passive primary replica \
    right second secondary slave standby third one two three";

/// A name without what tells the members of one group apart: `mq` for `mq1` and `mq-2`, `lb` for `lb-master`.
pub(in crate::readers) fn stem(name: &str) -> String {
    let lower = name.to_lowercase();
    let words = lower.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty() && !among(ROLES, word));
    words.collect::<Vec<_>>().join("-")
}
