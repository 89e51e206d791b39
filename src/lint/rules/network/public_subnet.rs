use ipnet::Ipv4Net;

use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::SegmentKind;

/// A bridge network with public addresses.
pub const RULE: Rule = Rule {
    name: "public-subnet",
    level: Level::Warning,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/public-subnet.md"),
    check: Check::Both(check),
};

/// Ranges that the Internet does not route: RFC 1918 (private), 6598 (carriers), 3927 (link), 5737 (documentation),
/// 2544 (benchmarks).
const NOT_PUBLIC: [([u8; 4], u8); 9] = [
    ([10, 0, 0, 0], 8),
    ([172, 16, 0, 0], 12),
    ([192, 168, 0, 0], 16),
    ([100, 64, 0, 0], 10),
    ([169, 254, 0, 0], 16),
    ([192, 0, 2, 0], 24),
    ([198, 51, 100, 0], 24),
    ([203, 0, 113, 0], 24),
    ([198, 18, 0, 0], 15),
];

fn check(context: &Context<'_>, sink: &mut Sink) {
    // Hosts can have public addresses of their own.
    let bridges = context.system.segments.values().filter(|segment| segment.kind != SegmentKind::Lan);
    for segment in bridges {
        let Some(subnet) = segment.subnet.known().filter(|subnet| is_public(**subnet)) else { continue };
        let near = subnet.network().octets();
        let hint = if near[0] == 172 { "; 172.16.0.0/12 ends at 172.31" } else { "" };
        sink.finding(format!("network `{}` uses public addresses: {subnet}", segment.name.value))
            .label(place(&segment.subnet, segment.name.span), format!("not a private range{hint}"))
            .note(
                "this host can no longer reach the real owners of these addresses: Docker accepts the subnet and \
                 routes it into the bridge",
            )
            .help("write a subnet of 10.0.0.0/8, 172.16.0.0/12 or 192.168.0.0/16")
            .help_in_files("write a subnet of 172.28.0.0/14 or 10.0.0.0/8, and change the addresses in it")
            .emit();
    }
}

pub(super) fn is_public(subnet: Ipv4Net) -> bool {
    !NOT_PUBLIC
        .iter()
        .any(|(octets, prefix)| Ipv4Net::new((*octets).into(), *prefix).is_ok_and(|range| range.contains(&subnet)))
}
