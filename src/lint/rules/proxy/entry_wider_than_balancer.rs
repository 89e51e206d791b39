use rustc_hash::FxHashSet;

use crate::lint::members::place;
use crate::lint::widths::{Widths, widths};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// Connections that nginx accepts, but not the balancer behind it, wait in the kernel without an answer. The reverse is
/// `entry-narrower-than-balancer`, which has another effect and another fix.
pub const RULE: Rule = Rule {
    name: "entry-wider-than-balancer",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/entry-wider-than-balancer.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    // Nodes declared together do the same, and all ports of a process share what it has.
    let mut seen = FxHashSet::default();
    let mut first = |width: &Widths<'_>| seen.insert((system.units[width.outer.unit].component, width.at));
    for width in widths(context).into_iter().filter(|width| first(width)) {
        let (outer, inner, entry, most) = (width.outer, width.inner, width.entry, width.most);
        let Some(connections) = entry.connections.known() else { continue };
        // One worker at least; two connections a session.
        let workers = entry.workers.known().copied().unwrap_or(1).max(1);
        let sessions = connections.saturating_mul(workers) / 2;
        let said = entry.connections.is_written() || entry.workers.is_written();
        if sessions <= most || most < 1 || !(said || width.written) {
            continue;
        }
        let (name, target) = (&system.listens[outer.listen].name, &system.listens[inner.listen].name);
        sink.finding(format!("`{name}` accepts {sessions} sessions, but `{target}` behind it only {most}"))
            .label(
                place(&entry.connections, outer.span),
                format!("{connections} connections per worker, two per session"),
            )
            .label(entry.workers.span(), format!("{workers} {}", if workers == 1 { "worker" } else { "workers" }))
            .label(width.at, width.limit())
            // nginx's default limit was not chosen.
            .confidence(if said { Confidence::Likely } else { Confidence::Possible })
            .note(
                "further clients are connected to nginx but get no answer: they wait for their own time-out instead of \
                 being refused at once",
            )
            .help("write a higher maxconn= at the balancer, or fewer connections= at nginx")
            .help_in_files("write a higher `maxconn` in `global` of HAProxy, or fewer `worker_connections` in nginx")
            .emit();
    }
}
