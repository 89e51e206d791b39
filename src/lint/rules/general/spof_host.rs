use std::collections::BTreeMap;
use std::iter;

use rustc_hash::FxHashSet;

use crate::lint::allow::Allows;
use crate::lint::members::{Places, list, name_of, names, vip_words};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Component, Host, Id, System, Unit};

/// Several nodes of one service that all run on the same host. Not reported for a topology with one host, where it is
/// obvious.
pub const RULE: Rule = Rule {
    name: "spof-host",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/spof-host.md"),
    check: Check::Claims(check),
};

/// A unit, where it is declared, and its name.
type Named<'a> = (Id<Unit>, Span, &'a str);

/// Units that replace each other if one fails.
struct Spread<'a> {
    /// What they are, in the plural.
    what: &'static str,
    of: String,
    at: Span,
    units: Vec<Named<'a>>,
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    if system.hosts.len() < 2 || !context.is_complete() {
        return;
    }
    let mut allows = Allows::new(&context.system.allows);
    let mut hosts: BTreeMap<Id<Host>, Vec<Spread<'_>>> = BTreeMap::new();
    for spread in spreads(context) {
        let mut on = spread.units.iter().map(|(unit, ..)| system.units[*unit].host);
        let Some(host) = on.next() else { continue };
        // On the LAN, two brokers of one cluster cannot run on the same host: they use the ports of the host.
        if spread.units.len() < 2 || on.any(|other| other != host) {
            continue;
        }
        // A group that is allowed must not hide the others.
        let mut places = iter::once(spread.at).chain(spread.units.iter().map(|(_, span, _)| *span));
        if places.any(|place| allows.holds(RULE.name, place)) {
            report(system, host, &[spread], sink);
        } else {
            hosts.entry(host).or_default().push(spread);
        }
    }
    for (host, spreads) in hosts {
        report(system, host, &spreads, sink);
    }
}

/// One host, and the groups that run only on it.
fn report(system: &System, host: Id<Host>, spreads: &[Spread<'_>], sink: &mut Sink) {
    let host = &system.hosts[host].name;
    let message = match spreads {
        [one] => format!("{} run on host `{}`", one.whole(), host.value),
        several => format!("{} run only on host `{}`", list(several.iter().map(|spread| &spread.of)), host.value),
    };
    let mut labels = Vec::new();
    for spread in spreads {
        let mut places = Places::new();
        for (_, span, name) in &spread.units {
            places.add(*span, name);
        }
        labels.push((spread.at, spread.whole()));
        // With several groups, each group has one label.
        if spreads.len() == 1 {
            labels.extend(places.labels(|who| names(who)).into_iter().filter(|(span, _)| *span != spread.at).take(4));
        }
    }
    sink.finding(message)
        .label(host.span, "if this host fails, they all fail")
        .labels(labels)
        .note("they survive the failure of a process, but not a power cut, a kernel crash or a reboot of the host")
        .help(
            "set on= for each, to hosts that do not fail together, and attach them to the LAN; or allow the finding \
             here, with the reason",
        )
        .emit();
}

impl Spread<'_> {
    /// "all 3 brokers of `mq`".
    fn whole(&self) -> String {
        let all = if self.units.len() == 2 { "both".to_owned() } else { format!("all {}", self.units.len()) };
        format!("{all} {} of {}", self.what, self.of)
    }
}

fn spreads<'a>(context: &Context<'a>) -> Vec<Spread<'a>> {
    let system = context.system;
    let place = |unit: Id<Unit>| (unit, system.units[unit].name.span, system.units[unit].name.value.as_str());
    let mut brokers: BTreeMap<Id<Component>, Vec<Id<Unit>>> = BTreeMap::new();
    for claim in system.brokers.values() {
        brokers.entry(claim.cluster).or_default().push(claim.unit);
    }
    let named = |id: Id<Component>, system: &'a System| {
        (format!("`{}`", system.components[id].name.value), system.components[id].name.span)
    };
    let mut spreads: Vec<Spread<'a>> = Vec::new();
    for (cluster, units) in brokers {
        let (of, at) = named(cluster, system);
        spreads.push(Spread { what: "brokers", of, at, units: units.into_iter().map(place).collect() });
    }
    // The members of several VIPs can be the same nodes.
    let mut seen: FxHashSet<Vec<Id<Unit>>> = FxHashSet::default();
    for group in context.groups() {
        let claims = || group.members.iter().map(|id| &system.vrrps[*id]);
        // On the LAN, two members on one host conflict: vip-members-apart reports them.
        if claims().any(|claim| system.segments[claim.segment].host().is_none()) {
            continue;
        }
        let Some(first) = claims().next().filter(|_| seen.insert(claims().map(|claim| claim.unit).collect())) else {
            continue;
        };
        let units = claims().map(|claim| (claim.unit, system.units[claim.unit].name.span, name_of(system, claim)));
        let at = first.vips.first().map_or(first.span, |vip| crate::lint::members::place(vip, first.span));
        spreads.push(Spread { what: "members", of: vip_words(context, group).to_string(), at, units: units.collect() });
    }
    for cluster in context.consul_clusters() {
        let units = cluster.servers.iter().map(|claim| place(claim.unit)).collect();
        spreads.push(Spread { what: "Consul servers", of: format!("`{}`", cluster.name), at: cluster.span, units });
    }
    // Of other services, hacc knows only from `needs=` that nodes replace each other.
    for claim in system.applications.values().filter(|claim| claim.own.needs.is_some()) {
        let (of, at) = named(claim.application, system);
        let units = system.components[claim.application].units.iter().copied().map(place).collect();
        spreads.push(Spread { what: "nodes", of, at, units });
    }
    spreads
}
