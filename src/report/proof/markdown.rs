use std::fmt::Write as _;

use crate::report::difference::cell;

use super::{Answer, cells};

/// The most entries and stories in one comment.
const SHOWN: usize = 100;

/// The answer for a wiki, or for a comment on a pull request.
#[must_use]
pub fn markdown(answer: &Answer<'_>) -> String {
    let cover = answer.cover;
    let cell = |text: &str| cell(&cover.text(text));
    let mut out = format!(
        "| entry | address | survives {}? | away at most | can lose |\n|---|---|---|---|---|\n",
        answer.question()
    );
    for proved in answer.proof.entries.iter().take(SHOWN) {
        let [survives, away, loses] = cells(proved, answer.failures);
        let address = proved.entry.addresses.iter().take(3).cloned().collect::<Vec<_>>().join(", ");
        let name = format!("`{}`", proved.entry.name);
        let row = [name, address, survives, away, loses].map(|text| cell(&text));
        let _ = writeln!(out, "| {} |", row.join(" | "));
    }
    for diagnostic in answer.missed {
        let _ = writeln!(out, "\n**Not as expected:** {}", cell(&diagnostic.message));
    }
    for story in answer.stories().iter().take(SHOWN) {
        let told = &story.breaking.story;
        let _ = writeln!(out, "\n### {}\n", cell(&told.message));
        for step in told.note.iter().flat_map(|note| note.lines()) {
            let (number, text) = step.split_once(". ").unwrap_or(("1", step));
            let _ = writeln!(out, "{number}. {}", cell(text));
        }
        let places: Vec<String> = told
            .labels
            .iter()
            .filter_map(|label| {
                let place = answer.sources.place_of(label.span)?;
                Some(format!("`{}:{}`: {}", place.path.as_str().replace('`', "'"), place.line, cell(&label.text)))
            })
            .collect();
        let _ = writeln!(out, "\n{}", places.join("; "));
        if let Some(help) = &told.help {
            let _ = writeln!(out, "\n**Change:** {}", cell(help));
        }
    }
    for proved in answer.proof.entries.iter().take(SHOWN) {
        for loss in &proved.losses {
            let line = format!("`{}` can lose {} if {}", proved.entry.name, loss.what, loss.after);
            let _ = writeln!(out, "\n* {}", cell(&line));
        }
    }
    out.push_str("\n<details><summary>Assumed</summary>\n\n");
    for (assumption, _) in answer.proof.assumptions.iter().take(SHOWN) {
        let _ = writeln!(out, "* {}", cell(assumption));
    }
    out.push_str("\n</details>\n");
    out
}
