use rustc_hash::FxHashSet;

use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// A shovel or an upstream without the plugin that knows it.
pub const RULE: Rule = Rule {
    name: "parameter-without-plugin",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/parameter-without-plugin.md"),
    check: Check::Files(check),
};

/// What belongs to which plugins: one of them is enough. All of them also enable the first one.
const OWNERS: [(&str, &[&str]); 3] = [
    ("shovel", &["rabbitmq_shovel", "rabbitmq_shovel_management", "rabbitmq_shovel_prometheus"]),
    ("federation-upstream", FEDERATION),
    ("federation-upstream-set", FEDERATION),
];

pub(super) const FEDERATION: &[&str] = &[
    "rabbitmq_federation",
    "rabbitmq_exchange_federation",
    "rabbitmq_federation_management",
    "rabbitmq_federation_prometheus",
    "rabbitmq_queue_federation",
];

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // Brokers whose plugins are not all known.
    let mut open: FxHashSet<_> =
        system.brokers.values().filter(|broker| !broker.known.plugins).map(|broker| broker.cluster).collect();
    // `definitions-not-loaded` reports definitions that no broker reads.
    let idle = system.loads.values().filter(|load| load.path.is_none());
    open.extend(idle.map(|load| system.units[load.unit].component));
    let enabled: FxHashSet<_> =
        system.plugins.values().map(|claim| (claim.cluster, claim.name.value.as_str())).collect();
    for claim in system.parameters.values().filter(|claim| !open.contains(&claim.cluster)) {
        let Some((_, owners)) = OWNERS.iter().find(|(component, _)| *component == claim.component.value) else {
            continue;
        };
        if owners.iter().any(|owner| enabled.contains(&(claim.cluster, *owner))) {
            continue;
        }
        let owner = owners[0];
        sink.finding(format!("`{}` needs a plugin that is not enabled", claim.name.value))
            .label(claim.component.span, format!("belongs to `{owner}`"))
            .note(format!(
                "RabbitMQ does not know `{}` without the plugin: `rabbitmqctl` fails, and a broker that loads it with its \
                 definitions does not boot",
                claim.component.value
            ))
            .help_in_files(format!("add `{owner}` to `enabled_plugins`"))
            .emit();
    }
}
