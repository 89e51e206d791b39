use crate::lint::proxies::{Hops, is_amqp, limit, proxies};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Form;
use crate::values::Mode;

/// Above the servers' own limits, HAProxy queues connections (`timeout queue`, 30 s here). In TCP mode, the clients get
/// no answer meanwhile.
pub const RULE: Rule = Rule {
    name: "connections-wait-in-queue",
    level: Level::Advice,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/connections-wait-in-queue.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let processes = context.process_by_unit();
    let mut hops = Hops::of(context);
    let likely = context.likely_brokers();
    for proxy in proxies(context).filter(|proxy| proxy.mode.known() == Some(&Mode::Tcp)) {
        // Short sessions leave the queue soon: for them, limits of servers are meant to work like this.
        let files = system.form == Form::Files;
        if files && !(hops.end(proxy).is_some_and(is_amqp) || likely.amqp(proxy).is_some()) {
            continue;
        }
        let serving = || proxy.servers.iter().filter(|server| server.backup.known() != Some(&true));
        // `connections=` of a port asks for the queue.
        if !files && !serving().any(|server| server.maxconn.is_written()) {
            continue;
        }
        // Zero is no limit.
        let limits: Vec<_> =
            serving().filter_map(|server| Some((*server.maxconn.known()?, server.maxconn.span()))).collect();
        if limits.is_empty() || limits.len() < serving().count() || limits.iter().any(|(most, _)| *most < 1) {
            continue;
        }
        let Some((most, at)) = processes.get(&proxy.unit).and_then(|process| limit(process, proxy)) else { continue };
        let room = limits.iter().fold(0_i64, |sum, (most, _)| sum.saturating_add(*most));
        if most <= room {
            continue;
        }
        let name = &system.listens[proxy.listen].name;
        sink.finding(format!("`{name}` accepts {most} connections, but its servers take only {room}"))
            .label(at, "accepted")
            .labels(limits.into_iter().take(5).map(|(most, span)| (span, format!("{most} here"))))
            .confidence(Confidence::Likely)
            .note(if files {
                "further clients are connected but get no answer until `timeout queue` ends: to them, the broker \
                     looks dead"
            } else {
                "further clients are connected but get no answer, and HAProxy disconnects them after 30 s: to \
                     them, the broker looks dead"
            })
            .help(format!("write maxconn={room} at the listen, so that HAProxy does not accept the rest"))
            .help_in_files(format!("write `maxconn {room}` in this section, so that HAProxy does not accept the rest"))
            .emit();
    }
}
