//! What programs are asked about their closed ports.

use rustc_hash::{FxHashMap, FxHashSet};

use super::Builder;
use crate::source::Spanned;
use crate::system::{Id, ListenClaim, Unit};

/// A port to which a proxy connects.
pub(in crate::readers) struct Destination {
    /// The proxy.
    pub from: Id<Unit>,
    /// The name that it has for the server.
    pub name: String,
    /// The address or host name.
    pub host: Spanned<String>,
    /// The port.
    pub port: Spanned<i64>,
    /// Whether only the health check connects there.
    pub is_check: bool,
}

/// The member that is there, the port that was probably meant, and whether only the host has the wanted one.
pub(in crate::readers) type Closed = (Id<Unit>, Option<Id<ListenClaim>>, bool);

/// The ports of all members.
#[derive(Default)]
pub(in crate::readers) struct Ports {
    /// Ports on which a member listens.
    open: FxHashSet<(Id<Unit>, i64)>,
    /// Members with a port whose number is not known.
    pub unsure: FxHashSet<Id<Unit>>,
    /// Ports of the host, by the container to which they lead.
    pub published: FxHashMap<(Id<Unit>, i64), Id<ListenClaim>>,
}

impl Builder<'_> {
    /// The ports that are claimed so far.
    pub(super) fn ports(&self) -> Ports {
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
