use std::collections::{BTreeMap, BTreeSet};

use crate::lint::members::names;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Component, Id, Unit};

/// Brokers of one cluster do not have the same types of exchanges.
pub const RULE: Rule = Rule {
    name: "plugins-differ",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/plugins-differ.md"),
    check: Check::Files(check),
};

/// Plugins with types of exchanges: the metadata of these exchanges is on every broker.
const EXCHANGES: [&str; 7] = [
    "rabbitmq_consistent_hash_exchange",
    "rabbitmq_delayed_message_exchange",
    "rabbitmq_event_exchange",
    "rabbitmq_jms_topic_exchange",
    "rabbitmq_random_exchange",
    "rabbitmq_recent_history_exchange",
    "rabbitmq_sharding",
];

/// Where a plugin is enabled first, and the brokers that have it.
type Enabled = (Span, BTreeSet<Id<Unit>>);

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut clusters: BTreeMap<Id<Component>, Vec<Id<Unit>>> = BTreeMap::new();
    for broker in system.brokers.values().filter(|broker| broker.known.plugins) {
        clusters.entry(broker.cluster).or_default().push(broker.unit);
    }
    let mut enabled: BTreeMap<(Id<Component>, &str), Enabled> = BTreeMap::new();
    for claim in system.plugins.values().filter(|claim| EXCHANGES.contains(&claim.name.value.as_str())) {
        // Without a broker, a script enables it: on all of them, or not.
        let Some(unit) = claim.unit else { continue };
        let place = enabled.entry((claim.cluster, &claim.name.value)).or_insert((claim.name.span, BTreeSet::new()));
        place.1.insert(unit);
    }
    let mut lists: BTreeMap<Id<Unit>, Span> = BTreeMap::new();
    for claim in system.plugins.values() {
        lists.extend(claim.unit.filter(|unit| !lists.contains_key(unit)).map(|unit| (unit, claim.name.span)));
    }
    for ((cluster, plugin), (at, with)) in enabled {
        let without: Vec<Id<Unit>> =
            clusters.get(&cluster).into_iter().flatten().filter(|unit| !with.contains(unit)).copied().collect();
        let Some(first) = without.first() else { continue };
        let who: Vec<&str> = without.iter().map(|unit| system.units[*unit].name.value.as_str()).collect();
        let list = lists.get(first).copied();
        sink.finding(format!("`{plugin}` is not enabled on {}", names(&who)))
            .label(list.unwrap_or(system.units[*first].name.span), format!("the plugins of {}", names(&who[..1])))
            .label(at, "enabled here")
            .note(
                "these brokers do not know the type of its exchanges: publishing to such an exchange fails for clients \
                 that are connected there",
            )
            .help_in_files("enable the same plugins on every broker")
            .emit();
    }
}
