//! From a checked topology to its files: the lock, the secrets and the templates beside it.

use std::collections::BTreeMap;

use camino::Utf8Path;

use crate::check::Checked;
use crate::diagnostic::Diagnostic;
use crate::digest::{self, hex};
use crate::emit::templates::Templates;
use crate::emit::{self, Input, Tree, UserFiles};
use crate::secrets::{self, Need, SecretValues, Wanted};
use crate::source::SourceMap;
use crate::store::{Facts, LockFile, SecretsFile};
use crate::values::AUTHORITY_SECRET;
use crate::world::World;

/// Name and version of this program, for the manifest.
pub const GENERATOR: &str = concat!("hacc ", env!("CARGO_PKG_VERSION"));

/// After the name of a topology in the manifest of a folder for Kubernetes. No name has a space.
pub const FOR_KUBERNETES: &str = " for Kubernetes";

/// The same in the manifest of a folder with a playbook.
pub const FOR_ANSIBLE: &str = " for Ansible";

/// Everything from which the files of a checked topology are made, besides the topology.
pub struct BuildInputs {
    /// Values that were chosen once, with those that this topology adds.
    pub lock: LockFile,
    /// The secret store, with new generated secrets.
    pub kept: SecretsFile,
    /// The templates of hacc and of the user.
    pub templates: Templates,
    /// Values of secrets.
    pub values: SecretValues,
    /// Files of the user for containers.
    pub files: UserFiles,
}

/// What the files are for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
pub enum Target {
    /// Hosts with Docker Compose
    #[default]
    Docker,
    /// RabbitMQ's operators on Kubernetes: the clusters of brokers only
    Kubernetes,
}

/// What [`BuildInputs::of`] may do.
#[derive(Clone, Copy, Debug)]
pub struct SecretOptions {
    /// Which secrets need values.
    pub need: Need,
    /// Generate lost secrets again.
    pub new_secrets: bool,
}

impl BuildInputs {
    /// Reads the files beside the topology at `path`.
    ///
    /// # Errors
    /// Templates that cannot be used, a store that cannot be read, and needed secrets without a value.
    pub fn of(
        world: &dyn World,
        path: &Utf8Path,
        checked: &Checked,
        lock: LockFile,
        options: SecretOptions,
        sources: &mut SourceMap,
    ) -> Result<Self, Vec<Diagnostic>> {
        let kept = SecretsFile::open(world, path, &checked.system.recipients, options.need)?;
        Self::with_store(world, path, checked, (lock, kept), options, sources)
    }

    /// The same with a store that is open.
    pub(crate) fn with_store(
        world: &dyn World,
        path: &Utf8Path,
        checked: &Checked,
        (mut lock, kept): (LockFile, SecretsFile),
        options: SecretOptions,
        sources: &mut SourceMap,
    ) -> Result<Self, Vec<Diagnostic>> {
        let base = path.parent().unwrap_or(Utf8Path::new(""));
        let mut templates = Templates::load(checked.system.templates.as_ref(), base, world, sources)?;
        lock.lock = checked.lock.clone();
        let mut kept = if options.need == Need::All { kept.require_recipients()? } else { kept };
        let wanted = Wanted {
            secrets: checked.system.secrets.values().as_slice(),
            salts: &emit::salts(&checked.system),
            base,
            need: options.need,
            new_secrets: options.new_secrets,
        };
        let mut files = UserFiles::read(&checked.system, base, options.need != Need::All, world)?;
        files.classify(&checked.system, path, world);
        if let Some(folder) = &checked.system.templates {
            templates.classify(|name| files.is_kept_private(&Utf8Path::new(&folder.value).join(name)));
        }
        let exposed = if options.need == Need::All { files.exposed(&checked.system) } else { Vec::new() };
        if !exposed.is_empty() {
            return Err(exposed);
        }
        let private = emit::private_values(&checked.system, base, options.need == Need::All, world)?;
        // The digest of a private file needs the key even without a secret.
        let has_private_file = checked.system.jobs.span().is_some() || emit::has_private_variables(&checked.system);
        if has_private_file && options.need == Need::All && kept.secrets.key.is_none() {
            kept.secrets.make_key(world)?;
        }
        let values = secrets::resolve(&wanted, &mut kept.secrets, &mut lock.lock, world);
        let tls = secrets::tls_values(&checked.system.tls_files(), values.as_ref().ok(), base, options.need, world);
        let tls = tls.map(|tls| tls.into_iter().chain(private).collect::<BTreeMap<_, _>>());
        let pages = secrets::error_pages(&checked.system.error_pages(), base, options.need, world);
        let values = match (values, tls, pages) {
            (Ok(values), Ok(tls), Ok(pages)) => {
                let seed = values.get(AUTHORITY_SECRET);
                let issued =
                    secrets::issued_values(&checked.system, seed, options.need, &mut kept.secrets, world.now())?;
                let files = tls.into_iter().chain(pages).chain(issued).collect();
                values.with_files(files, options.need, &mut kept.secrets, world)?
            }
            (values, tls, pages) => {
                return Err([values.err(), tls.err(), pages.err()].into_iter().flatten().flatten().collect());
            }
        };
        Ok(Self { lock, kept, templates, values, files })
    }

    /// The files for this target.
    ///
    /// # Errors
    /// Values that a target grammar cannot hold, templates that fail, and what the target cannot run.
    pub fn tree(&self, checked: &Checked, target: Target) -> Result<Tree, Vec<Diagnostic>> {
        let Checked { system, derived, .. } = checked;
        let input = Input { system, derived, secrets: &self.values, templates: &self.templates, files: &self.files };
        match target {
            Target::Docker => emit::emit(&input),
            Target::Kubernetes => emit::kubernetes(&input),
        }
    }

    /// What decides the output, as the manifest keeps it.
    #[must_use]
    pub fn facts(&self, checked: &Checked, target: Target) -> Facts {
        let (lock, files) = (format!("{:?}", self.lock.lock), self.files.hash());
        let templates = self.templates.replaced().flat_map(<[&str; 2]>::from);
        let scripts =
            checked.system.operations.values().flat_map(|of| of.files.values()).filter_map(|of| of.text.as_deref());
        let scripts = scripts.chain(checked.system.floatings().filter_map(|of| of.script.text.as_deref()));
        let model = digest::of(
            [checked.model.as_str(), &lock].into_iter().chain(templates).chain(files.as_deref()).chain(scripts),
        );
        let abilities = checked.system.templates.as_ref().map_or_default(|_| self.templates.abilities());
        Facts {
            generator: GENERATOR.to_owned(),
            // A folder holds one topology for one target: files of the other would be removed.
            topology: match target {
                Target::Docker => checked.system.name.value.clone(),
                Target::Kubernetes => format!("{}{FOR_KUBERNETES}", checked.system.name.value),
            },
            model: hex(&model),
            secrets: self.values.fingerprint(),
            values: self.values.key().map_or_default(|key| self.values.prints(key)),
            abilities: abilities.into_iter().map(|ability| ability.word().to_owned()).collect(),
            said: checked.said.clone(),
            lock: self.lock.text(),
        }
    }
}
