//! Reports of a comparison: for people, for a pull request, and for programs.

mod hunks;
mod json;
mod markdown;
mod text;

use std::collections::BTreeMap;

use crate::diff::files::{FileChange, HandChange, Planned};
use crate::diff::impact::{Cause, Class, Destructive, Effect, Platform, Step};
use crate::diff::model::{Change, Sort};
use crate::diff::{Difference, Side};
use crate::inputs::Target;
use crate::lint::{Level, Outcome};
use crate::source::SourceMap;
use crate::store::ManualEdit;

use self::hunks::{Hunk, hunks};

pub use json::json as difference_json;
pub(super) use markdown::cell;
pub use markdown::markdown as difference_markdown;
pub use text::{brief as difference_brief, consequences, text as difference_text};

/// A comparison with everything that a report needs.
#[derive(Clone, Copy)]
pub struct Compared<'a> {
    /// Every text.
    pub sources: &'a SourceMap,
    /// The old side.
    pub old: &'a Side,
    /// The new side.
    pub new: &'a Side,
    /// All findings of the new side.
    pub findings: &'a Outcome,
    /// The differences.
    pub difference: &'a Difference<'a>,
    /// Show long texts in full.
    pub unfolded: bool,
}

impl Compared<'_> {
    /// Whether the running cluster needs steps, or cannot take the change at all.
    #[must_use]
    pub fn needs_action(&self) -> bool {
        let impact = &self.difference.impact;
        impact.refused || !impact.steps.is_empty() || !impact.destructive.is_empty()
    }
}

/// How many lines of one file's changes are shown; the rest are counted.
const FOLDED: usize = 40;

/// A change without its consequence: `VIP 172.30.8.100: priority of lb2 100 → 250`.
pub fn told(change: &Change) -> String {
    let about = &change.about;
    let of = if change.members.is_empty() { String::new() } else { format!(" of {}", change.members.join(", ")) };
    let value = |value: &Option<String>| value.as_deref().filter(|text| !text.is_empty()).map(str::to_owned);
    let (old, new) = (value(&change.old), value(&change.new));
    let with = |value: Option<String>| value.map_or_else(String::new, |text| format!(" ({text})"));
    match (change.sort, &change.fact) {
        (Sort::Added, None) => format!("{about}{of} is new{}", with(new)),
        (Sort::Removed, None) => format!("{about}{of} is removed{}", with(old)),
        (Sort::Renamed, None) => {
            format!("{about}{of}: {} is called {} now", old.unwrap_or_default(), new.unwrap_or_default())
        }
        (Sort::Moved, None) => {
            format!("{about}{of} moves from {} to {}", old.unwrap_or_default(), new.unwrap_or_default())
        }
        // Values that are compared, but never shown.
        (_, Some(fact)) if old.is_some() && old == new => {
            let fact = if fact == "value" { String::new() } else { format!(": {fact}{of}") };
            format!("{about}{fact} has another value (not shown)")
        }
        (_, fact) => {
            let fact = fact.as_deref().unwrap_or_default();
            let nothing = || "nothing".to_owned();
            format!("{about}: {fact}{of} {} → {}", old.unwrap_or_else(nothing), new.unwrap_or_else(nothing))
        }
    }
}

/// The place of a change: `topo.kdl:43`, on the new side if it has one there.
fn place(compared: &Compared<'_>, change: &Change) -> Option<String> {
    let place =
        change.after.iter().chain(&change.before).find_map(|span| super::editable_place(compared.sources, *span))?;
    Some(format!("{}:{}", place.path, place.line))
}

/// Groups equal effects: services of one host with the same effect for the same reasons.
fn alike(effects: &[Effect]) -> Vec<(&Effect, Vec<&str>)> {
    let mut groups: Vec<(&Effect, Vec<&str>)> = Vec::new();
    let mut known: BTreeMap<(&str, Class, &[Cause]), usize> = BTreeMap::new();
    for effect in effects {
        let key = (effect.host.as_str(), effect.class, effect.because.as_slice());
        let at = *known.entry(key).or_insert(groups.len());
        if at == groups.len() {
            groups.push((effect, Vec::new()));
        }
        groups[at].1.push(&effect.service);
    }
    groups
}

/// The causes of an effect, grouped by their reason: `image, ports: Docker does not change the settings of an existing
/// container`.
fn causes(effect: &Effect) -> Vec<String> {
    let mut groups: Vec<(Vec<&str>, &str)> = Vec::new();
    for cause in &effect.because {
        match groups.iter_mut().find(|(_, why)| *why == cause.why) {
            Some((whats, _)) => whats.push(&cause.what),
            None => groups.push((vec![&cause.what], &cause.why)),
        }
    }
    groups.into_iter().map(|(whats, why)| format!("{}: {why}", whats.join(", "))).collect()
}

/// The text above the steps.
fn first(compared: &Compared<'_>) -> String {
    let refused = if compared.findings.worst() == Some(Level::Error) {
        " (it refuses while there are findings of level error)"
    } else {
        ""
    };
    // A folder holds one topology.
    let renamed = compared.old.checked.system.name.value != compared.new.checked.system.name.value;
    let place = if renamed { " into another folder" } else { "" };
    if compared.new.target == Target::Kubernetes {
        return format!("after `hacc build --target kubernetes` has written the new files{place}{refused}");
    }
    format!(
        "in each host's folder, after `hacc build` has written the new files{place}{refused} and you have copied them \
         to the hosts"
    )
}

/// The text above the steps that destroy data.
const CONSENT: &str =
    "run them after the other steps, and only if you no longer need the data. To consent, remove the `#`";

/// The steps that destroy data, unless there are no steps that lead to them.
fn destructive<'a>(compared: &Compared<'a>) -> &'a [Destructive<'a>] {
    let impact = &compared.difference.impact;
    if impact.refused { &[] } else { &impact.destructive }
}

/// The commands of a step as lines for a shell, which stops at the first one that fails.
fn chained(step: &Step<'_>) -> Vec<String> {
    let commands = step.commands();
    let last = commands.len().saturating_sub(1);
    commands.iter().enumerate().map(|(n, command)| format!("{command}{}", if n < last { " &&" } else { "" })).collect()
}

/// The commands of a step that destroys data, as comments: pasted into a shell, they do nothing.
fn commented(step: &Step<'_>) -> Vec<String> {
    chained(step).iter().map(|command| format!("# {command}")).collect()
}

/// What "no difference" between a topology and its output folder does not tell.
fn not_compared(compared: &Compared<'_>) -> Option<&'static str> {
    (compared.old.is_built && !compared.new.is_built)
        .then_some("hacc compared with the last build, not with the running cluster")
}

/// The wait after a step.
fn waits(compared: &Compared<'_>, step: &Step<'_>) -> Option<String> {
    let names = containers(compared, step);
    // "it" and "all" refer to the services of the step.
    let here = names.len() <= step.services.len() && step.waits.iter().all(|wait| wait.host == step.host);
    Some(match step.waits.as_slice() {
        [] => return None,
        _ if names.is_empty() => format!("wait until all brokers are ready: {}", step.status_command()),
        [_] if here => format!("wait until it is healthy: {}", step.status_command()),
        _ if here => format!("wait until all are healthy: {}", step.status_command()),
        _ => format!("wait until these are healthy, each on its host: {}", names.join(", ")),
    })
}

/// The services that a step waits for, named like containers. A cluster on Kubernetes has no such name.
fn containers(compared: &Compared<'_>, step: &Step<'_>) -> Vec<String> {
    let on_hosts = step.waits.iter().filter(|wait| !matches!(wait.platform, Platform::Kubernetes { .. }));
    on_hosts.map(|wait| format!("{}-{}", compared.new.checked.system.name.value, wait.service)).collect()
}

/// Files that are new, removed, or get other permissions: those of one folder together.
fn whole(files: &[FileChange]) -> Vec<String> {
    let mut folders: BTreeMap<(Planned, &str), Vec<&str>> = BTreeMap::new();
    for file in files {
        if file.planned != Planned::Changed {
            let (folder, name) = file.path.rsplit_once('/').unwrap_or(("", &file.path));
            folders.entry((file.planned, folder)).or_default().push(name);
        }
    }
    let line = |((planned, folder), names): ((Planned, &str), Vec<&str>)| match names.as_slice() {
        [name] if folder.is_empty() => format!("{name}: {}", planned.word()),
        [name] => format!("{folder}/{name}: {}", planned.word()),
        names => format!("{folder}: {}: {}", planned.word(), names.join(", ")),
    };
    folders.into_iter().map(line).collect()
}

/// Whether a file only repeats the others for people: then only its name is shown.
fn is_for_people(file: &FileChange) -> bool {
    file.path.split_once('/').is_some_and(|(_, name)| matches!(name, "README.txt" | "firewall.txt"))
}

/// The changes of some files with equal changes.
struct Texts<'a> {
    files: Vec<&'a FileChange>,
    hunks: Vec<Hunk>,
}

/// The changes of files, with equal ones together. New and removed files are only named.
fn texts(files: &[FileChange], unfolded: bool) -> Vec<Texts<'_>> {
    let mut groups: Vec<Texts<'_>> = Vec::new();
    let mut known: BTreeMap<(&str, Vec<String>), usize> = BTreeMap::new();
    for file in files.iter().filter(|file| file.planned == Planned::Changed) {
        let [Some(old), Some(new)] = &file.texts else { continue };
        let hunks = if unfolded || !is_for_people(file) { hunks(old, new) } else { Vec::new() };
        let lines = hunks.iter().flat_map(|hunk| hunk.lines.iter().map(|line| format!("{}{}", line.mark, line.text)));
        let name = file.path.rsplit('/').next().unwrap_or_default();
        let at = *known.entry((name, lines.collect())).or_insert(groups.len());
        if at == groups.len() {
            groups.push(Texts { files: Vec::new(), hunks });
        }
        groups[at].files.push(file);
    }
    groups
}

/// The change of a file by hand, and whether the topologies change it too.
fn done(change: &HandChange) -> String {
    let done = match change.hand {
        ManualEdit::Edited => "edited by hand",
        ManualEdit::Mode => "permissions changed by hand",
        ManualEdit::Removed => "removed by hand",
    };
    format!("{done}{}", if change.planned { ", and the topology changes it too" } else { "" })
}

impl Planned {
    /// The word for it.
    const fn word(self) -> &'static str {
        match self {
            Self::Added => "new",
            Self::Removed => "gone",
            Self::Changed => "changed",
            Self::Mode => "other permissions",
        }
    }
}
