//! The part of a topology that a change can concern. The steps for one cluster do not depend on another one.

use petgraph::unionfind::UnionFind;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::topology::{TopKind, TopNode, words};

/// The names of the nodes that only one of two texts has as they are.
pub(super) fn differing<'a>(old: &[TopNode<'a>], new: &[TopNode<'a>]) -> FxHashSet<&'a str> {
    let is_same = |(old, new): &(&TopNode<'_>, &TopNode<'_>)| old.text == new.text;
    let head = old.iter().zip(new).take_while(is_same).count();
    let tail = old[head..].iter().rev().zip(new[head..].iter().rev()).take_while(is_same).count();
    let [old, new] = [old, new].map(|all| &all[head..all.len() - tail]);
    let mut names = FxHashSet::default();
    for (one, other) in [(old, new), (new, old)] {
        let same: FxHashSet<&str> = other.iter().map(|top| top.text).collect();
        names.extend(
            one.iter().filter(|top| top.kind != TopKind::ForRules && !same.contains(top.text)).map(|top| top.name),
        );
    }
    names
}

/// The names that a change concerns.
pub(super) struct Scope<'a>(FxHashSet<&'a str>);

impl<'a> Scope<'a> {
    /// What has one of the names in `changed` as a word, the components that are connected to it on either side, and what these need.
    pub(super) fn of(changed: &FxHashSet<&str>, [old, new]: [&[TopNode<'a>]; 2]) -> Self {
        // Unchanged old nodes are among the new ones.
        let tops: Vec<&TopNode<'a>> = new.iter().chain(old.iter().filter(|top| changed.contains(top.name))).collect();
        // Number 0 stands for all that changed.
        let mut numbers: FxHashMap<&str, usize> = changed.iter().map(|name| (*name, 0)).collect();
        for top in tops.iter().filter(|top| top.kind == TopKind::Component) {
            let next = numbers.len() + 1;
            numbers.entry(top.name).or_insert(next);
        }
        let mut groups = UnionFind::new(numbers.len() + 1);
        for top in tops.iter().filter(|top| top.kind == TopKind::Component) {
            for number in words(top.text).filter_map(|word| numbers.get(word)) {
                groups.union(numbers[top.name], *number);
            }
        }
        let mut names = FxHashSet::default();
        for top in tops {
            match top.kind {
                TopKind::Component if groups.equiv(numbers[top.name], 0) => names.extend(words(top.text)),
                TopKind::Bridge | TopKind::Secret if words(top.text).any(|word| changed.contains(word)) => {
                    names.insert(top.name);
                }
                _ => {}
            }
        }
        Self(names)
    }

    /// Whether it has the component with this name.
    pub(super) fn has(&self, name: &str) -> bool {
        self.0.contains(name)
    }

    /// Whether it has this node.
    pub(super) fn keeps(&self, top: &TopNode<'_>) -> bool {
        match top.kind {
            TopKind::Everywhere | TopKind::Host => true,
            TopKind::ForRules => false,
            TopKind::Component | TopKind::Bridge | TopKind::Secret => self.has(top.name),
        }
    }

    /// The text with only its nodes, each on the lines that it had.
    pub(super) fn text(&self, tops: &[TopNode<'_>]) -> String {
        let mut text = String::new();
        for top in tops {
            if self.keeps(top) {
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
    use crate::topology::outline;

    const SAID: &str = "topology t\nhost vm address=\"10.0.0.1\"\nnetwork lan\nnetwork a on=vm\nnetwork b on=vm\nsecret ca\nsecret cb\n\
        allow x\nrabbitmq ma cookie=ca {\n    attach a\n}\nrabbitmq mb cookie=cb {\n    attach b\n}\n\
        haproxy la {\n    listen q to=\"ma/amqp\"\n}\nnginx ea {\n    stream q to=\"la/q\"\n}\n";

    /// The names of the nodes in the scope of a change.
    fn kept(new: &str, touched: &[&str]) -> String {
        let (old, new) = (outline(SAID), outline(new));
        let changed = differing(&old, &new).into_iter().chain(touched.iter().copied()).collect();
        let text = Scope::of(&changed, [&old, &new]).text(&old);
        assert!(text.lines().zip(SAID.lines()).all(|(kept, line)| kept.is_empty() || kept == line));
        let names = outline(&text).into_iter().map(|top| top.name).filter(|name| !name.is_empty());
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
