use std::borrow::Cow;

use serde::Serialize;

use crate::lint::Level;
use crate::prove::{Downtime, Proved, Thing};
use crate::report::Item;
use crate::report::json::{Entry as Told, Region, entry, place};
use crate::secrecy::Cover;
use crate::source::{SourceMap, Span};
use crate::system::System;

use super::Answer;

/// The answer for programs. The form is stable: fields may be added, none is renamed or removed without a new `version`.
/// `schemas/prove.schema.json` describes it.
#[derive(Serialize)]
struct Report<'a> {
    version: u32,
    failures: usize,
    entries: Vec<Entry<'a>>,
    missed: Vec<Told<'a>>,
    assumptions: Vec<Assumption<'a>>,
}

#[derive(Serialize)]
struct Entry<'a> {
    name: &'a str,
    addresses: &'a [String],
    place: Option<Region<'a>>,
    /// How many failures it survives; null: it does not work without any.
    survives: Option<usize>,
    /// Whether every set of failures was tried.
    complete: bool,
    away: Time,
    after: Option<&'a str>,
    restart: Option<Time>,
    breaking: Vec<Breaking<'a>>,
    losses: Vec<Loss<'a>>,
    /// Services that keep data, of which it is not known what they can lose.
    unknown: Vec<&'a str>,
    cases: Vec<Case<'a>>,
}

/// Milliseconds.
#[derive(Serialize)]
struct Time {
    usual: u64,
    most: u64,
}

#[derive(Serialize)]
struct Breaking<'a> {
    size: usize,
    things: Vec<Named<'a>>,
    story: Told<'a>,
}

#[derive(Serialize)]
struct Named<'a> {
    kind: &'static str,
    name: &'a str,
}

#[derive(Serialize)]
struct Loss<'a> {
    what: Cow<'a, str>,
    after: Cow<'a, str>,
    place: Option<Region<'a>>,
}

#[derive(Serialize)]
struct Case<'a> {
    fault: &'static str,
    kind: &'static str,
    things: Vec<Named<'a>>,
    /// Null: clients wait until the failure is repaired.
    away: Option<Time>,
}

#[derive(Serialize)]
struct Assumption<'a> {
    text: Cow<'a, str>,
    place: Option<Region<'a>>,
}

/// The answer as JSON, with a final line end.
#[must_use]
pub fn json(answer: &Answer<'_>) -> String {
    let cover = answer.cover;
    let report = Report {
        version: 1,
        failures: answer.failures,
        entries: answer.proof.entries.iter().map(|proved| of(answer, cover, proved)).collect(),
        missed: answer.missed.iter().map(|told| entry(answer.sources, cover, &Item::from(told))).collect(),
        assumptions: answer
            .proof
            .assumptions
            .iter()
            .map(|(text, at)| Assumption { text: cover.text(text), place: at_place(answer.sources, *at) })
            .collect(),
    };
    // Strings, numbers and lists can always be written.
    let mut text = serde_json::to_string_pretty(&report).unwrap_or_default();
    text.push('\n');
    text
}

fn of<'a>(answer: &'a Answer<'a>, cover: &Cover, proved: &'a Proved) -> Entry<'a> {
    let (sources, system) = (answer.sources, answer.system);
    let breaking = proved.breaking.iter().map(|breaking| Breaking {
        size: breaking.size,
        things: named(system, &breaking.things),
        story: entry(
            sources,
            cover,
            &Item {
                level: if breaking.size == 0 { Level::Error } else { Level::Warning },
                ..Item::from(&breaking.story)
            },
        ),
    });
    let losses = proved.losses.iter().map(|loss| Loss {
        what: cover.text(&loss.what),
        after: cover.text(&loss.after),
        place: at_place(sources, loss.at),
    });
    let cases = proved.cases.iter().map(|case| Case {
        fault: case.fault.word(),
        kind: case.fault.kind().word(),
        things: named(system, &case.things),
        away: case.downtime.map(time),
    });
    Entry {
        name: &proved.entry.name,
        addresses: &proved.entry.addresses,
        place: at_place(sources, proved.entry.at),
        survives: proved.survives(answer.failures),
        complete: proved.complete,
        away: time(proved.downtime),
        after: proved.slowest.as_deref(),
        restart: proved.restart.map(time),
        breaking: breaking.collect(),
        losses: losses.collect(),
        unknown: proved.unknown.iter().map(|id| system.components[*id].name.value.as_str()).collect(),
        cases: cases.collect(),
    }
}

fn named<'a>(system: &'a System, things: &[Thing]) -> Vec<Named<'a>> {
    let kind = |thing: &Thing| match thing {
        Thing::Unit(_) => "node",
        Thing::Host(_) => "host",
        Thing::Segment(_) => "network",
    };
    things.iter().map(|thing| Named { kind: kind(thing), name: thing.name(system) }).collect()
}

const fn time(away: Downtime) -> Time {
    Time { usual: away.typical, most: away.worst }
}

fn at_place(sources: &SourceMap, at: Span) -> Option<Region<'_>> {
    if at.is_some() { place(sources, at) } else { None }
}
