//! What the commands that reach hosts have in common.

use super::output::Output;
use super::{Exit, Topology};
use crate::check::check;
use crate::operate::Survey;
use crate::remote::{Fleet, Machine, Session};
use crate::source::SourceMap;
use crate::store::LockFile;
use crate::world::World;

// Which cluster, and how to reach it. A doc comment would replace the first line of each command's help.
#[derive(Debug, clap::Args)]
pub(super) struct Hosts {
    #[command(flatten)]
    pub(super) topology: Topology,
    /// The only host of the topology is this machine
    #[arg(long)]
    local: bool,
}

impl Hosts {
    /// These arguments for a command in a message, each after a blank.
    pub(super) fn words(&self) -> String {
        let is_plain = |path: &str| path.chars().all(|c| c.is_alphanumeric() || "/._-".contains(c));
        let path = match self.topology.path.as_ref().map(|path| path.as_str()) {
            None | Some(super::TOPOLOGY) => String::new(),
            Some(path) if is_plain(path) => format!(" {path}"),
            Some(path) => format!(" {}", crate::remote::quoted(path)),
        };
        path + if self.local { " --local" } else { "" }
    }

    /// Reads the topology and what the hosts have installed, or prints why that is not possible.
    pub(super) fn survey(&self, world: &dyn World, output: &Output) -> Result<(Survey, SourceMap), Exit> {
        let (path, mut sources) = (self.topology.file(), SourceMap::default());
        let lock = LockFile::read(world, &mut sources, &path);
        let checked = lock.and_then(|lock| check(world, &path, &lock.lock, &mut sources)).map_err(|errors| {
            output.errors(&sources, &errors);
            Exit::Failed
        })?;
        let mut fleet = Fleet::default();
        for host in checked.system.hosts.values() {
            let (name, packages) = (host.name.value.clone(), host.packages.is_some());
            let shell = match &host.ssh {
                _ if self.local => Session::local(packages),
                Some(ssh) => Session::ssh(&ssh.value, packages),
                None => return Err(Exit::Failed),
            };
            let folder = format!("{}/out/{name}", world.env("PWD").unwrap_or_default());
            fleet.machines.insert(name.clone(), Machine { name, packages, folder, shell: Box::new(shell) });
        }
        let (drained, drift, secrets) = Default::default();
        Ok((Survey { fleet, running: checked.into(), generation: None, drained, drift, secrets }, sources))
    }
}
