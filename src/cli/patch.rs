//! `hacc patch`: its steps, until all hosts have had their turn.

use super::Exit;
use super::hosts::UNASKED;
use super::operate::Common;
use super::output::Output;
use crate::operate::{self, Console as _, Patched};
use crate::world::World;

#[derive(Debug, clap::Args)]
#[group(skip)]
pub(super) struct Patch {
    #[command(flatten)]
    pub(super) common: Common,
    #[command(flatten)]
    work: operate::Patch,
}

impl Patch {
    pub(super) fn run(&self, world: &dyn World, output: &Output) -> Result<(), Exit> {
        let Common { hosts, terminal } = &self.common;
        let (mut left, _) =
            hosts.operate(UNASKED, world, output, |mut cluster| cluster.begin_patch(&self.work, terminal))?;
        let terminal = &terminal.agreed();
        loop {
            match left {
                Patched::Done => return Ok(()),
                Patched::More if terminal.is_interrupted() => {
                    terminal.say("interrupted: the same command continues");
                    return Err(Exit::Findings);
                }
                Patched::More => {
                    (left, _) = hosts
                        .operate(UNASKED, world, output, |mut cluster| cluster.continue_patch(&self.work, terminal))?;
                }
                Patched::Failed(failure) => {
                    // One step undrains the host, and one records that. Their errors are printed, and the first cause comes last.
                    let step = || {
                        hosts
                            .operate(UNASKED, world, output, |mut cluster| cluster.continue_patch(&self.work, terminal))
                    };
                    if !terminal.is_interrupted() {
                        let _ = step().and_then(|_| step());
                    }
                    return hosts.operate(UNASKED, world, output, |_| Err(failure)).map(|((), _)| ());
                }
            }
        }
    }
}
