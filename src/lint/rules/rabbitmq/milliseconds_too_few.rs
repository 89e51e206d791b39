use std::collections::BTreeMap;

use crate::lint::members::{few, names};
use crate::lint::proxies::{proxies, written};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Effect, Form, Id, Unit};
use crate::values::PolicyValue;

/// A time that was written in seconds instead of milliseconds: in a policy, or in `haproxy.cfg`.
pub const RULE: Rule = Rule {
    name: "milliseconds-too-few",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/milliseconds-too-few.md"),
    check: Check::Both(check),
};

/// Keys, and the milliseconds below which a value is almost certainly a mistake.
const KEYS: [(&str, i64, &str); 2] = [
    ("expires", 10_000, "RabbitMQ deletes a queue, with all its messages, while its consumer reconnects"),
    ("message-ttl", 1_000, "messages expire before a busy consumer can get them"),
];

fn check(context: &Context<'_>, sink: &mut Sink) {
    for claim in context.system.policies.values() {
        for (key, least, note) in KEYS {
            let Some(value) = claim.get(key) else { continue };
            // 0 is intended: deliver at once or not at all.
            let PolicyValue::Integer(is @ 1..) = value.value else { continue };
            if is >= least {
                continue;
            }
            sink.finding(format!("`{key}` of policy `{}` is only {is} ms", claim.policy.value))
                .confidence(Confidence::Likely)
                .label(value.span, "milliseconds")
                .note(note)
                .help(format!("write {} for {is} s", is.saturating_mul(1_000)))
                .help_in_files(format!("write {} for {is} s", is.saturating_mul(1_000)))
                .emit();
        }
    }
    in_haproxy(context, sink);
    if context.system.form == Form::Topology {
        in_proxies(context, sink);
    }
}

/// Times of `haproxy.cfg`, one finding for each configuration.
fn in_haproxy(context: &Context<'_>, sink: &mut Sink) {
    let mut found: BTreeMap<Id<Unit>, BTreeMap<Span, (&str, u64)>> = BTreeMap::new();
    for line in context.system.lines.values() {
        if let Effect::Milliseconds { setting, ms } = &line.effect {
            found.entry(line.unit).or_default().insert(line.at, (setting, *ms));
        }
    }
    for (_, places) in found {
        let mut settings: Vec<&str> = places.values().map(|(setting, _)| *setting).collect();
        settings.sort_unstable();
        settings.dedup();
        let Some((_, ms)) = places.values().min_by_key(|(_, ms)| *ms) else { continue };
        let message = if settings.len() == 1 {
            format!("`{}` is only {ms} ms", settings[0])
        } else {
            format!("{} are only a few milliseconds", names(&settings))
        };
        // Of a time with its unit, it is not certain which one was meant.
        let seconds = places.values().all(|(_, ms)| *ms < 100);
        let help = if seconds {
            format!("write `{ms}s` for {ms} s: HAProxy takes a number without a unit as milliseconds")
        } else {
            "write a time that a slow client can keep, such as `30s`".to_owned()
        };
        let fix = Fix {
            title: "write seconds".to_owned(),
            safe: false,
            edits: places.iter().map(|(span, (_, ms))| (*span, format!("{ms}s"))).collect(),
        };
        sink.finding(message)
            .confidence(Confidence::Likely)
            .labels(few(places.iter().map(|(span, (_, ms))| (*span, format!("{ms} ms")))))
            .note("HAProxy ends connections that are only a little slow, and clients are disconnected again and again")
            .help_in_files(help)
            .fix_in_files(seconds.then_some(fix))
            .emit();
    }
}

/// Timeouts of a topology, which always have a unit.
fn in_proxies(context: &Context<'_>, sink: &mut Sink) {
    let mut short = BTreeMap::new();
    for times in proxies(context).map(|proxy| &proxy.timeouts) {
        for (time, least) in [(&times.connect, 10), (&times.client, 100), (&times.server, 100), (&times.idle, 100)] {
            short.extend(written(time).zip(time.known().copied().filter(|ms| (1..least).contains(ms))));
        }
    }
    let Some(ms) = short.values().min() else { return };
    sink.finding(format!("a timeout is only {ms} ms"))
        .confidence(Confidence::Likely)
        .labels(few(short.iter().map(|(span, ms)| (*span, format!("{ms} ms")))))
        .note("the proxy ends connections that are only a little slow: clients get 504 or are disconnected")
        .help("write seconds, such as \"5s\", or leave the timeout out")
        .emit();
}
