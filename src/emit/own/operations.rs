//! The scripts and the runbook of a service: reads them, and gives each node a copy of the scripts. A stored generation thus
//! has the scripts with which it was built.

use std::collections::BTreeSet;
use std::io;

use camino::{Utf8Path, Utf8PathBuf};

use crate::diagnostic::Diagnostic;
use crate::emit::templates::LARGEST;
use crate::emit::vip::script_path;
use crate::emit::{Artifact, rule};
use crate::source::BYTE_ORDER_MARK;
use crate::system::{Id, OperationKind, System, Unit, Vip};
use crate::world::{World, plain};

use super::UserFiles;
use super::files::{read_beside, unreadable};

/// The row of the scripts in `stdlib/impact.tsv`.
pub(crate) const SCRIPT: &str = "service/script";

/// Gives the files of all services, and the scripts for floating addresses, their texts; paths are relative to `base`.
pub(crate) fn read_operations(system: &mut System, base: &Utf8Path, world: &dyn World) {
    for operations in system.operations.values_mut() {
        for (kind, file) in &mut operations.files {
            match read(&file.path.value, base, world) {
                // The shell reads a block to its end before it runs it, so no command takes the rest as its input.
                Ok(text) if *kind == OperationKind::Switchover => {
                    file.text = Some(format!("{{\n{text}}} </dev/null\n"));
                }
                Ok(text) => file.text = Some(text),
                Err(error) => operations.unreadable.push(
                    unreadable(&file.path, &plain(&base.join(&file.path.value)), &error)
                        .help("name a text file; paths are relative to the folder of the topology"),
                ),
            }
        }
    }
    for id in floating_vips(system) {
        let Some(floating) = &mut system.vips[id].floating else { continue };
        let path = &floating.script.path;
        match read(&path.value, base, world) {
            Ok(text) => floating.script.text = Some(text),
            Err(error) => {
                let problem = unreadable(path, &plain(&base.join(&path.value)), &error);
                floating.unreadable =
                    Some(problem.help("name a script; paths are relative to the folder of the topology"));
            }
        }
    }
}

fn floating_vips(system: &System) -> Vec<Id<Vip>> {
    system.vips.iter().filter(|(_, vip)| vip.floating.is_some()).map(|(id, _)| id).collect()
}

/// The errors for scripts that [`read_operations`] could not read.
pub(in crate::emit) fn unreadable_scripts(system: &System) -> impl Iterator<Item = Diagnostic> {
    let of_services = system.operations.values().flat_map(|of| of.unreadable.clone());
    of_services.chain(system.floatings().filter_map(|of| of.unreadable.clone()))
}

fn read(path: &str, base: &Utf8Path, world: &dyn World) -> io::Result<String> {
    if let Some(text) = crate::pieces::file(path) {
        return Ok(text.to_owned());
    }
    let refused = |why: &str| Err(io::Error::other(why.to_owned()));
    let files = read_beside(base, path, "", &mut { super::files::LARGEST }, world).map_err(|(_, error)| error)?;
    let Some((_, bytes)) = files.first().filter(|(name, _)| name.is_empty()) else { return refused("it is a folder") };
    // A backup script is one argument of a command, which Linux limits to 128 KiB.
    if bytes.len() > LARGEST {
        return refused(&format!("it has more than {} KiB", LARGEST >> 10));
    }
    let Ok(text) = str::from_utf8(bytes) else { return refused("it is not a text in UTF-8") };
    let text = text.trim_start_matches(BYTE_ORDER_MARK).replace("\r\n", "\n");
    if text.contains(|c: char| c.is_control() && !matches!(c, '\n' | '\t')) {
        return refused("it has a control character");
    } else if text.trim().is_empty() {
        return refused("it is empty");
    }
    Ok(if text.ends_with('\n') { text } else { text + "\n" })
}

/// Takes the scripts of the user from an output folder, which does not have their originals. `written` reads a file of it.
/// Its README.txt has the runbooks already.
pub(crate) fn restore_operations(system: &mut System, written: impl Fn(&str) -> Option<Vec<u8>>) {
    let mut all = std::mem::take(&mut system.operations);
    for (component, operations) in &mut all {
        operations.unreadable.clear();
        for (kind, file) in operations.files.iter_mut().filter(|(_, file)| file.text.is_none()) {
            // Of a stored generation, only the parts of the hosts that answer are there.
            let mut units = system.components[*component].units.iter().map(|unit| &system.units[*unit]);
            file.text = units.find_map(|unit| String::from_utf8(written(&path(system, unit, *kind))?).ok());
        }
    }
    system.operations = all;
    for id in floating_vips(system) {
        let vip = &system.vips[id];
        let mut units = system.components[vip.component].units.iter();
        let text = units.find_map(|unit| String::from_utf8(written(&script_path(system, vip, *unit))?).ok());
        if let Some(floating) = &mut system.vips[id].floating {
            (floating.script.text, floating.unreadable) = (text, None);
        }
    }
}

fn path(system: &System, unit: &Unit, kind: OperationKind) -> String {
    format!("{}/{}/{}", system.hosts[unit.host].name.value, unit.name.value, kind.word())
}

/// The paths of these files. A folder of `files` is copied without them, so that a change of one restarts nothing.
pub(super) fn paths(system: &System) -> BTreeSet<Utf8PathBuf> {
    let files = system.operations.values().flat_map(|operations| operations.files.values());
    files.map(|file| plain(Utf8Path::new(&file.path.value))).collect()
}

/// The paths of the READMEs that have a private runbook.
pub(in crate::emit) fn withheld_readmes(system: &System, files: &UserFiles) -> BTreeSet<String> {
    let private = system.operations.iter().filter(|(_, operations)| {
        let runbook = operations.files.get(&OperationKind::Runbook);
        runbook.is_some_and(|of| files.withholds(&of.path.value, of.text.as_deref().unwrap_or_default()))
    });
    let units = private.flat_map(|(id, _)| &system.components[*id].units);
    units.map(|unit| format!("{}/README.txt", system.hosts[system.units[*unit].host].name.value)).collect()
}

/// The copies of the scripts.
pub(in crate::emit) fn scripts(system: &System, files: &UserFiles) -> Vec<Artifact> {
    let mut made = Vec::new();
    for (id, operations) in &system.operations {
        let component = &system.components[*id];
        let from = format!("{}/{}", component.program.word(), component.name.value);
        for kind in OperationKind::ALL.into_iter().filter(|kind| *kind != OperationKind::Runbook) {
            let Some(text) = operations.text(kind) else { continue };
            let body: std::sync::Arc<[u8]> = text.as_bytes().into();
            let source = operations.files.get(&kind).map_or("", |file| file.path.value.as_str());
            let is_withheld = files.withholds(source, text);
            for unit in &component.units {
                // Other files of the node report a name that cannot be a folder.
                let artifact = Artifact::new(path(system, &system.units[*unit], kind), body.clone(), from.as_str());
                made.extend(artifact.map(|artifact| {
                    let mut artifact = artifact.with_apply(rule(SCRIPT).apply);
                    (artifact.template, artifact.is_withheld) = (SCRIPT, is_withheld);
                    artifact
                }));
            }
        }
    }
    made
}
