use std::sync::LazyLock;

use crate::schema::default_for;
use crate::system::{ContainerClaim, Fact, OPEN_FILES, Program, SPARE_FILES};
use crate::topology::{Component, Haproxy};

use super::defaults::{LOG_FILES, LOG_SIZE, RESTART};
use super::{Builder, written_or};

/// What only one kind of component sets for its containers.
struct Own {
    open_files: Fact<i64>,
    program: Program,
}

impl Builder<'_> {
    /// How Docker runs each container.
    pub(super) fn containers(&mut self) {
        let topology = self.topology;
        let usual = |of: &Component| written_or(of.open_files.as_ref(), OPEN_FILES, of.name.span);
        for of in &topology.rabbitmqs {
            self.container(of, &Own { open_files: usual(of), program: Program::Rabbitmq });
        }
        for of in &topology.haproxies {
            self.container(of, &Own { open_files: haproxy_open_files(of), program: Program::Haproxy });
        }
        for of in &topology.nginxes {
            self.container(of, &Own { open_files: usual(of), program: Program::Nginx });
        }
        for of in &topology.consuls {
            self.container(of, &Own { open_files: usual(of), program: Program::Consul });
        }
        for of in &topology.applications {
            self.container(of, &Own { open_files: usual(of), program: of.program });
        }
    }

    fn container(&mut self, declared: &Component, own: &Own) {
        let Some(component) = self.components.get(&declared.name.value) else { return };
        let at = declared.name.span;
        let said = &declared.container;
        let log = said.log.as_ref();
        for unit in self.system.components[component].units.clone() {
            self.system.containers.push(ContainerClaim {
                unit,
                open_files: own.open_files.clone(),
                memory: match &said.memory {
                    Some(memory) => Fact::written(memory.value, memory.span),
                    None => Fact::absent(),
                },
                restart: written_or(said.restart.as_ref(), *RESTART, at),
                stop_grace: written_or(said.stop_grace.as_ref(), stop_grace(own.program), at),
                log_size: written_or(log.and_then(|log| log.size.as_ref()), *LOG_SIZE, at),
                log_files: written_or(log.and_then(|log| log.files.as_ref()), *LOG_FILES, at),
                span: declared.span,
            });
        }
    }
}

/// Open files of a balancer: HAProxy needs two per connection, and does not start with fewer than its `maxconn` needs.
pub(super) fn haproxy_open_files(of: &Haproxy) -> Fact<i64> {
    let asked = of.maxconn.as_ref().map_or(0, |maxconn| maxconn.value);
    let needed = asked.saturating_mul(2).saturating_add(SPARE_FILES).max(OPEN_FILES);
    written_or(of.open_files.as_ref(), needed, of.name.span)
}

/// How long a program may take to end. A broker transfers its queue leaders; a balancer releases its VIPs.
fn stop_grace(program: Program) -> u64 {
    static GRACES: LazyLock<[u64; 4]> = LazyLock::new(|| {
        ["brokers", "applications", "Consul", "the others"]
            .map(|case| default_for("rabbitmq", "stop-grace", case).unwrap_or_default())
    });
    let [broker, application, consul, other] = *GRACES;
    match program {
        Program::Rabbitmq => broker,
        Program::Application | Program::Service => application,
        Program::Consul => consul,
        Program::Haproxy | Program::Nginx => other,
    }
}
