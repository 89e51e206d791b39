//! The table of programs.

use super::{Bind, Package, ProgramInfo, Role};
use crate::releases::{consul_stops, rabbitmq_stops};
use crate::system::METRICS_PORT;
use crate::values::Version;

/// The program of a unit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Program {
    /// A RabbitMQ broker.
    Rabbitmq,
    /// HAProxy, with keepalived if it has VIPs.
    Haproxy,
    /// nginx.
    Nginx,
    /// A Consul server.
    Consul,
    /// A program of the user.
    Application,
    /// Any other program, such as a database.
    Service,
}

impl Program {
    /// Every program, in the order of the variants.
    pub const ALL: [Self; 6] =
        [Self::Rabbitmq, Self::Haproxy, Self::Nginx, Self::Consul, Self::Application, Self::Service];

    /// Its row.
    pub const fn info(self) -> &'static ProgramInfo {
        match self {
            Self::Rabbitmq => &RABBITMQ,
            Self::Haproxy => &HAPROXY,
            Self::Nginx => &NGINX,
            Self::Consul => &CONSUL,
            Self::Application => &ProgramInfo { word: "application", member: "instance", ..SERVICE },
            Self::Service => &SERVICE,
        }
    }
}

const REFUSES: &str = "it refuses its configuration and does not start";

/// Also the defaults of the other rows.
const SERVICE: ProgramInfo = ProgramInfo {
    word: "service",
    title: "the program",
    role: Role::Foreign,
    member: "node",
    members: ("nodes", "more nodes survive more failures"),
    image: ("", ""),
    oldest: None,
    upgrade_path: None,
    boot: 5_000,
    election_timeout: None,
    contents: None,
    stop_grace_case: "applications",
    min_stop_grace: None,
    memory_hint: "an instance needs",
    // Some applications only consume.
    is_client_port: |_| false,
    bind: |_, _| Bind::Any,
    package: Package {
        service: "",
        settings: &[],
        sets_stop_timeout: true,
        start: None,
        health: "true",
        config_folder: None,
        data_folder: None,
    },
};

const PROXY: ProgramInfo = ProgramInfo {
    role: Role::Proxy,
    boot: 1_000,
    stop_grace_case: "the others",
    memory_hint: "a proxy needs, such as \"256MiB\"",
    ..SERVICE
};

const RABBITMQ: ProgramInfo = ProgramInfo {
    word: "rabbitmq",
    title: "RabbitMQ",
    role: Role::Store,
    member: "broker",
    members: ("brokers", "a cluster of five survives two"),
    image: ("rabbitmq", "-management"),
    oldest: Some((Version::new(3, 7, 0), "rabbitmq.conf with peer discovery", REFUSES)),
    upgrade_path: Some(rabbitmq_stops),
    boot: 25_000,
    stop_grace_case: "brokers",
    min_stop_grace: Some((
        30_000,
        "the broker is killed while it transfers queue leaders and closes files: it has to repair them at the \
         next start, and clients lose unconfirmed messages",
    )),
    memory_hint: "a broker needs, such as \"2GiB\"",
    is_client_port: |port| {
        !(port.starts_with("management")
            || port.starts_with("prometheus")
            || matches!(port, "health" | "epmd" | "dist"))
    },
    bind: |port, is_used| match port {
        // Each plugin listens on one address.
        "management" | "management-tls" | "prometheus" if is_used => Bind::FirstLan,
        "management" | "management-tls" | "prometheus" => Bind::Loopback,
        // Of several networks, Erlang's distribution is on the one that all brokers share.
        "dist" | "health" => Bind::Lan,
        "amqp" | "amqps" | "mqtt" | "mqtts" | "stomp" | "stomps" | "stream" | "stream-tls" | "epmd" => {
            Bind::LanAndLoopback
        }
        "web-mqtt" | "web-mqtt-tls" | "web-stomp" | "web-stomp-tls" => Bind::FirstLan,
        // The default for lines of rabbitmq.conf.
        _ => Bind::Any,
    },
    package: Package {
        service: "rabbitmq-server",
        // At its start, a broker may wait for others, and then for their data.
        settings: &[("RestartSec", "5"), ("RuntimeDirectory", "hacc/broker"), ("TimeoutStartSec", "1800")],
        start: Some("/usr/local/lib/hacc/rabbitmq-start"),
        health: "/usr/local/sbin/hacc-rabbitmq-health",
        data_folder: Some("/var/lib/rabbitmq/mnesia"),
        ..SERVICE.package
    },
    ..SERVICE
};

const HAPROXY: ProgramInfo = ProgramInfo {
    word: "haproxy",
    title: "HAProxy",
    member: "balancer",
    image: ("haproxy", ""),
    oldest: Some((Version::new(2, 2, 0), "checks of several steps (`http-check connect` and `send`)", REFUSES)),
    is_client_port: |port| !matches!(port, "stats" | METRICS_PORT),
    bind: |port, is_used| match port {
        "stats" if is_used => Bind::LanAndLoopback,
        "stats" => Bind::Loopback,
        METRICS_PORT => Bind::FirstLan,
        _ => Bind::LanAndLoopback,
    },
    package: Package {
        service: "haproxy",
        settings: &[
            ("RestartSec", "1"),
            ("RuntimeDirectory", "hacc"),
            ("RuntimeDirectoryPreserve", "yes"),
            ("RuntimeDirectoryMode", "0755"),
        ],
        health: "/usr/local/sbin/hacc-check",
        config_folder: Some("/etc/haproxy"),
        ..SERVICE.package
    },
    ..PROXY
};

const NGINX: ProgramInfo = ProgramInfo {
    word: "nginx",
    title: "nginx",
    member: "nginx",
    image: ("nginx", ""),
    oldest: Some((Version::new(1, 9, 0), "the stream module", REFUSES)),
    is_client_port: |port| port != METRICS_PORT,
    bind: |port, _| if port == METRICS_PORT { Bind::FirstLan } else { Bind::LanAndLoopback },
    package: Package {
        service: "nginx",
        sets_stop_timeout: false,
        health: "/usr/local/sbin/hacc-nginx-health",
        config_folder: Some("/etc/nginx"),
        ..SERVICE.package
    },
    ..PROXY
};

const CONSUL: ProgramInfo = ProgramInfo {
    word: "consul",
    title: "Consul",
    role: Role::Registry,
    member: "Consul server",
    members: ("servers", "five servers survive the loss of two"),
    image: ("hashicorp/consul", ""),
    oldest: Some((
        Version::new(1, 4, 1),
        "`jq` in its image, which its health check needs",
        "it starts, but never becomes healthy",
    )),
    upgrade_path: Some(consul_stops),
    // 1 s for each `raft_multiplier` (developer.hashicorp.com/consul/docs/reference/agent/configuration-file/general).
    election_timeout: Some((1_000, 5_000)),
    contents: Some("the keys"),
    stop_grace_case: "Consul",
    min_stop_grace: Some((
        5_000,
        "the server is killed before it has left the cluster, which still counts it as a member",
    )),
    is_client_port: |port| matches!(port, "http" | "dns"),
    bind: |port, _| if matches!(port, "server" | "serf" | "serf-wan") { Bind::Lan } else { Bind::LanAndLoopback },
    package: Package {
        service: "consul",
        health: "/usr/local/sbin/hacc-consul-health",
        data_folder: Some("/var/lib/consul"),
        ..SERVICE.package
    },
    ..SERVICE
};
