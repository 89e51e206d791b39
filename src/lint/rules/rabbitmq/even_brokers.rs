use std::collections::BTreeSet;

use crate::derive::availability::{Minority, majority};
use crate::lint::brokers::release;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Form, GuessKind};

/// An even number of brokers tolerates no more failures than one broker less.
pub const RULE: Rule = Rule {
    name: "even-brokers",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/even-brokers.md"),
    check: Check::Both(check),
};

const THREE: &str = "run three, of which one can fail, or one";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let (availability, settings) = (context.availability(), context.settings());
    let guesses = system.guesses.iter().filter(|guess| guess.kind == GuessKind::Joined);
    let guessed: BTreeSet<_> = guesses.flat_map(|guess| &guess.places).map(|(at, _)| *at).collect();
    for cluster in context.broker_clusters().iter().filter(|cluster| cluster.whole) {
        let brokers = cluster.brokers.len();
        if brokers == 0 || brokers % 2 == 1 {
            continue;
        }
        // `pause-minority-of-two` reports a setting that makes it worse. In a topology, both can be changed one by one.
        let pauses = settings.lines(std::slice::from_ref(cluster), "cluster_partition_handling");
        let pauses = pauses.filter(|(_, claim)| claim.value.value.line() == "pause_minority").count() > 0;
        if system.form == Form::Files && brokers == 2 && pauses && availability.minority(cluster.id) == Minority::Pauses
        {
            continue;
        }
        let draft =
            sink.finding(format!("`{}` has {brokers} brokers", cluster.name)).label(cluster.span, "an even number");
        let is_guess = guessed.contains(&cluster.span);
        let draft = if is_guess { draft.confidence(Confidence::Likely) } else { draft };
        if brokers > 2 {
            draft
                .note(format!(
                    "a majority is {} brokers, so {} can fail, the same as with {}; and if the network splits in the \
                     middle, neither half serves clients",
                    majority(brokers),
                    brokers - majority(brokers),
                    brokers - 1
                ))
                .help(format!("declare {} or {}", brokers - 1, brokers + 1))
                .help_in_files(format!("run {} or {}", brokers - 1, brokers + 1))
                .emit();
            continue;
        }
        let release = release(system, cluster.id);
        match release.filter(|_| !is_guess && availability.minority(cluster.id) == Minority::Reads) {
            Some((version, at)) => draft
                .level(Level::Error)
                .label(at, "keeps its metadata in Khepri, which needs a majority")
                .note(format!(
                    "two brokers fail twice as often as one: with RabbitMQ {version}, both are needed for a majority. \
                     When either fails, no queue can be declared, and quorum queues stop"
                ))
                .help("declare three, of which one can fail, or one")
                .help_in_files(THREE)
                .emit(),
            None => draft
                .note(
                    "a quorum queue needs both. If they lose contact with each other, either both stop, or both \
                     continue and one of them loses what it did in the meantime",
                )
                .help("declare three, of which one can fail, or one")
                .help_in_files(THREE)
                .emit(),
        }
    }
}
