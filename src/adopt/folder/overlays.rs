//! Compose files that only change the default one: `docker compose -f compose.yaml -f compose.prod.yaml`.

use std::collections::BTreeMap;

use camino::{Utf8Path, Utf8PathBuf};
use rustc_hash::FxHashSet;

use super::{File, FileType};
use crate::adopt::compose::{self, Files, Request, Service};

/// Words in the names of files that are not for the cluster that serves.
const TRIALS: [&str; 8] = ["ci", "debug", "dev", "development", "local", "override", "test", "tests"];

/// The overlay of each folder, by its number. A project has one form, so there is none beside an override file, and of several only
/// that for production.
pub(super) fn of<'f>(files: &'f [File], open: &mut dyn Files) -> BTreeMap<&'f Utf8Path, usize> {
    let mut folders: BTreeMap<&Utf8Path, Vec<usize>> = BTreeMap::new();
    for (n, file) in files.iter().enumerate().filter(|(_, file)| file.kind == FileType::COMPOSE) {
        folders.entry(file.path.parent().unwrap_or(Utf8Path::new(""))).or_default().push(n);
    }
    let has = |n: usize, words: &[&str]| {
        files[n].path.file_name().unwrap_or_default().split(['.', '-', '_']).any(|word| words.contains(&word))
    };
    let mut overlays = BTreeMap::new();
    for (folder, mut numbers) in folders.into_iter().filter(|(_, numbers)| numbers.len() > 1) {
        let default = compose::default_files(folder, |path| numbers.iter().any(|n| files[*n].path.as_path() == path));
        let [main] = &default[..] else { continue };
        let base = services(open, main);
        let base: FxHashSet<&str> = base.iter().map(|service| service.name.written()).collect();
        numbers.retain(|n| {
            if files[*n].path == *main || has(*n, &TRIALS) {
                return false;
            }
            let mut parts = services(open, &files[*n].path);
            parts.retain(|service| service.image.is_none() && service.build.is_none());
            !parts.is_empty() && parts.iter().all(|service| base.contains(service.name.written()))
        });
        if numbers.len() > 1 {
            numbers.retain(|n| has(*n, &["prod", "production"]));
        }
        if let [only] = numbers[..] {
            overlays.insert(folder, only);
        }
    }
    overlays
}

/// The services of a file alone.
fn services(open: &mut dyn Files, path: &Utf8Path) -> Vec<Service> {
    let request = Request { files: vec![Utf8PathBuf::from(path)], ..Request::default() };
    compose::read(open, &request).0.services
}
