//! How many copies RabbitMQ keeps of the messages of a cluster.

use rustc_hash::FxHashMap;

use crate::derive::BrokerConf;
use crate::derive::availability::majority;
use crate::source::Span;
use crate::system::{Component, Id, PolicyClaim, Program, QueueClaim, System};
use crate::values::{PolicyValue, QueueKind};

use super::policies::Policies;

/// How copies stay equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(in crate::prove) enum Kind {
    /// A quorum queue or a stream: a majority of its replicas confirms each message.
    Quorum,
    /// A classic queue with mirrors; whether a new mirror also gets older messages.
    Mirrored(bool),
    /// A classic queue on one broker.
    Single,
}

/// Queues of a cluster that are replicated in one way.
#[derive(Clone, Debug)]
pub(in crate::prove) struct Copies {
    pub kind: Kind,
    /// How many there are.
    pub count: usize,
    /// The queues: "queue `orders`".
    pub what: String,
    /// Whether clients declare them.
    pub by_clients: bool,
    pub at: Span,
}

/// Replicas of a quorum queue by default (`quorum_queue.initial_cluster_size`; releases before 3.9 create up to five).
const REPLICAS: usize = 3;

impl Copies {
    /// How many brokers may be down, whichever they are.
    pub fn tolerates(&self) -> usize {
        match self.kind {
            Kind::Quorum => self.count.saturating_sub(majority(self.count)),
            Kind::Mirrored(_) => self.count.saturating_sub(1),
            Kind::Single => 0,
        }
    }
}

/// The copies in each cluster of brokers; each way of replication is there once.
pub(super) fn copies(system: &System) -> FxHashMap<Id<Component>, Vec<Copies>> {
    let policies = Policies::all(system);
    let confs = BrokerConf::all(system);
    let mut found: FxHashMap<Id<Component>, Vec<Copies>> = FxHashMap::default();
    let mut for_all: FxHashMap<Id<Component>, Vec<Option<&PolicyClaim>>> = FxHashMap::default();
    for vhost in system.vhosts.values() {
        let policy = policies.get(&(vhost.cluster, vhost.name.value.as_str())).and_then(Policies::of_others);
        for_all.entry(vhost.cluster).or_default().push(policy.filter(|policy| mirrors(policy)));
    }
    let add = |all: &mut Vec<Copies>, new: Copies| {
        if !all.iter().any(|old| (old.kind, old.count, old.by_clients) == (new.kind, new.count, new.by_clients)) {
            all.push(new);
        }
    };
    for claim in system.queues.values() {
        let Some(conf) = confs.get(&claim.cluster) else { continue };
        if claim.durable.known() == Some(&false) || claim.auto_delete.known() == Some(&true) {
            continue;
        }
        let policies = policies.get(&(claim.cluster, system.vhost(claim.vhost)));
        add(found.entry(claim.cluster).or_default(), of_queue(claim, conf, policies));
    }
    for (id, component) in system.components.iter().filter(|(_, of)| of.program == Program::Rabbitmq) {
        let size = component.units.len();
        let Some(conf) = confs.get(&id) else { continue };
        let (what, by_clients, at) = ("queues that clients declare".to_owned(), true, component.name.span);
        let default = conf.queue_type();
        // In a vhost without such a policy, clients decide.
        let of_each: Option<Vec<&PolicyClaim>> = for_all.get(&id).and_then(|all| all.iter().copied().collect());
        let fewest = of_each.into_iter().flatten().map(|policy| mirrored(policy, size));
        let new = match fewest.min_by_key(|copies| (copies.count, copies.kind)) {
            _ if default == "quorum" => Copies { kind: Kind::Quorum, count: REPLICAS.min(size), what, by_clients, at },
            Some(copies) => Copies { what, by_clients, ..copies },
            None if size == 1 => Copies { kind: Kind::Single, count: 1, what, by_clients, at },
            // Clients choose the type of each queue, and files may lack policies: an assumption says so.
            None => continue,
        };
        add(found.entry(id).or_default(), new);
    }
    found
}

fn of_queue(claim: &QueueClaim, conf: &BrokerConf<'_>, policies: Option<&Policies<'_>>) -> Copies {
    let size = conf.component.units.len();
    let (what, at) = (format!("queue `{}`", claim.name.value), claim.name.span);
    let default = || conf.queue_type();
    let is_quorum = match claim.kind.known() {
        Some(QueueKind::Quorum | QueueKind::Stream) => true,
        Some(QueueKind::Classic) => false,
        None => default() == "quorum",
    };
    if is_quorum {
        let written = |key: &str| {
            let value = claim.arguments.iter().find(|(known, _)| known.value == key).map(|(_, value)| &value.value);
            value.and_then(PolicyValue::whole).and_then(|count| usize::try_from(count).ok())
        };
        let count = written("x-quorum-initial-group-size").or_else(|| written("x-initial-cluster-size"));
        return Copies {
            kind: Kind::Quorum,
            count: count.unwrap_or(REPLICAS).clamp(1, size.max(1)),
            what,
            by_clients: false,
            at,
        };
    }
    match policies.and_then(|policies| policies.of(&claim.name.value)).filter(|policy| mirrors(policy)) {
        Some(policy) => Copies { what, at, ..mirrored(policy, size) },
        None => Copies { kind: Kind::Single, count: 1, what, by_clients: false, at },
    }
}

fn mirrors(policy: &PolicyClaim) -> bool {
    policy.get("ha-mode").is_some()
}

/// The copies of a queue that `policy` mirrors in a cluster of `size` brokers.
fn mirrored(policy: &PolicyClaim, size: usize) -> Copies {
    let automatic = policy.get("ha-sync-mode").is_some_and(|mode| mode.value.line() == "automatic");
    let count = match (policy.get("ha-mode").map(|mode| mode.value.line()).as_deref(), policy.get("ha-params")) {
        (Some("exactly"), Some(count)) => count.value.whole().and_then(|count| usize::try_from(count).ok()),
        (Some("nodes"), Some(nodes)) => Some(if let PolicyValue::List(nodes) = &nodes.value { nodes.len() } else { 1 }),
        _ => None,
    };
    let count = count.unwrap_or(size).clamp(1, size.max(1));
    let kind = if count > 1 { Kind::Mirrored(automatic) } else { Kind::Single };
    Copies {
        kind,
        count,
        what: String::new(),
        by_clients: false,
        at: policy.place_of("ha-mode").unwrap_or(policy.span),
    }
}
