//! The part of a topology that a change can concern. The steps for one cluster do not depend on another one.
//!
//! It is found in the [canonical texts](crate::topology::said), word by word: a component depends on every declared name that it has as a
//! word. So new properties and new components need nothing here; a word that only looks like a name costs time. A new node of the top
//! level that is no component needs its [`Kind`].

use petgraph::unionfind::UnionFind;
use rustc_hash::{FxHashMap, FxHashSet};

/// A node of the top level.
#[derive(Clone, Copy)]
struct TopNode<'a> {
    text: &'a str,
    name: &'a str,
    kind: Kind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Component,
    /// A secret, or a network on one host: only needed by what names it.
    Named,
    /// Only rules read it.
    ForRules,
    /// Any component may depend on it without naming it: hosts, the LAN, the name of the topology.
    Everywhere,
}

/// The nodes of a canonical text.
pub(super) struct TopNodes<'a>(Vec<TopNode<'a>>);

impl<'a> TopNodes<'a> {
    pub(super) fn of(said: &'a str) -> Self {
        let is_start = |at: &usize| !matches!(said.as_bytes().get(*at), Some(b' ' | b'}'));
        let ends = memchr::memchr_iter(b'\n', said.as_bytes()).map(|at| at + 1).filter(is_start);
        Self(ends.scan(0, |start, end| Some(TopNode::of(&said[std::mem::replace(start, end)..end]))).collect())
    }

    /// The names of the nodes that the other text does not have as they are here.
    pub(super) fn not_in(&self, other: &Self) -> impl Iterator<Item = &'a str> {
        let same: FxHashSet<&str> = other.0.iter().map(|top| top.text).collect();
        self.0.iter().filter(move |top| top.kind != Kind::ForRules && !same.contains(top.text)).map(|top| top.name)
    }
}

impl<'a> TopNode<'a> {
    fn of(text: &'a str) -> Self {
        let mut words = words(text);
        let kind = match words.next().unwrap_or_default() {
            "secret" => Kind::Named,
            "network" if text.contains(" on=") => Kind::Named,
            "allow" | "expect" => Kind::ForRules,
            "network" | "host" | "topology" | "templates" => Kind::Everywhere,
            _ => Kind::Component,
        };
        Self { text, name: words.next().unwrap_or_default(), kind }
    }
}

/// All that can be a name.
fn words(text: &str) -> impl Iterator<Item = &str> {
    let is_of_name = |byte: &u8| byte.is_ascii_alphanumeric() || *byte == b'-';
    let mut end = 0;
    std::iter::from_fn(move || {
        let start = end + text.as_bytes()[end..].iter().position(is_of_name)?;
        end = start + text.as_bytes()[start..].iter().take_while(|byte| is_of_name(byte)).count();
        Some(&text[start..end])
    })
}

/// The names that a change concerns.
pub(super) struct Scope<'a>(FxHashSet<&'a str>);

impl<'a> Scope<'a> {
    /// What has one of the names in `changed` as a word, the components that are connected to it on either side, and what these need.
    pub(super) fn of(changed: &FxHashSet<&str>, [old, new]: [&TopNodes<'a>; 2]) -> Self {
        let mut seen = FxHashSet::default();
        let is_needed = |top: &&TopNode<'a>| matches!(top.kind, Kind::Component | Kind::Named) && seen.insert(top.text);
        let tops: Vec<&TopNode<'a>> = new.0.iter().chain(&old.0).filter(is_needed).collect();
        // Number 0 stands for all that changed.
        let mut numbers: FxHashMap<&str, usize> = changed.iter().map(|name| (*name, 0)).collect();
        for top in tops.iter().filter(|top| top.kind == Kind::Component) {
            let next = numbers.len() + 1;
            numbers.entry(top.name).or_insert(next);
        }
        let mut groups = UnionFind::new(numbers.len() + 1);
        for top in tops.iter().filter(|top| top.kind == Kind::Component) {
            for number in words(top.text).filter_map(|word| numbers.get(word)) {
                groups.union(numbers[top.name], *number);
            }
        }
        let mut names = FxHashSet::default();
        for top in tops {
            match top.kind {
                Kind::Component if groups.equiv(numbers[top.name], 0) => names.extend(words(top.text)),
                Kind::Named if words(top.text).any(|word| changed.contains(word)) => names.extend([top.name]),
                _ => {}
            }
        }
        Self(names)
    }

    /// Whether it has the component with this name.
    pub(super) fn has(&self, name: &str) -> bool {
        self.0.contains(name)
    }

    /// Whether it has the node with this number.
    pub(super) fn keeps(&self, tops: &TopNodes<'_>, number: usize) -> bool {
        let top = tops.0.get(number);
        top.is_some_and(|top| top.kind == Kind::Everywhere || top.kind != Kind::ForRules && self.has(top.name))
    }

    /// The text with only its nodes, each on the lines that it had.
    pub(super) fn text(&self, tops: &TopNodes<'_>) -> String {
        let mut text = String::new();
        for (number, top) in tops.0.iter().enumerate() {
            if self.keeps(tops, number) {
                text.push_str(top.text);
            } else {
                text.extend(memchr::memchr_iter(b'\n', top.text.as_bytes()).map(|_| '\n'));
            }
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SAID: &str = "topology t\nhost vm address=\"10.0.0.1\"\nnetwork lan\nnetwork a on=vm\nnetwork b on=vm\nsecret ca\nsecret cb\n\
        allow x\nrabbitmq ma cookie=ca {\n    attach a\n}\nrabbitmq mb cookie=cb {\n    attach b\n}\n\
        haproxy la {\n    listen q to=\"ma/amqp\"\n}\nnginx ea {\n    stream q to=\"la/q\"\n}\n";

    /// The names of the nodes in the scope of a change.
    fn kept(new: &str, touched: &[&str]) -> String {
        let (old, new) = (TopNodes::of(SAID), TopNodes::of(new));
        let changed = old.not_in(&new).chain(new.not_in(&old)).chain(touched.iter().copied()).collect();
        let text = Scope::of(&changed, [&old, &new]).text(&old);
        assert!(text.lines().zip(SAID.lines()).all(|(kept, line)| kept.is_empty() || kept == line));
        let names = TopNodes::of(&text).0.into_iter().map(|top| top.name).filter(|name| !name.is_empty());
        names.collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_change_concerns_what_is_connected_on_either_side() {
        assert_eq!(kept(SAID, &[]), "t vm lan");
        assert_eq!(kept(&SAID.replace("allow x", "allow ma"), &[]), "t vm lan");
        assert_eq!(kept(SAID, &["mb"]), "t vm lan b cb mb");
        assert_eq!(kept(SAID, &["la"]), "t vm lan a ca ma la ea");
        assert_eq!(kept(&SAID.replace("secret cb", "secret cb generate=9"), &[]), "t vm lan b cb mb");
        assert_eq!(kept(&SAID.replace("ma/amqp", "mb/amqp"), &[]), "t vm lan a b ca cb ma mb la ea");
        assert_eq!(kept(SAID, &["vm"]), "t vm lan a b");
    }
}
