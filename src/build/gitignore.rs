//! Keeps the files with secrets out of git.

use std::collections::{BTreeMap, BTreeSet};

use camino::{Utf8Path, Utf8PathBuf};

use crate::check::Checked;
use crate::emit::{Tree, secret_files, top};
use crate::redact::{check_requests, metrics_requests};
use crate::store;
use crate::system::System;
use crate::world::{World, git_files, why};

/// The files of a build that hold a secret, or may hold a password that is written in the topology.
pub(super) fn with_secrets(checked: &Checked, tree: &Tree) -> Vec<String> {
    let system = &checked.system;
    // A setting is only in rabbitmq.conf, whose mode tells.
    let settings: BTreeSet<_> = system.settings.values().map(|claim| claim.value.span).collect();
    let literals = checked.unsaid.iter().filter(|span| !settings.contains(span));
    let literals: BTreeSet<u32> = literals.map(|span| span.start).collect();
    let mut names: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for component in system.components.values().filter(|of| literals.range(of.span.start..of.span.end).next().is_some())
    {
        for unit in component.units.iter().map(|unit| &system.units[*unit]) {
            let of_host = names.entry(&system.hosts[unit.host].name.value).or_default();
            of_host.extend(["docker-compose.yml", "keepalived.conf", &unit.name.value, &component.name.value]);
        }
    }
    // A balancer runs the checks that other components declare.
    for proxy in system.proxies.values().filter(|of| check_requests(of).any(|(at, _)| literals.contains(&at.start))) {
        names.entry(&system.hosts[system.units[proxy.unit].host].name.value).or_default().insert("haproxy.cfg");
    }
    if metrics_requests(system).any(|(at, _)| literals.contains(&at.start)) {
        for unit in checked.derived.monitored.iter().flat_map(|of| of.probes.keys()) {
            names.entry(&system.hosts[system.units[*unit].host].name.value).or_default().insert("haproxy.cfg");
        }
    }
    let has_literal =
        |path: &str| names.get(top(path)).is_some_and(|of| path.split('/').skip(1).any(|name| of.contains(name)));
    let private =
        tree.iter().filter(|file| file.mode & 0o004 == 0 || file.is_withheld || has_literal(file.path().as_str()));
    private.map(|file| file.path().to_string()).collect()
}

/// Makes git ignore a secret store in plain text that exists, or is about to.
pub(crate) fn store(kept: &store::SecretsFile, world: &dyn World, warnings: &mut Vec<String>) {
    if !kept.is_encrypted() && (kept.is_changed() || kept.path().exists()) {
        file(kept.path(), world, warnings);
    }
}

/// Makes git ignore the user's own keys and secret files that `git add` would take. Another repository only gets a warning.
///
/// A file that git tracks stays: a filter such as git-crypt may encrypt it.
pub(crate) fn own_files(system: &System, topology: &Utf8Path, world: &dyn World, warnings: &mut Vec<String>) {
    let real = |path: &String| topology.with_file_name(path).canonicalize_utf8().ok();
    let paths: BTreeSet<_> = secret_files(system).iter().filter_map(real).collect();
    let folders: BTreeSet<_> = paths.iter().filter_map(|path| path.parent()).collect();
    let own = repository(topology);
    for folder in folders.into_iter().filter(|folder| repository(folder).is_some()) {
        let untracked = git_files(world, folder, &["--others", "--exclude-standard", "--", ":(glob)*"]);
        let open: Vec<String> = untracked.into_iter().filter(|name| paths.contains(&folder.join(name))).collect();
        if repository(folder) != own {
            warnings.extend(open.iter().map(|name| {
                let (folder, name) = (folder.as_str().escape_debug(), name.escape_debug());
                format!("git does not ignore `{name}`, which holds a secret. Add it to {folder}/.gitignore")
            }));
        } else if !open.is_empty() {
            files(folder, &open, world, warnings);
        }
    }
}

/// Makes git ignore one file, which need not exist yet, and the file to which it links.
pub(crate) fn file(path: &Utf8Path, world: &dyn World, warnings: &mut Vec<String>) {
    if path.is_symlink()
        && let Ok(target) = path.canonicalize_utf8()
    {
        file(&target, world, warnings);
    }
    let folder = path.parent().filter(|folder| !folder.as_str().is_empty()).unwrap_or(Utf8Path::new("."));
    files(folder, &Vec::from_iter(path.file_name().map(str::to_owned)), world, warnings);
}

/// Makes git ignore files of a folder. A failure is only a warning: the folder of a topology may be read-only.
pub(super) fn files(folder: &Utf8Path, paths: &[String], world: &dyn World, warnings: &mut Vec<String>) {
    let changed = store::ignore(folder, paths);
    if matches!(changed, Ok(false)) || paths.is_empty() || repository(folder).is_none() {
        return;
    }
    if let Err(error) = changed {
        let (file, why) = (folder.join(".gitignore"), why(&error));
        warnings.push(format!("`{file}` cannot be written: {why}. Keep the files with secrets out of git yourself"));
    }
    // A pattern has no effect on a file that git tracks.
    let tracked = git_files(world, folder, &[]);
    for path in paths.iter().filter(|path| tracked.contains(*path)) {
        let path = folder.join(path);
        warnings.push(format!(
            "git tracks `{path}`, which holds a secret. Run `git rm --cached` on it, and replace secrets that were pushed"
        ));
    }
}

/// The top folder of the work tree that has this path.
fn repository(path: &Utf8Path) -> Option<Utf8PathBuf> {
    path.canonicalize_utf8().ok()?.ancestors().find(|folder| folder.join(".git").exists()).map(Utf8Path::to_owned)
}
