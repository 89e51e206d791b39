//! What the shell offers for values. It asks hacc itself: `source <(COMPLETE=bash hacc)`.

use clap_complete::engine::{ArgValueCandidates, ArgValueCompleter, CompletionCandidate, PathCompleter};

use crate::lint::rules;
use crate::report::summary;
use crate::schema::{LANGUAGE, Schema, Topic};
use crate::system::Program;

/// Files that can be topologies, and folders.
pub(super) fn topologies() -> ArgValueCompleter {
    // Folders come after them: a topology may be in one.
    ArgValueCompleter::new(PathCompleter::any().filter(|path| path.extension().is_some_and(|ending| ending == "kdl")))
}

/// Folders.
pub(super) fn folders() -> ArgValueCompleter {
    ArgValueCompleter::new(PathCompleter::dir())
}

/// Names of rules, each with what it finds.
pub(super) fn rules() -> ArgValueCandidates {
    ArgValueCandidates::new(|| rules::all().iter().map(|rule| candidate(rule.name, &summary(rule))).collect())
}

/// The kinds of components, each with the `=` after which its value follows.
pub(super) fn programs(programs: impl IntoIterator<Item = Program>) -> ArgValueCandidates {
    let words: Vec<String> = programs.into_iter().map(|of| format!("{}=", of.word())).collect();
    ArgValueCandidates::new(move || words.iter().map(CompletionCandidate::new).collect())
}

/// The same choices in an error message.
pub(super) fn program_list(programs: impl IntoIterator<Item = Program>) -> String {
    let mut words: Vec<&str> = programs.into_iter().map(Program::word).collect();
    let last = words.pop().unwrap_or_default();
    format!("the programs are {} and {last}", words.join(", "))
}

/// Everything that `hacc explain` explains.
pub(super) fn topics() -> ArgValueCandidates {
    ArgValueCandidates::new(|| {
        let schema = Schema::builtin();
        let rules = rules::all().iter().map(|rule| candidate(rule.name, &summary(rule)));
        let words = schema.all_topics().map(|topic: Topic<'_>| candidate(&topic.name(), topic.doc()));
        rules.chain(words).chain([candidate(LANGUAGE, "All nodes of a topology")]).collect()
    })
}

fn candidate(name: &str, about: &str) -> CompletionCandidate {
    let line = about.lines().next().unwrap_or_default().to_owned();
    CompletionCandidate::new(name).help(Some(line.into()))
}
