use crate::lint::haproxy::{effects, others};
use crate::lint::members::place;
use crate::lint::proxies::{Hops, program, proxies, written};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::releases::Protocol;
use crate::system::Program;
use crate::system::line::haproxy::HaproxyEffect;
use crate::values::Mode;

/// An HTTP proxy in front of an AMQP port: it waits for a request that never comes (seen: `haproxy -c` accepts it).
pub const RULE: Rule = Rule {
    name: "mode-mismatch",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/mode-mismatch.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    by_port(context, sink);
    let system = context.system;
    let mut hops = Hops::of(context);
    let likely = context.likely_brokers();
    for proxy in proxies(context).filter(|proxy| proxy.mode.known() == Some(&Mode::Http)) {
        let end = hops.end(proxy);
        let declared = end.and_then(|end| system.declared_protocol(end)).filter(|of| !of.value.is_http());
        let end = end.filter(|end| declared.is_some() || !end.protocol.is_none_or(Protocol::begins_with_request));
        let servers = if declared.is_some() { "its servers" } else { "brokers" };
        let where_to = match (end, likely.amqp(proxy)) {
            (Some(end), _) => format!("ends at port `{}` of {servers}", end.name),
            (None, Some(_)) => "the port of AMQP".to_owned(),
            (None, None) => continue,
        };
        let name = &system.listens[proxy.listen].name;
        let haproxy = program(system, proxy.unit) == Program::Haproxy;
        let fix = written(&proxy.mode).map(|span| Fix {
            title: "forward bytes".to_owned(),
            safe: true,
            edits: vec![(span, "\"tcp\"".to_owned())],
        });
        sink.finding(format!("`{name}` expects HTTP, but {servers} use another protocol there"))
            .label(place(&proxy.mode, proxy.span), "accepts only HTTP requests")
            .label(system.forwards[proxy.forward].to.span, where_to)
            .confidence(if end.is_some() { Confidence::Certain } else { Confidence::Likely })
            .note("every client gets error 400 and is disconnected: its first bytes are not an HTTP request")
            .help(if haproxy {
                "leave mode= out: HAProxy then forwards bytes"
            } else {
                "write `stream` instead of `http`"
            })
            .help_in_files(if haproxy {
                "write `mode tcp` in this section"
            } else {
                "forward it in a `stream` block, not in `http`"
            })
            .fix(fix)
            .emit();
    }
}

/// Servers of `haproxy.cfg` of which only the number of the port shows the protocol.
fn by_port(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context) {
        let HaproxyEffect::HttpTo { protocol, is_tls } = *effect else { continue };
        sink.finding(format!("HAProxy sends plain HTTP to a port of {protocol}"))
            .level(Level::Warning)
            .confidence(Confidence::Likely)
            .label(line.at, format!("the usual port of {protocol}"))
            .labels(others(line, &["accepts only HTTP requests"]))
            .note("every client gets an error or waits until its timeout")
            .help_in_files(if is_tls {
                "add `ssl` to the servers, or write `mode tcp` to pass TLS through"
            } else {
                "write `mode tcp` in this section and its frontend"
            })
            .emit();
    }
}
