//! The questions and the progress of commands that change a cluster.

use std::io::{IsTerminal as _, stdin};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Once};

use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag::{register, register_conditional_default};

use super::hosts::with_arguments;
use super::{output, progress};
use crate::diagnostic::Diagnostic;
use crate::diff::model::Change;
use crate::operate::{Console, Failure};
use crate::report;

#[derive(Clone, Debug, clap::Args)]
pub(super) struct Terminal {
    /// Do not ask before the first step
    #[arg(short, long)]
    yes: bool,
    /// Change nothing; only show the steps
    #[arg(long)]
    dry_run: bool,
    /// Show the host, command, duration and output of each step
    #[arg(short, long)]
    verbose: bool,
    /// The limit of each wait [default: 900 after a start or for data, 120 before a stop, a day to load a backup]
    #[arg(long, value_name = "SECONDS")]
    timeout: Option<u64>,
    #[arg(skip)]
    interrupted: Arc<AtomicBool>,
    /// The arguments that commands in messages need.
    #[arg(skip)]
    pub(super) words: String,
}

impl Terminal {
    /// For the further runs of a command that has the operator's consent.
    pub(super) fn agreed(&self) -> Self {
        Self { yes: true, ..self.clone() }
    }
}

impl Console for Terminal {
    fn say(&self, line: &str) {
        output::result(&format!("{}\n", report::clean_line(&with_arguments(line, &self.words), false)));
    }

    fn progress(&self, work: Option<&str>) {
        work.map_or_else(progress::end, progress::show);
    }

    fn describe(&self, change: &Change) -> String {
        report::change(change)
    }

    fn confirm(&self, question: &str, irreversible: bool) -> Result<(), Failure> {
        if self.yes && !irreversible {
            return Ok(());
        }
        let mut answer = String::new();
        if !self.yes && stdin().is_terminal() {
            output::say(&format!("{question} [y/N] "));
            let _ = stdin().read_line(&mut answer);
        }
        if ["y", "yes"].contains(&answer.trim().to_lowercase().as_str()) {
            return Ok(());
        }
        let (what, flag) =
            if irreversible { ("the irreversible steps need", "--irreversible") } else { ("this needs", "--yes") };
        let declined = Diagnostic::new("no-consent", format!("{what} your consent")).note("nothing was changed");
        Err(Failure::Stopped(vec![declined.help(format!("to give it without a question, pass {flag}"))]))
    }

    fn is_dry_run(&self) -> bool {
        self.dry_run
    }

    fn is_verbose(&self) -> bool {
        self.verbose
    }

    fn timeout(&self) -> Option<u64> {
        self.timeout
    }

    fn catch_interrupts(&self) {
        // A further pair of handlers would take the first signal for the second.
        static CAUGHT: Once = Once::new();
        CAUGHT.call_once(|| {
            for signal in [SIGINT, SIGTERM] {
                // In this order, the second signal ends the process. Without handlers, the first one does.
                let _ = register_conditional_default(signal, Arc::clone(&self.interrupted));
                let _ = register(signal, Arc::clone(&self.interrupted));
            }
        });
    }

    fn is_interrupted(&self) -> bool {
        self.interrupted.load(Ordering::Relaxed)
    }
}
