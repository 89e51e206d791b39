use std::net::IpAddr;

use rustc_hash::FxHashSet;

use crate::lint::members::{place, vip_words};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Id, ListenClaim, PublishClaim, Segment, SegmentKind, Unit, VrrpClaim};
use crate::values::is_outside;

/// A VIP on a bridge exists on one host, for the containers there. If none of them is declared to connect to it, the
/// clients are elsewhere, and cannot connect.
pub const RULE: Rule = Rule {
    name: "vip-on-bridge",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vip-on-bridge.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    if !context.is_complete() {
        return;
    }
    let wanted: FxHashSet<(IpAddr, Id<Segment>)> =
        system.forwards.values().flat_map(|forward| &forward.targets).filter_map(|target| target.vip).collect();
    let clients = context.clients();
    let several = system.hosts.len() > 1;
    // vip-bypassed reports published ports of the members, which bypass the VIP.
    let services: FxHashSet<Id<ListenClaim>> = system.forwards.values().filter_map(|forward| forward.listen).collect();
    let public = |publish: &&PublishClaim| publish.bind.known().is_some_and(|bind| !bind.is_loopback());
    let published = system.publishes.values().filter(public).filter(|publish| services.contains(&publish.listen));
    let bypassed: FxHashSet<Id<Unit>> = published.map(|publish| publish.unit).collect();
    for group in &context.derived.vrrp_groups {
        let claims = || group.members.iter().map(|id| &system.vrrps[*id]);
        let reached = |claim: &VrrpClaim| {
            claim.vips.iter().filter_map(|vip| vip.known()).any(|ip| wanted.contains(&(*ip, claim.segment)))
        };
        // vip-members-apart reports members on other networks.
        let here = |claim: &VrrpClaim| {
            let addresses = system.units[claim.unit].addresses.iter();
            addresses.map(|id| &system.addresses[*id]).any(|address| address.segment == claim.segment)
        };
        if !several && claims().any(|claim| clients.beside(claim.unit) || bypassed.contains(&claim.unit)) {
            continue;
        }
        let Some(first) = claims().next().filter(|_| claims().all(|claim| here(claim) && !reached(claim))) else {
            continue;
        };
        let segment = &system.segments[first.segment];
        let SegmentKind::Bridge(host) = segment.kind else { continue };
        // address-outside-subnet reports a VIP outside of the network.
        let strange = |ip: &IpAddr| segment.subnet.known().is_some_and(|subnet| is_outside(subnet, ip));
        if claims().flat_map(|claim| &claim.vips).filter_map(|vip| vip.known()).any(strange) {
            continue;
        }
        let host = &system.hosts[host].name.value;
        let at = first.vips.first().map_or(first.span, |vip| place(vip, first.span));
        let network = &segment.name.value;
        sink.finding(format!(
            "only containers on `{network}` of host `{host}` can connect to {}",
            vip_words(context, group)
        ))
        // With one host there may be containers that are not declared.
        .level(if several { Level::Warning } else { Level::Advice })
        .confidence(Confidence::Likely)
        .label(at, "nothing that is declared forwards to it")
        .label(segment.name.span, format!("a bridge: it ends at host `{host}`"))
        .note(
            "clients on other machines cannot connect to an address on a bridge, and the VIP is lost with its host, \
             whichever member holds it",
        )
        .help(
            "declare an `nginx` on this network that forwards to the VIP, and publish its port; or attach the members \
             to a network without on=, each on its own host; or allow it, if your clients are containers on this \
             network",
        )
        .emit();
    }
}
