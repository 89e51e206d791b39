use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::consul::ConsulEffect;

/// Consul runs with `-dev`, although it has a data volume or the settings of a cluster.
pub const RULE: Rule = Rule {
    name: "consul-dev-mode",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/consul-dev-mode.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let found = effects::consul(context, |effect| match effect {
        ConsulEffect::DevMode { by_default } => Some(*by_default),
        _ => None,
    });
    for (by_default, lines) in found {
        sink.finding("Consul runs in development mode")
            .confidence(Confidence::Likely)
            .labels(lines.labels(
                if by_default { "its default command is `agent -dev`" } else { "keeps all data in memory" },
                "meant for a lasting cluster",
            ))
            .note("each restart loses all keys and services: with `-dev`, Consul elects itself and stores nothing")
            .help_in_files(
                "write a `command` without `-dev`, such as `agent -server -bootstrap-expect=1 -client=0.0.0.0`",
            )
            .emit();
    }
}
