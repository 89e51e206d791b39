//! Folders with the files of a cluster, as people have them: what `hacc lint FOLDER` finds between these files.
//!
//! Each folder in `tests/data/folders` has the files in `files/`, and `findings` with a line for each finding: the rule, then its places,
//! the main one first. Without a line, the folder resembles one with a mistake, but is right. The findings of pedantic rules are listed
//! too, though `hacc lint` hides them by default.

use std::fmt::Write as _;
use std::path::Path;
use std::{env, fs};

use camino::Utf8PathBuf;
use hacc::check::lint_files;
use hacc::lint::{Category, Confidence, Finding, category};
use hacc::report::{Item, Style, Summary, Text};
use hacc::source::SourceMap;
use hacc::world::{Disk, Memory, World as _};

use crate::common::sweep::scaled;

const FOLDERS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/folders");

/// What is found in a folder, in the form of `findings`.
fn found(folder: &Path) -> String {
    let files = Utf8PathBuf::from_path_buf(folder.join("files")).unwrap();
    let mut sources = SourceMap::new();
    let judged = lint_files(&Disk, std::slice::from_ref(&files), &mut sources);
    assert_eq!(judged.errors, [], "{files}");
    let line = |finding: &Finding| {
        let mut line = finding.diagnostic.code.to_owned();
        for label in &finding.diagnostic.labels {
            let place = sources.place_of(label.span).expect("a label is in a file");
            let path = place.path.strip_prefix(&files).expect("a file of the folder");
            let _ = write!(line, " {path}:{}", place.line);
        }
        line + "\n"
    };
    let is_pedantic = |finding: &Finding| category(finding.diagnostic.code) == Some(Category::Pedantic);
    assert!(!judged.findings.likely().any(is_pedantic), "{files}");
    let all = judged.findings.findings.iter();
    all.filter(|finding| finding.confidence > Confidence::Possible || is_pedantic(finding)).map(line).collect()
}

fn folders() -> Vec<std::path::PathBuf> {
    let mut folders: Vec<_> = fs::read_dir(FOLDERS).unwrap().map(|entry| entry.unwrap().path()).collect();
    folders.sort();
    folders
}

/// The files of a folder, with their paths.
fn texts(folder: &Path) -> Vec<(String, Vec<u8>)> {
    let root = Utf8PathBuf::from_path_buf(folder.join("files")).unwrap();
    let paths = Disk.list(&root).unwrap();
    paths.into_iter().map(|path| (path.to_string(), fs::read(root.join(&path)).unwrap())).collect()
}

/// A file that was cut off or damaged is read as far as possible. The numbers are the same in every run (splitmix64).
#[test]
fn no_damage_stops_the_run() {
    const VARIANTS: usize = 600;
    let folders: Vec<_> = folders().iter().map(|folder| texts(folder)).filter(|files| !files.is_empty()).collect();
    let mut state = 3u64;
    let mut below = |limit: usize| {
        state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let z = (state ^ (state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((z ^ (z >> 31)) % limit as u64).unwrap()
    };
    for n in 0..scaled(VARIANTS, 10) {
        let files = &folders[n % folders.len()];
        let damaged = below(files.len());
        let world = files.iter().enumerate().fold(Memory::new(), |world, (at, (path, bytes))| {
            let mut bytes = bytes.clone();
            if at == damaged && !bytes.is_empty() {
                let place = below(bytes.len());
                if n % 2 == 0 { bytes.truncate(place) } else { bytes[place] = u8::try_from(below(256)).unwrap() }
            }
            world.file(path, bytes)
        });
        let mut sources = SourceMap::new();
        let judged = lint_files(&world, &[Utf8PathBuf::from(".")], &mut sources);
        let items: Vec<Item<'_>> = judged.findings.findings.iter().map(Item::from).collect();
        let summary = Summary::of(&items, 0);
        assert!(!Text::new(&sources, &judged.hidden, Style::default()).report(&items, summary).is_empty());
    }
}

#[test]
fn every_mistake_is_found_and_nothing_else() {
    // `HACC_FOLDER=NAME` selects.
    let selected = env::var("HACC_FOLDER").unwrap_or_default();
    let mut wrong = String::new();
    for folder in folders().iter().filter(|folder| folder.to_str().unwrap().contains(&selected)) {
        let (expected, found) = (fs::read_to_string(folder.join("findings")).unwrap(), found(folder));
        if expected != found {
            let name = folder.file_name().unwrap().to_str().unwrap();
            let _ = writeln!(wrong, "== {name}: expected\n{expected}-- found\n{found}");
        }
    }
    assert!(wrong.is_empty(), "{wrong}");
}

#[test]
fn a_configuration_with_too_many_words_fails_the_check() {
    let servers = "server a b\n".repeat(hacc::source::limits::WORDS / 3 + 1);
    let world = Memory::new().file("lb/haproxy.cfg", format!("listen web\nbind :80\n{servers}"));
    let judged = lint_files(&world, &[Utf8PathBuf::from("lb")], &mut SourceMap::new());
    assert_eq!(judged.errors.iter().map(|error| error.code).collect::<Vec<_>>(), ["size-limit"]);
}
