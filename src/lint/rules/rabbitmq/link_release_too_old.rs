use crate::lint::brokers::release;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{rabbitmq_has, stops_hint};
use crate::system::SHOVEL;
use crate::values::Version;

/// A release that reads definitions before the plugin that knows shovels or upstreams.
pub const RULE: Rule = Rule {
    name: "link-release-too-old",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/link-release-too-old.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.parameters.values().filter(|claim| claim.link.is_some()) {
        let Some((version, at)) = release(context.system, claim.cluster) else { continue };
        if rabbitmq_has("links-in-definitions", version) {
            continue;
        }
        let what = if claim.component.value == SHOVEL { "shovel" } else { "upstream" };
        sink.finding(format!("RabbitMQ {version} does not boot with {what} `{}`", claim.name.value))
            .label(claim.name.span, "in the definitions")
            .label(at, "reads definitions before it starts plugins")
            .note("the broker does not know the plugin's part of the definitions yet, and stops")
            .help(format!("write RabbitMQ 3.8.6 or newer{}", stops_hint("rabbitmq", version, Version::new(3, 8, 6))))
            .emit();
    }
}
