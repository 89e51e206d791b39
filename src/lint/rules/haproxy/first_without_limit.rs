use crate::lint::proxies::{proxies, written};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// `balance first` fills the first server before it uses the second; without a limit it is never full (HAProxy's
/// manual, "balance").
pub const RULE: Rule = Rule {
    name: "first-without-limit",
    level: Level::Warning,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/first-without-limit.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for proxy in proxies(context).filter(|proxy| proxy.balance.known().is_some_and(|balance| balance == "first")) {
        let serving: Vec<_> = proxy.servers.iter().filter(|server| server.backup.known() != Some(&true)).collect();
        let first = serving.first().filter(|_| serving.len() > 1);
        let (Some(first), Some(span)) = (first, written(&proxy.balance)) else { continue };
        if first.maxconn.known().is_some_and(|most| *most > 0) {
            continue;
        }
        let forward = &system.forwards[proxy.forward];
        let name = &system.listens[proxy.listen].name;
        sink.finding(format!("`{name}` sends every connection to its first server"))
            .label(span, "uses the next server only when the first is full")
            .label(forward.to.span, "the first server has no `maxconn`, so it is never full")
            .note("the first server gets all clients, and the others are idle until it fails")
            .help("write balance=\"leastconn\", or server \"…\" maxconn= for each of them")
            .help_in_files("write `balance leastconn`, or `maxconn` at each `server`")
            .emit();
    }
}
