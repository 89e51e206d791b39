//! Settings that members can change while the others serve, but only from one value to the next.

use std::collections::BTreeMap;

use super::{Component, Id, Program, System};

/// How far the Consul servers of a cluster are on their way to TLS between each other, to a gossip key, or to both.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConsulStage {
    /// Whether they send encrypted already. In both stages, they accept that and plain text.
    pub sends: bool,
    /// Whether it is a stage of TLS.
    pub tls: bool,
    /// Whether it is a stage of the gossip key.
    pub gossip: bool,
}

impl ConsulStage {
    /// Each with its word in a topology.
    pub const WORDS: [(&'static str, Self); 6] = [
        ("accept", Self { sends: false, tls: true, gossip: false }),
        ("send", Self { sends: true, tls: true, gossip: false }),
        ("accept-gossip", Self { sends: false, tls: false, gossip: true }),
        ("send-gossip", Self { sends: true, tls: false, gossip: true }),
        ("accept-both", Self { sends: false, tls: true, gossip: true }),
        ("send-both", Self { sends: true, tls: true, gossip: true }),
    ];

    /// Its word in a topology.
    #[must_use]
    pub fn word(self) -> &'static str {
        Self::WORDS.iter().find(|(_, stage)| *stage == self).map_or("", |(word, _)| *word)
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
    /// The `stages=` of each variable of a service, and the values of its variables.
    fn staged(&self, id: Id<Component>) -> (BTreeMap<&str, &str>, BTreeMap<&str, &str>) {
        let claim = self.applications.values().filter(|claim| claim.application == id);
        let stages = claim.clone().flat_map(|of| &of.own.stages).map(|(name, of)| (name.as_str(), of.value.as_str()));
        let values = claim.flat_map(|of| &of.env).filter_map(|(name, of)| Some((&*name.value, of.known()?.as_str())));
        (stages.collect(), values.collect())
    }

    /// How far the TLS and the gossip key of Consul servers are.
    fn encryption(&self, id: Id<Component>) -> [&'static str; 2] {
        let stage = self.consul_stages.get(&id).map(|stage| stage.value);
        let has_key = self.consuls.values().any(|claim| claim.cluster == id && claim.gossip.secret().is_some());
        let level = |is_on: bool, stage: Option<ConsulStage>| match stage {
            _ if !is_on => "",
            Some(ConsulStage { sends: false, .. }) => "accept",
            Some(_) => "send",
            None => "require",
        };
        [
            level(self.member_tls.contains_key(&id), stage.filter(|of| of.tls)),
            level(has_key, stage.filter(|of| of.gossip)),
        ]
    }

    /// The stages that Consul servers skip since `old`, for TLS and for the gossip key.
    #[must_use]
    pub fn skipped_by_consul(&self, old: &Self, [was, id]: [Id<Component>; 2]) -> [Vec<&'static str>; 2] {
        let [before, after] = [old.encryption(was), self.encryption(id)];
        [0, 1].map(|n| skipped("accept send require", [before[n], after[n]]).unwrap_or_default())
    }

    /// The stages that the members of a component need, to get from what they have in `old` to this without a stop.
    #[must_use]
    pub fn stages_from<'a>(&'a self, old: &'a Self, id: Id<Component>) -> Vec<&'a str> {
        let component = &self.components[id];
        let is_same = |of: &Component| of.name.value == component.name.value && of.program == component.program;
        let Some((was, _)) = old.components.iter().find(|(_, of)| is_same(of)) else { return Vec::new() };
        if component.program == Program::Consul {
            let [of_tls, of_key] = self.skipped_by_consul(old, [was, id]);
            let (tls, gossip) = (!of_tls.is_empty(), !of_key.is_empty());
            // A stage needs the key, and has one direction.
            if gossip && (self.encryption(id)[1].is_empty() || tls && of_tls != of_key) {
                return Vec::new();
            }
            let way = if tls { of_tls } else { of_key };
            return way.iter().map(|level| ConsulStage { sends: *level == "send", tls, gossip }.word()).collect();
        }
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
