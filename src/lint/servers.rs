//! Shared by rules about Consul: which servers were declared together.

use std::collections::BTreeMap;

use crate::source::Span;
use crate::system::{Component, ConsulClaim, Fact, Form, Id};

use super::Context;
use super::members::{How, MemberValue, names, place};

/// Servers of one cluster.
pub(super) struct Cluster<'a> {
    /// Its name.
    pub(super) name: &'a str,
    /// Its servers, for people.
    pub(super) words: String,
    /// Where it is declared.
    pub(super) span: Span,
    /// Its servers, in the order of declaration.
    pub(super) servers: Vec<&'a ConsulClaim>,
    /// Whether clients are among them.
    pub(super) has_clients: bool,
}

/// All clusters, in the order of declaration.
pub(super) fn clusters<'a>(context: &Context<'a>) -> Vec<Cluster<'a>> {
    let mut clusters: BTreeMap<Id<Component>, Vec<&ConsulClaim>> = BTreeMap::new();
    for claim in context.system.consuls.values() {
        clusters.entry(claim.cluster).or_default().push(claim);
    }
    let named = clusters.into_iter().map(|(id, servers)| {
        let system = context.system;
        let name = &system.components[id].name;
        let words = match system.form {
            Form::Topology => format!("the servers of `{}`", name.value),
            Form::Files => {
                let all: Vec<&str> = servers.iter().map(|claim| system.units[claim.unit].name.value.as_str()).collect();
                format!("the Consul servers {}", names(&all))
            }
        };
        Cluster { name: &name.value, words, span: name.span, servers, has_clients: false }
    });
    named.collect()
}

/// The same with the clients that join them, for what all agents need.
pub(super) fn agents<'a>(context: &Context<'a>) -> Vec<Cluster<'a>> {
    let system = context.system;
    let mut clients: BTreeMap<Id<Component>, Vec<&ConsulClaim>> = BTreeMap::new();
    for claim in &system.consul_clients {
        clients.entry(claim.cluster).or_default().push(claim);
    }
    let mut clusters = clusters(context);
    for cluster in &mut clusters {
        let Some(own) = cluster.servers.first().and_then(|first| clients.remove(&first.cluster)) else { continue };
        cluster.servers.extend(own);
        let all: Vec<&str> = cluster.servers.iter().map(|claim| system.units[claim.unit].name.value.as_str()).collect();
        (cluster.words, cluster.has_clients) = (format!("the Consul agents {}", names(&all)), true);
    }
    clusters
}

/// The values of one setting of the servers; those whose value is not known are left out.
pub(super) fn said<'a, V: Clone + 'a>(
    context: &Context<'a>,
    cluster: &Cluster<'a>,
    of: impl Fn(&'a ConsulClaim) -> &'a Fact<V>,
) -> Vec<MemberValue<'a, V>> {
    let servers = cluster.servers.iter().copied();
    servers
        .filter_map(|claim| {
            let unit = &context.system.units[claim.unit].name;
            let fact = of(claim);
            Some(MemberValue {
                value: fact.known()?.clone(),
                name: &unit.value,
                span: place(fact, unit.span),
                how: How::of(fact),
            })
        })
        .collect()
}
