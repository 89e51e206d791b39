use std::collections::BTreeSet;
use std::fmt::Write;

use crate::derive::Derived;
use crate::system::System;

use super::scene::{Card, Kind, Line, Scene, Sort};

/// The colours of components, in turn: members have the colour of their row.
const COLOURS: [&str; 6] = ["#ddf4ff", "#dafbe1", "#fbefff", "#ffe7d1", "#d5f5f2", "#ffe3ee"];
/// Members beside each other on one host.
const ABREAST: usize = 3;

/// The cluster as a DOT graph: components and virtual addresses in a column with the arrows, and beside it a box for
/// each host, with each member at the height of its component.
#[must_use]
pub fn dot(system: &System, derived: &Derived) -> String {
    let scene = Scene::of(system, derived, BTreeSet::new());
    let mut out = format!("digraph \"{}\" {{\n", escaped(&system.name.value));
    // Without `newrank`, Graphviz ranks each host alone, and cannot align their rows.
    out.push_str(
        "  graph [newrank=true, ranksep=\"0.2\", nodesep=\"0.2\"];\n  \
         node [fontname=\"sans-serif\", fontsize=10, shape=box, style=filled];\n  \
         edge [fontname=\"sans-serif\", fontsize=9];\n",
    );
    let _ = writeln!(out, "  r0 [shape=plaintext, style=solid, group=rows, label=\"{}\"];", lines(&scene.corner));
    // Invisible edges give each row its rank. Rank 0 has the heads of the columns.
    let mut columns = vec![(0_usize, String::new()); scene.hosts.len()];
    for (rank, row) in (1_usize..).zip(&scene.rows) {
        let (shape, colour) = match row.sort {
            Sort::Vip => ("style=\"filled,rounded\", ", "#fff1b8"),
            Sort::Component => ("", COLOURS[rank % COLOURS.len()]),
            Sort::Elsewhere => ("style=dashed, ", "white"),
        };
        let _ = writeln!(out, "  r{rank} [{shape}group=rows, fillcolor=\"{colour}\", label=\"{}\"];", lines(&row.head));
        let _ = writeln!(out, "  r{} -> r{rank} [style=invis, weight=100];", rank - 1);
        for (host, cards) in &row.cells {
            let (above, text) = &mut columns[*host];
            let _ = writeln!(
                text,
                "    h{host}_{rank} [shape=record, {shape}group=h{host}, fillcolor=\"{colour}\", label=\"{}\"];\n    \
                 h{host}_{above} -> h{host}_{rank} [style=invis, minlen={}];",
                record(cards),
                rank - *above
            );
            *above = rank;
        }
    }
    let mut heads = String::from("r0");
    for (host, (card, (_, cells))) in scene.hosts.iter().zip(columns).enumerate() {
        let _ = writeln!(
            out,
            "  subgraph cluster_h{host} {{\n    graph [style=\"filled,rounded\", color=gray70, fillcolor=gray97];\n    \
             h{host}_0 [shape=plaintext, style=solid, group=h{host}, label=\"{}\"];\n{cells}  }}",
            lines(card)
        );
        let _ = write!(heads, " -> h{host}_0");
    }
    let _ = writeln!(out, "  {{ rank=same; edge [style=invis]; {heads}; }}");
    for arrow in &scene.arrows {
        let style = match arrow.kind {
            Kind::Forward => "",
            Kind::NoWay => ", style=dashed, color=red",
            Kind::Held => ", style=dashed",
        };
        // An edge that led upwards would contradict the ranks.
        let back = if arrow.from > arrow.to { ", dir=back" } else { "" };
        let (upper, lower) = (arrow.from.min(arrow.to) + 1, arrow.from.max(arrow.to) + 1);
        let _ = writeln!(out, "  r{upper} -> r{lower} [label=\"  {}\"{style}{back}];", lines(&arrow.label));
    }
    out.push_str("}\n");
    out
}

/// The label of a record with a field for each card.
fn record(cards: &[Card]) -> String {
    let row = |cards: &[Card]| cards.iter().map(|card| lines(card)).collect::<Vec<_>>().join("|");
    format!("{{{{{}}}}}", cards.chunks(ABREAST).map(row).collect::<Vec<_>>().join("}|{"))
}

fn lines(card: &[Line]) -> String {
    card.iter().map(|line| escaped(&line.text)).collect::<Vec<_>>().join("\\n")
}

/// Text within quotes: DOT reads backslashes, in labels also HTML entities, and in records the marks of fields.
fn escaped(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        match c {
            '"' | '\\' | '{' | '}' | '|' | '<' | '>' => out.extend(['\\', c]),
            '&' => out.push_str("&amp;"),
            c => out.push(super::clean::substitute(c, false).unwrap_or(c)),
        }
    }
    out
}
