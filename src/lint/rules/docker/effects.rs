//! The effects of lines on containers.

use crate::lint::Context;
use crate::source::Span;
use crate::system::line::docker::DockerEffect;
use crate::system::{Effect, Id, Unit};

/// A line with an effect on a container.
pub struct Line<'a> {
    pub unit: Id<Unit>,
    /// The name of the unit.
    pub name: &'a str,
    pub effect: &'a DockerEffect,
    pub at: Span,
    /// The place of the reason, or nowhere.
    pub other: Span,
}

pub fn lines<'a>(context: &Context<'a>) -> impl Iterator<Item = Line<'a>> {
    let system = context.system;
    system.lines.values().filter_map(move |line| {
        let Effect::Docker(effect) = &line.effect else { return None };
        let (name, other) = (&system.units[line.unit].name.value, line.others.first().copied().unwrap_or(Span::NONE));
        Some(Line { unit: line.unit, name, effect, at: line.at, other })
    })
}
