//! What a run did not check, in words.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use crate::readers::{Unchecked, UncheckedReason};

use super::{Report, Style, clean};

/// How many paths are named for one reason; the rest are counted.
const LISTED: usize = 3;

impl UncheckedReason {
    /// Every reason.
    pub const ALL: [Self; 8] = [
        Self::Template,
        Self::Embedded,
        Self::Unsupported,
        Self::Ignored,
        Self::Unreadable,
        Self::Partial,
        Self::Piece,
        Self::Kdl,
    ];

    /// Its name in JSON and on the command line.
    #[must_use]
    pub const fn word(self) -> &'static str {
        match self {
            Self::Template => "template",
            Self::Embedded => "embedded",
            Self::Unsupported => "unsupported",
            Self::Ignored => "ignored",
            Self::Unreadable => "unreadable",
            Self::Partial => "partial",
            Self::Piece => "piece",
            Self::Kdl => "kdl",
        }
    }

    /// What has this reason.
    const fn heading(self) -> &'static str {
        match self {
            Self::Template => "templates",
            Self::Embedded => "configuration inside other files",
            Self::Unsupported => "unsupported programs",
            Self::Ignored => "ignored paths",
            Self::Unreadable => "unreadable files",
            Self::Partial => "parts of files",
            Self::Piece => "pieces that no topology uses",
            Self::Kdl => "KDL files that belong to no topology",
        }
    }
}

/// One line without a line end, which names the programs and the first paths of each reason; `None` for an empty list.
#[must_use]
pub fn unchecked_line(unchecked: &[Unchecked]) -> Option<String> {
    let mut reasons: BTreeMap<UncheckedReason, (BTreeSet<&str>, BTreeSet<String>)> = BTreeMap::new();
    for one in unchecked {
        let (programs, paths) = reasons.entry(one.reason).or_default();
        programs.extend(one.program);
        paths.insert(one.shown_path());
    }
    let mut parts = Vec::new();
    for (reason, (programs, paths)) in reasons {
        let programs = if programs.is_empty() { String::new() } else { Vec::from_iter(programs).join(", ") + ": " };
        let first: Vec<String> = paths.iter().take(LISTED).map(|path| format!("`{path}`")).collect();
        let more = if paths.len() > LISTED { format!(" and {} more", paths.len() - LISTED) } else { String::new() };
        parts.push(format!("{} ({programs}{}{more})", reason.heading(), first.join(", ")));
    }
    let unknown: BTreeSet<&String> = unchecked.iter().flat_map(|one| &one.unknown).collect();
    if !unknown.is_empty() {
        let first: Vec<String> = unknown.iter().take(4 * LISTED).map(|name| format!("`{name}`")).collect();
        let more = if unknown.len() > first.len() {
            format!(" and {} more", unknown.len() - first.len())
        } else {
            String::new()
        };
        parts.push(format!("unknown values ({}{more})", first.join(", ")));
    }
    (!parts.is_empty()).then(|| format!("not checked: {}", clean::line(&parts.join("; "), false)))
}

impl Report<'_> {
    /// The last lines of a report for people.
    pub(super) fn not_checked(&self, style: Style) -> String {
        let mut out = String::new();
        for topology in self.topologies.iter().filter(|topology| !topology.complete) {
            let path = clean::line(topology.path, !style.unicode);
            let _ = writeln!(
                out,
                "{path}: not checked completely: parts with errors, and parts that refer to them, were left out"
            );
        }
        out + &unchecked_line(self.unchecked).map_or_default(|line| line + "\n")
    }
}
