use std::borrow::Cow;
use std::fmt::Write as _;

use crate::prove::seconds;
use crate::report::clean;

use super::super::Item;
use super::super::text::{Style, Text};
use super::{Answer, cells};

/// The most entries and stories that are shown; the rest are counted.
const SHOWN: usize = 100;

/// The answer for people: a line for each entry, then each set of failures as a story, then what was assumed.
#[must_use]
pub fn text(answer: &Answer<'_>, style: Style) -> String {
    let mut out = String::new();
    table(answer, style, &mut out);
    let text = Text::covered(answer.sources, Cow::Borrowed(answer.cover), style);
    for diagnostic in answer.missed {
        text.render(Item::from(diagnostic), &mut out);
    }
    let stories = answer.stories();
    for story in stories.iter().take(SHOWN) {
        let mut told = story.breaking.story.clone();
        if let [_, others @ ..] = story.entries.as_slice()
            && !others.is_empty()
        {
            let named: Vec<String> = others.iter().take(4).map(|name| format!("`{name}`")).collect();
            let more = if others.len() > 4 { format!(" and {} more", others.len() - 4) } else { String::new() };
            let note = told.note.get_or_insert_default().to_mut();
            let _ = write!(note, "\nIt also cuts off {}{more}.", named.join(", "));
        }
        text.render(Item { diagnostic: &told, ..story.breaking.item() }, &mut out);
    }
    if stories.len() > SHOWN {
        let _ = writeln!(out, "not shown: {} more; `--format json` lists all\n", stories.len() - SHOWN);
    }
    let entries = &answer.proof.entries;
    let slowest = entries.iter().filter(|proved| proved.downtime.worst > 0).filter_map(|proved| {
        Some((
            format!("{} if {}", seconds(proved.downtime.worst), proved.slowest.as_ref()?),
            proved.entry.name.as_str(),
        ))
    });
    facts("Clients wait longest:", slowest, style, &mut out);
    let restarts =
        entries.iter().filter_map(|proved| Some((seconds(proved.restart?.worst), proved.entry.name.as_str())));
    facts("After a power failure, when everything starts again, clients wait at most:", restarts, style, &mut out);
    let losses = entries.iter().flat_map(|proved| proved.losses.iter().map(move |loss| (loss, &proved.entry.name)));
    let losses = losses.map(|(loss, name)| (format!("{} if {}", loss.what, loss.after), name.as_str()));
    facts("Confirmed data can be lost:", losses, style, &mut out);
    let _ = writeln!(out, "Assumed:");
    for (assumption, at) in answer.proof.assumptions.iter().take(SHOWN) {
        let place = answer.sources.place_of(*at).map(|place| format!(" ({}:{})", place.path, place.line));
        // The command of a check can hold a password.
        let line = format!("{}{}", text.cover().text(assumption), place.unwrap_or_default());
        let _ = writeln!(out, "  {} {}", if style.unicode { "•" } else { "*" }, clean::line(&line, !style.unicode));
    }
    let all = answer.proof.entries.len();
    let survive =
        answer.proof.entries.iter().filter(|of| of.survives(answer.failures) == Some(answer.failures)).count();
    let _ = writeln!(out, "\n{survive} of {all} entries survive {}", answer.question());
    out
}

fn table(answer: &Answer<'_>, style: Style, out: &mut String) {
    let head = [
        "ENTRY".to_owned(),
        "ADDRESS".to_owned(),
        format!("SURVIVES {}?", answer.question().to_uppercase()),
        "AWAY AT MOST".to_owned(),
        "CAN LOSE".to_owned(),
    ];
    let mut rows = vec![head];
    for proved in answer.proof.entries.iter().take(SHOWN) {
        let [survives, away, loses] = cells(proved, answer.failures);
        let more = proved.entry.addresses.len().saturating_sub(2);
        let mut address = proved.entry.addresses.iter().take(2).cloned().collect::<Vec<_>>().join(", ");
        if more > 0 {
            let _ = write!(address, " and {more} more");
        }
        rows.push([proved.entry.name.clone(), address, survives.replace('`', ""), away, loses.replace('`', "")]);
    }
    let rows = rows.into_iter().map(|row| row.map(|cell| clean::line(&cell, !style.unicode).into_owned()));
    let rows: Vec<[String; 5]> = rows.collect();
    let width = |n: usize| rows.iter().map(|row| row[n].chars().count()).max().unwrap_or_default();
    let widths = [0, 1, 2, 3].map(width);
    for row in &rows {
        let mut line = String::new();
        for (cell, width) in row.iter().zip(widths) {
            let _ = write!(line, "{cell:width$}  ");
        }
        line.push_str(&row[4]);
        let _ = writeln!(out, "{}", line.trim_end());
    }
    if answer.proof.entries.len() > SHOWN {
        let _ = writeln!(out, "and {} more; `--format json` lists all", answer.proof.entries.len() - SHOWN);
    }
    out.push('\n');
}

/// A list of facts, each with the entries that it is about; entries with the same one share a line.
fn facts<'a>(head: &str, found: impl Iterator<Item = (String, &'a str)>, style: Style, out: &mut String) {
    let mut told: Vec<(String, Vec<&str>)> = Vec::new();
    for (line, name) in found {
        match told.iter().position(|(known, _)| *known == line) {
            Some(place) => told[place].1.push(name),
            None if told.len() < SHOWN => told.push((line, vec![name])),
            None => {}
        }
    }
    if told.is_empty() {
        return;
    }
    let _ = writeln!(out, "{head}");
    for (line, names) in told {
        let more = if names.len() > 4 { format!(" and {} more", names.len() - 4) } else { String::new() };
        let line = format!("{}{more}: {line}", names.iter().take(4).copied().collect::<Vec<_>>().join(", "));
        let _ = writeln!(out, "  {} {}", if style.unicode { "•" } else { "*" }, clean::line(&line, !style.unicode));
    }
    out.push('\n');
}
