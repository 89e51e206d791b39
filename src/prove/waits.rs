//! How long clients wait after failures.

use crate::system::{Id, Unit};

use super::away::Away;
use super::fault::{Fault, Thing};
use super::search::{Failed, Search};
use super::trial::Trial;

impl<'a> Search<'_, 'a> {
    /// How long failures last that cut clients off, if the entry works again once Docker has restarted the programs that ended.
    pub(super) fn restarts(&self, trial: &Trial<'_, 'a>, set: &[Failed]) -> Option<Away> {
        let restart = |failed: &Failed| match failed {
            (Thing::Unit(unit), Fault::Exits) => self.times.restart(*unit),
            _ => None,
        };
        let boot = set.iter().filter_map(restart).reduce(Away::with)?;
        let rest: Vec<Failed> = set.iter().copied().filter(|failed| restart(failed).is_none()).collect();
        (rest.is_empty() || self.broken(trial, &rest).is_none()).then(|| boot.with(self.away(trial, &rest)))
    }

    /// How long clients wait if everything on the way stops at once and starts again.
    pub(super) fn cold_start(&self) -> Option<Away> {
        self.touched.units.iter().try_fold(Away::default(), |away, unit| {
            let boot = self.times.restart(*unit)?;
            let proxies = self.before.get(unit).into_iter().flatten();
            let noticed = proxies.map(|listen| self.times.returns(*listen)).fold(Away::default(), Away::with);
            Some(away.with(boot.then(noticed)))
        })
    }

    /// How long clients wait after failures that the entry survives.
    pub(super) fn away(&self, trial: &Trial<'_, 'a>, set: &[Failed]) -> Away {
        set.iter().map(|(thing, fault)| self.wait(trial, *thing, *fault)).fold(Away::default(), Away::with)
    }

    fn wait(&self, trial: &Trial<'_, 'a>, thing: Thing, fault: Fault) -> Away {
        let system = self.system();
        let together = |away: Away, unit: Id<Unit>| away.with(self.wait_for(trial, unit, fault));
        match thing {
            Thing::Unit(unit) => self.wait_for(trial, unit, fault),
            Thing::Host(host) => {
                let units = self.touched.units.iter().copied().filter(|unit| system.units[*unit].host == host);
                units.fold(Away::default(), together)
            }
            Thing::Segment(segment) => {
                let links = self.touched.links.iter().filter(|(_, on)| *on == segment);
                links.map(|(unit, _)| *unit).fold(Away::default(), together)
            }
        }
    }

    fn wait_for(&self, trial: &Trial<'_, 'a>, unit: Id<Unit>, fault: Fault) -> Away {
        let system = self.system();
        let mut away = Away::default();
        for (group, own) in self.instances.get(&unit).into_iter().flatten().filter(|_| trial.can_hold(unit)) {
            let mut others = self.of.elections[*group].members().iter();
            if let Some(next) = others.find(|member| member.claim.unit != unit) {
                away = away.with(self.times.moves(&system.vrrps[*own], next, fault));
            }
        }
        if fault == Fault::Keepalived || matches!(fault, Fault::Check(..)) {
            return away;
        }
        let before = self.before.get(&unit).into_iter().flatten();
        let away = before.fold(away, |away, listen| away.with(self.times.avoids(*listen, fault)));
        away.with(self.times.leads(system.units[unit].component, fault))
    }
}
