use rustc_hash::FxHashMap;

use crate::derive::availability::majority;
use crate::lint::brokers::release;
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;
use crate::values::PolicyValue;

/// A queue with a mirror on every broker.
pub const RULE: Rule = Rule {
    name: "mirrored-everywhere",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/mirrored-everywhere.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let sizes: FxHashMap<_, _> = context.broker_clusters().iter().map(|cluster| (cluster.id, cluster)).collect();
    for claim in system.policies.values() {
        let Some(value) = claim.get("ha-mode").filter(|value| value.value == PolicyValue::Text("all".to_owned()))
        else {
            continue;
        };
        let Some(cluster) = sizes.get(&claim.cluster).filter(|cluster| cluster.size() > 2) else { continue };
        if release(system, claim.cluster).is_none_or(|(version, _)| !rabbitmq_has("mirrored-queues", version)) {
            continue;
        }
        let size = cluster.size();
        let enough = majority(size);
        // With three brokers it is only one mirror more, which is often intended.
        let confidence = if size > 3 { Confidence::Likely } else { Confidence::Possible };
        let edits = vec![(value.span, format!("\"exactly\"; ha-params {enough}"))];
        sink.finding(format!("policy `{}` keeps {size} copies of each message", claim.policy.value))
            .confidence(confidence)
            .label(value.span, format!("{enough} are enough"))
            .label(cluster.span, format!("{size} brokers"))
            .note(format!(
                "each message crosses the network {} times before it is confirmed, and a broker that returns copies \
                 every queue; {enough} copies are enough to survive the failure of a minority",
                size - 1
            ))
            .help(format!("write ha-mode \"exactly\" and ha-params {enough}"))
            .help_in_files(format!("write `\"ha-mode\": \"exactly\", \"ha-params\": {enough}`"))
            .fix(claim.get("ha-params").is_none().then(|| Fix {
                title: format!("keep {enough} copies"),
                safe: false,
                edits,
            }))
            .emit();
    }
}
