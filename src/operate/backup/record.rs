//! Restores that have begun and not completed. The journal has them until one succeeds, or the operator dismisses them.

use camino::Utf8Path;

use crate::diagnostic::Diagnostic;
use crate::operate::maintain::Proposal;
use crate::operate::state::Restore;
use crate::operate::{Cluster, Console, Failure};
use crate::remote::quoted;

impl Cluster<'_> {
    /// A line for each such restore.
    pub(in crate::operate) fn incomplete_restores(&self) -> impl Iterator<Item = String> {
        self.journal.restores.iter().map(|(name, restore)| {
            let copy = restore.copy.as_ref().map(|copy| format!("; the earlier data are in {copy}"));
            restore.describe(name) + &copy.unwrap_or_default()
        })
    }

    /// Fails while there is one.
    pub(in crate::operate) fn require_restored(&self) -> Result<(), Failure> {
        let errors: Vec<_> = self.journal.restores.iter().map(|(name, restore)| restore.error(name)).collect();
        if errors.is_empty() { Ok(()) } else { Err(Failure::Stopped(errors)) }
    }

    /// Accepts the data that a restore of this backup has left, in all components or `only` in some.
    ///
    /// # Errors
    /// If no such restore is recorded, or without consent.
    pub fn dismiss_restore(&mut self, path: &Utf8Path, only: &[String], console: &dyn Console) -> Result<(), Failure> {
        let (side, observer) = self.installed(None)?;
        let mut journal = self.journal.clone();
        journal.restores.retain(|name, restore| {
            let is_named = Utf8Path::new(&restore.backup).file_name() == path.file_name()
                && (only.is_empty() || only.contains(name));
            if is_named {
                console.say(&restore.describe(name));
            }
            !is_named
        });
        if journal == self.journal {
            let refusal = Diagnostic::new("no-restore", format!("no incomplete restore of `{path}` is recorded"));
            return Err(refusal.help("name the backup and the component that `hacc status` shows").into());
        }
        let done = self.maintain(
            (&side, &observer),
            Proposal::asking("Accept these data as they are?"),
            console,
            |session| {
                session.journal = journal;
                Ok(session.save()?)
            },
        )?;
        done.inspect(|()| console.say("dismissed; no data were changed"));
        Ok(())
    }
}

impl Restore {
    pub(super) fn describe(&self, name: &str) -> String {
        let Self { backup, operator, time, .. } = self;
        format!("`{name}` may lack data: the restore of {backup}, begun by {operator} at {time}, has not completed")
    }

    pub(super) fn error(&self, name: &str) -> Diagnostic {
        let repeat = format!("repeat it with `{}`", command(&self.backup, &self.selection(name), name));
        Diagnostic::new("restore-incomplete", self.describe(name)).help(format!("{repeat}. {}", self.other_ways(name)))
    }

    /// The options that choose the same data for these components again.
    pub(super) fn selection(&self, names: &str) -> String {
        match &self.from {
            Some(from) => format!("--only {} --into {names}", quoted(from)),
            None => format!("--only {names}"),
        }
    }

    /// What an operator can do instead of a repetition.
    pub(super) fn other_ways(&self, name: &str) -> String {
        let back = self.copy.as_ref().map(|copy| {
            format!("For the earlier data, run `{}`. ", command(copy, &format!("--old-logins --only {name}"), name))
        });
        let dismiss = format!("hacc restore {} --only {name} --dismiss", quoted(&self.backup));
        format!("{}To accept the data as they are, run `{dismiss}`", back.unwrap_or_default())
    }
}

fn command(folder: &str, selection: &str, name: &str) -> String {
    format!("hacc restore {} {selection} --overwrite {name}", quoted(folder))
}
