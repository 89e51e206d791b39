use std::fmt::Write;

use super::super::scene::{Card, Scene, Sort};
use super::card::{self, PAD, Rect, framed, room};
use super::wires::Wires;

/// Room around everything.
const MARGIN: i64 = 20;
/// Room between two hosts, and between a host's frame and its members.
const GAP: i64 = 12;
/// The width that the members of all hosts share. Those that do not fit go to a further line.
const WIDTH: i64 = 1500;
/// More members beside each other than this are hard to count.
const ABREAST: i64 = 6;

/// The members of one row on one host, in frames of one size.
struct Grid<'a> {
    host: usize,
    cards: &'a [Card],
    columns: i64,
    /// The least size of a frame.
    frame: (i64, i64),
}

impl<'a> Grid<'a> {
    fn new(host: usize, cards: &'a [Card], width: i64) -> Self {
        let frame = room(cards);
        let fit = (width / (frame.0 + PAD)).clamp(1, ABREAST);
        // As many lines as needed, all about equally long.
        let lines = parts(count(cards), fit);
        Self { host, cards, columns: parts(count(cards), lines), frame }
    }

    const fn width(&self) -> i64 {
        self.columns * (self.frame.0 + PAD) - PAD
    }

    fn height(&self) -> i64 {
        parts(count(self.cards), self.columns) * (self.frame.1 + PAD) - PAD
    }

    /// Writes the members so that they fill the width of their host, in the middle of the band.
    fn write(&self, class: &str, host: Rect, band: Rect, out: &mut String) {
        let (step, h) = ((host.w - 2 * GAP + PAD) / self.columns, self.frame.1);
        let top = band.y + (band.h - self.height()) / 2;
        for (n, card) in (0_i64..).zip(self.cards) {
            let (x, y) = (host.x + GAP + n % self.columns * step, top + n / self.columns * (h + PAD));
            framed(class, Rect { x, y, w: step - PAD, h }, card, out);
        }
    }
}

/// The length of a list, and at least 1.
fn count<T>(list: &[T]) -> i64 {
    i64::try_from(list.len()).unwrap_or_default().max(1)
}

/// How many parts of this size hold the whole.
const fn parts(whole: i64, size: i64) -> i64 {
    (whole + size - 1) / size
}

/// The picture as text.
pub(super) fn picture(scene: &Scene) -> String {
    let share = (WIDTH / count(&scene.hosts)).min(WIDTH * 2 / 3);
    let grids: Vec<Vec<Grid<'_>>> = scene
        .rows
        .iter()
        .map(|row| row.cells.iter().map(|(host, cards)| Grid::new(*host, cards, share)).collect())
        .collect();
    let wires = Wires::of(scene);

    // From top to bottom.
    let mut y = MARGIN + room(scene.hosts.iter().chain([&scene.corner])).1 + PAD;
    let mut bands: Vec<Rect> = Vec::new();
    for (number, (row, grids)) in scene.rows.iter().zip(&grids).enumerate() {
        let members = grids.iter().map(Grid::height).max().unwrap_or_default();
        let members = if row.sort == Sort::Vip { members } else { members + 2 * PAD };
        let h = members.max(room([&row.head]).1).max(wires.side(number));
        bands.push(Rect { x: 0, y, w: 0, h });
        y += h + wires.below(number);
    }

    // From left to right.
    let left = MARGIN + wires.gutter(&bands);
    let heads = room(scene.rows.iter().map(|row| &row.head).chain([&scene.corner])).0.max(wires.width());
    let mut widths: Vec<i64> = scene.hosts.iter().map(|card| room([card]).0).collect();
    for grid in grids.iter().flatten() {
        widths[grid.host] = widths[grid.host].max(grid.width() + 2 * GAP);
    }
    let (mut right, mut hosts) = (left + heads, Vec::new());
    for w in widths {
        hosts.push(Rect { x: right + GAP, y: MARGIN, w, h: y - MARGIN });
        right += GAP + w;
    }

    let (w, h) = (right + MARGIN, y + MARGIN);
    let mut out = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{w}\" height=\"{h}\" viewBox=\"0 0 {w} {h}\" role=\"img\">\n"
    );
    card::title(&format!("{}: hosts, components and their connections", scene.corner[0].text), &mut out);
    let _ = write!(out, "\n<style>\n{}</style>\n", include_str!("style.css"));
    let _ = writeln!(out, "<rect class=\"ground\" width=\"{w}\" height=\"{h}\"/>");
    card::write(&scene.corner, left + PAD, MARGIN, &mut out);
    for (host, card) in hosts.iter().zip(&scene.hosts) {
        framed("host", *host, card, &mut out);
    }
    for ((row, grids), band) in scene.rows.iter().zip(&grids).zip(&mut bands) {
        // A band ends with the last host that has a member.
        let last = grids.last().map(|grid| hosts[grid.host]);
        (band.x, band.w) = (left, last.map_or(heads, |host| host.x + host.w - (GAP - PAD) - left));
        let (class, members) = match row.sort {
            Sort::Vip => ("vip", "holder"),
            Sort::Component => ("component", "member"),
            Sort::Elsewhere => ("elsewhere", "member"),
        };
        framed(class, *band, &row.head, &mut out);
        for grid in grids {
            grid.write(members, hosts[grid.host], *band, &mut out);
        }
    }
    wires.write(MARGIN, &bands, &mut out);
    out.push_str("</svg>\n");
    out
}
