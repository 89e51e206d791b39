//! Settings that members can change while the others serve, but only from one value to the next.

use std::collections::BTreeMap;

use super::{Component, Id, Program, System};

/// How far the Consul servers of a cluster are on their way to TLS between each other, or back.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TlsStage {
    /// They accept TLS and plain text.
    Accept,
    /// They also send only TLS.
    Send,
}

impl TlsStage {
    /// Each with its word in a topology, in their order.
    pub const WORDS: [(&'static str, Self); 2] = [("accept", Self::Accept), ("send", Self::Send)];

    /// Its word in a topology.
    #[must_use]
    pub const fn word(self) -> &'static str {
        Self::WORDS[self as usize].0
    }
}

/// The values that a change from `old` to `new` skips, in their order. `stages` follow the empty value.
/// `None`: one of the two is no stage.
#[must_use]
pub fn skipped<'a>(stages: &'a str, [old, new]: [&str; 2]) -> Option<Vec<&'a str>> {
    let all: Vec<&str> = std::iter::once("").chain(stages.split_whitespace()).collect();
    let (from, to) = (all.iter().position(|of| *of == old)?, all.iter().position(|of| *of == new)?);
    let mut between = all.get(from.min(to) + 1..from.max(to)).unwrap_or_default().to_vec();
    if from > to {
        between.reverse();
    }
    Some(between)
}

impl System {
    /// The `stages=` of each variable of a component, and its value. For Consul, that of its TLS.
    fn staged(&self, id: Id<Component>) -> (BTreeMap<&str, &str>, BTreeMap<&str, &str>) {
        if self.components[id].program == Program::Consul {
            let last = if self.member_tls.contains_key(&id) { "require" } else { "" };
            let value = self.tls_stages.get(&id).map_or(last, |stage| stage.value.word());
            return ([("", "accept send require")].into(), [("", value)].into());
        }
        let claim = self.applications.values().filter(|claim| claim.application == id);
        let stages = claim.clone().flat_map(|of| &of.own.stages).map(|(name, of)| (name.as_str(), of.value.as_str()));
        let values = claim.flat_map(|of| &of.env).filter_map(|(name, of)| Some((&*name.value, of.known()?.as_str())));
        (stages.collect(), values.collect())
    }

    /// The stages that the members of a component need, to get from what they have in `old` to this without a stop.
    #[must_use]
    pub fn stages_from<'a>(&'a self, old: &'a Self, id: Id<Component>) -> Vec<&'a str> {
        let component = &self.components[id];
        let is_same = |of: &Component| of.name.value == component.name.value && of.program == component.program;
        let Some((was, _)) = old.components.iter().find(|(_, of)| is_same(of)) else { return Vec::new() };
        let [(mut stages, before), (present, after)] = [old.staged(was), self.staged(id)];
        stages.extend(present);
        let values = |name| [&before, &after].map(|of| of.get(name).copied().unwrap_or_default());
        let ways = stages.into_iter().filter_map(|(name, stages)| skipped(stages, values(name)));
        ways.max_by_key(Vec::len).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::skipped;

    #[test]
    fn a_change_skips_the_values_between_its_two() {
        let way = |old, new| skipped("a b  c", [old, new]).map(|all| all.join(" "));
        assert_eq!(way("", "c").unwrap(), "a b");
        assert_eq!(way("c", "").unwrap(), "b a");
        assert_eq!(way("a", "c").unwrap(), "b");
        for (old, new) in [("", "a"), ("c", "b"), ("b", "b")] {
            assert_eq!(way(old, new).unwrap(), "");
        }
        assert_eq!(way("a", "other"), None);
    }
}
