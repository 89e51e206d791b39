use crate::lint::members::Disagreement;
use crate::lint::servers::{agents, said};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// Consul servers of one cluster have to be in one datacenter.
pub const RULE: Rule = Rule {
    name: "datacenter-mismatch",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/datacenter-mismatch.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for cluster in agents(context) {
        let mut all = said(context, &cluster, |claim| &claim.datacenter);
        // As Consul compares them.
        for one in &mut all {
            one.value.make_ascii_lowercase();
        }
        let Some(split) = Disagreement::of(&all, |datacenter| format!("datacenter `{datacenter}`")) else { continue };
        let note = if cluster.has_clients {
            "an agent cannot join agents of another datacenter: its services are not registered"
        } else {
            "at the first start no leader is elected: servers in different datacenters refuse to join each other"
        };
        sink.finding(format!("{} are in different datacenters", cluster.words))
            .labels(split.places.iter().cloned())
            .note(note)
            .help("write datacenter= once, at the `consul` node, or leave it out")
            .help_in_files(
                "write the same `datacenter` for all of them; other datacenters are joined with `retry_join_wan`",
            )
            .fix(split.fix(format!("write `{}` everywhere", split.expected), &format!("\"{}\"", split.expected)))
            .emit();
    }
}
