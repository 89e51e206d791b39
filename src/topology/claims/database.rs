//! The logins, TLS, witnesses and preferred node of a service.

use crate::diagnostic::Diagnostic;
use crate::source::Spanned;
use crate::system::{Component, Id, Operations, Program, SecondLogin, ServiceLogin, Target, TlsClaim, Unit};
use crate::topology::Application;

use super::defaults::VERIFY_CLIENTS;
use super::proxies::tls_claim;
use super::{Builder, written_or};

impl Builder<'_> {
    /// What a service declares about its operation, with its secrets resolved.
    pub(super) fn operations(&mut self, service: &Application) -> Operations {
        let metrics = service.metrics.as_ref().map(|of| of.with_secrets(|name| self.secret_fact(name)));
        let logins = service.database.logins.iter().cloned().map(|login| {
            let ServiceLogin { user, password, database, access, administrator, overlaps, second } = login;
            let password = self.secret_fact(&password);
            ServiceLogin { user, password, database, access, administrator, overlaps, second }
        });
        let tls = service.database.tls.as_ref().map(|tls| TlsClaim {
            inter_node: written_or(tls.inter_node.as_ref(), false, tls.word),
            ..tls_claim(tls, *VERIFY_CLIENTS)
        });
        Operations { metrics, logins: logins.collect(), tls, ..service.operations.clone() }
    }

    /// Runs when all users and their clients are known.
    pub(super) fn second_logins(&mut self) {
        for written in &self.topology.second_logins {
            let [secret, password] = [&written.secret, &written.password].map(|name| self.secret_fact(name));
            let Some((secret, password)) = secret.secret().zip(password.secret()) else { continue };
            let claim = SecondLogin { secret, password, moves_clients: written.moves_clients };
            if !self.system.add_second_login(claim, written.password.span) {
                self.problems.push(
                    Diagnostic::new("invalid-value", "no user with this secret can get a second login")
                        .label(
                            written.secret.span,
                            "no user of a broker has it, and no `login` with second=; or each has one",
                        )
                        .help("remove this line"),
                );
            }
        }
    }

    pub(super) fn witness_of(&mut self, witness: &Application) -> Option<Spanned<Id<Component>>> {
        let name = witness.database.witness_of.as_ref()?;
        let id = self.components.resolve(name, &mut self.problems)?;
        let service = self.applications.get(name.value.as_str()).filter(|of| of.program == Program::Service);
        let label = match service {
            None => "not a `service`",
            Some(of) if of.once.is_some() => "a task that ends",
            Some(of) if of.database.witness_of.is_some() => "a witness itself",
            Some(_) => return Some(Spanned::new(id, name.span)),
        };
        self.problems.push(
            Diagnostic::new("invalid-value", format!("`{}` cannot have a witness", name.value))
                .label(name.span, label)
                .help("name the service that has the data"),
        );
        None
    }

    /// The service of which a component is a witness, else the component itself.
    pub(super) fn voting_in(&self, id: Id<Component>) -> Id<Component> {
        let declared = self.applications.get(self.system.components[id].name.value.as_str());
        declared.and_then(|of| self.components.get(&of.database.witness_of.as_ref()?.value)).unwrap_or(id)
    }

    /// Lists the witnesses at each service.
    pub(super) fn witnesses(&mut self) {
        for claim in self.system.applications.values() {
            if let Some(service) = claim.own.witness_of.and_then(|of| self.system.operations.get_mut(&of.value)) {
                service.witnesses.push(claim.application);
            }
        }
    }

    pub(super) fn preferred(&self, service: &Application) -> Option<Spanned<Id<Unit>>> {
        let node = service.database.preferred.as_ref()?;
        Some(Spanned::new(self.nodes.get(&node.value)?, node.span))
    }

    /// Puts the preferred node first if `to` is a `single` port: a standby listen chooses in this order.
    pub(super) fn prefer(&self, to: Option<&Spanned<String>>, targets: &mut [Target]) {
        let is_single = self.service_port(to).and_then(|port| port.single).is_some_and(|single| single.value);
        let service = to.filter(|_| is_single).and_then(|to| self.applications.get(to.value.split_once('/')?.0));
        if let Some(preferred) = service.and_then(|of| self.preferred(of)) {
            targets.sort_by_key(|target| self.system.listens[target.listen].unit != preferred.value);
        }
    }
}
