use std::collections::BTreeSet;

use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// A registration is useful only if a component reads it.
pub const RULE: Rule = Rule {
    name: "registration-unread",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/registration-unread.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    if !context.is_complete() {
        return;
    }
    let system = context.system;
    // `registration-missing` reports readers of another Consul cluster.
    let read: BTreeSet<_> = system.follows.values().filter_map(|claim| Some(claim.declared?.of)).collect();
    let mut seen = BTreeSet::new();
    for claim in system.registers.values() {
        let component = system.units[claim.unit].component;
        if read.contains(&component) || !seen.insert(component) {
            continue;
        }
        let registry = &system.components[claim.registry].name.value;
        let name = &system.components[component].name.value;
        sink.finding(format!("`{name}` registers in `{registry}`, but no component reads the registration"))
            .label(claim.span, "no reader in this topology")
            .note("proxies forward to all declared instances, also to dead ones")
            .help(format!("write through=\"{registry}\" at the port that forwards to it, or leave `register` out"))
            .emit();
    }
}
