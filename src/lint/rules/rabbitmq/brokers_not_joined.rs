use std::collections::BTreeSet;

use crate::lint::brokers::effects;
use crate::lint::members::{few, names};
use crate::lint::proxies::carries_messages;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::line::rabbitmq::RabbitmqEffect;

/// Brokers that are used as one cluster, although each starts alone.
pub const RULE: Rule = Rule {
    name: "brokers-not-joined",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/brokers-not-joined.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut alone: BTreeSet<_> =
        effects(system).filter(|(_, of)| **of == RabbitmqEffect::NotJoined).map(|(line, _)| line.unit).collect();
    // Shovels and federation connect brokers that are separate on purpose.
    let linked: BTreeSet<_> = system.parameters.values().map(|claim| claim.cluster).collect();
    alone.retain(|unit| !linked.contains(&system.units[*unit].component));
    let balanced = system.forwards.values().map(|forward| {
        let listens = forward.targets.iter().map(|target| &system.listens[target.listen]);
        (
            listens.filter(|listen| carries_messages(listen)).map(|listen| listen.unit).collect::<BTreeSet<_>>(),
            forward.to.span,
        )
    });
    let alike =
        context.broker_clusters().iter().map(|of| (of.brokers.iter().map(|broker| broker.unit).collect(), Span::NONE));
    for (units, balancer) in balanced.chain(alike).filter(|(units, _)| units.len() > 1) {
        let brokers: Vec<_> =
            units.iter().filter(|unit| alone.remove(*unit)).map(|unit| &system.units[*unit].name).collect();
        if brokers.is_empty() {
            continue;
        }
        let who: Vec<&str> = brokers.iter().map(|name| name.value.as_str()).collect();
        sink.finding(format!("no setting or script joins {} to a cluster", names(&who)))
            .labels(few(brokers.iter().map(|name| (name.span, "starts alone".to_owned()))))
            .label(balancer, "spreads clients over the brokers")
            .note(
                "clients see other queues and messages, depending on the broker to which they connect. An equal \
                 cookie joins no brokers",
            )
            .help_in_files(
                "list all brokers in rabbitmq.conf of each: `cluster_formation.classic_config.nodes.1 = rabbit@HOST`",
            )
            .emit();
    }
}
