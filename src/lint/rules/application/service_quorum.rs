use crate::derive::availability::majority;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// The number of nodes of a service does not fit the number that it needs.
pub const RULE: Rule = Rule {
    name: "service-quorum",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/service-quorum.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.applications.values() {
        let Some(needs) = &claim.own.needs else { continue };
        let component = &system.components[claim.application];
        let (nodes, needed) = (component.units.len(), usize::try_from(needs.value).unwrap_or(usize::MAX));
        if needed < 2 || needed > nodes {
            continue;
        }
        let (note, help) = if needed < majority(nodes) {
            let note = format!(
                "if the network splits in the middle, both halves go on with {} nodes each, and their data differs",
                nodes / 2
            );
            (note, format!("write needs={}, if the program elects its leader by majority", majority(nodes)))
        } else if nodes % 2 == 0 && needed == majority(nodes) {
            let note = match nodes - needed {
                0 => "the service stops as soon as one of them fails".to_owned(),
                spare => format!("the service survives no more failures than with {} nodes: {spare}", nodes - 1),
            };
            (note, format!("declare {} nodes", nodes + 1))
        } else {
            continue;
        };
        sink.finding(format!("`{}` has {nodes} nodes and needs {needed}", component.name.value))
            .label(needs.span, format!("{needed} nodes are enough"))
            .label(component.name.span, format!("{nodes} nodes"))
            .note(note)
            .help(help)
            .emit();
    }
}
