//! Compares a generation with the target, by the bytes that the hosts really have.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::build::Build;
use super::seeded::Seeded;
use super::state::File;
use super::{Cluster, Failure};
use crate::diff::{Side, sides};
use crate::emit::{Body, Tree, top};
use crate::redact::{KnownValues, NOT_SHOWN};
use crate::store::MANIFEST;

impl Cluster<'_> {
    /// The generation from which a change starts. Before the first installation, that is the target.
    pub(super) fn base(&self) -> &Build {
        self.journal.in_use().next().and_then(|number| self.builds.get(&number)).unwrap_or(&self.target)
    }

    /// Whether a build has the files of the target, as far as the hosts have kept them.
    pub(super) fn is_target(&self, build: &Build) -> bool {
        let kept: BTreeSet<&str> = build.files.0.keys().map(|path| top(path)).collect();
        let files = || self.target.files.0.iter().filter(|(path, _)| kept.contains(top(path)));
        // The manifest of a release lacks the digest of the inputs.
        let is_other = |(path, _): &(&String, &File)| *path != MANIFEST;
        files().eq(&build.files.0)
            || self.is_same_release(build) && files().filter(is_other).eq(build.files.0.iter().filter(is_other))
    }

    /// Whether the content of a file of the target is known. Without the values of secrets, some are not.
    fn is_known(&self, file: &File) -> bool {
        file.mode & 0o004 != 0 || self.target.inputs.as_ref().is_none_or(|inputs| inputs.values.are_known())
    }

    /// The files of the base that were edited or deleted on their hosts, by their paths in an output folder.
    pub(super) fn edited(&self) -> BTreeSet<&str> {
        let builds: Vec<&Build> = self.journal.in_use().filter_map(|number| self.builds.get(&number)).collect();
        let is_ours = |path: &str| {
            let digest = self.present(path).map(|file| &file.digest);
            builds.iter().chain([&&self.target]).any(|build| build.files.0.get(path).map(|file| &file.digest) == digest)
        };
        let paths = self.base().files.0.keys().map(String::as_str).filter(|_| self.journal.installed().is_some());
        let seeded = Seeded::of([self.base().system()]);
        paths
            .filter(|path| self.hosts.contains_key(top(path)) && seeded.around(path).is_none() && !is_ours(path))
            .collect()
    }

    /// With packages: the installed files that were edited or deleted, each after its host.
    pub(super) fn edited_in_etc(&self) -> impl Iterator<Item = (&str, &str)> {
        self.hosts.iter().flat_map(|(name, host)| host.edited.iter().map(|(_, path)| (name.as_str(), path.as_str())))
    }

    /// The files of the target that the base or the hosts lack, or have with another content or mode.
    pub(super) fn outdated(&self) -> BTreeSet<&str> {
        let files =
            self.target.files.0.iter().filter(|(path, file)| self.hosts.contains_key(top(path)) && self.is_known(file));
        let is_applied =
            |path: &str, file: &File| self.base().files.0.get(path).is_some_and(|had| had.digest == file.digest);
        let seeded = Seeded::of([self.target.system()]);
        files
            .filter(|(path, _)| seeded.around(path).is_none())
            .filter(|(path, file)| self.present(path) != Some(file) || !is_applied(path, file))
            .map(|(path, _)| path.as_str())
            .collect()
    }

    /// The sides from a build to the target. **Their trees hold secrets**, so they are not for reports of files.
    ///
    /// Rendering the old topology again would miss edits, the user's old templates, and what another hacc wrote.
    pub(super) fn compare(&self, build: &Build) -> Result<(Side, Side), Failure> {
        let (mut old, mut new) = sides(build.side.clone(), self.target.side.clone())?;
        if self.is_target(build) {
            // Before the first installation, all generated secrets are new on both sides.
            new.secrets.changed.clear();
        }
        new.absent = self.absent();
        let known = Arc::make_mut(&mut new.secrets.known);
        for (tree, files) in [(&old.tree, &build.files), (&new.tree, &self.target.files)] {
            for masked in tree.iter().filter(|artifact| artifact.secret) {
                let real = files.0.get(masked.path().as_str()).and_then(|file| self.reader.objects.get(file));
                learn_secrets(&masked.text(), &String::from_utf8_lossy(real.unwrap_or_default()), known);
            }
        }
        old.secrets.known = Arc::clone(&new.secrets.known);
        let edited = self.edited();
        let body = |file: &File| self.reader.objects.get(file).map(|bytes| Body::from(bytes.to_vec()));
        let mut after = std::mem::take(&mut new.tree).into_artifacts();
        // The user's files are rendered from the copies of one host, which may have lost them.
        let folder = |path: &str| path.split('/').take(2).collect::<Vec<_>>().join("/");
        let folders: BTreeSet<String> = old.tree.iter().map(|of| folder(of.path().as_str())).collect();
        let is_unknown = |path: &str| build.files.of(top(path)).next().is_none() && folders.contains(&folder(path));
        let had = |path: &str| build.files.0.contains_key(path) || is_unknown(path);
        let lost = after.iter().filter(|of| old.tree.get(of.path()).is_none() && had(of.path().as_str()));
        let mut before: Vec<_> = old.tree.iter().chain(lost).cloned().collect();
        for artifact in &mut before {
            let path = artifact.path().to_string();
            let wanted = self.target.files.0.get(&path).filter(|file| self.is_known(file)).and_then(body);
            let partner = after.binary_search_by(|of| of.path().as_str().cmp(&path)).ok();
            let (Some(had), Some(wanted), Some(partner)) = (build.files.0.get(&path).and_then(body), wanted, partner)
            else {
                continue;
            };
            // A member may have read an edit, so its repair is a change. With packages, members read other copies.
            let is_packaged = self.fleet.machines.get(top(&path)).is_some_and(|machine| machine.packages);
            let is_read = edited.contains(path.as_str()) && !is_packaged && artifact.template != "compose/env";
            artifact.body = self.present(&path).filter(|_| is_read).and_then(body).unwrap_or(had);
            after[partner].body = wanted;
        }
        (old.tree, new.tree) = (Tree::new(before).unwrap_or_default(), Tree::new(after).unwrap_or_default());
        Ok((old, new))
    }
}

/// Adds the words that only the real text of a file has. Logs can have secrets that the topology no longer knows.
fn learn_secrets(masked: &str, real: &str, known: &mut KnownValues) {
    let is_separator = |c: char| c.is_whitespace() || "\"'=:@,".contains(c);
    let public: BTreeSet<&str> = masked.split(is_separator).collect();
    let lines = real.lines().filter(|line| !line.trim_start().starts_with(['#', '-']));
    for word in lines.flat_map(|line| line.split(is_separator)).filter(|word| !public.contains(word)) {
        known.add(NOT_SHOWN, word);
    }
}
