//! A topology with its files: what the hosts are to run, or have run.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::{fs, io};

use camino::{Utf8Path, Utf8PathBuf};
use tempfile::TempDir;

use super::state::{Objects, Snapshot};
use super::{Failure, Request};
use crate::check::{Checked, check};
use crate::derive::BrokerConf;
use crate::diagnostic::Diagnostic;
use crate::diff::UnrenderedSide;
use crate::emit::{Artifact, Keep, OwnFile, top};
use crate::inputs::{BuildInputs, Target};
use crate::secrets::FingerprintKey;
use crate::source::SourceMap;
use crate::store::{LockFile, MANIFEST, OutputDir, manifest_of};
use crate::system::{Host, System, VolumeNames};
use crate::world::{World, why};

#[derive(Clone)]
pub struct Build {
    pub side: UnrenderedSide,
    pub files: Snapshot,
    /// Of a topology file: its lock and secrets, which may not be saved yet.
    pub inputs: Option<Arc<BuildInputs>>,
    /// The name of the key of its fingerprints, which identifies its `topo.secrets`.
    pub key: Option<String>,
    /// The folder from which `side` reads.
    _scratch: Option<Arc<TempDir>>,
}

/// Reads builds, and keeps their texts.
pub struct Reader<'a> {
    pub world: &'a dyn World,
    pub sources: &'a mut SourceMap,
    pub objects: Objects,
    pub key: Option<FingerprintKey>,
}

/// The hosts on which something runs.
pub fn used_hosts(system: &System) -> Vec<&Host> {
    let used: std::collections::BTreeSet<_> = system.units.values().map(|unit| unit.host).collect();
    used.into_iter().map(|host| &system.hosts[host]).collect()
}

/// Whether hacc sends this file to a host.
pub fn is_for_a_host(artifact: &Artifact) -> bool {
    artifact.keep != Keep::Foreign && artifact.path().as_str().contains('/')
}

impl Build {
    pub fn system(&self) -> &System {
        &self.side.checked.system
    }
}

impl Reader<'_> {
    /// Builds a topology in memory. The user's own files for brokers come from the output folder `out`.
    pub fn topology(&mut self, request: Request<'_>, volumes: Option<VolumeNames>) -> Result<Build, Failure> {
        self.topology_in(self.world, request, volumes, &BTreeMap::new())
    }

    /// The same, with the texts of the topology and the variables from another world, and other values for some secrets.
    pub fn topology_in(
        &mut self,
        texts: &dyn World,
        Request { path, out, secrets, .. }: Request<'_>,
        volumes: Option<VolumeNames>,
        values: &BTreeMap<String, String>,
    ) -> Result<Build, Failure> {
        let lock = LockFile::read(self.world, self.sources, path)?;
        let mut checked = check(texts, path, &lock.lock, self.sources)?;
        if let Some(volumes) = volumes {
            checked.name_volumes(volumes);
        }
        let checked = Arc::new(checked);
        let mut inputs = BuildInputs::of(texts, path, &checked, lock, secrets, self.sources)?;
        for (name, value) in values {
            inputs.values.replace(name, value);
        }
        let inputs = Arc::new(inputs);
        let tree = inputs.tree(&checked, Target::Docker)?;
        self.key = inputs.values.key().cloned();
        let mut files = Snapshot::default();
        for artifact in tree.iter().filter(|artifact| is_for_a_host(artifact)) {
            files.0.insert(
                artifact.path().to_string(),
                self.objects.add(artifact.mode, artifact.body.bytes().into_owned()),
            );
        }
        for own in own_files(&checked) {
            if let Ok(bytes) = self.world.read(&out.join(&own)) {
                files.0.entry(own).or_insert_with(|| self.objects.add(0o600, bytes));
            }
        }
        let manifest = manifest_of(&tree, inputs.facts(&checked, Target::Docker), self.key.as_ref());
        files.0.insert(MANIFEST.to_owned(), self.objects.add(0o644, manifest));
        let side = UnrenderedSide::from_inputs(path.to_string(), checked, Arc::clone(&inputs));
        Ok(Build { side, files, inputs: Some(inputs), key: self.key.as_ref().map(FingerprintKey::id), _scratch: None })
    }

    /// An output folder as it is.
    pub fn folder(&mut self, path: &Utf8Path) -> Result<Build, Failure> {
        let mut build = self.open(path, Snapshot::default(), None)?;
        let hosts = used_hosts(build.system()).into_iter().map(|host| host.name.value.as_str());
        build.files = Snapshot::read(self.world, path, hosts, &mut self.objects)?;
        Ok(build)
    }

    /// A generation whose contents were fetched.
    pub fn stored(&mut self, number: u32, files: Snapshot) -> Result<Build, Failure> {
        let write = || -> io::Result<(TempDir, Utf8PathBuf)> {
            let private = std::os::unix::fs::PermissionsExt::from_mode(0o700);
            let scratch = tempfile::Builder::new().prefix("hacc-").permissions(private).tempdir()?;
            let folder = Utf8Path::from_path(scratch.path()).ok_or(io::ErrorKind::InvalidFilename)?;
            let folder = folder.join(format!("generation-{number}"));
            // A comparison reads no file with secrets, so none is written here.
            for (path, file) in files.0.iter().filter(|(path, file)| file.mode & 0o004 != 0 || top(path) == MANIFEST) {
                if let Some(bytes) = self.objects.get(file) {
                    let path = folder.join(path);
                    fs::create_dir_all(path.parent().unwrap_or(&folder))?;
                    fs::write(path, bytes)?;
                }
            }
            Ok((scratch, folder))
        };
        let (scratch, folder) = write().map_err(|error| {
            Diagnostic::new("unwritable", format!("hacc cannot write temporary files: {}", why(&error)))
                .help("set TMPDIR to a folder that you can write")
        })?;
        self.open(&folder, files, Some(Arc::new(scratch)))
    }

    fn open(&mut self, path: &Utf8Path, files: Snapshot, scratch: Option<Arc<TempDir>>) -> Result<Build, Failure> {
        let side = UnrenderedSide::folder(self.world, path, self.key.clone(), self.sources)?;
        let folder = OutputDir::look(path, None)?;
        let (facts, key) = folder.built().map_err(|problem| *problem)?;
        if facts.topology != side.checked.system.name.value {
            let refusal = Diagnostic::new("targets-differ", format!("`{path}` has manifests for Kubernetes"));
            return Err(refusal.help("apply them with kubectl, as its README.txt says").into());
        }
        Ok(Build { side, files, inputs: None, key: key.map(str::to_owned), _scratch: scratch })
    }
}

/// Where the output folder has the files that rabbitmq.conf names and hacc does not write.
fn own_files(checked: &Checked) -> Vec<String> {
    let system = &checked.system;
    let mut paths = Vec::new();
    for conf in BrokerConf::all(system).into_values() {
        for unit in conf.component.units.iter().map(|unit| &system.units[*unit]) {
            let (host, node) = (&system.hosts[unit.host].name.value, &unit.name.value);
            paths.extend(OwnFile::all(&conf).iter().map(|file| format!("{host}/{node}/{}", file.source)));
        }
    }
    paths
}
