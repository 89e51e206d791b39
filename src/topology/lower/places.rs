use crate::diagnostic::Diagnostic;
use crate::source::Spanned;

use super::super::{Component, Topology};
use super::Lowering;

/// Every node runs on a host. If neither it nor its component names one, it is the only host of the topology.
pub(super) fn settle(topology: &mut Topology, lowering: &mut Lowering<'_>) {
    let hosts: Vec<String> = topology.hosts.iter().map(|host| host.name.value.clone()).collect();
    for component in topology.components_mut().filter(|component| lacks_host(component)) {
        if let [only] = hosts.as_slice() {
            component.on = Some(Spanned::new(only.clone(), component.name.span));
        } else if lowering.is_sound(component.span) && (!hosts.is_empty() || lowering.faults.is_empty()) {
            lowering.found.push(nowhere(component, &hosts));
        }
    }
}

fn lacks_host(component: &Component) -> bool {
    component.on.is_none() && (component.nodes.is_empty() || component.nodes.iter().any(|node| node.on.is_none()))
}

fn nowhere(component: &Component, hosts: &[String]) -> Diagnostic {
    /// More names than these only make the report longer.
    const SHOWN: usize = 4;
    let name = &component.name;
    let open: Vec<_> = component.nodes.iter().filter(|node| node.on.is_none()).collect();
    // If some nodes name a host, the mistake is at those that do not.
    let some = open.len() < component.nodes.len();
    let who = open.first().filter(|_| some).map_or(name, |node| &node.name);
    let mut report = Diagnostic::new("missing-host", format!("`{}` has no host to run on", who.value));
    for node in open.iter().filter(|_| some).take(SHOWN) {
        report = report.label(node.name.span, "no on=");
    }
    report = report.label(name.span, if some { "no on= for all nodes" } else { "needs on=" });
    let Some(first) = hosts.first() else {
        return report.help("declare the host: host \"NAME\" address=\"IP\". With one host, on= can be left out");
    };
    let shown: Vec<String> = hosts.iter().take(SHOWN).map(|host| format!("`{host}`")).collect();
    let more = if hosts.len() > SHOWN { " and more" } else { "" };
    report
        .note(format!(
            "on= can be left out only if there is one host; here are {}: {}{more}",
            hosts.len(),
            shown.join(", ")
        ))
        .help(format!("write on=\"{first}\" at `{}` for all its nodes, or on= at each node", name.value))
}
