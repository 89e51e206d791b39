use crate::lint::links::{federated, is_used};
use crate::lint::{Check, Context, Level, Rule, Sink};
use crate::system::UPSTREAM;

/// An upstream from which nothing is federated.
pub const RULE: Rule = Rule {
    name: "upstream-unused",
    level: Level::Warning,
    page: include_str!("../../../../docs/rules/upstream-unused.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let federated = federated(system);
    for upstream in system.parameters.values().filter(|claim| claim.component.value == UPSTREAM) {
        if is_used(&federated, upstream) {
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
            .emit();
    }
}
