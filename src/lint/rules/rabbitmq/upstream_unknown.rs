use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::ALL_UPSTREAMS;
use crate::values::PolicyValue;

/// A policy federates with an upstream that is not defined.
pub const RULE: Rule = Rule {
    name: "upstream-unknown",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/upstream-unknown.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut defined: FxHashMap<_, FxHashSet<&str>> = FxHashMap::default();
    for claim in system.parameters.values() {
        let place = (claim.cluster, claim.vhost.value.as_str(), claim.component.value.as_str());
        defined.entry(place).or_default().insert(&claim.name.value);
    }
    let policies = system.policies.values().filter_map(|claim| {
        let one = claim.get("federation-upstream").map(|value| ("federation-upstream", value));
        let set = claim.get("federation-upstream-set").map(|value| ("federation-upstream-set", value));
        Some((claim, system.vhost(claim.vhost), one.or(set)?))
    });
    let sets = system.parameters.values().filter(|claim| claim.component.value == "federation-upstream-set");
    let sets = sets.flat_map(|claim| {
        let upstreams = claim.definition.iter().filter(|(key, _)| key.value == "upstream");
        upstreams.map(move |(_, value)| (claim.cluster, claim.vhost.value.as_str(), "federation-upstream", value))
    });
    let named = policies.map(|(claim, vhost, (component, value))| (claim.cluster, vhost, component, value));
    for (cluster, vhost, component, value) in named.chain(sets) {
        let PolicyValue::Text(name) = &value.value else { continue };
        // Without any, they are probably kept elsewhere, because they contain passwords.
        let Some(names) = defined.get(&(cluster, vhost, component)) else { continue };
        // `all` is a set that always exists.
        if names.contains(name.as_str()) || component == "federation-upstream-set" && name == ALL_UPSTREAMS {
            continue;
        }
        let mut names: Vec<&str> = names.iter().copied().collect();
        names.sort_unstable();
        let near = crate::suggest::closest(name, names.iter().copied()).unwrap_or(names[0]);
        sink.finding(format!("vhost `{vhost}` has no upstream `{name}`"))
            .confidence(Confidence::Likely)
            .label(value.span, "not defined")
            .note("RabbitMQ accepts the name silently, but opens no link: no message arrives from the other cluster")
            .help(format!("did you mean `{near}`?"))
            .help_in_files(format!("did you mean `{near}`?"))
            .emit();
    }
}
