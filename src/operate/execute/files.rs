//! Brings files to the hosts, and puts them in place.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::sync::atomic::Ordering;
use std::sync::{MutexGuard, PoisonError};
use std::time::Duration;

use super::{COMMAND_SECONDS, Executor, Stop, run};
use crate::emit::top;
use crate::operate::state::{File, Journal, LIMIT, Snapshot, TRANSFER_LIMIT, put, store};
use crate::remote::{Machine, quoted};
use crate::system::native::COPIES;

impl Executor<'_> {
    /// Sends each host the contents of its own files that it lacks.
    pub fn upload(&self, generations: &[(u32, &Snapshot)]) -> Result<(), Stop> {
        self.on_all(TRANSFER_LIMIT, |machine| {
            let mut has: BTreeSet<&String> = self.hosts[&machine.name].objects.iter().collect();
            let files = generations.iter().flat_map(|(_, files)| files.stored_on(&machine.name));
            let missing = files.filter(|(_, file)| has.insert(&file.digest));
            store(missing.filter_map(|(_, file)| Some((file.digest.as_str(), self.objects.get(file)?))))
        })
    }

    /// Runs a command in a copy of each host's new folder.
    pub fn in_new_folders(&self, command: impl Fn(&Machine) -> Option<String> + Sync) -> Result<(), Stop> {
        self.on_all(Duration::from_secs(COMMAND_SECONDS) + LIMIT, |machine| {
            let Some(command) = command(machine) else { return String::new() };
            let files: String = self.target.files.of(&machine.name).map(place).collect();
            format!("folder=$state/next\nrm -rf \"$folder\"\n{files}{}", run("", &command))
        })
    }

    /// Records uploaded generations and the folder, and keeps copies of `edited` files and of the `checkout`.
    pub fn register(
        &self,
        generations: &[(u32, &Snapshot)],
        edited: &BTreeSet<&str>,
        checkout: &BTreeMap<&str, Vec<u8>>,
    ) -> Result<(), Stop> {
        self.is_registered.store(true, Ordering::Relaxed);
        self.on_all(TRANSFER_LIMIT, |Machine { name, folder, .. }| {
            let mut script = put("folder", folder.as_bytes()) + &put("host", name.as_bytes());
            script += "make_folder\nln -sfn \"$state\" \"$folder/.state\"\n";
            script.extend(
                generations.iter().map(|(n, files)| put(&format!("generations/{n}"), files.listing(name).as_bytes())),
            );
            script.extend(checkout.get(name.as_str()).map(|copy| put("checkout.json", copy)));
            for (_, path) in edited.iter().filter_map(|path| path.split_once('/')).filter(|(host, _)| host == name) {
                let _ = writeln!(script, "back_up {}", quoted(path));
            }
            script
        })
    }

    fn present(&self) -> MutexGuard<'_, Snapshot> {
        self.present.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// A script that gives services the files of a generation, by default of the target, with those that no running
    /// container reads.
    pub(super) fn switch(&self, host: &str, services: &[String], generation: Option<u32>) -> String {
        let files = &generation.and_then(|number| self.builds.get(&number)).unwrap_or(self.target).files;
        let present: BTreeSet<String> = self.present().of(host).map(|(path, _)| path.to_owned()).collect();
        let is_packaged = self.fleet.machines.get(host).is_some_and(|machine| machine.packages);
        let is_due = |path: &str| {
            let is_new = !present.contains(path);
            // Compose refuses a project in which any service lacks its file of variables.
            let is_shared = !path.contains('/')
                || matches!(top(path), "images" | COPIES)
                || is_new && path.ends_with("/environment");
            !services.is_empty() && (is_packaged || is_shared) || services.iter().any(|name| name == top(path))
        };
        self.update(host, files, is_due, |path| {
            !is_packaged
                && (matches!(top(path), "images" | COPIES) || services.iter().any(|name| name == top(path)))
                && is_due(path)
        })
    }

    /// Puts the files that `is_due` selects in place on all hosts, and deletes those of them that left the topology.
    pub fn switch_all(&self, is_due: impl Fn(&str, &str) -> bool + Sync) -> Result<(), Stop> {
        self.on_all(TRANSFER_LIMIT, |Machine { name, .. }| {
            self.update(name, &self.target.files, |path| is_due(name, path), |path| is_due(name, path))
        })
    }

    fn update(
        &self,
        host: &str,
        files: &Snapshot,
        replace: impl Fn(&str) -> bool,
        delete: impl Fn(&str) -> bool,
    ) -> String {
        let (mut present, mut script) = (self.present(), String::new());
        let paths =
            present.of(host).map(|(path, _)| path).filter(|path| delete(path) && files.get(host, path).is_none());
        for path in &paths.filter(|path| self.is_own(host, path)).map(str::to_owned).collect::<Vec<_>>() {
            present.0.remove(&format!("{host}/{path}"));
            let _ = writeln!(script, "rm -f \"$folder\"/{}", quoted(path));
            // A container that stays may have an empty folder mounted.
            if files.of(&format!("{host}/{}", top(path))).next().is_none() && top(path) != COPIES {
                let _ =
                    writeln!(script, "find \"$folder\"/{} -type d -empty -delete 2>/dev/null || :", quoted(top(path)));
            }
        }
        let mut seeds: BTreeMap<&str, String> = BTreeMap::new();
        for (path, file) in files.of(host).filter(|(path, _)| replace(path)) {
            if present.0.insert(format!("{host}/{path}"), file.clone()).as_ref() == Some(file) {
                continue;
            }
            match self.observer.seeded.around(&format!("{host}/{path}")) {
                Some(seeded) => seeds
                    .entry(seeded)
                    .or_default()
                    .push_str(&place((format!("{seeded}.hacc-new{}", &path[seeded.len()..]).as_str(), file))),
                None => script.push_str(&place((path, file))),
            }
        }
        for (seeded, files) in seeds {
            // The folder appears with all its files, or not at all.
            let at = format!("\"$folder\"/{}", quoted(seeded));
            let _ = writeln!(script, "if [ ! -e {at} ]; then\n{files}mv -T {at}.hacc-new {at}\nfi");
        }
        script
    }

    /// Whether hacc may delete a file that a generation lacks.
    fn is_own(&self, host: &str, path: &str) -> bool {
        let whole = format!("{host}/{path}");
        self.observer.written.contains(&whole) && self.observer.seeded.around(&whole).is_none()
    }

    /// Deletes the generations that the journal no longer needs, and the records of commands.
    pub fn prune(&self, journal: &Journal) -> Result<(), Stop> {
        let kept: Vec<String> = journal.kept().map(|number| number.to_string()).collect();
        self.on_all(LIMIT, |_| format!("prune {}", kept.join(" ")))
    }
}

fn place((path, file): (&str, &File)) -> String {
    format!("place {:o} {} {}\n", file.mode, file.digest, quoted(path))
}
