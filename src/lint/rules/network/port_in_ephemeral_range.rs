use std::collections::{BTreeMap, BTreeSet};

use crate::lint::members::few;
use crate::lint::proxies::written;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Form, Host, Id, Unit};

/// Linux takes the ports of its own connections from 32768 to 60999 (`net.ipv4.ip_local_port_range`).
pub const RULE: Rule = Rule {
    name: "port-in-ephemeral-range",
    level: Level::Advice,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/port-in-ephemeral-range.md"),
    check: Check::Both(check),
};

/// The default of Linux.
const RANGE: std::ops::RangeInclusive<i64> = 32_768..=60_999;

/// A host; in a topology also the port. In files, there is one finding for each host.
type HostPort = (Id<Host>, Option<Span>);

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let files = system.form == Form::Files;
    let containers: BTreeSet<Id<Unit>> = system.services.values().map(|claim| claim.unit).collect();
    let mut seen = BTreeSet::new();
    let mut installed = BTreeSet::new();
    let mut found: BTreeMap<HostPort, Vec<(Span, i64)>> = BTreeMap::new();
    for ((host, port), uses) in context.derived.host_ports.iter().filter(|((_, port), _)| RANGE.contains(port)) {
        for used in uses {
            let fact = used.publish.map_or(&system.listens[used.listen].port, |id| &system.publishes[id].port);
            let Some(span) = written(fact).filter(|span| seen.insert(*span)) else { continue };
            if files && used.publish.is_none() && !containers.contains(&system.listens[used.listen].unit) {
                installed.insert(span);
            }
            found.entry((*host, (!files).then_some(span))).or_default().push((span, *port));
        }
    }
    for ((host, _), mut ports) in found {
        ports.sort_unstable();
        let host = &system.hosts[host].name.value;
        let who = if ports.iter().all(|(span, _)| !installed.contains(span)) { "container" } else { "program" };
        let what = match ports.as_slice() {
            [(_, port)] => format!("port {port} of host `{host}` may be in use when the {who} starts"),
            _ => format!("{} ports of host `{host}` may be in use when their {who}s start", ports.len()),
        };
        let label = "Linux uses 32768 to 60999 for outgoing connections";
        sink.finding(what)
            .labels(few(ports.iter().map(|(span, _)| (*span, label.to_owned()))))
            .confidence(Confidence::Likely)
            .note(format!(
                "while an outgoing connection of any program has this port, the {who} does not start: address already in \
                 use"
            ))
            .help("write a port below 32768, or leave it out: hacc then assigns one below 32768")
            .help_in_files("write a port below 32768")
            .emit();
    }
}
