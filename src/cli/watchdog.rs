use std::process;
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread;
use std::time::Duration;

use super::output;

/// Ends the process if a template of the user never ends. The steps of a template are limited, but not the text of one
/// step (a list that holds itself twice, sixty times over), and nothing else can stop that.
pub(super) struct Watchdog {
    /// Dropped with the watchdog, which ends its thread.
    _done: Sender<()>,
}

impl Watchdog {
    /// Counts from now until it is dropped. The time is far more than the files of so many containers need; nothing
    /// has been written by then.
    pub(super) fn start(containers: usize) -> Self {
        let (done, over) = mpsc::channel::<()>();
        let limit = Duration::from_secs(10 + containers as u64 / 200);
        // Without a thread, there is only the limit of steps.
        let _ = thread::Builder::new().spawn(move || {
            if over.recv_timeout(limit) == Err(RecvTimeoutError::Timeout) {
                output::say(&format!(
                    "hacc: one of your templates does not end; hacc stopped after {} s, and nothing was written.\n\
                     Search for a value that grows with every step (`{{% set x = [x, x] %}}`).\n",
                    limit.as_secs()
                ));
                process::exit(2);
            }
        });
        Self { _done: done }
    }
}
