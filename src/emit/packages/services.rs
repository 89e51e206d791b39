//! Drop-ins for the services of packages: limits, restarts, and the order of start and stop.

use serde::Serialize;

use crate::system::{Host, Id, Program, Unit};
use crate::values::Restart;

use super::super::Emitter;
use super::super::compose::Service;
use super::super::draft::{Draft, Provenance};

/// The variables of a drop-in.
#[derive(Serialize)]
struct DropIn {
    /// Lines of its section `[Unit]`.
    unit: Vec<Line>,
    /// Lines of its section `[Service]`.
    service: Vec<Line>,
    /// What systemd starts instead of the package's own command.
    command: Option<&'static str>,
}

/// A setting of systemd.
#[derive(Serialize)]
struct Line {
    key: &'static str,
    value: String,
}

/// The variables of the script that closes connections to a VIP before the machine loses it.
#[derive(Serialize)]
struct LeaveVips {
    /// Addresses, separated by blanks.
    vips: String,
    /// Whether the program is nginx, and not HAProxy.
    nginx: bool,
}

/// The variables of rabbitmq-env.conf.
#[derive(Serialize)]
struct BrokerEnvironment {
    node: String,
    inter_node_tls: bool,
}

/// The variables of the drop-in for `epmd.socket`.
#[derive(Serialize)]
struct Epmd {
    addresses: Vec<String>,
}

/// For templates without variables.
#[derive(Serialize)]
struct Empty {}

fn line(key: &'static str, value: impl Into<String>) -> Line {
    Line { key, value: value.into() }
}

impl Emitter<'_> {
    /// The drop-ins of a host, with the files that they name.
    pub(super) fn systemd(&self, host: Id<Host>, services: &[Service]) -> Vec<Draft> {
        let name = &self.system.hosts[host].name.value;
        let mut drafts = Vec::new();
        for (component, units) in &self.units_on[host.index()] {
            let program = self.system.components[*component].program;
            for unit in units.iter().copied() {
                let from = self.from(unit);
                let service = program.info().package.service;
                let planned = services.iter().find(|service| service.name == self.system.units[unit].name.value);
                let vrrp = self.has_vip(unit);
                let path = |service: &str| format!("{name}/etc/systemd/system/{service}.service.d/hacc.conf");
                let conf = self.drop_in(program, vrrp, unit, planned);
                drafts.push(Draft::new(path(service), "packages/service.conf", &conf, &from));
                if vrrp {
                    drafts.push(Draft::new(path("keepalived"), "packages/service.conf", &keepalived(), &from));
                    let vips = LeaveVips { vips: self.all_vips(unit), nginx: program == Program::Nginx };
                    let file = format!("{name}/usr/local/lib/hacc/leave-vips");
                    drafts.push(Draft::new(file, "packages/leave-vips", &vips, &from).script());
                }
                if program == Program::Consul {
                    let conf = format!("{name}/etc/systemd/system/{service}.service.d/hacc-start.conf");
                    drafts.push(Draft::new(conf, "packages/may-start.conf", &Empty {}, &from));
                    if self.acl(*component).is_some() {
                        let conf = format!("{name}/etc/systemd/system/{service}.service.d/hacc-acl.conf");
                        drafts.push(Draft::new(conf, "packages/acl.conf", &Empty {}, &from));
                    }
                }
                if program == Program::Rabbitmq {
                    let epmd =
                        Epmd { addresses: self.binds_of(unit, "epmd").iter().map(ToString::to_string).collect() };
                    let conf = format!("{name}/etc/systemd/system/epmd.socket.d/hacc.conf");
                    drafts.push(Draft::new(conf, "packages/epmd.conf", &epmd, &from));
                    drafts.push(self.broker_environment(name, unit, &from));
                    let script = format!("{name}/usr/local/lib/hacc/restore-hosts");
                    drafts.push(Draft::new(script, "packages/restore-hosts", &Empty {}, &from).script());
                    // A drop-in of its own, because a change of the other one restarts the broker.
                    let conf = format!("{name}/etc/systemd/system/{service}.service.d/hacc-hosts.conf");
                    drafts.push(Draft::new(conf, "packages/restore-hosts.conf", &Empty {}, &from));
                }
            }
        }
        drafts
    }

    fn broker_environment(&self, host: &str, unit: Id<Unit>, from: &Provenance) -> Draft {
        let environment = BrokerEnvironment {
            node: format!("rabbit@{}", self.system.units[unit].name.value),
            inter_node_tls: self.has_inter_node_tls(unit),
        };
        let path = format!("{host}/etc/rabbitmq/rabbitmq-env.conf");
        Draft::new(path, "packages/rabbitmq-env.conf", &environment, from)
    }

    /// What the topology says of a container, in the words of systemd.
    fn drop_in(&self, program: Program, vrrp: bool, unit: Id<Unit>, planned: Option<&Service>) -> DropIn {
        let kept = self.container_of.get(&unit).map(|id| &self.system.containers[*id]);
        let restart = match kept.and_then(|kept| kept.restart.known()).copied().unwrap_or(Restart::Always) {
            Restart::Always | Restart::UnlessStopped => "always",
            Restart::OnFailure => "on-failure",
            Restart::No => "no",
        };
        // Without a limit, systemd would give up after five starts in 10 s.
        let mut unit = vec![line("StartLimitIntervalSec", "0")];
        let mut service = vec![line("Restart", restart)];
        service.extend(planned.map(|planned| line("LimitNOFILE", planned.nofile.to_string())));
        service.extend(planned.and_then(|planned| planned.mem_limit).map(|bytes| line("MemoryMax", bytes.to_string())));
        let cpus = planned.and_then(|planned| planned.cpus.as_ref()).and_then(|cpus| cpus.parse::<f64>().ok());
        service.extend(cpus.map(|cpus| line("CPUQuota", format!("{:.0}%", cpus * 100.0))));
        let grace = kept.and_then(|kept| kept.stop_grace.known()).map(|ms| ms.div_ceil(1_000).to_string());
        if vrrp {
            // Services stop in the opposite order: the proxy closes its connections while the VIP is still here.
            unit.push(line("After", "keepalived.service"));
        }
        if vrrp && program == Program::Nginx {
            // A killed nginx leaves the socket, and the next one could not bind it.
            service.push(line("ExecStartPre", format!("/bin/rm -f {}", crate::emit::nginx::CHECK_SOCKET)));
            service.push(line("RestartSec", "1"));
        }
        let package = &program.info().package;
        service.extend(package.settings.iter().map(|&(key, value)| line(key, value)));
        service.extend(grace.filter(|_| package.sets_stop_timeout).map(|seconds| line("TimeoutStopSec", seconds)));
        DropIn { unit, service, command: package.start }
    }
}

fn keepalived() -> DropIn {
    const LEAVE: &str = "/usr/local/lib/hacc/leave-vips";
    DropIn {
        unit: vec![line("StartLimitIntervalSec", "0")],
        service: vec![
            line("Restart", "always"),
            line("RestartSec", "1"),
            line("ExecStop", LEAVE),
            line("ExecStopPost", format!("{LEAVE} --remove")),
        ],
        command: None,
    }
}
