//! Which policy applies to a queue: of those in its virtual host that match its name, the one with the highest
//! priority (rabbitmq.com/docs/policies).

use fancy_regex::{BytesMode, Regex, RegexBuilder};
use rustc_hash::FxHashMap;

use crate::derive::Names;
use crate::releases::Kinds;
use crate::system::{Component, Id, PolicyClaim, System};

/// The most patterns of one virtual host that each name is matched against.
const MOST_PATTERNS: usize = 100;

/// The policies for the queues of one type in one virtual host.
#[derive(Default)]
pub(super) struct Policies<'a> {
    exact: FxHashMap<String, &'a PolicyClaim>,
    prefixes: FxHashMap<String, &'a PolicyClaim>,
    patterns: Vec<(Regex, &'a PolicyClaim)>,
    /// The highest one whose pattern hacc cannot read. It is taken to match every name if it adds mirrors, else none.
    pub unread: Option<&'a PolicyClaim>,
}

/// The pattern of a policy, with limits on its memory in bytes and on the steps of one match.
fn compile(pattern: &str) -> Option<Regex> {
    // A blank for RabbitMQ's PCRE, and a hexadecimal digit for this engine.
    if pattern.contains(r"\h") || pattern.contains(r"\H") {
        return None;
    }
    let mode = if pattern.is_ascii() { BytesMode::Ascii } else { BytesMode::UnicodeBytes };
    RegexBuilder::new(pattern).bytes_mode(mode).delegate_size_limit(1 << 20).backtrack_limit(100_000).build().ok()
}

/// Of two policies with one priority, RabbitMQ takes either: the one without mirrors counts.
fn rank(claim: &PolicyClaim) -> (i64, bool) {
    (claim.priority.known().copied().unwrap_or_default(), claim.get("ha-mode").is_none())
}

impl<'a> Policies<'a> {
    /// Those of each virtual host that has some, by its cluster, its name and the type of the queues.
    pub fn all(system: &'a System) -> FxHashMap<(Id<Component>, &'a str, Kinds), Self> {
        let mut all: FxHashMap<_, Self> = FxHashMap::default();
        for claim in system.policies.values() {
            for kind in [Kinds::CLASSIC, Kinds::QUORUM, Kinds::STREAMS].into_iter().filter(|kind| claim.applies(*kind))
            {
                all.entry((claim.cluster, system.vhost(claim.vhost), kind)).or_default().add(claim);
            }
        }
        all
    }

    fn add(&mut self, claim: &'a PolicyClaim) {
        let text = claim.pattern.known();
        let best = match text.map(|text| Names::of(text)) {
            Some(Names::Exact(name)) => self.exact.entry(name).or_insert(claim),
            Some(Names::Prefix(prefix)) => self.prefixes.entry(prefix).or_insert(claim),
            // Clients cannot declare names that begin with `amq.`.
            Some(Names::NotAmq) => self.prefixes.entry(String::new()).or_insert(claim),
            Some(Names::Other) | None => {
                match text.filter(|_| self.patterns.len() < MOST_PATTERNS).and_then(|text| compile(text)) {
                    Some(pattern) => return self.patterns.push((pattern, claim)),
                    None => self.unread.get_or_insert(claim),
                }
            }
        };
        if rank(claim) > rank(best) {
            *best = claim;
        }
    }

    /// The policy of the queue with this name.
    pub fn of(&self, name: &str) -> Option<&'a PolicyClaim> {
        let prefixes = name.char_indices().map(|(end, _)| &name[..end]).chain([name]);
        let plain = prefixes.filter_map(|prefix| self.prefixes.get(prefix)).chain(self.exact.get(name));
        // A pattern that takes too many steps gives no mirrors, and can take them away.
        let others = self.patterns.iter().filter(|(pattern, claim)| {
            pattern.is_match(name.as_bytes()).unwrap_or_else(|_| claim.get("ha-mode").is_none())
        });
        let others = others.map(|(_, claim)| claim);
        plain
            .chain(others)
            .chain(self.unread.iter().filter(|claim| claim.get("ha-mode").is_some()))
            .copied()
            .max_by_key(|claim| rank(claim))
    }
}
