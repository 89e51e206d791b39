//! `hacc logs`, `exec` and `restart`.

use std::io::{self, IsTerminal as _, Write as _};
use std::os::unix::process::CommandExt as _;

use super::hosts::{AT_HAND, Hosts};
use super::operate::Common;
use super::output::{self, Output};
use super::{Exit, progress};
use crate::operate::{Attached, Cluster, Console, EmptyDisk, Failure, Invocation, LogRange};
use crate::report;
use crate::world::{World, why};

/// The lines of each log without `--tail` and `--since`.
const LINES: u32 = 100;

#[derive(Debug, clap::Args)]
pub(super) struct Logs {
    /// A node, or a component for all its nodes
    name: String,
    #[command(flatten)]
    pub(super) hosts: Hosts,
    /// The last lines of each log [default: 100; with --since, all]
    #[arg(short = 'n', long, value_name = "LINES")]
    tail: Option<u32>,
    /// Only lines of this last time, such as 90s, 10m, 2h or 1d
    #[arg(long, value_name = "TIME", value_parser = seconds)]
    since: Option<u32>,
    /// Print new lines until Ctrl-C
    #[arg(short, long)]
    follow: bool,
}

#[derive(Debug, clap::Args)]
pub(super) struct Exec {
    /// A node, or a component for its primary or a healthy node
    name: String,
    #[command(flatten)]
    pub(super) hosts: Hosts,
    /// Give the words after -- to the client
    #[arg(short, long)]
    client: bool,
    /// A program with its arguments [default: the client of the node's program, or else a shell]
    #[arg(last = true)]
    command: Vec<String>,
}

#[derive(Debug, clap::Args)]
#[allow(clippy::struct_excessive_bools, reason = "flags")]
pub(super) struct Restart {
    /// A node, or a component for all its nodes
    name: String,
    #[command(flatten)]
    pub(super) common: Common,
    /// Accept the outage of a component without a node to spare, or restart an unhealthy node that a majority may need;
    /// with --empty-disk, give up a broker's empty queues that have no replica
    #[arg(long)]
    force: bool,
    /// Delete the data of the node, which then gets those of the other nodes
    #[arg(long)]
    empty_disk: bool,
    /// Consent to that deletion
    #[arg(long, requires = "empty_disk")]
    irreversible: bool,
    /// Do not keep a copy of the old data until the node is back
    #[arg(long, requires = "empty_disk")]
    no_copy: bool,
}

fn seconds(text: &str) -> Result<u32, String> {
    u32::try_from(super::prove::duration(text)?.div_ceil(1000)).map_err(|_| "write a shorter time".to_owned())
}

impl Logs {
    pub(super) fn run(&self, world: &dyn World, output: &Output) -> Exit {
        let lines = self.tail.or(self.since.is_none().then_some(LINES));
        let range = LogRange { lines, since: self.since, follow: self.follow };
        let print = |line: &str| {
            let line = format!("{}\n", report::clean_line(&line.replace('\t', "    "), false));
            let result = progress::beside(|| io::stdout().lock().write_all(line.as_bytes()));
            // A second try reports the error, unless the reader has only closed its pipe.
            result.inspect_err(|_| output::result(&line)).is_ok()
        };
        let done = self.hosts.operate(AT_HAND, world, output, |mut cluster| cluster.logs(&self.name, range, &print));
        done.err().unwrap_or(Exit::Fine)
    }
}

impl Exec {
    /// Returns only if the command has not started: it replaces this process, so signals and the exit code are its own.
    pub(super) fn run(&self, world: &dyn World, output: &Output) -> Exit {
        let is_client = self.client || self.command.is_empty();
        let what = if is_client { Invocation::Client(&self.command) } else { Invocation::Command(&self.command) };
        let is_terminal = io::stdin().is_terminal() && io::stdout().is_terminal();
        match self.hosts.operate(AT_HAND, world, output, |mut cluster| cluster.exec(&self.name, what, is_terminal)) {
            Ok((Attached { mut command, chosen }, _)) => {
                progress::end();
                if let Some(chosen) = chosen {
                    output::say(&format!("hacc: using {chosen}\n"));
                }
                let error = command.exec();
                output::say(&format!("hacc: cannot run {}: {}\n", command.get_program().display(), why(&error)));
                Exit::Failed
            }
            Err(exit) => exit,
        }
    }
}

impl Restart {
    pub(super) fn run(&self, cluster: &mut Cluster<'_>, console: &dyn Console) -> Result<(), Failure> {
        if self.empty_disk {
            cluster.empty_disk(
                &self.name,
                EmptyDisk { irreversible: self.irreversible, with_copy: !self.no_copy, force: self.force },
                console,
            )
        } else {
            cluster.restart(&self.name, self.force, console)
        }
    }
}
