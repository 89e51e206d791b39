use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt::Write;

use super::super::scene::{Arrow, Kind, Scene};
use super::card::{self, PAD, Rect};
use super::tracks::tracks;

/// From the left edge of a band to the arrow below it.
const INDENT: i64 = 28;
/// Distance of lines that run beside each other.
const TRACK: i64 = 14;
/// Length of an arrow's head, and half its width.
const HEAD: (i64, i64) = (9, 4);

/// The ways of the arrows. One to the next row is straight. All others leave and enter their rows on the left side, and
/// run along the edge of the picture, so that no line crosses a box or a text.
pub(super) struct Wires<'a> {
    scene: &'a Scene,
    /// For each row, the arrow to the next one.
    straight: Vec<Option<&'a Arrow>>,
    /// The other arrows, each with its distance from the first line at the side of the row that it leaves.
    around: Vec<(&'a Arrow, i64)>,
    /// The same distance where they enter a row. Arrows of one kind to one row join in one line.
    entries: BTreeMap<(usize, Kind), i64>,
    /// For each row, the height that the lines at its side take, with their labels.
    sides: Vec<i64>,
}

impl<'a> Wires<'a> {
    pub(super) fn of(scene: &'a Scene) -> Self {
        let mut straight: Vec<Option<&Arrow>> = vec![None; scene.rows.len()];
        let mut ends = Vec::new();
        for arrow in &scene.arrows {
            if arrow.to == arrow.from + 1 && straight[arrow.from].is_none() {
                straight[arrow.from] = Some(arrow);
            } else {
                ends.extend([(arrow.from, arrow.to, arrow), (arrow.to, arrow.from, arrow)]);
            }
        }
        // In this order, a line that encloses another one does not cross it.
        ends.sort_by_key(|(row, other, _)| (*row, other > row, Reverse(*other)));
        let (mut around, mut entries, mut sides) = (Vec::new(), BTreeMap::new(), vec![0_i64; scene.rows.len()]);
        for (row, _, arrow) in ends {
            if row == arrow.from {
                // The label is above the beginning.
                sides[row] += card::height(&arrow.label) + TRACK;
                around.push((arrow, sides[row] - TRACK / 2));
            } else {
                entries.entry((row, arrow.kind)).or_insert_with(|| {
                    sides[row] += TRACK;
                    sides[row] - TRACK / 2
                });
            }
        }
        Self { scene, straight, around, entries, sides }
    }

    /// The least height of a row.
    pub(super) fn side(&self, row: usize) -> i64 {
        self.sides[row] + PAD
    }

    /// The room below a row.
    pub(super) fn below(&self, row: usize) -> i64 {
        2 * PAD + self.straight[row].map_or(0, |arrow| card::height(&arrow.label))
    }

    /// The width that straight arrows take, with their labels.
    pub(super) fn width(&self) -> i64 {
        let labels = self.straight.iter().flatten().map(|arrow| card::width(&arrow.label));
        INDENT + PAD + labels.max().unwrap_or_default()
    }

    /// The width that the other arrows take, left of the rows.
    pub(super) fn gutter(&self, bands: &[Rect]) -> i64 {
        let labels = self.around.iter().map(|(arrow, _)| card::width(&arrow.label) + PAD);
        self.tracks(bands).1 * TRACK + labels.max().unwrap_or_default()
    }

    /// The heights at which an arrow leaves one row and enters the other.
    fn heights(&self, arrow: &Arrow, distance: i64, bands: &[Rect]) -> (i64, i64) {
        let first = |row: usize| bands[row].y + (bands[row].h - self.sides[row]) / 2;
        (first(arrow.from) + distance, first(arrow.to) + self.entries[&(arrow.to, arrow.kind)])
    }

    /// The track that leads to each entry, and the number of tracks.
    fn tracks(&self, bands: &[Rect]) -> (BTreeMap<(usize, Kind), i64>, i64) {
        let mut stretches: BTreeMap<(usize, Kind), (i64, i64)> = BTreeMap::new();
        for (arrow, distance) in &self.around {
            let (from, to) = self.heights(arrow, *distance, bands);
            let stretch = stretches.entry((arrow.to, arrow.kind)).or_insert((to, to));
            *stretch = (stretch.0.min(from), stretch.1.max(from));
        }
        tracks(&stretches)
    }

    /// Writes all arrows; `edge` is the place of the leftmost track.
    pub(super) fn write(&self, edge: i64, bands: &[Rect], out: &mut String) {
        let (long, half) = HEAD;
        for arrow in self.straight.iter().flatten() {
            let from = bands[arrow.from];
            let (x, y, end) = (from.x + INDENT, from.y + from.h, bands[arrow.to].y);
            let line = format!("M{x} {y}V{}", end - long);
            let head = format!("M{x} {end}l{half} -{long}h-{}Z", 2 * half);
            self.arrow(arrow, &line, &head, (x + PAD, y + PAD - 1), out);
        }
        let (tracks, _) = self.tracks(bands);
        for (arrow, distance) in &self.around {
            let track = tracks[&(arrow.to, arrow.kind)];
            let (x, (y, end)) = (bands[arrow.from].x, self.heights(arrow, *distance, bands));
            let line = format!("M{x} {y}H{}V{end}H{}", edge + track * TRACK, x - long);
            let head = format!("M{x} {end}l-{long} {half}v-{}Z", 2 * half);
            let label = (x - PAD - card::width(&arrow.label), y - card::height(&arrow.label) - 2);
            self.arrow(arrow, &line, &head, label, out);
        }
    }

    fn arrow(&self, arrow: &Arrow, line: &str, head: &str, label: (i64, i64), out: &mut String) {
        let (class, verb) = match arrow.kind {
            Kind::Forward => ("forward", "connects to"),
            Kind::NoWay => ("no-way", "cannot reach"),
            Kind::Held => ("held", "can be held by"),
        };
        let [from, to] = [arrow.from, arrow.to].map(|row| &self.scene.rows[row].head[0].text);
        out.push_str("<g>");
        card::title(&format!("{from} {verb} {to}"), out);
        let _ =
            writeln!(out, "<path class=\"line {class}\" d=\"{line}\"/>\n<path class=\"{class}-head\" d=\"{head}\"/>");
        card::write(&arrow.label, label.0, label.1, out);
        out.push_str("</g>\n");
    }
}
