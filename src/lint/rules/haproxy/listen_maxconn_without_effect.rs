use crate::lint::proxies::{proxies, written};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// HAProxy's own limit is reached first (seen: `haproxy -c` accepts it without a warning).
pub const RULE: Rule = Rule {
    name: "listen-maxconn-without-effect",
    level: Level::Advice,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/listen-maxconn-without-effect.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let processes = context.process_by_unit();
    for proxy in proxies(context) {
        let (Some(span), Some(own)) = (written(&proxy.maxconn), proxy.maxconn.known()) else { continue };
        let Some(process) = processes.get(&proxy.unit) else { continue };
        let Some(whole) = process.connections.known().filter(|whole| *whole < own && **whole > 0) else { continue };
        let name = &system.listens[proxy.listen].name;
        sink.finding(format!("`{name}` cannot reach {own} connections: the limit of the whole process is {whole}"))
            .label(span, "never reached")
            .label(process.connections.span(), format!("{whole} for all ports together"))
            .note("clients have to wait earlier than configured, and so do those of other ports")
            .help(format!("raise maxconn= of the component above {own}, or write less than {whole} here"))
            .help_in_files(format!("raise `maxconn` in `global` above {own}, or write less than {whole} here"))
            .emit();
    }
}
