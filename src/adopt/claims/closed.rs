//! Servers on a port where their member does not listen.

use rustc_hash::{FxHashMap, FxHashSet};

use super::{Builder, Passes};
use crate::source::Spanned;
use crate::system::{Effect, Fact, Id, LineClaim, ListenClaim, Unit};

/// A port to which a proxy connects.
pub(in crate::adopt) struct Destination {
    /// The proxy.
    pub from: Id<Unit>,
    /// The name that it has for the server.
    pub name: String,
    /// The address or host name.
    pub host: String,
    /// The port.
    pub port: Spanned<i64>,
    /// Whether only the health check connects there.
    pub is_check: bool,
}

/// The member that is there, the port that was probably meant, and whether only the host has the wanted one.
pub(in crate::adopt) type Closed = (Id<Unit>, Option<Id<ListenClaim>>, bool);

/// The ports of all members.
#[derive(Default)]
pub(in crate::adopt) struct Ports {
    /// Ports on which a member listens.
    open: FxHashSet<(Id<Unit>, i64)>,
    /// Members with a port whose number is not known.
    pub unsure: FxHashSet<Id<Unit>>,
    /// Ports of the host, by the container to which they lead.
    pub published: FxHashMap<(Id<Unit>, i64), Id<ListenClaim>>,
}

impl<'f> Builder<'f> {
    /// Claims that no program listens at a destination, where that is certain.
    pub(super) fn closed(&mut self, passes: &Passes<'f>) {
        let mut destinations = std::mem::take(&mut self.destinations);
        destinations.retain(|to| self.reached(to.from, &to.host, to.port.value).is_none());
        if destinations.is_empty() {
            return;
        }
        let ports = self.ports();
        let answers: Vec<_> = passes.iter().map(|pass| pass.closed_ports(self, &ports, &destinations)).collect();
        for (n, to) in destinations.iter().enumerate() {
            let answer = answers.iter().find_map(|answers| *answers.get(n)?);
            let found = match self.container_at(to.from, &to.host) {
                Some(unit) => ports.closed(unit, to.port.value, answer),
                None => answer,
            };
            let Some((by, listen, published)) = found else { continue };
            let meant = listen.map(|listen| &self.system.listens[listen].port);
            let instead = meant.and_then(|port| port.known().copied());
            let effect = Effect::PortClosed { by, port: to.port.value, instead, published, check: to.is_check };
            let others = meant.map(Fact::span).into_iter().filter(|span| span.is_some()).collect();
            self.system.lines.push(LineClaim { unit: to.from, effect, at: to.port.span, others });
        }
    }

    fn ports(&self) -> Ports {
        let system = &self.system;
        let mut ports = Ports::default();
        for listen in system.listens.values() {
            match listen.port.known() {
                Some(port) => ports.open.insert((listen.unit, *port)),
                None => ports.unsure.insert(listen.unit),
            };
        }
        for claim in system.publishes.values() {
            ports.published.extend(claim.port.known().map(|port| ((claim.unit, *port), claim.listen)));
        }
        ports
    }
}

impl Ports {
    /// Whether a port of a member is closed. `answer`: what its program says, which counts if the claims do not decide.
    pub fn closed(&self, unit: Id<Unit>, port: i64, answer: Option<Closed>) -> Option<Closed> {
        if self.open.contains(&(unit, port)) {
            return None;
        }
        let published = self.published.get(&(unit, port)).map(|listen| (unit, Some(*listen), true));
        published.or(answer.filter(|_| !self.unsure.contains(&unit)))
    }
}
