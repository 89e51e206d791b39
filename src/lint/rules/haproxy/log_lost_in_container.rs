use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Effect;

/// Messages to the syslog of a container that has none. `stdout` as a target came with HAProxy 1.9; before, HAProxy takes
/// the word for the name of a host, and does not start (`configuration.txt` of 1.8 and 1.9, "log").
pub const RULE: Rule = Rule {
    name: "log-lost-in-container",
    level: Level::Advice,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/log-lost-in-container.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for line in context.system.lines.values() {
        let Effect::LogLost { release } = line.effect else { continue };
        let help = match release {
            Some(release) if release.at_least(1, 9, 0) => {
                "write `log stdout format raw local0`: `docker logs` then shows the messages".to_owned()
            }
            Some(release) => format!(
                "write the address of a syslog in another container: HAProxy {}.{} does not start with `log stdout`, \
                 which needs 1.9",
                release.major, release.minor
            ),
            None => {
                "with HAProxy 1.9 or newer, write `log stdout format raw local0`; an older one does not start with \
                     it, and needs a syslog in another container"
                    .to_owned()
            }
        };
        sink.finding("all messages of HAProxy are lost")
            .confidence(Confidence::Likely)
            .label(line.at, "this address is the container itself, where no syslog runs")
            .note("after an outage, no log shows which server failed, and when")
            .help_in_files(help)
            .emit();
    }
}
