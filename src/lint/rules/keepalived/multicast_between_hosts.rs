use crate::lint::members::{Places, name_of, names, vip_words};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Form, SegmentKind};

/// Multicast on the LAN between the hosts, which routers, overlays and most clouds do not forward.
pub const RULE: Rule = Rule {
    name: "multicast-between-hosts",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/multicast-between-hosts.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for group in context.groups().filter(|group| group.members.len() > 1) {
        let claims = || group.members.iter().map(|id| &system.vrrps[*id]);
        // If only some members use multicast, `unicast-mismatch` reports it.
        if claims().any(|claim| !claim.peers.is_empty() || system.segments[claim.segment].kind != SegmentKind::Lan) {
            continue;
        }
        // No peers, although unicast is set: the members have the same address, which other rules report.
        if claims().any(|claim| claim.unicast.known() == Some(&true)) {
            continue;
        }
        let mut places = Places::new();
        for claim in claims() {
            places.add(claim.span, name_of(system, claim));
        }
        sink.finding(format!("adverts of {} go by multicast between hosts", vip_words(context, group)))
            // Most networks that people run themselves forward multicast.
            .confidence(if system.form == Form::Files { Confidence::Possible } else { Confidence::Likely })
            .labels(places.labels(|who| format!("{}: multicast", names(who))))
            .note(
                "all members hold the VIP at the same time if the network drops multicast, as clouds and many virtual \
                 switches do; 224.0.0.18 also ends at the first router",
            )
            .help_in_files("write `unicast_src_ip` with the address of the member, and the others in `unicast_peer`")
            .help(
                "leave unicast= out: between hosts, each member then sends to the addresses of the others; or allow \
                 this rule, if you know that the network supports multicast",
            )
            .emit();
    }
}
