//! How long a VIP needs to move.

use crate::derive::availability::{Member, Notices};
use crate::prove::times::Times;
use crate::prove::{Downtime, Fault};
use crate::system::{CheckClaim, Form, VrrpClaim};

impl Times<'_> {
    /// Until another member has the VIP that `holder` held.
    pub fn moves(&self, holder: &VrrpClaim, next: &Member<'_>, fault: Fault) -> Downtime {
        let delay = next.preempt_delay();
        let next = next.claim;
        let advert = next.advert.known().copied().unwrap_or(1_000);
        let silence = next.silence().unwrap_or(4 * advert);
        let skew = silence.saturating_sub(3 * advert);
        // The last advert came up to one interval before the failure.
        let silence = Downtime::between(silence.saturating_sub(advert), silence);
        let check = |check: &CheckClaim, hangs: bool| {
            let every = check.every.known().copied().unwrap_or(1_000);
            let fall = check.fall.known().and_then(|fall| u64::try_from(*fall).ok()).unwrap_or(1).max(1);
            let timeout = if hangs { check.timeout.known().copied().unwrap_or(every) } else { 0 };
            let least = (fall - 1) * every.max(timeout) + timeout;
            let weighs = check.weight.known().is_some_and(|weight| *weight != 0);
            // With a weight, the holder goes on sending adverts, and the next member has to preempt it.
            let released = if weighs {
                silence.then(Downtime::between(delay, delay))
            } else {
                Downtime { worst: skew, typical: skew }
            };
            Downtime::between(least, least + every).then(released)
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
            Fault::Exits if self.system.form == Form::Topology => Downtime { worst: skew, typical: skew },
            Fault::Exits => first(&|n| notices(n) >= Notices::End, false),
            Fault::Check(_, failed) => first(&|n| n == failed, false),
            Fault::Hangs => first(&|n| notices(n) == Notices::Silence, true),
            _ => silence,
        }
    }
}
