use std::collections::{BTreeMap, BTreeSet};

use rustc_hash::FxHashMap;

use crate::derive::Way;
use crate::lint::apart::ways_to_vip;
use crate::lint::guarded::{between_brokers, for_operators};
use crate::lint::members::{Places, few, list, names};
use crate::lint::proxies::component;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Engine, Id, ListenClaim, PublishClaim, Segment, SegmentKind, System, Target, Unit};

/// A port that forwards needs a way to each of its servers: a shared network, or a published port.
pub const RULE: Rule = Rule {
    name: "unreachable-target",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/unreachable-target.md"),
    check: Check::Both(check),
};

/// Everything that one reference cannot reach.
#[derive(Default)]
struct Gap<'a> {
    from: BTreeSet<Id<Unit>>,
    targets: Vec<&'a Target>,
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // One finding for each written reference, for any number of units on both sides.
    let mut gaps: BTreeMap<(Span, &str), Gap<'_>> = BTreeMap::new();
    for route in context.derived.routes.iter().filter(|route| matches!(route.way, Way::None { .. })) {
        let forward = &system.forwards[route.forward];
        let gap = gaps.entry((forward.to.span, &forward.to.value)).or_default();
        gap.from.insert(forward.unit);
        gap.targets.extend(forward.targets.get(route.target));
    }
    if gaps.is_empty() {
        return;
    }
    let mut published: FxHashMap<Id<ListenClaim>, Id<PublishClaim>> = FxHashMap::default();
    for (id, publish) in system.publishes.iter() {
        published.entry(publish.listen).or_insert(id);
    }
    let pieces = system.applications.values().filter(|claim| Engine::of_piece(system, claim).is_some());
    let pieces: BTreeSet<_> = pieces.map(|claim| claim.application).collect();
    for ((span, to), gap) in gaps {
        let is_piece = |of: &&Target| pieces.contains(&system.units[system.listens[of.listen].unit].component);
        let from: Vec<&str> = gap.from.iter().map(|id| system.units[*id].name.value.as_str()).collect();
        let mut places = Places::new();
        let mut seen = BTreeSet::new();
        let mut networks: FxHashMap<Span, BTreeSet<Id<Segment>>> = FxHashMap::default();
        for target in &gap.targets {
            let unit = &system.units[system.listens[target.listen].unit];
            networks.entry(unit.name.span).or_default().extend(segments(system, std::slice::from_ref(target)));
            if seen.insert(unit.name.span) {
                places.add(unit.name.span, &unit.name.value);
            }
        }
        let loopback: BTreeSet<Span> = gap
            .targets
            .iter()
            .filter_map(|target| published.get(&target.listen))
            .map(|id| &system.publishes[*id])
            .map(|publish| if publish.bind.is_written() { publish.bind.span() } else { publish.span })
            .collect();
        let vip = gap.targets.iter().find_map(|target| target.vip);
        let there = places.labels(|who| vip.map_or_else(|| names(who), |(ip, _)| format!("VIP {ip}")));
        let spans: BTreeSet<Span> = there.iter().map(|(span, _)| *span).collect();
        let there = there
            .into_iter()
            .map(|(span, who)| (span, format!("{who} is {}", whereabouts(system, networks.get(&span)))));
        let local: Vec<Span> = loopback.difference(&spans).copied().collect();
        let local = local
            .into_iter()
            .map(|span| (span, "published only on 127.0.0.1, which no container can reach".to_owned()));
        sink.finding(format!("{} cannot reach `{to}`", names(&from)))
            .label(span, "no shared network and no published port leads there")
            .labels(few(there))
            .labels(few(local))
            .note("every connection times out, because Docker drops packets between bridge networks")
            .help(if gap.targets.iter().any(is_piece) {
                // A `use` has neither `attach` nor `publish`.
                format!(
                    "attach {} to a network, and name it in `network=` of the database's `use`. Between hosts, use the LAN (a network without on=)",
                    names(&from)
                )
            } else {
                ways_out(system, &gap, &from, !loopback.is_empty())
            })
            .help_in_files("add a network of the target to `networks` of the proxy, or publish the port of the target")
            .emit();
    }
}

/// Where the targets are: "on `rabbitmq`".
fn whereabouts(system: &System, segments: Option<&BTreeSet<Id<Segment>>>) -> String {
    let networks: Vec<String> = segments.into_iter().flatten().map(|id| network(system, *id)).collect();
    if networks.is_empty() { "on no network".to_owned() } else { format!("on {}", list(networks)) }
}

fn segments(system: &System, targets: &[&Target]) -> BTreeSet<Id<Segment>> {
    let mut segments = BTreeSet::new();
    for target in targets {
        if let Some((_, segment)) = target.vip {
            segments.insert(segment);
        } else {
            let addresses = &system.units[system.listens[target.listen].unit].addresses;
            segments.extend(addresses.iter().map(|id| system.addresses[*id].segment));
        }
    }
    segments
}

fn network(system: &System, id: Id<Segment>) -> String {
    let segment = &system.segments[id];
    match segment.host() {
        Some(host) => format!("`{}` of host `{}`", segment.name.value, system.hosts[host].name.value),
        None => format!("`{}` between the hosts", segment.name.value),
    }
}

fn ways_out(system: &System, gap: &Gap<'_>, from: &[&str], on_loopback: bool) -> String {
    // A published port would lead to only one member.
    if let Some((_, segment)) = gap.targets.iter().find_map(|target| target.vip) {
        let from: Vec<Id<Unit>> = gap.from.iter().copied().collect();
        return ways_to_vip(system, &from, segment);
    }
    let hosts: BTreeSet<_> = gap.from.iter().map(|id| system.units[*id].host).collect();
    let listens = || gap.targets.iter().map(|target| &system.listens[target.listen]);
    let target_hosts: BTreeSet<_> = listens().map(|listen| system.units[listen.unit].host).collect();
    let one_host = hosts.len() == 1 && hosts == target_hosts;
    // A bridge network ends at its host.
    let declared = |id: &Id<Segment>| !matches!(system.segments[*id].kind, SegmentKind::Default(_));
    let near = |segments: BTreeSet<Id<Segment>>| -> Vec<String> {
        let here = |id: &Id<Segment>| hosts.iter().all(|host| system.segments[*id].host() == Some(*host));
        let near = segments.into_iter().filter(declared).filter(here);
        near.map(|id| format!("`attach \"{}\"`", system.segments[id].name.value)).collect()
    };
    let theirs = near(segments(system, &gap.targets));
    let own = gap.from.iter().flat_map(|id| &system.units[*id].addresses).map(|id| system.addresses[*id].segment);
    let own = if one_host { near(own.collect()) } else { Vec::new() };
    let components: BTreeSet<&str> =
        listens().map(|listen| component(system, listen.unit).name.value.as_str()).collect();
    let components: Vec<&str> = components.into_iter().collect();
    // Ports that are not for clients must not be open on every address.
    let guarded =
        listens().any(|listen| for_operators(system, listen).is_some() || between_brokers(system, listen).is_some());
    let attach = match (theirs.is_empty(), own.is_empty()) {
        (false, _) => format!("attach {} to a network of the target with {}", names(from), list(theirs)),
        (true, false) => format!("attach {} to a network of {} with {}", names(&components), names(from), list(own)),
        (true, true) if one_host => "declare a network on their host, and attach both to it".to_owned(),
        (true, true) => "attach them to the LAN (a network without on=)".to_owned(),
    };
    if guarded && one_host {
        return attach;
    }
    let place = list(target_hosts.iter().map(|id| format!("`{}`", system.hosts[*id].name.value)));
    let address = target_hosts.first().and_then(|id| system.hosts[*id].address.known()).filter(|_| guarded);
    let bind = address.map_or_else(|| "0.0.0.0".to_owned(), ToString::to_string);
    let publish = if on_loopback {
        format!("publish it with bind=\"{bind}\" on {place}")
    } else {
        let ports: BTreeSet<&str> = listens().map(|listen| listen.name.as_str()).collect();
        let ports = list(ports.into_iter().map(|port| format!("`publish \"{port}\" bind=\"{bind}\"`")));
        format!("publish the port on {place} with {ports}")
    };
    if one_host {
        format!("{attach}, or {publish}")
    } else {
        format!("they are on different hosts: {publish}, or {attach}")
    }
}
