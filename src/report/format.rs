use camino::Utf8PathBuf;

use crate::readers::Unchecked;
use crate::redact::Cover;
use crate::source::{SourceMap, Span};
use crate::world::plain;

use super::{Item, Style, Summary, concise, github, gitlab, json, junit, sarif, text};

/// Everything that a run of `hacc lint` reports.
#[derive(Clone, Debug)]
pub struct Report<'a> {
    /// Every text.
    pub sources: &'a SourceMap,
    /// Places of secrets in plain text, which must never be printed.
    pub hidden: &'a [Span],
    /// The repository that a CI job works in.
    pub checkout: Option<Checkout>,
    /// The checked topologies, in the order in which they were named.
    pub topologies: Vec<Judged<'a>>,
    /// Configuration among hand-written files that hacc could not check.
    pub unchecked: &'a [Unchecked],
    /// The rules that ran, and whose findings are shown.
    pub rules: Vec<&'static str>,
    /// Errors and findings to show.
    pub items: Vec<Item<'a>>,
    /// Findings that an `allow` accepts.
    pub allowed: Vec<Item<'a>>,
    /// Their counts.
    pub summary: Summary,
}

/// Where a CI job has its repository, and where hacc runs. Both paths are absolute.
#[derive(Clone, Debug)]
pub struct Checkout {
    /// The top of the repository.
    pub top: Utf8PathBuf,
    /// The working folder.
    pub here: Utf8PathBuf,
}

impl Report<'_> {
    /// A path as services for code reviews need it: from the top of the repository.
    pub(super) fn in_repository(&self, path: &str) -> String {
        let below =
            |Checkout { top, here }: &Checkout| Some(plain(&here.join(path)).strip_prefix(top).ok()?.to_string());
        self.checkout.as_ref().and_then(below).unwrap_or_else(|| path.trim_start_matches("./").to_owned())
    }

    /// Hides secrets in printed lines and in messages.
    pub(super) fn cover(&self) -> Cover {
        // Without errors and findings, no text is read.
        if self.items.is_empty() && self.allowed.is_empty() {
            return Cover::default();
        }
        let places = self.items.iter().chain(&self.allowed).flat_map(|item| &item.diagnostic.labels);
        Cover::near(self.sources, self.hidden, places.map(|label| label.span).collect())
    }
}

/// One topology of a run.
#[derive(Clone, Copy, Debug, serde::Serialize)]
pub struct Judged<'a> {
    /// Its path, as the user named it.
    pub path: &'a str,
    /// Whether all of it could be checked. If not, errors report why, and there are findings only on the parts that do
    /// not depend on the errors.
    pub complete: bool,
}

/// A form of output. A new one is one file with a constant of this type, and its line in [`FORMATS`].
#[derive(Clone, Copy, Debug)]
pub struct Format {
    /// Its name for `--format`.
    pub name: &'static str,
    /// Its description in `--help`.
    pub about: &'static str,
    /// Whether it is for people: then it may be coloured, and goes to standard error if there is another result on
    /// standard output.
    pub for_people: bool,
    /// Writes the report, with a final line end. Lines of a source and messages are passed through [`Report::cover`].
    /// `style` is for formats for people.
    pub write: fn(report: &Report<'_>, style: Style) -> String,
}

/// Every form; the first one is the default.
pub const FORMATS: &[&Format] =
    &[&text::FORMAT, &concise::FORMAT, &json::FORMAT, &sarif::FORMAT, &github::FORMAT, &gitlab::FORMAT, &junit::FORMAT];

/// The form with this name.
#[must_use]
pub fn format(name: &str) -> Option<&'static Format> {
    FORMATS.iter().copied().find(|format| format.name == name)
}
