use std::collections::BTreeMap;

use crate::lint::members::few;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Id, Segment, Value};

/// Docker takes a static address only on a network whose subnet is configured ("user specified IP address is supported only when
/// connecting to networks with user configured subnets").
pub const RULE: Rule = Rule {
    name: "static-address-without-subnet",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/static-address-without-subnet.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut networks: BTreeMap<Id<Segment>, Vec<(Span, String)>> = BTreeMap::new();
    for claim in system.addresses.values().filter(|claim| claim.ip.is_written()) {
        let segment = &system.segments[claim.segment];
        // What a network from elsewhere has is not known.
        if segment.host().is_some() && matches!(segment.subnet.value, Value::Absent) {
            let name = &system.units[claim.unit].name.value;
            networks.entry(claim.segment).or_default().push((claim.ip.span(), format!("the address of `{name}`")));
        }
    }
    for (id, places) in networks {
        let network = &system.segments[id].name;
        sink.finding(format!("containers have static addresses on `{}`, which has no subnet", network.value))
            .labels(few(places.into_iter()))
            .label(network.span, "no `subnet` under `ipam`")
            .note("Docker does not start them: it accepts a static address only on a network with a subnet of your own")
            .help_in_files("write `ipam` with the `subnet` of these addresses under the network")
            .emit();
    }
}
