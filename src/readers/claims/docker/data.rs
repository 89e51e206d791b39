//! Servers that store data: their volumes, and what the official images of databases need for their first start.

use std::collections::BTreeMap;

use camino::Utf8Path;

use super::{Container, Found};
use crate::readers::among;
use crate::readers::claims::runtime::{Call, Image, Variable};
use crate::readers::compose::{Mount, MountKind};
use crate::system::line::docker::{DockerEffect, StartCondition};
use crate::system::{Agreement, Consequence, Fact, Id, MemberValuesClaim, Unit, ValueKind};

const fn volume(is_fatal: bool, effect: &'static str) -> ValueKind {
    let consequence = Consequence { is_fatal, effect, help: "give each member a volume or a folder of its own" };
    ValueKind { noun: "data volume", agreement: Agreement::Unique, consequence }
}

static LOCKED: ValueKind = volume(true, "the second server cannot lock the files and stops, or both damage the data");
static SHARED: ValueKind = volume(
    false,
    "all copies of the data are lost with this one volume, and the members can overwrite each other's files",
);

/// The variables of which an image needs one to create its database (`docker_verify_minimum_env` of its entry point).
const PASSWORDS: [(&str, &str); 3] = [
    ("postgres", "POSTGRES_PASSWORD POSTGRES_HOST_AUTH_METHOD"),
    (
        "mariadb",
        "MARIADB_ROOT_PASSWORD MARIADB_ROOT_PASSWORD_HASH MARIADB_ALLOW_EMPTY_ROOT_PASSWORD MARIADB_RANDOM_ROOT_PASSWORD",
    ),
    ("mariadb mysql", "MYSQL_ROOT_PASSWORD MYSQL_ALLOW_EMPTY_PASSWORD MYSQL_RANDOM_ROOT_PASSWORD"),
];

/// The data volumes of servers, by project and image.
#[derive(Default)]
pub(super) struct Volumes(BTreeMap<(usize, &'static str), MemberValuesClaim>);

impl Volumes {
    pub fn add(&mut self, container: &Container<'_, '_>, unit: Id<Unit>) {
        let (Some((image, call)), Some((project, _))) = (container.server(), container.member.service) else { return };
        let service = container.runtime.service;
        let data = image.facts.data;
        let has_other_folder = container
            .runtime
            .variables()
            .any(|(name, ..)| among("PGDATA RABBITMQ_MNESIA_BASE RABBITMQ_MNESIA_DIR", name))
            || call.words().any(|word| among("-dev --dbfilename --dir", word) || word.contains(&format!("{data}/")))
            || (image.name == "redis" && call.words().any(|word| word.contains(".conf")));
        // Profiles are alternatives, and Swarm has a volume of each name on each machine.
        if has_other_folder
            || !service.profiles.is_empty()
            || service.deploy.as_ref().is_some_and(|deploy| !deploy.constraints.is_empty())
        {
            return;
        }
        let Some(mount) = container.data_mount(image).filter(|mount| !mount.has_subpath && !mount.read_only) else {
            return;
        };
        let Some((source, name)) = mount.source.as_ref().and_then(|source| Some((source, source.known()?))) else {
            return;
        };
        let kind = if among("rabbitmq redis", image.name) { &SHARED } else { &LOCKED };
        let claim = self.0.entry((project, image.name)).or_insert(MemberValuesClaim { kind, values: Vec::new() });
        let name = mount.path.as_ref().map_or_else(|| name.to_owned(), |path| format!("{path}/"));
        claim.values.push((unit, Fact::written(name, source.span)));
    }

    pub fn claims(self) -> impl Iterator<Item = MemberValuesClaim> {
        self.0.into_values().filter(|claim| claim.values.len() > 1)
    }
}

impl Container<'_, '_> {
    /// Its image, and the start of the server of that image.
    fn server(&self) -> Option<(&Image, &Call)> {
        let image = self.runtime.image().filter(|image| !image.facts.data.is_empty())?;
        let call =
            self.runtime.calls().iter().find(|call| call.program == image.program() || call.program == "mysqld")?;
        (image.name != "consul" || call.words().next() == Some("agent")).then_some((image, call))
    }

    fn data_mount(&self, image: &Image) -> Option<&Mount> {
        let mounts = self.runtime.service.volumes.iter();
        let is_new = image.name == "postgres" && image.is_at_least("18") == Some(true);
        let is_data = |at: &Utf8Path| {
            at == image.facts.data || at == "/var/lib/rabbitmq/mnesia" || (is_new && at == "/var/lib/postgresql")
        };
        mounts.filter(|mount| is_data(mount.target.masked().into())).max_by_key(|mount| mount.target.masked().len())
    }

    /// Why the entry point of a database stops.
    pub fn unmet_condition(&self) -> Option<Found> {
        let runtime = self.runtime;
        // Any other command can restore a database first.
        let (image, _) =
            self.server().filter(|_| runtime.calls().len() == 2 && runtime.runs_image_entrypoint() == Some(true))?;
        let is_unset = |name: &str| {
            let is_empty = match runtime.variable(name) {
                Variable::Set(value, _) if name == "POSTGRES_HOST_AUTH_METHOD" => value != "trust",
                other => other == Variable::Unset,
            };
            is_empty && runtime.variable(&format!("{name}_FILE")) == Variable::Unset
        };
        let mut needed = PASSWORDS
            .iter()
            .filter(|(images, _)| among(images, image.name))
            .flat_map(|(_, names)| names.split(' '))
            .peekable();
        let mount = self.data_mount(image);
        let is_old = image.name == "postgres" && image.is_at_least("12.2") != Some(true) && image.release.len() > 1;
        let (condition, at) = match (needed.peek().copied(), image.name) {
            (Some(first), _) if !is_old && needed.all(is_unset) => (StartCondition::Variable(first), self.member.span),
            (_, "mysql") if image.is_at_least("8.0.24")? => match runtime.variable("MYSQL_USER") {
                Variable::Set("root", at) => (StartCondition::UserIsRoot, at),
                _ => return None,
            },
            (_, "postgres") if image.is_at_least("18")? && is_unset("PGDATA") => (
                StartCondition::OldDataFolder,
                mount.filter(|mount| mount.target.masked().contains("/data"))?.target.span,
            ),
            (_, "mongo") => {
                let (user, password) = ("MONGO_INITDB_ROOT_USERNAME", "MONGO_INITDB_ROOT_PASSWORD");
                [(user, password), (password, user)].into_iter().find_map(|(set, other)| {
                    match runtime.variable(set) {
                        Variable::Set(value, at) if !value.is_empty() && is_unset(other) => {
                            Some((StartCondition::Variable(other), at))
                        }
                        _ => None,
                    }
                })?
            }
            _ => return None,
        };
        // A volume can hold a database already, and a host an older image for a tag that moves.
        let may_have_data =
            runtime.service.volumes.iter().any(|mount| mount.kind != Some(MountKind::Tmpfs)) || runtime.is_built();
        let is_certain =
            if condition == StartCondition::OldDataFolder { !image.release.is_empty() } else { !may_have_data };
        Some((
            DockerEffect::ConditionUnmet { condition, is_certain },
            at,
            (at == self.member.span).then_some(image.span),
        ))
    }
}
