use crate::lint::proxies::{carries_messages, next, program, proxies};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Program;

/// nginx has no health checks of its own. It notices only failed connections, and a broker outside of its cluster
/// accepts connections.
pub const RULE: Rule = Rule {
    name: "brokers-unwatched",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/brokers-unwatched.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for proxy in proxies(context).filter(|proxy| program(system, proxy.unit) == Program::Nginx) {
        if !next(system, proxy).is_some_and(|(_, listen)| carries_messages(listen)) || proxy.servers.len() < 2 {
            continue;
        }
        let name = &system.listens[proxy.listen].name;
        sink.finding(format!("`{name}` forwards to brokers without checking that they are members of the cluster"))
            .label(system.forwards[proxy.forward].to.span, "directly to the brokers")
            .confidence(Confidence::Likely)
            .note(
                "nginx stops using a broker only after connections have failed; one that runs alone, is paused or is \
                 out of memory still gets its share of the clients",
            )
            .help(
                "put a haproxy between them, which checks the membership of each broker, and write its port here: \
                 to=\"COMPONENT/LISTEN\"",
            )
            .help_in_files(
                "put a HAProxy between them, which checks each broker, for instance with `option httpchk GET \
                 /api/health/checks/virtual-hosts` at its management port",
            )
            .emit();
    }
}
