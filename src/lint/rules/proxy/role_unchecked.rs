use rustc_hash::FxHashMap;

use crate::lint::proxies::proxies;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Component, Id, RoleClaim};
use crate::values::{CheckKind, STANDBY};

/// A port of a service says which nodes may get connections, and a proxy does not ask them.
pub const RULE: Rule = Rule {
    name: "role-unchecked",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/role-unchecked.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let roles = system.applications.values().flat_map(|claim| {
        claim.own.roles.iter().map(move |role| ((claim.application, role.port.value.as_str()), role))
    });
    let roles: FxHashMap<(Id<Component>, &str), &RoleClaim> = roles.collect();
    for proxy in proxies(context) {
        let forward = &system.forwards[proxy.forward];
        let Some(target) = forward.targets.first().map(|target| &system.listens[target.listen]) else { continue };
        let component = system.units[target.unit].component;
        let Some(role) = roles.get(&(component, target.name.as_str())) else { continue };
        let name = &system.listens[proxy.listen].name;
        let is_spread =
            role.single && proxy.balance.is_written() && proxy.balance.known().is_some_and(|of| of != STANDBY);
        let (why, help) = match &proxy.check {
            Some(_) if is_spread => {
                ("balances between the nodes", "leave balance= out: HAProxy then sends all connections to one node")
            }
            // A check that is written here takes the place of the role.
            Some(check) if role.checked => {
                if check.kind.known() != Some(&CheckKind::Tcp) || !check.asks.steps.is_empty() {
                    continue;
                }
                (
                    "checks only whether a connection can be opened",
                    "leave kind= out: HAProxy then checks the role of the port",
                )
            }
            Some(_) => continue,
            None => (
                "nginx does not ask which nodes may get connections",
                "forward to a `listen` of HAProxy that leads there",
            ),
        };
        let several = if role.single { "several nodes" } else { "every node" };
        sink.finding(format!("`{name}` sends connections to {several} of `{}`", system.components[component].name.value))
            .label(forward.to.span, why)
            .label(role.port.span, "only some nodes may get connections here")
            .note(if is_spread {
                "clients write to several nodes at once: transactions that change the same rows fail with deadlocks"
            } else {
                "clients write to a replica, or to a node that has not joined yet: they get errors, or what they write is lost"
            })
            .help(help)
            .emit();
    }
}
