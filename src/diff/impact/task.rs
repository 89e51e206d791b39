//! Steps as data: which services stop, start, leave their cluster or read their files again, and where.
//!
//! Other modules read these data; [`words`](super::words) turns them into sentences and commands at the end.

use std::collections::BTreeSet;
use std::net::IpAddr;

use crate::values::{Distribution, Version};

use super::definitions::Resource;
use super::volumes::Storage;

/// One step: what is done on one host before the next wait.
#[derive(Clone, Debug)]
pub(super) struct Task<'a> {
    pub(super) host: &'a str,
    /// The services that it changes.
    pub(super) services: Vec<&'a str>,
    /// Its purposes, in order.
    pub(super) aims: Vec<Aim<'a>>,
    /// What is done, in order.
    pub(super) acts: Vec<Act<'a>>,
    /// Services of the new side, on any host, that have to be healthy before the next step.
    pub(super) healthy: Vec<&'a str>,
}

/// A [step that destroys data](super::Destructive).
pub(super) struct DestructiveTask<'a> {
    pub(super) id: String,
    pub(super) destroys: &'static str,
    pub(super) task: Task<'a>,
}

/// What a step is for.
#[derive(Clone, Debug)]
pub(super) enum Aim<'a> {
    /// Services are removed.
    TakeAway(Vec<&'a str>),
    /// Networks are removed.
    RemoveNetworks(BTreeSet<&'a str>),
    /// Networks are recreated, with all containers on them.
    RemakeNetworks(BTreeSet<&'a str>),
    /// All containers and networks of a host get other names.
    RemakeHost,
    /// Services start.
    Start {
        services: Vec<&'a str>,
        /// Without their old data.
        empty: bool,
        /// The services that they replace.
        instead: Vec<&'a str>,
    },
    /// Services stop, and start again later.
    Stop(Vec<&'a str>),
    /// Services stop, so that only `holder` has the VIP meanwhile.
    StopBeside { services: Vec<&'a str>, holder: &'a str },
    /// Services stop, and their machine gets another address.
    Readdress { services: Vec<&'a str>, address: IpAddr },
    /// A person upgrades the distribution of a machine.
    UpgradeMachine { from: Distribution, to: Distribution },
    /// A person sets a machine up again, with a distribution to which no upgrade leads.
    Reinstall { to: Distribution },
    /// The services of an upgraded machine have to run again.
    CheckMachine,
    /// A program reads its files again.
    Reload(&'a str),
    /// Nodes run their `before-change`.
    Prepare(Vec<&'a str>),
    /// Nodes run their `after-change`.
    Complete(Vec<&'a str>),
    /// A person runs that hook, because it contains a password.
    RunHookManually,
    /// A program restarts.
    Restart { service: &'a str, unregistered: bool },
    /// A container is recreated. `series`: with this release of a newer series, which reads the old one's data.
    Recreate { service: &'a str, unregistered: bool, series: Option<Version> },
    /// The remaining brokers forget a removed one.
    Forget { cluster: &'a str, broker: &'a str },
    /// Quorum queues that lost a replica get another one.
    Refill { cluster: &'a str },
    /// A new broker gets its replicas.
    Replicate { broker: &'a str, streams: bool },
    /// Running Consul servers install another gossip key.
    TellGossipKey,
    /// Brokers enable the feature flags of `of`, which they run, before the first of them runs `next`.
    EnableFlagsFor { of: Version, next: Version },
    /// Brokers enable the feature flags of the release that all of them run now.
    EnableFlags { of: Version },
    /// Queues are deleted with which a release does not start.
    DeleteTransientQueues { next: Version },
    /// Things are deleted in a cluster of brokers; they are sorted.
    Delete { cluster: &'a str, resources: Vec<Resource<'a>> },
    /// Brokers declare what they lack of their definitions.
    Import,
    /// A node that will join a cluster has no old data.
    CheckStorage(&'a str),
    /// The data of a removed node are deleted.
    DeleteStorage(Storage<'a>),
    /// The user's own files are copied into the folders of services.
    Put { files: Vec<String>, into: Vec<&'a str> },
}

/// What is done.
#[derive(Clone, Debug)]
pub(super) enum Act<'a> {
    /// Containers of the old side stop.
    Stop(Vec<&'a str>),
    /// Containers of the old side that have stopped are removed; their volumes stay.
    Remove(Vec<&'a str>),
    /// Docker no longer starts this container of the old side once it has stopped.
    StayStopped(&'a str),
    /// Networks of the old side are removed.
    RemoveNetworks(BTreeSet<&'a str>),
    /// Services of the new side stop where they are.
    Pause(Vec<&'a str>),
    /// Services of the new side start with the files that they have, unless they run.
    Resume(Vec<&'a str>),
    /// Services of the new side start with their new files.
    Start {
        services: Vec<&'a str>,
        /// Whether their image is built again.
        build: bool,
        /// Whether containers are replaced although their part of the file did not change.
        recreate: bool,
    },
    /// A command for the program of a running container.
    Ask(Container<'a>, Request<'a>),
    /// A broker deletes things of one kind, for the whole cluster.
    Delete(Container<'a>, Vec<Resource<'a>>),
    /// A broker imports the definitions that it already has.
    Import(Container<'a>),
    /// Storage must be absent or in use.
    CheckStorage(Storage<'a>),
    /// Storage is deleted.
    DeleteStorage(Storage<'a>),
    /// Files of the user have to be in the folders of these services.
    Find(Vec<(&'a str, String)>),
}

/// The container of a service, by the name that one of the sides gives it.
#[derive(Clone, Copy, Debug)]
pub(super) enum Container<'a> {
    Old(&'a str),
    New(&'a str),
}

/// A command for a running program.
#[derive(Clone, Copy, Debug)]
pub(super) enum Request<'a> {
    /// Read its configuration again.
    Reload(Reader),
    /// Replace the copy of the definitions that the broker imports when it boots or resumes.
    CopyDefinitions,
    /// Copy certificates and keys to where the broker reads them.
    CopyCertificates,
    /// Read certificates and keys again.
    ForgetCertificates,
    /// Wait until no quorum queue needs this broker.
    AwaitQuorum,
    /// Wait until no mirrored queue needs this broker.
    AwaitMirrors,
    /// Fail if this broker has the only copy of messages in a durable queue.
    CheckOnlyCopies,
    /// Remove all replicas of quorum queues from a broker.
    DropReplicas(&'a str),
    /// Remove all replicas of streams from a broker.
    DropStreams(&'a str),
    /// Add a replica of every quorum queue on a broker.
    AddReplicas(&'a str),
    /// Add a replica on a broker to every quorum queue with an even number of them.
    AddLostReplicas(&'a str),
    /// Add a replica of every stream on a broker of this release.
    AddStreams(&'a str, Version),
    /// Forget a removed broker.
    Forget(&'a str),
    /// Enable all feature flags.
    EnableFlags,
    /// Print the queues that are neither durable nor exclusive, and fail if there is one.
    FindTransientQueues,
    /// Run a shell command of the topology.
    Hook(&'a str),
    /// Leave the Consul cluster for good.
    Leave,
    /// Have all servers of Consul use the gossip key that the files have now.
    UseGossipKey,
}

/// A program that reads its configuration again.
#[derive(Clone, Copy, Debug)]
pub(super) enum Reader {
    Nginx,
    /// nginx that [follows](crate::values::Follow::Upsync) an application with the upsync module.
    Follower,
    /// HAProxy, with keepalived.
    Balancer,
}

impl<'a> Task<'a> {
    pub(super) fn new(host: &'a str, services: &[&'a str], aim: Aim<'a>, acts: Vec<Act<'a>>) -> Self {
        Self { host, services: services.to_vec(), aims: vec![aim], acts, healthy: Vec::new() }
    }

    /// Whether services start.
    pub(super) fn starts(&self) -> bool {
        self.acts.iter().any(|act| matches!(act, Act::Start { .. }))
    }

    /// Whether services stop.
    pub(super) fn stops(&self) -> bool {
        self.acts.iter().any(|act| matches!(act, Act::Stop(_) | Act::Pause(_)))
    }
}

impl<'a> Container<'a> {
    /// Its service.
    pub(super) const fn service(self) -> &'a str {
        match self {
            Self::Old(service) | Self::New(service) => service,
        }
    }
}

impl Request<'_> {
    /// Whether it ends once no queue needs the broker.
    pub(super) const fn waits_for_queues(self) -> bool {
        matches!(self, Self::AwaitQuorum | Self::AwaitMirrors)
    }
}

/// Joins steps on one host without a wait between them.
pub(super) fn joined(tasks: Vec<Task<'_>>) -> Vec<Task<'_>> {
    let mut out: Vec<Task<'_>> = Vec::new();
    for task in tasks {
        match out.last_mut().filter(|last| last.host == task.host && last.healthy.is_empty()) {
            Some(last) => {
                last.aims.extend(task.aims);
                let known: BTreeSet<&str> = last.services.iter().copied().collect();
                last.services.extend(task.services.into_iter().filter(|name| !known.contains(name)));
                last.acts.extend(task.acts);
                last.healthy = task.healthy;
            }
            None => out.push(task),
        }
    }
    out
}

/// Moves all waits to the last of these steps: members of one cluster become healthy together.
pub(super) fn waiting_last(mut tasks: Vec<Task<'_>>) -> Vec<Task<'_>> {
    let all: Vec<&str> = tasks.iter_mut().flat_map(|task| std::mem::take(&mut task.healthy)).collect();
    if let Some(last) = tasks.last_mut() {
        last.healthy = all;
    }
    tasks
}
