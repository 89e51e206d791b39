//! The keys of a mapping that is in several files.

use std::collections::HashMap;
use std::sync::Arc;

use super::layers::Layer;
use super::setting::Text;

/// A key and the layers of its value.
#[derive(Clone, Debug)]
pub(super) struct Field {
    pub key: Text,
    pub layers: Vec<Layer>,
}

/// Collects fields by name.
#[derive(Default)]
pub(super) struct Fields {
    /// `false` for those that were taken away.
    found: Vec<(Field, bool)>,
    /// Only for many fields: few are found faster without it.
    index: HashMap<Arc<str>, usize>,
}

const FEW: usize = 16;

impl Fields {
    fn position(&self, key: &str) -> Option<usize> {
        if self.found.len() <= FEW {
            return self.found.iter().position(|(field, _)| field.key.written() == key);
        }
        self.index.get(key).copied()
    }

    pub fn add(&mut self, key: Text, layer: Option<Layer>) {
        if let Some(at) = self.position(key.written()) {
            self.found[at].0.layers.extend(layer);
            self.found[at].1 = true;
            return;
        }
        self.found.push((Field { key, layers: layer.into_iter().collect() }, true));
        if self.found.len() > FEW {
            let from = if self.index.is_empty() { 0 } else { self.found.len() - 1 };
            let new = (from..).zip(&self.found[from..]);
            self.index.extend(new.map(|(at, (field, _))| (Arc::from(field.key.written()), at)));
        }
    }

    /// Takes away what the layers before this one say about a key.
    pub fn reset(&mut self, key: &str, by: Layer) {
        if let Some(at) = self.position(key) {
            let (field, present) = &mut self.found[at];
            field.layers.retain(|layer| layer.order.saturating_add(by.reach) < by.order || layer.order >= by.order);
            *present = !field.layers.is_empty();
        }
    }

    pub fn finish(self) -> Vec<Field> {
        self.found.into_iter().filter_map(|(field, present)| present.then_some(field)).collect()
    }
}
