//! One line on the terminal that tells what hacc is doing, if that takes longer than a second.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

static LINE: Mutex<Line> = Mutex::new(Line { work: None, shown: false });

struct Line {
    /// What hacc is doing, and since when it works.
    work: Option<(String, Instant)>,
    /// Whether the line is on the terminal.
    shown: bool,
}

/// Shorter work shows nothing.
const PATIENCE: Duration = Duration::from_secs(1);

/// Tells what hacc is doing from now on: `checking topo.kdl`.
pub(super) fn show(what: &str) {
    static THREAD: OnceLock<bool> = OnceLock::new();
    let is_shown = *THREAD.get_or_init(|| {
        let dumb = std::env::var_os("TERM").is_none_or(|term| term == "dumb");
        let terminal = !dumb && io::stderr().is_terminal();
        let draw = || {
            loop {
                thread::sleep(Duration::from_millis(200));
                line().draw();
            }
        };
        terminal && thread::Builder::new().spawn(draw).is_ok()
    });
    if is_shown {
        let mut line = line();
        let since = line.work.take().map_or_else(Instant::now, |(_, since)| since);
        line.work = Some((what.escape_debug().to_string(), since));
    }
}

/// The work is done.
pub(super) fn end() {
    let mut line = line();
    line.clear();
    line.work = None;
}

/// Writes something else to the terminal, where the line is removed for as long.
pub(super) fn beside<T>(write: impl FnOnce() -> T) -> T {
    let mut line = line();
    line.clear();
    write()
}

fn line() -> MutexGuard<'static, Line> {
    LINE.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Line {
    fn draw(&mut self) {
        if let Some((what, since)) = self.work.as_ref().filter(|(_, since)| since.elapsed() >= PATIENCE) {
            let _ = write!(io::stderr().lock(), "\r\x1b[Khacc: {what} ({} s)", since.elapsed().as_secs());
            self.shown = true;
        }
    }

    fn clear(&mut self) {
        if std::mem::take(&mut self.shown) {
            let _ = io::stderr().lock().write_all(b"\r\x1b[K");
        }
    }
}
