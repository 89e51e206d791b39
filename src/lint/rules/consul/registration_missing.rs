use std::collections::{BTreeMap, BTreeSet};

use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// nginx can follow an application only through the Consul cluster in which its instances register.
pub const RULE: Rule = Rule {
    name: "registration-missing",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/registration-missing.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut registered = BTreeMap::new();
    for claim in system.registers.values() {
        registered.entry(system.units[claim.unit].component).or_insert((claim.registry, claim.span));
    }
    let mut seen = BTreeSet::new();
    for claim in system.follows.values() {
        let Some(declared) = claim.declared else { continue };
        let elsewhere = registered.get(&declared.of);
        if elsewhere.is_some_and(|(registry, _)| *registry == declared.registry)
            || !seen.insert((claim.span, declared.of))
        {
            continue;
        }
        let of = &system.components[declared.of].name;
        let registry = &system.components[declared.registry].name.value;
        let mut finding = sink
            .finding(format!("`{}` is followed through `{registry}`, but does not register there", of.value))
            .label(claim.span, format!("reads `{registry}`"));
        finding = match elsewhere {
            Some((other, at)) => finding.label(*at, format!("registers in `{}`", system.components[*other].name.value)),
            None => finding.label(of.span, "registers nowhere"),
        };
        finding
            .note(
                "nginx finds no instances and keeps the servers of its first start: dead instances get requests, new \
                 ones get none",
            )
            .help(format!("write `register \"{registry}\"` in `{}`, or leave through= out", of.value))
            .emit();
    }
}
