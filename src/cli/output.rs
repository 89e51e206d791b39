use std::io::{self, IsTerminal as _, Write as _};
use std::os::fd::AsFd;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};

use crate::diagnostic::Diagnostic;
use crate::lint;
use crate::report::{Format, Item, Report, Style, Summary, Text, distinct};
use crate::source::{SourceMap, Span};
use crate::world::why;

use super::progress;

/// Where results and messages go, and how they look there. Writes to a closed pipe are dropped.
pub(super) struct Output {
    style: Style,
}

impl Output {
    /// Colours and width of the terminal behind standard error; Unicode if the locale has it.
    pub(super) fn detect() -> Self {
        Self { style: style(&io::stderr()) }
    }

    /// Diagnostics and findings for people, with a line that counts them.
    pub(super) fn report(&self, sources: &SourceMap, hidden: &[Span], items: &[Item<'_>], allowed: usize) {
        say(&self.rendered(sources, hidden, "", items.to_vec(), allowed));
    }

    /// The text of that report, for the topology at this path.
    pub(super) fn rendered(
        &self,
        sources: &SourceMap,
        hidden: &[Span],
        topology: &str,
        items: Vec<Item<'_>>,
        allowed: usize,
    ) -> String {
        let items = distinct(sources, items);
        Text::new(sources, hidden, self.style).of(topology).report(&items, Summary::of(&items, allowed))
    }

    /// A report in one of its forms, as a result; as a message if `beside` another result.
    pub(super) fn write(&self, format: &Format, report: &Report<'_>, beside: bool) {
        if beside {
            say(&(format.write)(report, self.style));
        } else {
            result(&(format.write)(report, style(&io::stdout())));
        }
    }

    /// Errors for people. Possible secrets are not shown.
    pub(super) fn errors(&self, sources: &SourceMap, errors: &[Diagnostic]) {
        self.report(sources, &[], &errors.iter().map(Item::from).collect::<Vec<_>>(), 0);
    }
}

/// How a long result for people is printed.
pub(super) struct Results {
    style: Style,
    terminal: bool,
}

impl Results {
    /// As the terminal behind standard output supports it.
    pub(super) fn detect() -> Self {
        Self { style: style(&io::stdout()), terminal: io::stdout().is_terminal() }
    }

    /// Its colours and width.
    pub(super) const fn style(&self) -> Style {
        self.style
    }

    /// Prints the output of `write`; on a terminal through the pager, which exits automatically if one page is enough.
    pub(super) fn paged(&self, write: impl FnOnce(Style) -> String) {
        let text = write(self.style);
        // The pager has the terminal for itself.
        progress::end();
        let pager = std::env::var("PAGER").ok();
        if !self.terminal || pager.as_deref().is_some_and(|pager| pager.is_empty() || pager == "cat") {
            return result(&text);
        }
        // Like git: a command for the shell, and options for less unless they are set. Without a pager, the text is
        // printed directly.
        let mut command = Command::new(if pager.is_some() { "sh" } else { "less" });
        command.args(pager.iter().flat_map(|pager| ["-c", pager])).stdin(Stdio::piped());
        if std::env::var_os("LESS").is_none() {
            command.env("LESS", "FRX");
        }
        let Ok(mut child) = command.spawn() else { return result(&text) };
        // A reader that closes the pipe early is not an error.
        let _ = child.stdin.take().map(|mut stdin| stdin.write_all(text.as_bytes()));
        if child.wait().is_ok_and(|status| status.code() == Some(127)) {
            result(&text);
        }
    }
}

/// Colours and width of the terminal behind a stream, if there is one; Unicode if the locale has it.
fn style(stream: &(impl io::IsTerminal + AsFd)) -> Style {
    let set = |name: &str| std::env::var_os(name).is_some_and(|value| !value.is_empty());
    let terminal = stream.is_terminal();
    let dumb = std::env::var_os("TERM").is_some_and(|term| term == "dumb");
    let color = if set("CLICOLOR_FORCE") { true } else { terminal && !set("NO_COLOR") && !dumb };
    let width = if terminal { terminal_width(stream) } else { None };
    Style { color, unicode: is_unicode(), width: width.unwrap_or(100) }
}

/// A result, on standard output.
pub(super) fn result(text: &str) {
    bytes(text.as_bytes());
}

/// Whether a part of a result could not be written.
static LOST: AtomicBool = AtomicBool::new(false);

/// A result that need not be text. If it cannot be written, a message reports it, and [`is_lost`] is true.
pub(super) fn bytes(bytes: &[u8]) {
    let failed = progress::beside(|| {
        let mut out = io::stdout().lock();
        out.write_all(bytes).and_then(|()| out.flush()).err()
    });
    // A reader that closes the pipe early is not an error.
    let failed = failed.filter(|error| error.kind() != io::ErrorKind::BrokenPipe);
    if let Some(error) = failed.filter(|_| !LOST.swap(true, Ordering::Relaxed)) {
        say(&format!("hacc: the result cannot be written: {}\n", why(&error)));
    }
}

/// Whether a result, or a part of it, is lost.
pub(super) fn is_lost() -> bool {
    LOST.load(Ordering::Relaxed)
}

/// A message, on standard error.
pub(super) fn say(text: &str) {
    let _ = progress::beside(|| io::stderr().lock().write_all(text.as_bytes()));
}

/// Prints each sentence as a message of hacc.
pub(super) fn warn(warnings: &[String]) {
    for warning in warnings {
        say(&format!("hacc: {warning}\n"));
    }
}

/// A file, or standard input, that cannot be read.
pub(super) fn unreadable(path: &str, error: &io::Error) -> Diagnostic {
    Diagnostic::new("unreadable", format!("cannot read {path}: {error}"))
}

/// Findings as items, without possible ones.
pub(super) fn items(findings: &lint::Outcome) -> Vec<Item<'_>> {
    findings.likely().map(Item::from).collect()
}

fn is_unicode() -> bool {
    let locale =
        ["LC_ALL", "LC_CTYPE", "LANG"].iter().find_map(|name| std::env::var(name).ok().filter(|v| !v.is_empty()));
    locale.is_some_and(|locale| {
        let locale = locale.to_ascii_lowercase();
        locale.contains("utf-8") || locale.contains("utf8")
    })
}

fn terminal_width(stream: &impl AsFd) -> Option<usize> {
    let size = rustix::termios::tcgetwinsize(stream).ok()?;
    Some(usize::from(size.ws_col)).filter(|columns| *columns > 0)
}
