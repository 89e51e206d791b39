use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// Brokers that declare each other down too early, or too late.
pub const RULE: Rule = Rule {
    name: "net-ticktime-out-of-range",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/net-ticktime-out-of-range.md"),
    check: Check::Both(check),
};

/// Seconds: the default of Erlang is 60; a node is declared down after 0.75 to 1.25 of it (kernel's manual).
const GOOD: std::ops::RangeInclusive<i64> = 10..=120;

const IN_FILES: &str = "write 20 to 60, or leave it out (60 by default)";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let settings = context.settings();
    let clusters = context.broker_clusters();
    for (cluster, claim) in settings.lines(clusters, "net_ticktime").filter(|(cluster, _)| cluster.size() > 1) {
        let Some(seconds) = claim.value.value.whole().filter(|seconds| *seconds > 0 && !GOOD.contains(seconds)) else {
            continue;
        };
        let draft =
            sink.finding(format!("the brokers of `{}` declare each other down after {seconds} s", cluster.name));
        if seconds < *GOOD.start() {
            draft
                .label(claim.value.span, "a busy broker can be unresponsive for longer")
                .note(
                    "a broker that writes a large queue to disk answers late: the others declare it down, and the \
                     cluster is partitioned",
                )
                .help("write 20 to 60, or leave it out: hacc then writes 20")
                .help_in_files(IN_FILES)
                .emit();
        } else {
            draft
                .confidence(Confidence::Likely)
                .label(claim.value.span, "a dead broker remains unnoticed for as long")
                .note(
                    "a machine that lost its power remains a member meanwhile; declarations and publishes that wait \
                     for it hang, and no other broker takes over its queues",
                )
                .help("write 20 to 60, or leave it out: hacc then writes 20")
                .help_in_files(IN_FILES)
                .emit();
        }
    }
}
