use crate::source::{Span, Spanned};
use crate::system::{Failover, Hooks, Metrics, Operations, PortBinds, PortProtocol, PortTls, Program, ServiceLogin};

use super::{Check, Component, Ref, Reload, Tls};

/// `application NAME …` or `service NAME …`: a program of the user.
#[derive(Clone, Debug)]
pub struct Application {
    /// What every component has.
    pub component: Component,
    /// Which of the two it is.
    pub program: Program,
    /// The shell command that starts an instance; `None`: the default command of the image.
    pub start: Option<Spanned<String>>,
    /// Further ports of every instance that has one.
    pub listens: Vec<FurtherPort>,
    /// The arguments for the entry point of the image; empty: those of the image.
    pub command: Vec<Spanned<String>>,
    /// How Docker checks a container.
    pub health: Option<Health>,
    /// Services only: the ports on which every node listens.
    pub ports: Vec<Port>,
    /// Services only: how many nodes must run; by default 1.
    pub needs: Option<Spanned<i64>>,
    /// How they replace a failed writer.
    pub failover: Option<Spanned<Failover>>,
    /// The size of `/dev/shm`, in bytes.
    pub shm_size: Option<Spanned<u64>>,
    /// Services only: the place that makes it a task that ends.
    pub once: Option<Span>,
    /// Services only: the place that keeps its secret variables out of the settings of its containers.
    pub hides_secrets: Option<Span>,
    /// Applications only: the shell command that runs before a release.
    /// With the position of the instance beside which it runs.
    pub before_release: Option<(Spanned<String>, usize)>,
    /// Of the task that runs such a command: the name of the application.
    pub release_of: Option<String>,
    /// Commands around a change.
    pub hooks: Hooks,
    /// Services only: how it is operated, without its metrics.
    pub operations: Operations,
    /// Services only: how Prometheus learns its state.
    pub metrics: Option<Metrics<Ref>>,
    /// Services only: what a database adds.
    pub database: Database,
    /// Where the instances are registered.
    pub register: Option<Register>,
    /// What is written before an instance starts.
    pub init: Option<Init>,
    /// Folders whose changes restart an instance.
    pub reloads: Vec<Reload>,
}

/// What a service declares as a database.
#[derive(Clone, Debug, Default)]
pub struct Database {
    /// Its certificates.
    pub tls: Option<Tls>,
    /// Its accounts for clients.
    pub logins: Vec<ServiceLogin<Ref>>,
    /// Settings of the program, each with its value.
    pub settings: Vec<(Spanned<String>, Spanned<String>)>,
    /// What changes of its variables and settings do.
    pub on_change: Vec<crate::system::ChangeRule>,
    /// What no other service may use.
    pub exclusive: Vec<Spanned<String>>,
    /// The service in whose elections it votes.
    pub witness_of: Option<Ref>,
    /// The node that should be the primary, at the place that says so.
    pub preferred: Option<Ref>,
}

/// `health COMMAND …`.
#[derive(Clone, Debug)]
pub struct Health {
    /// The shell command that fails if a container is not healthy.
    pub command: Spanned<String>,
    /// If there are any, the command is a program, which runs without a shell.
    pub arguments: Vec<Spanned<String>>,
    /// Milliseconds between two runs; by default 10 s.
    pub every: Option<Spanned<u64>>,
    /// Milliseconds that one run may take; by default 5 s.
    pub timeout: Option<Spanned<u64>>,
    /// Failures in a row until a container is unhealthy; by default 3.
    pub fall: Option<Spanned<i64>>,
    /// Milliseconds after the start in which failures do not count; by default 60 s.
    pub grace: Option<Spanned<u64>>,
}

/// `port NAME NUMBER …` of a service.
#[derive(Clone, Debug)]
pub struct Port {
    /// Its name.
    pub name: Spanned<String>,
    /// The port.
    pub port: Spanned<i64>,
    /// What clients speak there.
    pub protocol: Option<Spanned<PortProtocol>>,
    /// Whether it speaks TLS.
    pub tls: Option<Spanned<PortTls>>,
    /// Whether clients never need a certificate there.
    pub anonymous: Option<Spanned<bool>>,
    /// Whether the nodes connect to each other there.
    pub peers: Option<Spanned<bool>>,
    /// Whether it is also a port of UDP.
    pub udp: Option<Spanned<bool>>,
    /// Whether only one node may get connections.
    pub single: Option<Spanned<bool>>,
    /// How many connections a balancer opens to one node.
    pub connections: Option<Spanned<i64>>,
    /// Where the program opens it.
    pub binds: Option<Spanned<PortBinds>>,
    /// How balancers find the nodes that may get connections.
    pub role: Option<Check>,
}

/// What an `instance` has in addition to a node.
#[derive(Clone, Debug)]
pub struct Instance {
    /// The port on which it listens; `None`: it does not listen, as a consumer of queues.
    pub port: Option<Spanned<i64>>,
    /// Its share of the connections.
    pub weight: Option<Spanned<i64>>,
}

/// `listen NAME port=…`: a port beside that of the instances.
#[derive(Clone, Debug)]
pub struct FurtherPort {
    /// Its name.
    pub name: Spanned<String>,
    /// Its number.
    pub port: Spanned<i64>,
}

/// `register REGISTRY key=… …`: registration in the key-value store of Consul.
#[derive(Clone, Debug)]
pub struct Register {
    /// The Consul servers.
    pub registry: Ref,
    /// The folder in the key-value store; by default `upstreams/NAME/`.
    pub key: Option<Spanned<String>>,
    /// The share of the connections of each instance; by default 1.
    pub weight: Option<Spanned<i64>>,
    /// Failures until a reader stops using an instance for a while; by default 2.
    pub max_fails: Option<Spanned<i64>>,
    /// For how long, in milliseconds; by default 10 s.
    pub fail_timeout: Option<Spanned<u64>>,
    /// How long the registration stays after the last renewal, in milliseconds; by default 15 s.
    pub ttl: Option<Spanned<u64>>,
    /// Time between two health checks of the instance, in milliseconds; by default 2 s.
    pub check_every: Option<Spanned<u64>>,
    /// The whole node.
    pub span: Span,
}

/// `init env=… …`: a file of variables that is written before an instance starts.
#[derive(Clone, Debug)]
pub struct Init {
    /// The path of the file inside the container.
    pub env: Spanned<String>,
    /// The value of TYPE; by default `tcp`.
    pub kind: Option<Spanned<String>>,
    /// The path of `init.sh` inside the container; by default beside the file.
    pub script: Option<Spanned<String>>,
    /// Whether the command gets the argument `ext_init=…`; by default yes.
    pub ext_init: Option<Spanned<bool>>,
    /// The whole node.
    pub span: Span,
}
