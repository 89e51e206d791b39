//! `hacc logs`. It needs no lock, so it also works during a change.

use std::io::{self, Write};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use super::named;
use crate::commands::Platform;
use crate::diagnostic::Diagnostic;
use crate::operate::member::{Member, Place};
use crate::operate::state::TRANSFER_LIMIT;
use crate::operate::{Cluster, Failure};
use crate::redact::without_secrets;
use crate::remote::Stream;
use crate::system::Program;
use crate::threads::map_waiting;

/// Which lines of a log are wanted.
#[derive(Clone, Copy, Debug)]
pub struct LogRange {
    /// The most lines from the past, for each member; `None`: all.
    pub lines: Option<u32>,
    /// Their highest age, in seconds.
    pub since: Option<u32>,
    /// Whether new lines follow.
    pub follow: bool,
}

impl Cluster<'_> {
    /// Gives `print` the lines of a member's log, or of all logs of a component, without secrets. They can have control
    /// characters. It ends early if `print` returns false.
    ///
    /// # Errors
    /// If a log cannot be read; the others are printed then.
    pub fn logs(&mut self, name: &str, range: LogRange, print: &(dyn Fn(&str) -> bool + Sync)) -> Result<(), Failure> {
        let (side, observer) = self.inspected()?;
        let places = named(&observer.members, name)?;
        let width = places.iter().map(|place| place.service.len()).max().filter(|_| places.len() > 1);
        let hide = |text: &str| without_secrets(&side.secrets.known.hide(&without_colours(text)));
        let (fleet, silent, is_closed) = (&self.fleet, &self.silent, AtomicBool::new(false));
        let read = |place: &&Place| {
            let prefix = width.map_or_default(|width| format!("{:width$} | ", place.service));
            let each = |line: &str| {
                is_closed.fetch_or(!print(&format!("{prefix}{}", hide(line))), Ordering::Relaxed);
            };
            let mut lines = Lines { rest: Vec::new(), each: &each };
            let watch = |_| if is_closed.load(Ordering::Relaxed) { Err(String::new()) } else { Ok(()) };
            let silence = if range.follow { Duration::MAX } else { TRANSFER_LIMIT };
            let result = match silent.get(&place.host) {
                Some(why) => Err(why.clone()),
                None => fleet.machines[&place.host].stream(
                    &script(place, &observer.members[*place], range),
                    Stream { input: None, output: &mut lines, silence, watch: &watch },
                ),
            };
            if result.is_ok() {
                lines.end();
            }
            let why = result.err().filter(|_| !is_closed.load(Ordering::Relaxed))?;
            let message = format!("hacc cannot read the log of {} on {}: {}", place.service, place.host, hide(&why));
            Some(Diagnostic::new("no-log", message).help("`hacc status` shows the state of the member and its host"))
        };
        // Without new lines, the logs are easier to read one after the other.
        let errors = if range.follow { map_waiting(&places, read) } else { places.iter().map(read).collect() };
        let errors: Vec<Diagnostic> = errors.into_iter().flatten().collect();
        if errors.is_empty() { Ok(()) } else { Err(Failure::Stopped(errors)) }
    }
}

fn script(place: &Place, member: &Member, LogRange { lines, since, follow }: LogRange) -> String {
    let source = match member.platform(place) {
        Platform::Docker { new, .. } => format!("of_container {new}-{}", place.service),
        // Debian's unit sends nothing of RabbitMQ to the journal.
        _ if member.program == Program::Rabbitmq => "of_files /var/log/rabbitmq/*.log".to_owned(),
        Platform::Packages { units } => {
            format!("of_units --unit={}", units.into_values().flatten().collect::<Vec<_>>().join(" --unit="))
        }
        Platform::Kubernetes { .. } => "false".to_owned(),
    };
    format!(
        "lines={} since={} follow={}\n{}show {source}",
        lines.map_or_else(|| "all".to_owned(), |lines| lines.to_string()),
        since.map_or_default(|seconds| seconds.to_string()),
        if follow { "yes" } else { "" },
        include_str!("../../../stdlib/operate/logs.sh"),
    )
}

/// Removes the sequences `ESC [ … m`, which could also divide a secret.
fn without_colours(line: &str) -> String {
    let mut parts = line.split("\x1b[");
    let mut plain = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.trim_start_matches(|c: char| c.is_ascii_digit() || c == ';').strip_prefix('m') {
            Some(rest) => plain += rest,
            None => plain.extend(["\x1b[", part]),
        }
    }
    plain
}

/// Passes on whole lines only: a part of a secret would not be hidden.
struct Lines<'a> {
    rest: Vec<u8>,
    each: &'a dyn Fn(&str),
}

impl Lines<'_> {
    fn pass(&mut self) {
        (self.each)(String::from_utf8_lossy(&self.rest).trim_end_matches(['\r', '\n']));
        self.rest.clear();
    }

    fn end(mut self) {
        if !self.rest.is_empty() {
            self.pass();
        }
    }
}

impl Write for Lines<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            self.rest.extend_from_slice(part);
            if part.ends_with(b"\n") {
                self.pass();
            }
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
