//! What is emitted, byte by byte: the snapshots in `snapshots/emitted/`.
//!
//! A snapshot holds one file in full, and then the lines in which its variants differ. All variants of a script are in
//! one snapshot, so a change of its template touches no other.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::fmt::Write as _;
use std::fs;

use serde_json::Value;
use sha2::{Digest as _, Sha256};
use similar::{DiffTag, TextDiff};

use super::hostile::planned;
use super::{consul, packages};
use crate::common::site::{File, Site, Tree};
use crate::common::snapshots::files_below;

const FOLDER: &str = "tests/build/snapshots/emitted";

/// These differ too much between hosts to be stored as variants of one file.
const OF_EACH_HOST: [&str; 8] = [
    "README.txt",
    "docker-compose.yml",
    "firewall.nft",
    "firewall.txt",
    "haproxy.cfg",
    "keepalived.conf",
    "manifest.json",
    "nginx.conf",
];

/// With known values for the secrets that hacc adds.
fn consul_one() -> Site {
    let store = include_str!("../data/build/three-hosts/topo.secrets");
    let site = Site::of(consul::ONE);
    site.write("topo.secrets", &store.replace("\"acl\"", "\"kv-acl\"").replace("\"gossip\"", "\"kv-gossip\""));
    site.chmod("topo.secrets", 0o600);
    site
}

fn trees() -> Vec<(&'static str, Tree)> {
    let part = |tree: Tree, wanted: &dyn Fn(&str) -> bool| tree.into_iter().filter(|(path, _)| wanted(path)).collect();
    let starts = |path: &str, starts: &[&str]| starts.iter().any(|start| path.starts_with(start));
    let of_packages = ["install", "README.txt", "hacc.conf", "rabbitmq-env.conf", "leave-vips", "rabbitmq-start"];
    let Ok(follow) = planned(include_str!("../nginx/follow.kdl")) else { panic!("follow.kdl has errors") };
    vec![
        ("srm", Site::srm().build()),
        ("quorum", Site::quorum().build()),
        ("three-hosts", Site::three_hosts().build()),
        ("wide", Site::wide().build()),
        ("consul-three", consul::three().build()),
        ("consul-one", consul_one().build()),
        ("registered", part(Site::registered().build(), &|path| starts(path, &["app/swoft", "app/plain"]))),
        ("apart", part(Site::apart().build(), &|path| path.starts_with("app/") && !path.contains("README"))),
        ("follow", part(follow, &|path| starts(path, &["web/web/", "web/named/", "web/web2/"]))),
        (
            "packages",
            part(packages::site().build(), &|path| {
                path.starts_with("m2/") && of_packages.iter().any(|name| path.ends_with(name))
            }),
        ),
    ]
}

/// The lines of each template, by its name.
struct Templates(Vec<(String, HashSet<String>)>);

impl Templates {
    fn read() -> Self {
        let template = |(path, text): (String, String)| {
            (path.trim_end_matches(".j2").replace('/', "-"), text.lines().map(String::from).collect())
        };
        let is_link = |path: &str| std::path::Path::new("stdlib/templates").join(path).is_symlink();
        Self(files_below("stdlib/templates").into_iter().filter(|(path, _)| !is_link(path)).map(template).collect())
    }

    /// The template that has most of these lines; of several, the shortest.
    fn of(&self, text: &str) -> &str {
        let shared = |lines: &HashSet<String>| text.lines().filter(|line| lines.contains(*line)).count();
        &self.0.iter().max_by_key(|(_, lines)| (shared(lines), usize::MAX - lines.len())).unwrap().0
    }
}

/// The name of the snapshot that holds a file.
fn snapshot_of(site: &str, path: &str, text: &str, templates: &Templates) -> String {
    let name = path.rsplit('/').next().unwrap();
    if text.starts_with("#!") {
        format!("script-{}", templates.of(text))
    } else if OF_EACH_HOST.contains(&name) {
        // Numbered hosts are alike.
        let host = path.split_once('/').map_or("", |(host, _)| host.trim_end_matches(|c: char| c.is_ascii_digit()));
        [site, host, name].join("-").replace("--", "-")
    } else {
        format!("file-{}", name.trim_start_matches('.'))
    }
}

/// The manifest without what repeats the files, which is checked here, and without the version of hacc.
fn manifest(text: &str, tree: &Tree) -> String {
    let is_generator = |line: &&str| line.trim_start().starts_with("\"generator\": \"hacc ");
    assert_eq!(text.lines().filter(is_generator).count(), 1);
    let line = |line: &str| {
        let entry: Value = serde_json::from_str(line.trim_end_matches(',')).unwrap_or_default();
        let (Some(path), Some(_)) = (entry["path"].as_str(), entry.get("sha256")) else { return format!("{line}\n") };
        let text = &tree[path].text;
        let digest: Vec<_> = Sha256::digest(text).iter().map(|byte| format!("{byte:02x}")).collect();
        let repeated = format!("\"size\":{},\"sha256\":\"{}\"", text.len(), digest.concat());
        assert!(line.contains(&repeated), "{line}: {repeated}");
        line.replace(&repeated, "\"size\":SIZE,\"sha256\":DIGEST") + "\n"
    };
    text.lines().filter(|line| !is_generator(line)).map(line).collect()
}

/// The lines that differ, each group with its line number in the old text.
fn hunks(old: &str, new: &str) -> String {
    let diff = TextDiff::from_lines(old, new);
    let mut out = String::new();
    for change in diff.ops().iter().filter(|change| change.tag() != DiffTag::Equal) {
        writeln!(out, "@ {}", change.old_range().start + 1).unwrap();
        for line in diff.iter_changes(change) {
            write!(out, "{}{line}", line.tag()).unwrap();
        }
    }
    out
}

/// The first file in full, and each other one as a variant of the earlier one that shares most of its lines.
fn with_variants(files: &[(String, File)]) -> String {
    let lines: Vec<HashSet<&str>> = files.iter().map(|(_, file)| file.text.lines().collect()).collect();
    let mut out = String::new();
    for (n, (path, file)) in files.iter().enumerate() {
        let distance = |&earlier: &usize| {
            (files[earlier].1.text != file.text, lines[earlier].symmetric_difference(&lines[n]).count())
        };
        write!(out, "──── {:04o} {path}", file.mode).unwrap();
        match (0..n).min_by_key(distance).map(|nearest| &files[nearest]) {
            None => write!(out, "\n{}", file.text),
            Some((other, like)) if like.text == file.text => writeln!(out, " = {other}"),
            Some((other, like)) => write!(out, " = {other}, but\n{}", hunks(&like.text, &file.text)),
        }
        .unwrap();
    }
    out
}

#[test]
fn every_file() {
    let templates = Templates::read();
    let mut snapshots: BTreeMap<String, Vec<(String, File)>> = BTreeMap::new();
    for (site, tree) in trees() {
        for (path, file) in &tree {
            let text = if path == "manifest.json" { manifest(&file.text, &tree) } else { file.text.clone() };
            let files = snapshots.entry(snapshot_of(site, path, &text, &templates)).or_default();
            files.push((format!("{site}/{path}"), File { mode: file.mode, text }));
        }
    }
    insta::with_settings!({
        snapshot_path => "snapshots/emitted", prepend_module_to_snapshot => false, omit_expression => true
    }, {
        for (name, files) in &snapshots {
            insta::assert_snapshot!(name.as_str(), with_variants(files));
        }
    });
    let stored = fs::read_dir(FOLDER).unwrap().map(|entry| entry.unwrap().file_name().into_string().unwrap());
    let stored: BTreeSet<_> = stored.filter_map(|name| name.strip_suffix(".snap").map(String::from)).collect();
    let unused: Vec<_> = stored.iter().filter(|name| !snapshots.contains_key(*name)).collect();
    assert!(unused.is_empty(), "remove these from {FOLDER}: {unused:?}");
}
