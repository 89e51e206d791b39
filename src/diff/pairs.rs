use std::cmp::Ordering;

use crate::emit::{Artifact, Tree};

/// The files of two trees, path by path: on both sides, or on one.
pub(super) fn pairs<'a>(
    old: &'a Tree,
    new: &'a Tree,
) -> impl Iterator<Item = (Option<&'a Artifact>, Option<&'a Artifact>)> {
    let (mut before, mut after) = (old.iter().peekable(), new.iter().peekable());
    std::iter::from_fn(move || {
        let order = match (before.peek(), after.peek()) {
            (None, None) => return None,
            (Some(_), None) => Ordering::Less,
            (None, Some(_)) => Ordering::Greater,
            (Some(a), Some(b)) => a.path().as_str().cmp(b.path().as_str()),
        };
        Some(match order {
            Ordering::Less => (before.next(), None),
            Ordering::Greater => (None, after.next()),
            Ordering::Equal => (before.next(), after.next()),
        })
    })
}
