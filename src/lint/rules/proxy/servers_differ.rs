use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::balancers::{Balancer, Forwarded, teams};
use crate::lint::members::VipWords;
use crate::lint::proxies::is_amqp;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Component, Effect, ForwardClaim, Id, System, Unit};
use crate::values::NodeKind;

/// Balancers that share a VIP forward the same port to different servers or in different ways, or all lack a broker.
pub const RULE: Rule = Rule {
    name: "servers-differ",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/servers-differ.md"),
    check: Check::Files(check),
};

/// A balancer, and what it does with a port.
type Side<'t, 'a> = (&'t Balancer<'a>, &'t Forwarded);

fn check(context: &Context<'_>, sink: &mut Sink) {
    forgotten(context.system, sink);
    left_out(context.system, sink);
    replicas(context.system, sink);
    for team in teams(context) {
        let Some((first, others)) = team.balancers.split_first() else { continue };
        for (port, here) in &first.forwards {
            for other in others {
                let Some(there) = other.forwards.get(port) else { continue };
                if settings(*port, team.vip, (first, here), (other, there), sink) {
                    break;
                }
                let Some((missing, has, lacks)) = difference((first, here), (other, there)) else { continue };
                let (at, server) = missing;
                sink.finding(format!(
                    "port {port} of {} has other servers on `{}` than on `{}`",
                    team.vip, first.name, other.name
                ))
                .confidence(Confidence::Likely)
                .label(*at, format!("`{}` forwards to {server}", has.name))
                .label(lacks.1.place, format!("`{}` does not", lacks.0.name))
                .note(format!(
                    "after {} has moved, clients reach other servers than before: one of them may be gone, or idle",
                    team.vip
                ))
                .help_in_files("write the same servers in the files of all balancers of the VIP")
                .emit();
                break;
            }
        }
    }
}

/// A server that only one of them has, the balancer that has it, and the one that lacks it. `None`: they have the same servers, or so
/// different ones that each is meant to serve its own.
fn difference<'t, 'a>(
    one: Side<'t, 'a>,
    other: Side<'t, 'a>,
) -> Option<((&'t Span, &'t str), &'t Balancer<'a>, Side<'t, 'a>)> {
    let (here, there) = (one.1.servers.as_ref()?, other.1.servers.as_ref()?);
    let host = |server: &'t String| server.rsplit_once(':').map(|(host, _)| host);
    let has_same_hosts = here.len() > 1 && here.keys().map(host).eq(there.keys().map(host));
    if !has_same_hosts && !here.keys().any(|server| there.contains_key(server)) {
        return None;
    }
    let only = |here: Side<'t, 'a>, there: Side<'t, 'a>| {
        let (own, others) = (here.1.servers.as_ref()?, there.1.servers.as_ref()?);
        let (server, at) = own.iter().find(|(server, _)| !others.contains_key(*server))?;
        Some(((at, server.as_str()), here.0, there))
    };
    only(one, other).or_else(|| only(other, one))
}

/// Reports that two balancers talk to the same servers in different ways.
fn settings(port: i64, vip: VipWords<'_>, one: Side<'_, '_>, other: Side<'_, '_>, sink: &mut Sink) -> bool {
    let (Some(here), Some(there)) = (&one.1.servers, &other.1.servers) else { return false };
    let differs = one.1.settings.iter().zip(&other.1.settings).find(|(own, others)| own.0 != others.0);
    let Some((own, others)) = differs.filter(|_| here.keys().eq(there.keys())) else { return false };
    let (name, other_name) = (one.0.name, other.0.name);
    sink.finding(format!(
        "`{name}` and `{other_name}` connect to the servers of port {port} of {vip} in different ways"
    ))
    .confidence(Confidence::Likely)
    .label(own.1, format!("`{name}` {}", own.0))
    .label(others.1, format!("`{other_name}` {}", others.0))
    .note(format!("a server expects one of the two: its connections fail while the other balancer holds {vip}"))
    .help_in_files("write the same options for the servers in the files of all balancers of the VIP")
    .emit();
    true
}

/// Brokers to which no balancer forwards, although one has several others of their cluster.
fn forgotten(system: &System, sink: &mut Sink) {
    let units = |forward: &ForwardClaim| -> Vec<Id<Unit>> {
        let listens = forward.targets.iter().map(|target| &system.listens[target.listen]);
        listens.filter(|listen| is_amqp(listen)).map(|listen| listen.unit).collect()
    };
    let served: FxHashSet<Id<Unit>> = system.forwards.values().flat_map(units).collect();
    let mut clusters: FxHashMap<Id<Unit>, Id<Component>> = FxHashMap::default();
    let mut idle: FxHashMap<Id<Component>, Id<Unit>> = FxHashMap::default();
    for claim in system.brokers.values() {
        // Beside RAM nodes, a disc node is often kept free of clients.
        if claim.kind.known() != Some(&NodeKind::Ram) {
            clusters.insert(claim.unit, claim.cluster);
        }
        if !served.contains(&claim.unit) {
            idle.entry(claim.cluster).or_insert(claim.unit);
        }
    }
    for proxy in system.proxies.values() {
        let own = units(&system.forwards[proxy.forward]);
        let Some(cluster) = own.first().and_then(|unit| clusters.get(unit)) else { continue };
        // A server that is not known may be the broker.
        let is_whole = own.len() == proxy.servers.len() && own.iter().all(|unit| clusters.get(unit) == Some(cluster));
        if !is_whole || own.len() < 2 {
            continue;
        }
        let Some(broker) = idle.remove(cluster).map(|unit| &system.units[unit].name) else { continue };
        let listen = &system.listens[proxy.listen].name;
        sink.finding(format!("`{listen}` forwards to brokers of a cluster, but not to `{}`", broker.value))
            .confidence(Confidence::Likely)
            .label(proxy.span, format!("has {} of its brokers", own.len()))
            .label(broker.span, "no balancer forwards to this one")
            .note("this broker gets no clients, also while others are down")
            .help_in_files(format!("add a server for `{}`", broker.value))
            .emit();
    }
}

/// The same for other containers.
fn left_out(system: &System, sink: &mut Sink) {
    for line in system.lines.values() {
        let Effect::ServerLeftOut(unit) = line.effect else { continue };
        let (proxy, name) = (&system.units[line.unit].name.value, &system.units[unit].name);
        sink.finding(format!("`{proxy}` forwards to containers like `{}`, but not to this one", name.value))
            .confidence(Confidence::Likely)
            .label(line.at, "the last of its servers")
            .label(name.span, "nothing connects to this one")
            .note("this container gets no clients, also while others are down")
            .help_in_files(format!("add a server for `{}`", name.value))
            .emit();
    }
}

/// The same for the containers of one service.
fn replicas(system: &System, sink: &mut Sink) {
    for line in system.lines.values() {
        let Effect::OneOfReplicas(count) = line.effect else { continue };
        sink.finding(format!("HAProxy forwards to only one of the {count} containers of a service"))
            .confidence(Confidence::Likely)
            .label(line.at, "one `server` has one address")
            .labels(line.others.iter().map(|at| (*at, format!("{count} containers"))))
            .note("the other containers get no clients: HAProxy uses one of the addresses that the name has")
            .help_in_files(format!(
                "write `server-template NAME {count} HOST:PORT check resolvers docker`, and define these `resolvers`"
            ))
            .emit();
    }
}
