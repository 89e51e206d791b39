use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use rustc_hash::FxHashSet;

use crate::derive::Group;
use crate::lint::members::{Places, list, name_of, names, place, vip_words};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Fact, VrrpClaim};

/// Members of a VIP have to list the same addresses.
pub const RULE: Rule = Rule {
    name: "vip-list-mismatch",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vip-list-mismatch.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for group in context.groups() {
        let members: Vec<_> = group.members.iter().map(|id| &system.vrrps[*id]).collect();
        if members.iter().any(|claim| claim.vips.iter().any(|vip| vip.known().is_none())) {
            continue;
        }
        let mut holders: BTreeMap<IpAddr, usize> = BTreeMap::new();
        for claim in &members {
            let distinct: BTreeSet<IpAddr> = claim.vips.iter().filter_map(|vip| vip.known()).copied().collect();
            for ip in distinct {
                *holders.entry(ip).or_default() += 1;
            }
        }
        let partial: BTreeMap<IpAddr, usize> =
            holders.into_iter().filter(|(_, count)| *count < members.len()).collect();
        if partial.is_empty() {
            excluded(context, group, &members, sink);
            continue;
        }
        // The address that the fewest members list is probably wrong: it comes first.
        let mut said: Vec<(usize, _, IpAddr, &str)> = Vec::new();
        for claim in &members {
            for (vip, ip) in claim.vips.iter().filter_map(|vip| Some((vip, *vip.known()?))) {
                if let Some(count) = partial.get(&ip) {
                    said.push((*count, place(vip, claim.span), ip, name_of(system, claim)));
                }
            }
        }
        said.sort_by_key(|(count, span, ..)| (*count, *span));
        let mut places = Places::new();
        for (_, span, _, name) in &said {
            places.add(*span, name);
        }
        let shown: FxHashSet<Span> = said.iter().map(|(_, span, ..)| *span).collect();
        let mut lacking = Places::new();
        for claim in &members {
            let own: BTreeSet<IpAddr> = claim.vips.iter().filter_map(|vip| vip.known()).copied().collect();
            let first = claim.vips.first().map_or(claim.span, |vip| place(vip, claim.span));
            if !shown.contains(&first) && partial.keys().any(|ip| !own.contains(ip)) {
                lacking.add(first, name_of(system, claim));
            }
        }
        let mut labels = places.labels(|who| format!("listed only by {}", names(who)));
        labels.extend(lacking.labels(|who| format!("missing in the list of {}", names(who))));
        sink.finding(format!("members of {} do not list the same addresses", vip_words(context, group)))
            .labels(labels)
            .note(format!(
                "{}: before keepalived 2.3.3, members refuse each other's adverts, and each holds the addresses that \
                 it lists; since then, an address that the active member does not list is on no member",
                list(partial.keys().map(|ip| format!("{ip} is not listed by all")))
            ))
            .help_in_files("list the same addresses in `virtual_ipaddress` of every member")
            .help(
                "list the same addresses on every member; the list of the `vip` node applies to all members without \
                 their own",
            )
            .emit();
    }
}

/// Addresses that adverts do not contain (`virtual_ipaddress_excluded`): members accept each other, but one of them lacks an address.
fn excluded(context: &Context<'_>, group: &Group<VrrpClaim>, members: &[&VrrpClaim], sink: &mut Sink) {
    let held = |claim: &VrrpClaim| -> BTreeSet<IpAddr> {
        claim.vips.iter().chain(&claim.excluded).filter_map(Fact::known).copied().collect()
    };
    let certain = members.iter().all(|claim| claim.excluded.iter().all(|ip| ip.known().is_some()));
    let mut holders: BTreeMap<IpAddr, usize> = BTreeMap::new();
    members.iter().flat_map(|claim| held(claim)).for_each(|ip| *holders.entry(ip).or_default() += 1);
    let partial: BTreeSet<IpAddr> =
        holders.into_iter().filter(|(_, count)| *count < members.len()).map(|(ip, _)| ip).collect();
    if partial.is_empty() || !certain {
        return;
    }
    let (mut listed, mut lacking) = (Places::new(), Places::new());
    for claim in members {
        let name = name_of(context.system, claim);
        let own = claim.excluded.iter().filter(|ip| ip.known().is_some_and(|ip| partial.contains(ip)));
        own.for_each(|ip| listed.add(place(ip, claim.span), name));
        if !partial.is_subset(&held(claim)) {
            lacking.add(claim.span, name);
        }
    }
    let mut labels = listed.labels(|who| format!("only {}", names(who)));
    labels.extend(lacking.labels(|who| format!("{} lacks it", names(who))));
    sink.finding(format!("members of {} do not all add {}", vip_words(context, group), list(&partial)))
        .labels(crate::lint::members::few(labels.into_iter()))
        .note("the address is on no machine after a failover to the member that lacks it")
        .help_in_files("list the same addresses in `virtual_ipaddress_excluded` of every member")
        .emit();
}
