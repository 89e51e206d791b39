use std::collections::{BTreeMap, BTreeSet};

use crate::lint::members::few;
use crate::lint::proxies::{component, proxies, written};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Form, Id, Unit};

/// Each balancer checks each server. The limit is a choice: below half a second, a check costs more than an earlier
/// result is worth.
pub const RULE: Rule = Rule {
    name: "check-too-frequent",
    level: Level::Warning,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/check-too-frequent.md"),
    check: Check::Both(check),
};

/// Milliseconds.
const SHORTEST: u64 = 500;

/// Places with their milliseconds and how many servers are checked.
type Intervals = Vec<(Span, u64, usize)>;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let files = system.form == Form::Files;
    let mut seen = BTreeSet::new();
    // In files, one habit is one finding.
    let mut found: BTreeMap<(Id<Unit>, Option<Span>), Intervals> = BTreeMap::new();
    for proxy in proxies(context) {
        let Some(probe) = &proxy.check else { continue };
        for fact in [&probe.every, &probe.down] {
            let (Some(span), Some(ms)) = (written(fact), fact.known().copied()) else { continue };
            // Zero is `check-out-of-range`.
            if ms > 0 && ms < SHORTEST && seen.insert(span) {
                let key = (proxy.unit, (!files).then_some(span));
                found.entry(key).or_default().push((span, ms, proxy.servers.len()));
            }
        }
    }
    for ((unit, _), mut places) in found {
        places.sort();
        let balancers = u64::try_from(component(system, unit).units.len()).unwrap_or(1);
        let who = if balancers > 1 { format!(" from each of {balancers} balancers") } else { String::new() };
        let Some(shortest) = places.iter().map(|(_, ms, _)| *ms).min() else { continue };
        let rate = (1000 / shortest).saturating_mul(balancers);
        let spans: Vec<Span> = places.iter().map(|(span, ..)| *span).collect();
        let labels = places.into_iter().map(|(span, ms, servers)| {
            let each = if servers > 1 { format!(", for each of {servers} servers") } else { String::new() };
            (span, format!("every {ms} ms{who}{each}"))
        });
        sink.finding(format!("each server gets {rate} health checks a second"))
            .labels(few(labels))
            .confidence(Confidence::Likely)
            .note(
                "each check opens a connection; a busy server that answers one late is marked as down, and the others \
                 get its load",
            )
            .help("write every=\"2s\" with fall=2: a dead server is marked as down after a few seconds")
            .help_in_files(
                "write `inter 2s` with `fall 2`: a dead server is marked as down after a few seconds. A number without a \
                 unit is in milliseconds",
            )
            .fix(Some(fix(&spans, "\"2s\"")))
            .fix_in_files(Some(fix(&spans, "2s")))
            .emit();
    }
}

fn fix(places: &[Span], time: &str) -> Fix {
    let edits = places.iter().map(|span| (*span, time.to_owned())).collect();
    Fix { title: "check every 2 seconds".to_owned(), safe: false, edits }
}
