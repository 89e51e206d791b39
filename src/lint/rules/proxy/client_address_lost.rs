use crate::lint::proxies::{is_amqp, next, proxies};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::values::Mode;

/// Behind proxies that forward bytes, brokers see the proxies' addresses.
pub const RULE: Rule = Rule {
    name: "client-address-lost",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/client-address-lost.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for proxy in proxies(context).filter(|proxy| proxy.mode.known() == Some(&Mode::Tcp)) {
        let amqp = next(system, proxy).is_some_and(|(_, listen)| is_amqp(listen));
        if !amqp || proxy.send_proxy.known() == Some(&true) {
            continue;
        }
        let name = &system.listens[proxy.listen].name;
        sink.finding(format!("brokers do not see the addresses of the clients of `{name}`"))
            .label(system.forwards[proxy.forward].to.span, "they see the balancer's address")
            .confidence(Confidence::Possible)
            .note(
                "RabbitMQ's management and log show one address for all clients: you cannot see which client floods a \
                 queue",
            )
            .help(
                "write send-proxy=#true here and set \"proxy_protocol\" #true at the brokers; or give each client its \
                 own connection name",
            )
            .help_in_files(
                "write `send-proxy` at the servers and `proxy_protocol = true` in rabbitmq.conf; or give each client its \
                 own connection name",
            )
            .emit();
    }
}
