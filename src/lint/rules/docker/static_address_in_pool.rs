use std::collections::BTreeMap;
use std::net::IpAddr;

use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{AddressClaim, Fact};

/// Docker gives the lowest free address to a container without a static one, and reserves none for those that start later.
pub const RULE: Rule = Rule {
    name: "static-address-in-pool",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/static-address-in-pool.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut networks: BTreeMap<_, Vec<&AddressClaim>> = BTreeMap::new();
    for claim in system.addresses.values() {
        networks.entry(claim.segment).or_default().push(claim);
    }
    for (segment, claims) in networks {
        let segment = &system.segments[segment];
        let Some(pool) = segment.pool.known() else { continue };
        let dynamic: Vec<_> = claims.iter().filter(|claim| claim.ip.value == Fact::absent().value).collect();
        let free = pool.hosts().map(IpAddr::from).filter(|ip| segment.gateway.known() != Some(ip));
        let assigned: Vec<IpAddr> = free.take(dynamic.len()).collect();
        let is_assigned = |ip: &IpAddr| assigned.binary_search(ip).is_ok();
        let Some(claim) = claims.iter().find(|claim| claim.ip.known().is_some_and(is_assigned)) else { continue };
        let (name, other) = (&system.units[claim.unit].name.value, &system.units[dynamic[0].unit].name);
        sink.finding(format!("Docker can give the address of `{name}` to another container"))
            .confidence(Confidence::Likely)
            .label(claim.ip.span(), "one of the first free addresses")
            .label(other.span, "has no static address")
            .note(format!("if the other starts first, as after a reboot, `{name}` fails: \"Address already in use\""))
            .help_in_files("give the network an `ip_range` without the static addresses")
            .emit();
    }
}
