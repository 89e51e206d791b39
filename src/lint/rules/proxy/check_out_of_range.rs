use std::collections::BTreeSet;
use std::sync::LazyLock;

use crate::lint::members::place;
use crate::lint::proxies::proxies;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema::{self, Range};
use crate::source::Span;
use crate::system::{Form, ProbeClaim};

/// A check needs an interval, and at least one result. Ranges as seen with HAProxy 2.6 to 3.2 (which wraps larger
/// counts round) and keepalived 2.1.5 to 2.3.4 (fractions of a second since 2.3.2, `vrrp_parser.c`).
pub const RULE: Rule = Rule {
    name: "check-out-of-range",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/check-out-of-range.md"),
    check: Check::Both(check),
};

/// How many checks in a row may decide.
static COUNTS: LazyLock<&Range> = LazyLock::new(|| schema::range("haproxy/listen/check", "rise"));

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = BTreeSet::new();
    let seconds = schema::range("haproxy/vip/check", "every");
    for claim in context.system.vrrps.values() {
        for check in claim.commands() {
            for (name, count) in [("fall", &check.fall), ("rise", &check.rise)] {
                if let Some(count_is) = count.known() {
                    judge_count(name, *count_is, place(count, claim.span), &mut seen, sink);
                }
            }
            // Since 2.3.2, files can have fractions of a second.
            let files = context.system.form == Form::Files;
            let whole = |millis: u64| if files { millis.div_ceil(1_000).saturating_mul(1_000) } else { millis };
            let wrong = |millis: &&u64| !seconds.contains(whole(**millis));
            if let Some(every) = check.every.known().filter(wrong) {
                judge_every(*every, seconds, place(&check.every, claim.span), &mut seen, sink);
            }
            if let Some(timeout) = check.timeout.known().filter(wrong).filter(|_| check.timeout.is_written()) {
                judge_timeout(*timeout, seconds, place(&check.timeout, claim.span), &mut seen, sink);
            }
        }
    }
    // Ports that are declared together have one check.
    let checks = proxies(context).filter_map(|proxy| proxy.check.as_ref());
    for check in checks {
        judge_listen(check, &mut seen, sink);
    }
}

fn judge_listen(check: &ProbeClaim, seen: &mut BTreeSet<Span>, sink: &mut Sink) {
    for (name, count) in [("fall", &check.fall), ("rise", &check.rise)] {
        if let Some(value) = count.known().filter(|_| count.is_written()) {
            judge_count(name, *value, count.span(), seen, sink);
        }
    }
    let range = schema::range("haproxy/listen/check", "every");
    let every = &check.every;
    if let Some(value) = every.known().filter(|value| every.is_written() && !range.contains(**value)) {
        judge_every(*value, range, every.span(), seen, sink);
    }
    let statuses = schema::range("haproxy/listen/check", "status");
    if let Some(status) =
        check.asks.status.filter(|status| !statuses.contains(status.value) && seen.insert(status.span))
    {
        sink.finding(format!("a check cannot expect status {}", status.value))
            .label(status.span, statuses.to_string())
            .note("no server answers with it, so HAProxy marks all of them as down")
            .help("write status=200, or leave it out")
            .help_in_files("write `http-check expect status 200`, or leave it out")
            .emit();
    }
    // What is too long is `timeout-too-long`.
    for pace in [&check.fast, &check.down].into_iter().filter(|pace| pace.is_written() && pace.known() == Some(&0)) {
        judge_every(0, range, pace.span(), seen, sink);
    }
}

fn judge_count(name: &str, count: i64, at: Span, seen: &mut BTreeSet<Span>, sink: &mut Sink) {
    let range = *COUNTS;
    if range.contains(count) || !seen.insert(at) {
        return;
    }
    sink.finding(format!("a check cannot have {name}={count}"))
        .label(at, range.to_string())
        .note("HAProxy refuses its configuration or uses another number; keepalived uses another number")
        .help(format!("write {name}=2, or leave it out"))
        .help_in_files(format!("write `{name} 2`, or leave it out"))
        .emit();
}

fn judge_every(millis: u64, range: &Range, at: Span, seen: &mut BTreeSet<Span>, sink: &mut Sink) {
    if !seen.insert(at) {
        return;
    }
    sink.finding(format!("a check cannot run every {millis}ms"))
        .label(at, range.to_string())
        .note("HAProxy refuses its configuration or uses another interval; keepalived uses another interval")
        .help("write every=\"2s\", or leave it out")
        .help_in_files("write 2 seconds, or leave it out")
        .emit();
}

fn judge_timeout(millis: u64, range: &Range, at: Span, seen: &mut BTreeSet<Span>, sink: &mut Sink) {
    if !seen.insert(at) {
        return;
    }
    sink.finding(format!("a check cannot time out after {millis}ms"))
        .label(at, range.to_string())
        .note(
            "keepalived before 2.3.2 ignores it and logs a line: a check that hangs then lasts until the next one is \
             due",
        )
        .help_in_files("write `timeout 1`, or leave it out: it is then the same as `interval`")
        .help("write timeout=\"1s\", or leave it out: it is then the same as every=")
        .emit();
}
