//! A change that would stop all members of a cluster becomes several rolling ones, if their program has stages for it.

use std::collections::BTreeMap;

use super::{Cluster, Console};
use crate::diff::impact::stages;
use crate::lint::Level;
use crate::source::{Kind, Span};
use crate::system::System;
use crate::world::Overlay;

impl Cluster<'_> {
    /// Makes the topology with the next `stage=` of each such cluster the target. Returns whether one needs that.
    pub(super) fn aim_at_next_stage(&mut self, console: &dyn Console) -> bool {
        if self.journal.installed().is_none() || self.target.inputs.is_none() {
            return false;
        }
        let (system, sources) = (self.target.system(), &*self.reader.sources);
        let mut ways: BTreeMap<Span, (&str, Vec<&str>)> = BTreeMap::new();
        for (id, component) in system.components.iter() {
            let way = stages(self.base().system(), system, id);
            let used = sources.source_of(component.span).map(|(_, source)| source.used());
            if !way.is_empty() {
                let after = used.filter(|span| span.is_some()).unwrap_or(component.name.span);
                ways.entry(after).or_insert((&component.name.value, way));
            }
        }
        let (mut texts, mut lines) = (BTreeMap::new(), Vec::new());
        for (after, (name, way)) in ways.into_iter().rev() {
            let Some((_, source)) = sources.source_of(after).filter(|(_, of)| of.kind() == Kind::Topology) else {
                continue;
            };
            let text = texts.entry(source.path()).or_insert_with(|| source.text().to_owned());
            text.insert_str((after.end - source.base()) as usize, &format!(" stage={:?}", way[0]));
            lines.insert(0, format!("`{name}`: stage {}, then as written", way.join(", then ")));
        }
        if lines.is_empty() {
            return false;
        }
        let mut world = Overlay::over(self.reader.world);
        for (path, text) in texts {
            world.put(path, text);
        }
        let errors = |of: &super::build::Build| of.side.checked.findings.worst() == Some(Level::Error);
        let volumes = Some(system.volume_names.clone());
        // If the rest of the topology needs the last stage, or the piece has none, the plan announces the stop.
        let staged = self.reader.topology_in(&world, self.request, volumes);
        let Some(staged) = staged.ok().filter(|staged| !errors(staged) || errors(&self.target)) else { return false };
        // A stage can also move a variable that should stay. Then the runs would never end.
        let left = |from: &System| -> usize {
            let target = self.target.system();
            target.components.iter().map(|(id, _)| stages(from, target, id).len()).sum()
        };
        if left(staged.system()) >= left(self.base().system()) {
            return false;
        }
        self.target = staged;
        lines.push(
            "Each is a rolling change, with its own plan and generation. This is the plan of the next one.".to_owned(),
        );
        super::preview::section(console, "STAGES, instead of a stop of all members", lines, usize::MAX);
        true
    }
}
