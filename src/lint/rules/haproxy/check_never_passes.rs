use crate::lint::members::place;
use crate::lint::proxies::{component, next, proxies};
use crate::lint::{Check, Confidence, Context, Fix, Level, Rule, Sink};
use crate::system::Program;
use crate::values::CheckKind;

/// A check that no server of the port can pass: only brokers have a membership check, and an AMQP port does not answer
/// HTTP.
pub const RULE: Rule = Rule {
    name: "check-never-passes",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/check-never-passes.md"),
    check: Check::Both(check),
};

const DOWN: &str = "HAProxy marks all servers as down and refuses every client, although the servers are healthy";
const IN_FILES: &str =
    "write `option tcp-check` in this section, or `port` with a port that answers HTTP at each server";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let likely = context.likely_brokers();
    for proxy in proxies(context) {
        let Some(probe) = &proxy.check else { continue };
        if let Some(server) = likely.amqp(proxy).filter(|_| probe.kind.known() == Some(&CheckKind::Http)) {
            sink.finding(format!("no server of `{}` can pass its check", system.listens[proxy.listen].name))
                .label(place(&probe.kind, proxy.span), "sends an HTTP request")
                .label(server.port.span(), "the port of AMQP, which does not answer HTTP")
                .confidence(Confidence::Likely)
                .note(DOWN)
                .help_in_files(IN_FILES)
                .emit();
            continue;
        }
        let Some((_, listen)) = next(system, proxy) else { continue };
        let of = component(system, listen.unit);
        let broker = of.program == Program::Rabbitmq;
        let (why, instead) = match probe.kind.known() {
            Some(CheckKind::Member) if !broker => ("asks for membership, which only brokers have", "tcp"),
            Some(CheckKind::Http) if listen.protocol.is_some_and(|protocol| !protocol.begins_with_request()) => {
                ("sends an HTTP request, but this port uses another protocol", "member")
            }
            _ => continue,
        };
        let name = &system.listens[proxy.listen].name;
        let fix = probe.kind.is_written().then(|| Fix {
            title: format!("write kind=\"{instead}\""),
            safe: true,
            edits: vec![(probe.kind.span(), format!("\"{instead}\""))],
        });
        sink.finding(format!("no server of `{name}` can pass its check"))
            .label(place(&probe.kind, proxy.span), why)
            .label(
                system.forwards[proxy.forward].to.span,
                format!("leads to port `{}` of `{}`", listen.name, of.name.value),
            )
            .note(DOWN)
            .help(format!("write kind=\"{instead}\", or leave it out"))
            .help_in_files(IN_FILES)
            .fix(fix)
            .emit();
    }
}
