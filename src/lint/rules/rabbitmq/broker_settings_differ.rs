use std::collections::BTreeMap;

use crate::lint::members::few;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Component, Id, Unit};

/// Brokers of one cluster have different values for a setting that has to be equal.
pub const RULE: Rule = Rule {
    name: "broker-settings-differ",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/broker-settings-differ.md"),
    check: Check::Files(check),
};

/// The keys, each with its default if that is the same in all releases, and the effect of a difference.
const KEYS: [(&str, Option<&str>, &str); 4] = [
    ("cluster_name", None, "the name of the cluster changes whenever another broker starts"),
    (
        "cluster_partition_handling",
        None,
        "after a partition, the brokers follow different strategies: both sides can go on, or both can stop",
    ),
    ("default_queue_type", None, "the type of a new queue can depend on the broker to which its client is connected"),
    (
        "net_ticktime",
        Some("60"),
        "a broker with the shorter time declares an idle one down, which sends its ticks less often: a partition",
    ),
];

/// The values of a key, by broker.
type Values = BTreeMap<Id<Unit>, (String, Span)>;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for (key, default, effect) in KEYS {
        let mut clusters: BTreeMap<Id<Component>, Values> = BTreeMap::new();
        for claim in system.settings.values().filter(|claim| claim.key.value == key) {
            let value = (claim.value.value.line(), claim.value.span);
            clusters.entry(claim.cluster).or_default().extend(claim.unit.map(|unit| (unit, value)));
        }
        for broker in system.brokers.values().filter(|broker| broker.known.settings) {
            if let (Some(values), Some(default)) = (clusters.get_mut(&broker.cluster), default) {
                values.entry(broker.unit).or_insert_with(|| (default.to_owned(), system.units[broker.unit].name.span));
            }
        }
        for (cluster, values) in clusters {
            let mut camps: BTreeMap<&str, Vec<(Id<Unit>, Span)>> = BTreeMap::new();
            for (unit, (value, span)) in &values {
                camps.entry(value).or_default().push((*unit, *span));
            }
            if camps.len() < 2 {
                continue;
            }
            // The value of the fewest brokers is probably the mistake.
            let mut camps: Vec<_> = camps.into_iter().collect();
            camps.sort_by_key(|(_, camp)| (camp.len(), std::cmp::Reverse(camp[0].1)));
            let labels = camps
                .iter()
                .map(|(value, camp)| (camp[0].1, format!("`{}`: {value}", system.units[camp[0].0].name.value)));
            sink.finding(format!("the brokers of `{}` differ in `{key}`", system.components[cluster].name.value))
                .confidence(Confidence::Likely)
                .labels(few(labels))
                .note(effect)
                .help_in_files("write the same value for every broker")
                .emit();
        }
    }
}
