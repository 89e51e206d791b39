use rustc_hash::FxHashSet;

use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Component, Id};

/// The weight of an instance is a part of its registration, and of nothing else.
pub const RULE: Rule = Rule {
    name: "instance-weight-ignored",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/instance-weight-ignored.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let registered: FxHashSet<Id<Component>> =
        system.registers.values().map(|claim| system.units[claim.unit].component).collect();
    for claim in system.applications.values().filter(|claim| !registered.contains(&claim.application)) {
        let weights = claim.weights.iter();
        let weights: Vec<_> =
            weights.map(|(unit, weight)| (weight.span(), format!("of `{}`", system.units[*unit].name.value))).collect();
        if weights.is_empty() {
            continue;
        }
        let application = &system.components[claim.application];
        let name = &application.name.value;
        sink.finding(format!("the weights of `{name}` have no effect"))
            .labels(weights)
            .label(application.name.span, "registers nowhere")
            .note("all instances get the same share: weights are part of an instance's registration, and there is none")
            .help(
                "write server \"NODE\" weight=… in the listen, stream or http that leads here; or add `register` to \
                 the application",
            )
            .emit();
    }
}
