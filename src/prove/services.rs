//! The failover of services and applications: what `failover` declares, who follows it, and what is unknown without it.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::releases::cluster_effect;
use crate::source::Span;
use crate::system::{
    ApplicationClaim, Component, Doubt, Form, ForwardClaim, Gap, Id, Needed, Part, PortProtocol, ProxyClaim, RoleClaim,
    System, Told, Unit,
};

use super::Cause;
use super::search::Search;
use super::stores::Stores;

/// Components of several nodes whose replication is not declared, and clients that may not follow a failover.
pub(super) fn gaps(system: &System, stores: &Stores) -> Vec<Gap> {
    let mut gaps = clients(system);
    gaps.extend(url_options(system));
    gaps.extend(system.applications.values().flat_map(|claim| settings(system, claim)));
    for claim in system.applications.values().filter(|claim| claim.own.failover.is_none()) {
        let (component, own) = (&system.components[claim.application], &claim.own);
        if component.units.len() < 2 || !component.program.is_foreign() {
            continue;
        }
        let (part, name) = (Part::Component(claim.application), &component.name.value);
        let help = if system.form == Form::Topology { "; a `service` can declare it with `failover`" } else { "" };
        let mut add = |at, what: &str, doubt| {
            gaps.push(
                Gap::new(part, at, format!("hacc does not know how the nodes of `{name}` {what}{help}")).about(doubt),
            );
        };
        let store = stores.get(&claim.application);
        if let Some(store) = store {
            add(store.at, "replicate their data", Doubt::Data);
        }
        match (own.needs.filter(|needs| needs.value > 1), own.roles.iter().find(|role| role.checked)) {
            (Some(needs), _) => add(needs.span, "elect a writer", Doubt::Downtime),
            (None, Some(role)) => add(role.port.span, "take over this role", Doubt::Survival),
            // The readers of hand-written files have this gap already.
            _ if store.is_some_and(|of| of.is_database) && system.operations.contains_key(&claim.application) => {
                add(component.name.span, "replace each other", Doubt::Survival);
            }
            _ => {}
        }
    }
    gaps
}

/// Each `setting` that may change the declared failover.
fn settings(system: &System, claim: &ApplicationClaim) -> Vec<Gap> {
    let found = claim.own.settings.iter().filter_map(|(name, value)| {
        let (key, text) = (name.value.to_ascii_lowercase().replace('-', "_"), value.value.to_ascii_lowercase());
        let text = match text.as_str() {
            "true" | "yes" => "on",
            "false" | "no" => "off",
            other => other,
        };
        let protocols = system.operations.get(&claim.application).into_iter().flat_map(|of| of.protocols.values());
        let scope = protocols.map(|of| of.value.word()).find(|scope| cluster_effect(scope, &key, text).is_some());
        let part = Part::Component(claim.application);
        Some(match Doubt::of_setting(scope.unwrap_or_default(), &key, text)? {
            Doubt::Data => {
                let cause = format!("with this `{}`, a crash may lose confirmed writes", name.value);
                Gap::new(part, name.span, cause).about(Doubt::Data)
            }
            doubt => Gap::keyword(part, name.span, &name.value).about(doubt),
        })
    });
    found.collect()
}

/// Each option of a URL that may change what a failover keeps, or whether the client follows it.
fn url_options(system: &System) -> Vec<Gap> {
    let mut gaps = Vec::new();
    for (name, url, _, forward) in system.client_urls() {
        let part = Part::Component(system.units[forward.unit].component);
        for (option, value) in url.options {
            let cause = match Doubt::of_setting("url", &option.to_ascii_lowercase(), &value.to_ascii_lowercase()) {
                Some(Doubt::Data) => (
                    format!("with this `{option}` of `{}`, a failure may lose confirmed writes", name.value),
                    Doubt::Data,
                ),
                Some(doubt) => (format!("hacc does not know the option `{option}` of `{}`", name.value), doubt),
                None => continue,
            };
            gaps.push(Gap::new(part, name.span, cause.0).about(cause.1));
        }
    }
    gaps
}

/// A failover helps only clients that reach whichever node takes over.
fn clients(system: &System) -> Vec<Gap> {
    if system.operations.is_empty() {
        return Vec::new();
    }
    let proxies: FxHashMap<Id<ForwardClaim>, &ProxyClaim> =
        system.proxies.values().map(|of| (of.forward, of)).collect();
    let roles = system.applications.values().flat_map(|claim| {
        claim.own.roles.iter().map(move |role| ((claim.application, role.port.value.as_str()), role))
    });
    let roles: FxHashMap<(Id<Component>, &str), &RoleClaim> = roles.collect();
    let told: FxHashSet<(Id<Unit>, Id<Component>)> = through_sentinels(system).into_iter().collect();
    let watched = watched(system);
    let choosing: FxHashSet<Id<Component>> =
        system.applications.values().filter(|of| chooses_primary(of)).map(|of| of.application).collect();
    // An option in a URL applies only to the servers that the same URL lists.
    let lists_all = |form: &str| form.contains(Told::ADDRESSES) && asks_for_primary(form.chars());
    let forms = system.applications.values().flat_map(|of| &of.own.told).map(|(_, told)| told);
    let choosing_urls: FxHashSet<Span> = forms
        .filter(|told| matches!(&told.value, Told::To { form, .. } if lists_all(form)))
        .map(|of| of.span)
        .collect();
    let gap = |(id, forward): (Id<ForwardClaim>, &ForwardClaim)| {
        let port = &system.listens[forward.targets.first()?.listen];
        let service = system.units[port.unit].component;
        let has_primary = system.operations.get(&service)?.has_primary;
        if forward.needed != Needed::Always || system.components[service].units.len() < 2 {
            return None;
        }
        let part = forward.listen.map_or(Part::Unit(forward.unit), Part::Port);
        let protocol = system.declared_protocol(port).map(|of| of.value);
        let (proxy, role) = (proxies.get(&id), roles.get(&(service, port.name.as_str())).filter(|role| role.checked));
        // With `single`, every healthy node passes the check.
        let follows = match (role.map(|role| has_primary || !role.single), proxy) {
            _ if protocol == Some(PortProtocol::Sentinel) => proxy.is_none() && watched.contains_key(&service),
            (Some(true), Some(proxy)) => {
                if let Some(unused) = proxy.servers.iter().find(|server| !server.is_used()) {
                    let cause = "this server gets no connections, even when no other one passes the check of the role";
                    return Some(Gap::new(part, unused.span, cause));
                }
                forward.elsewhere.is_empty()
            }
            (Some(true), None) if protocol == Some(PortProtocol::Postgresql) => {
                choosing.contains(&system.units[forward.unit].component) || choosing_urls.contains(&forward.to.span)
            }
            (Some(true), None) => told.contains(&(forward.unit, service)),
            // Drivers of MongoDB find the primary themselves, but not through a proxy.
            (None, Some(_)) => !has_primary || protocol.is_some_and(PortProtocol::is_http),
            _ => true,
        };
        let name = &system.components[service].name.value;
        let cause = || format!("hacc does not know whether this follows a failover of `{name}`");
        (!follows).then(|| Gap::new(part, forward.to.span, cause()))
    };
    system.forwards.iter().filter_map(gap).collect()
}

/// Whether a variable makes the driver of PostgreSQL try all servers until it finds the primary.
fn chooses_primary(claim: &ApplicationClaim) -> bool {
    let mut texts = claim.env.iter().filter_map(|(name, value)| Some(name.value.chars().chain(value.known()?.chars())));
    texts.any(asks_for_primary)
}

/// Whether a text has such an option.
///
/// The options of libpq (`libpq.sgml`), Npgsql (`NpgsqlConnectionStringBuilder.cs`, 2026-08-18) and JDBC (`HostRequirement.java`,
/// 2026-07-16). Their values with `prefer` also accept a replica.
fn asks_for_primary(text: impl Iterator<Item = char>) -> bool {
    const OPTIONS: [&str; 6] = [
        "targetsessionattrsreadwrite",
        "targetsessionattrsprimary",
        "targetsessionattributesreadwrite",
        "targetsessionattributesprimary",
        "targetservertypeprimary",
        "targetservertypemaster",
    ];
    let letters: String = text.filter(char::is_ascii_alphabetic).map(|c| c.to_ascii_lowercase()).collect();
    OPTIONS.iter().any(|option| letters.contains(option))
}

/// The component at the end of a forward to Sentinels.
fn sentinels(system: &System, forward: &ForwardClaim) -> Option<Id<Component>> {
    let port = &system.listens[forward.targets.first()?.listen];
    (system.declared_protocol(port)?.value == PortProtocol::Sentinel).then(|| system.units[port.unit].component)
}

/// For Sentinels, the only service whose failover they decide, if it survives whatever they survive: it can spare
/// as many nodes as they can, and also those of its nodes that have no Sentinel on their host.
fn watched(system: &System) -> FxHashMap<Id<Component>, Id<Component>> {
    let mut all: FxHashMap<Id<Component>, FxHashSet<Id<Component>>> = FxHashMap::default();
    for forward in system.forwards.values().filter(|of| of.needed == Needed::Failover) {
        if let Some(id) = sentinels(system, forward) {
            all.entry(id).or_default().insert(system.units[forward.unit].component);
        }
    }
    let own: FxHashMap<_, _> = system.applications.values().map(|of| (of.application, &of.own)).collect();
    let hosts = |id: Id<Component>| {
        let mut hosts = FxHashMap::<_, usize>::default();
        for unit in &system.components[id].units {
            *hosts.entry(system.units[*unit].host).or_default() += 1;
        }
        hosts
    };
    let alike = |(id, servers): (Id<Component>, FxHashSet<Id<Component>>)| {
        let server = servers.iter().next().copied().filter(|_| servers.len() == 1)?;
        let (theirs, its) = (own.get(&id)?, own.get(&server)?);
        let (beside, spare) = (hosts(id), system.components[id].units.len().saturating_sub(theirs.needed()));
        let paired: usize = hosts(server).iter().filter_map(|(host, count)| Some(beside.get(host)?.min(count))).sum();
        (its.failover.is_some() && paired >= its.needed().saturating_add(spare)).then_some((id, server))
    };
    all.into_iter().filter_map(alike).collect()
}

/// Clients that ask Sentinels for the primary, each with the service that has it.
pub(super) fn through_sentinels(system: &System) -> Vec<(Id<Unit>, Id<Component>)> {
    let watched = std::cell::LazyCell::new(|| watched(system));
    let clients = system.forwards.values().filter(|of| of.needed == Needed::Always && of.listen.is_none());
    let found = clients.filter_map(|forward| {
        let id = sentinels(system, forward).filter(|id| *id != system.units[forward.unit].component)?;
        Some((forward.unit, *watched.get(&id)?))
    });
    found.collect()
}

/// The values that a text gives `synchronous_node_count`.
fn standby_counts(text: &str) -> impl Iterator<Item = usize> {
    text.split("synchronous_node_count").skip(1).filter_map(|rest| {
        let mut numbers = rest.trim_start_matches([' ', '"', '\'', ':', '=']).split(|c: char| !c.is_ascii_digit());
        numbers.next()?.parse().ok()
    })
}

/// The services that are Patroni, each with the number of its synchronous replicas: one by default, whatever `needs=` says.
pub(super) fn standbys(system: &System) -> impl Iterator<Item = (Id<Component>, usize)> {
    system.applications.values().filter_map(move |claim| {
        let mut protocols = system.operations.get(&claim.application).into_iter().flat_map(|of| of.protocols.values());
        let texts = claim.env.iter().filter_map(|(_, value)| value.known().map(String::as_str));
        let count = texts.flat_map(standby_counts).min().unwrap_or(1).max(1);
        let is_patroni = claim.own.failover.is_some_and(|of| of.value.is_synchronous)
            && protocols.any(|of| of.value == PortProtocol::Patroni);
        is_patroni.then_some((claim.application, count))
    })
}

/// A number of failures at once, and why one more may stop a service behind an entry, although enough of its nodes are left.
pub(super) fn without_standby(search: &Search<'_, '_>) -> Option<(usize, Cause)> {
    let found = search.touched.ends.iter().filter_map(|id| {
        let count = *search.times.standbys.get(id)?;
        let replicas =
            if count == 1 { "only synchronous replica".to_owned() } else { format!("{count} synchronous replicas") };
        let (own, component) = (search.times.services.get(id)?, &search.system().components[*id]);
        let text = format!(
            "Patroni promotes no node of `{}` if the primary and its {replicas} fail together",
            component.name.value
        );
        let at = own.failover?.span;
        (component.units.len() > own.needed().saturating_add(count))
            .then(|| (count, Cause::gap(text, at, Doubt::Survival)))
    });
    found.min_by_key(|(count, _)| *count)
}
