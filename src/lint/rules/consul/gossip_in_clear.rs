use std::net::IpAddr;

use rustc_hash::FxHashSet;

use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Value;

/// Consul servers whose gossip traffic is not encrypted.
pub const RULE: Rule = Rule {
    name: "gossip-in-clear",
    level: Level::Warning,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/gossip-in-clear.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let gossip = system.publishes.values().filter(|publish| system.listens[publish.listen].name.starts_with("serf"));
    let published: FxHashSet<_> = gossip
        .filter(|publish| !publish.bind.known().is_some_and(IpAddr::is_loopback))
        .map(|publish| publish.unit)
        .collect();
    for cluster in context.consul_clusters() {
        let open = cluster.servers.iter().filter(|claim| claim.gossip.value == Value::Absent).count();
        // Another rule reports servers that differ; a single server has no gossip traffic.
        if cluster.servers.len() < 2 || open < cluster.servers.len() {
            continue;
        }
        let units = || cluster.servers.iter().map(|claim| claim.unit);
        let between_hosts = units().any(|unit| system.units[unit].on_host_network || published.contains(&unit));
        sink.finding(format!("the gossip traffic of `{}` is not encrypted", cluster.name))
            .confidence(if between_hosts { Confidence::Likely } else { Confidence::Possible })
            .label(cluster.span, "no encrypt=")
            .note(
                "anyone who can reach port 8301 can join the cluster, see every node and service, and declare members \
                 dead",
            )
            .help("write encrypt=\"gossip\", with secret \"gossip\" generate=32 as=\"base64\"")
            .emit();
    }
}
