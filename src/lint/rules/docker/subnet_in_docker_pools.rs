use ipnet::Ipv4Net;

use crate::lint::members::place;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Form, SegmentKind};

/// A subnet among those that Docker assigns first to networks without one: 172.17.0.0/16 is its own bridge's, and
/// 172.18.0.0/16 to 172.27.0.0/16 follow. 172.28.0.0/14 and then 192.168.0.0/16 in /20s come after eleven networks, so
/// they are not reported (`localScopeDefaultNetworks` in moby's `libnetwork/ipamutils/utils.go`).
pub const RULE: Rule = Rule {
    name: "subnet-in-docker-pools",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/subnet-in-docker-pools.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for segment in context.system.segments.values().filter(|segment| matches!(segment.kind, SegmentKind::Bridge(_))) {
        let Some(subnet) = segment.subnet.known() else { continue };
        let (network, at) = (&segment.name.value, place(&segment.subnet, segment.name.span));
        let draft = if overlaps(*subnet, 17..=17) {
            sink.finding(format!("network `{network}` overlaps Docker's own bridge: {subnet}"))
                .level(Level::Warning)
                .label(at, "docker0 is 172.17.0.0/16")
                .note(
                    "no container on it starts: Docker refuses the network (\"Pool overlaps with other one\"), unless \
                     the daemon uses another range",
                )
        } else if overlaps(*subnet, 18..=27) {
            sink.finding(format!(
                "network `{network}` is in a range that Docker assigns to networks without a subnet: {subnet}"
            ))
            .confidence(if context.system.form == Form::Files { Confidence::Possible } else { Confidence::Likely })
            .label(at, "one of 172.18.0.0/16 to 172.27.0.0/16")
            .note(
                "another Compose project may already have this subnet on a host: Docker then refuses the network, only \
                 on that host",
            )
        } else {
            continue;
        };
        let help = "write a subnet of 10.0.0.0/8 or of 172.28.0.0/14";
        draft.help(help).help_in_files(help).emit();
    }
}

fn overlaps(subnet: Ipv4Net, mut second: std::ops::RangeInclusive<u8>) -> bool {
    second.any(|second| {
        Ipv4Net::new([172, second, 0, 0].into(), 16).is_ok_and(|pool| pool.contains(&subnet) || subnet.contains(&pool))
    })
}
