use crate::source::Spanned;
use crate::system::{
    ApplicationClaim, Component, Fact, FilesClaim, ForwardClaim, HealthClaim, Id, Needed, OwnClaim, Program, RoleClaim,
    Target, Told,
};
use crate::topology::{self, Application, Health, VariableValue, Via};

use super::Builder;
use super::applications::init_claim;
use super::defaults::{
    FILES_AT, HEALTH_EVERY, HEALTH_FALL, HEALTH_GRACE, HEALTH_TIMEOUT, VARIABLE_AS, VARIABLE_SEPARATOR,
};

impl<'a> Builder<'a> {
    /// What the user says about the containers of each component.
    pub(super) fn own(&mut self) {
        let topology = self.topology;
        self.problems.extend(shared_exclusives(&topology.applications));
        for declared in topology.components() {
            let Some(component) = self.components.get(&declared.name.value) else { continue };
            let application = self.applications.get(declared.name.value.as_str()).copied();
            let (env, told) = self.variables(component, declared);
            let own = self.own_claim(declared, application, told);
            let is_said = !env.is_empty()
                || !own.told.is_empty()
                || !own.files.is_empty()
                || !own.volumes.is_empty()
                || !own.after.is_empty()
                || own.recipe.is_some()
                || own.cpus.is_some();
            if application.is_none() && !is_said {
                continue;
            }
            let weights = declared.nodes.iter().filter_map(|node| {
                let weight = node.instance.as_ref()?.weight?;
                Some((self.nodes.get(&node.name.value)?, Fact::written(weight.value, weight.span)))
            });
            let claim = ApplicationClaim {
                application: component,
                start: match application.and_then(|of| of.start.as_ref()) {
                    Some(start) => Fact::written(start.value.clone(), start.span),
                    None => Fact::absent(),
                },
                env,
                init: application.and_then(|of| of.init.as_ref()).map(init_claim),
                reloads: application.map_or_default(|of| of.reloads.clone()),
                weights: weights.collect(),
                own,
            };
            if let Some(service) = application.filter(|of| of.program == Program::Service) {
                let mut operations = self.operations(service);
                operations.fill_in(&self.system, &claim);
                self.system.operations.insert(component, operations);
            }
            self.system.applications.push(claim);
        }
    }

    /// The variables of a component: those with a value, and those that hacc finds out.
    #[allow(clippy::type_complexity)]
    fn variables(
        &mut self,
        component: Id<Component>,
        declared: &'a topology::Component,
    ) -> (Vec<(Spanned<String>, Fact<String>)>, Vec<(Spanned<String>, Spanned<Told>)>) {
        let (mut env, mut told) = (Vec::new(), Vec::new());
        for variable in &declared.container.env {
            let name = variable.name.clone();
            match &variable.value {
                VariableValue::Secret(secret) => env.push((name, self.secret_fact(secret))),
                VariableValue::Text(text) => env.push((name, Fact::written(text.value.clone(), text.span))),
                VariableValue::Own(own) => told.push((name, own.clone().map(Told::Own))),
                VariableValue::To(to, via, form) => {
                    let form = form.as_ref().map_or_else(|| VARIABLE_AS.clone(), |form| form.value.clone());
                    let separator = variable.separator.as_ref();
                    told.push((
                        name,
                        Spanned::new(
                            Told::To {
                                port: to.value.clone(),
                                via: via.as_ref().map_or_default(|via| via.value.word().to_owned()),
                                form,
                                separator: separator.map_or_else(|| VARIABLE_SEPARATOR.clone(), |of| of.value.clone()),
                            },
                            to.span,
                        ),
                    ));
                    let local = via.as_ref().filter(|via| self.is_local(to, &via.value));
                    let has_primary =
                        |port: &topology::Port| port.role.is_some() || port.single.is_some_and(|single| single.value);
                    if let Some(via) = local.filter(|_| self.service_port(Some(to)).is_some_and(has_primary)) {
                        self.problems.push(
                            crate::diagnostic::Diagnostic::new(
                                "invalid-value",
                                format!("only one node of `{}` serves clients", to.value),
                            )
                            .label(via.span, "would often lead to another")
                            .help("name a `listen` of the balancers in to="),
                        );
                    }
                    let nodes = local.map(|via| Spanned::new(Via::Nodes, via.span));
                    let Some(targets) = self.targets(to, nodes.as_ref().or(via.as_ref())) else { continue };
                    // `needs=` tells how many of its own nodes and witnesses a service needs.
                    let is_own = |to: &Target| {
                        self.voting_in(self.system.units[self.system.listens[to.listen].unit].component)
                            == self.voting_in(component)
                    };
                    let is_client =
                        self.system.components[component].program.is_foreign() && !targets.iter().any(is_own);
                    let needed = if is_client { variable.needed } else { Needed::Never };
                    for unit in self.system.components[component].units.clone() {
                        let targets =
                            local.map_or_else(|| targets.clone(), |via| self.beside(unit, &targets, to, via.span));
                        self.system.forwards.push(ForwardClaim {
                            unit,
                            listen: None,
                            to: to.clone(),
                            via: via.as_ref().map(|via| Spanned::new(via.value.word().to_owned(), via.span)),
                            targets,
                            elsewhere: Vec::new(),
                            named: Vec::new(),
                            needed,
                            check: None,
                        });
                    }
                }
            }
        }
        (env, told)
    }

    fn own_claim(
        &mut self,
        declared: &'a topology::Component,
        application: Option<&'a Application>,
        told: Vec<(Spanned<String>, Spanned<Told>)>,
    ) -> OwnClaim {
        let container = &declared.container;
        let mut url_secrets = Vec::new();
        for variable in &container.env {
            let VariableValue::To(_, _, Some(form)) = &variable.value else { continue };
            for name in Told::parts(&form.value).into_iter().filter_map(|(_, name)| name) {
                url_secrets.push((variable.name.clone(), self.secret_fact(&Spanned::new(name.to_owned(), form.span))));
            }
        }
        let files = container.files.iter().map(|files| FilesClaim {
            path: files.path.clone(),
            at: match &files.at {
                Some(at) => Spanned::new(at.value.trim_end_matches('/').to_owned(), at.span),
                None => Spanned::new(FILES_AT.clone(), files.path.span),
            },
            private: files.private.as_ref().is_some_and(|private| private.value),
        });
        let after = container
            .after
            .iter()
            .filter_map(|after| Some(Spanned::new(self.components.resolve(after, &mut self.problems)?, after.span)));
        let ports = application.map_or(&[][..], |of| &of.ports);
        let is_single = |port: &topology::Port| port.single.as_ref().is_some_and(|single| single.value);
        let roles = ports.iter().filter(|port| port.role.is_some() || is_single(port));
        OwnClaim {
            recipe: container.recipe.clone(),
            cpus: container.cpus.clone(),
            files: files.collect(),
            volumes: container.volumes.iter().map(|volume| (volume.name.clone(), volume.at.clone())).collect(),
            told,
            url_secrets,
            release_of: application.and_then(|of| of.release_of.clone()),
            after: after.collect(),
            command: application.map_or_default(|of| of.command.clone()),
            health: application.and_then(|of| of.health.as_ref()).map(health),
            needs: application.and_then(|of| of.needs),
            failover: application.and_then(|of| of.failover),
            shm_size: application.and_then(|of| of.shm_size),
            once: application.and_then(|of| of.once),
            hides_secrets: application.and_then(|of| of.hides_secrets),
            hooks: application.map_or_default(|of| of.hooks.clone()),
            binds: ports.iter().filter_map(|port| Some((port.name.value.clone(), port.binds?))).collect(),
            changes: container.env.iter().filter_map(|of| Some((of.name.value.clone(), of.change?))).collect(),
            stages: container.env.iter().filter_map(|of| Some((of.name.value.clone(), of.stages.clone()?))).collect(),
            witness_of: application.and_then(|of| self.witness_of(of)),
            settings: application.map_or_default(|of| of.database.settings.clone()),
            on_change: application.map_or_default(|of| of.database.on_change.clone()),
            exclusive: application.map_or_default(|of| of.database.exclusive.clone()),
            preferred: application.and_then(|of| self.preferred(of)),
            roles: roles
                .map(|port| RoleClaim {
                    port: port.name.clone(),
                    single: is_single(port),
                    checked: port.role.is_some(),
                })
                .collect(),
        }
    }
}

/// An error for each service that uses what another one has for itself.
fn shared_exclusives(services: &[crate::topology::Application]) -> Vec<crate::diagnostic::Diagnostic> {
    let mut users = std::collections::BTreeMap::new();
    let all = services.iter().flat_map(|of| of.database.exclusive.iter().map(move |name| (name, &of.component.name)));
    let twice = all.filter_map(|(name, service)| {
        let first = *users.entry(name.value.as_str()).or_insert(service);
        (first.value != service.value).then(|| {
            let message = format!("`{}` and `{}` both use {}", first.value, service.value, name.value.escape_debug());
            crate::diagnostic::Diagnostic::new("duplicate-name", message)
                .label(service.span, "needs it for itself")
                .label(first.span, "and so does this")
                .note("each would overwrite or refuse what the other one stores there")
                .help("give one of them another")
        })
    });
    twice.collect()
}

fn health(health: &Health) -> HealthClaim {
    let or = |written: &Option<Spanned<u64>>, usual: u64| written.as_ref().map_or(usual, |written| written.value);
    HealthClaim {
        command: health.command.clone(),
        arguments: health.arguments.clone(),
        every: or(&health.every, *HEALTH_EVERY),
        timeout: or(&health.timeout, *HEALTH_TIMEOUT),
        fall: health.fall.as_ref().map_or(*HEALTH_FALL, |fall| fall.value),
        grace: or(&health.grace, *HEALTH_GRACE),
    }
}
