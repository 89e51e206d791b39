//! One line for each finding, as compilers print them.

use std::fmt::Write as _;

use crate::lint::Confidence;

use super::format::{Format, Report};
use super::{Style, clean, worst_first};

pub(super) const FORMAT: Format =
    Format { name: "concise", about: "One line for each finding", for_people: true, write };

fn write(report: &Report<'_>, style: Style) -> String {
    let cover = report.cover();
    let mut out = String::new();
    for item in worst_first(&report.items, usize::MAX) {
        let diagnostic = item.diagnostic;
        let place = diagnostic.labels.first().and_then(|label| super::editable_place(report.sources, label.span));
        let place = place.map_or_default(|at| format!("{}:{}:{}: ", at.path, at.line, at.column));
        let possible = if item.confidence == Confidence::Possible { " (possible)" } else { "" };
        let line =
            format!("{place}{}[{}]{possible} {}", item.level.word(), diagnostic.code, cover.text(&diagnostic.message));
        let _ = writeln!(out, "{}", clean::line(&line, !style.unicode));
    }
    let _ = writeln!(out, "{}", report.summary.line());
    out + &report.not_checked(style)
}
