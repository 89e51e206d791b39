//! The first lines of a report on hand-written files: each redundant cluster, and what defeats its failover.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use crate::lint::{Category, Level, Proof, rule};
use crate::source::{SourceMap, Span};
use crate::system::{Component, Id, Part, System};

use super::clusters::{Cluster, Clusters, Deployed};
use super::{Item, clean};

/// How many clusters, and rules of a cluster, are named; the rest are counted.
const LISTED: usize = 12;

/// A line for each cluster, and one for the deployments that are set aside.
#[must_use]
pub fn overview(clusters: &Clusters<'_>, sources: &SourceMap, items: &[Item<'_>]) -> String {
    let read = clusters.read;
    // The findings in each file.
    let mut by_file: BTreeMap<Span, Vec<&Item<'_>>> = BTreeMap::new();
    for item in items.iter().filter(|item| item.level > Level::Advice) {
        for file in item.diagnostic.labels.iter().filter_map(|at| read.folder.file_at(at.span)) {
            by_file.entry(file.span).or_default().push(item);
        }
    }
    let mut found: Vec<_> = clusters.deployments.iter().flat_map(|of| verdicts(of, sources, &by_file)).collect();
    found.sort_by_key(|(is_fine, _)| *is_fine);
    let mut lines: Vec<String> = found.into_iter().map(|(_, line)| line).collect();
    if lines.len() > LISTED {
        let more = lines.split_off(LISTED).len();
        lines.push(format!("and {more} more clusters"));
    }
    let aside = read.deployments.iter().flat_map(|deployment| &deployment.parts).filter(|part| part.is_aside);
    let aside: Vec<_> = aside.map(|part| format!("`{}` ({})", part.name, part.purpose)).collect();
    if !aside.is_empty() {
        lines.push(format!("set aside (`--deployment PATH,PATH` checks them): {}", few(aside.into_iter(), 3)));
    }
    let mut out = String::new();
    for line in &lines {
        let _ = writeln!(out, "{}", clean::line(line, false));
    }
    if lines.is_empty() { out } else { out + "\n" }
}

/// For each cluster: whether it has no findings, and its line.
fn verdicts(
    deployed: &Deployed<'_>,
    sources: &SourceMap,
    by_file: &BTreeMap<Span, Vec<&Item<'_>>>,
) -> Vec<(bool, String)> {
    let (adopted, system) = (deployed.adopted, deployed.system);
    let mut rules: BTreeMap<Id<Component>, BTreeSet<&str>> = BTreeMap::new();
    for item in adopted.folder.files.iter().filter_map(|file| by_file.get(&file.span)).flatten() {
        let Some(of) = rule(item.diagnostic.code) else { continue };
        let is_proof = matches!(of.check, crate::lint::Check::ProofOfFiles(_));
        if of.category != Category::Mistake || of.proof == Proof::Harmless && !is_proof {
            continue;
        }
        let parts = item.diagnostic.labels.iter().flat_map(|label| owners(system, label.span));
        for id in parts.filter_map(|part| deployed.cluster_of(part)) {
            rules.entry(id).or_default().insert(of.name);
        }
    }
    let mut lines = Vec::new();
    for (id, Cluster { name, size, at, has_gaps }) in &deployed.clusters {
        let place = sources.place_of(*at).map_or_default(|place| format!(", {}:{}", place.path, place.line));
        let found = rules.remove(id).map(|rules| few(rules.into_iter().map(str::to_owned), LISTED));
        let verdict = found.as_deref().unwrap_or("no open finding about its failover");
        let rest = if found.is_none() && *has_gaps { ", but parts of it were not checked" } else { "" };
        lines.push((found.is_none(), format!("cluster `{name}` ({size}{place}): {verdict}{rest}")));
    }
    lines
}

/// The parts that the innermost file or section around a place configures.
fn owners(system: &System, at: Span) -> impl Iterator<Item = Part> {
    let before = &system.owners[..system.owners.partition_point(|(of, _)| of.start <= at.start)];
    let around = before.iter().rev().skip_while(move |(of, _)| !of.covers(at));
    let innermost = around.clone().next().map(|(of, _)| of.start);
    around.take_while(move |(of, _)| Some(of.start) == innermost).map(|(_, part)| *part)
}

fn few(all: impl ExactSizeIterator<Item = String>, most: usize) -> String {
    let more = if all.len() > most { format!(" and {} more", all.len() - most) } else { String::new() };
    all.take(most).collect::<Vec<_>>().join(", ") + &more
}
