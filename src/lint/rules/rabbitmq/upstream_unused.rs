use crate::lint::links::{federated, is_used};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Form, UPSTREAM};

/// An upstream from which nothing is federated.
pub const RULE: Rule = Rule {
    name: "upstream-unused",
    level: Level::Warning,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/upstream-unused.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let federated = federated(system);
    // A named set is not followed.
    let sets = system.parameters.values().filter(|claim| claim.component.value == "federation-upstream-set");
    let mut open: rustc_hash::FxHashSet<_> = sets.map(|claim| claim.cluster).collect();
    // `upstream-unknown` reports a policy with a misspelt name.
    if system.form == Form::Files {
        let names: rustc_hash::FxHashSet<_> =
            system.parameters.values().map(|claim| claim.name.value.as_str()).collect();
        open.extend(federated.keys().filter(|(_, name)| !names.contains(name)).map(|((cluster, _), _)| *cluster));
    }
    for upstream in system.parameters.values().filter(|claim| claim.component.value == UPSTREAM) {
        if open.contains(&upstream.cluster) || is_used(&federated, upstream) {
            continue;
        }
        let name = &upstream.name.value;
        sink.finding(format!("no policy federates with upstream `{name}`"))
            .label(upstream.name.span, "no exchange or queue gets messages from it")
            .note("RabbitMQ opens a link for each exchange and queue that a policy selects, and none is selected")
            .help(format!(
                "write a policy in this vhost: policy \"federate\" pattern=\"^events$\" apply-to=\"exchanges\" {{ \
                 federation-upstream \"{name}\"; }}"
            ))
            .help_in_files(format!("add a policy with `\"federation-upstream\": \"{name}\"` to this vhost"))
            .emit();
    }
}
