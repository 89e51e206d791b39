use rustc_hash::FxHashMap;

use crate::diagnostic::Diagnostic;
use crate::source::{Span, Spanned};
use crate::system::{
    AskClaim, Avoids, Fact, ForwardClaim, Id, ListenClaim, OPEN_FILES, ProbeClaim, ProcessClaim, ProxyClaim,
    SPARE_FILES, ServerClaim, ServerState, StatsClaim, StepClaim, TimeoutClaims, TlsClaim, Unit,
};
use crate::topology::{
    Followed, Haproxy, Http, Listen, Nginx, Port, Role, ServerSettings, Step, Stream, Timeouts, Tls,
};
use crate::values::{Balance, CheckKind, CheckPort, Mode, STANDBY, Verify};

use super::containers::haproxy_open_files;
use super::defaults::{
    CHECK_EVERY, CHECK_FALL, CHECK_PATH, CHECK_RISE, CHECK_TIMEOUT, CLIENT, CONNECT, DRAIN, HTTP_CLIENT, HTTP_CONNECT,
    HTTP_SERVER, MAX_BODY, MODE, NGINX_BALANCE, SERVER, STATS_PATH, STREAM_CONNECT, STREAM_IDLE, TLS_MINIMUM, TUNNEL,
    VERIFY_CLIENTS, VERIFY_SERVERS,
};
use super::names::list;
use super::{Builder, written_or};

/// Where the connections of a port go.
struct Way<'a> {
    to: &'a Spanned<String>,
    followed: Option<&'a Followed>,
    forward: Id<ForwardClaim>,
}

impl<'a> Builder<'a> {
    /// How balancers and nginx forward connections.
    pub(super) fn proxies(&mut self) {
        let forwards = self.system.forwards.iter().filter_map(|(id, forward)| Some((forward.listen?, id)));
        let forwards: FxHashMap<Id<ListenClaim>, Id<ForwardClaim>> = forwards.collect();
        let topology = self.topology;
        for haproxy in &topology.haproxies {
            self.each_unit(&haproxy.name.value, |builder, unit| {
                builder.haproxy_process(haproxy, unit);
                builder.stats_page(haproxy, unit);
                for listen in &haproxy.listens {
                    let port = builder.service_port(listen.to.as_ref());
                    let role = role_of(listen, port);
                    let asks = builder.asks(listen, role);
                    let password = role.and_then(|role| role.password.as_ref());
                    let password = match password {
                        Some(password) => builder.secret_fact(password),
                        None => Fact::absent(),
                    };
                    let Some(id) = builder.listen_named(unit, &listen.name.value) else { continue };
                    let Some(forward) = forwards.get(&id).copied() else { continue };
                    let way = Way { to: listen.to.as_ref().unwrap_or(&listen.name), followed: None, forward };
                    let kind = builder.system.forwards[forward].check.unwrap_or(CheckKind::Tcp);
                    let gap = super::gaps::of_check(&builder.system, id, listen, port, forward);
                    builder.system.gaps.extend(gap);
                    let avoids = avoided(kind, role, port.is_some_and(|port| port.role.is_some()));
                    let mut servers = builder.server_claims(&way, &listen.servers, avoids);
                    if let Some(most) = port.and_then(|port| port.connections) {
                        let nodes = servers.iter_mut().take(builder.system.forwards[forward].targets.len());
                        for server in nodes.filter(|server| !server.maxconn.is_written()) {
                            server.maxconn = Fact::chosen(most.value, most.span);
                        }
                    }
                    let check = Some(ProbeClaim { password, asks, ..probe(listen, kind, role, port) });
                    let mut claim = listen_claim(haproxy, listen, (unit, id, forward), check, servers);
                    let single = port.and_then(|port| port.single.as_ref()).filter(|single| single.value);
                    if let Some(single) = single.filter(|_| listen.balance.is_none()) {
                        claim.balance = Fact::chosen(STANDBY.to_owned(), single.span);
                    }
                    limit_standby(&mut claim);
                    claim.redirect = builder.redirect_of(unit, listen.tls.as_ref());
                    builder.system.proxies.push(claim);
                }
            });
        }
        for nginx in &topology.nginxes {
            self.each_unit(&nginx.name.value, |builder, unit| {
                builder.nginx_process(nginx, unit);
                for stream in &nginx.streams {
                    let Some(id) = builder.listen_named(unit, &stream.name.value) else { continue };
                    let Some(forward) = forwards.get(&id).copied() else { continue };
                    let way = Way {
                        to: stream.to.as_ref().unwrap_or(&stream.name),
                        followed: stream.followed.as_ref(),
                        forward,
                    };
                    let servers = builder.server_claims(&way, &stream.servers, Avoids::Dead);
                    builder.judge_balance(stream.balance.as_ref(), stream.followed.as_ref());
                    builder.system.proxies.push(stream_claim(stream, (unit, id, forward), servers));
                }
                for http in &nginx.https {
                    let Some(id) = builder.listen_named(unit, &http.name.value) else { continue };
                    let Some(forward) = forwards.get(&id).copied() else { continue };
                    let way =
                        Way { to: http.to.as_ref().unwrap_or(&http.name), followed: http.followed.as_ref(), forward };
                    let servers = builder.server_claims(&way, &http.servers, Avoids::Failing);
                    builder.judge_balance(http.balance.as_ref(), http.followed.as_ref());
                    let redirect = builder.redirect_of(unit, http.tls.as_ref());
                    let claim = http_claim(http, (unit, id, forward), servers);
                    builder.system.proxies.push(ProxyClaim { redirect, ..claim });
                }
            });
        }
    }

    /// The port of a unit for plain HTTP that leads to a port with TLS.
    fn redirect_of(&self, unit: Id<Unit>, tls: Option<&Tls>) -> Option<Id<ListenClaim>> {
        self.listen_named(unit, &tls?.redirect.as_ref()?.name.value)
    }

    fn each_unit(&mut self, component: &str, mut each: impl FnMut(&mut Self, Id<Unit>)) {
        let Some(component) = self.components.get(component) else { return };
        for unit in self.system.components[component].units.clone() {
            each(self, unit);
        }
    }

    fn haproxy_process(&mut self, haproxy: &Haproxy, unit: Id<Unit>) {
        let files = haproxy_open_files(haproxy).known().copied().unwrap_or_default();
        let fits = (files.saturating_sub(SPARE_FILES) / 2).max(1);
        let connections = written_or(haproxy.maxconn.as_ref(), fits, haproxy.name.span);
        let workers = Fact::chosen(1, haproxy.name.span);
        let at = haproxy.name.span;
        let drain = written_or(haproxy.drain.as_ref(), *DRAIN, at);
        let timeouts = timeouts(&[&haproxy.timeouts], at);
        let error_pages = haproxy.error_pages.clone();
        self.system.processes.push(ProcessClaim { unit, connections, workers, drain, timeouts, error_pages });
    }

    fn stats_page(&mut self, haproxy: &Haproxy, unit: Id<Unit>) {
        let Some(stats) = &haproxy.stats else { return };
        let Some(listen) = self.listen_named(unit, "stats") else { return };
        let password = match &stats.password {
            Some(password) => self.secret_fact(password),
            None => Fact::absent(),
        };
        self.system.stats.push(StatsClaim {
            unit,
            listen,
            path: written_or(stats.path.as_ref(), STATS_PATH.clone(), stats.span),
            user: written_or_absent(stats.user.as_ref()),
            password,
            span: stats.span,
        });
    }

    fn nginx_process(&mut self, nginx: &Nginx, unit: Id<Unit>) {
        // Two per session, and some files for the worker itself.
        let files = nginx.open_files.as_ref().map_or(OPEN_FILES, |files| files.value);
        let half = (files / 2).max(1);
        let connections = written_or(nginx.connections.as_ref(), half, nginx.name.span);
        let workers = written_or_absent(nginx.workers.as_ref());
        let drain = Fact::absent();
        let none = || Fact::absent();
        let timeouts = TimeoutClaims { connect: none(), client: none(), server: none(), idle: none() };
        let error_pages = nginx.error_pages.clone();
        self.system.processes.push(ProcessClaim { unit, connections, workers, drain, timeouts, error_pages });
    }

    /// The port of a service to which `to` leads.
    pub(super) fn service_port(&self, to: Option<&Spanned<String>>) -> Option<&'a Port> {
        let (name, port) = to?.value.split_once('/')?;
        self.applications.get(name)?.ports.iter().find(|declared| declared.name.value == port)
    }

    /// Reports the name of a port that the servers do not have.
    fn asked_port(&mut self, listen: &Listen, role: &Role) {
        let Some(Spanned { value: CheckPort::Name(name), span }) = &role.port else { return };
        let to = listen.to.as_ref().map(|to| to.value.split('/').next().unwrap_or_default());
        let component = to.and_then(|to| self.components.get(to));
        let unit = component.and_then(|component| self.system.components[component].units.first().copied());
        if unit.is_some_and(|unit| self.listen_named(unit, name).is_some()) {
            return;
        }
        let report = Diagnostic::new("unknown-port", format!("there is no port `{name}` to check"));
        self.problems.push(match unit {
            Some(unit) => {
                let listens = self.system.units[unit].listens.iter();
                let ports: Vec<&str> = listens.map(|id| self.system.listens[*id].name.as_str()).collect();
                report.label(*span, "no such port").help(format!("its ports are {}", list(&ports)))
            }
            None => report
                .label(*span, "servers that run elsewhere have no names for their ports")
                .help("write the number of the port"),
        });
    }

    /// What a check asks beyond whether a server answers.
    fn asks(&mut self, listen: &Listen, role: Option<&Role>) -> AskClaim {
        let Some(role) = role else { return AskClaim::default() };
        self.asked_port(listen, role);
        let steps = role.steps.iter().map(|step| match step {
            Step::Send(text, secret) => {
                StepClaim::Send(text.clone(), secret.as_ref().map(|secret| self.secret_fact(secret)))
            }
            Step::Expect(text, regex) => StepClaim::Expect(text.clone(), *regex),
        });
        AskClaim { steps: steps.collect(), port: role.port.clone(), method: role.method, status: role.status }
    }

    /// A claim for each target. Settings of a node that is not a server of the port are an error.
    fn server_claims(&mut self, way: &Way<'_>, said: &[ServerSettings], avoids: Avoids) -> Vec<ServerClaim> {
        let targets = &self.system.forwards[way.forward].targets;
        let units: Vec<Id<Unit>> = targets.iter().map(|target| self.system.listens[target.listen].unit).collect();
        let by_vip = targets.first().is_some_and(|target| target.vip.is_some());
        let mut of: FxHashMap<Id<Unit>, &ServerSettings> = FxHashMap::default();
        let (elsewhere, said): (Vec<_>, Vec<_>) = said.iter().partition(|server| server.address.is_some());
        for server in said {
            let Some(unit) = self.nodes.resolve(&server.node, &mut self.problems) else { continue };
            let name = &server.node.value;
            let label = |message: String, text: &'static str| {
                Diagnostic::new("not-a-server", message).label(server.node.span, text)
            };
            let problem = if let Some(followed) = way.followed {
                label(format!("`{name}` is a server only while it is registered"), "not a fixed server")
                    .label(followed.through.span, "the servers are the instances that register here")
                    .help("remove `server`, and write weight= at the instance instead")
            } else if by_vip {
                label(format!("connections go to a VIP, not to `{name}` directly"), "not a server of this port")
                    .label(way.to.span, "one address for all nodes")
                    .help("remove `server`, or write via=\"nodes\" to connect to each node")
            } else if !units.contains(&unit) {
                let names: Vec<&str> = units.iter().map(|unit| self.system.units[*unit].name.value.as_str()).collect();
                label(format!("`{name}` is not a server of this port"), "gets no connections from this port")
                    .label(way.to.span, "connections go here")
                    .help(format!("its servers are {}", list(&names)))
            } else if let Some(before) = of.insert(unit, server) {
                label(format!("`{name}` has two `server` nodes"), "again")
                    .label(before.node.span, "first here")
                    .help("write one `server` node with the properties of both")
            } else {
                continue;
            };
            self.problems.push(problem);
        }
        for server in &elsewhere {
            let Some(unit) = units.iter().find(|unit| self.system.units[**unit].name.value == server.node.value) else {
                continue;
            };
            self.problems.push(
                Diagnostic::new("duplicate-name", format!("two servers are called `{}`", server.node.value))
                    .label(server.node.span, "this one runs elsewhere")
                    .label(self.system.units[*unit].name.span, "this node is a server as well")
                    .help("give the server with the address another name; if it is the node, remove the address"),
            );
        }
        let claim = |server: Option<&ServerSettings>| ServerClaim {
            state: ServerState::Enabled,
            avoids,
            weight: written_or_absent(server.and_then(|server| server.weight.as_ref())),
            backup: match server.and_then(|server| server.backup.as_ref()) {
                Some(backup) => Fact::written(backup.value, backup.span),
                None => Fact::chosen(false, way.to.span),
            },
            maxconn: written_or_absent(server.and_then(|server| server.maxconn.as_ref())),
            span: server.map_or(Span::NONE, |server| server.span),
        };
        let nodes = units.iter().map(|unit| of.get(unit).copied());
        nodes.chain(elsewhere.into_iter().map(Some)).map(claim).collect()
    }

    /// If servers are instances that register, the declared ones are backups (by name), or the module chooses (upsync).
    fn judge_balance(&mut self, balance: Option<&Spanned<Balance>>, followed: Option<&Followed>) {
        let (Some(balance), Some(followed)) = (balance, followed) else { return };
        if !matches!(balance.value, Balance::Leastconn | Balance::Roundrobin) {
            let word = balance.value.word();
            self.problems.push(
                Diagnostic::new(
                    "balance-of-followed",
                    format!("nginx cannot use `{word}` for instances that register"),
                )
                .label(balance.span, "has to be leastconn or roundrobin")
                .label(followed.through.span, "the servers are the instances that register here")
                .note("nginx refuses backup servers with this method, and upsync does not support it")
                .help("leave balance= out"),
            );
        }
    }
}

/// The failed servers that a check notices. Only a `role` of the port says that the answer shows whether a server can serve.
fn avoided(kind: CheckKind, asked: Option<&Role>, has_role: bool) -> Avoids {
    let expects = asked.is_some_and(|of| of.steps.iter().any(|step| matches!(step, Step::Expect(..))));
    if kind != CheckKind::Tcp || asked.is_some_and(|of| of.user.is_some()) || (expects && has_role) {
        Avoids::Failing
    } else if expects {
        Avoids::Hung
    } else {
        Avoids::Dead
    }
}

/// A standby listen accepts no more than any server admits. HAProxy would send the rest to the next server, or from
/// its queue to one that it is marking as down.
fn limit_standby(claim: &mut ProxyClaim) {
    let limits = claim.servers.iter().filter_map(|server| Some((*server.maxconn.known()?, server.maxconn.span())));
    if let Some((most, at)) = limits.filter(|(most, _)| *most > 0).min()
        && claim.balance.known().is_some_and(|balance| balance == STANDBY)
        && claim.maxconn.known().is_none_or(|own| *own > most)
    {
        claim.maxconn = Fact::chosen(most, at);
    }
}

type ForwardingPort = (Id<Unit>, Id<ListenClaim>, Id<ForwardClaim>);

fn listen_claim(
    haproxy: &Haproxy,
    listen: &Listen,
    (unit, id, forward): ForwardingPort,
    check: Option<ProbeClaim>,
    servers: Vec<ServerClaim>,
) -> ProxyClaim {
    let at = listen.name.span;
    let mode = written_or(listen.mode.as_ref(), *MODE, at);
    let usual = if mode.known() == Some(&Mode::Http) { "roundrobin" } else { "leastconn" };
    ProxyClaim {
        unit,
        listen: id,
        forward,
        mode,
        // Sessions last for hours: the one with the fewest takes the next.
        balance: written_or(listen.balance.as_ref(), usual.to_owned(), at),
        maxconn: written_or_absent(listen.maxconn.as_ref()),
        accept_proxy: flag(listen.accept_proxy.as_ref(), at),
        send_proxy: flag(listen.send_proxy.as_ref(), at),
        tls: listen.tls.as_ref().map(|tls| tls_claim(tls, *VERIFY_CLIENTS)),
        send_tls: listen.send_tls.as_ref().map(|tls| tls_claim(tls, *VERIFY_SERVERS)),
        max_body: Fact::absent(),
        server_name: written_or_absent(listen.server_name.as_ref()),
        path: written_or_absent(listen.path.as_ref()),
        redirect: None,
        timeouts: timeouts(&[&listen.timeouts, &haproxy.timeouts], at),
        check,
        servers,
        span: listen.span,
    }
}

/// How long HAProxy waits: the first of these values that is set, else hacc's choice.
fn timeouts(said: &[&Timeouts], at: Span) -> TimeoutClaims {
    let timeout = |of: fn(&Timeouts) -> Option<&Spanned<u64>>, choice| {
        written_or(said.iter().find_map(|said| of(said)), choice, at)
    };
    TimeoutClaims {
        connect: timeout(|of| of.connect.as_ref(), *CONNECT),
        client: timeout(|of| of.client.as_ref(), *CLIENT),
        server: timeout(|of| of.server.as_ref(), *SERVER),
        idle: timeout(|of| of.tunnel.as_ref(), *TUNNEL),
    }
}

/// What the check of a listen asks: what is written there, else what the port of the service wants.
pub(super) fn role_of<'r>(listen: &'r Listen, port: Option<&'r Port>) -> Option<&'r Role> {
    let written = listen.check.as_ref().map(|check| &check.role);
    match port.and_then(|port| port.role.as_ref()).map(|of| &of.role) {
        Some(role) if written.is_none_or(|written| !written.is_written()) => Some(role),
        _ => written,
    }
}

/// What the listen writes, else the `role` of its port, else hacc's choice.
fn timer<T: Copy>(written: Option<Spanned<T>>, of_role: Option<Spanned<T>>, choice: T, at: Span) -> Fact<T> {
    let (choice, at) = of_role.map_or((choice, at), |of| (of.value, of.span));
    written_or(written.as_ref(), choice, at)
}

fn probe(listen: &Listen, kind: CheckKind, role: Option<&Role>, port: Option<&Port>) -> ProbeClaim {
    let written = listen.check.clone().unwrap_or_default();
    let at = written.span.unwrap_or(listen.name.span);
    // The timers of the port fit only its own interval.
    let usual = port.and_then(|port| port.role.clone()).filter(|_| written.every.is_none()).unwrap_or_default();
    let every = written.every.or(usual.every).map_or(*CHECK_EVERY, |every| every.value);
    let role = role.cloned().unwrap_or_default();
    let kind = match &role.kind {
        Some(kind) => Fact::written(kind.value, kind.span),
        None => Fact::chosen(kind, at),
    };
    ProbeClaim {
        kind,
        every: timer(written.every, usual.every, *CHECK_EVERY, at),
        // HAProxy checks a server more often while its state changes, and a dead one not less often.
        fast: timer(written.fast, usual.fast, every.min(1_000), at),
        down: timer(written.down, usual.down, every.min(2_000), at),
        // A check must end before the next one starts.
        timeout: timer(written.timeout, usual.timeout, every.min(*CHECK_TIMEOUT), at),
        rise: timer(written.rise, usual.rise, *CHECK_RISE, at),
        fall: timer(written.fall, usual.fall, *CHECK_FALL, at),
        path: written_or(role.path.as_ref(), CHECK_PATH.clone(), at),
        host: written_or(role.host.as_ref(), listen.name.value.clone(), at),
        user: written_or_absent(role.user.as_ref()),
        password: Fact::absent(),
        asks: AskClaim::default(),
    }
}

fn stream_claim(stream: &Stream, (unit, listen, forward): ForwardingPort, servers: Vec<ServerClaim>) -> ProxyClaim {
    let at = stream.name.span;
    let or = |written: Option<&Spanned<u64>>, choice| written_or(written, choice, at);
    ProxyClaim {
        unit,
        listen,
        forward,
        mode: Fact::chosen(Mode::Tcp, at),
        balance: balance(stream.balance.as_ref(), at),
        maxconn: Fact::absent(),
        accept_proxy: flag(stream.accept_proxy.as_ref(), at),
        send_proxy: flag(stream.send_proxy.as_ref(), at),
        tls: None,
        send_tls: None,
        max_body: Fact::absent(),
        server_name: Fact::absent(),
        path: Fact::absent(),
        redirect: None,
        timeouts: TimeoutClaims {
            connect: or(stream.timeouts.connect.as_ref(), *STREAM_CONNECT),
            client: Fact::absent(),
            server: Fact::absent(),
            idle: or(stream.timeouts.client.as_ref(), *STREAM_IDLE),
        },
        check: None,
        servers,
        span: stream.span,
    }
}

fn http_claim(http: &Http, (unit, listen, forward): ForwardingPort, servers: Vec<ServerClaim>) -> ProxyClaim {
    let at = http.name.span;
    let or = |written: Option<&Spanned<u64>>, choice| written_or(written, choice, at);
    let named = http.server_name.as_ref().filter(|name| name.value != "_");
    ProxyClaim {
        unit,
        listen,
        forward,
        mode: Fact::chosen(Mode::Http, at),
        balance: balance(http.balance.as_ref(), at),
        maxconn: Fact::absent(),
        accept_proxy: flag(None, at),
        send_proxy: flag(None, at),
        tls: http.tls.as_ref().map(|tls| tls_claim(tls, *VERIFY_CLIENTS)),
        send_tls: None,
        max_body: written_or(http.max_body.as_ref(), *MAX_BODY, at),
        server_name: written_or_absent(named),
        path: written_or_absent(http.path.as_ref()),
        redirect: None,
        timeouts: TimeoutClaims {
            connect: or(http.timeouts.connect.as_ref(), *HTTP_CONNECT),
            client: or(http.timeouts.client.as_ref(), *HTTP_CLIENT),
            server: or(http.timeouts.server.as_ref(), *HTTP_SERVER),
            idle: Fact::absent(),
        },
        check: None,
        servers,
        span: http.span,
    }
}

fn balance(written: Option<&Spanned<Balance>>, at: Span) -> Fact<String> {
    let written = written.map(|balance| Spanned::new(balance.value.word().to_owned(), balance.span));
    written_or(written.as_ref(), NGINX_BALANCE.clone(), at)
}

fn flag(written: Option<&Spanned<bool>>, at: Span) -> Fact<bool> {
    written_or(written, false, at)
}

/// The settings of `tls` or `send-tls`; `usual`: whether the other side has to show a certificate by default.
pub(super) fn tls_claim(tls: &Tls, usual: Verify) -> TlsClaim {
    let at = tls.word;
    TlsClaim {
        files: tls.files.clone(),
        verify: written_or(tls.verify.as_ref(), usual, at),
        minimum: written_or(tls.minimum.as_ref(), *TLS_MINIMUM, at),
        inter_node: Fact::absent(),
        names: tls.names.clone(),
        operator: Fact::absent(),
        span: at,
    }
}

fn written_or_absent<T: Clone>(written: Option<&Spanned<T>>) -> Fact<T> {
    match written {
        Some(written) => Fact::written(written.value.clone(), written.span),
        None => Fact::absent(),
    }
}
