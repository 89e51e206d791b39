//! What applies to a component where none of its settings says otherwise.

use super::Program;
use crate::system::Fact;
use crate::values::QueueKind;

/// RabbitMQ's own heartbeat in seconds, since 3.5.5 (rabbitmq.com/docs/heartbeats).
const OWN_HEARTBEAT: i64 = 60;

/// Erlang's own `net_ticktime` in seconds.
const OWN_NET_TICKTIME: u64 = 60;

/// RabbitMQ's own interval of the failure detector in milliseconds (rabbitmq-server, pull request 2450).
const OWN_POLL_INTERVAL: u64 = 5_000;

/// The values of a component's members that no setting names. Each front end writes them: hand-written files get
/// those of the program, a topology what hacc writes into the files. A value of another program is absent.
#[derive(Clone, Debug)]
pub struct Defaults {
    /// The heartbeat in seconds that brokers propose to clients.
    pub heartbeat: Fact<i64>,
    /// Seconds without a message from another broker, plus or minus a quarter, after which it counts as down.
    pub net_ticktime: Fact<u64>,
    /// Milliseconds after which the members of quorum queues ask again whether their leader's broker answers.
    pub poll_interval: Fact<u64>,
    /// The type of a queue whose client names none; absent: RabbitMQ's own.
    pub queue_type: Fact<QueueKind>,
    /// `cluster_partition_handling`; absent: RabbitMQ's own, `ignore`.
    pub partition_handling: Fact<&'static str>,
    /// `quorum_queue.initial_cluster_size`; absent: RabbitMQ's own.
    pub quorum_size: Fact<usize>,
    /// Whether quorum queues grow to that size when brokers join.
    pub reconciles: Fact<bool>,
    /// `cluster_formation.target_cluster_size_hint`; absent: the first broker declares the queues alone.
    pub size_hint: Fact<usize>,
    /// Whether the brokers load all claimed queues when they boot; absent: only those in a file that they load.
    pub loads_definitions: Fact<bool>,
    /// Milliseconds within which a proxy repeats a refused connection at another server; absent: it may not.
    pub redispatch: Fact<u64>,
    /// Milliseconds after which a member starts an election of Raft.
    pub election_timeout: Fact<u64>,
    /// Whether each broker has the membership check, which refuses clients in a minority.
    pub has_membership_check: bool,
    /// Whether hacc adds policies that lift the delivery limit of quorum queues.
    pub lifts_delivery_limit: bool,
    /// Whether a port with host networking listens on all addresses, and not only on those that its clients need.
    pub listens_on_all: bool,
}

impl Defaults {
    /// The key of `poll_interval` in `rabbitmq.conf`.
    pub const POLL_INTERVAL: &str = "raft.adaptive_failure_detector.poll_interval";

    /// hacc's choice for the replicas of a quorum queue: all of a small cluster, five of a large one, never an even number.
    #[must_use]
    pub fn replicas(size: usize) -> usize {
        let most = size.clamp(1, 5);
        if most.is_multiple_of(2) { most - 1 } else { most }
    }
}

impl Program {
    /// Its own defaults.
    #[must_use]
    pub fn defaults(self) -> Defaults {
        let is_broker = self == Self::Rabbitmq;
        Defaults {
            heartbeat: if is_broker { Fact::usual(OWN_HEARTBEAT) } else { Fact::absent() },
            net_ticktime: if is_broker { Fact::usual(OWN_NET_TICKTIME) } else { Fact::absent() },
            poll_interval: if is_broker { Fact::usual(OWN_POLL_INTERVAL) } else { Fact::absent() },
            queue_type: Fact::absent(),
            partition_handling: Fact::absent(),
            quorum_size: Fact::absent(),
            reconciles: Fact::absent(),
            size_hint: Fact::absent(),
            loads_definitions: Fact::absent(),
            redispatch: Fact::absent(),
            election_timeout: self.info().election_timeout.map_or_else(Fact::absent, |(_, own)| Fact::usual(own)),
            has_membership_check: false,
            listens_on_all: true,
            lifts_delivery_limit: false,
        }
    }
}
