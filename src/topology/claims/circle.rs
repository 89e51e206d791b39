use rustc_hash::FxHashMap;

use crate::diagnostic::Diagnostic;
use crate::source::Span;
use crate::system::{Component, Id};

use super::Builder;

/// A port of a component.
type Port<'s> = (Id<Component>, &'s str);

/// A component, the one for which it waits, and where that is written.
type Wait = (Id<Component>, (Id<Component>, Span));

impl Builder<'_> {
    /// Finds chains of forwards that lead back to their start: a connection would never arrive. The report shows every
    /// step. Iterative depth-first search over ports; each port forwards to at most one other.
    pub(super) fn check_circles(&mut self) {
        let mut steps: FxHashMap<Port<'_>, (Port<'_>, Span)> = FxHashMap::default();
        let mut starts = Vec::new();
        for forward in self.system.forwards.values() {
            let by_address = || forward.elsewhere.iter().find_map(|server| server.declared);
            let Some(to) = forward.targets.first().map(|target| target.listen).or_else(by_address) else { continue };
            // A forward without a port of its own only sends requests.
            let Some(listen) = forward.listen else { continue };
            let from = self.port_of(listen);
            if steps.insert(from, (self.port_of(to), forward.to.span)).is_none() {
                starts.push(from);
            }
        }
        let mut finished: FxHashMap<Port<'_>, usize> = FxHashMap::default();
        let mut circles = Vec::new();
        for (round, start) in starts.into_iter().enumerate() {
            let mut path = Vec::new();
            let mut at = start;
            while let Some((next, span)) = steps.get(&at) {
                match finished.get(&at) {
                    Some(earlier) if *earlier == round => {
                        let begin = path.iter().position(|(port, _)| *port == at).unwrap_or(0);
                        circles.push(self.circle(&path[begin..]));
                        break;
                    }
                    Some(_) => break,
                    None => {}
                }
                finished.insert(at, round);
                path.push((at, *span));
                at = *next;
            }
        }
        self.problems.extend(circles);
    }

    fn port_of(&self, listen: Id<crate::system::ListenClaim>) -> Port<'_> {
        let listen = &self.system.listens[listen];
        (self.system.units[listen.unit].component, &listen.name)
    }

    fn circle(&self, steps: &[(Port<'_>, Span)]) -> Diagnostic {
        let name = |port: &Port<'_>| format!("{}/{}", self.system.components[port.0].name.value, port.1);
        let mut way: Vec<String> = steps.iter().map(|(port, _)| name(port)).collect();
        way.extend(steps.first().map(|(port, _)| name(port)));
        let mut report =
            Diagnostic::new("reference-cycle", format!("connections are forwarded in a circle: {}", way.join(" → ")));
        for ((port, span), to) in steps.iter().zip(way.iter().skip(1)) {
            report = report.label(*span, format!("`{}` forwards to `{to}`", name(port)));
        }
        report.help("write a service outside of this circle in one of these `to=`")
    }

    /// Finds components that wait for each other: none of them would start. Each component waits for few others, and every one of them is
    /// visited once.
    pub(super) fn check_order(&mut self) {
        let after: FxHashMap<Id<Component>, Vec<(Id<Component>, Span)>> = (self.system.applications.values())
            .map(|claim| (claim.application, claim.own.after.iter().map(|after| (after.value, after.span)).collect()))
            .collect();
        let mut finished: FxHashMap<Id<Component>, bool> = FxHashMap::default();
        let mut reports: Vec<Vec<Wait>> = Vec::new();
        for start in self.system.components.iter().map(|(id, _)| id).filter(|id| after.contains_key(id)) {
            let mut path: Vec<(Id<Component>, usize)> = vec![(start, 0)];
            if finished.contains_key(&start) {
                continue;
            }
            finished.insert(start, false);
            while let Some((at, next)) = path.last_mut() {
                let Some((to, _)) = after.get(at).and_then(|after| after.get(*next)).copied() else {
                    finished.insert(*at, true);
                    path.pop();
                    continue;
                };
                *next += 1;
                match finished.get(&to) {
                    Some(true) => {}
                    Some(false) => {
                        let begin = path.iter().position(|(id, _)| *id == to).unwrap_or(0);
                        reports.push(path[begin..].iter().map(|(id, next)| (*id, after[id][next - 1])).collect());
                    }
                    None => {
                        finished.insert(to, false);
                        path.push((to, 0));
                    }
                }
            }
        }
        for steps in reports {
            self.report_order(&steps);
        }
    }

    fn report_order(&mut self, steps: &[Wait]) {
        let name = |id: Id<Component>| format!("`{}`", self.system.components[id].name.value);
        let mut report = Diagnostic::new("start-cycle", "components wait for each other to start");
        for (from, (to, span)) in steps {
            report = report.label(*span, format!("{} starts after {}", name(*from), name(*to)));
        }
        self.problems.push(report.note("Docker Compose refuses the whole file").help("remove one of these `after`"));
    }
}
