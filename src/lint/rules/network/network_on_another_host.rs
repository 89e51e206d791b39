use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// A bridge network ends at its host; a container elsewhere gets another network of the same name.
pub const RULE: Rule = Rule {
    name: "network-on-another-host",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/network-on-another-host.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.addresses.values() {
        let (unit, segment) = (&system.units[claim.unit], &system.segments[claim.segment]);
        let Some(host) = segment.host().filter(|host| *host != unit.host) else { continue };
        let (here, there) = (&system.hosts[unit.host].name, &system.hosts[host].name);
        let (unit, network) = (&unit.name, &segment.name);
        sink.finding(format!(
            "`{}` runs on `{}`, but its network `{}` is on `{}`",
            unit.value, here.value, network.value, there.value
        ))
        .label(unit.span, format!("on host `{}`", here.value))
        .label(network.span, format!("a bridge of host `{}`", there.value))
        .note("the container is alone on its network: a bridge ends at its host, and Docker creates another one there")
        .help(format!(
            "declare a network on `{}` and attach `{}` to it, inside that node (an `attach` of the component applies \
             to all its nodes); for connections between hosts, publish the port or use a network without on=",
            here.value, unit.value
        ))
        .emit();
    }
}
