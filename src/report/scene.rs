//! What a picture shows, in every format: a table with a column for each host and a row for each component.
//!
//! Arrows connect rows. So a hundred balancers in front of a hundred brokers have one arrow, on any number of hosts.

mod arrows;
mod order;
mod rows;

use std::collections::{BTreeMap, BTreeSet};

use crate::derive::Derived;
use crate::prove::Thing;
use crate::system::System;

/// The texts of a picture, and how they belong together.
pub(super) struct Scene {
    /// The name of the topology, and the networks between its hosts.
    pub(super) corner: Card,
    /// The head of each column: a host with its own networks.
    pub(super) hosts: Vec<Card>,
    /// Clients come before their servers, except in a circle.
    pub(super) rows: Vec<Row>,
    /// In the order of the rows where they begin.
    pub(super) arrows: Vec<Arrow>,
}

/// Lines that describe one thing; the first one names it.
pub(super) type Card = Vec<Line>;

/// A line of text.
pub(super) struct Line {
    pub(super) tone: Tone,
    pub(super) text: String,
    /// The number of the network that it is about.
    pub(super) network: Option<usize>,
}

impl Line {
    pub(super) fn new(tone: Tone, text: impl Into<String>) -> Self {
        Self { tone, text: text.into(), network: None }
    }
}

/// What a line of text is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tone {
    /// The name of the topology.
    Title,
    /// The name of a host or of a row.
    Head,
    /// The name of a member.
    Name,
    Plain,
    /// A detail.
    Quiet,
    /// A port that is published for other machines.
    Open,
    /// What is wrong.
    Alarm,
}

/// A component, a virtual address, or servers that run elsewhere.
pub(super) struct Row {
    pub(super) sort: Sort,
    pub(super) head: Card,
    /// By the number of their host: the members, or those that can hold the address.
    pub(super) cells: BTreeMap<usize, Vec<Card>>,
}

/// What a row stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sort {
    Vip,
    Component,
    Elsewhere,
}

/// From one row to another one, by their numbers.
pub(super) struct Arrow {
    pub(super) from: usize,
    pub(super) to: usize,
    pub(super) kind: Kind,
    pub(super) label: Card,
}

/// The meaning of an arrow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Kind {
    /// Connections are made or forwarded.
    Forward,
    /// Connections should be made, but the target is unreachable.
    NoWay,
    /// A virtual address can be held there.
    Held,
}

impl Scene {
    /// Groups the claims, in time n log n. `points` are marked as single points of failure.
    pub(super) fn of(system: &System, derived: &Derived, points: BTreeSet<Thing>) -> Self {
        let texts = rows::Texts { system, points };
        let (corner, hosts) = texts.heads();
        let (rows, index) = texts.rows();
        let mut arrows = arrows::arrows(system, derived, &index);
        let place = order::places(rows.len(), arrows.iter().map(|arrow| (arrow.from, arrow.to)));
        for arrow in &mut arrows {
            (arrow.from, arrow.to) = (place[arrow.from], place[arrow.to]);
        }
        arrows.sort_by_key(|arrow| (arrow.from, arrow.to, arrow.kind));
        let rows: BTreeMap<usize, Row> = place.into_iter().zip(rows).collect();
        Self { corner, hosts, rows: rows.into_values().collect(), arrows }
    }
}

/// The first lines of a long list, and the number of the others.
fn capped(mut lines: Card) -> Card {
    const MOST: usize = 8;
    if lines.len() > MOST {
        let more = lines.len() - (MOST - 1);
        lines.truncate(MOST - 1);
        lines.push(Line::new(Tone::Quiet, format!("and {more} more lines")));
    }
    lines
}
