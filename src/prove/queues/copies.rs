//! How many copies RabbitMQ keeps of the messages of one queue.

use rustc_hash::FxHashSet;

use crate::derive::BrokerConf;
use crate::derive::availability::majority;
use crate::releases::{Kinds, rabbitmq_has};
use crate::source::{Span, Spanned};
use crate::system::{PolicyClaim, QueueClaim};
use crate::values::PolicyValue;

pub(super) const INITIAL_SIZE: &str = "quorum_queue.initial_cluster_size";
pub(super) const RECONCILES: &str = "quorum_queue.continuous_membership_reconciliation.enabled";
pub(super) const TARGET_SIZE: &str = "quorum_queue.continuous_membership_reconciliation.target_group_size";
pub(super) const SIZE_HINT: &str = "cluster_formation.target_cluster_size_hint";

/// Replicas of a quorum queue by default (releases before 3.9 create up to five).
const REPLICAS: usize = 3;

/// How copies stay equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// A classic queue on one broker.
    Single,
    /// A quorum queue or a stream: a majority of its replicas confirms each message.
    Quorum,
    /// A classic queue with mirrors.
    Mirrored(Mirror),
}

/// What a mirror does that lacks older messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Mirror {
    Synchronises,
    /// It becomes the leader without them.
    Promoted,
    /// It waits for the old leader.
    Waits,
}

/// The copies of a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Copies {
    pub count: usize,
    pub kind: Kind,
    /// How to get more.
    pub help: &'static str,
}

impl Copies {
    /// How many brokers may lose their disks, whichever they are.
    pub fn spare(&self) -> usize {
        self.count.saturating_sub(if self.kind == Kind::Quorum { majority(self.count) } else { 1 })
    }

    /// How many brokers may be down, whichever they are.
    pub fn tolerates(&self) -> usize {
        if self.kind == Kind::Mirrored(Mirror::Waits) { 1 } else { self.spare() }
    }
}

/// A queue with its type and policy.
#[derive(Clone, Copy)]
pub(super) struct Queue<'a> {
    /// `None`: a client declares it.
    pub claim: Option<&'a QueueClaim>,
    pub kind: Kinds,
    pub policy: Option<&'a PolicyClaim>,
}

impl<'a> Queue<'a> {
    fn argument(&self, key: &str) -> Option<&'a Spanned<PolicyValue>> {
        let mut arguments = self.claim?.arguments.iter();
        arguments.find(|(name, _)| name.value.strip_prefix("x-") == Some(key)).map(|(_, value)| value)
    }

    pub fn key(&self, key: &str) -> Option<&'a Spanned<PolicyValue>> {
        self.policy?.get(key)
    }

    /// Where it is set to drop a message after some deliveries. `by_default`: the place of a release that does that unasked.
    pub fn drops_redelivered(&self, by_default: Option<Span>) -> Option<Span> {
        if self.kind != Kinds::QUORUM
            || self.argument("dead-letter-exchange").or(self.key("dead-letter-exchange")).is_some()
        {
            return None;
        }
        let mut limits = [self.argument("delivery-limit"), self.key("delivery-limit")].into_iter().flatten().peekable();
        let is_limit = |of: &&Spanned<PolicyValue>| {
            of.value.whole().is_some_and(|limit| (0..i64::from(i32::MAX)).contains(&limit))
        };
        if limits.peek().is_none() { by_default } else { limits.find(is_limit).map(|limit| limit.span) }
    }

    /// Where it gets a limit of length at which it drops its oldest messages, as it does unless `overflow` says otherwise.
    pub fn drops_oldest(&self) -> Option<Span> {
        let get = |key| self.argument(key).or_else(|| self.key(key));
        let drops = self.kind != Kinds::STREAMS && get("overflow").is_none() && get("dead-letter-exchange").is_none();
        get("max-length").or_else(|| get("max-length-bytes")).filter(|_| drops).map(|limit| limit.span)
    }

    /// Where it is set to dead-letter messages without confirms (`dead_letter_handler` in `rabbit_quorum_queue.erl`).
    pub fn dead_letters_at_most_once(&self) -> Option<Span> {
        let get = |key| self.argument(key).or_else(|| self.key(key));
        let is_confirmed = self.kind == Kinds::QUORUM
            && is(get("dead-letter-strategy"), "at-least-once")
            && is(self.key("overflow").or_else(|| self.argument("overflow")), "reject-publish");
        get("dead-letter-exchange").filter(|_| !is_confirmed && self.kind != Kinds::STREAMS).map(|to| to.span)
    }
}

pub(super) fn is(value: Option<&Spanned<PolicyValue>>, word: &str) -> bool {
    value.is_some_and(|value| value.value.line() == word)
}

fn number(value: Option<&Spanned<PolicyValue>>) -> Option<usize> {
    usize::try_from(value?.value.whole()?).ok()
}

/// What decides the copies of all queues of a cluster.
pub(super) struct Replication<'a> {
    pub size: usize,
    pub can_mirror: bool,
    /// The names of the nodes, if all are known.
    nodes: Option<FxHashSet<&'a str>>,
    /// The replicas of a new quorum queue, if a setting has them.
    initial: Option<usize>,
    /// The number of replicas to which quorum queues grow, if they do.
    target: Option<usize>,
    /// How many brokers have joined when the queues of the definitions are declared.
    at_boot: usize,
}

impl<'a> Replication<'a> {
    pub fn of(conf: &BrokerConf<'a>, nodes: Option<FxHashSet<&'a str>>) -> Self {
        let (size, usual) = (conf.component.units.len().max(1), &conf.component.defaults);
        let has = |feature| conf.version().is_none_or(|version| rabbitmq_has(feature, version));
        let chosen = number(conf.get(INITIAL_SIZE)).or(usual.quorum_size.known().copied());
        let by_default = usual.reconciles.known() == Some(&true);
        let reconciles = conf.get(RECONCILES).map_or(by_default, |on| on.value.on() == Some(true));
        let target = number(conf.get(TARGET_SIZE)).or(chosen.filter(|_| by_default));
        Self {
            size,
            can_mirror: has("mirrored-queues"),
            nodes,
            initial: chosen.filter(|_| has("quorum-initial-cluster-size")),
            target: reconciles.then_some(target.unwrap_or_default()),
            at_boot: number(conf.get(SIZE_HINT))
                .or(usual.size_hint.known().copied())
                .filter(|_| has("definitions-wait-for-members"))
                .unwrap_or(1),
        }
    }

    /// `is_loaded`: brokers declare the queue when they boot.
    pub fn copies(&self, queue: Queue<'_>, is_loaded: bool) -> Copies {
        if queue.kind == Kinds::CLASSIC {
            return self.mirrors(queue);
        }
        let (wanted, grown, help) = if queue.kind == Kinds::STREAMS {
            let written = queue.key("initial-cluster-size").or_else(|| queue.argument("initial-cluster-size"));
            (number(written).unwrap_or(self.size), 0, "raise `initial-cluster-size` of the stream")
        } else {
            let grown = self.target.map_or(0, |all| all.max(number(queue.key("target-group-size")).unwrap_or(0)));
            // A queue that is declared with fewer replicas is in use before it grows.
            let written = number(queue.argument("quorum-initial-group-size")).or(self.initial);
            let help = "raise `x-quorum-initial-group-size` of the queue, or `quorum_queue.initial_cluster_size`";
            (written.unwrap_or(REPLICAS.max(grown)), grown, help)
        };
        let (count, help) = match (wanted.min(self.size), self.at_boot.max(grown)) {
            (wanted, early) if is_loaded && early < wanted => (
                early,
                "declare the queues after all brokers have joined: set `cluster_formation.target_cluster_size_hint` \
                 to their number (RabbitMQ 3.9.13 or newer)",
            ),
            (wanted, _) if wanted == self.size || self.size < REPLICAS => {
                (wanted, "add brokers: three replicas tolerate one failure, and five tolerate two")
            }
            (wanted, _) => (wanted, help),
        };
        Copies { count: count.max(1), kind: Kind::Quorum, help }
    }

    fn mirrors(&self, queue: Queue<'_>) -> Copies {
        let single = |help| Copies { count: 1, kind: Kind::Single, help };
        let Some(mode) = queue.key("ha-mode") else { return single("use durable quorum queues") };
        if !self.can_mirror {
            return single("use quorum queues: RabbitMQ 4.0 and newer do not mirror queues");
        }
        let count = match (mode.value.line().as_str(), queue.key("ha-params")) {
            ("exactly", count) => number(count).unwrap_or(self.size).min(self.size),
            ("nodes", Some(nodes)) => {
                let exists = |name: &&str| self.nodes.as_ref().is_none_or(|nodes| nodes.contains(name));
                nodes.value.line().split(',').filter(exists).collect::<FxHashSet<_>>().len().min(self.size)
            }
            _ => self.size,
        };
        let help = "mirror to more brokers, with `ha-sync-mode` `automatic`, or use quorum queues";
        let mirror = if is(queue.key("ha-sync-mode"), "automatic") {
            Mirror::Synchronises
        } else if is(queue.key("ha-promote-on-failure"), "when-synced") {
            Mirror::Waits
        } else {
            Mirror::Promoted
        };
        if count > 1 { Copies { count, kind: Kind::Mirrored(mirror), help } } else { single(help) }
    }
}
