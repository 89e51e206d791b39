use crate::lint::apart::apart;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Id, Unit};

/// Consul servers of one cluster have to share a network.
pub const RULE: Rule = Rule {
    name: "servers-apart",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/servers-apart.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for cluster in context.consul_clusters() {
        let servers: Vec<Id<Unit>> = cluster.servers.iter().map(|claim| claim.unit).collect();
        let Some(labels) = apart(context.system, &servers) else { continue };
        sink.finding(format!("the servers of `{}` share no network", cluster.name))
            .labels(labels)
            .note(
                "the servers never elect a leader: each has to reach all others at their own addresses, by TCP and UDP",
            )
            .help(
                "attach all of them to one network; between hosts, this is a network without on=, where they use host \
                 networking",
            )
            .emit();
    }
}
