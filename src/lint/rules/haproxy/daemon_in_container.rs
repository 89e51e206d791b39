use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Effect;

/// `daemon` lets HAProxy continue in the background. In a container, its first process then ends, and so does the container.
pub const RULE: Rule = Rule {
    name: "daemon-in-container",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/daemon-in-container.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for line in context.system.lines.values() {
        let Effect::Background { kept } = line.effect else { continue };
        let finding =
            sink.finding("`daemon` ends the container of HAProxy").label(line.at, "continues in the background");
        let finding = if kept {
            finding.level(Level::Advice).confidence(Confidence::Possible).note(
                "it runs only because the entrypoint of the official image adds `-db`: with another command, the \
                 container stops at once",
            )
        } else {
            finding.confidence(Confidence::Likely).note(
                "the process that Docker started ends, and Docker stops the container with it: no port is ever open",
            )
        };
        finding.help_in_files("remove `daemon`").emit();
    }
}
