use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Effect;

/// A port of a proxy that Compose leaves out, although it publishes others; or that of a server which a proxy needs on the host.
pub const RULE: Rule = Rule {
    name: "port-not-published",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/port-not-published.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    servers(context, sink);
    for line in context.system.lines.values() {
        let Effect::NotPublished(port) = line.effect else { continue };
        let name = &context.system.units[line.unit].name.value;
        sink.finding(format!("`{name}` listens on port {port}, which Docker does not publish"))
            .confidence(Confidence::Likely)
            .label(line.at, "no file connects to this port")
            .labels(line.others.iter().map(|at| (*at, "only other ports are published".to_owned())))
            .note("only containers of its networks can connect to it")
            .help_in_files(format!(
                "add `\"{port}:{port}\"` to `ports`, or `\"127.0.0.1:{port}:{port}\"` for the host alone"
            ))
            .emit();
    }
}

fn servers(context: &Context<'_>, sink: &mut Sink) {
    let units = &context.system.units;
    for line in context.system.lines.values() {
        let Effect::ServerNotPublished { container, port } = line.effect else { continue };
        let (proxy, name) = (&units[line.unit].name.value, &units[container].name);
        sink.finding(format!("`{proxy}` connects to port {port} of its host, which Docker does not publish"))
            .level(Level::Warning)
            .confidence(Confidence::Likely)
            .label(line.at, "no container has this port of the host")
            .label(name.span, "no proxy reaches this container")
            .note("every connection to this server is refused: the host reaches a container only by a published port")
            .help_in_files(format!(
                "publish the port of `{}` as `127.0.0.1:{port}`, or write the port that it already publishes",
                name.value
            ))
            .emit();
    }
}
