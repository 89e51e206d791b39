use rustc_hash::FxHashSet;

use crate::lint::clients::WayIn;
use crate::lint::members::place;
use crate::lint::proxies::{Hops, program, proxies};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Component, Id, Program, Role};

/// A component whose ports for clients are published only on 127.0.0.1.
pub const RULE: Rule = Rule {
    name: "published-on-loopback",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/published-on-loopback.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    if !context.is_complete() {
        return;
    }
    let system = context.system;
    let clients = context.clients();
    // vip-on-bridge reports VIPs that no client can reach.
    let vips: FxHashSet<Id<Component>> =
        system.vrrps.values().map(|claim| system.units[claim.unit].component).collect();
    // Applications are clients of brokers, but not of proxies that lead to an application.
    let application = system.components.values().find(|component| component.program == Program::Application);
    let mut hops = Hops::of(context);
    let to_brokers: FxHashSet<Id<Component>> = proxies(context)
        .filter(|proxy| hops.end(proxy).is_some_and(|end| program(system, end.unit) == Program::Rabbitmq))
        .map(|proxy| system.units[proxy.unit].component)
        .collect();
    // A registry asks its clients for no password: there 127.0.0.1 is right.
    let others = |(id, component): &(Id<Component>, &Component)| {
        component.program.info().role != Role::Registry && !vips.contains(id)
    };
    for (id, component) in system.components.iter().filter(others) {
        let Some(WayIn::Host(publish)) = clients.way_in(id) else { continue };
        let publish = &system.publishes[publish];
        let host = &system.hosts[publish.host].name.value;
        // No application shares a network with the component: otherwise it could connect there.
        let cut_off =
            application.filter(|_| system.components[id].program == Program::Rabbitmq || to_brokers.contains(&id));
        let written = publish.bind.is_written();
        let mut draft = sink
            .finding(format!("only programs on host `{host}` can connect to `{}`", component.name.value))
            .level(if cut_off.is_some() { Level::Warning } else { Level::Advice })
            // A written 127.0.0.1 is probably intended.
            .confidence(if cut_off.is_some() || !written { Confidence::Likely } else { Confidence::Possible })
            .label(
                place(&publish.bind, publish.span),
                if written { "this host alone" } else { "without bind= it is 127.0.0.1: this host alone" },
            );
        if let Some(application) = cut_off {
            draft = draft.label(application.name.span, "an application that cannot connect to it");
        }
        draft
            .note("clients on other machines get \"connection refused\", although all containers are healthy")
            .help(
                "write bind=\"0.0.0.0\" for clients on other machines, or bind=\"127.0.0.1\" if all clients run on \
                 this host",
            )
            .emit();
    }
}
