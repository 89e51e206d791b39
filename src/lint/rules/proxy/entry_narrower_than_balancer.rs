use std::collections::{BTreeMap, BTreeSet};

use crate::lint::members::place;
use crate::lint::widths::{Widths, widths};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;

/// A session needs two connections of nginx, so the number of the balancer is enough for only half as many sessions
/// there.
pub const RULE: Rule = Rule {
    name: "entry-narrower-than-balancer",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/entry-narrower-than-balancer.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    if !context.is_complete() {
        return;
    }
    let system = context.system;
    // All ports that lead to the same limit: together they may be enough for it.
    let mut ports: BTreeMap<Span, Vec<Widths<'_>>> = BTreeMap::new();
    // A limit that is the balancer's default was not chosen.
    for width in widths(context).into_iter().filter(|width| width.written) {
        ports.entry(width.at).or_default().push(width);
    }
    for widths in ports.into_values() {
        let mut units = BTreeSet::new();
        let mut entries = widths.iter().filter(|width| units.insert(width.outer.unit));
        // Without workers=, nginx has one per processor, and their number is unknown here.
        let room = entries.try_fold(0_i64, |room, width| {
            let (connections, workers) = (width.entry.connections.known()?, width.entry.workers.known()?);
            Some(room.saturating_add(connections.saturating_mul(*workers)))
        });
        let Some(connections) = room.filter(|room| *room > 0) else { continue };
        // Without a VIP as well: one balancer has all sessions when the others are down.
        let Some(width) = widths.iter().min_by_key(|width| width.each) else { continue };
        let Widths { outer, inner, entry, each, at, .. } = width;
        let sessions = connections / 2;
        if sessions >= *each {
            continue;
        }
        let (name, target) = (&system.listens[outer.listen].name, &system.listens[inner.listen].name);
        let workers = entry.workers.known().copied().unwrap_or(1);
        sink.finding(format!("`{name}` accepts {sessions} sessions, but `{target}` behind it could take {each}"))
            .label(place(&entry.connections, outer.span), "connections per worker, two per session")
            .label(entry.workers.span(), format!("{workers} {}", if workers == 1 { "worker" } else { "workers" }))
            .label(*at, format!("{each} at once"))
            // The same number at both was meant to be the same width. Any other may be: clients can come another way too.
            .confidence(if connections == *each { Confidence::Likely } else { Confidence::Possible })
            .note(
                "nginx refuses further clients (\"worker_connections are not enough\" in its log), although the \
                 balancers could take them",
            )
            .help(format!(
                "raise connections= until all workers together have {}, or write a lower maxconn= at the balancer",
                each.saturating_mul(2)
            ))
            .emit();
    }
}
