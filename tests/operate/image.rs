//! A cluster that is installed once, and copied for each test: a first `apply` starts about a thousand processes.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use super::hosts::Hosts;
use crate::common::site::Site;

/// The files of some hosts, in memory.
pub struct Image(OnceLock<(String, Vec<(PathBuf, Entry)>)>);

enum Entry {
    Folder(fs::Permissions),
    File(fs::Permissions, Vec<u8>),
    Link(PathBuf),
}

impl Image {
    pub const fn new() -> Self {
        Self(OnceLock::new())
    }

    /// Hosts of their own, as `install` leaves them. It runs for the first caller only.
    pub fn hosts(&self, install: impl FnOnce() -> Hosts) -> Hosts {
        let top = |site: &Site| site.path("").to_str().unwrap().trim_end_matches('/').to_owned();
        let (old, entries) = self.0.get_or_init(|| {
            let (Hosts(site), mut entries) = (install(), Vec::new());
            read(&site.path(""), Path::new(""), &mut entries);
            (top(&site), entries)
        });
        let site = Site::of("");
        // The state of a host names its folder.
        let moved = |text: &str| text.replace(old, &top(&site));
        for (path, entry) in entries {
            let path = site.path("").join(path);
            match entry {
                Entry::Link(to) => symlink(moved(to.to_str().unwrap()), path).unwrap(),
                Entry::Folder(mode) => {
                    fs::create_dir(&path).and_then(|()| fs::set_permissions(path, mode.clone())).unwrap();
                }
                Entry::File(mode, bytes) => {
                    fs::write(&path, str::from_utf8(bytes).map_or_else(|_| bytes.clone(), |text| moved(text).into()))
                        .unwrap();
                    fs::set_permissions(path, mode.clone()).unwrap();
                }
            }
        }
        Hosts(site)
    }
}

fn read(top: &Path, folder: &Path, entries: &mut Vec<(PathBuf, Entry)>) {
    for found in fs::read_dir(top.join(folder)).unwrap().map(Result::unwrap) {
        let (path, facts) = (folder.join(found.file_name()), found.metadata().unwrap());
        if facts.is_symlink() {
            entries.push((path, Entry::Link(fs::read_link(found.path()).unwrap())));
        } else if facts.is_dir() {
            entries.push((path.clone(), Entry::Folder(facts.permissions())));
            read(top, &path, entries);
        } else {
            entries.push((path, Entry::File(facts.permissions(), fs::read(found.path()).unwrap())));
        }
    }
}
