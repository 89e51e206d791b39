//! From the system to a tree of artifacts: what each machine needs, as bytes.
//!
//! Every component has a folder here that turns its declaration and its claims into [drafts](draft) (a template and
//! what fills it) and into services of its host's compose file. Components are drafted and rendered in [batches](batch), then hosts.

pub mod grammar;
pub mod templates;

mod ansible;
mod application;
mod apply;
mod artifact;
mod batch;
mod body;
mod checked;
mod comments;
mod component;
mod compose;
mod consul;
mod draft;
mod firewall;
mod haproxy;
mod images;
mod jobs;
mod key_path;
mod kubernetes;
mod monitoring;
mod native;
mod nginx;
mod own;
mod packages;
mod protections;
mod rabbitmq;
mod render;
mod servers;
mod service;
mod sockets;
mod tables;
mod tls;
mod tree;
mod vip;
mod web;
mod yaml;

pub use ansible::ansible;
pub use apply::{Apply, Rule, rule, rule_of_change};
pub(crate) use apply::{MEMBERS, NO_UPDATE, OF_MEMBERS};
pub(crate) use artifact::check as check_path;
pub use artifact::{Artifact, Keep, PathError};
pub use body::Body;
pub(crate) use comments::only_comments_differ;
pub(crate) use compose::{COMPOSE, Service, builders, with_images};
pub(crate) use consul::consul_tokens;
pub(crate) use firewall::{JOINING, networks_text, nft_table};
pub(crate) use images::base_images;
pub use images::{Image, ImageKind, images};
pub use kubernetes::kubernetes;
pub(crate) use kubernetes::{Object, manifests};
pub(crate) use own::{SCRIPT, has_private_variables, private_values, read_operations, restore_operations};
pub use own::{UserFiles, private_files, private_name, secret_files};
pub use rabbitmq::salts;
pub(crate) use rabbitmq::{OwnFile, hashes, limits};
pub use sockets::narrowed_ports;
pub(crate) use tree::top;
pub use tree::{Clash, Tree};

use std::collections::BTreeSet;
use std::sync::LazyLock;

use crate::derive::Derived;
use crate::diagnostic::Diagnostic;
use crate::secrets::SecretValues;
use crate::source::Spanned;
use crate::system::{Component, Host, Id, System, Unit};
use crate::values::{AUTHORITY_FILE, ErrorPage, Part, Version, duration_without_days};

use draft::Provenance;
use servers::Server;
use tables::Tables;
use templates::{Ability, Templates};

/// What the files are made from.
#[derive(Clone, Copy)]
pub struct Input<'a> {
    /// The claims.
    pub system: &'a System,
    /// What follows from the claims.
    pub derived: &'a Derived,
    /// Values of secrets.
    pub secrets: &'a SecretValues,
    /// The templates of hacc and of the user.
    pub templates: &'a Templates,
    /// Files of the user for containers.
    pub files: &'a UserFiles,
}

/// Creates all files that the machines need.
///
/// # Errors
/// Values that a target grammar cannot hold, and templates that fail; all of them.
pub fn emit(input: &Input<'_>) -> Result<Tree, Vec<Diagnostic>> {
    emitted(input).map(|planned| planned.tree)
}

/// The files of the machines, with data about the containers that they describe.
pub(crate) struct Emitted {
    pub(crate) tree: Tree,
    /// The services of all compose files.
    pub(crate) services: Vec<Service>,
    /// The objects of all manifests for Kubernetes.
    pub(crate) objects: Vec<Object>,
    pub(crate) origins: native::Origins,
}

/// As [`emit`], with the services.
pub(crate) fn emitted(input: &Input<'_>) -> Result<Emitted, Vec<Diagnostic>> {
    render_all(&Tables::new(input.system, input.derived, input.secrets), input.templates, input.files)
}

static TEMPLATES: LazyLock<Templates> = LazyLock::new(Templates::standard);

/// The files from hacc's templates, with names in the place of secrets.
pub(crate) fn preview(system: &System, derived: &Derived, files: &UserFiles) -> Result<Emitted, Vec<Diagnostic>> {
    emitted(&Input { system, derived, secrets: &masks(system, &BTreeSet::new()), templates: &TEMPLATES, files })
}

/// The errors of [`emit`] that follow from the topology alone: with hacc's templates, and the secrets that are written in it.
#[must_use]
pub fn validate(system: &System, derived: &Derived) -> Vec<Diagnostic> {
    let secrets = masks(system, &BTreeSet::new()).with_literals(system.secrets.values());
    let tables = Tables { is_validation: true, ..Tables::new(system, derived, &secrets) };
    let refused = render_all(&tables, &TEMPLATES, &UserFiles::default()).err().unwrap_or_default();
    own::unreadable_scripts(system).chain(refused).collect()
}

fn render_all(tables: &Tables<'_>, templates: &Templates, files: &UserFiles) -> Result<Emitted, Vec<Diagnostic>> {
    let system = tables.system;
    let components: Vec<_> = system.components.iter().collect();
    let mut output = batch::render(&components, tables, templates, |emitter, drafts, services, (id, component)| {
        emitter.component(*id, component.program, drafts, services);
    });
    let mut hosts: Vec<(Id<Host>, Vec<Service>)> = system.hosts.iter().map(|(host, _)| (host, Vec::new())).collect();
    for (host, service) in std::mem::take(&mut output.services) {
        hosts[host.index()].1.push(service);
    }
    hosts.retain(|(_, services)| !services.is_empty());
    let own_files = own::artifacts(system, files)?;
    let undelivered = images::use_registry(system, &mut hosts, output.artifacts.iter().chain(&own_files));
    output.refused.extend(undelivered);
    native::mark_built(system, hosts.iter_mut().map(|(_, services)| services));
    let mut merger = Emitter::new(tables);
    merger.check_path_templates(templates);
    merger.check_vip_templates(templates);
    merger.check_metrics_templates(templates);
    merger.check_acl_templates(templates);
    merger.check_tls_templates(templates);
    merger.check_protection_templates(templates);
    let mut origins = merger.merge_natives(&mut output.artifacts);
    output.artifacts.extend(vip::move_scripts(system, files));
    if !templates.abilities().contains(&Ability::UpdatesMembers) {
        for artifact in output.artifacts.iter_mut().filter(|artifact| OF_MEMBERS.contains(&artifact.template)) {
            artifact.apply = NO_UPDATE.apply;
        }
    }
    let done = output.artifacts.len();
    let installed = output.installed(&tables.packaged);
    output.add(batch::render(&hosts, tables, templates, |emitter, drafts, _, (host, services)| {
        match installed.get(system.hosts[*host].name.value.as_str()) {
            Some(files) => drafts.extend(emitter.packages(*host, services, files)),
            None => drafts.extend(emitter.compose(*host, services)),
        }
        drafts.push(emitter.readme(*host, services));
        drafts.extend(emitter.firewall_files(*host));
        drafts.extend(emitter.job_values(*host));
    }));
    origins.extend(merger.merge_natives(&mut output.artifacts[done..]));
    output.refused.extend(merger.problems);
    let readmes = own::withheld_readmes(system, files);
    for artifact in &mut output.artifacts[done..] {
        artifact.is_withheld |= readmes.contains(artifact.path().as_str());
    }
    output.artifacts.extend(own::copies(system, files)?);
    output.artifacts.extend(own_files);
    output.artifacts.extend(own::scripts(system, files));
    output.artifacts.extend(jobs::scripts(system));
    output.artifacts.extend(monitoring::artifacts(tables));
    let mut services: Vec<Service> = hosts.into_iter().flat_map(|(_, services)| services).collect();
    native::update_images(system, &mut services);
    Ok(Emitted { tree: output.tree()?, services, objects: Vec::new(), origins })
}

/// Names in the place of the values of all secrets and TLS files; those in `changed` differ from before.
pub(crate) fn masks(system: &System, changed: &BTreeSet<String>) -> SecretValues {
    let names = system.secrets.values().map(|secret| secret.name.value.as_str());
    let tls = system.tls_files();
    let tls = tls.iter().flat_map(|files| files.parts().map(|(part, file)| part.name(&file.value)));
    let pages = system.error_pages();
    let pages = pages.iter().map(|file| ErrorPage::name(&file.value));
    let private = private_files(system).map(|file| private_name(&file.value));
    let files: Vec<String> = tls.chain(pages).chain(private).chain([Part::Authority.name(AUTHORITY_FILE)]).collect();
    let account = [crate::system::Acme::KEY, crate::system::Acme::THUMBPRINT];
    SecretValues::masks(names.chain(account).chain(files.iter().map(String::as_str)), changed)
}

/// The services of some components, each with its host.
type Services = Vec<(Id<Host>, Service)>;

/// Plans one batch of components or hosts.
struct Emitter<'a> {
    tables: &'a Tables<'a>,
    problems: Vec<Diagnostic>,
}

impl<'a> std::ops::Deref for Emitter<'a> {
    type Target = Tables<'a>;

    fn deref(&self) -> &Tables<'a> {
        self.tables
    }
}

impl<'a> Emitter<'a> {
    fn new(tables: &'a Tables<'a>) -> Self {
        Self { tables, problems: Vec::new() }
    }

    /// The members that each member's files list. A validation needs only a sample, which keeps it linear: every grammar can hold
    /// their names and addresses.
    fn listed<'m, T>(&self, members: &'m [T]) -> &'m [T] {
        if self.is_validation { &members[..members.len().min(2)] } else { members }
    }

    fn from(&self, unit: Id<Unit>) -> Provenance {
        let unit = &self.system.units[unit];
        let component = &self.system.components[unit.component];
        let (program, component) = (component.program.word(), &component.name.value);
        let path = if *component == unit.name.value {
            format!("{program}/{component}")
        } else {
            format!("{program}/{component}/{}", unit.name.value)
        };
        Provenance { path: path.into(), span: unit.name.span }
    }

    fn of_host(name: &Spanned<String>) -> Provenance {
        Provenance { path: format!("host/{}", name.value).into(), span: name.span }
    }

    /// `HOST/UNIT`, the folder of a unit's files.
    fn folder(&self, unit: Id<Unit>) -> String {
        let unit = &self.system.units[unit];
        format!("{}/{}", self.system.hosts[unit.host].name.value, unit.name.value)
    }

    /// The release of a component, if known.
    fn version(&self, component: Id<Component>) -> Option<Version> {
        self.system.components[component].release.version.known().copied()
    }

    fn image(&self, component: Id<Component>) -> String {
        self.system.components[component].release.image.known().cloned().unwrap_or_default()
    }
}

/// Milliseconds as HAProxy, nginx and Compose write them.
fn milliseconds(ms: u64) -> String {
    if ms == 0 { "0".to_owned() } else { duration_without_days(ms) }
}
