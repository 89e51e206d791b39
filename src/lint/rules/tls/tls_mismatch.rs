use rustc_hash::{FxHashMap, FxHashSet};

use crate::derive::{Speakers, Speech, takes_handshake};
use crate::lint::members::place;
use crate::lint::proxies::{Hops, component, program, proxies};
use crate::lint::settings::Settings;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{Protocol, SERVICES, Service};
use crate::source::Span;
use crate::system::{Form, Id, ListenClaim, PortProtocol, PortTls, Program, ProxyClaim, System, TlsClaim, Told};
use crate::values::Mode;

/// One side of a connection uses TLS, and the other one does not; or a required client certificate is missing.
pub const RULE: Rule = Rule {
    name: "tls-mismatch",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/tls-mismatch.md"),
    check: Check::Both(check),
};

const CLOSED: &str = "the server closes every connection during the handshake: no client can connect through this port";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let settings = context.settings();
    let mut relays = Hops::of_relays(context);
    let from: FxHashMap<Id<ListenClaim>, &ProxyClaim> =
        system.proxies.values().map(|proxy| (proxy.listen, proxy)).collect();
    let speakers = std::cell::LazyCell::new(|| Speakers::of(system));
    let senders = system.proxies.values().filter(|proxy| proxy.send_tls.is_some());
    let tunnels: FxHashSet<Id<ListenClaim>> =
        senders.flat_map(|proxy| &system.forwards[proxy.forward].targets).map(|target| target.listen).collect();
    for proxy in proxies(context) {
        let last = relays.end_of(proxy);
        let relay = last.and_then(|(id, _)| relays.forwarding(id));
        if (proxy.tls.is_some() || proxy.send_tls.is_some())
            && let Some(speech) =
                speakers.behind(relay.unwrap_or(proxy), last.filter(|_| relay.is_none()).map(|(_, end)| end))
        {
            to_database(system, proxy, speech, tunnels.contains(&proxy.listen), sink);
        }
        let Some((id, end)) = last else { continue };
        // hacc knows what brokers and balancers that decrypt expect.
        let tls = match from.get(&id) {
            // Its servers are elsewhere, or a condition chooses them.
            Some(hop) if hop.is_relay() => continue,
            Some(hop) => hop.tls.is_some(),
            None if end.protocol.is_some() || system.web_ports.contains_key(&id) => end.tls,
            None if takes_handshake(system, end) => end.tls || proxy.send_tls.is_some(),
            None => continue,
        };
        let decrypts = proxy.tls.is_some();
        let encrypts = proxy.send_tls.is_some();
        let http = proxy.mode.known() == Some(&Mode::Http);
        match (tls, encrypts) {
            (true, false) if decrypts => plain_to_tls(system, proxy, end, sink),
            (true, false) if http && end.protocol.is_none_or(Protocol::begins_with_request) => {
                requests_to_tls(system, proxy, end, sink);
            }
            (false, true) => tls_to_plain(system, proxy, end, sink),
            (true, true) => without_certificate(system, settings, proxy, end, sink),
            (false, false) if !decrypts && end.protocol.is_some() => named_for_tls(system, proxy, end, sink),
            _ => {}
        }
    }
    plain_urls(system, &mut relays, sink);
}

/// URLs in variables that turn TLS off, to a port of a service that requires it.
fn plain_urls(system: &System, relays: &mut Hops<'_>, sink: &mut Sink) {
    let is_plain = |form: &str| {
        ["redis://", "http://"].iter().any(|scheme| form.starts_with(scheme))
            || ["sslmode=disable", "ssl-mode=disabled", "tls=false", "ssl=false"].iter().any(|off| form.contains(off))
    };
    let told = system.applications.values().flat_map(|of| &of.own.told);
    let plain =
        told.filter(|(_, of)| matches!(&of.value, Told::To { form, .. } if is_plain(&form.to_ascii_lowercase())));
    let mut plain: FxHashMap<Span, &String> = plain.map(|(name, of)| (of.span, &name.value)).collect();
    for forward in system.forwards.values() {
        let Some((name, first)) = plain.remove(&forward.to.span).zip(forward.targets.first()) else { continue };
        let end = relays
            .forwarding(first.listen)
            .and_then(|proxy| relays.end(proxy))
            .unwrap_or(&system.listens[first.listen]);
        let Some(tls) = system.declared_tls(end).filter(|of| of.value == PortTls::Required) else { continue };
        sink.finding(format!(
            "`{name}` is a URL without TLS, but `{}` requires TLS",
            component(system, end.unit).name.value
        ))
        .level(Level::Warning)
        .confidence(Confidence::Likely)
        .label(forward.to.span, format!("leads to port `{}`", end.name))
        .label(tls.span, "refuses plain text")
        .note("the server closes each connection of this client, unless another of its settings turns TLS on")
        .help("write as= in the form that `hacc url` prints, such as `rediss://` or `sslmode=require`")
        .emit();
    }
}

/// TLS in front of a database. `is_tunnel`: another proxy encrypts for the clients.
fn to_database(system: &System, proxy: &ProxyClaim, speech: Speech, is_tunnel: bool, sink: &mut Sink) {
    let (name, to) = (&system.listens[proxy.listen].name, system.forwards[proxy.forward].to.span);
    let negotiates = speech.is_certain && matches!(speech.protocol, PortProtocol::Mysql | PortProtocol::Postgresql);
    if proxy.send_tls.is_some() && speech.refuses_tls {
        sink.finding(format!("`{name}` sends TLS to a database that expects plain text"))
            .label(word(proxy.send_tls.as_ref(), proxy), "encrypts what it sends to the servers")
            .label(to, "does not begin with a handshake")
            .note(CLOSED)
            .help("remove `send-tls`")
            .help_in_files("remove `ssl` from the servers of HAProxy, or `proxy_ssl on` of nginx")
            .emit();
    } else if proxy.tls.is_some() && negotiates && !is_tunnel && proxy.mode.known() == Some(&Mode::Tcp) {
        sink.finding(format!("clients of the database do not begin with the TLS handshake that `{name}` expects"))
            .level(Level::Warning)
            .confidence(Confidence::Likely)
            .label(word(proxy.tls.as_ref(), proxy), "expects a handshake first")
            .label(to, format!("speaks the protocol `{}`", speech.protocol.word()))
            .note(
                "the usual clients cannot connect: they begin in plain text, and agree on TLS with the database itself",
            )
            .help("remove `tls` here, and configure TLS in the database")
            .help_in_files("remove `ssl` from this port, and configure TLS in the database")
            .emit();
    }
}

/// Where a proxy asks for TLS.
fn word(tls: Option<&TlsClaim>, proxy: &ProxyClaim) -> Span {
    tls.map_or(proxy.span, |tls| tls.span)
}

/// A balancer that decrypts, and forwards plain text to a port with TLS.
fn plain_to_tls(system: &System, proxy: &ProxyClaim, end: &ListenClaim, sink: &mut Sink) {
    let haproxy = program(system, proxy.unit) == Program::Haproxy;
    sink.finding(format!("`{}` sends plain text to a port that expects TLS", system.listens[proxy.listen].name))
        .label(word(proxy.tls.as_ref(), proxy), "decrypts what clients send")
        .label(system.forwards[proxy.forward].to.span, format!("forwards to port `{}`", end.name))
        .note(CLOSED)
        .help(if haproxy {
            "write send-tls (with `authority` for your own certificate) to encrypt it again, forward to the port in plain text, or \
             remove `tls` here: HAProxy then forwards the encrypted bytes"
        } else {
            "forward to the port in plain text, or write `stream` without `tls` instead of `http`: nginx then forwards \
             the encrypted bytes"
        })
        .help_in_files(
            "write `ssl` at each server to encrypt it again, or remove `ssl` from `bind`: HAProxy then forwards the \
             encrypted bytes",
        )
        .emit();
}

/// Requests in plain text to a port with TLS.
fn requests_to_tls(system: &System, proxy: &ProxyClaim, end: &ListenClaim, sink: &mut Sink) {
    let haproxy = program(system, proxy.unit) == Program::Haproxy;
    // A line of rabbitmq.conf could open the port before `tls` could: such a topology still builds.
    let by_line = end.protocol.is_some() && end.port.is_written();
    sink.finding(format!(
        "`{}` sends HTTP in plain text to a port that expects TLS",
        system.listens[proxy.listen].name
    ))
    .level(if by_line { Level::Warning } else { Level::Error })
    .label(place(&proxy.mode, proxy.span), "sends each request in plain text")
    .label(system.forwards[proxy.forward].to.span, format!("forwards to port `{}`", end.name))
    .note("the server closes every connection during the handshake: each request fails")
    .help(if haproxy {
        "write send-tls (with `authority` for your own certificate) to encrypt the requests, forward to the port in plain text, or \
         remove `mode=`: HAProxy then forwards the encrypted bytes"
    } else {
        "forward to the port in plain text, or write `stream` instead of `http`: nginx then forwards the encrypted \
         bytes"
    })
    .help_in_files(if haproxy {
        "write `ssl` at each server to encrypt the requests, or forward to a port in plain text"
    } else {
        "write `proxy_pass https://…`, or forward to a port in plain text"
    })
    .emit();
}

/// TLS to a port in plain text.
fn tls_to_plain(system: &System, proxy: &ProxyClaim, end: &ListenClaim, sink: &mut Sink) {
    sink.finding(format!("`{}` sends TLS to a port in plain text", system.listens[proxy.listen].name))
        .label(word(proxy.send_tls.as_ref(), proxy), "encrypts what it sends to the servers")
        .label(system.forwards[proxy.forward].to.span, format!("forwards to port `{}`", end.name))
        .note(CLOSED)
        .help("forward to the port with TLS, such as `amqps`, or remove `send-tls`")
        .help_in_files("forward to the port with TLS, or remove `ssl` from the servers")
        .emit();
}

/// A server that requires a certificate of its clients, and a balancer that has none.
fn without_certificate(
    system: &System,
    settings: &Settings<'_>,
    proxy: &ProxyClaim,
    end: &ListenClaim,
    sink: &mut Sink,
) {
    if proxy.send_tls.as_ref().is_some_and(|tls| tls.files.certificate.is_some()) {
        return;
    }
    let service = system.operations.get(&system.units[end.unit].component);
    if let Some(tls) = service.filter(|of| of.demands_certificate(&end.name)).and_then(|of| of.tls.as_ref()) {
        sink.finding(format!("`{}` has no certificate to present to its servers", system.listens[proxy.listen].name))
            .label(word(proxy.send_tls.as_ref(), proxy), "without `certificate`")
            .label(place(&tls.verify, tls.span), "refuses clients without one")
            .note(CLOSED)
            .help("write certificate file=\"…\" and key file=\"…\" inside `send-tls`")
            .emit();
    }
    // Ports for browsers and operators have settings of their own.
    let start = end.key.as_deref().and_then(|key| key.strip_suffix(".port")).unwrap_or("ssl_options");
    let key = format!("{start}.fail_if_no_peer_cert");
    let cluster = system.units[end.unit].component;
    let Some(demand) = settings.get(cluster, &key).filter(|claim| claim.value.value.line() == "true") else { return };
    sink.finding(format!("`{}` has no certificate to present to the brokers", system.listens[proxy.listen].name))
        .label(word(proxy.send_tls.as_ref(), proxy), "without `certificate`")
        .label(demand.value.span, format!("`{}` refuses clients without one", component(system, end.unit).name.value))
        .note(
            "the broker closes every connection during the handshake, while HAProxy shows its servers as up: the \
             membership check uses a port of its own",
        )
        .help(
            "write certificate file=\"…\" and key file=\"…\" inside `send-tls`: a certificate that the brokers' \
             authority signed",
        )
        .help_in_files("write `crt` at each server, with a certificate that the brokers' authority signed")
        .emit();
}

/// Clients that expect TLS by the name or number of a port, and reach plain text.
fn named_for_tls(system: &System, proxy: &ProxyClaim, end: &ListenClaim, sink: &mut Sink) {
    let listen = &system.listens[proxy.listen];
    let name = listen.name.replace("ssl", "tls");
    let services = SERVICES.iter().filter(|service| Some(service.protocol) == end.protocol);
    let named = |service: &&Service| {
        name == service.tls || name.strip_suffix("-tls").is_some_and(|plain| plain == service.name)
    };
    let Some((service, by_name)) = services.clone().find(named).map(|service| (service, true)).or_else(|| {
        // Those of services over HTTP are neighbours of their ports in plain text: such a number is often chance.
        let mut usual = services.filter(|service| !service.protocol.begins_with_request());
        let usual = usual.find(|service| Some(&service.tls_port) == listen.port.known())?;
        Some((usual, false))
    }) else {
        return;
    };
    let cluster = &component(system, end.unit).name.value;
    let (tls, haproxy) = (service.tls, program(system, proxy.unit) == Program::Haproxy);
    let decrypt =
        if haproxy { "; or decrypt here with tls { certificate file=\"…\"; key file=\"…\"; }" } else { "" };
    sink.finding(format!("clients with TLS reach plain text through `{}`", listen.name))
        .level(Level::Warning)
        // In files, a neighbour of the usual port is often only a free one.
        .confidence(match (by_name, system.form) {
            (true, _) => Confidence::Certain,
            (false, Form::Topology) => Confidence::Likely,
            (false, Form::Files) => Confidence::Possible,
        })
        .label(
            place(&listen.port, proxy.span),
            if by_name { format!("`{}` means TLS", listen.name) } else { format!("the usual port of `{tls}`") },
        )
        .label(system.forwards[proxy.forward].to.span, format!("ends at port `{}`, in plain text", end.name))
        .note(
            "nothing decrypts on the way: the handshake of such a client fails, and clients without TLS send their \
             passwords in plain text",
        )
        .help(format!(
            "forward to `{cluster}/{tls}`, which `tls` in `{cluster}` opens{decrypt}; or give this port another name \
             and number"
        ))
        .help_in_files("forward to the port of the brokers with TLS, or decrypt here with `ssl crt FILE` at `bind`")
        .emit();
}
