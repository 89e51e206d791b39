//! What `hacc prove` answers, for people and programs.

mod json;
mod markdown;
mod text;

pub use json::json as proof_json;
pub use markdown::markdown as proof_markdown;
pub use text::text as proof_text;

use std::collections::BTreeMap;

use rustc_hash::FxHashSet;

use crate::diagnostic::Diagnostic;
use crate::lint::Level;
use crate::prove::{Breaking, Proof, Proved, seconds};
use crate::secrecy::Cover;
use crate::source::SourceMap;
use crate::system::System;

use super::Item;

/// The answer, with what is needed to show it.
#[derive(Debug)]
pub struct Answer<'a> {
    /// All texts.
    pub sources: &'a SourceMap,
    /// What hides secrets in them.
    pub cover: &'a Cover,
    /// The cluster.
    pub system: &'a System,
    /// How many failures at once were asked for.
    pub failures: usize,
    /// The answer for each entry.
    pub proof: &'a Proof,
    /// Expectations that the cluster does not meet.
    pub missed: &'a [Diagnostic],
}

/// The story of one set of failures, and the entries that it cuts off.
struct Story<'a> {
    breaking: &'a Breaking,
    entries: Vec<&'a str>,
}

impl Answer<'_> {
    /// Every set of failures once, the smallest first.
    fn stories(&self) -> Vec<Story<'_>> {
        let mut stories: Vec<Story<'_>> = Vec::new();
        let mut known: BTreeMap<_, usize> = BTreeMap::new();
        for proved in &self.proof.entries {
            for breaking in &proved.breaking {
                let next = stories.len();
                // One thing can fail for several reasons, each with its own place and help.
                let at = breaking.story.labels.first().map(|label| label.span);
                let help = breaking.story.help.as_deref();
                let index = *known.entry((breaking.size, breaking.things.as_slice(), at, help)).or_insert(next);
                if index == next {
                    stories.push(Story { breaking, entries: Vec::new() });
                }
                if stories[index].entries.last() != Some(&proved.entry.name.as_str()) {
                    stories[index].entries.push(&proved.entry.name);
                }
            }
        }
        stories.sort_by_key(|story| {
            let breaking = story.breaking;
            (breaking.size, breaking.things.first().map(|thing| thing.rank()))
        });
        stories
    }

    /// "any 1 failure".
    fn question(&self) -> String {
        if self.failures == 1 { "any 1 failure".to_owned() } else { format!("any {} failures", self.failures) }
    }
}

impl Breaking {
    /// Its level: an entry that does not work is an error.
    const fn level(&self) -> Level {
        if self.size == 0 { Level::Error } else { Level::Warning }
    }

    fn item(&self) -> Item<'_> {
        Item { level: self.level(), ..Item::from(&self.story) }
    }
}

/// The cells of an entry's line: whether it survives, how long it is away, what is lost.
fn cells(proved: &Proved, failures: usize) -> [String; 3] {
    let survives = match proved.survives(failures) {
        None => "does not work".to_owned(),
        Some(all) if all == failures && proved.complete => "yes".to_owned(),
        Some(all) if all == failures => "none found".to_owned(),
        Some(some) => {
            // One thing can break it in several ways.
            let mut seen = FxHashSet::default();
            let sets = proved.breaking.iter().filter(|of| of.size == some + 1).map(|of| of.what.as_str());
            let sets: Vec<&str> = sets.filter(|what| seen.insert(*what)).collect();
            let more = if sets.len() > 3 { format!(" and {} more", sets.len() - 3) } else { String::new() };
            format!("no: {}{more}", sets[..sets.len().min(3)].join("; "))
        }
    };
    let away = match proved.survives(failures) {
        None => "–".to_owned(),
        Some(_) if proved.downtime.worst == 0 => "0 s".to_owned(),
        Some(_) if proved.downtime.worst == proved.downtime.typical => seconds(proved.downtime.worst),
        Some(_) => format!("{}, mostly {}", seconds(proved.downtime.worst), seconds(proved.downtime.typical)),
    };
    let loses = match proved.losses.as_slice() {
        _ if proved.survives(failures).is_none() => "–".to_owned(),
        [] if !proved.unknown.is_empty() => "not known".to_owned(),
        [] => "nothing".to_owned(),
        [one] => one.what.clone(),
        [one, more @ ..] => format!("{} and {} more", one.what, more.len()),
    };
    [survives, away, loses]
}
