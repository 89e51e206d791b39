//! How long clients wait after failures.

use crate::system::{Id, Unit};

use super::downtime::Downtime;
use super::fault::{Fault, Thing};
use super::search::{Failed, Search};
use super::trial::Trial;

impl<'a> Search<'_, 'a> {
    /// How long failures last that cut clients off, if the entry works again once Docker has restarted the programs that ended.
    pub(super) fn restarts(&self, trial: &Trial<'_, 'a>, set: &[Failed]) -> Option<Downtime> {
        let restart = |failed: &Failed| match failed {
            (Thing::Unit(unit), Fault::Exits) => self.times.restart(*unit),
            _ => None,
        };
        let boot = set.iter().filter_map(restart).reduce(Downtime::with)?;
        let rest: Vec<Failed> = set.iter().copied().filter(|failed| restart(failed).is_none()).collect();
        (rest.is_empty() || self.broken(trial, &rest).is_none()).then(|| boot.with(self.downtime(trial, &rest)))
    }

    /// How long clients wait if everything on the way stops at once and starts again.
    pub(super) fn cold_start(&self) -> Option<Downtime> {
        self.touched.units.iter().try_fold(Downtime::default(), |downtime, unit| {
            let boot = self.times.restart(*unit)?;
            let proxies = self.before.get(unit).into_iter().flatten();
            let noticed = proxies.map(|listen| self.times.returns(*listen)).fold(Downtime::default(), Downtime::with);
            Some(downtime.with(boot.then(noticed)))
        })
    }

    /// How long clients wait after failures that the entry survives.
    pub(super) fn downtime(&self, trial: &Trial<'_, 'a>, set: &[Failed]) -> Downtime {
        set.iter().map(|(thing, fault)| self.wait(trial, *thing, *fault)).fold(Downtime::default(), Downtime::with)
    }

    fn wait(&self, trial: &Trial<'_, 'a>, thing: Thing, fault: Fault) -> Downtime {
        let system = self.system();
        let together = |downtime: Downtime, unit: Id<Unit>| downtime.with(self.wait_for(trial, unit, fault));
        match thing {
            Thing::Unit(unit) => self.wait_for(trial, unit, fault),
            Thing::Host(host) => {
                let units = self.touched.units.iter().copied().filter(|unit| system.units[*unit].host == host);
                units.fold(Downtime::default(), together)
            }
            Thing::Segment(segment) => {
                let links = self.touched.links.iter().filter(|(_, on)| *on == segment);
                links.map(|(unit, _)| *unit).fold(Downtime::default(), together)
            }
        }
    }

    fn wait_for(&self, trial: &Trial<'_, 'a>, unit: Id<Unit>, fault: Fault) -> Downtime {
        let system = self.system();
        let mut downtime = Downtime::default();
        for (group, own) in self.instances.get(&unit).into_iter().flatten().filter(|_| trial.can_hold(unit)) {
            let mut others = self.of.elections[*group].members().iter();
            if let Some(next) = others.find(|member| member.claim.unit != unit) {
                downtime = downtime.with(self.times.moves(&system.vrrps[*own], next, fault));
            }
        }
        if fault == Fault::Keepalived || matches!(fault, Fault::Check(..)) {
            return downtime;
        }
        let before = self.before.get(&unit).into_iter().flatten();
        let downtime = before.fold(downtime, |downtime, listen| downtime.with(self.times.avoids(*listen, fault)));
        downtime.with(self.times.leads(system.units[unit].component, fault))
    }
}
