use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Effect;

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
    for line in context.system.lines.values().filter(|line| line.effect == Effect::KeepsSessions) {
        sink.finding("clients stay connected to a broker that has failed its checks")
            .confidence(Confidence::Possible)
            .label(line.at, "only keeps new clients away")
            .note("clients of a machine without power notice it only after two missed heartbeats, usually 2 minutes")
            .help_in_files("write `on-marked-down shutdown-sessions` in `default-server`: then they reconnect at once")
            .emit();
    }
}
