use std::collections::{BTreeMap, BTreeSet};

use crate::lint::members::{name_of, names, place};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema;
use crate::system::{Form, System, VrrpClaim};

/// Priorities are 1 to 254; 0 and 255 mean something else.
pub const RULE: Rule = Rule {
    name: "priority-out-of-range",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/priority-out-of-range.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let range = schema::range("haproxy/vip/member", "priority");
    let mut wrong: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    // Without weights and nopreempt, a written 255 works as the highest priority.
    let mut harmless = BTreeSet::new();
    for claim in system.vrrps.values() {
        let Some(priority) = claim.priority.known().filter(|priority| !range.contains(**priority)) else { continue };
        if *priority != 255 || !owns_its_vip(system, claim) {
            if *priority == 255
                && claim.nopreempt.known() == Some(&false)
                && claim.weights().all(|weight| weight.known() == Some(&0))
            {
                harmless.insert(claim.priority.span());
            }
            // Without a priority, `state MASTER` means 255.
            let cause = place(&claim.state, claim.span);
            wrong.entry((place(&claim.priority, cause), *priority)).or_default().push(name_of(system, claim));
        }
    }
    let files = system.form == Form::Files;
    for ((span, priority), who) in wrong {
        let (label, note) = match priority {
            255 => (
                "only for a member whose own address is the VIP".to_owned(),
                "the member takes the VIP at every start, and ignores nopreempt and the weight of its check: 255 means \
                 that it owns the address",
            ),
            _ => (range.to_string(), "keepalived uses 100 instead, so two such members have the same priority"),
        };
        sink.finding(format!("{} cannot have priority {priority}", names(&who)))
            .level(if files && harmless.contains(&span) { Level::Warning } else { Level::Error })
            .label(span, label)
            // The files may not tell all addresses of the member.
            .confidence(if files && priority == 255 { Confidence::Likely } else { Confidence::Certain })
            .note(note)
            .help_in_files(format!("write a `priority` from {range}, the highest for the preferred member"))
            .help(format!("write a number from {range}, the highest for the preferred member; or leave it out"))
            .emit();
    }
}

/// Whether the member has one of its virtual addresses as its own.
fn owns_its_vip(system: &System, claim: &VrrpClaim) -> bool {
    let own = system.units[claim.unit].addresses.iter().map(|id| &system.addresses[*id]);
    let own = own.filter(|address| address.segment == claim.segment).filter_map(|address| address.ip.known());
    own.chain(claim.source.known()).any(|ip| claim.vips.iter().any(|vip| vip.known() == Some(ip)))
}
