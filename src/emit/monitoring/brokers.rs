//! The alerts for RabbitMQ's partitions, alarms, queues and links.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;

use crate::derive::monitoring::Queue;
use crate::releases::rabbitmq_has;

use super::group::{Group, one_of, quoted};

impl Group<'_> {
    /// The path of the main metrics, which a line of rabbitmq.conf can change.
    pub(super) fn metrics_path(&self) -> String {
        let written = self.tables.confs.get(&self.id).and_then(|conf| conf.get("prometheus.path"));
        written.map_or_else(|| "/metrics".to_owned(), |path| format!("/{}", path.value.line().trim_matches('/')))
    }

    /// For each broker that has some, the number of its connected peers. Command-line tools have other names.
    pub(super) fn peers(&self) -> String {
        format!("count by (member) (erlang_vm_dist_node_state{{{}, peer=~\"rabbit@.*\"}} == 3)", self.job(self.id))
    }

    pub(super) fn brokers(&mut self) {
        let Some(view) = self.monitored.brokers.get(&self.id) else { return };
        let job = self.job(self.id);
        if self.component.units.len() > 1 {
            let peers = format!("({} or 0 * max by (member) (up{{{job}}} == 1))", self.peers());
            self.alert("BrokerDisconnected", [format!("{peers} < scalar(sum(up{{{job}}})) - 1")]);
        }
        if view.alarms {
            let alarms = [("memory_used", "memory"), ("free_disk_space", "disk")].map(|(metric, resource)| {
                let alarm = format!("max by (member) (rabbitmq_alarms_{metric}_watermark{{{job}}}) == 1");
                format!("label_replace({alarm}, \"resource\", \"{resource}\", \"member\", \".*\")")
            });
            self.alert("PublishersBlocked", alarms);
        }
        if view.shovels > 0 {
            let running = format!("sum(rabbitmq_shovel_dynamic{{{job}, status=\"running\"}})");
            self.alert("ShovelDown", [format!("({running} or 0 * sum(up{{{job}}} == 1)) < {}", view.shovels)]);
        }
        if view.federation {
            let failing = format!("sum(rabbitmq_federation_links{{{job}, status!=\"running\"}}) > 0");
            self.alert("FederationLinkDown", [failing]);
        }
        if !view.queues.is_empty() {
            self.queues(&view.queues);
        }
    }

    fn queues(&mut self, queues: &[Queue]) {
        let mut families = vec!["queue_coarse_metrics", "queue_consumer_count"];
        let version = self.component.release.version.known();
        // Both have one series for each replica.
        let replica = if version.is_some_and(|version| rabbitmq_has("metrics-queue-info", *version)) {
            "rabbitmq_detailed_queue_info"
        } else {
            families.push("ra_metrics");
            "rabbitmq_detailed_raft_term_total"
        };
        let vhosts: BTreeSet<&str> = queues.iter().map(|queue| queue.vhost.as_str()).collect();
        let (main, path) = (self.job(self.id), self.metrics_path() + "/detailed");
        let job = self.scrape("/queues", &path, &json!({"family": families, "vhost": vhosts}));

        // Only the leader reports the length of a queue, so every running broker has to answer.
        let complete = format!("min(up{{{job}}} and on (member) up{{{main}}} == 1) == 1");
        // Other queues stop whenever their broker restarts.
        for (alert, is_replicated) in [("QueueUnavailable", true), ("QueueMissing", false)] {
            let fits = |of: &&Queue| of.is_permanent && is_replicated == (of.kind == "quorum" && of.replicas > 1);
            let absent = queues.iter().filter(fits).map(|queue| {
                let (vhost, name) = (quoted(&queue.vhost), quoted(&queue.name));
                format!("absent(rabbitmq_detailed_queue_messages{{{job}, vhost={vhost}, queue={name}}})")
            });
            let absent = absent.collect::<Vec<_>>().join("\nor ");
            self.alert(alert, (!absent.is_empty()).then(|| format!("({absent})\nand on () {complete}")));
        }

        // A stream keeps the messages that were read.
        let idle = selectors(&job, queues.iter().filter(|queue| queue.kind != "stream")).into_iter().map(|(of, _)| {
            format!(
                "max by (vhost, queue) (rabbitmq_detailed_queue_messages{of}) > 0\n\
                 and max by (vhost, queue) (rabbitmq_detailed_queue_consumers{{{job}}}) == 0"
            )
        });
        self.alert("QueueWithoutConsumers", idle);
        let short = selectors(&job, queues.iter().filter(|queue| queue.replicas > 1)).into_iter();
        let short = short.map(|(of, wanted)| format!("count by (vhost, queue) ({replica}{of}) < {wanted}"));
        self.alert("QueueShortOfReplicas", short);
    }
}

/// A selector for the queues with the same virtual host and number of replicas, each with that number.
fn selectors<'q>(job: &str, queues: impl Iterator<Item = &'q Queue>) -> Vec<(String, usize)> {
    let mut alike: BTreeMap<(&str, usize), Vec<&str>> = BTreeMap::new();
    for queue in queues {
        alike.entry((&queue.vhost, queue.replicas)).or_default().push(&queue.name);
    }
    let selectors = alike.into_iter().map(|((vhost, replicas), names)| {
        (format!("{{{job}, vhost={}, queue=~{}}}", quoted(vhost), one_of(names)), replicas)
    });
    selectors.collect()
}
