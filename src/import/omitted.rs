//! Configuration of which the topology has nothing. No member has such a file, so no missing statement shows its loss.

use std::collections::{BTreeMap, BTreeSet};

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::FxHashSet;

use super::existing::Existing;
use crate::diff::LeftOut;
use crate::readers::UncheckedReason;
use crate::readers::compose::{Role, Text};
use crate::readers::dockerfile::Instruction;
use crate::readers::folder::{FileType, Folder, Kind, Tree};
use crate::readers::machines::Member;
use crate::readers::statements::Concern;
use crate::source::{Owner, Place, Span};
use crate::world::plain;

const DATABASE: &str = "hacc sees no container that uses it: keep this database as it is, or declare it with `use`";

const OTHER: &str = "of another deployment: import it alone, or name all that belongs together with `--deployment`";

const EXAMPLE: &str = "the topology has the values of this example: create the file, and import again";

const AMENDED: &str = "the topology runs the files as they are written: change it to match";

/// Each file that hacc read or recognised, and that is neither compared nor given to a container. Then each command
/// that starts a project otherwise than it is written.
pub(super) fn files(existing: &Existing) -> Vec<(Concern, LeftOut)> {
    let (adopted, folder) = (&existing.adopted, &existing.adopted.folder);
    let mut taken = Taken::default();
    for project in &folder.projects {
        taken.paths.extend(project.files.iter().map(|file| plain(&folder.files[*file].path)));
        taken.paths.extend(project.model.files.iter().map(|used| plain(&used.path)));
    }
    for member in adopted.machines.members.iter().chain(&existing.dropped) {
        taken.member(folder, member);
    }
    let mut found: BTreeMap<Utf8PathBuf, ((Concern, &'static str), BTreeSet<String>)> = BTreeMap::new();
    for file in folder.files.iter().filter(|file| file.kind.is_configuration() || file.kind == FileType::COMPOSE) {
        let generated = file.generated.as_deref();
        let is_taken = match generated.map(|of| &of.owner) {
            // The commands that write it are kept or listed.
            Some(Owner::Service(..)) => true,
            Some(Owner::Script(script)) if taken.has(script) => true,
            _ => taken.has(&file.path),
        };
        if is_taken {
            continue;
        }
        let why = match file.kind.program {
            Some(_) => (Concern::Setting, "hacc sees no member that uses it"),
            None if file.kind == FileType::COMPOSE => (Concern::Container, "the topology has none of its services"),
            None => (Concern::Traffic, DATABASE),
        };
        let path = generated.map_or(&file.path, |of| &of.template).clone();
        found.entry(path).or_insert_with(|| (why, BTreeSet::new())).1.insert(file.kind.description.to_owned());
    }
    for (path, what) in &existing.others {
        found
            .entry(path.clone())
            .or_insert_with(|| ((Concern::Container, OTHER), BTreeSet::new()))
            .1
            .insert((*what).to_owned());
    }
    for model in folder.projects.iter().map(|project| &project.model) {
        let mut values = model.services.iter().flat_map(|service| &service.environment);
        let is_used = !model.guessed.is_empty() || values.any(|pair| pair.value.as_ref().is_some_and(Text::is_guess));
        for example in model.files.iter().filter(|used| is_used && used.role == Role::Example) {
            let what = BTreeSet::from(["the real values of its variables".to_owned()]);
            found.insert(example.path.clone(), ((Concern::Setting, EXAMPLE), what));
        }
    }
    for one in adopted.unchecked().into_iter().filter(|one| !taken.has(&one.path)) {
        let Some(why) = unread(one.reason) else { continue };
        let what = one.program.map(|program| format!("configuration of {program}"));
        found.entry(one.shown_path().into()).or_insert_with(|| (why, BTreeSet::new())).1.extend(what);
    }
    let told = found.into_iter().map(|(path, ((concern, note), what))| {
        let text = if what.is_empty() { "all of it".to_owned() } else { Vec::from_iter(what).join(", ") };
        let place = Place { path, line: 1, column: 1 };
        (concern, LeftOut { concern: concern.word(), place, text, means: Some(note) })
    });
    let running = folder.projects.iter().filter(|project| !project.is_aside);
    let commands = running.filter_map(|project| project.amendment_or_stop()).map(|amendment| {
        let place = Place {
            path: amendment.source.clone(),
            line: u32::try_from(amendment.line).unwrap_or(u32::MAX),
            column: 1,
        };
        let (concern, text) = (Concern::Container, format!("a command that {}", amendment.effect));
        (concern, LeftOut { concern: concern.word(), place, text, means: Some(AMENDED) })
    });
    told.chain(commands).collect()
}

/// What to say of configuration that was not read. `None`: its lines are listed, or it is none of a cluster's files.
const fn unread(reason: UncheckedReason) -> Option<(Concern, &'static str)> {
    Some(match reason {
        UncheckedReason::Template => (Concern::Traffic, "a template: import the file that is made from it"),
        UncheckedReason::Embedded => (Concern::Traffic, "inside of another file: import it as a file of its own"),
        UncheckedReason::Unsupported => (Concern::Traffic, "hacc does not read this program: keep it as it is"),
        UncheckedReason::Unreadable => (Concern::Traffic, "hacc cannot read it: see `hacc lint`"),
        UncheckedReason::Ignored => (Concern::Setting, "an ignored path: name it to import it"),
        UncheckedReason::Partial | UncheckedReason::Failover | UncheckedReason::Piece | UncheckedReason::Kdl => {
            return None;
        }
    })
}

/// The paths for which statements stand: those of the file itself, or of the mount or the build that brings it.
#[derive(Default)]
struct Taken {
    /// Files, and folders with all that is below them.
    paths: FxHashSet<Utf8PathBuf>,
    /// Folders with a whole project, as in `COPY . /app`. The folders in them can be those of other machines.
    projects: FxHashSet<Utf8PathBuf>,
}

impl Taken {
    fn has(&self, path: &Utf8Path) -> bool {
        let path = plain(path);
        path.ancestors().any(|above| self.paths.contains(above))
            || path.parent().is_some_and(|parent| self.projects.contains(parent))
    }

    fn member(&mut self, folder: &Folder, member: &Member) {
        let files = member.files.iter().map(|used| &folder.files[used.file]);
        // Only the scripts of containers have statements.
        let is_run = |kind: Kind| kind == FileType::SHELL && member.service.is_some();
        self.paths.extend(files.filter(|of| of.kind.program.is_some() || is_run(of.kind)).map(|of| plain(&of.path)));
        let Some((project, service)) = member.service else { return };
        let project = &folder.projects[project];
        let (service, is_foreign) = (&project.model.services[service], member.program.is_foreign());
        // hacc's own programs do not get the other files of a folder whose configuration was read.
        let is_kept = |at: Span| is_foreign || member.files.iter().all(|used| used.from != at);
        let mounts = service.volumes.iter().filter(|mount| is_kept(mount.target.span));
        let mut given: Vec<Utf8PathBuf> = mounts.filter_map(|mount| mount.path.clone()).collect();
        for (mounts, files) in [(&service.configs, &project.model.configs), (&service.secrets, &project.model.secrets)]
        {
            let named = files.iter().filter(|file| mounts.iter().any(|of| of.source.masked() == file.key.written()));
            given.extend(named.filter_map(|file| file.path.clone()));
        }
        if let Some(file) = member.base.as_ref().and_then(|base| folder.file_at(base.span))
            && let Tree::Dockerfile(recipe) = &file.tree
        {
            self.paths.insert(plain(&file.path));
            let context = service.build.as_ref().and_then(|of| of.path.as_deref()).unwrap_or_else(|| file.parent());
            let copies = recipe.instructions.iter().filter_map(Instruction::copied);
            for source in copies.filter(|of| is_foreign && of.from.is_none()).flat_map(|of| of.sources) {
                let parts = source.text.split('/').take_while(|part| !part.contains(['*', '?', '[', '$']));
                given.push(parts.fold(context.to_owned(), |path, part| path.join(part)));
            }
        }
        let home = plain(&project.folder);
        for path in given.iter().map(|path| plain(path)) {
            let set = if home.starts_with(&path) { &mut self.projects } else { &mut self.paths };
            set.insert(path);
        }
    }
}
