use crate::schema::default_for;
use crate::system::{ContainerClaim, Fact, OPEN_FILES, Program, SPARE_FILES};
use crate::topology::{Component, Haproxy};

use super::defaults::{LOG_FILES, LOG_SIZE, RESTART};
use super::{Builder, written_or};

impl Builder<'_> {
    /// How Docker runs each container.
    pub(super) fn containers(&mut self) {
        let mut balancers = self.topology.haproxies.iter();
        for (program, of, _) in self.topology.programs() {
            let balancer = if program == Program::Haproxy { balancers.next() } else { None };
            let usual = || written_or(of.open_files.as_ref(), OPEN_FILES, of.name.span);
            self.container(of, program, &balancer.map_or_else(usual, haproxy_open_files));
        }
    }

    fn container(&mut self, declared: &Component, program: Program, open_files: &Fact<i64>) {
        let Some(component) = self.components.get(&declared.name.value) else { return };
        let at = declared.name.span;
        let said = &declared.container;
        let stop_grace = default_for("rabbitmq", "stop-grace", program.info().stop_grace_case).unwrap_or_default();
        let log = said.log.as_ref();
        for unit in self.system.components[component].units.clone() {
            self.system.containers.push(ContainerClaim {
                unit,
                open_files: open_files.clone(),
                listens_on_all: written_or(said.listens_on_all.as_ref(), false, at),
                memory: match &said.memory {
                    Some(memory) => Fact::written(memory.value, memory.span),
                    None => Fact::absent(),
                },
                restart: written_or(said.restart.as_ref(), *RESTART, at),
                stop_grace: written_or(said.stop_grace.as_ref(), stop_grace, at),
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
