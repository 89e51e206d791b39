use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::Form;
use crate::values::NodeKind;

/// RAM nodes on a release that does not support them.
pub const RULE: Rule = Rule {
    name: "ram-node-removed",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/ram-node-removed.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // One option of a script can concern several brokers.
    let mut seen = rustc_hash::FxHashSet::default();
    for broker in system.brokers.values().filter(|broker| broker.kind.known() == Some(&NodeKind::Ram)) {
        let component = &system.components[broker.cluster];
        let release = &component.release.version;
        let Some(version) = release.known().filter(|version| version.at_least(4, 3, 0)) else { continue };
        if system.form == Form::Files && !seen.insert((broker.cluster, broker.kind.span())) {
            continue;
        }
        let unit = &system.units[broker.unit];
        let name = &unit.name.value;
        sink.finding(format!("`{name}` is a RAM node, but RabbitMQ {version} has none"))
            .label(place(&broker.kind, unit.name.span), "removed in 4.3")
            .label(place(release, component.name.span), "the release")
            .note(
                "the broker does not start with this setting; after `join_cluster --ram`, which exits with 64, it runs \
                 alone",
            )
            .help("leave kind= out: every broker of 4.3 keeps the metadata on disk")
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
