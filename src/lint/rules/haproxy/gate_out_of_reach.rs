use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use crate::derive::Way;
use crate::lint::members::{Places, few, names};
use crate::lint::proxies::{carries_messages, next, proxies};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{ForwardClaim, Id, PublishClaim, Unit};
use crate::values::CheckKind;

/// Brokers behind another host's published port, whose membership check is not published. HAProxy can then only open a
/// connection, and a broker outside of its cluster passes that.
pub const RULE: Rule = Rule {
    name: "gate-out-of-reach",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/gate-out-of-reach.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut gates: FxHashMap<Id<Unit>, Vec<&PublishClaim>> = FxHashMap::default();
    for claim in system.publishes.values().filter(|claim| system.listens[claim.listen].name == "health") {
        gates.entry(claim.unit).or_default().push(claim);
    }
    let mut outside: BTreeMap<Id<ForwardClaim>, Vec<Id<Unit>>> = BTreeMap::new();
    for route in &context.derived.routes {
        let Way::Published { ip, .. } = &route.way else { continue };
        let unit = system.listens[system.forwards[route.forward].targets[route.target].listen].unit;
        let reachable =
            |gate: &&PublishClaim| gate.bind.known().is_some_and(|bind| bind == ip || bind.is_unspecified());
        if !gates.get(&unit).into_iter().flatten().any(reachable) {
            outside.entry(route.forward).or_default().push(unit);
        }
    }
    for proxy in proxies(context) {
        // A kind= that is written but cannot work is an error already.
        let gate = proxy
            .check
            .as_ref()
            .map(|probe| &probe.kind)
            .filter(|kind| kind.known() == Some(&CheckKind::Member) && !kind.is_written());
        if gate.is_none() || !next(system, proxy).is_some_and(|(_, listen)| carries_messages(listen)) {
            continue;
        }
        let forward = &system.forwards[proxy.forward];
        let name = &system.listens[proxy.listen].name;
        if let Some(server) = forward.elsewhere.first() {
            sink.finding(format!("`{name}` cannot check whether its brokers are members of the cluster"))
                .label(server.address.span, "runs elsewhere, and has no membership check")
                .label(forward.to.span, "these brokers have one")
                .note(
                    "some clients may connect to an empty broker; HAProxy checks all servers of a port in the same \
                     way, here by opening a connection, which a broker that runs alone accepts",
                )
                .help("give the server its own `listen`, or write kind=\"tcp\" at the check if you accept this")
                .emit();
            continue;
        }
        let Some(units) = outside.get(&proxy.forward) else { continue };
        let mut places = Places::new();
        for unit in units {
            places.add(system.units[*unit].name.span, &system.units[*unit].name.value);
        }
        sink.finding(format!("`{name}` cannot check whether its brokers are members of the cluster"))
            .label(system.forwards[proxy.forward].to.span, "reached through published ports of another host")
            .labels(few(places.labels(|who| format!("{}: port `health` is not published", names(who))).into_iter()))
            .note(
                "some clients may connect to an empty broker; HAProxy only opens a connection, which a broker that is \
                 paused, or runs alone after a wrong cookie, accepts",
            )
            .help(
                "write publish \"health\" bind=\"…\" at each of them, or kind=\"tcp\" at the check if you accept this",
            )
            .emit();
    }
}
