//! Lines of hand-written files with an effect that their writer does not expect.

pub mod consul;
pub mod docker;
pub mod haproxy;
pub mod keepalived;
pub mod nginx;
pub mod rabbitmq;

use crate::source::Span;
use crate::values::Version;

use super::{Id, Unit};

/// A line of a hand-written file that does something else than it seems, or nothing.
#[derive(Clone, Debug)]
pub struct LineClaim {
    /// The unit whose program reads it.
    pub unit: Id<Unit>,
    /// What it does.
    pub effect: Effect,
    /// Its place.
    pub at: Span,
    /// The places of the reasons.
    pub others: Vec<Span>,
}

/// What a line does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// In a file of Consul.
    Consul(consul::ConsulEffect),
    /// In Compose, a Dockerfile or a start script.
    Docker(docker::DockerEffect),
    /// In a file of HAProxy.
    Haproxy(haproxy::HaproxyEffect),
    /// In a file of keepalived.
    Keepalived(keepalived::KeepalivedEffect),
    /// In a file of nginx.
    Nginx(nginx::NginxEffect),
    /// In a file of RabbitMQ.
    Rabbitmq(rabbitmq::RabbitmqEffect),
    /// HAProxy leaves the foreground, and its container ends.
    Background {
        /// Whether the entrypoint of the official image prevents it.
        kept: bool,
    },
    /// Messages go to an address of the container itself, where no program takes them.
    LogLost {
        /// The release of HAProxy, if files tell.
        release: Option<Version>,
    },
    /// The setting has no effect in such a section.
    Ignored {
        /// The setting: `timeout client`.
        setting: String,
        /// `frontend` or `backend`.
        section: &'static str,
    },
    /// A time without a unit, so short that it was probably meant in seconds.
    Milliseconds {
        /// The setting: `timeout client`.
        setting: String,
        /// The number.
        ms: u64,
    },
    /// A section without any timeout: HAProxy waits without a limit. The others are alike.
    NoTimeouts,
    /// Connections go to a section that no file defines.
    NoBackend {
        /// Its name.
        name: String,
    },
    /// A server gets connections although it may be dead: HAProxy does not check it.
    Unchecked {
        /// Whether other servers of the section are checked.
        some: bool,
        /// Whether another setting shows that a check was meant.
        meant: bool,
    },
    /// Sessions stay with a broker that HAProxy has marked as down.
    KeepsSessions,
    /// The container of a broker gets no cookie: Erlang makes a random one.
    RandomCookie,
    /// Docker publishes a port on which the program does not listen. The others are its ports.
    PublishedClosed {
        /// The port of the container.
        port: i64,
        /// Whether it may be kept for later, as 443 before there is a certificate.
        is_spare: bool,
        /// Whether the files only declare another port for an application, whose code hacc does not read.
        is_declared: bool,
    },
    /// A proxy listens on this port, which Docker does not publish and no container uses.
    NotPublished(i64),
    /// A proxy connects to a port of its host that Docker does not publish.
    ServerNotPublished {
        /// The container that is meant.
        container: Id<Unit>,
        /// The port of the host.
        port: i64,
    },
    /// One server of HAProxy stands for a service with so many containers. The other place is that number.
    OneOfReplicas(u32),
    /// A container binds an address that it does not have.
    ForeignBind(std::net::IpAddr),
    /// A program binds a VIP, which only one member has at a time.
    VipBind {
        /// The VIP.
        vip: std::net::IpAddr,
        /// Whether the files have the kernel's settings, so that `ip_nonlocal_bind` is known to be off.
        has_sysctls: bool,
    },
    /// A proxy forwards to containers like this one, but nothing connects to it.
    ServerLeftOut(Id<Unit>),
    /// The line gives the machine of the unit an address that is a VIP.
    MachineAtVip(std::net::IpAddr),
    /// A rule that ends requests before an earlier `use_backend` is read.
    Before {
        /// Whether it has no condition.
        always: bool,
    },
}

/// A server of a proxy as a hand-written file names it.
#[derive(Clone, Debug)]
pub struct ServerAddressClaim {
    /// The forward to which it belongs.
    pub forward: Id<super::ForwardClaim>,
    /// Its name.
    pub name: crate::source::Spanned<String>,
    /// Its address or host name.
    pub host: crate::source::Spanned<String>,
    /// Its port.
    pub port: super::Fact<i64>,
    /// The container with this name or address, if there is exactly one.
    pub container: Option<Id<Unit>>,
    /// Whether the name stands for several containers.
    pub has_replicas: bool,
}
