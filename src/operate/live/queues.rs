//! Counts the replicas of queues. Each broker reports only whether its own replica is online.

use std::collections::BTreeMap;

use serde::Deserialize;

use super::rabbitmq::broker;
use super::{Live, ProblemKind};

/// A durable queue, as one broker sees it.
#[derive(Deserialize)]
pub(super) struct Queue {
    /// Its name and vhost, for messages.
    pub title: String,
    /// Whether it needs a majority of its replicas. A classic queue needs one.
    majority: bool,
    /// The nodes with a replica, without unsynchronised mirrors.
    nodes: Vec<String>,
    /// The least number of replicas that it should have.
    wanted: usize,
    /// Whether this broker's replica works.
    online: bool,
    /// The vhost and name of a quorum queue.
    quorum: Option<(String, String)>,
}

/// `views` has the queues of each healthy broker, by title. Replicas on `silent` brokers may be online.
pub(super) fn read(cluster: &str, views: &BTreeMap<&str, BTreeMap<String, Queue>>, silent: &[&str], live: &mut Live) {
    let mut groups: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    for (title, queue) in views.values().take(1).flatten() {
        // A client has declared or deleted it between two answers.
        if views.values().any(|view| !view.contains_key(title)) {
            continue;
        }
        let mut nodes: Vec<_> = queue.nodes.iter().map(|node| broker(node)).collect();
        nodes.sort_unstable();
        let is_online = |node: &&str| views.get(node).and_then(|view| view.get(title)).is_some_and(|of| of.online);
        let (online, offline): (Vec<_>, Vec<_>) = nodes.iter().copied().partition(is_online);
        let unknown = offline.iter().filter(|node| silent.contains(node)).count();
        let needed = if queue.majority { nodes.len() / 2 + 1 } else { 1 };
        let wanted = queue.wanted.max(nodes.len());
        if let Some(name) = queue.quorum.as_ref().filter(|_| offline.is_empty()) {
            for free in views.keys().filter(|node| !nodes.contains(node)).take(wanted - nodes.len()) {
                live.missing_replicas.entry((*free).to_owned()).or_default().insert(name.clone());
            }
        }
        let unknowns = if unknown == 0 { String::new() } else { format!(", {unknown} unknown") };
        let count = format!("{} of {wanted} replicas online{unknowns}", online.len());
        // With a replica to spare, the states of the failed brokers say enough.
        let is_explained = if queue.majority {
            nodes.len() == wanted && offline.iter().all(|node| !views.contains_key(node))
        } else {
            online.len() == views.len()
        };
        if online.len() == needed && needed >= wanted {
            live.indispensable.extend(online.iter().map(|node| (*node).to_owned()));
        }
        let group = match online.len() {
            n if n >= wanted || (n > needed && is_explained) => continue,
            n if n > needed => (ProblemKind::Replicas, Vec::new(), count),
            n if n == needed => {
                let message = format!("{count}; `{}` must not stop", online.join("`, `"));
                (ProblemKind::Replicas, online, message)
            }
            n if n + unknown >= needed => (ProblemKind::Replicas, online, format!("may be unavailable, {count}")),
            _ => {
                let message = format!("unavailable, {count}; down on `{}`", offline.join("`, `"));
                (ProblemKind::Unavailable, offline, message)
            }
        };
        groups.entry(group).or_default().push(title);
    }
    for ((kind, members, what), titles) in groups {
        let more = if titles.len() > 1 { format!(" and {} more", titles.len() - 1) } else { String::new() };
        let members = members.into_iter().map(str::to_owned).collect();
        live.report(kind, cluster, members, format!("{}{more}: {what}", titles[0]));
    }
}
