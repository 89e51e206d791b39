//! What clients of one entry get after some failures.

use std::borrow::Cow;

use crate::derive::availability::{Availability, Entry, Failure, Failures, Holders, Outage, Routes, Touched};
use crate::system::{Id, Unit, VrrpClaim};

/// The question about one entry, with the state of its VIPs before the failures.
#[derive(Debug)]
pub(super) struct Trial<'t, 'a> {
    pub of: &'t Availability<'a>,
    pub ways: &'t [Entry],
    pub touched: &'t Touched,
    /// Where the VIPs on the way can be while all is healthy: at the best member, and at others that keep them after a
    /// recovery.
    pub starts: Vec<Holders>,
}

/// The state in which clients are cut off.
#[derive(Clone, Debug)]
pub(super) struct Broken {
    /// The holders after them.
    pub after: Holders,
    /// Why the path does not serve; `None`: a VIP is split, or a queue cannot be used.
    pub outage: Option<Outage>,
}

impl Broken {
    /// The state before any failure.
    pub fn well(trial: &Trial<'_, '_>) -> Self {
        let holders = trial.starts.first().cloned().unwrap_or_default();
        Self { after: holders, outage: None }
    }
}

/// How many members are tried as the holder of a VIP besides the best one.
const RESTING: usize = 4;

impl<'t, 'a> Trial<'t, 'a> {
    pub fn new(of: &'t Availability<'a>, ways: &'t [Entry], touched: &'t Touched) -> Self {
        let best = |group: &usize| (*group, of.elections[*group].best().into_iter().collect());
        let usual: Holders = touched.groups.iter().map(best).collect();
        let mut starts = vec![usual.clone()];
        for group in &touched.groups {
            for member in of.elections[*group].resting().iter().skip(1).take(RESTING) {
                let holder = of.instance(*group, member.claim.unit).into_iter().collect();
                starts.push(usual.iter().map(|(n, held)| (*n, held.clone())).chain([(*group, holder)]).collect());
            }
        }
        Self { of, ways, touched, starts }
    }

    /// Where clients are cut off after these failures, at once or one after the other in any order; `None`: nowhere.
    pub fn breaks(&self, failed: &[Failure], only: Option<&Routes>) -> Option<Broken> {
        let mut orders = vec![vec![failed.to_vec()]];
        // The order decides only which member holds a VIP. A running cluster can have too many failures to try each order.
        if !self.touched.groups.is_empty() && (2..=usize::from(super::MOST)).contains(&failed.len()) {
            orders
                .extend(permutations(failed).into_iter().map(|order| order.into_iter().map(|one| vec![one]).collect()));
        }
        // Most orders and starts end with the same holders.
        let mut served: Vec<Holders> = Vec::new();
        let mut run = |start: &Holders, steps: &[Vec<Failure>]| {
            let (failures, held) = self.run(start, steps).filter(|(_, held)| !served.contains(held))?;
            let outage = self.of.settled(&failures, &held).outage(self.ways, only);
            if outage.is_some() || held.values().any(|holders| holders.len() > 1) {
                return Some(Broken { after: held, outage });
            }
            served.push(held);
            None
        };
        orders.iter().find_map(|steps| self.starts.iter().find_map(|start| run(start, steps)))
    }

    /// All failures of these steps, and the holders after them.
    fn run(&self, start: &Holders, steps: &[Vec<Failure>]) -> Option<(Failures<'a>, Holders)> {
        let (mut failed, mut held, mut last) = (Vec::new(), Cow::Borrowed(start), None);
        for step in steps {
            failed.extend_from_slice(step);
            let failures = last.insert(Failures::of(self.of.system(), failed.iter().copied()));
            held = Cow::Owned(self.held(failures, &held));
        }
        Some((last?, held.into_owned()))
    }

    /// The holders of each VIP on the way after these failures.
    pub fn held(&self, failures: &Failures<'a>, before: &Holders) -> Holders {
        let after = self.of.after(failures, before);
        self.touched.groups.iter().map(|group| (*group, after.masters(*group))).collect()
    }

    /// Whether a unit can hold a VIP on the way while all is healthy.
    pub fn can_hold(&self, unit: Id<Unit>) -> bool {
        let unit_of = |id: &Id<VrrpClaim>| self.of.system().vrrps[*id].unit;
        self.starts.iter().any(|start| start.values().flatten().any(|id| unit_of(id) == unit))
    }
}

/// All orders of a few failures.
fn permutations(failed: &[Failure]) -> Vec<Vec<Failure>> {
    if failed.len() < 2 {
        return vec![failed.to_vec()];
    }
    let mut all = Vec::new();
    for (n, first) in failed.iter().enumerate() {
        let rest: Vec<Failure> = failed.iter().enumerate().filter(|(m, _)| *m != n).map(|(_, one)| *one).collect();
        all.extend(permutations(&rest).into_iter().map(|mut order| {
            order.insert(0, *first);
            order
        }));
    }
    all
}
