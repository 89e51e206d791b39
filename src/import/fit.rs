//! Leaves out what no topology can hold, so that one construct never stops the rest.

use std::collections::{BTreeMap, BTreeSet};

use camino::Utf8Path;

use super::shorten::without;
use super::{Remarks, read_files};
use crate::check::{Checked, check, claims};
use crate::diagnostic::Diagnostic;
use crate::emit::Tree;
use crate::inputs::{BuildInputs, SecretOptions, Target};
use crate::lint::Level;
use crate::lint::rules::{SCRIPT_MISSING, SECRET_LITERAL, SETTING_CONFLICT};
use crate::redact::{passwords_in, passwords_in_request, without_secrets};
use crate::secrets::Need;
use crate::source::{SourceMap, Span};
use crate::store::{LockFile, SecretsFile};
use crate::syntax::{self, Document, Node};
use crate::system::{Lock, System};
use crate::values::{Recipe, SecretSource};
use crate::world::Memory;

/// How often parts are left out: an error can hide others.
const ROUNDS: usize = 16;

/// What is in each file that a topology names, for a trial: the real ones may be on the machines.
const STAND_IN: &str = "-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n-----BEGIN PRIVATE KEY-----\nMAA=\n-----END PRIVATE KEY-----\n";

/// A text that can be built.
pub(super) struct Fitting {
    /// The text.
    pub text: String,
    /// What it describes, and its files; an error: it cannot be built even so.
    pub made: Result<(Checked, Tree), Vec<Diagnostic>>,
    /// What was left out, and why.
    pub remarks: Remarks,
}

/// The text without the parts that have errors. Values that no file can hold are taken from `secrets`.
pub(super) fn fit(mut text: String, secrets: &mut BTreeMap<String, String>) -> Fitting {
    let mut remarks = Remarks::default();
    for _ in 0..ROUNDS {
        let made = made(&text, secrets);
        let mut sources = SourceMap::new();
        let Some(id) = sources.add("topo.kdl", text.as_str()) else { break };
        let (document, _) = syntax::read(sources.get(id));
        let in_clear = in_clear(&document);
        let nodes: Vec<Node<'_>> = document.all_nodes().collect();
        let errors: Vec<&Diagnostic> = match &made {
            Ok((checked, _)) => {
                let findings = checked.findings.findings.iter().map(|finding| &finding.diagnostic);
                findings
                    .filter(|finding| SETTING_CONFLICT.has_found(finding) || SCRIPT_MISSING.has_found(finding))
                    .collect()
            }
            Err(errors) => errors.iter().collect(),
        };
        let (mut places, before): (BTreeSet<Span>, _) = (BTreeSet::new(), secrets.len());
        for error in in_clear.iter().chain(errors) {
            if let Some(name) = replaceable(&nodes, &sources, error) {
                remarks.differences.extend(
                    secrets
                        .remove(&name)
                        .map(|_| format!("hacc generates another value for secret `{name}`: {}", error.message)),
                );
                if secrets.len() < before {
                    continue;
                }
            }
            let Some(place) = part(&nodes, error) else { continue };
            if places
                .range(..place)
                .next_back()
                .into_iter()
                .chain(places.range(place..).next())
                .all(|other| !other.covers(place) && !place.covers(*other))
            {
                let said = sources.text_of(place).and_then(|part| part.lines().next()).unwrap_or_default();
                // What hacc writes anyway is no loss: how brokers find each other, for example.
                // Nor are keys of Compose: they become native ones, or are listed with their places.
                let is_key = innermost(&nodes, place).is_some_and(|of| matches!(of.name(), "env" | "files" | "volume"));
                if !SETTING_CONFLICT.has_found(error) && !is_key {
                    let said = without_secrets(said.trim_end_matches(" {"));
                    remarks.differences.push(format!("`{said}` is left out: {}", error.message));
                }
                places.insert(place);
            }
        }
        let places: Vec<Span> = places.into_iter().collect();
        match without(&text, &places).filter(|_| !places.is_empty() || secrets.len() < before) {
            Some(rest) => text = rest,
            None => return Fitting { text, made, remarks },
        }
    }
    Fitting { made: made(&text, secrets), text, remarks }
}

/// Checks with a password in their text: a topology is committed, and has no secret for them.
fn in_clear(document: &Document) -> Vec<Diagnostic> {
    let checks = document.all_nodes().filter(|node| matches!(node.name(), "check" | "track" | "vip" | "member"));
    let values = checks.flat_map(Node::props).map(syntax::Prop::value);
    let open = values.filter(|value| value.as_str().is_some_and(|text| !passwords_in(text).is_empty()));
    let sends = document.all_nodes().filter(|node| node.name() == "send" && node.prop("secret").is_none());
    let has_login = |text: &str| !passwords_in_request(text).is_empty();
    let open = open.chain(sends.flat_map(Node::args).filter(|value| value.as_str().is_some_and(has_login)));
    open.map(|value| Diagnostic::new(SECRET_LITERAL.name, "it has a password in plain text").label(value.span(), ""))
        .collect()
}

/// What a text describes, and the files that hacc would build.
pub(super) fn made(text: &str, secrets: &BTreeMap<String, String>) -> Result<(Checked, Tree), Vec<Diagnostic>> {
    let (path, mut sources) = (Utf8Path::new("topo.kdl"), SourceMap::new());
    let checked = checked(text)?;
    let mut store = SecretsFile::read(&Memory::new(), path)?;
    store.add(secrets);
    let mut world = Memory::new().file("topo.secrets", store.text());
    let own = checked.system.applications.values().map(|claim| &claim.own);
    let recipes = own.clone().filter_map(|own| match &own.recipe.as_ref()?.value {
        Recipe::Folder(folder) => Some(format!("{folder}/Dockerfile")),
        Recipe::Text(_) => None,
    });
    let mounted = own.flat_map(|own| &own.files).map(|files| files.path.value.clone());
    let read: BTreeSet<String> = read_files(&checked.system).into_iter().collect();
    let files: BTreeSet<String> =
        read.iter().cloned().chain(mounted).chain(recipes).chain(native_paths(text)).collect();
    // What has other files in it is a folder.
    let folders: BTreeSet<&Utf8Path> = files.iter().flat_map(|file| Utf8Path::new(file).ancestors().skip(1)).collect();
    for file in files.iter().filter(|file| !folders.contains(Utf8Path::new(file))) {
        world = world.file(file.as_str(), if read.contains(file) { STAND_IN } else { "stand-in\n" });
    }
    for page in checked.system.error_pages() {
        world = world.file(page.value.as_str(), "<p>stand-in\n");
    }
    let world = variables(&checked.system).fold(world, |world, name| world.var(name, "stand-in"));
    let lock = LockFile::read(&world, &mut sources, path)?;
    let inputs = BuildInputs::of(
        &world,
        path,
        &checked,
        lock,
        SecretOptions { need: Need::All, new_secrets: true },
        &mut sources,
    )?;
    let tree = inputs.tree(&checked, Target::Docker)?;
    Ok((checked, tree))
}

/// The files that native keys of Compose may name; further ones do no harm.
fn native_paths(text: &str) -> impl Iterator<Item = String> {
    text.lines().filter_map(|line| {
        let path = line.split('"').nth(1)?.split(':').next()?;
        let path = path.strip_prefix("./").or_else(|| path.starts_with("../").then_some(path))?;
        Some(if line.contains("context: ") { format!("{path}/Dockerfile") } else { path.to_owned() })
    })
}

/// The variables from which a build reads secrets.
pub(super) fn variables(system: &System) -> impl Iterator<Item = &str> {
    let sources = system.secrets.values().map(|secret| &secret.source);
    sources.filter_map(|source| if let SecretSource::Env(name) = source { Some(name.value.as_str()) } else { None })
}

/// The secret whose value an error refuses, if another value protects as well: only the members of the cluster and hacc use it.
fn replaceable(nodes: &[Node<'_>], sources: &SourceMap, error: &Diagnostic) -> Option<String> {
    let [used, declared] = error.labels.as_slice() else { return None };
    let is_secret = error.code == "cannot-be-written" && innermost(nodes, declared.span)?.name() == "secret";
    let is_own = matches!(innermost(nodes, used.span)?.name(), "vip" | "member" | "stats" | "rabbitmq" | "node");
    (is_secret && is_own).then_some(sources.text_of(used.span)?.rsplit('=').next()?.trim_matches('"').to_owned())
}

/// What a text describes.
pub(super) fn checked(text: &str) -> Result<Checked, Vec<Diagnostic>> {
    check(&Memory::new().file("topo.kdl", text), Utf8Path::new("topo.kdl"), &Lock::default(), &mut SourceMap::new())
}

/// The same without findings. Those of native texts take most of the time: their files are built, and read again.
pub(super) fn claimed(text: &str) -> Result<Checked, Vec<Diagnostic>> {
    claims(&Memory::new().file("topo.kdl", text), Utf8Path::new("topo.kdl"), &Lock::default(), &mut SourceMap::new())
}

/// The rules whose findings stop a build.
pub(super) fn refused(checked: &Checked) -> BTreeSet<&'static str> {
    let errors = checked.findings.likely().filter(|finding| finding.level == Level::Error);
    errors.map(|finding| finding.diagnostic.code).collect()
}

/// The property or node that an error is about.
fn part(nodes: &[Node<'_>], error: &Diagnostic) -> Option<Span> {
    let place = error.labels.first()?.span;
    let node = innermost(nodes, place)?;
    // Without one of their properties, these would say something else.
    if matches!(node.name(), "env" | "files" | "publish" | "send" | "track" | "volume") {
        return Some(node.span());
    }
    let prop = node.props().find(|prop| prop.span().covers(place)).filter(|_| !error.code.starts_with("missing-"));
    Some(prop.map_or_else(|| node.span(), syntax::Prop::span))
}

/// `nodes`: all of a document, in their order.
pub(super) fn innermost<'d>(nodes: &[Node<'d>], place: Span) -> Option<Node<'d>> {
    let before = nodes[..nodes.partition_point(|node| node.span().start <= place.start)].last().copied();
    std::iter::successors(before, |node| node.parent())
        .find(|node| node.span().covers(place))
        .filter(|node| node.name() != "topology")
}
