//! Times and assumptions in words.

use std::collections::BTreeSet;

use crate::derive::availability::Entry;
use crate::source::Span;
use crate::system::{Coverage, Form, Program, System};

use super::Proved;
use super::names::{few, list};
use super::times::Times;

/// A time in seconds: "0.3 s", "12 s", "2 min".
#[must_use]
pub fn seconds(ms: u64) -> String {
    match ms {
        0..10_000 => {
            let tenths = ms.div_ceil(100);
            if tenths.is_multiple_of(10) {
                format!("{} s", tenths / 10)
            } else {
                format!("{}.{} s", tenths / 10, tenths % 10)
            }
        }
        10_000..120_000 => format!("{} s", ms.div_ceil(1_000)),
        _ => format!("{} min", ms.div_ceil(60_000)),
    }
}

/// Everything on which the answer depends and that no file tells, with its place, if there is one.
pub(super) fn assumptions(times: &Times<'_>, proved: &[Proved]) -> Vec<(String, Span)> {
    let system = times.system;
    let mut found: Vec<(String, Span)> = Vec::new();
    if let Coverage::Open { missing } = &system.coverage {
        found.extend(missing.iter().map(|missing| (format!("not in the files: {missing}"), Span::NONE)));
        if system.form == Form::Files {
            found.push((
                "the files are all that the machines run: what they lack cannot help or harm".to_owned(),
                Span::NONE,
            ));
        }
    }
    super::vips::assumptions(system, &mut found);
    found.extend(proved.iter().flat_map(|of| of.assumptions.iter().cloned()));
    if system.components.values().any(|of| of.program.is_foreign()) {
        let text =
            "the code of applications and services works, and needs only the servers that their configuration names";
        found.push((text.to_owned(), Span::NONE));
    }
    entries(system, proved, &mut found);
    super::queues::assumptions(system, &times.queues, &mut found);
    if times.services.values().any(|own| own.failover.is_some()) {
        let text = "databases behave as their `failover` says, their nodes hang as a whole, and clients wait for the default confirmation of a write";
        found.push((text.to_owned(), Span::NONE));
    }
    let used: BTreeSet<Program> = system.components.values().map(|component| component.program).collect();
    let boots: Vec<String> =
        used.iter().map(|of| format!("{} {}", of.word(), seconds(times.inputs.boot_of(*of)))).collect();
    if !boots.is_empty() {
        found.push((
            format!("a program needs this time to start: {} (--boot PROGRAM=TIME)", list(&boots, "and")),
            Span::NONE,
        ));
    }
    let client = seconds(times.inputs.client);
    found.push((
        format!("a client closes a connection that is idle for {client}, and connects again (--client TIME)"),
        Span::NONE,
    ));
    found.push(("the network between the hosts works: only connections of single hosts fail, and such a host is cut off from the clients too".to_owned(), Span::NONE));
    let mut seen = BTreeSet::new();
    found.retain(|(text, _)| seen.insert(text.clone()));
    found
}

/// What is left out for some entries.
fn entries(system: &System, proved: &[Proved], found: &mut Vec<(String, Span)>) {
    let mut add = |text: &str, applies: &dyn Fn(&Proved) -> bool| {
        let names: Vec<&str> = proved.iter().filter(|of| applies(of)).map(|of| of.entry.name.as_str()).collect();
        if !names.is_empty() {
            found.push((format!("{text}: {}", few(&names)), Span::NONE));
        }
    };
    add("clients try all addresses of an entry", &|of| of.entry.ways.len() > 1);
    add("the network of Docker that a VIP is on does not fail, because its clients are on it too", &|of| {
        of.entry.within.is_some_and(|id| system.segments[id].host().is_some())
    });
    add("a VIP without a port that forwards to a server counts as working while its holder runs", &|of| {
        matches!(of.entry.ways.as_slice(), [Entry::Held(..)])
    });
}
