//! Times that follow from timers: of keepalived, HAProxy, RabbitMQ, Consul and Docker.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::derive::NET_TICKTIME;
use crate::derive::availability::{Member, Notices};
use crate::system::{
    CheckClaim, Component, ContainerClaim, Form, Id, ListenClaim, OWN_FALL, OWN_INTER, OWN_RISE, Program, ProxyClaim,
    System, Unit, VrrpClaim,
};
use crate::values::Restart;

use super::away::{Away, Inputs};
use super::copies::{Copies, Kind, copies};
use super::fault::Fault;

/// RabbitMQ asks the members of quorum queues this often whether they answer (`aten`, `poll_interval`); an election begins
/// after another such time (`ra_server_proc.erl`, `long`).
const POLL: u64 = 5_000;

/// How long an election of a quorum queue takes once the leader's connection is closed: 100 to 600 ms until a member
/// begins (`ra_server_proc.erl`, `short`), two rounds of votes, and the publisher's repetition.
const ELECTION: Away = Away::between(200, 1_200);

/// HAProxy repeats a refused connection after a second, three times at most (`retries`, `option redispatch`).
const RETRIES: u64 = 3_000;

/// Timers of a system, by the things that have them.
#[derive(Debug)]
pub(super) struct Times<'a> {
    system: &'a System,
    pub inputs: Inputs,
    proxies: FxHashMap<Id<ListenClaim>, &'a ProxyClaim>,
    containers: Vec<Option<&'a ContainerClaim>>,
    /// `net_ticktime` of each cluster, in milliseconds.
    ticks: FxHashMap<Id<Component>, u64>,
    /// The copies of messages in each cluster of brokers.
    pub copies: FxHashMap<Id<Component>, Vec<Copies>>,
    /// The services that have volumes.
    pub with_data: FxHashSet<Id<Component>>,
}

impl<'a> Times<'a> {
    pub fn of(system: &'a System, inputs: Inputs) -> Self {
        let mut containers = vec![None; system.units.len()];
        for claim in system.containers.values() {
            containers[claim.unit.index()] = Some(claim);
        }
        let ticks = system.settings.values().filter(|claim| claim.key.value == "net_ticktime");
        let ticks =
            ticks.filter_map(|claim| Some((claim.cluster, u64::try_from(claim.value.value.whole()?).ok()? * 1_000)));
        let proxies = system.proxies.values().map(|claim| (claim.listen, claim)).collect();
        let with_data = system.applications.values().filter(|claim| !claim.own.volumes.is_empty());
        let with_data = with_data.map(|claim| claim.application).collect();
        Self { system, inputs, proxies, containers, ticks: ticks.collect(), copies: copies(system), with_data }
    }

    /// How long a unit is down whose program ends, if something starts it again.
    pub fn restart(&self, unit: Id<Unit>) -> Option<Away> {
        let policy = self.containers[unit.index()]?.restart.known()?;
        let program = self.system.program(unit);
        let boot = self.inputs.boot_of(program);
        // Docker waits 100 ms before the first restart.
        (*policy != Restart::No).then_some(Away { most: boot + 100, usual: boot + 100 })
    }

    /// Until another member has the VIP that `holder` held.
    pub fn moves(&self, holder: &VrrpClaim, next: &Member<'_>, fault: Fault) -> Away {
        let delay = next.preempt_delay();
        let next = next.claim;
        let advert = next.advert.known().copied().unwrap_or(1_000);
        let silence = next.silence().unwrap_or(4 * advert);
        let skew = silence.saturating_sub(3 * advert);
        // The last advert came up to one interval before the failure.
        let silence = Away::between(silence.saturating_sub(advert), silence);
        let check = |check: &CheckClaim, hangs: bool| {
            let every = check.every.known().copied().unwrap_or(1_000);
            let fall = check.fall.known().and_then(|fall| u64::try_from(*fall).ok()).unwrap_or(1).max(1);
            let timeout = if hangs { check.timeout.known().copied().unwrap_or(every) } else { 0 };
            let least = (fall - 1) * every.max(timeout) + timeout;
            let weighs = check.weight.known().is_some_and(|weight| *weight != 0);
            // With a weight, the holder goes on sending adverts, and the next member has to preempt it.
            let released =
                if weighs { silence.then(Away::between(delay, delay)) } else { Away { most: skew, usual: skew } };
            Away::between(least, least + every).then(released)
        };
        let checks = || {
            let tracks = holder.tracks.iter().map(|track| track.tried.as_ref());
            holder.check.iter().map(Some).chain(tracks).enumerate().filter(|(n, _)| !holder.unused.contains(n))
        };
        // The first check that fails decides.
        let first = |fails: &dyn Fn(usize) -> bool, hangs: bool| {
            let failed = checks().filter(|(n, _)| fails(*n));
            failed.map(|(_, of)| of.map_or(silence, |of| check(of, hangs))).min().unwrap_or(silence)
        };
        let notices = |n| Notices::of(self.system, holder, n);
        match fault {
            // The container of a topology ends with HAProxy, and keepalived says goodbye.
            Fault::Exits if self.system.form == Form::Topology => Away { most: skew, usual: skew },
            Fault::Exits => first(&|n| notices(n) >= Notices::End, false),
            Fault::Check(_, failed) => first(&|n| n == failed, false),
            Fault::Hangs => first(&|n| notices(n) == Notices::Silence, true),
            _ => silence,
        }
    }

    /// Until the proxy at `listen` sends clients to another server than the one with this fault. Clients of other servers do
    /// not wait.
    pub fn avoids(&self, listen: Id<ListenClaim>, fault: Fault) -> Away {
        let Some(proxy) = self.proxies.get(&listen) else { return Away::default() };
        let known = |time: Option<&u64>, default: u64| time.copied().unwrap_or(default);
        let Some(check) = &proxy.check else {
            // nginx tries the next server at once if the connection is refused.
            let connect = known(proxy.timeouts.connect.known(), 60_000);
            return Away { usual: 0, most: if fault == Fault::Exits { 0 } else { connect } };
        };
        let every = known(check.every.known(), OWN_INTER);
        let fast = known(check.fast.known(), every);
        let timeout = known(check.timeout.known(), every);
        let fall =
            check.fall.known().and_then(|fall| u64::try_from(*fall).ok()).unwrap_or(OWN_FALL.unsigned_abs()).max(1);
        let most = match fault {
            Fault::Exits => RETRIES.min(every.saturating_add((fall - 1).saturating_mul(fast))),
            _ => every.saturating_add(timeout).saturating_add((fall - 1).saturating_mul(fast.saturating_add(timeout))),
        };
        Away { usual: 0, most }
    }

    /// Until the proxy at `listen` sends clients to a server that answers again.
    pub fn returns(&self, listen: Id<ListenClaim>) -> Away {
        let Some(check) = self.proxies.get(&listen).and_then(|proxy| proxy.check.as_ref()) else {
            return Away::default();
        };
        let every = check.every.known().copied().unwrap_or(OWN_INTER);
        let down = check.down.known().copied().unwrap_or(every);
        let fast = check.fast.known().copied().unwrap_or(every);
        let rise =
            check.rise.known().and_then(|rise| u64::try_from(*rise).ok()).unwrap_or(OWN_RISE.unsigned_abs()).max(1);
        let more = (rise - 1).saturating_mul(fast);
        Away::between(more, more.saturating_add(down))
    }

    /// Until the other members of a cluster serve what the failed one had led.
    pub fn leads(&self, cluster: Id<Component>, fault: Fault) -> Away {
        let component = &self.system.components[cluster];
        if component.units.len() < 2 {
            return Away::default();
        }
        if let Some((own, default)) = component.program.info().election_timeout {
            let timeout = if self.system.form == Form::Topology { own } else { default };
            return Away::between(timeout, 3 * timeout);
        }
        if component.program != Program::Rabbitmq {
            return Away::default();
        }
        let copies = self.copies.get(&cluster).map_or(&[][..], Vec::as_slice);
        let is_quorum = copies.iter().all(|copies| copies.kind == Kind::Quorum);
        if !fault.is_silent() {
            return if is_quorum { ELECTION } else { Away::between(0, ELECTION.most) };
        }
        let tick = self.tick(cluster);
        let client = self.inputs.client;
        // Peers declare a broker down after 0.75 to 1.25 times net_ticktime (erlang.org/doc/apps/kernel/kernel_app). A client
        // that gets no confirm until then connects again.
        let declared = Away::between(tick * 3 / 4, tick * 5 / 4).then(Away::between(0, client));
        if is_quorum { Away { usual: Away::between(POLL, 2 * POLL + 1_000).usual, ..declared } } else { declared }
    }

    /// `net_ticktime` of a cluster in milliseconds.
    pub fn tick(&self, cluster: Id<Component>) -> u64 {
        let own = || if self.system.form == Form::Topology { NET_TICKTIME * 1_000 } else { 60_000 };
        self.ticks.get(&cluster).copied().unwrap_or_else(own)
    }
}
