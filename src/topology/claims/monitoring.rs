//! What `monitoring` adds to the members: ports with metrics, their publishes, and plugins.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::diagnostic::Diagnostic;
use crate::releases::rabbitmq_has;
use crate::source::{Span, Spanned};
use crate::system::{
    Component, Fact, Host, Id, METRICS_PORT, Metrics, MetricsSource, MonitoringClaim, PluginClaim, Program,
    PublishClaim, SHOVEL, Scraper, Transport, Unit, Unmonitored,
};
use crate::topology::{Monitoring, Rabbitmq};

use super::defaults::{MONITORING_EVERY, MONITORING_PORT, WARN_AFTER};
use super::{Builder, written_or};

/// The ports of hosts that are in use.
type Taken = FxHashSet<(Id<Host>, i64)>;

impl Builder<'_> {
    /// Runs after all other ports are known, so that it moves none of them.
    pub(super) fn monitoring(&mut self) {
        let Some(declared) = self.topology.monitoring.as_deref() else { return };
        let at = declared.span;
        let mut claim = MonitoringClaim {
            scraper: self.scraper(declared),
            port: written_or(declared.port.as_ref(), *MONITORING_PORT, at),
            every: written_or(declared.every.as_ref(), *MONITORING_EVERY, at),
            page_after: declared.page_after.map_or_else(Fact::absent, |time| Fact::written(time.value, time.span)),
            warn_after: written_or(declared.warn_after.as_ref(), *WARN_AFTER, at),
            listens: Vec::new(),
            closed: Vec::new(),
            span: at,
        };
        let mut taken = self.taken_ports();
        let components: Vec<_> = self.system.components.iter().map(|(id, of)| (id, of.program)).collect();
        let brokers = self.topology.rabbitmqs.iter();
        let closed: FxHashMap<_, _> =
            brokers.filter_map(|of| Some((self.components.get(&of.name.value)?, without_metrics(of)?))).collect();
        for (component, program) in components {
            if let Some(&(why, help)) = closed.get(&component) {
                claim.closed.push(Unmonitored { component, what: "the alarms, queues and links", why, help });
                continue;
            }
            let declared = self.system.operations.get(&component).and_then(|of| of.metrics.as_ref());
            let name = match (program, declared) {
                (Program::Rabbitmq, _) => "prometheus".to_owned(),
                (Program::Consul, _) => "http".to_owned(),
                (Program::Haproxy | Program::Nginx, _) => METRICS_PORT.to_owned(),
                (_, Some(Metrics { port, source: MetricsSource::Scraped { .. } })) => port.value.clone(),
                _ => continue,
            };
            for unit in self.system.components[component].units.clone() {
                if !program.is_foreign() && name == METRICS_PORT {
                    self.metrics_port(unit, &claim, &mut taken);
                }
                claim.listens.extend(self.listen_named(unit, &name));
            }
        }
        self.publish_metrics(&claim, &taken);
        self.link_metrics(&closed.into_keys().collect(), at);
        self.system.monitoring = Some(Box::new(claim));
    }

    fn scraper(&mut self, declared: &Monitoring) -> Scraper {
        match (&declared.on, &declared.network, declared.remote, self.topology.hosts.as_slice()) {
            (Some(host), ..) => Scraper::Host(self.host(host)),
            (_, Some(network), ..) => Scraper::Network(self.network(network)),
            (.., None | Some(Spanned { value: false, .. }), [only]) => Scraper::Host(self.host(&only.name)),
            (.., Some(Spanned { value: false, span }), _) => {
                self.problems.push(
                    Diagnostic::new("monitoring-place", "`monitoring` does not say on which host Prometheus runs")
                        .label(span, "it runs on one of several hosts")
                        .help("write on= with its host instead"),
                );
                Scraper::Remote
            }
            _ => Scraper::Remote,
        }
    }

    fn taken_ports(&self) -> Taken {
        let system = &self.system;
        let own = system.listens.values().filter(|listen| system.units[listen.unit].on_host_network);
        let own = own.map(|listen| (system.units[listen.unit].host, &listen.port));
        let all = own.chain(system.publishes.values().map(|publish| (publish.host, &publish.port)));
        all.filter_map(|(host, port)| Some((host, *port.known()?))).collect()
    }

    /// Opens the first free port of a proxy for Prometheus.
    fn metrics_port(&mut self, id: Id<Unit>, claim: &MonitoringClaim, taken: &mut Taken) {
        if let Some(listen) = self.listen_named(id, METRICS_PORT) {
            self.problems.push(
                Diagnostic::new("duplicate-name", format!("hacc creates a port `{METRICS_PORT}` for Prometheus"))
                    .label(self.system.listens[listen].port.span(), "this port has the same name")
                    .label(claim.span, "needs the port")
                    .help("give your port another name"),
            );
            return;
        }
        let unit = &self.system.units[id];
        let own: FxHashSet<_> = unit.listens.iter().filter_map(|id| self.system.listens[*id].port.known()).collect();
        let mut port = claim.port.known().copied().unwrap_or_default();
        while own.contains(&port) || unit.on_host_network && !taken.insert((unit.host, port)) {
            port += 1;
        }
        self.listen(id, METRICS_PORT, Fact::chosen(port, claim.span), Transport::Tcp);
    }

    /// Publishes the ports that Prometheus could not reach otherwise, on the address of their host.
    fn publish_metrics(&mut self, claim: &MonitoringClaim, taken: &Taken) {
        let (mut public, mut local) = (FxHashSet::default(), FxHashMap::default());
        for publish in self.system.publishes.values() {
            if publish.bind.known().is_some_and(std::net::IpAddr::is_loopback) {
                local.extend(publish.port.known().map(|port| (publish.listen, *port)));
            } else {
                public.insert(publish.listen);
            }
        }
        let mut open = Vec::new();
        for &listen in claim.listens.iter().filter(|listen| !public.contains(*listen)) {
            let (system, span) = (&self.system, claim.span);
            let unit = system.listens[listen].unit;
            let Unit { host, ref addresses, .. } = system.units[unit];
            let is_near = addresses.iter().any(|id| claim.scraper.reaches(system, system.addresses[*id].segment));
            // Consul's port also accepts writes, without a login.
            let is_wanted = !is_near && system.program(unit) != Program::Consul;
            let Some(address) = system.hosts[host].address.known().filter(|_| is_wanted) else { continue };
            let bind = Fact::chosen(*address, span);
            // The lock has one number for each port of a node.
            let port = local.get(&listen).map_or_else(Fact::absent, |port| Fact::chosen(*port, span));
            let id = self.system.publishes.push(PublishClaim { unit, listen, host, bind, port, span });
            open.extend((!local.contains_key(&listen)).then_some(id));
        }
        self.allocate_ports(&open, taken.iter().copied());
    }

    /// Enables the plugins that report shovels and federation links.
    fn link_metrics(&mut self, closed: &FxHashSet<Id<Component>>, at: Span) {
        let system = &mut self.system;
        let mut enabled: FxHashSet<_> = system.plugins.values().map(|of| (of.cluster, of.name.value.clone())).collect();
        for link in system.parameters.values().filter(|link| !closed.contains(&link.cluster)) {
            let kind = if link.component.value == SHOVEL { SHOVEL } else { "federation" };
            let (cluster, name) = (link.cluster, format!("rabbitmq_{kind}_prometheus"));
            let version = system.components[cluster].release.version.known();
            if version.is_some_and(|version| rabbitmq_has(&format!("metrics-of-{kind}"), *version))
                && enabled.insert((cluster, name.clone()))
            {
                system.plugins.push(PluginClaim { cluster, name: Spanned::new(name, at), unit: None });
            }
        }
    }
}

/// Why Prometheus cannot read the metrics of these brokers, and what to do.
fn without_metrics(declared: &Rabbitmq) -> Option<(&'static str, &'static str)> {
    let set = |key: &str| declared.settings.iter().rfind(|of| of.key.value == key).map(|of| of.value.value.line());
    if !rabbitmq_has("prometheus", declared.version.value) {
        Some(("this release of RabbitMQ has no metrics for Prometheus", "upgrade to 3.8.0 or later"))
    } else if set("prometheus.authentication.enabled").is_some_and(|value| value == "true") {
        Some(("its metrics need a login", "remove `prometheus.authentication.enabled`"))
    } else if set("prometheus.ssl.port").is_some() && set("prometheus.tcp.port").is_none() {
        Some(("its metrics are only available over TLS", "write set \"prometheus.tcp.port\" 15692"))
    } else if super::broker_ports::bound(declared, "prometheus").is_some_and(|ip| !ip.value.is_unspecified()) {
        Some(("its metrics listen on an address that hacc has not chosen", "remove `prometheus.tcp.ip`"))
    } else {
        None
    }
}
