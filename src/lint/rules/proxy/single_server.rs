use crate::lint::proxies::{component, next, proxies};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// One server behind a balancer.
pub const RULE: Rule = Rule {
    name: "single-server",
    level: Level::Advice,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/single-server.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for proxy in proxies(context).filter(|proxy| proxy.servers.len() == 1) {
        let forward = &system.forwards[proxy.forward];
        let Some((_, listen)) = next(system, proxy) else { continue };
        if forward.targets.iter().any(|target| target.vip.is_some()) {
            continue;
        }
        let of = component(system, listen.unit);
        let name = &system.listens[proxy.listen].name;
        sink.finding(format!("`{name}` has a single server"))
            .label(forward.to.span, "all connections go there")
            .label(of.name.span, "one node")
            .confidence(Confidence::Possible)
            .note("every restart or failure of this server is an outage, and the proxy is one more part that can fail")
            .help("add a second node, or let clients connect to the server directly")
            .emit();
    }
}
