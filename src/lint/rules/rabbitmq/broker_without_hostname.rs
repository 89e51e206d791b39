use rustc_hash::FxHashSet;

use crate::lint::brokers::effects;
use crate::lint::{Category, Check, Context, Level, Proof, Rule, Sink};
use crate::system::Leads;
use crate::system::line::rabbitmq::RabbitmqEffect;

/// A broker keeps its data under a node name that changes with every container.
pub const RULE: Rule = Rule {
    name: "broker-without-hostname",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::LosesData,
    from_absence: true,
    page: include_str!("../../../../docs/rules/broker-without-hostname.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // `peer-unknown` reports those that other brokers look for.
    let peers =
        system.peers.values().flat_map(|claim| &claim.peers).chain(system.joins.values().map(|claim| &claim.to));
    let sought: FxHashSet<_> =
        peers.filter_map(|peer| if let Leads::Past(unit) = peer.leads { Some(unit) } else { None }).collect();
    for (line, _) in
        effects(system).filter(|(line, of)| **of == RabbitmqEffect::RandomNodeName && !sought.contains(&line.unit))
    {
        let name = &system.units[line.unit].name.value;
        sink.finding(format!("`{name}` starts empty whenever its container is recreated"))
            .label(line.at, "no `hostname`: Docker chooses a random one")
            .labels(line.others.iter().map(|at| (*at, "has a folder for each node name".to_owned())))
            .note(
                "queues, messages and users are gone after an update or `docker compose down`: the new node does not \
                 read the old folder",
            )
            .help_in_files("set `hostname`; to keep existing data, use the present host name of the container")
            .emit();
    }
}
