use crate::lint::members::few;
use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::system::Effect;

/// HAProxy has no timeouts of its own: it warns at its start ("missing timeouts for proxy"), and then waits without a limit.
pub const RULE: Rule = Rule {
    name: "timeouts-missing",
    level: Level::Warning,
    page: include_str!("../../../../docs/rules/timeouts-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for line in context.system.lines.values().filter(|line| line.effect == Effect::NoTimeouts) {
        sink.finding("HAProxy has no timeouts here")
            .confidence(Confidence::Likely)
            .label(line.at, "no `timeout connect`, `timeout client` or `timeout server`")
            .labels(few(line.others.iter().map(|span| (*span, "none here either".to_owned()))))
            .note("connections whose other end is dead stay open, until HAProxy has no free connection for new clients")
            .help_in_files(
                "write `timeout connect 5s`, `timeout client 30s` and `timeout server 30s` in `defaults`; for brokers, also \
                 `timeout tunnel 3h`",
            )
            .emit();
    }
}
