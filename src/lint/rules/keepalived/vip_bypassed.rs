use std::collections::BTreeMap;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::derive::Way;
use crate::lint::members::{names, place, vip_words};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Id, ListenClaim, PublishClaim, Unit};

/// A published port that leads to one fixed balancer, although a VIP leads to the active one.
pub const RULE: Rule = Rule {
    name: "vip-bypassed",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vip-bypassed.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    if !context.is_complete() {
        return;
    }
    let system = context.system;
    let mut vips: FxHashMap<Id<Unit>, (Span, String)> = FxHashMap::default();
    for group in context.groups().filter(|group| group.members.len() > 1) {
        let words = vip_words(context, group).to_string();
        for claim in group.members.iter().map(|id| &system.vrrps[*id]) {
            let at = claim.vips.first().map_or(claim.span, |vip| place(vip, claim.span));
            vips.entry(claim.unit).or_insert_with(|| (at, words.clone()));
        }
    }
    // A proxy with via="nodes" connects to every balancer, and needs a published port of each if they share no network.
    let nodes = context.derived.routes.iter().filter(|route| {
        let targets = &system.forwards[route.forward].targets;
        targets.get(route.target).is_some_and(|target| target.vip.is_none())
    });
    let wanted: FxHashSet<Id<PublishClaim>> = nodes
        .filter_map(|route| if let Way::Published { publish, .. } = route.way { Some(publish) } else { None })
        .collect();
    let services: FxHashSet<Id<ListenClaim>> = system.forwards.values().filter_map(|forward| forward.listen).collect();
    let mut published: BTreeMap<Span, Vec<Id<Unit>>> = BTreeMap::new();
    for (id, publish) in system.publishes.iter().filter(|(_, publish)| services.contains(&publish.listen)) {
        // A port on 127.0.0.1 is for operators of the balancer.
        let public = publish.bind.known().is_some_and(|bind| !bind.is_loopback());
        if public
            && !wanted.contains(&id)
            && vips.contains_key(&publish.unit)
            && !system.units[publish.unit].on_host_network
        {
            published.entry(publish.span).or_default().push(publish.unit);
        }
    }
    for (span, units) in published {
        let Some((at, vip)) = units.first().and_then(|unit| vips.get(unit)) else { continue };
        let who: Vec<&str> = units.iter().map(|unit| system.units[*unit].name.value.as_str()).collect();
        sink.finding(format!("a published port leads to {} instead of {vip}", names(&who)))
            .confidence(Confidence::Likely)
            .label(span, "leads to one fixed balancer")
            .label(*at, vip.clone())
            .note(
                "clients of this port cannot connect while that balancer is down, although another one has taken the \
                 VIP",
            )
            .help(
                "publish a port of an nginx that forwards to the VIP; or attach the balancers to the LAN, where \
                 clients can reach the VIP directly",
            )
            .emit();
    }
}
