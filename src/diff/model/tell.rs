//! From differences to changes in words and in order.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::source::Span;
use crate::system::{Program, System, Unit};

use super::super::Side;
use super::compare::RawChange;
use super::items::{FactValue, Kind};
use super::labels::{BACKUP, WEIGHT};
use super::names::Common;
use super::portrait::{ADDRESS, PUBLISHED};
use super::{Aspect, Change, Sort, Subject, means, words};

/// The order of changes: by what they are about, by component, by kind, then as they were found.
type Rank = (u8, usize, Kind);

struct Teller<'a, 'c> {
    systems: [&'a System; 2],
    common: &'c Common<'a>,
    several: FxHashSet<Program>,
    /// The place of each component by its new name; removed ones come last.
    components: FxHashMap<&'a str, usize>,
    /// What each unit is.
    units: FxHashMap<&'a str, Program>,
    /// Components of the new side with a node that runs as a package.
    packaged: FxHashSet<&'a str>,
    found: Vec<(Rank, Change)>,
}

pub(super) fn tell<'a>(
    (old, new): (&'a Side, &'a Side),
    common: &Common<'a>,
    drafts: Vec<RawChange<'a, '_>>,
) -> Vec<Change> {
    let systems = [&old.checked.system, &new.checked.system];
    let mut components = FxHashMap::default();
    let now = systems[1].components.values().map(|of| of.name.value.as_str());
    for name in now.chain(systems[0].components.values().map(|of| common.old.component(&of.name.value))) {
        let next = components.len();
        components.entry(name).or_insert(next);
    }
    let program = |unit: &'a Unit| (unit.name.value.as_str(), systems[1].components[unit.component].program);
    let units = systems[1].units.values().map(program).collect();
    let several = words::several(systems);
    let packaged =
        systems[1].components.values().filter(|of| of.units.iter().any(|unit| systems[1].is_packaged(*unit)));
    let packaged = packaged.map(|of| of.name.value.as_str()).collect();
    let mut teller = Teller { systems, common, several, components, units, packaged, found: Vec::new() };
    teller.names(old, new);
    teller.units();
    for draft in drafts {
        teller.draft(draft);
    }
    // Stable: changes with the same place stay in the order in which they were found.
    teller.found.sort_by_key(|(place, _)| *place);
    let mut changes: Vec<Change> = teller.found.into_iter().map(|(_, change)| change).collect();
    // A common consequence of several changes of a thing is reported with the first of them.
    let mut said: FxHashSet<(String, String)> = FxHashSet::default();
    for change in &mut changes {
        if let Some(means) = &change.means
            && !said.insert((change.about.clone(), means.clone()))
        {
            change.means = None;
        }
    }
    changes
}

impl<'a> Teller<'a, '_> {
    /// The renamed topology, components and units.
    fn names(&mut self, old: &'a Side, new: &'a Side) {
        let renamed = |subject: Subject, about: String, was: (&str, Span), is: (&str, Span)| Change {
            sort: Sort::Renamed,
            subject,
            aspect: Aspect::Whole,
            about,
            members: Vec::new(),
            fact: None,
            old: Some(was.0.to_owned()),
            new: Some(is.0.to_owned()),
            means: None,
            before: vec![was.1],
            after: vec![is.1],
        };
        let packaged = new.checked.system.hosts.values().filter(|host| host.packages.is_some());
        let packaged: rustc_hash::FxHashSet<&str> = packaged.map(|host| host.name.value.as_str()).collect();
        for [was, is] in &old.renamed_hosts {
            let mut change =
                renamed(Subject::Other, format!("host {}", is.value), (&was.value, was.span), (&is.value, is.span));
            let then = if packaged.contains(is.value.as_str()) { "" } else { ", and all its containers are recreated" };
            change.means = Some(format!("its files are in {}/ now{then}", is.value));
            self.found.push(((0, 0, Kind::Host), change));
        }
        let (was, is) = (&old.checked.system.name, &new.checked.system.name);
        if self.common.renamed {
            let mut change =
                renamed(Subject::Other, format!("topology {}", is.value), (&was.value, was.span), (&is.value, is.span));
            change.means = means::topology_renamed(&old.checked.system);
            self.found.push(((0, 0, Kind::Topology), change));
        }
        let [before, after] = self.systems;
        let now: FxHashMap<&str, _> = after.components.values().map(|of| (of.name.value.as_str(), of)).collect();
        for component in before.components.values() {
            let was = &component.name;
            let name = self.common.old.component(&was.value);
            let Some(of) = now.get(name).filter(|_| name != was.value) else { continue };
            let about = format!("{} {name}", of.program.word());
            let change = renamed(Subject::Component(of.program), about, (&was.value, was.span), (name, of.name.span));
            self.found.push(((3, self.components[name], Kind::Component(of.program)), change));
        }
        let now: FxHashMap<&str, &Unit> = after.units.values().map(|unit| (unit.name.value.as_str(), unit)).collect();
        for unit in before.units.values() {
            let was = &unit.name;
            let name = self.common.old.unit(&was.value);
            let Some(is) = now.get(name).filter(|_| name != was.value) else { continue };
            let component = &after.components[is.component];
            if !self.common.units.contains(name) || component.name.value == name {
                continue;
            }
            let about = words::unit(component.program, name);
            let mut change =
                renamed(Subject::Member(component.program), about, (&was.value, was.span), (name, is.name.span));
            change.means = means::unit_renamed(component.program, unit, name);
            self.found.push(((4, self.components[component.name.value.as_str()], Kind::Unit), change));
        }
    }

    /// Units that were added to an existing component, or removed from one that stays.
    fn units(&mut self) {
        let [before, after] = self.systems;
        let same = |system: &'a System, old: bool| -> FxHashSet<(Program, &'a str)> {
            let name = |name: &'a str| if old { self.common.old.component(name) } else { name };
            system.components.values().map(|of| (of.program, name(&of.name.value))).collect()
        };
        let (was, is) = (same(before, true), same(after, false));
        for (system, sort) in [(after, Sort::Added), (before, Sort::Removed)] {
            for unit in system.units.values() {
                let component = &system.components[unit.component];
                let (mut name, mut home) = (unit.name.value.as_str(), component.name.value.as_str());
                if sort == Sort::Removed {
                    (name, home) = (self.common.old.unit(name), self.common.old.component(home));
                }
                let program = component.program;
                let stays = was.contains(&(program, home)) && is.contains(&(program, home));
                if !stays || self.common.units.contains(name) {
                    continue;
                }
                let (place, span) = (words::place(system, unit), vec![unit.span]);
                let change = Change {
                    sort,
                    subject: Subject::Member(program),
                    aspect: Aspect::Whole,
                    about: words::unit(program, &unit.name.value),
                    members: Vec::new(),
                    fact: None,
                    old: (sort == Sort::Removed).then(|| place.clone()),
                    new: (sort == Sort::Added).then_some(place),
                    means: (sort == Sort::Removed).then(|| means::unit_removed(program, unit)).flatten(),
                    before: if sort == Sort::Removed { span.clone() } else { Vec::new() },
                    after: if sort == Sort::Added { span } else { Vec::new() },
                };
                self.found.push(((4, self.components[home], Kind::Unit), change));
            }
        }
    }

    fn draft(&mut self, draft: RawChange<'a, '_>) {
        let Some(thing) = draft.thing() else { return };
        let key = thing.key;
        if key.kind == Kind::Topology && draft.what.is_some_and(|what| what.0 == "name") {
            return;
        }
        let is_component = matches!(key.kind, Kind::Component(_));
        let all = self.common.sizes.get(key.component).copied().unwrap_or_default();
        // Facts of each member are reported for the member, even if there is only one.
        let own = draft.what.is_some_and(|what| [ADDRESS, PUBLISHED].contains(&what.0));
        let one = is_component && draft.members.len() == 1 && (all > 1 || own) && draft.members[0] != key.component;
        let (subject, about, members) = match draft.members.as_slice() {
            [member] if one => {
                let program = self.units.get(member).copied().unwrap_or(Program::Application);
                (Subject::Member(program), words::unit(program, member), Vec::new())
            }
            members if members.len() == all => (Subject::of(thing), words::about(thing, &self.several), Vec::new()),
            members => {
                let members = members.iter().map(|member| (*member).to_owned()).collect();
                (Subject::of(thing), words::about(thing, &self.several), members)
            }
        };
        let rank = match key.kind {
            Kind::Topology => 0,
            Kind::Host => 1,
            Kind::Network => 2,
            Kind::Component(_) if one => 4,
            Kind::Component(_) => 3,
            Kind::Secret => 6,
            _ => 5,
        };
        let kind = if one { Kind::Unit } else { key.kind };
        let component = self.components.get(key.component).copied().unwrap_or_default();
        let (old, new) = match draft.sort {
            Sort::Added => (None, words::summary(thing)),
            Sort::Removed => (words::summary(thing), None),
            _ => shown(&draft),
        };
        let fact = draft.what.filter(|_| draft.sort != Sort::Moved).map(|what| what.to_string());
        let means = means::of(&draft, self.packaged.contains(key.component));
        let aspect = Aspect::of(&draft);
        let RawChange { sort, before, after, .. } = draft;
        let change = Change { sort, subject, aspect, about, members, fact, old, new, means, before, after };
        self.found.push(((rank, component, kind), change));
    }
}

/// Both values as a topology has them.
fn shown(draft: &RawChange<'_, '_>) -> (Option<String>, Option<String>) {
    let usual = match draft.what.map(|what| what.0) {
        Some(WEIGHT) => Some("1"),
        Some(BACKUP) => Some("no"),
        _ => None,
    };
    let said = |value: Option<&FactValue<'_>>| value.map(ToString::to_string).or_else(|| usual.map(str::to_owned));
    let (old, new) = (said(draft.old), said(draft.new));
    // A text and a number that look alike are different values for the program.
    let quoted = |value: Option<&FactValue<'_>>, shown: Option<String>| match value {
        Some(FactValue::Text(text)) => Some(format!("\"{text}\"")),
        _ => shown,
    };
    let alike = old == new && !matches!(draft.old, Some(FactValue::Hidden(_)));
    if alike { (quoted(draft.old, old), quoted(draft.new, new)) } else { (old, new) }
}
