use std::borrow::Cow;

use serde::Serialize;

use crate::redact::{has_or_had_password, is_password};
use crate::system::ContainerClaim;

/// One service of a compose file, in the words of the compose specification.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Service {
    pub name: String,
    pub image: String,
    pub build: Option<String>,
    /// Whether a service of its host builds its image. In a registry, that name may belong to anyone.
    pub is_built: bool,
    /// The image that it builds itself, after its native keys.
    #[serde(skip)]
    pub builds: Option<String>,
    /// What its image is made from, if that is delivered through the registry of the topology.
    #[serde(skip)]
    pub source: Option<Source>,
    pub container_name: String,
    pub hostname: String,
    pub user: Option<&'static str>,
    pub init: bool,
    pub entrypoint: Option<Vec<&'static str>>,
    pub command: Option<Vec<Cow<'static, str>>>,
    pub stop_signal: Option<&'static str>,
    pub restart: &'static str,
    pub stop_grace_period: String,
    pub cap_drop: Vec<&'static str>,
    pub cap_add: Vec<&'static str>,
    pub sysctls: Vec<Sysctl>,
    pub nofile: i64,
    pub mem_limit: Option<u64>,
    /// How many processors it may use.
    pub cpus: Option<String>,
    /// Bytes.
    pub shm_size: Option<u64>,
    /// Services that start before it.
    pub depends_on: Vec<Dependency>,
    pub environment: Vec<Variable>,
    /// A file of further variables, whose values are secrets.
    pub env_file: Option<String>,
    pub network_mode: Option<&'static str>,
    pub networks: Vec<ServiceNetwork>,
    pub extra_hosts: Vec<ExtraHost>,
    pub ports: Vec<String>,
    pub volumes: Vec<String>,
    pub tmpfs: Vec<&'static str>,
    pub healthcheck: Option<Healthcheck>,
    pub log: Log,
    /// Named volumes of this service: key and name.
    #[serde(skip)]
    pub named_volumes: Vec<(String, String)>,
    /// Folders of the user whose changes restart its program.
    #[serde(skip)]
    pub watched: Vec<Watched>,
    /// The instance of an application that this service registers, if it is not a unit itself.
    #[serde(skip)]
    pub registers: Option<String>,
}

/// The image of a service as it would be without a registry.
#[derive(Clone, Debug)]
pub(crate) struct Source {
    pub image: String,
    /// The folder of the host's files from which it is built, if this service names one.
    pub recipe: Option<String>,
    /// Whether this service or another one has a recipe for it.
    pub is_built: bool,
}

impl Service {
    /// The name that the topology gives its image.
    pub(crate) fn declared_image(&self) -> &str {
        self.source.as_ref().map_or(&self.image, |source| &source.image)
    }

    /// The folder from which its image is built, on its host or for the registry.
    pub(crate) fn recipe(&self) -> Option<&str> {
        self.build.as_deref().or_else(|| self.source.as_ref()?.recipe.as_deref())
    }

    /// Whether its image is built from a recipe of the topology.
    pub(crate) fn has_built_image(&self) -> bool {
        self.is_built || self.source.as_ref().is_some_and(|source| source.is_built)
    }

    /// Whether a password of the topology is written in its variables or commands.
    pub(super) fn has_password(&self) -> bool {
        let mut commands = self.command.iter().chain(self.healthcheck.iter().map(|check| &check.test));
        self.environment.iter().any(|variable| is_password(&variable.name, &variable.value))
            || commands.any(|words| has_or_had_password(&words.join(" ")))
    }

    /// Adds a capability of the container's root; the list stays in order.
    pub(in crate::emit) fn add_capabilities(&mut self, names: &[&'static str]) {
        self.cap_add.extend(names);
        self.cap_add.sort_unstable();
        self.cap_add.dedup();
    }
}

/// A folder of the user, and the one in the container that holds the same files.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Watched {
    pub source: String,
    pub target: String,
}

/// A service that starts before another one.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Dependency {
    pub name: String,
    /// Since when the other one may start.
    pub condition: &'static str,
}

/// A kernel setting of the container's network namespace.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Sysctl {
    pub name: &'static str,
    pub value: &'static str,
}

/// An environment variable.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Variable {
    pub name: String,
    pub value: String,
}

/// The address of a service on a network.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct ServiceNetwork {
    pub name: String,
    pub address: Option<String>,
}

/// A line of the container's `/etc/hosts`.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct ExtraHost {
    pub name: String,
    pub address: String,
}

/// Docker's health check of a container.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Healthcheck {
    pub test: Vec<Cow<'static, str>>,
    pub interval: Cow<'static, str>,
    pub timeout: Cow<'static, str>,
    pub retries: i64,
    pub start_period: Cow<'static, str>,
}

/// Log rotation, as Docker writes it.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Log {
    pub size: String,
    pub files: String,
}

impl Log {
    /// The settings that are claimed for a container.
    pub(in crate::emit) fn of(claim: Option<&ContainerClaim>) -> Self {
        let size = claim.and_then(|claim| claim.log_size.known()).copied().unwrap_or_default();
        let files = claim.and_then(|claim| claim.log_files.known()).copied().unwrap_or(1);
        // For a log file, Docker reads k as 1000 bytes.
        let size = match size {
            size if size > 0 && size % 1_000_000 == 0 => format!("{}m", size / 1_000_000),
            size if size > 0 && size % 1_000 == 0 => format!("{}k", size / 1_000),
            size => size.to_string(),
        };
        Self { size, files: files.to_string() }
    }
}
