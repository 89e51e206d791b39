//! A change that would stop all members of a cluster becomes several rolling ones, if their program has stages for it.

use std::collections::BTreeMap;

use super::build::Build;
use super::{Cluster, Console};
use crate::diff::impact::stages;
use crate::lint::Level;
use crate::source::{Kind, Span};
use crate::system::System;
use crate::world::Overlay;

/// Texts of a topology, by their paths.
pub(super) type Texts = BTreeMap<camino::Utf8PathBuf, String>;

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
        let line =
            |(name, way): &(&str, Vec<&str>)| format!("`{name}`: stage {}, then as written", way.join(", then "));
        let mut lines = Vec::from_iter(ways.values().map(line));
        let texts =
            self.inserted(ways.iter().map(|(after, (_, way))| (*after, format!(" stage={:?}", way[0]))).collect());
        // If the rest of the topology needs the last stage, or the piece has none, the plan announces the stop.
        let Some(staged) = self.staged(&texts, BTreeMap::new(), &BTreeMap::new()) else { return false };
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

    /// The files of the target's topology with these texts, each after its place. Pieces stay as they are.
    pub(super) fn inserted(&self, mut insertions: Vec<(Span, String)>) -> Texts {
        insertions.sort();
        let mut texts = Texts::new();
        for (after, words) in insertions.into_iter().rev() {
            let source = self.reader.sources.source_of(after).filter(|(_, of)| of.kind() == Kind::Topology);
            let Some((_, source)) = source else { continue };
            let text = texts.entry(source.path().to_owned()).or_insert_with(|| source.text().to_owned());
            text.insert_str((after.end - source.base()) as usize, &words);
        }
        texts
    }

    /// The target with other texts, further variables, and other values for some secrets.
    /// `None`: there is no such text, or it adds an error.
    pub(super) fn staged(
        &mut self,
        texts: &Texts,
        variables: BTreeMap<String, String>,
        values: &BTreeMap<String, String>,
    ) -> Option<Build> {
        self.target.inputs.as_ref().filter(|_| !texts.is_empty())?;
        let mut world = Overlay::over(self.reader.world).with_variables(variables);
        self.edits.iter().chain(texts).for_each(|(path, text)| world.put(path, text.as_str()));
        let errors = |of: &Build| of.side.checked.findings.worst() == Some(Level::Error);
        let volumes = Some(self.target.system().volume_names.clone());
        let staged = self.reader.topology_in(&world, self.request, volumes, values).ok()?;
        (!errors(&staged) || errors(&self.target)).then_some(staged)
    }
}
