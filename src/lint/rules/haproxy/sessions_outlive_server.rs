use crate::lint::haproxy::{effects, others};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Effect;
use crate::system::line::haproxy::HaproxyEffect;

/// Without `on-marked-down shutdown-sessions`, HAProxy keeps the sessions of a server that has failed its checks.
pub const RULE: Rule = Rule {
    name: "sessions-outlive-server",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/sessions-outlive-server.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, _) in effects(context).filter(|(_, effect)| **effect == HaproxyEffect::KeepsWriters) {
        sink.finding("clients stay connected to a server that is no longer the primary")
            .level(Level::Warning)
            .confidence(Confidence::Likely)
            .label(line.at, "only keeps new clients away")
            .labels(others(line, &["finds the primary"]))
            .note("after a failover, their writes fail until they reconnect: the former primary is read-only")
            .help_in_files("write `on-marked-down shutdown-sessions` in `default-server`")
            .emit();
    }
    for line in context.system.lines.values().filter(|line| line.effect == Effect::KeepsSessions) {
        sink.finding("clients stay connected to a broker that has failed its checks")
            .confidence(Confidence::Possible)
            .label(line.at, "only keeps new clients away")
            .note("clients of a machine without power notice it only after two missed heartbeats, usually 2 minutes")
            .help_in_files("write `on-marked-down shutdown-sessions` in `default-server`: then they reconnect at once")
            .emit();
    }
}
