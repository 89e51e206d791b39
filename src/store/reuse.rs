//! What a build need not make again.

use std::collections::BTreeSet;

use rustc_hash::FxHashSet;

use super::manifest::{Entry, Manifest};
use super::print::Print;
use super::standing::{LOT, Standing, Written};
use crate::plan::{Artifact, Body, Islands, Stamp, Tree, top};
use crate::threads;

/// Files of the last build that are unchanged, as for [`Standing::is_current`].
#[derive(Debug, Default)]
pub struct Reusable<'a> {
    /// Hosts that need no plan: their whole island has the same stamp, and all of its files.
    pub hosts: BTreeSet<&'a str>,
    /// The files of these hosts, [kept](Artifact::kept), in the order of their paths.
    pub files: Vec<Artifact>,
    /// The stamps of the unchanged files of the other hosts.
    pub stamps: FxHashSet<Stamp>,
}

impl Standing {
    /// What this generator wrote here, for a build with these islands; nothing if its last build did not finish.
    pub fn reusable<'a>(&self, generator: &str, islands: &'a Islands) -> Reusable<'a> {
        let manifest = self.past.manifest.as_ref().map(|written| &written.manifest);
        let manifest = manifest.filter(|of| of.facts.generator == generator && self.past.leftovers.is_empty());
        let Some(Manifest { entries, islands: before, .. }) = manifest else { return Reusable::default() };
        let stands = &self.survey(true).stands;
        let recorded = with_file_hashes(islands, entries);
        let outdated =
            islands.iter().filter(|(host, _)| before.get(*host) != recorded.get(*host)).map(|(_, stamp)| stamp);
        let damaged = entries
            .iter()
            .zip(stands)
            .filter(|(_, stands)| !**stands)
            .filter_map(|(entry, _)| islands.get(top(&entry.path)));
        let changed: FxHashSet<&Stamp> = outdated.chain(damaged).collect();
        let hosts = islands.iter().filter(|(_, stamp)| !changed.contains(stamp)).map(|(host, _)| host.as_str());
        let mut reusable = Reusable { hosts: hosts.collect(), ..Reusable::default() };
        reusable.files.reserve(if reusable.hosts.is_empty() { 0 } else { entries.len() });
        let empty = Body::default();
        let mut stands = stands.iter();
        for of_host in entries.chunk_by(|one, next| top(&one.path) == top(&next.path)) {
            let is_skipped = reusable.hosts.contains(top(&of_host[0].path));
            for (entry, _) in of_host.iter().zip(stands.by_ref()).filter(|(_, stands)| **stands) {
                if is_skipped {
                    reusable.files.push(entry.kept(empty.clone()));
                } else {
                    reusable.stamps.extend(entry.stamp);
                }
            }
        }
        reusable
    }

    /// The stamps of the [kept](Artifact::kept) files of a tree that are not in the folder unchanged, with their modes and origins. Only a
    /// tree without such files can be written.
    pub fn misfits(&self, tree: &Tree) -> FxHashSet<Stamp> {
        let Some(Written { manifest, .. }) = &self.past.manifest else { return FxHashSet::default() };
        let of_lot = |lot: &[Artifact]| -> Vec<Stamp> {
            let mut next = 0;
            let mut fits = |artifact: &Artifact| {
                let entry = manifest.get_next(&mut next, artifact.path().as_str());
                entry.is_some_and(|entry| entry.is_of(artifact)) && self.survey(true).stands[next - 1]
            };
            lot.iter()
                .filter(|artifact| artifact.kept && !fits(artifact))
                .filter_map(|artifact| artifact.stamp)
                .collect()
        };
        threads::lots(tree.as_slice(), 8 * LOT, of_lot).into_iter().flatten().collect()
    }
}

/// The stamps as a manifest has them: each with the sum of the hashes of its host's files. It does not fit if lines of that host were
/// removed, or have other hashes.
pub(super) fn with_file_hashes(islands: &Islands, entries: &[Entry]) -> Islands {
    let with_files = |(host, stamp): (&String, &Stamp)| {
        let folder = format!("{host}/");
        let rest = &entries[entries.partition_point(|entry| *entry.path < *folder)..];
        let hashes = rest[..rest.partition_point(|entry| entry.path.starts_with(&folder))].iter().map(|entry| {
            let (Print::Plain(hash) | Print::Keyed(hash)) = &entry.print;
            Stamp::of(hash)
        });
        let sum = hashes.chain([*stamp]).fold(0_u128, |sum, stamp| sum.wrapping_add(u128::from_le_bytes(stamp.0)));
        (host.clone(), Stamp(sum.to_le_bytes()))
    };
    islands.iter().map(with_files).collect()
}

impl Entry {
    const fn is_secret(&self) -> bool {
        matches!(self.print, Print::Keyed(_))
    }

    /// Whether it records all that is known of a file without its text.
    fn is_of(&self, artifact: &Artifact) -> bool {
        (self.stamp, self.mode, self.keep, self.apply, self.is_secret(), &self.from)
            == (artifact.stamp, artifact.mode, artifact.keep, artifact.apply, artifact.secret, &artifact.from)
    }

    /// Its file, to be kept.
    fn kept(&self, empty: Body) -> Artifact {
        let mut artifact = Artifact::checked(self.path.clone(), empty, self.from.clone());
        (artifact.stamp, artifact.mode, artifact.keep, artifact.apply) = (self.stamp, self.mode, self.keep, self.apply);
        (artifact.secret, artifact.kept) = (self.is_secret(), true);
        artifact
    }
}
