use std::borrow::Cow;

use serde::Serialize;

use crate::diff::impact::{self, Action};
use crate::lint::Finding;
use crate::source::{SourceMap, Span};
use crate::store::ManualEdit;

use super::hunks::{Hunk, hunks};
use super::{Compared, containers};

/// The whole comparison for programs. The form is stable: fields may be added, none is renamed or removed without a new
/// `version`. `schemas/diff.schema.json` describes it.
#[derive(Serialize)]
struct Report<'a> {
    version: u32,
    /// What was compared, as the user named it.
    old: &'a str,
    new: &'a str,
    /// Whether anything differs.
    different: bool,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    data: &'a [impact::DataChange],
    model: Vec<Change<'a>>,
    effects: Vec<Effect<'a>>,
    outages: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    firewall: Vec<&'a String>,
    /// Whether no steps lead to the new side; `outages` says why.
    refused: bool,
    steps: Vec<Step<'a>>,
    /// Not among `steps`, so that a reader which runs all of those destroys nothing.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    destructive_steps: Vec<Destructive<'a>>,
    findings: Findings<'a>,
    files: Vec<File<'a>>,
    by_hand: Vec<ByHand<'a>>,
    /// Only a comparison with hand-written files can have any.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    left_out: Vec<LeftOut<'a>>,
}

#[derive(Serialize)]
struct LeftOut<'a> {
    /// `access`, `traffic`, `container` or `setting`.
    concern: &'static str,
    text: &'a str,
    means: Option<&'static str>,
    place: Location,
}

#[derive(Serialize)]
struct Change<'a> {
    /// `added`, `removed`, `renamed`, `moved` or `changed`.
    sort: &'static str,
    about: &'a str,
    members: &'a [String],
    fact: Option<&'a str>,
    old: Option<&'a str>,
    new: Option<&'a str>,
    means: Option<&'a str>,
    before: Vec<Location>,
    after: Vec<Location>,
}

#[derive(Serialize)]
struct Location {
    path: String,
    line: u32,
    column: u32,
}

#[derive(Serialize)]
struct Effect<'a> {
    host: &'a str,
    service: &'a str,
    class: &'static str,
    because: Vec<Cause<'a>>,
}

#[derive(Serialize)]
struct Cause<'a> {
    what: &'a str,
    why: &'a str,
    source: Option<&'a str>,
}

#[derive(Serialize)]
#[allow(clippy::struct_excessive_bools, reason = "the fields of the format")]
struct Step<'a> {
    id: &'a str,
    host: &'a str,
    platform: &'static str,
    services: &'a [&'a str],
    what: String,
    manual: bool,
    repeatable: bool,
    destructive: bool,
    irreversible: bool,
    preconditions: Vec<Precondition>,
    /// The kind of each command, or of the work of a manual step.
    actions: Vec<&'static str>,
    commands: Vec<String>,
    waits: Vec<Wait<'a>>,
    healthy: Vec<String>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    definitions: bool,
}

#[derive(Serialize)]
struct Precondition {
    kind: &'static str,
    /// In `commands`. `None`: a person confirms it.
    command_index: Option<usize>,
    limit_seconds: Option<u64>,
}

#[derive(Serialize)]
struct Wait<'a> {
    host: &'a str,
    service: &'a str,
    command: String,
    limit_seconds: u64,
}

#[derive(Serialize)]
struct Destructive<'a> {
    destroys: &'a str,
    #[serde(flatten)]
    step: Step<'a>,
}

#[derive(Serialize)]
struct Findings<'a> {
    new: Vec<Found<'a>>,
    gone: Vec<Found<'a>>,
}

#[derive(Serialize)]
struct Found<'a> {
    code: &'a str,
    level: &'static str,
    message: Cow<'a, str>,
}

#[derive(Serialize)]
struct File<'a> {
    path: &'a str,
    /// `new`, `gone`, `changed` or `other permissions`.
    planned: &'static str,
    secret: bool,
    hunks: Vec<Hunk>,
}

#[derive(Serialize)]
struct ByHand<'a> {
    folder: &'a str,
    path: &'a str,
    /// `edited`, `other permissions` or `removed`.
    done: &'static str,
    /// Whether the topologies change it too.
    planned: bool,
    secret: bool,
    hunks: Vec<Hunk>,
}

/// The comparison as JSON, with a final line end.
#[must_use]
pub fn json(compared: &Compared<'_>) -> String {
    let difference = compared.difference;
    let places = |spans: &[Span]| spans.iter().filter_map(|span| place(compared.sources, *span)).collect();
    let model = difference.model.iter().map(|change| Change {
        sort: change.sort.word(),
        about: &change.about,
        members: &change.members,
        fact: change.fact.as_deref(),
        old: change.old.as_deref(),
        new: change.new.as_deref(),
        means: change.means.as_deref(),
        before: places(&change.before),
        after: places(&change.after),
    });
    let effects = difference.impact.effects.iter().map(|effect| Effect {
        host: &effect.host,
        service: &effect.service,
        class: effect.class.word(),
        because: effect
            .because
            .iter()
            .map(|cause| Cause {
                what: &cause.what,
                why: &cause.why,
                source: Some(cause.source).filter(|source| !source.is_empty()),
            })
            .collect(),
    });
    let destructive = difference
        .impact
        .destructive
        .iter()
        .map(|of| Destructive { destroys: of.destroys, step: step(compared, &of.step) });
    let files = difference.files.iter().map(|file| File {
        path: &file.path,
        planned: file.planned.word(),
        secret: file.secret,
        hunks: match &file.texts {
            [Some(old), Some(new)] => hunks(old, new),
            _ => Vec::new(),
        },
    });
    let by_hand = difference.by_hand.iter().map(|change| ByHand {
        folder: &change.folder,
        path: &change.path,
        done: match change.hand {
            ManualEdit::Edited => "edited",
            ManualEdit::Mode => "other permissions",
            ManualEdit::Removed => "removed",
        },
        planned: change.planned,
        secret: change.secret,
        hunks: change.texts.as_ref().map_or_default(|[old, new]| hunks(old, new)),
    });
    let left_out = difference.left_out.iter().map(|left| LeftOut {
        concern: left.concern,
        text: &left.text,
        means: left.means,
        place: Location { path: left.place.path.to_string(), line: left.place.line, column: left.place.column },
    });
    let data = &difference.impact.data;
    let has_loss = data.iter().any(|of| of.last_copy);
    let losses = data.iter().filter(|of| of.last_copy || has_loss && of.starts_empty).map(|of| of.text.clone());
    let report = Report {
        version: 1,
        old: &compared.old.name,
        new: &compared.new.name,
        different: !difference.is_none(),
        data,
        model: model.collect(),
        effects: effects.collect(),
        outages: difference.impact.outages_by_hand().chain(losses).collect(),
        firewall: difference.impact.firewall.lines().collect(),
        refused: difference.impact.refused,
        steps: difference.impact.steps.iter().map(|of| step(compared, of)).collect(),
        destructive_steps: destructive.collect(),
        findings: Findings {
            new: found(compared, &difference.findings.new),
            gone: found(compared, &difference.findings.gone),
        },
        files: files.collect(),
        by_hand: by_hand.collect(),
        left_out: left_out.collect(),
    };
    // Strings, numbers and lists can always be written.
    let mut text = serde_json::to_string_pretty(&report).unwrap_or_default();
    text.push('\n');
    text
}

fn step<'a>(compared: &Compared<'_>, step: &'a impact::Step<'a>) -> Step<'a> {
    let (mut actions, commands): (Vec<&Action<'_>>, Vec<String>) = step.script().into_iter().unzip();
    if step.is_manual() {
        actions.extend(&step.actions);
    }
    let preconditions = step.preconditions().map(|precondition| Precondition {
        kind: precondition.word(),
        command_index: actions.iter().position(|action| matches!(action, Action::Require(of) if of == precondition)),
        limit_seconds: precondition.limit_seconds(),
    });
    let waits = step.waits.iter().map(|wait| Wait {
        host: wait.host,
        service: wait.service,
        command: wait.command(),
        limit_seconds: wait.limit_seconds,
    });
    Step {
        id: &step.id,
        host: step.host,
        platform: step.platform.word(),
        services: &step.services,
        what: step.description(compared.new),
        manual: step.is_manual(),
        repeatable: step.is_repeatable(),
        destructive: step.is_destructive(),
        irreversible: step.is_irreversible(),
        preconditions: preconditions.collect(),
        actions: actions.into_iter().map(Action::word).collect(),
        commands,
        waits: waits.collect(),
        healthy: containers(compared, step),
        definitions: step.only_syncs_definitions(),
    }
}

fn found<'a>(compared: &Compared<'a>, findings: &[&'a Finding]) -> Vec<Found<'a>> {
    let of = |finding: &&'a Finding| Found {
        code: finding.diagnostic.code,
        level: finding.level.word(),
        message: compared.new.shown(&finding.diagnostic.message),
    };
    findings.iter().map(of).collect()
}

fn place(sources: &SourceMap, span: Span) -> Option<Location> {
    let place = sources.place_of(span)?;
    Some(Location { path: place.path.into_string(), line: place.line, column: place.column })
}
