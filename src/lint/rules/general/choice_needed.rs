use std::collections::BTreeSet;

use crate::lint::brokers::release;
use crate::lint::{Category, Check, Context, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;
use crate::system::{ProbeClaim, System};

/// No default is safe, so the topology has to choose. Pieces report that with `demand`.
pub const RULE: Rule = Rule {
    name: "choice-needed",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Harmless,
    from_absence: false,
    page: include_str!("../../../../docs/rules/choice-needed.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    partitions(context, sink);
    checked_names(context.system, sink);
}

/// A check that sends a password has to know to whom.
fn checked_names(system: &System, sink: &mut Sink) {
    let checks = system.proxies.values().filter(|proxy| proxy.check.as_ref().is_some_and(ProbeClaim::sends_secret));
    let monitored = system.operations.iter().filter(|_| system.monitoring.is_some()).filter_map(|(id, of)| {
        of.metrics.as_ref().filter(|metrics| metrics.sends_secret()).map(|metrics| (*id, metrics.port.value.as_str()))
    });
    let mut reported = BTreeSet::new();
    for (id, port) in checks.filter_map(|proxy| system.asked_by(proxy)).chain(monitored) {
        let Some(tls) = system.operations.get(&id).and_then(|of| of.handshake_at(port)) else { continue };
        let Some(file) = tls.files.certificate.as_ref().filter(|_| tls.checked_name().is_none()) else { continue };
        if reported.insert(id) {
            let name = &system.components[id].name.value;
            sink.finding(format!("the checks of HAProxy send a password to `{name}`, and do not know its name"))
                .label(file.span, "needs names= at `tls`; an address is not enough")
                .note("the holder of another certificate could get the password")
                .help(
                    "write names= with a DNS name or the common name of this certificate, or names=\"*\" to accept any",
                )
                .emit();
        }
    }
}

fn partitions(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mirrors = system.policies.values().filter(|claim| claim.get("ha-mode").is_some());
    let mirrors: rustc_hash::FxHashMap<_, _> = mirrors.map(|claim| (claim.cluster, claim.policy.span)).collect();
    for cluster in context.broker_clusters().iter().filter(|cluster| cluster.size() == 2) {
        let is_chosen = context.settings().get(cluster.id, "cluster_partition_handling").is_some();
        let can_mirror =
            release(system, cluster.id).is_some_and(|(version, _)| rabbitmq_has("mirrored-queues", version));
        let Some(policy) = mirrors.get(&cluster.id).filter(|_| can_mirror && !is_chosen) else { continue };
        sink.finding(format!("`{}` has two brokers, and does not say what they do in a partition", cluster.name))
            .label(cluster.span, "needs partition-handling=")
            .label(*policy, "mirrors queues")
            .note("if both go on, one of them loses the messages that it has confirmed meanwhile")
            .help("declare a third broker. Or write partition-handling=\"autoheal\" to accept that, or \"pause_minority\" to stop both")
            .emit();
    }
}
