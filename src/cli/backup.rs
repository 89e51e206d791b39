//! `hacc backup` and `hacc restore`.

use camino::Utf8PathBuf;

use super::operate::Common;
use crate::operate::{Cluster, Console, Failure};

#[derive(Debug, clap::Args)]
pub(super) struct Data {
    /// The folder of the backup
    #[arg(value_name = "BACKUP", value_parser = super::file_name(), add = super::complete::folders())]
    folder: Utf8PathBuf,
    #[command(flatten)]
    pub(super) common: Common,
    /// Only these components
    #[arg(long, value_name = "COMPONENT", value_delimiter = ',')]
    only: Vec<String>,
}

#[derive(Debug, clap::Args)]
pub(super) struct Restore {
    #[command(flatten)]
    pub(super) data: Data,
    /// Replace the data that these components have
    #[arg(long, value_name = "COMPONENT", value_delimiter = ',')]
    overwrite: Vec<String>,
}

#[derive(Debug, clap::Args)]
pub(super) struct Backup {
    #[command(flatten)]
    pub(super) data: Data,
}

impl Backup {
    pub(super) fn run(&self, cluster: &mut Cluster<'_>, console: &dyn Console) -> Result<(), Failure> {
        cluster.backup(&self.data.folder, &self.data.only, console)
    }
}

impl Restore {
    pub(super) fn run(&self, cluster: &mut Cluster<'_>, console: &dyn Console) -> Result<(), Failure> {
        cluster.restore(&self.data.folder, &self.data.only, &self.overwrite, console)
    }
}
