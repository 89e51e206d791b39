use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Effect;

/// Docker publishes a port of a container on which its program does not listen.
pub const RULE: Rule = Rule {
    name: "published-port-closed",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/published-port-closed.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for line in context.system.lines.values() {
        let Effect::PublishedClosed { port, is_spare, is_declared } = line.effect else { continue };
        let name = &context.system.units[line.unit].name.value;
        let (verb, there) =
            if is_declared { ("probably does not", "another port") } else { ("does not", "it listens here") };
        sink.finding(format!("`{name}` {verb} listen on port {port}, which Docker publishes"))
            .confidence(if is_spare { Confidence::Possible } else { Confidence::Likely })
            .label(line.at, format!("port {port} of the container"))
            .labels(line.others.iter().map(|at| (*at, there.to_owned())))
            .note("clients of this port are refused, although the container runs and is healthy")
            .help_in_files("after the last colon, write a port on which the program listens; only the port of the host is free to choose")
            .emit();
    }
}
