use camino::Utf8Path;

use crate::diagnostic::Diagnostic;
use crate::source::Spanned;
use crate::system::{Component, Fact, ForwardClaim, Id, InitClaim, Needed, RegisterClaim, Role, Target};
use crate::topology::{Application, Init};

use super::defaults::{EXT_INIT, FAIL_TIMEOUT, INIT_TYPE, INSTANCE_CHECK, MAX_FAILS, REGISTER_KEY, TTL, WEIGHT};
use super::{Builder, written_or};

impl<'a> Builder<'a> {
    /// What instances run. Registrations: what each instance writes, and that it has to reach its registry.
    pub(super) fn applications(&mut self) {
        for application in &self.topology.applications {
            let Some(register) = &application.register else { continue };
            let Some(registry) = self.registry(&register.registry) else { continue };
            let targets = self.registry_targets(registry, HTTP);
            for node in &application.nodes {
                let (Some(unit), Some(instance)) = (self.nodes.get(&node.name.value), &node.instance) else { continue };
                let weight = instance.weight.as_ref().or(register.weight.as_ref());
                let at = node.name.span;
                let or = |written, choice| written_or(written, choice, at);
                self.system.registers.push(RegisterClaim {
                    unit,
                    registry,
                    key: key_of(application),
                    weight: written_or(weight, *WEIGHT, at),
                    max_fails: written_or(register.max_fails.as_ref(), *MAX_FAILS, at),
                    fail_timeout: or(register.fail_timeout.as_ref(), *FAIL_TIMEOUT),
                    ttl: or(register.ttl.as_ref(), *TTL),
                    check_every: or(register.check_every.as_ref(), *INSTANCE_CHECK),
                    span: register.span,
                });
                self.system.forwards.push(ForwardClaim {
                    unit,
                    listen: None,
                    to: register.registry.clone(),
                    via: None,
                    targets: targets.clone(),
                    elsewhere: Vec::new(),
                    named: Vec::new(),
                    needed: Needed::Never,
                    check: None,
                });
            }
        }
    }

    /// The Consul servers that `reference` names.
    pub(super) fn registry(&mut self, reference: &'a Spanned<String>) -> Option<Id<Component>> {
        let component = self.components.resolve(reference, &mut self.problems)?;
        let found = &self.system.components[component];
        if found.program.info().role == Role::Registry {
            return Some(component);
        }
        self.problems.push(
            Diagnostic::new(
                "not-a-registry",
                format!("`{}` is not a Consul cluster, so nothing can register there", reference.value),
            )
            .label(reference.span, "has to name a `consul`")
            .label(found.name.span, format!("this runs {}", found.program.word()))
            .help(match self.topology.consuls.first() {
                Some(consul) => format!("write \"{}\"", consul.name.value),
                None => "declare a `consul` component, and write its name here".to_owned(),
            }),
        );
        None
    }

    /// A port of each server of a registry.
    pub(super) fn registry_targets(&self, registry: Id<Component>, port: &str) -> Vec<Target> {
        let units = self.system.components[registry].units.iter();
        units.filter_map(|unit| Some(Target { listen: self.listen_named(*unit, port)?, vip: None })).collect()
    }
}

/// The name of Consul's HTTP port.
pub(super) const HTTP: &str = "http";

/// The folder in which an application registers; by default one with its name.
pub(super) fn key_of(application: &Application) -> Fact<String> {
    let register = application.register.as_ref();
    let at = register.map_or(application.name.span, |register| register.span);
    let own = REGISTER_KEY.replace("NAME", &application.name.value);
    written_or(register.and_then(|register| register.key.as_ref()), own, at)
}

pub(super) fn init_claim(init: &Init) -> InitClaim {
    let or = |written: Option<&Spanned<String>>, choice| written_or(written, choice, init.span);
    let beside = Utf8Path::new(&init.env.value).with_file_name("init.sh").into_string();
    InitClaim {
        env: Fact::written(init.env.value.clone(), init.env.span),
        kind: or(init.kind.as_ref(), INIT_TYPE.clone()),
        script: or(init.script.as_ref(), beside),
        ext_init: written_or(init.ext_init.as_ref(), *EXT_INIT, init.span),
        span: init.span,
    }
}
