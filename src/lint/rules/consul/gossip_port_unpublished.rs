use crate::lint::members::names;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::consul::ConsulEffect;

/// A Consul agent advertises the address of its host, but a port for the cluster is not published there.
pub const RULE: Rule = Rule {
    name: "gossip-port-unpublished",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/gossip-port-unpublished.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let missing = effects::consul(context, |effect| match effect {
        ConsulEffect::Unpublished(ports) => Some(ports),
        _ => None,
    });
    for (ports, lines) in missing {
        let entries: Vec<_> = ports.iter().map(|(port, protocol)| format!("{port}:{port}/{protocol}")).collect();
        let (message, note) = if matches!(ports[..], [(_, "udp")]) {
            (
                "the gossip port of Consul is not published for UDP",
                "other agents suspect this one of having failed: their probes use UDP, and Docker publishes TCP by default",
            )
        } else {
            (
                "a port of Consul for its cluster is not published",
                "agents on other hosts cannot join this one, or cannot send it requests",
            )
        };
        sink.finding(message)
            .confidence(Confidence::Likely)
            .labels(lines.labels("not enough for the cluster", "other agents connect to this address"))
            .note(note)
            .help_in_files(format!("add {} to `ports`", names(&entries)))
            .emit();
    }
}
