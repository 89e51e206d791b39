use crate::lint::proxies::program;
use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::system::{Effect, Program};

/// A server of a proxy with a port on which its member does not listen.
pub const RULE: Rule = Rule {
    name: "server-port-closed",
    level: Level::Error,
    page: include_str!("../../../docs/rules/server-port-closed.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for line in context.system.lines.values() {
        let Effect::PortClosed { by, port, instead, published, check } = line.effect else { continue };
        let name = &context.system.units[by].name;
        let open = instead.map_or_else(String::new, |instead| format!(", but on {instead}"));
        let help = match (instead, program(context.system, by)) {
            (Some(instead), _) => format!("write port {instead}"),
            (None, Program::Rabbitmq) => "write a port that it opens, or enable the plugin for this one".to_owned(),
            (None, _) => "write a port that it opens".to_owned(),
        };
        sink.finding(format!("`{}` does not listen on port {port}{open}", name.value))
            .confidence(Confidence::Likely)
            .label(line.at, if published { "only the host has this port" } else { "closed" })
            .labels(line.others.iter().map(|span| (*span, format!("`{}` listens here", name.value))))
            .note(if check {
                "every check fails: HAProxy marks the server as down, although it is healthy"
            } else if published {
                "every connection is refused: a published port exists on the host, not between containers"
            } else {
                "every connection is refused, although the server is healthy"
            })
            .help_in_files(help)
            .emit();
    }
}
