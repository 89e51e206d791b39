use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::members::{name_of, place, vip_words};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Coverage, Fact, Form, Id, Segment, Unit, VrrpClaim};

/// A VIP that no other member can take over.
pub const RULE: Rule = Rule {
    name: "single-member-vip",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/single-member-vip.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    if context.system.form == Form::Files {
        return between_files(context, sink);
    }
    let system = context.system;
    for group in context.derived.vrrp_groups.iter().filter(|group| group.coverage == Coverage::Closed) {
        let [only] = group.members.as_slice() else { continue };
        let claim = &system.vrrps[*only];
        let name = name_of(system, claim);
        sink.finding(format!("{} has only one member, `{name}`", vip_words(context, group)))
            .label(claim.span, format!("only `{name}` can hold it"))
            .note("if this member fails, clients cannot reach the VIP; keepalived only adds parts that can fail")
            .help("add a second node, preferably on another host; or use the node's own address instead of a VIP")
            .emit();
    }
}

/// Other members may have files elsewhere. But a machine that shares one VIP with another should share all of them.
fn between_files(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let groups = &context.derived.vrrp_groups;
    let mut partners: FxHashMap<Id<Unit>, (&VrrpClaim, &VrrpClaim)> = FxHashMap::default();
    for group in groups {
        let members: Vec<&VrrpClaim> = group.members.iter().map(|id| &system.vrrps[*id]).collect();
        for (n, claim) in members.iter().enumerate() {
            if let Some(other) = members.get(usize::from(n == 0)).filter(|other| other.unit != claim.unit) {
                partners.entry(claim.unit).or_insert((claim, other));
            }
        }
    }
    let mut lists: FxHashMap<IpAddr, usize> = FxHashMap::default();
    let mut vrids: FxHashMap<(Id<Segment>, i64), FxHashSet<usize>> = FxHashMap::default();
    for (n, group) in groups.iter().enumerate() {
        for claim in group.members.iter().map(|id| &system.vrrps[*id]) {
            claim
                .vips
                .iter()
                .chain(&claim.excluded)
                .filter_map(Fact::known)
                .for_each(|ip| *lists.entry(*ip).or_default() += 1);
            if let Some(vrid) = claim.vrid.known() {
                vrids.entry((claim.segment, *vrid)).or_default().insert(n);
            }
        }
    }
    for group in groups {
        let [only] = group.members.as_slice() else { continue };
        let claim = &system.vrrps[*only];
        let Some((own, other)) = partners.get(&claim.unit) else { continue };
        // From the same address, it sends to a third machine, whose file was not read.
        let peer = claim.peers.first().and_then(Fact::known);
        if peer.is_some()
            && claim.source.known().is_some_and(|ip| own.source.known() == Some(ip))
            && own.peers.iter().all(|own| own.known() != peer)
        {
            continue;
        }
        let is_alone = claim.vips.iter().all(|vip| vip.known().is_some_and(|ip| lists.get(ip) == Some(&1)));
        // Two VIPs with one VRID are `vrid-duplicate`.
        let shares = claim
            .vrid
            .known()
            .and_then(|vrid| vrids.get(&(claim.segment, *vrid)))
            .is_some_and(|groups| groups.len() > 1);
        let Some(vip) = claim.vips.first().filter(|_| is_alone && !shares) else { continue };
        let (name, partner) = (name_of(system, claim), name_of(system, other));
        let shared = own.vips.first().and_then(Fact::known).map_or_else(String::new, |ip| format!(" of VIP {ip}"));
        sink.finding(format!("{} is only on `{name}`, and `{partner}` cannot take it over", vip_words(context, group)))
            .confidence(Confidence::Likely)
            .label(place(vip, claim.span), format!("only `{name}` lists it"))
            .label(other.span, format!("`{partner}` is the other member{shared}"))
            .note("if this member fails, clients cannot reach the VIP: no other machine has an instance for it")
            .help_in_files(format!("add a `vrrp_instance` with this address and VRID to `{partner}`"))
            .emit();
    }
}
