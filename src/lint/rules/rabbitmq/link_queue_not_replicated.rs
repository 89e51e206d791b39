use rustc_hash::FxHashMap;

use crate::lint::brokers::release;
use crate::lint::patterns::NameSet;
use crate::lint::{Category, Check, Context, Level, Proof, Rule, Sink};
use crate::releases::{rabbitmq_has, stops_hint};
use crate::system::UPSTREAM;
use crate::values::Version;

/// The queue in which another cluster keeps messages for a federated exchange has one copy.
pub const RULE: Rule = Rule {
    name: "link-queue-not-replicated",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::LosesData,
    from_absence: false,
    page: include_str!("../../../../docs/rules/link-queue-not-replicated.md"),
    check: Check::Claims(check),
};

/// How the names of these queues begin (`upstream_queue_name` in `rabbit_federation_exchange_link.erl`).
const QUEUES: &str = "federation: ";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut mirrored: FxHashMap<_, NameSet> = FxHashMap::default();
    for claim in system.policies.values().filter(|claim| claim.get("ha-mode").is_some()) {
        let vhost = (claim.cluster, system.vhost(claim.vhost));
        mirrored.entry(vhost).or_default().add(claim.pattern.known().map(String::as_str));
    }
    let sizes: FxHashMap<_, _> = context.broker_clusters().iter().map(|cluster| (cluster.id, cluster.size())).collect();
    for upstream in system.parameters.values().filter(|claim| claim.component.value == UPSTREAM) {
        let Some(link) = upstream.link.as_deref() else { continue };
        let Some((version, at)) = release(system, upstream.cluster) else { continue };
        let Some(other) = link.other.filter(|other| sizes.get(other).is_some_and(|size| *size > 1)) else { continue };
        let names = mirrored.get(&(other, link.vhost.value.as_str()));
        if rabbitmq_has("federation-queue-type", version)
            || names.is_some_and(|names| names.unclear || names.holds(QUEUES))
        {
            continue;
        }
        let mirrors = release(system, other).is_some_and(|(version, _)| rabbitmq_has("mirrored-queues", version));
        let other = &system.components[other].name;
        sink.finding(format!(
            "`{}` keeps messages for upstream `{}` on a single broker",
            other.value, upstream.name.value
        ))
        .label(upstream.name.span, "its exchanges have a queue there with one copy")
        .label(at, "chooses no other type; releases from 3.13.1 on do")
        .note(format!(
            "while that broker of `{}` is down, messages that are published there do not reach this cluster",
            other.value
        ))
        .help(if mirrors {
            format!(
                "write a policy in `{}`: policy \"links\" pattern=\"^federation: \" apply-to=\"queues\" {{ ha-mode \
                     \"exactly\"; ha-params 2; ha-sync-mode \"automatic\"; }}",
                other.value
            )
        } else {
            format!(
                "upgrade this cluster to 3.13.1 or newer{}",
                stops_hint("rabbitmq", version, Version::new(3, 13, 1))
            )
        })
        .emit();
    }
}
