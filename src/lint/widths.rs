//! How many sessions an nginx accepts at once, and how many the balancers behind it.

use rustc_hash::FxHashMap;

use crate::source::Span;
use crate::system::{Id, ListenClaim, ProcessClaim, Program, ProxyClaim};

use super::Context;
use super::proxies::{limit, program};

/// A port of one nginx that leads to balancers.
pub(super) struct Widths<'a> {
    /// The port.
    pub(super) outer: &'a ProxyClaim,
    /// Its process: `connections` per worker, two per session.
    pub(super) entry: &'a ProcessClaim,
    /// The port of the first balancer; all are alike.
    pub(super) inner: &'a ProxyClaim,
    /// How many sessions one balancer accepts at once.
    pub(super) each: i64,
    /// How many sessions the balancers accept at once: with a VIP, one balancer serves at a time; without it, all of
    /// them count.
    pub(super) most: i64,
    /// The place of that limit.
    pub(super) at: Span,
    /// Whether that limit is written.
    pub(super) written: bool,
}

/// Each port of each nginx that leads to balancers of which a limit is known.
pub(super) fn widths<'a>(context: &Context<'a>) -> Vec<Widths<'a>> {
    let system = context.system;
    let processes = context.process_by_unit();
    let balancers = system.proxies.values().filter(|proxy| program(system, proxy.unit) == Program::Haproxy);
    let balancers: FxHashMap<Id<ListenClaim>, &ProxyClaim> = balancers.map(|proxy| (proxy.listen, proxy)).collect();
    let entries = system.proxies.values().filter(|proxy| program(system, proxy.unit) == Program::Nginx);
    let width = |outer: &'a ProxyClaim| {
        let targets = system.forwards[outer.forward].targets.iter();
        let behind = targets.filter_map(|target| {
            let inner = *balancers.get(&target.listen)?;
            let process = *processes.get(&inner.unit)?;
            limit(process, inner).map(|(most, at)| (inner, process, most, at))
        });
        let mut behind = behind.peekable();
        let (inner, process, each, at) = *behind.peek()?;
        let most = behind.fold(0_i64, |sum, (_, _, most, _)| sum.saturating_add(most.max(0)));
        let written = [&process.connections, &inner.maxconn]
            .into_iter()
            .any(|fact| fact.is_written() && fact.known() == Some(&each));
        Some(Widths { outer, entry: processes.get(&outer.unit)?, inner, each, most, at, written })
    };
    entries.filter_map(width).collect()
}

impl Widths<'_> {
    /// The limit of one balancer, for its label.
    pub(super) fn limit(&self) -> String {
        if self.each == self.most {
            format!("{} at once", self.each)
        } else {
            format!("{} at once for each", self.each)
        }
    }
}
