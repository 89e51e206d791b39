//! `hacc rollback`: an ordinary change whose target is an earlier generation.

use camino::Utf8Path;

use super::build::{is_for_a_host, used_hosts};
use super::revoked::{revoked, written_passwords};
use super::{Access, Cluster, Console, Failure, Generation, Options};
use crate::diagnostic::Diagnostic;
use crate::diff::{UnrenderedSide, sides};
use crate::emit::{Artifact, top};
use crate::source::SourceMap;
use crate::store::{AddedSteps, OutputDir, clear_steps};

impl Cluster<'_> {
    /// The complete generations that the hosts keep. The last one is installed.
    ///
    /// # Errors
    /// If no host answers.
    pub fn generations(&mut self) -> Result<&[Generation], Failure> {
        self.connect()?;
        if self.hosts.is_empty() {
            self.require_hosts()?;
        }
        Ok(&self.journal.generations)
    }

    /// Makes the hosts run generation `to`. By default, it undoes an unfinished change, or else the last one.
    ///
    /// # Errors
    /// As for [`Self::apply`], and if the hosts lack the generation. Without `old_logins`, also if revoked ones would return.
    pub fn rollback(
        &mut self,
        to: Option<u32>,
        old_logins: bool,
        options: &Options,
        console: &dyn Console,
    ) -> Result<(), Failure> {
        let kept: Vec<u32> = self.generations()?.iter().rev().map(|generation| generation.number).collect();
        self.require_hosts()?;
        let chosen = to.or(self.journal.previous());
        let refuse = |message: String| {
            Failure::from(
                Diagnostic::new("generation-missing", message)
                    .help("`hacc rollback --list` shows the generations. For any other state, apply its topology"),
            )
        };
        let Some(number) = chosen.filter(|number| kept.contains(number)) else {
            let which = to.map_or_else(|| "earlier generation".to_owned(), |number| format!("generation {number}"));
            return Err(refuse(format!("the hosts have no {which} of `{}`", self.name())));
        };
        self.read_history()?;
        self.load(number)?;
        self.require_hosts()?;

        self.target = self.builds[&number].clone();
        (self.journal.rollback_to, self.journal.undoes_release) = (Some(number), self.release.is_some());
        let (_, side) = self.compare(&self.target)?;
        let files = &self.target.files;
        let hosts = used_hosts(self.target.system()).into_iter().map(|host| host.name.value.as_str());
        let secret = side.tree.iter().filter(|file| file.secret).map(|file| file.path().as_str());
        let damaged =
            files.0.iter().filter(|(_, file)| self.reader.objects.get(file).is_none()).map(|(path, _)| path.as_str());
        let absent = hosts
            .filter(|host| files.of(host).next().is_none())
            .chain(secret.filter(|path| !files.0.contains_key(*path)));
        // A lost host keeps its own files, and can have no step.
        if let Some(missing) = absent.filter(|path| self.hosts.contains_key(top(path))).chain(damaged).next() {
            let message = format!("generation {number} is incomplete: the hosts lack `{missing}`");
            let help = "if that host was lost at the time, or reinstalled since, revert the topology and its secrets, and run `hacc apply`";
            return Err(Diagnostic::new("generation-missing", message).help(help).into());
        }
        self.read_files(None)?;
        // An unfinished change has revoked nothing for good, so the last complete one counts.
        let installed = self.journal.installed().and_then(|number| self.builds.get(&number)).unwrap_or(&self.target);
        let (present, earlier) = self.compare(installed)?;
        let (_, masked) = sides(installed.side.clone(), self.target.side.clone())?;
        let written = written_passwords(&present.tree, &earlier.tree, &masked.tree);
        let revoked = Vec::from_iter(revoked(&present, &earlier).into_iter().chain(written));
        if !revoked.is_empty() && !old_logins {
            let message = format!("generation {number} has logins or rights that were revoked since");
            let help = "to keep them revoked, undo the other changes in the topology, and run `hacc apply`. To let them \
                        return, pass --old-logins";
            let note = format!("nothing was changed. These would work again: {}", revoked.join(", "));
            return Err(Diagnostic::new("revoked", message).note(note).help(help).into());
        }
        console.say(&format!(
            "Back to generation {number}, with its passwords. Deleted data do not return, and {} stays as it is.",
            self.request.path
        ));
        self.change(options, console)
    }

    /// Leaves a step in an output folder with other files than the hosts now have, and none in one with the same. `hacc diff`
    /// asks no host, and only learns of the rollback from there.
    pub(super) fn note_rollback(&self, number: u32, console: &dyn Console) {
        // A failed release ends where it began, and a playbook has its own copy of the files.
        if self.release.is_some() || matches!(self.request.access, Access::Relay(_)) {
            return;
        }
        let out = if self.request.path.is_dir() { self.request.path } else { self.request.out };
        let step = format!(
            "`hacc rollback` has returned the hosts to generation {number}. They do not run these files, so the steps of\n\
             `hacc diff` and of later builds do not fit. `hacc apply --dry-run` compares with what runs, and `hacc apply`\n\
             brings the hosts and this folder to the topology.\n"
        );
        match self.runs_files_of(out) {
            // The file only reminds of steps, so a read-only folder may keep it.
            Some(true) => drop(clear_steps(out)),
            Some(false) if !matches!(AddedSteps::write(out, &step), Ok(Some(_))) => {
                console
                    .say(&format!("warning: `hacc diff` still compares with `{out}`, which the hosts no longer run"));
            }
            _ => {}
        }
    }

    /// Whether the target has exactly the files that were built into `out`. `None`: the folder is not this cluster's, or some
    /// files cannot be compared.
    fn runs_files_of(&self, out: &Utf8Path) -> Option<bool> {
        let key = &self.reader.key;
        let folder = OutputDir::look(out, key.clone()).ok()?;
        folder.built().ok().filter(|(facts, _)| facts.topology == self.name())?;
        let files = &self.target.files.0;
        let wrote = |path: &str| folder.wrote(path, self.reader.objects.get(files.get(path)?)?);
        if files.keys().any(|path| wrote(path) == Some(false)) {
            return Some(false);
        }
        let built = UnrenderedSide::folder(self.reader.world, out, key.clone(), &mut SourceMap::new()).ok()?;
        let (built, target) = sides(built, self.target.side.clone()).ok()?;
        if built.tree.iter().map(Artifact::path).ne(target.tree.iter().map(Artifact::path)) {
            return Some(false);
        }
        let mut sent = target.tree.iter().filter(|file| is_for_a_host(file));
        sent.all(|file| wrote(file.path().as_str()) == Some(true)).then_some(true)
    }
}
