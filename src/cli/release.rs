//! `hacc release`, and the rollback of one that fails.

use super::Exit;
use super::hosts::UNASKED;
use super::operate::Common;
use super::output::Output;
use crate::operate::{Console as _, Failure};
use crate::world::World;

#[derive(Debug, clap::Args)]
pub(super) struct Release {
    /// The application. Those with the same image= get the tag too
    application: String,
    /// The tag of its image, such as 1.4.2, or TAG@sha256:…
    #[arg(value_parser = tag)]
    tag: String,
    #[command(flatten)]
    pub(super) common: Common,
}

fn tag(text: &str) -> Result<String, &'static str> {
    let pattern = fancy_regex::Regex::new(r"\A[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}(@sha256:[0-9a-f]{64})?\z");
    let is_tag = pattern.is_ok_and(|pattern| pattern.is_match(text).unwrap_or(false));
    is_tag.then(|| text.to_owned()).ok_or("write only the part after the colon: letters, digits, `_`, `.` and `-`")
}

impl Release {
    pub(super) fn run(&self, world: &dyn World, output: &Output) -> Exit {
        let (Common { hosts, terminal }, mut before, mut has_begun) = (&self.common, None, false);
        let released = hosts.operate(UNASKED, world, output, |mut cluster| {
            cluster.release(&self.application, &self.tag, &mut before, terminal).inspect_err(|failure| {
                has_begun = matches!(failure, Failure::Stopped(errors) if errors.iter().any(|error| error.code == "step-failed"));
            })
        });
        let Err(exit) = released else { return Exit::Fine };
        if let Some(before) = before
            && has_begun
            && !terminal.is_interrupted()
        {
            terminal.say("The release has failed, so hacc puts the old one back.");
            // Its errors are printed, and the release has failed either way.
            let _ =
                hosts.operate(UNASKED, world, output, |mut cluster| cluster.undo_release(before, &terminal.agreed()));
        }
        exit
    }
}
