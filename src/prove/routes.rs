//! Proxies and dependencies on the path: why one does not serve, and what is assumed of its servers.

use crate::derive::availability::{self, Destination};
use crate::source::Span;
use crate::system::{Avoids, Doubt, Form, ForwardClaim, Id, Program};
use crate::values::Mode;

use super::cause::Explanation;
use super::search::Search;
use super::{Cause, Entry};

/// No server of a forward answers.
pub(super) fn no_server(search: &Search<'_, '_>, forward: Id<ForwardClaim>) -> Explanation {
    let (system, claim) = (search.system(), &search.system().forwards[forward]);
    let unit = &system.units[claim.unit];
    let unused = search.of.proxy(forward).and_then(|proxy| proxy.servers.iter().find(|server| !server.is_used()));
    let dead = search.of.servers(forward).find(|server| server.to == Destination::Nowhere);
    let (why, label, help) = match (dead, unused) {
        (Some(server), _) => (
            ": nothing answers at a server's address",
            (server.at, "does not answer"),
            "correct the address or the port",
        ),
        (_, Some(server)) => (
            ": it never uses one that is disabled or has weight 0",
            (server.span, "gets no connections"),
            "enable the server, with a weight above 0; make it a backup if it is only for failures",
        ),
        _ => ("", (claim.to.span, "connections go here"), "add another server, on another host"),
    };
    let name = if dead.is_some() { &unit.name.value } else { &system.components[unit.component].name.value };
    let needed = claim.targets.first().filter(|_| claim.listen.is_none());
    let step = match needed.map(|to| &system.components[system.units[system.listens[to.listen].unit].component]) {
        Some(other) => format!("`{name}` needs `{}`, and reaches no working node of it{why}", other.name.value),
        None => format!("`{name}` reaches no working server{why}"),
    };
    Explanation { steps: vec![step], labels: vec![(label.0, label.1.to_owned())], help: help.to_owned() }
}

/// A proxy keeps using the failed server at `at`.
pub(super) fn not_avoided(
    search: &Search<'_, '_>,
    forward: Id<ForwardClaim>,
    at: Span,
    symptom: Avoids,
) -> Explanation {
    let system = search.system();
    let proxy = &system.components[system.units[system.forwards[forward].unit].component];
    let what = match symptom {
        Avoids::Nothing | Avoids::Dead => "is down",
        Avoids::Hung => "accepts connections and does not answer",
        Avoids::Failing => "answers, but cannot serve",
    };
    let is_http = search.of.proxy(forward).is_some_and(|of| of.mode.known() == Some(&Mode::Http));
    let help = match (proxy.program, system.form) {
        (Program::Nginx, _) if is_http || symptom == Avoids::Dead => "let `proxy_next_upstream` cover this failure",
        (Program::Nginx, _) => {
            "put HAProxy in front of these servers: `stream` of nginx only notices failed connections"
        }
        (_, Form::Topology) => "use a check that waits for an answer: kind=\"http\", or `send` and `expect`",
        (_, Form::Files) => "add `check` to the servers, with `option httpchk` or a `tcp-check expect`",
    };
    let steps = vec![format!("`{}` keeps sending clients to a server that {what}", proxy.name.value)];
    Explanation { steps, labels: vec![(at, "stays in use".to_owned())], help: help.to_owned() }
}

/// Adds that the failed part is a dependency of an application.
pub(super) fn dependency(search: &Search<'_, '_>, forward: Id<ForwardClaim>, said: &mut Explanation) {
    let (system, claim) = (search.system(), &search.system().forwards[forward]);
    let name = &system.components[system.units[claim.unit].component].name.value;
    said.labels.push((claim.to.span, format!("`{name}` needs this")));
    if system.form == Form::Topology {
        said.help = format!("{}; if `{name}` also serves without it, write needed=\"never\"", said.help);
    }
}

/// Where the path leaves what hacc can see, so that the data at risk is unknown, or a VIP does not follow what serves at it.
pub(super) fn gaps(search: &Search<'_, '_>, entry: &Entry) -> Option<Cause> {
    let system = search.system();
    if let Some(unit) = entry.unchecked.map(|unit| &system.units[unit]) {
        let name = &system.components[unit.component].name.value;
        let text = format!("`{name}` runs beside this VIP, which stays on its host if `{name}` fails or hangs");
        return Some(Cause::gap(text, entry.at, Doubt::Survival));
    }
    if let Some(server) = search.touched.external.first() {
        let text = "hacc has only the address of this server: it is assumed to work, and its data is not known";
        return Some(Cause::gap(text.to_owned(), server.name(system).span, Doubt::Data));
    }
    let is_bare = matches!(entry.ways[..], [availability::Entry::Held(..)]);
    is_bare.then(|| Cause::gap("hacc does not know what serves at this VIP".to_owned(), entry.at, Doubt::Data))
}

/// Proxies that leave it to their clients to get away from a hung server.
pub(super) fn assumptions(search: &Search<'_, '_>) -> Vec<(String, Span)> {
    let system = search.system();
    let forwards = search.touched.forwards.iter().filter(|id| search.of.moves_on(**id, Avoids::Hung));
    let unnoticed = forwards.filter_map(|id| {
        let server = search.of.servers(*id).find(|server| server.avoids == Avoids::Dead)?;
        search.of.servers(*id).filter(|server| !server.is_backup).nth(1)?;
        let name = &system.components[system.units[system.forwards[*id].unit].component].name.value;
        Some((
            format!("`{name}` does not notice a hung server: clients reconnect until they get another one"),
            server.at,
        ))
    });
    unnoticed.collect()
}
