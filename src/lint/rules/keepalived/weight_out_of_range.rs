use std::collections::BTreeMap;

use crate::lint::members::{name_of, names, place};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema;

/// The weight of a check must be between -253 and 253.
pub const RULE: Rule = Rule {
    name: "weight-out-of-range",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/weight-out-of-range.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let range = schema::range("haproxy/vip", "weight");
    let mut wrong: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    for claim in context.system.vrrps.values() {
        for fact in claim.weights() {
            if let Some(weight) = fact.known().filter(|weight| !range.contains(**weight)) {
                wrong.entry((place(fact, claim.span), *weight)).or_default().push(name_of(context.system, claim));
            }
        }
    }
    for ((span, weight), who) in wrong {
        sink.finding(format!("the weight {weight} of {} is out of range", names(&who)))
            .label(span, range.to_string())
            .note("keepalived ignores the weight, so a failed check has another effect than intended")
            .help_in_files("remove it: a failed check then puts the member into FAULT, and the VIP moves at once")
            .help("leave it out: a failed check then puts the member into FAULT, and the VIP moves at once")
            .emit();
    }
}
