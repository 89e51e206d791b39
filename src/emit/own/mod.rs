//! What the user adds to the containers of any component: variables, files, volumes, limits, an image, an order.

mod configuration;
mod copies;
mod dockerignore;
mod files;
mod hidden;
mod operations;
mod private;

use rustc_hash::{FxHashMap, FxHashSet};
use serde::Serialize;

use crate::diagnostic::Diagnostic;
use crate::source::Spanned;
use crate::system::{Component, Host, Id, OwnClaim, Told, Unit};
use crate::values::{Part, TlsFiles, encoded};

pub(super) use copies::copies;
pub use files::UserFiles;
pub(super) use files::artifacts;
pub(crate) use hidden::has_private_variables;
pub(crate) use operations::{SCRIPT, read_operations, restore_operations};
pub(super) use operations::{scripts, unreadable_scripts, withheld_readmes};
pub(crate) use private::private_values;
pub use private::{private_files, private_name, secret_files};

use super::Emitter;
use super::compose::{Dependency, Service, Variable, mount};
use super::draft::Draft;
use super::grammar::Grammar;

/// Variables in a file that only root may read.
#[derive(Serialize)]
struct Environment {
    variables: Vec<Variable>,
}

/// The lines of a file that only root may read.
#[derive(Serialize)]
struct Private<'a> {
    lines: Vec<&'a str>,
}

/// The folder that holds files without a place of their own.
const HERE: &str = "/etc/hacc/files";

impl Emitter<'_> {
    pub(super) fn own_of(&self, component: Id<Component>) -> Option<&OwnClaim> {
        self.application_of.get(&component).map(|claim| &claim.own)
    }

    /// Adds to the services of a component what the user says about them.
    pub(super) fn own(
        &mut self,
        component: Id<Component>,
        drafts: &mut Vec<Draft>,
        services: &mut [(Id<Host>, Service)],
    ) {
        let Some(claim) = self.application_of.get(&component).copied() else { return };
        for (name, _) in &claim.env {
            self.is_variable(name);
        }
        for (name, _) in &claim.own.told {
            self.is_variable(name);
        }
        let own = &claim.own;
        let private: FxHashSet<&String> =
            hidden::private_variables(claim).into_iter().map(|name| &name.value).collect();
        let system = self.system;
        let units = system.components[component].units.iter().copied().enumerate();
        let units: FxHashMap<&str, _> = units.map(|of| (system.units[of.1].name.value.as_str(), of)).collect();
        // Containers that register an instance are not members.
        let members = services.iter_mut().map(|(_, service)| service).filter(|service| service.registers.is_none());
        for service in members {
            let Some(&(number, unit)) = units.get(service.name.as_str()) else { continue };
            let name = self.system.units[unit].name.value.clone();
            let (mut secrets, mut configured) = (Vec::new(), Vec::new());
            for (variable, value) in &claim.env {
                let name = variable.value.clone();
                if own.is_configured(&name) {
                    let value = match value.secret() {
                        Some(_) => self.secret_of(Grammar::Shell, value, "a variable"),
                        None => self.text(Grammar::Shell, value, "a variable"),
                    };
                    configured.push(Variable { name, value });
                } else if value.secret().is_some() {
                    secrets.push(Variable { name, value: self.secret_of(Grammar::EnvFile, value, "a variable") });
                } else if private.contains(&name) {
                    secrets.push(Variable { name, value: self.text(Grammar::EnvFile, value, "a variable") });
                } else {
                    let value = self.text(Grammar::Compose, value, "a variable");
                    service.environment.push(Variable { name, value });
                }
            }
            for (variable, told) in &own.told {
                let (name, value) = (variable.value.clone(), self.told(unit, number, told));
                match self
                    .filled_url(&Spanned::new(value.clone(), told.span))
                    .filter(|_| !matches!(told.value, Told::Own(_)))
                {
                    filled if own.is_configured(&name) => {
                        configured.push(Variable { name, value: filled.unwrap_or(value) });
                    }
                    Some(value) => secrets.push(Variable { name, value }),
                    None if private.contains(&name) => {
                        let value = self.fits(Grammar::EnvFile, &Spanned::new(value, told.span), "a variable");
                        secrets.push(Variable { name, value });
                    }
                    None => service.environment.push(Variable { name, value }),
                }
            }
            let (from, folder) = (self.from(unit), self.folder(unit));
            if !secrets.is_empty() {
                let context = Environment { variables: secrets };
                let path = format!("{folder}/environment");
                drafts.push(Draft::new(path, "application/environment", &context, &from).secret());
                service.env_file = own.hides_secrets.is_none().then(|| format!("./{name}/environment"));
            }
            service.cpus = own.cpus.as_ref().map(|cpus| cpus.value.clone());
            service.shm_size = own.shm_size.map(|size| size.value);
            self.mounts(own, &name, service);
            let (mut files, whole) = (self.reloaded_files(own, unit, configured), mount(&name, "/etc/hacc"));
            if let Some(at) = own.authority_variable() {
                let (path, issued) = (format!("{folder}/authority.pem"), TlsFiles::issued("", at));
                let lines = self.pem_lines(&issued, &[Part::Authority]);
                files.push(Draft::new(path, "application/authority.pem", &Private { lines }, &from));
            }
            if !files.is_empty() && !service.volumes.contains(&whole) {
                service.volumes.push(whole);
            }
            drafts.extend(files);
            for files in own.files.iter().filter(|files| files.private) {
                let value = self.secrets.get(&private_name(&files.path.value));
                let lines = value.map_or_default(|value| value.text.lines().collect());
                let path = format!("{folder}/{}", files::place(files, files::name(&files.path.value)));
                drafts.push(Draft::new(path, "application/private", &Private { lines }, &from).secret());
            }
            if own.recipe.is_some() {
                service.build = Some(format!("./images/{}", self.system.components[component].name.value));
            }
            self.order(own, unit, service);
        }
    }

    /// Folders of files, and volumes.
    fn mounts(&mut self, own: &OwnClaim, name: &str, service: &mut Service) {
        let whole = mount(name, "/etc/hacc");
        let mut places: Vec<&Spanned<String>> = own.files.iter().map(|files| &files.at).collect();
        places.sort_by(|a, b| a.value.cmp(&b.value));
        places.dedup_by(|a, b| a.value == b.value);
        for at in places {
            let at = self.fits(Grammar::Compose, at, "a path");
            if at != HERE {
                service.volumes.push(mount(&format!("{name}/mounts{at}"), &at));
            } else if !service.volumes.contains(&whole) {
                service.volumes.push(whole.clone());
            }
        }
        for (volume, at) in &own.volumes {
            let key = self.system.volume_key(name, &volume.value);
            service.volumes.push(format!("{key}:{}", self.fits(Grammar::Compose, at, "a path").trim_end_matches('/')));
            service.named_volumes.push((key.clone(), format!("{}-{key}", self.system.name.value)));
        }
    }

    /// What starts before a unit. Docker knows an order only among the containers of one host.
    fn order(&self, own: &OwnClaim, unit: Id<Unit>, service: &mut Service) {
        let host = self.system.units[unit].host;
        for after in &own.after {
            let before =
                self.system.components[after.value].units.iter().map(|unit| (*unit, &self.system.units[*unit]));
            let ends = self.own_of(after.value).is_some_and(|own| own.once.is_some());
            for (id, before) in before.filter(|(_, before)| before.host == host) {
                let condition = match (ends, self.is_checked(id)) {
                    (true, _) => "service_completed_successfully",
                    (_, true) => "service_healthy",
                    _ => "service_started",
                };
                service.depends_on.push(Dependency { name: before.name.value.clone(), condition });
            }
        }
    }

    /// Whether Docker checks the health of a unit.
    fn is_checked(&self, unit: Id<Unit>) -> bool {
        let component = self.system.units[unit].component;
        let is_started = |claim: &&crate::system::ApplicationClaim| {
            claim.own.health.is_some() || (claim.start.known().is_some() && self.main_port(unit).is_some())
        };
        !self.system.components[component].program.is_foreign()
            || self.application_of.get(&component).is_some_and(is_started)
    }

    /// The value of a variable that hacc finds out.
    fn told(&self, unit: Id<Unit>, number: usize, told: &Spanned<Told>) -> String {
        let (form, separator) = match &told.value {
            Told::Own(form) => {
                let text = form
                    .replace("{name}", &self.system.units[unit].name.value)
                    .replace("{address}", &self.own_address(unit).unwrap_or_default())
                    .replace(Told::AUTHORITY, "/etc/hacc/authority.pem")
                    .replace("{number}", &(number + 1).to_string());
                let Some(id) = self.container_of.get(&unit).filter(|_| text.contains(Told::LISTEN)) else {
                    return text;
                };
                let addresses = self.system.listen_addresses(&self.system.containers[*id]);
                return addresses
                    .iter()
                    .map(|ip| text.replace(Told::LISTEN, &ip.to_string()))
                    .collect::<Vec<_>>()
                    .join(",");
            }
            Told::To { form, separator, .. } => (form, separator),
        };
        let clients = self.clients_of.get(&unit).into_iter().flatten();
        let mut clients = clients.filter(|forward| self.system.forwards[**forward].to.span == told.span);
        let servers = clients.next().map_or_default(|forward| self.servers_of(*forward));
        if form.contains(Told::ADDRESSES) {
            let addresses: Vec<String> =
                servers.iter().map(|server| format!("{}:{}", server.ip, server.port)).collect();
            return form.replace(Told::ADDRESSES, &addresses.join(separator));
        }
        let one = |server: &super::Server| {
            let text = form.replace("{name}", &server.name).replace("{address}", &server.ip.to_string());
            text.replace("{port}", &server.port.to_string())
        };
        servers.iter().map(one).collect::<Vec<_>>().join(separator)
    }

    /// A URL with the values of its secrets; `None`: it has none.
    fn filled_url(&mut self, url: &Spanned<String>) -> Option<String> {
        let parts = Some(Told::parts(&url.value)).filter(|parts| parts.len() > 1)?;
        let texts: String = parts.iter().map(|(text, _)| *text).collect();
        self.fits(Grammar::EnvFile, &Spanned::new(texts, url.span), "a variable");
        // What replaces a secret in a comparison stays readable.
        let value =
            |name: &str| self.secrets.get(name).map(|of| if of.known { encoded(&of.text) } else { of.text.clone() });
        Some(
            parts.into_iter().map(|(text, name)| text.to_owned() + &name.and_then(value).unwrap_or_default()).collect(),
        )
    }

    /// An error if programs could not read a variable of this name.
    fn is_variable(&mut self, name: &Spanned<String>) {
        let is_part = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '-');
        let text = &name.value;
        if !text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_') || !text.chars().all(is_part) {
            let shown: String = text.escape_default().take(60).collect();
            self.problems.push(
                Diagnostic::new("cannot-be-written", format!("`{shown}` cannot be the name of a variable"))
                    .label(name.span, "has to begin with a letter; only letters, digits, `_` and `-` can follow")
                    .help("choose another word: programs split the text at other characters"),
            );
        }
    }
}
