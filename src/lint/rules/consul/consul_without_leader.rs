use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::consul::ConsulEffect;

/// Consul agents cannot elect one leader: they do not join, wait for too many servers, or each elects itself.
pub const RULE: Rule = Rule {
    name: "consul-without-leader",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/consul-without-leader.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (effect, lines) in effects::consul(context, Some) {
        let (level, message, label, help) = match effect {
            ConsulEffect::JoinsNothing => (
                Level::Warning,
                "a Consul agent joins no other agent, and none joins it".to_owned(),
                "needs other agents",
                "write `retry_join` with the names of all servers; a single server needs `-server -bootstrap-expect=1`",
            ),
            ConsulEffect::NoServer => (
                Level::Warning,
                "none of these Consul agents is a server".to_owned(),
                "a client by default",
                "set `server` and `bootstrap_expect` for one, three or five of them",
            ),
            ConsulEffect::NoBootstrap => (
                Level::Warning,
                "no Consul server can form the cluster".to_owned(),
                "waits for an existing cluster",
                "write `bootstrap_expect` with the number of servers, and `retry_join` with their names",
            ),
            ConsulEffect::SeveralBootstrap => (
                Level::Error,
                "several Consul servers of a cluster elect themselves".to_owned(),
                "forms a cluster alone",
                "write `bootstrap_expect` with the number of servers for all, and remove `bootstrap`",
            ),
            ConsulEffect::TooFewServers { expected, servers } => (
                Level::Error,
                format!("Consul expects {expected} servers, but the cluster has {servers}"),
                "waits for more servers",
                "let more servers join, or write their number as `bootstrap_expect`",
            ),
            _ => continue,
        };
        sink.finding(message)
            .level(level)
            .labels(lines.labels(label, label))
            .note(if *effect == ConsulEffect::SeveralBootstrap {
                "each server is a leader with its own data: clients get different answers"
            } else {
                "after the first start, every request fails: the agent knows no leader"
            })
            .help_in_files(help)
            .emit();
    }
}
