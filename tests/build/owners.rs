//! Whose files are that root writes in a folder of somebody else.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::{MetadataExt as _, chown, symlink};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};

use crate::common::site::{Site, said};

/// A user and a group that no system gives to a person.
const ALICE: (u32, u32) = (61_234, 61_235);

/// Everything below a folder with its owner and group.
fn owners(top: &Path) -> BTreeSet<(u32, u32)> {
    let mut found = BTreeSet::new();
    let mut open: Vec<PathBuf> = vec![top.to_owned()];
    while let Some(path) = open.pop() {
        let meta = path.symlink_metadata().unwrap();
        if meta.is_dir() {
            open.extend(fs::read_dir(&path).unwrap().map(|entry| entry.unwrap().path()));
        }
        found.insert((meta.uid(), meta.gid()));
    }
    found
}

#[test]
#[ignore = "needs root; .ci/run runs it"]
fn what_root_builds_in_a_folder_of_somebody_else_is_theirs() {
    let site = Site::of(include_str!("../../examples/srm/topo.kdl"));
    let top = site.path(".");
    for path in [&top, &site.path("topo.kdl")] {
        chown(path, Some(ALICE.0), Some(ALICE.1)).unwrap();
    }
    site.build();
    assert_eq!(site.run(&["init", "another.kdl"]).code, Some(0));
    assert_eq!(owners(&top), BTreeSet::from([ALICE]));

    // The owner goes on: with a new port, host and secret.
    site.edit("port=15673", "port=15683");
    site.edit("secret \"cookie\" generate=32", "secret \"cookie\" generate=32\nsecret \"one\" generate=32");
    let program = site.program("hacc", env!("CARGO_BIN_EXE_hacc"));
    let mut alone = std::process::Command::new(&program);
    alone.current_dir(&top).env_clear().args(["build", "topo.kdl", "-o", "out"]).uid(ALICE.0).gid(ALICE.1);
    let done = said(&mut alone);
    assert_eq!(done.code, Some(0), "{}{}", done.out, done.err);
    fs::remove_file(program).unwrap();
    // And root once more, into folders that are there.
    site.edit("secret \"cookie\" generate=32", "secret \"cookie\" generate=32\nsecret \"two\" generate=32");
    site.edit("port=15683", "port=15693");
    site.build();
    assert_eq!(owners(&top), BTreeSet::from([ALICE]));
}

#[test]
#[ignore = "needs root; .ci/run runs it"]
fn no_link_and_no_other_name_gives_a_file_away() {
    let site = Site::of(include_str!("../../examples/srm/topo.kdl"));
    let elsewhere = Site::of("root's own");
    let kept = elsewhere.path("topo.kdl");
    chown(site.path("."), Some(ALICE.0), Some(ALICE.1)).unwrap();
    // What somebody put where hacc writes first.
    fs::hard_link(&kept, site.path("topo.lock.hacc-tmp")).unwrap();
    symlink(&kept, site.path("topo.secrets.hacc-tmp")).unwrap();
    site.build();
    let meta = fs::metadata(&kept).unwrap();
    assert_eq!((meta.uid(), elsewhere.read("topo.kdl").as_str()), (0, "root's own"));
    assert!(site.read("topo.lock").contains("hacc-lock 1"));
    assert_eq!(fs::metadata(site.path("topo.secrets")).unwrap().uid(), ALICE.0);
}
