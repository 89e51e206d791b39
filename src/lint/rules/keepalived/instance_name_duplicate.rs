use std::collections::BTreeMap;

use crate::lint::members::{names, place};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;

/// Two VIPs of one member whose instances have the same name: keepalived uses the first and skips the second.
pub const RULE: Rule = Rule {
    name: "instance-name-duplicate",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/instance-name-duplicate.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut seen: BTreeMap<_, Vec<Span>> = BTreeMap::new();
    for claim in system.vrrps.values() {
        if let Some(name) = claim.instance.known() {
            seen.entry((claim.unit, name.as_str())).or_default().push(place(&claim.instance, claim.span));
        }
    }
    // All members of the component have the same names from the same places: that is one finding.
    let mut found: BTreeMap<(Vec<Span>, &str), Vec<&str>> = BTreeMap::new();
    for ((unit, name), mut spans) in seen {
        if spans.len() > 1 {
            spans.sort();
            found.entry((spans, name)).or_default().push(system.units[unit].name.value.as_str());
        }
    }
    for ((mut spans, name), who) in found {
        spans.dedup();
        let first = spans.first().copied();
        sink.finding(format!("two instances of {} have the name \"{name}\"", names(&who)))
            .labels(
                spans
                    .into_iter()
                    .rev()
                    .map(|span| (span, if Some(span) == first { "first here" } else { "again here" }.to_owned())),
            )
            .note("no member holds the second VIP: keepalived logs \"already defined\" and skips its instance")
            .help("give each VIP its own instance=, or leave it out")
            .help_in_files("give each `vrrp_instance` its own name")
            .emit();
    }
}
