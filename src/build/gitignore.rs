//! Keeps the files with secrets out of git.

use std::collections::{BTreeMap, BTreeSet};

use camino::{Utf8Path, Utf8PathBuf};

use crate::check::Checked;
use crate::diagnostic::Diagnostic;
use crate::emit::{Artifact, Tree, UserFiles, secret_files, top};
use crate::redact::{check_requests, has_plain_password, in_definitions, metrics_requests};
use crate::source::Span;
use crate::store;
use crate::system::System;
use crate::values::SecretSource;
use crate::world::{World, git_added, git_files, git_takes, why};

/// The files of a build that hold a secret, or may hold a password in plain text or the hash of one.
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
    let stored = in_definitions(system);
    let has_password =
        |file: &Artifact| has_literal(file.path().as_str()) || stored.iter().any(|value| file.text().contains(*value));
    let private: Vec<_> =
        tree.iter().filter(|file| file.mode & 0o004 == 0 || file.is_withheld || has_password(file)).collect();
    // A hash without a key confirms a guess. A command that only fetches a secret gives nothing to guess.
    let fetches = |span: &Span| {
        let mut sources = system.secrets.values().map(|secret| &secret.source);
        sources
            .any(|of| matches!(of, SecretSource::Command(of) if of.span == *span && !has_plain_password("", &of.value)))
    };
    let is_guessable = private.iter().any(|file| !file.secret) || !checked.unsaid.iter().all(fetches);
    let manifest = (is_guessable || !stored.is_empty()).then(|| store::MANIFEST.to_owned());
    // A copied list can take a file in again, but none below an ignored folder.
    let lists = tree.iter().filter(|file| file.path().ends_with(".gitignore") && file.text().contains('!'));
    let lists: BTreeSet<&Utf8Path> = lists.filter_map(|file| file.path().parent()).collect();
    let above = private.iter().flat_map(|file| file.path().ancestors()).filter(|folder| lists.contains(folder));
    let folders: BTreeSet<String> = above.map(Utf8Path::to_string).collect();
    private.iter().map(|file| file.path().to_string()).chain(folders).chain(manifest).collect()
}

/// Makes git ignore a secret store in plain text that exists, or is about to. Refuses to change one that git tracks.
pub(crate) fn store(
    kept: &store::SecretsFile,
    world: &dyn World,
    warnings: &mut Vec<String>,
) -> Result<(), Vec<Diagnostic>> {
    if !kept.is_encrypted() && (kept.is_changed() || kept.path().exists()) {
        let real = kept.path().canonicalize_utf8().ok().filter(|_| kept.is_changed());
        if let Some((folder, name)) = real.as_ref().and_then(|path| path.parent().zip(path.file_name())) {
            require_untracked(folder, |path| path == name, world)?;
        }
        file(kept.path(), world, warnings);
        if kept.is_changed() && git_takes(world, kept.path()) {
            let refusal = Diagnostic::new("secret-tracked", format!("git does not ignore `{}`", kept.path()))
                .note("`git add -A` would take the secrets in plain text; they were not written")
                .help(
                    "list it last in a .gitignore that is no link. Or add a `recipient`, and run `hacc secret encrypt`",
                );
            return Err(vec![refusal]);
        }
    }
    Ok(())
}

/// The same for the files with secrets in an output folder.
pub(super) fn require_untracked_tree(
    out: &Utf8Path,
    tree: &Tree,
    private: &[String],
    world: &dyn World,
) -> Result<(), Vec<Diagnostic>> {
    let is_private = |path: &str| match tree.get(path.into()) {
        Some(file) => file.mode & 0o004 == 0 || file.is_withheld,
        None => path == store::MANIFEST && private.iter().any(|listed| listed == path),
    };
    require_untracked(out, is_private, world)
}

/// `git commit -a` would take the secrets of a tracked file, unless a filter such as git-crypt encrypts it.
fn require_untracked(
    folder: &Utf8Path,
    is_private: impl Fn(&str) -> bool,
    world: &dyn World,
) -> Result<(), Vec<Diagnostic>> {
    let unfiltered = repository(folder).map_or_default(|_| git_files(world, folder, &["--", ":(attr:!filter)"]));
    let tracked: Vec<Utf8PathBuf> =
        unfiltered.iter().filter(|path| is_private(path)).map(|path| folder.join(path)).collect();
    let Some(first) = tracked.first() else { return Ok(()) };
    let more = if tracked.len() > 1 { format!(" and {} more", tracked.len() - 1) } else { String::new() };
    let (first, all) = (first.as_str().escape_debug(), if more.is_empty() { first } else { folder });
    let help = format!(
        "run `git rm -r --cached` on `{}`, and replace the secrets that were pushed. To keep the secret store in git, \
         add a `recipient`, and run `hacc secret encrypt`",
        all.as_str().escape_debug()
    );
    let refusal = Diagnostic::new("secret-tracked", format!("git tracks files for secrets: `{first}`{more}"));
    Err(vec![refusal.note("the next commit would have them in plain text; nothing was written").help(help)])
}

/// Makes git ignore the user's own keys and secret files that `git add` would take. Another repository only gets a warning.
///
/// It refuses one that is about to be committed for the first time. One that has been was the user's choice.
pub(crate) fn own_files(
    system: &System,
    copied: &UserFiles,
    topology: &Utf8Path,
    world: &dyn World,
    warnings: &mut Vec<String>,
) -> Result<(), Vec<Diagnostic>> {
    let real = |path: &String| topology.with_file_name(path).canonicalize_utf8().ok();
    let own = repository(topology);
    let home = topology.canonicalize_utf8().map_or_default(|path| path.with_file_name(""));
    let mut lists: BTreeMap<Utf8PathBuf, BTreeSet<String>> = BTreeMap::new();
    for (paths, is_copied) in [(secret_files(system), false), (copied.secret_sources(system), true)] {
        for path in paths.iter().filter_map(real) {
            // A list in a folder that is copied would change its containers.
            let around = home.ancestors().find(|folder| is_copied && path.starts_with(folder));
            let folder = around.filter(|folder| repository(folder) == repository(&path)).or(path.parent());
            if let Some((folder, name)) = folder.and_then(|folder| Some((folder, path.strip_prefix(folder).ok()?))) {
                lists.entry(folder.components().collect()).or_default().insert(name.to_string());
            }
        }
    }
    for (folder, names) in &lists {
        if repository(folder).is_none() {
            // `git init` may follow.
            if folder.starts_with(&home) {
                files(folder, &names.iter().cloned().collect::<Vec<_>>(), world, warnings);
            }
            continue;
        }
        if let Some(name) = git_added(world, folder).intersection(names).next() {
            let path = folder.join(name);
            let path = path.as_str().escape_debug();
            let refusal = Diagnostic::new("secret-tracked", format!("git has staged `{path}`, which holds a secret"))
                .note("the next commit would have it in plain text; nothing was written")
                .help("run `git rm --cached` on it; hacc then makes git ignore it. To keep it in git, commit it first");
            return Err(vec![refusal]);
        }
        let literal: Vec<String> = names.iter().map(|name| format!(":(literal){name}")).collect();
        let options = ["--others", "--exclude-standard", "--"].into_iter().chain(literal.iter().map(String::as_str));
        let open: Vec<String> = git_files(world, folder, &options.collect::<Vec<_>>()).into_iter().collect();
        if repository(folder) != own {
            warnings.extend(open.iter().map(|name| {
                let (folder, name) = (folder.as_str().escape_debug(), name.escape_debug());
                format!("git does not ignore `{name}`, which holds a secret. Add it to {folder}/.gitignore")
            }));
        } else if !open.is_empty() {
            files(folder, &open, world, warnings);
        }
    }
    Ok(())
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
