use crate::lint::brokers::release;
use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_has;
use crate::system::Form;
use crate::values::NodeKind;

/// RAM nodes on a release in which they are deprecated.
pub const RULE: Rule = Rule {
    name: "ram-node-deprecated",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/ram-node-deprecated.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // One option of a script can concern several brokers.
    let mut seen = rustc_hash::FxHashSet::default();
    for broker in system.brokers.values().filter(|broker| broker.kind.known() == Some(&NodeKind::Ram)) {
        let Some((version, at)) = release(system, broker.cluster) else { continue };
        if !rabbitmq_has("ram-nodes-deprecated", version) || !rabbitmq_has("ram-nodes", version) {
            continue;
        }
        if system.form == Form::Files && !seen.insert((broker.cluster, broker.kind.span())) {
            continue;
        }
        let unit = &system.units[broker.unit];
        let name = &unit.name.value;
        sink.finding(format!("`{name}` is a RAM node, which is deprecated in RabbitMQ {version}"))
            .label(place(&broker.kind, unit.name.span), "removed in 4.3")
            .label(at, "the release")
            .note("the broker logs a warning at each start; after the upgrade to 4.3, it does not start")
            .help("leave kind= out: each broker then keeps the metadata on disk")
            .help_in_files(
                "leave `--ram` and `cluster_formation.node_type` out: each broker then keeps the metadata on disk",
            )
            .fix(broker.kind.is_written().then(|| Fix {
                title: format!("make `{name}` a disc node"),
                safe: true,
                edits: vec![(broker.kind.span(), "\"disc\"".to_owned())],
            }))
            .emit();
    }
}
