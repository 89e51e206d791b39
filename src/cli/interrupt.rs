//! Ctrl-C and `kill`: files that are being written are finished first, and a message reports what was written.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use signal_hook::consts::{SIGINT, SIGTERM};
use signal_hook::flag::register_conditional_default;
use signal_hook::iterator::Signals;
use signal_hook::low_level::emulate_default_handler;

use super::output;
use crate::store;

/// Ctrl-C and `kill`.
const SIGNALS: [i32; 2] = [SIGINT, SIGTERM];

/// Whether there is work that a signal interrupts.
static WORKS: AtomicBool = AtomicBool::new(false);

/// After this time, a message asks for patience.
const PATIENCE: Duration = Duration::from_millis(300);

/// Handles the signals from now on. Only for commands that write: for others there is nothing to report.
pub(super) fn listen() {
    works(true);
    // Without a handler, the signals end the process at once, as by default. With one, they wait until the thread has started.
    let Ok(signals) = Signals::new(SIGNALS) else { return };
    if thread::Builder::new().spawn(|| wait(signals)).is_err() {
        for signal in SIGNALS {
            let _ = register_conditional_default(signal, Arc::new(AtomicBool::new(true)));
        }
    }
}

/// Waits for a signal, then for what is being written, and ends the process.
fn wait(mut signals: Signals) {
    let Some(signal) = signals.forever().next() else { return };
    let mut written = store::end(PATIENCE);
    if written.is_none() {
        output::say("hacc: finishing the files that are being written; press Ctrl-C again to stop at once\n");
    }
    while written.is_none() && signals.pending().next().is_none() {
        written = store::end(Duration::from_millis(50));
    }
    if WORKS.load(Ordering::Relaxed) {
        output::say(&told(written.as_deref()));
    }
    // As the shell expects it: the process ends by the signal.
    let _ = emulate_default_handler(signal);
}

/// Whether there is work from now on that a signal interrupts.
pub(super) fn works(works: bool) {
    WORKS.store(works, Ordering::Relaxed);
}

/// What is left behind; `None`: something was being written.
fn told(written: Option<&[camino::Utf8PathBuf]>) -> String {
    match written {
        None => "hacc: stopped while it wrote files; run the same command again to complete them\n".to_owned(),
        Some([]) => "hacc: interrupted; nothing was written\n".to_owned(),
        Some(written) => {
            let names: Vec<String> = written.iter().map(|path| path.as_str().escape_debug().to_string()).collect();
            format!("hacc: interrupted; written completely: {}\n", names.join(", "))
        }
    }
}
