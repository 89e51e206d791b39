//! The cluster as an SVG picture of plain shapes and texts, for any browser or wiki.
//!
//! Hosts are columns. Each component or virtual address is a band across them, with its members where band and host
//! cross. Everything is counted in whole pixels, so that the bytes are the same everywhere.

mod card;
mod picture;
mod tracks;
mod wires;

use std::collections::BTreeSet;

use crate::derive::Derived;
use crate::prove::Thing;
use crate::system::System;

use super::scene::Scene;

/// The cluster as an SVG picture, in time n log n in the number of claims.
#[must_use]
pub fn svg(system: &System, derived: &Derived) -> String {
    svg_of_points(system, derived, BTreeSet::new())
}

/// The same picture, in which these things are marked as single points of failure.
#[must_use]
pub fn svg_of_points(system: &System, derived: &Derived, points: BTreeSet<Thing>) -> String {
    picture::picture(&Scene::of(system, derived, points))
}
