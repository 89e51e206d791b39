//! Times that follow from timers: of keepalived, HAProxy, RabbitMQ, Consul and Docker.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::system::{
    Component, ContainerClaim, Id, ListenClaim, OWN_FALL, OWN_INTER, OWN_RISE, ProxyClaim, System, Unit,
};
use crate::values::Restart;

use super::downtime::{Downtime, Inputs};
use super::fault::Fault;
use super::queues::Queues;

/// HAProxy repeats a refused connection after a second, three times at most (`retries`, `option redispatch`).
const RETRIES: u64 = 3_000;

/// Timers of a system, by the things that have them.
#[derive(Debug)]
pub(super) struct Times<'a> {
    pub system: &'a System,
    pub inputs: Inputs,
    proxies: FxHashMap<Id<ListenClaim>, &'a ProxyClaim>,
    containers: Vec<Option<&'a ContainerClaim>>,
    pub queues: Queues,
    /// The services that have volumes.
    pub with_data: FxHashSet<Id<Component>>,
}

impl<'a> Times<'a> {
    pub fn of(system: &'a System, inputs: Inputs) -> Self {
        let mut containers = vec![None; system.units.len()];
        for claim in system.containers.values() {
            containers[claim.unit.index()] = Some(claim);
        }
        let proxies = system.proxies.values().map(|claim| (claim.listen, claim)).collect();
        let with_data = system.applications.values().filter(|claim| !claim.own.volumes.is_empty());
        let with_data = with_data.map(|claim| claim.application).collect();
        Self { system, inputs, proxies, containers, queues: Queues::of(system), with_data }
    }

    /// How long a unit is down whose program ends, if something starts it again.
    pub fn restart(&self, unit: Id<Unit>) -> Option<Downtime> {
        let policy = self.containers[unit.index()]?.restart.known()?;
        let program = self.system.program(unit);
        let boot = self.inputs.boot_of(program);
        // Docker waits 100 ms before the first restart.
        (*policy != Restart::No).then_some(Downtime { worst: boot + 100, typical: boot + 100 })
    }

    /// Until the proxy at `listen` sends clients to another server than the one with this fault. Clients of other servers do
    /// not wait.
    pub fn avoids(&self, listen: Id<ListenClaim>, fault: Fault) -> Downtime {
        let Some(proxy) = self.proxies.get(&listen) else { return Downtime::default() };
        let known = |time: Option<&u64>, default: u64| time.copied().unwrap_or(default);
        let Some(check) = &proxy.check else {
            // nginx tries the next server at once if the connection is refused.
            let connect = known(proxy.timeouts.connect.known(), 60_000);
            return Downtime { typical: 0, worst: if fault == Fault::Exits { 0 } else { connect } };
        };
        let every = known(check.every.known(), OWN_INTER);
        let fast = known(check.fast.known(), every);
        let timeout = known(check.timeout.known(), every);
        let fall =
            check.fall.known().and_then(|fall| u64::try_from(*fall).ok()).unwrap_or(OWN_FALL.unsigned_abs()).max(1);
        let worst = match fault {
            Fault::Exits => RETRIES.min(every.saturating_add((fall - 1).saturating_mul(fast))),
            _ => every.saturating_add(timeout).saturating_add((fall - 1).saturating_mul(fast.saturating_add(timeout))),
        };
        Downtime { typical: 0, worst }
    }

    /// Until the proxy at `listen` sends clients to a server that answers again.
    pub fn returns(&self, listen: Id<ListenClaim>) -> Downtime {
        let Some(check) = self.proxies.get(&listen).and_then(|proxy| proxy.check.as_ref()) else {
            return Downtime::default();
        };
        let every = check.every.known().copied().unwrap_or(OWN_INTER);
        let down = check.down.known().copied().unwrap_or(every);
        let fast = check.fast.known().copied().unwrap_or(every);
        let rise =
            check.rise.known().and_then(|rise| u64::try_from(*rise).ok()).unwrap_or(OWN_RISE.unsigned_abs()).max(1);
        let more = (rise - 1).saturating_mul(fast);
        Downtime::between(more, more.saturating_add(down))
    }
}
