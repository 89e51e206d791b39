//! What the files beside a topology add to its claims.

use camino::Utf8Path;

use crate::secrets::certificates;
use crate::system::{Doubt, Gap, Part, Program, System};
use crate::world::World;

/// Reads the certificates, scripts and runbooks that the topology at `path` names, and the names of its templates. Checks its
/// native texts, with the files that they mount, and looks for references to secrets in its files.
pub fn read_beside(system: &mut System, world: &dyn World, path: &Utf8Path) {
    let base = path.parent().unwrap_or(Utf8Path::new(""));
    system.certificates = certificates(system, base, world);
    crate::emit::read_operations(system, base, world);
    system.native_findings = super::native::findings(system, world, base);
    let copied = crate::emit::UserFiles::read(system, base, true, world).unwrap_or_default();
    system.file_references = super::references::in_files(system, &copied, world, base);
    system.dockerfiles = copied.dockerfiles(system);
    let Some(folder) = &system.templates else { return };
    let Ok(files) = world.list(&base.join(&folder.value)) else {
        return system.gaps.push(Gap::new(Part::All, folder.span, "hacc cannot read the folder of the templates"));
    };
    let is_text = |name: &str| name.starts_with("README.") || name.starts_with("error.");
    let mut files: Vec<_> =
        files.iter().filter(|file| file.extension() == Some("j2") && !file.file_name().is_some_and(is_text)).collect();
    // One for each program is enough.
    files.sort();
    files.dedup_by_key(|file| file.iter().next());
    for file in files {
        let gap = Gap::new(Part::All, folder.span, format!("hacc does not know the effect of the template `{file}`"));
        match Program::ALL.into_iter().find(|program| !program.is_foreign() && file.starts_with(program.word())) {
            Some(program) => {
                let units = system.components.values().filter(|of| of.program == program).flat_map(|of| &of.units);
                system.gaps.extend(units.map(|id| Gap { part: Part::Unit(*id), doubt: Doubt::Verdict, ..gap.clone() }));
            }
            None => system.gaps.push(gap),
        }
    }
}
