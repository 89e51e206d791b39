use rustc_hash::FxHashSet;

use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;
use crate::system::UPSTREAM;

/// The link of a federated exchange declares an exchange of the plugin's type in its upstream.
pub const RULE: Rule = Rule {
    name: "upstream-without-plugin",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/upstream-without-plugin.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let plugins = system.plugins.values().filter(|claim| {
        let name = claim.name.value.as_str();
        name != "rabbitmq_queue_federation" && super::parameter_without_plugin::FEDERATION.contains(&name)
    });
    let mut settled: FxHashSet<_> = plugins.map(|claim| claim.cluster).collect();
    // By cluster and virtual host: the upstream that a policy for exchanges names, or `None` for a set or pattern.
    let mut used = FxHashSet::default();
    for policy in system.policies.values() {
        if policy.apply_to.known().is_none_or(|kinds| kinds == "all" || kinds == "exchanges") {
            for (key, value) in policy.definition.iter().filter(|(key, _)| key.value.starts_with(UPSTREAM)) {
                let name = (key.value == UPSTREAM).then(|| value.value.line());
                used.insert((policy.cluster, system.vhost(policy.vhost), name));
            }
        }
    }
    for claim in system.parameters.values().filter(|claim| claim.component.value == UPSTREAM) {
        let Some(id) = claim.link.as_ref().and_then(|link| link.other) else { continue };
        let other = &system.components[id];
        let is_used = |name| used.contains(&(claim.cluster, claim.vhost.value.as_str(), name));
        if (is_used(None) || is_used(Some(claim.name.value.clone())))
            && other.release.version.known().is_some_and(|version| rabbitmq_has("upstream-needs-plugin", *version))
            && context.is_complete()
            && settled.insert(id)
        {
            sink.finding(format!("the upstream cluster `{}` lacks the federation plugin", other.name.value))
                .label(claim.name.span, "exchanges are federated from there")
                .label(other.name.span, "without the plugin")
                .note("no message arrives: the link cannot declare its exchange in the upstream, and never starts")
                .help(format!("write `plugin \"rabbitmq_federation\"` in `{}`", other.name.value))
                .emit();
        }
    }
}
