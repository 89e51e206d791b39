use rustc_hash::FxHashMap;

use crate::derive::availability::Member;
use crate::lint::members::{name_of, place, priority_words};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Id, Vip, VrrpClaim};

/// `prefer` names one member, but the written priorities prefer another.
pub const RULE: Rule = Rule {
    name: "prefer-overruled",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/prefer-overruled.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut members: FxHashMap<Id<Vip>, Vec<&VrrpClaim>> = FxHashMap::default();
    for claim in system.vrrps.values() {
        if let Some(vip) = claim.declared {
            members.entry(vip).or_default().push(claim);
        }
    }
    for (id, vip) in system.vips.iter().filter(|(_, vip)| vip.prefer.is_written()) {
        let (Some(prefer), Some(claims)) = (vip.prefer.known(), members.get(&id)) else { continue };
        // Out of range: keepalived uses another number.
        let members = claims.iter().map(|claim| Member::of(system, claim)).filter(|member| member.is_certain);
        let members: Vec<Member<'_>> = members.collect();
        let Some(own) = members.iter().find(|member| member.claim.unit == *prefer) else { continue };
        let better = members.iter().filter(|other| other.well() > own.well());
        let Some(best) = better.max_by_key(|other| (other.well(), std::cmp::Reverse(other.claim.unit))) else {
            continue;
        };
        let (name, other) = (name_of(system, own.claim), name_of(system, best.claim));
        sink.finding(format!("`{name}` is preferred for VIP `{}`, but `{other}` gets it", vip.name.value))
            .label(vip.prefer.span(), "preferred here")
            .label(
                place(&best.claim.priority, best.claim.span),
                format!("`{other}`: {}, which wins", priority_words(best)),
            )
            .label(place(&own.claim.priority, own.claim.span), format!("`{name}`: priority {}", own.well()))
            .note(
                "the member with the highest priority gets the VIP, so traffic and logs are not on the machine that \
                 prefer= names",
            )
            .help(format!("leave the priorities out: they then follow prefer=; or give `{name}` the highest"))
            .emit();
    }
}
