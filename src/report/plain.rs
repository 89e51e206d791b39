//! One finding as lines of plain text, for services that show nothing but text.

use std::fmt::Write as _;

use crate::redact::Cover;
use crate::source::SourceMap;

use super::{Item, clean};

/// Message, text at the main place, other places, effect, what to write, and the offered fix: each on its own line.
pub(super) fn lines(sources: &SourceMap, cover: &Cover, item: &Item<'_>) -> String {
    let diagnostic = &*cover.diagnostic(item.diagnostic);
    let mut text = diagnostic.message.clone();
    let mut labels = diagnostic.labels.iter();
    if let Some(label) = labels.next().filter(|label| !label.text.is_empty()) {
        let _ = write!(text, "\nhere: {}", label.text);
    }
    for label in labels {
        if let Some(place) = super::editable_place(sources, label.span) {
            let _ = write!(text, "\n{}:{}:{}: {}", place.path, place.line, place.column, label.text);
        }
    }
    let fix = item.fix.map(|fix| format!("fix: {}", cover.text(&fix.title)));
    for part in [diagnostic.note.as_deref(), diagnostic.help.as_deref(), fix.as_deref()].into_iter().flatten() {
        let _ = write!(text, "\n{part}");
    }
    clean::lines(&text, false).into_owned()
}
