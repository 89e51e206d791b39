use std::collections::BTreeMap;

use crate::lint::members::{Places, list, names};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Component, Id};

/// Brokers of one cluster run different series of RabbitMQ.
pub const RULE: Rule = Rule {
    name: "releases-differ",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/releases-differ.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut clusters: BTreeMap<Id<Component>, BTreeMap<(u32, u32), Places<'_>>> = BTreeMap::new();
    for broker in system.brokers.values() {
        let Some(version) = broker.release.known() else { continue };
        let series = clusters.entry(broker.cluster).or_default().entry(version.series()).or_insert_with(Places::new);
        series.add(broker.release.span(), &system.units[broker.unit].name.value);
    }
    for (cluster, series) in clusters.into_iter().filter(|(_, series)| series.len() > 1) {
        let numbers = list(series.keys().map(|(major, minor)| format!("{major}.{minor}")));
        // The rarest ones come first: one broker was forgotten, or tried out.
        let mut camps: Vec<_> = series.into_iter().collect();
        camps.sort_by_key(|(series, places)| (places.names().count(), *series));
        let labels = camps
            .iter()
            .flat_map(|((major, minor), places)| places.labels(|who| format!("{}: {major}.{minor}", names(who))));
        sink.finding(format!("the brokers of `{}` run RabbitMQ {numbers}", system.components[cluster].name.value))
            .labels(labels.collect::<Vec<_>>())
            .note(
                "a cluster may have two series only while it is upgraded: brokers with other feature flags refuse to join, \
                 and new ones cannot be enabled",
            )
            .help_in_files("write the same tag for every broker")
            .emit();
    }
}
