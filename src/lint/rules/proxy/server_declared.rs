use crate::lint::proxies::{component, proxies};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// A server that is written with its address, although the topology declares it.
pub const RULE: Rule = Rule {
    name: "server-declared",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/server-declared.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for proxy in proxies(context) {
        for server in &system.forwards[proxy.forward].elsewhere {
            let Some(listen) = server.declared.map(|listen| &system.listens[listen]) else { continue };
            let (unit, of) = (&system.units[listen.unit], component(system, listen.unit));
            let address = server.address.value;
            let to = format!("{}/{}", of.name.value, listen.name);
            sink.finding(format!(
                "{address} is port `{}` of `{}`, which this topology declares",
                listen.name, unit.name.value
            ))
            .label(server.address.span, "written as a server that runs elsewhere")
            .label(unit.name.span, "declared here")
            .note(
                "connections fail when the node moves or gets another address; hacc does not check whether an address \
                 can be reached",
            )
            .help(format!(
                "write to=\"{to}\": hacc then finds the way to every node of `{}`, and checks it",
                of.name.value
            ))
            .emit();
        }
    }
}
