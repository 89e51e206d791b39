use std::collections::BTreeMap;

use crate::lint::members::{by_place, name_of, names, place};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema;
use crate::system::Form;

/// A VRID is a byte, and not 0. keepalived stops with another one, and without any (seen with 2.2.7; `chk_min_cfg` in `vrrp.c`).
pub const RULE: Rule = Rule {
    name: "vrid-out-of-range",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vrid-out-of-range.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let range = schema::range("haproxy/vip", "vrid");
    let mut wrong: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    for claim in context.system.vrrps.values() {
        if let Some(vrid) = claim.vrid.known().filter(|vrid| !range.contains(**vrid)) {
            wrong.entry((place(&claim.vrid, claim.span), *vrid)).or_default().push(name_of(context.system, claim));
        }
    }
    let missing = by_place(context, |claim| {
        let is_missing = claim.vrid.stated().is_none() && context.system.form == Form::Files;
        is_missing.then_some((claim.span, ()))
    });
    for (span, (), who) in missing {
        sink.finding(format!("{} has an instance without `virtual_router_id`", names(&who)))
            .label(span, "no VRID")
            .note(
                "no VIP of this machine works: keepalived logs \"the virtual router id must be set\", and stops when it \
                 starts",
            )
            .help_in_files(format!("write a `virtual_router_id` from {range}, the same one for every member"))
            .emit();
    }
    for ((span, vrid), who) in wrong {
        sink.finding(format!("VRID {vrid} of {} is not valid", names(&who)))
            .label(span, range.to_string())
            .note("no VIP of these members works: keepalived logs \"the virtual router id must be set\", and stops when it starts")
            .help_in_files(format!("write a number from {range} that no other VIP on this network uses"))
            .help(format!("write a number from {range} that no other VIP on this network uses, or leave it out"))
            .emit();
    }
}
