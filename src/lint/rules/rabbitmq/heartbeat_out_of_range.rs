use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema;

/// A heartbeat with which brokers close healthy connections, or notice dead ones late. `heartbeat-disabled` reports
/// that there is none.
pub const RULE: Rule = Rule {
    name: "heartbeat-out-of-range",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/heartbeat-out-of-range.md"),
    check: Check::Both(check),
};

const IN_FILES: &str = "write 10 to 60, or leave it out (60 s by default)";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let settings = context.settings();
    // Below its least, one slow answer ends a connection (rabbitmq.com/docs/heartbeats, "Heartbeats Can Be Too Low"). The default of the
    // releases before 3.5 was 580 s.
    let range = schema::range("rabbitmq", "heartbeat");
    for (_, claim) in settings.lines(context.broker_clusters(), "heartbeat") {
        let Some(seconds) =
            claim.value.value.whole().filter(|seconds| *seconds > 0 && !range.contains(seconds.saturating_mul(1000)))
        else {
            continue;
        };
        let at = claim.value.span;
        if range.is_above(seconds.saturating_mul(1000)) {
            sink.finding(format!("with a heartbeat of {seconds} s, brokers close healthy connections"))
                .label(at, range.to_string())
                .note(
                    "one garbage collection or one full queue of a switch is enough. Then all clients reconnect at \
                     once, which delays the next heartbeats too",
                )
                .help("write 10s to 60s, or leave it out (30s by default)")
                .help_in_files(IN_FILES)
                .emit();
        } else {
            sink.finding(format!(
                "with a heartbeat of {seconds} s, brokers notice a dead client after {} minutes",
                seconds.saturating_mul(2) / 60
            ))
            .confidence(Confidence::Likely)
            .label(at, "two of them have to be missed")
            .note(
                "until then its unacknowledged messages wait, and balancers close idle connections before the next \
                 heartbeat",
            )
            .help("write 10s to 60s, or leave it out (30s by default)")
            .help_in_files(IN_FILES)
            .emit();
        }
    }
}
