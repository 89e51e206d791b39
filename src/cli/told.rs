//! What a build says about its effect on a running cluster.

use crate::diff::{MOST_CONTAINERS, Rebuild, Side, Untold, effects};
use crate::lint::Outcome;
use crate::report::{self, Compared};
use crate::source::SourceMap;
use crate::world::World;

use super::output::Results;

/// The changes and the steps.
pub(super) struct Told {
    /// For people; empty if there are none.
    pub(super) text: String,
    /// The cluster before and after. It takes long to free.
    _sides: Option<(Side, Side)>,
}

impl Told {
    /// Compares the folder with the topology, whose texts are `sources`.
    pub(super) fn of(rebuild: &Rebuild<'_>, findings: &Outcome, world: &dyn World, sources: &SourceMap) -> Self {
        let mut sources = sources.clone();
        let sides = rebuild.sides(world, &mut sources);
        let text = match &sides {
            Ok((old, new)) => {
                let compared =
                    Compared { sources: &sources, old, new, findings, difference: &effects(old, new), unfolded: false };
                report::consequences(&compared, Results::detect().style())
            }
            Err(Untold::TooLarge) => format!(
                "no steps are shown: the change concerns more than {MOST_CONTAINERS} containers. `hacc diff` shows them before a build\n"
            ),
            Err(Untold::Unreadable) => String::new(),
        };
        Self { text, _sides: sides.ok() }
    }
}
