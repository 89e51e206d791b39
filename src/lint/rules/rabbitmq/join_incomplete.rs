use crate::lint::brokers::effects;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::rabbitmq::{JoinFault, RabbitmqEffect};

/// A script joins a broker without stopping it before, or without starting it again.
pub const RULE: Rule = Rule {
    name: "join-incomplete",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/join-incomplete.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context.system) {
        let (command, when, note) = match effect {
            RabbitmqEffect::JoinFails(JoinFault::NotStopped) => {
                ("stop_app", "before", "the broker stays alone: RabbitMQ 3 refuses to join while it runs")
            }
            RabbitmqEffect::JoinFails(JoinFault::NotStarted) => {
                ("start_app", "after", "the broker stays stopped and accepts no clients, although its process runs")
            }
            _ => continue,
        };
        sink.finding(format!("the script has no `{command}` {when} `join_cluster`"))
            .confidence(Confidence::Likely)
            .label(line.at, "joins the broker")
            .note(note)
            .help_in_files(format!("write `rabbitmqctl {command}` {when} this command"))
            .emit();
    }
}
