use crate::lint::proxies::{Hops, is_amqp, proxies, written};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::source::Span;

/// Round robin distributes requests evenly, but not sessions that last for weeks.
pub const RULE: Rule = Rule {
    name: "balance-for-long-connections",
    level: Level::Warning,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/balance-for-long-connections.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut hops = Hops::of(context);
    let likely = context.likely_brokers();
    for proxy in proxies(context).filter(|proxy| proxy.servers.len() > 1) {
        let Some(span) = written(&proxy.balance) else { continue };
        let turn = proxy.balance.known().is_some_and(|balance| ["roundrobin", "static-rr"].contains(&balance.as_str()));
        if !turn || !(hops.end(proxy).is_some_and(is_amqp) || likely.amqp(proxy).is_some()) {
            continue;
        }
        let name = &system.listens[proxy.listen].name;
        sink.finding(format!("`{name}` uses round robin, but AMQP connections stay open"))
            .label(span, "counts new connections, not open ones")
            .confidence(Confidence::Likely)
            .note(
                "after a failure, the recovered broker gets only its share of new connections: the others keep those \
                 that moved to them, for days",
            )
            .help("write balance=\"leastconn\", or leave it out")
            .help_in_files("write `balance leastconn`")
            .fix(Some(fix(span, "\"leastconn\"")))
            .fix_in_files(Some(fix(span, "leastconn")))
            .emit();
    }
}

fn fix(span: Span, word: &str) -> Fix {
    let title = "choose the server with the fewest connections".to_owned();
    Fix { title, safe: false, edits: vec![(span, word.to_owned())] }
}
