use crate::source::Span;
use crate::system::{
    AskClaim, Component, Fact, Form, ForwardClaim, Id, ListenClaim, Program, ProxyClaim, StepClaim, TimeoutClaims,
    USUAL_WEIGHT, Unit,
};
use crate::values::{CheckKind, CheckPort, Follow, Mode};

use super::super::items::{FactValue, Grade, Item, Kind, What, number, text, time, yes};
use super::super::labels::{
    BACKUP, CHECK_EVERY, CHECK_FALL, CHECK_FAST, CHECK_KIND, CHECK_PASSWORD, CHECK_STEPS, CHECK_TIMEOUT, PASSWORD,
    PORT, SERVER, SERVER_MAXCONN, SERVER_NAME, TIMEOUT_CONNECT, TO, WEIGHT,
};
use super::{Painter, tls};

impl<'a> Painter<'a, '_> {
    pub(super) fn haproxy(&mut self, id: Id<Component>) {
        let mut thing = self.component(id);
        self.process(&mut thing, id, "maxconn");
        let component = &self.system.components[id];
        let first = component.units.first().copied();
        if let Some(process) = first.and_then(|unit| self.processes[unit.index()]) {
            for (what, fact) in times(&process.timeouts) {
                thing.claimed((self.system, ""), what, fact, time);
            }
        }
        self.things.push(thing);
        for vip in self.vips.get(component.name.value.as_str()).cloned().unwrap_or_default() {
            self.vip(vip);
        }
        for n in 0..self.ports(id) {
            self.listen(id, n);
        }
        if let Some(stats) = first.and_then(|unit| self.stats[unit.index()]) {
            let system = self.system;
            let mut thing = self.part(id, Kind::Stats, "", stats.span);
            thing.holds(system, PORT, &system.listens[stats.listen].port, number);
            thing.holds(system, "path", &stats.path, text);
            thing.holds(system, "user", &stats.user, text);
            thing.holds(system, PASSWORD, &stats.password, text);
            self.things.push(thing);
        }
    }

    pub(super) fn nginx(&mut self, id: Id<Component>) {
        let mut thing = self.component(id);
        self.process(&mut thing, id, "connections");
        self.things.push(thing);
        for vip in self.vips.get(self.system.components[id].name.value.as_str()).cloned().unwrap_or_default() {
            self.vip(vip);
        }
        for n in 0..self.ports(id) {
            self.forwarded(id, n);
        }
    }

    /// How many ports each unit of a component has.
    fn ports(&self, id: Id<Component>) -> usize {
        let first = self.system.components[id].units.first();
        first.map_or(0, |unit| self.system.units[*unit].listens.len())
    }

    /// The limits of the process of each unit: the same for all.
    fn process(&self, thing: &mut Item<'a>, id: Id<Component>, connections: &'static str) {
        let units = &self.system.components[id].units;
        let Some(claim) = units.first().and_then(|unit| self.processes[unit.index()]) else { return };
        let all = (self.system, "");
        thing.claimed(all, connections, &claim.connections, number);
        thing.claimed(all, "workers", &claim.workers, number);
        thing.claimed(all, "drain", &claim.drain, time);
        if let Some(first) = claim.error_pages.first() {
            let pages = claim.error_pages.iter().map(|page| (page.status.value, page.file.value.as_str()));
            thing.tell("error-page", FactValue::Pages(pages.collect()), first.file.span, Grade::Written);
        }
    }

    fn listen(&mut self, id: Id<Component>, n: usize) {
        let Some((mut thing, proxy)) = self.port(id, n) else { return };
        let system = self.system;
        let all = (system, "");
        thing.claimed(all, "mode", &proxy.mode, |mode| {
            FactValue::Text(if *mode == Mode::Http { "http" } else { "tcp" })
        });
        thing.claimed(all, SERVER_NAME, &proxy.server_name, text);
        thing.claimed((self.system, ""), "path", &proxy.path, text);
        self.way(&mut thing, proxy);
        self.tls(&mut thing, proxy);
        // Settings for all listens are reported once, for the balancer.
        for (what, fact) in times(&proxy.timeouts) {
            thing.inherits(system, what, fact, time);
        }
        if let Some(check) = &proxy.check {
            thing.claimed(all, CHECK_KIND, &check.kind, |kind| {
                FactValue::Text(match kind {
                    CheckKind::Member => "member",
                    CheckKind::Tcp => "tcp",
                    CheckKind::Http => "http",
                })
            });
            let first = thing.facts.len();
            let times = [
                (CHECK_EVERY, &check.every),
                (CHECK_FAST, &check.fast),
                ("check down", &check.down),
                (CHECK_TIMEOUT, &check.timeout),
            ];
            for (what, fact) in times {
                thing.claimed(all, what, fact, time);
            }
            thing.claimed(all, "check rise", &check.rise, number);
            thing.claimed(all, CHECK_FALL, &check.fall, number);
            // Timers from the `role` of a port are reported nowhere else.
            for fact in &mut thing.facts[first..] {
                if system.form == Form::Topology && !proxy.span.covers(fact.span) {
                    fact.grade = Grade::Written;
                }
            }
            thing.claimed(all, "check path", &check.path, text);
            thing.claimed(all, "check host", &check.host, text);
            thing.claimed(all, "check user", &check.user, text);
            thing.claimed(all, CHECK_PASSWORD, &check.password, text);
            self.asks(&mut thing, &check.asks);
        }
        self.servers(&mut thing, proxy);
        self.things.push(thing);
    }

    /// TLS with clients and with servers, and the port for plain HTTP.
    fn tls(&self, thing: &mut Item<'a>, proxy: &'a ProxyClaim) {
        for (word, tls) in [("tls", &proxy.tls), ("send-tls", &proxy.send_tls)] {
            if let Some(tls) = tls {
                tls::of_member(thing, (self.system, ""), word, tls);
            }
        }
        let component = &self.system.components[self.system.units[proxy.unit].component].name.value;
        let listen = &self.system.listens[proxy.listen].name;
        if let Some(acme) = self.system.jobs.certificates_of(component).find(|acme| acme.listen == *listen) {
            thing.tell("acme email", FactValue::Text(&acme.email), acme.span, Grade::Written);
            thing.tell("acme server", FactValue::Text(&acme.server), acme.span, Grade::Written);
        }
        if let Some(redirect) = proxy.redirect {
            let listen = &self.system.listens[redirect];
            thing.claimed((self.system, ""), What("redirect", "port"), &listen.port, number);
            thing.tell("redirect", FactValue::Text(&listen.name), listen.port.span(), Grade::Written);
        }
    }

    /// What a check asks to find the servers that may get connections.
    fn asks(&self, thing: &mut Item<'a>, asks: &'a AskClaim) {
        match asks.port.as_ref().map(|port| (&port.value, port.span)) {
            Some((CheckPort::Name(name), span)) => {
                thing.tell("check port", FactValue::Text(name), span, Grade::Written);
            }
            Some((CheckPort::Number(port), span)) => {
                thing.tell("check port", FactValue::Number(*port), span, Grade::Written);
            }
            None => {}
        }
        thing.written("check method", asks.method.as_ref(), |method| FactValue::Text(method));
        thing.written("check status", asks.status.as_ref(), number);
        let steps = asks.steps.iter().map(|step| match step {
            StepClaim::Send(text, None) => (format!("send {}", text.value), text.span),
            StepClaim::Send(text, Some(secret)) => {
                let name = secret.secret().map_or("", |id| &self.system.secrets[id].name.value);
                (format!("send {} and secret {name}", text.value), text.span)
            }
            StepClaim::Expect(text, regex) => {
                (format!("expect {}{}", if *regex { "regex " } else { "" }, text.value), text.span)
            }
        });
        let steps: Vec<(String, Span)> = steps.collect();
        if let Some((_, span)) = steps.first() {
            let texts: Vec<&str> = steps.iter().map(|(text, _)| text.as_str()).collect();
            thing.tell(CHECK_STEPS, FactValue::Owned(texts.join(", ")), *span, Grade::Written);
        }
    }

    /// A TCP or a web service of nginx.
    fn forwarded(&mut self, id: Id<Component>, n: usize) {
        let Some((mut thing, proxy)) = self.port(id, n) else { return };
        self.via(&mut thing, &self.system.forwards[proxy.forward]);
        if thing.key.kind == Kind::Http {
            match proxy.server_name.known() {
                Some(name) => {
                    thing.tell(SERVER_NAME, FactValue::Text(name), proxy.server_name.span(), Grade::Written);
                }
                None => thing.tell(SERVER_NAME, FactValue::Text("_"), thing.span, Grade::Chosen),
            }
        }
        thing.claimed((self.system, ""), "path", &proxy.path, text);
        self.way(&mut thing, proxy);
        self.tls(&mut thing, proxy);
        self.nginx_times(&mut thing, proxy);
        self.followed(&mut thing, proxy.listen);
        self.servers(&mut thing, proxy);
        self.things.push(thing);
    }

    /// Port number `n` of a component that forwards: where it leads, and where each unit publishes it; and how the
    /// first unit forwards, as all others do. `None`: it does not forward, like a statistics page.
    fn port(&self, id: Id<Component>, n: usize) -> Option<(Item<'a>, &'a ProxyClaim)> {
        let system = self.system;
        let component = &system.components[id];
        let listen = |unit: &Id<Unit>| system.units[*unit].listens.get(n).copied();
        let listens: Vec<Id<ListenClaim>> = component.units.iter().filter_map(listen).collect();
        let first = *listens.first()?;
        let proxy = self.proxies[first.index()]?;
        let kind = match (component.program, proxy.mode.known()) {
            (Program::Haproxy, _) => Kind::Listen,
            (_, Some(Mode::Http)) => Kind::Http,
            _ => Kind::Stream,
        };
        let port = &system.listens[first];
        let mut thing = self.part(id, kind, &port.name, proxy.span);
        thing.holds(system, PORT, &port.port, number);
        super::access::side(&mut thing, system.public_ports.get(&first).copied());
        let forward = &system.forwards[proxy.forward];
        // Servers that run elsewhere are reported one by one.
        if let Some(target) = forward.targets.first() {
            let program = system.components[system.units[system.listens[target.listen].unit].component].program;
            thing.tell(TO, self.service(&forward.to.value, program), forward.to.span, Grade::Written);
        }
        for listen in &listens {
            self.published(&mut thing, *listen, What(super::components::PUBLISHED, ""));
            if let Some(redirect) = self.proxies[listen.index()].and_then(|proxy| proxy.redirect) {
                self.published(&mut thing, redirect, What("redirect", super::components::PUBLISHED));
            }
        }
        Some((thing, proxy))
    }

    /// The facts that all proxies have.
    fn way(&self, thing: &mut Item<'a>, proxy: &'a ProxyClaim) {
        let all = (self.system, "");
        thing.claimed(all, "balance", &proxy.balance, text);
        thing.claimed(all, "maxconn", &proxy.maxconn, number);
        thing.claimed(all, "accept-proxy", &proxy.accept_proxy, yes);
        thing.claimed(all, "send-proxy", &proxy.send_proxy, yes);
    }

    fn nginx_times(&self, thing: &mut Item<'a>, proxy: &'a ProxyClaim) {
        let all = (self.system, "");
        let times = &proxy.timeouts;
        let client: &'a Fact<u64> = if times.client.known().is_some() { &times.client } else { &times.idle };
        for (what, fact) in
            [(TIMEOUT_CONNECT, &times.connect), ("timeout client", client), ("timeout server", &times.server)]
        {
            thing.claimed(all, what, fact, time);
        }
    }

    /// The way to a component that has a VIP.
    fn via(&self, thing: &mut Item<'a>, forward: &'a ForwardClaim) {
        if forward.targets.is_empty() {
            return;
        }
        if let Some(via) = &forward.via {
            thing.tell("via", FactValue::Text(&via.value), via.span, Grade::Written);
            return;
        }
        let name = forward.to.value.split('/').next().unwrap_or_default();
        let vips = self.vips.get(name).map_or(&[][..], Vec::as_slice);
        let usual = if let [(_, only)] = vips { only.name.value.as_str() } else { "nodes" };
        thing.tell("via", FactValue::Text(usual), thing.span, Grade::Chosen);
    }

    fn followed(&self, thing: &mut Item<'a>, listen: Id<ListenClaim>) {
        let Some((claim, declared)) = self.follows[listen.index()].and_then(|claim| Some((claim, claim.declared?)))
        else {
            return;
        };
        let system = self.system;
        let all = (system, "");
        let registry = self.names.component(&system.components[declared.registry].name.value);
        thing.tell("through", FactValue::Text(registry), declared.through, Grade::Written);
        let word = |method: &Follow| FactValue::Text(if *method == Follow::Dns { "dns" } else { "upsync" });
        thing.claimed(all, "follow", &claim.method, word);
        // By default it is that of the application, and reported there.
        thing.inherits(system, "key", &claim.key, text);
        thing.claimed(all, "interval", &claim.interval, time);
        thing.claimed(all, "wait", &claim.wait, time);
    }

    /// The settings of single servers that differ from those for all.
    fn servers(&self, thing: &mut Item<'a>, proxy: &'a ProxyClaim) {
        let system = self.system;
        let forward = &system.forwards[proxy.forward];
        let declared = forward.targets.iter().map(|target| {
            let unit = system.listens[target.listen].unit;
            (self.names.of(system, unit), None)
        });
        let elsewhere = forward.elsewhere.iter().map(|server| (server.name.value.as_str(), Some(&server.address)));
        for ((name, address), server) in declared.chain(elsewhere).zip(&proxy.servers) {
            let mut tell = |what, value, span: Span| thing.tell(What(what, name), value, span, Grade::Written);
            if let Some(address) = address {
                tell(SERVER, FactValue::Owned(address.value.to_string()), address.span);
            }
            if let Some(weight) = server.weight.known().filter(|weight| **weight != USUAL_WEIGHT) {
                tell(WEIGHT, FactValue::Number(*weight), server.weight.span());
            }
            if server.backup.known() == Some(&true) {
                tell(BACKUP, FactValue::Yes(true), server.backup.span());
            }
            if let Some(most) = server.maxconn.known() {
                tell(SERVER_MAXCONN, FactValue::Number(*most), server.maxconn.span());
            }
        }
    }
}

/// How long the ports of a balancer wait.
const fn times(times: &TimeoutClaims) -> [(&'static str, &Fact<u64>); 4] {
    [
        (TIMEOUT_CONNECT, &times.connect),
        ("timeout client", &times.client),
        ("timeout server", &times.server),
        ("timeout tunnel", &times.idle),
    ]
}
