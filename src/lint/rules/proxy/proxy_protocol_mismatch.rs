use rustc_hash::{FxHashMap, FxHashSet};

use crate::derive::Speakers;
use crate::lint::members::place;
use crate::lint::proxies::{Hops, component, is_amqp, next, program, proxies};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Component, Form, Id, Program, ProxyClaim, System};

/// The program behind a proxy, and whether it expects a PROXY protocol header.
struct Reader {
    expects: bool,
    span: Span,
    name: String,
}

/// Both sides must be configured for the PROXY protocol (haproxy.org, "The PROXY protocol", 2): a receiver that expects
/// its header and gets none closes the connection, one that gets a header without expecting it reads it as data.
pub const RULE: Rule = Rule {
    name: "proxy-protocol-mismatch",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/proxy-protocol-mismatch.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let hops = Hops::of(context);
    let (brokers, speakers) = (brokers(system), std::cell::LazyCell::new(|| Speakers::of(system)));
    let configured: FxHashSet<Id<Component>> = system.settings.values().map(|claim| claim.cluster).collect();
    for proxy in proxies(context) {
        // Members of a component expect the same. Machines with files of their own may not.
        let targets = &system.forwards[proxy.forward].targets;
        let targets = if system.form == Form::Files { targets.as_slice() } else { targets.get(..1).unwrap_or(&[]) };
        let refuses =
            || speakers.behind(proxy, next(system, proxy).map(|(_, end)| end)).is_some_and(|of| of.refuses_proxy);
        if proxy.send_proxy.known() == Some(&true) && refuses() {
            to_database(system, proxy, sink);
        }
        for target in targets {
            let listen = &system.listens[target.listen];
            let of = component(system, listen.unit);
            let reader = match program(system, listen.unit) {
                program if program.is_proxy() => {
                    let inner = hops.forwarding(target.listen);
                    let accepts = system.web_ports.get(&target.listen).or(inner.map(|inner| &inner.accept_proxy));
                    // It is not known if it holds for some clients only.
                    let Some(accepts) = accepts.filter(|accepts| accepts.known().is_some()) else { continue };
                    Reader {
                        expects: accepts.known() == Some(&true),
                        span: place(accepts, inner.map_or(listen.port.span(), |inner| inner.span)),
                        name: format!("`{}` of `{}`", listen.name, of.name.value),
                    }
                }
                Program::Rabbitmq => {
                    // Without its configuration, it is not known what a broker expects.
                    if system.form == Form::Files && !configured.contains(&system.units[listen.unit].component) {
                        continue;
                    }
                    let said = brokers.get(&system.units[listen.unit].component).filter(|_| is_amqp(listen));
                    Reader {
                        expects: said.is_some_and(|(on, _)| *on),
                        span: said.map_or(of.name.span, |(_, span)| *span),
                        name: format!("port `{}` of `{}`", listen.name, of.name.value),
                    }
                }
                // hacc does not know what the application understands.
                program if program.is_foreign() => continue,
                _ => Reader { expects: false, span: of.name.span, name: format!("`{}`", of.name.value) },
            };
            let Some(sends) = proxy.send_proxy.known().copied() else { continue };
            if sends == reader.expects {
                continue;
            }
            let name = &system.listens[proxy.listen].name;
            let at = place(&proxy.send_proxy, proxy.span);
            if sends {
                sink.finding(format!("{} does not expect the PROXY protocol header that `{name}` sends", reader.name))
                .label(at, "sends a PROXY protocol header first on every connection")
                .label(reader.span, "reads the header as the client's first bytes")
                .note("every connection is closed at once: the header is not a valid frame or request")
                .help(
                    "write accept-proxy=#true at the receiver (set \"proxy_protocol\" #true for brokers), or remove \
                     send-proxy=",
                )
                .help_in_files(
                    "remove `send-proxy`; or let the receiver expect the header, with `accept-proxy` at `bind` of HAProxy, \
                     `proxy_protocol` at `listen` of nginx, or `proxy_protocol = true` of RabbitMQ",
                )
                .emit();
            } else {
                sink.finding(format!(
                    "{} expects a PROXY protocol header, but `{name}` does not send one",
                    reader.name
                ))
                .label(at, "sends only the client's bytes")
                .label(reader.span, "expects the header first")
                .note("every connection is closed, because its first bytes are not the header")
                .help(
                    "write send-proxy=#true here, or remove accept-proxy= at the receiver (set \"proxy_protocol\" for \
                     brokers)",
                )
                .help_in_files(
                    "send the header, with `send-proxy` at each server of HAProxy or `proxy_protocol on` of nginx; or \
                     remove the setting that expects it",
                )
                .emit();
            }
        }
    }
}

fn to_database(system: &System, proxy: &ProxyClaim, sink: &mut Sink) {
    let name = &system.listens[proxy.listen].name;
    sink.finding(format!("the database does not expect the PROXY protocol header that `{name}` sends"))
        .label(place(&proxy.send_proxy, proxy.span), "sends a PROXY protocol header first on every connection")
        .label(system.forwards[proxy.forward].to.span, "reads the header as the client's first bytes")
        .note("no client can connect: the header is not valid in the protocol of the database")
        .help("remove send-proxy=; MariaDB and Percona can also accept it, with `--proxy-protocol-networks`")
        .help_in_files(
            "remove `send-proxy` of HAProxy or `proxy_protocol on` of nginx; MariaDB and Percona can also accept the \
             header, with `proxy_protocol_networks`",
        )
        .emit();
}

/// The setting `proxy_protocol` of each cluster. If there are several lines, the last one applies.
fn brokers(system: &System) -> FxHashMap<Id<Component>, (bool, Span)> {
    let lines = system.settings.values().filter(|claim| claim.key.value == "proxy_protocol");
    lines.map(|claim| (claim.cluster, (claim.value.value.on() == Some(true), claim.key.span))).collect()
}
