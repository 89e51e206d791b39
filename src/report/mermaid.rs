use std::collections::BTreeSet;
use std::fmt::Write;

use crate::derive::Derived;
use crate::system::System;

use super::scene::{Kind, Line, Scene, Sort, Tone};

/// The cluster as a Mermaid flowchart, for wikis that draw them: a subgraph with the hosts and networks, and one around
/// the members of each component. Mermaid cannot draw subgraphs that cross, so each member names its host.
///
/// Mermaid refuses a chart of more than 500 edges; members of one component share theirs.
#[must_use]
pub fn mermaid(system: &System, derived: &Derived) -> String {
    let scene = Scene::of(system, derived, BTreeSet::new());
    let mut out = String::from("flowchart TB\n");
    let _ = writeln!(out, "  subgraph h[{}]\n    direction TB", quote([&one_line(&scene.corner)]));
    for (host, card) in scene.hosts.iter().enumerate() {
        let _ = writeln!(out, "    h{host}[{}]", quote(card));
    }
    out.push_str("  end\n");
    for (number, row) in scene.rows.iter().enumerate() {
        let members = row.cells.iter().flat_map(|(host, cards)| cards.iter().map(move |card| (*host, card)));
        match row.sort {
            Sort::Vip => {
                let holders: Vec<Line> = members.map(|(_, card)| one_line(card)).collect();
                let _ = writeln!(out, "  c{number}{{{{{}}}}}", quote(row.head.iter().chain(&holders)));
            }
            Sort::Elsewhere => {
                let _ = writeln!(out, "  c{number}[{}]", quote(&row.head));
            }
            Sort::Component => {
                // Mermaid leaves room for one line above the content of a subgraph.
                let (name, about) = row.head.split_at(1);
                let _ = writeln!(out, "  subgraph c{number}[{}]\n    direction TB", quote(name));
                if !about.is_empty() {
                    let _ = writeln!(out, "    p{number}([{}])", quote(about));
                }
                for (unit, (host, card)) in members.enumerate() {
                    let label = quote(card.iter().chain(scene.hosts[host].first()));
                    let _ = writeln!(out, "    c{number}u{unit}[{label}]");
                }
                out.push_str("  end\n");
            }
        }
    }
    for arrow in &scene.arrows {
        let line = if arrow.kind == Kind::Forward { "-->" } else { "-.->" };
        let _ = writeln!(out, "  c{} {line}|{}| c{}", arrow.from, quote(&arrow.label), arrow.to);
    }
    out
}

fn one_line(card: &[Line]) -> Line {
    Line::new(Tone::Plain, card.iter().map(|line| line.text.as_str()).collect::<Vec<_>>().join(", "))
}

/// A quoted label of several lines. Characters that could end the string, or begin an entity, markdown, HTML, a formula
/// or a directive, are written as numbers.
fn quote<'a>(lines: impl IntoIterator<Item = &'a Line>) -> String {
    let mut quoted = String::from("\"");
    for (n, line) in lines.into_iter().enumerate() {
        if n > 0 {
            quoted.push_str("<br/>");
        }
        for c in line.text.chars() {
            let c = super::clean::substitute(c, false).unwrap_or(c);
            if c.is_ascii_alphanumeric() || matches!(c, ' ' | '.' | ',' | ':' | '/' | '-') || !c.is_ascii() {
                quoted.push(c);
            } else {
                let _ = write!(quoted, "#{};", u32::from(c));
            }
        }
    }
    quoted.push('"');
    // After these words, Mermaid removes the `;` of an entity on the same line.
    quoted.replace("style", "#115;tyle").replace("classDef", "#99;lassDef")
}
