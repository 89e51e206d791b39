use std::net::IpAddr;

use crate::diagnostic::Diagnostic;
use crate::releases::Protocol;
use crate::source::{Span, Spanned};
use crate::suggest::closest;
use crate::system::{
    Component, DeclaredFollow, Elsewhere, Fact, FollowClaim, ForwardClaim, Id, Needed, Program, Segment, Target, Unit,
};
use crate::topology::{Followed, Listen, Rabbitmq, Role, ServerSettings, Via, Vip};
use crate::values::{CheckKind, Follow, Mode};

use super::applications::{HTTP, key_of};
use super::broker_ports::{BROKER_PORTS, opened_by};
use super::declared::Declared;
use super::defaults::{FOLLOW_INTERVAL, FOLLOW_WAIT};
use super::names::list;
use super::port_names::{Meant, meant, opens};
use super::proxies::role_of;
use super::units::MAIN;
use super::{Builder, written_or};

/// Servers of a reference, and what runs there.
pub(super) struct Resolved {
    protocol: Option<Protocol>,
    pub targets: Vec<Target>,
    pub elsewhere: Vec<Elsewhere>,
}

/// What a reference says; without one, the addresses of its servers.
pub(super) fn name_of(to: Option<&Spanned<String>>, resolved: &Resolved, at: Span) -> Spanned<String> {
    to.cloned().unwrap_or_else(|| {
        let addresses: Vec<_> = resolved.elsewhere.iter().map(|server| server.address.value.to_string()).collect();
        Spanned::new(addresses.join(", "), resolved.elsewhere.first().map_or(at, |server| server.address.span))
    })
}

/// There are no servers; the reason has been reported.
struct Reported;

impl<'a> Builder<'a> {
    /// Which port forwards to which servers.
    pub(super) fn forwards(&mut self) {
        let declared = Declared::new(self);
        for haproxy in &self.topology.haproxies {
            let Some(component) = self.components.get(&haproxy.name.value) else { continue };
            for listen in &haproxy.listens {
                let Some(mut resolved) = self.resolve(listen.to.as_ref(), None, &listen.servers, &declared) else {
                    continue;
                };
                self.prefer(listen.to.as_ref(), &mut resolved.targets);
                let role = role_of(listen, self.service_port(listen.to.as_ref()));
                let check = check_kind(listen, role, &resolved);
                self.forward(component, &listen.name, (listen.to.as_ref(), None), &resolved, Some(check));
            }
        }
        for nginx in &self.topology.nginxes {
            let Some(component) = self.components.get(&nginx.name.value) else { continue };
            for stream in &nginx.streams {
                let (to, via) = (stream.to.as_ref(), stream.via.as_ref());
                let Some(resolved) = self.resolve(to, via, &stream.servers, &declared) else { continue };
                self.forward(component, &stream.name, (to, via), &resolved, None);
                self.follow((component, nginx), &stream.name.value, to, stream.followed.as_ref(), stream.span);
            }
            for http in &nginx.https {
                let (to, via) = (http.to.as_ref(), http.via.as_ref());
                let Some(resolved) = self.resolve(to, via, &http.servers, &declared) else { continue };
                self.forward(component, &http.name, (to, via), &resolved, None);
                self.follow((component, nginx), &http.name.value, to, http.followed.as_ref(), http.span);
            }
        }
    }

    fn forward(
        &mut self,
        component: Id<Component>,
        listen: &Spanned<String>,
        (to, via): (Option<&Spanned<String>>, Option<&Spanned<Via>>),
        resolved: &Resolved,
        check: Option<CheckKind>,
    ) {
        let to = name_of(to, resolved, listen.span);
        let via = via.map(|via| Spanned::new(via.value.word().to_owned(), via.span));
        for unit in self.system.components[component].units.clone() {
            let Some(listen) = self.listen_named(unit, &listen.value) else { continue };
            self.system.forwards.push(ForwardClaim {
                unit,
                listen: Some(listen),
                to: to.clone(),
                via: via.clone(),
                targets: resolved.targets.clone(),
                elsewhere: resolved.elsewhere.clone(),
                named: Vec::new(),
                needed: Needed::Always,
                check,
            });
        }
    }

    /// The servers of a port follow what is registered: claims of each unit, and that it has to reach the registry.
    fn follow(
        &mut self,
        (component, nginx): (Id<Component>, &crate::topology::Nginx),
        listen: &str,
        to: Option<&Spanned<String>>,
        followed: Option<&'a Followed>,
        span: Span,
    ) {
        let (Some(followed), Some(to)) = (followed, to) else { return };
        let Some(registry) = self.registry(&followed.through) else { return };
        let name = to.value.split('/').next().unwrap_or_default();
        let application = self.applications.get(name).copied();
        let (Some(application), Some(of)) = (application, self.components.get(name)) else {
            self.problems.push(
                Diagnostic::new("not-an-application", format!("`{name}` is not an application, so it never registers"))
                    .label(to.span, "does not register")
                    .label(followed.through.span, "`through=` follows the instances that register here")
                    .help("remove `through=`: declared servers need no registry"),
            );
            return;
        };
        let method = written_or(followed.method.as_ref(), nginx.follows_by(followed, &self.topology.allows), span);
        let port = if method.known() == Some(&Follow::Dns) { "dns" } else { HTTP };
        let targets = self.registry_targets(registry, port);
        let key = match &followed.key {
            Some(key) => Fact::written(key.value.clone(), key.span),
            None => key_of(application),
        };
        for unit in self.system.components[component].units.clone() {
            let Some(listen) = self.listen_named(unit, listen) else { continue };
            let or = |written, choice| written_or(written, choice, span);
            self.system.follows.push(FollowClaim {
                unit,
                declared: Some(DeclaredFollow { listen, of, registry, through: followed.through.span }),
                key: key.clone(),
                method: method.clone(),
                interval: or(followed.interval.as_ref(), *FOLLOW_INTERVAL),
                wait: or(followed.wait.as_ref(), *FOLLOW_WAIT),
                beside: Vec::new(),
                span,
            });
            self.system.forwards.push(ForwardClaim {
                unit,
                listen: None,
                to: followed.through.clone(),
                via: None,
                targets: targets.clone(),
                elsewhere: Vec::new(),
                named: Vec::new(),
                needed: Needed::Never,
                check: None,
            });
        }
    }

    /// All servers of a port: those of the component that `to` names, and those that run elsewhere.
    pub(super) fn resolve(
        &mut self,
        to: Option<&Spanned<String>>,
        via: Option<&Spanned<Via>>,
        servers: &[ServerSettings],
        declared: &Declared,
    ) -> Option<Resolved> {
        let elsewhere = servers.iter().filter_map(|server| {
            let address = server.address?;
            Some(Elsewhere { name: server.node.clone(), declared: declared.at(address.value), address })
        });
        let elsewhere = elsewhere.collect();
        match to {
            Some(to) => Some(Resolved { elsewhere, ..self.resolve_service(to, via)? }),
            // A program of the user.
            None => Some(Resolved { protocol: None, targets: Vec::new(), elsewhere }),
        }
    }

    /// The ports behind `component/port`, for a container that gets their addresses.
    pub(super) fn targets(&mut self, to: &Spanned<String>, via: Option<&Spanned<Via>>) -> Option<Vec<Target>> {
        self.resolve_service(to, via).map(|resolved| resolved.targets)
    }

    /// Whether `via=` means the node on the client's host. A VIP of that name wins.
    pub(super) fn is_local(&self, to: &Spanned<String>, via: &Via) -> bool {
        let vips = self.vips.get(to.value.split('/').next().unwrap_or_default()).copied().unwrap_or_default();
        via.word() == "local" && vips.iter().all(|vip| vip.name.value != "local")
    }

    /// The first of the targets on the host of a client.
    pub(super) fn beside(
        &mut self,
        client: Id<Unit>,
        targets: &[Target],
        to: &Spanned<String>,
        via: Span,
    ) -> Vec<Target> {
        let (system, client) = (&self.system, &self.system.units[client]);
        let found = targets.iter().find(|target| system.units[system.listens[target.listen].unit].host == client.host);
        if found.is_none() {
            let host = &system.hosts[client.host].name.value;
            self.problems.push(
                Diagnostic::new("invalid-value", format!("`{}` has no node on {host}", to.value))
                    .label(via, "asks for the node on the same host")
                    .label(client.name.span, format!("runs on {host}"))
                    .help(format!("add a node on {host}, or remove via=")),
            );
        }
        found.into_iter().cloned().collect()
    }

    /// The servers of `component/port`: through its VIP where it has exactly one or `via` names one, else every node.
    fn resolve_service(&mut self, to: &Spanned<String>, via: Option<&Spanned<Via>>) -> Option<Resolved> {
        // An address and a port are joined by a colon elsewhere.
        let (name, port) = to.value.split_once(['/', ':']).unwrap_or((&to.value, ""));
        let port = if to.value.get(name.len()..).is_some_and(|rest| rest.starts_with(':')) { "" } else { port };
        let Some(component) = self.components.get(name) else {
            let problem = self.components.unknown(name, to.span);
            self.problems.push(problem);
            return None;
        };
        // The name of an application alone means its main port.
        let application = self.system.components[component].program == Program::Application;
        let port = if application && name == to.value { MAIN } else { port };
        let first = self.system.components[component].units.first();
        if first.is_none_or(|unit| self.listen_named(*unit, port).is_none()) {
            let ports = self.port_names(component);
            let report = self.unknown_port(to, component, port, &ports);
            self.problems.push(report);
            return None;
        }
        let port = port.to_owned();
        let vip = self.vip_of(component, to, via).ok()?;
        let mut targets = Vec::new();
        for unit in &self.system.components[component].units {
            let Some(listen) = self.listen_named(*unit, &port) else { continue };
            targets.push(Target { listen, vip });
            if vip.is_some() {
                // One address serves for all.
                break;
            }
        }
        let protocol = targets.first().and_then(|target| self.system.listens[target.listen].protocol);
        Some(Resolved { protocol, targets, elsewhere: Vec::new() })
    }

    /// The VIP to go through; `None`: each node by its own address.
    fn vip_of(
        &mut self,
        component: Id<Component>,
        to: &Spanned<String>,
        via: Option<&Spanned<Via>>,
    ) -> Result<Option<(IpAddr, Id<Segment>)>, Reported> {
        let name = &self.system.components[component].name;
        let vips: &[Vip] = self.vips.get(name.value.as_str()).copied().unwrap_or_default();
        let vip = match via.map(|via| &via.value) {
            Some(Via::Nodes) => return Ok(None),
            Some(Via::Vip(wanted)) => {
                let Some(vip) = vips.iter().find(|vip| vip.name.value == *wanted) else {
                    let span = via.map_or(to.span, |via| via.span);
                    let names: Vec<&str> = vips.iter().map(|vip| vip.name.value.as_str()).collect();
                    let mut report = Diagnostic::new("unknown-vip", format!("`{}` has no VIP `{wanted}`", name.value))
                        .label(span, "not declared")
                        .label(name.span, "the component");
                    if let Some(vip) = closest(wanted, names.iter().copied())
                        .and_then(|near| vips.iter().find(|vip| vip.name.value == near))
                    {
                        report = report
                            .label(vip.name.span, "a VIP of that component")
                            .help(format!("did you mean `{}`?", vip.name.value));
                    } else if names.is_empty() {
                        report = report.help("leave `via=` out: the component has no VIP");
                    } else {
                        report = report.help(format!(
                            "its VIPs are {}; write `via=\"nodes\"` to connect to each node instead",
                            list(&names)
                        ));
                    }
                    self.problems.push(report);
                    return Err(Reported);
                };
                if vip.is_public() {
                    self.problems.push(
                        Diagnostic::new("via-public-vip", format!("`{wanted}` is a public VIP"))
                            .label(via.map_or(to.span, |via| via.span), "components connect on the private side")
                            .label(vip.name.span, "for clients outside")
                            .help("leave `via=` out, or name a private VIP"),
                    );
                    return Err(Reported);
                }
                vip
            }
            None => {
                match vips.iter().filter(|vip| !vip.is_public()).collect::<Vec<_>>().as_slice() {
                    [] => return Ok(None),
                    [only] => *only,
                    several => {
                        let mut report = Diagnostic::new("ambiguous-vip", format!("`{}` has several VIPs", name.value))
                            .label(to.span, "does not say which VIP");
                        for vip in several.iter().take(4) {
                            report = report.label(vip.name.span, "one of them");
                        }
                        self.problems.push(report.help(
                            "write the name of one in `via=`, or `via=\"nodes\"` to connect to each node instead",
                        ));
                        return Err(Reported);
                    }
                }
            }
        };
        // Missing only where the VIP itself was in error.
        let segment = self.vip_segments.get(&format!("{}/{}", name.value, vip.name.value)).copied().ok_or(Reported)?;
        Ok(vip.addresses.first().map(|address| (address.value, segment)))
    }

    fn port_names(&self, component: Id<Component>) -> Vec<&str> {
        let component = &self.system.components[component];
        if component.program == Program::Rabbitmq && component.units.is_empty() {
            return BROKER_PORTS.iter().map(|(name, ..)| *name).collect();
        }
        let listens = component.units.first().map(|unit| &self.system.units[*unit].listens);
        listens.into_iter().flatten().map(|listen| self.system.listens[*listen].name.as_str()).collect()
    }

    /// The declaration of a cluster of brokers.
    pub(super) fn rabbitmq(&self, component: Id<Component>) -> Option<&'a Rabbitmq> {
        let name = &self.system.components[component].name.value;
        self.topology.rabbitmqs.iter().find(|declared| declared.name.value == *name)
    }

    fn unknown_port(&self, to: &Spanned<String>, component: Id<Component>, port: &str, ports: &[&str]) -> Diagnostic {
        let name = &self.system.components[component].name;
        let message = if port.is_empty() {
            format!("`{}` names component `{}`, but not one of its ports", to.value, name.value)
        } else {
            format!("`{}` has no port `{port}`", name.value)
        };
        let plugin = self.rabbitmq(component).and_then(|declared| opened_by(declared, port));
        let broker = self.system.components[component].program == Program::Rabbitmq;
        let help = match meant(port, ports) {
            _ if plugin.is_some() => plugin.unwrap_or_default(),
            Meant::Port(near) if !port.is_empty() => format!("did you mean `{}/{near}`?", name.value),
            Meant::Encrypted(tls, _) if broker => opens(tls, &name.value),
            Meant::Encrypted(_, service) if ports.contains(&service) => {
                format!("its ports are {}; `{service}` may be in plain text", list(ports))
            }
            _ if ports.is_empty() => format!("`{}` has no port yet", name.value),
            _ => format!("write `{}/PORT`; its ports are {}", name.value, list(ports)),
        };
        Diagnostic::new("unknown-port", message)
            .label(to.span, if port.is_empty() { "the name of a port is missing" } else { "no such port" })
            .label(name.span, "the component")
            .help(help)
    }
}

/// The check of a listen's servers: membership for brokers that carry messages, a page for web servers, a connection
/// for others.
fn check_kind(listen: &Listen, role: Option<&Role>, resolved: &Resolved) -> CheckKind {
    let written = role.and_then(|role| role.kind.as_ref());
    match written {
        Some(kind) => kind.value,
        None if resolved.protocol.is_some_and(Protocol::carries_messages) => CheckKind::Member,
        None if listen.mode.as_ref().is_some_and(|mode| mode.value == Mode::Http) => CheckKind::Http,
        None => CheckKind::Tcp,
    }
}
