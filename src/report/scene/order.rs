use std::collections::BTreeSet;

/// A place for each of `count` rows, such that links lead downwards and the rows of a chain are neighbours. Of a
/// circle, the first row in the list comes first.
pub(super) fn places(count: usize, links: impl Iterator<Item = (usize, usize)>) -> Vec<usize> {
    let mut next = vec![Vec::new(); count];
    let mut waits = vec![0_usize; count];
    for (from, to) in links {
        next[from].push(to);
        waits[to] += 1;
    }
    let mut ready: Vec<usize> = (0..count).rev().filter(|row| waits[*row] == 0).collect();
    let mut rest: BTreeSet<usize> = (0..count).collect();
    let mut places = vec![0; count];
    while let Some(row) = ready.pop().or_else(|| rest.first().copied()) {
        places[row] = count - rest.len();
        rest.remove(&row);
        for to in next[row].iter().rev() {
            waits[*to] -= 1;
            if waits[*to] == 0 && rest.contains(to) {
                ready.push(*to);
            }
        }
    }
    places
}
