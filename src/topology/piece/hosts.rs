//! The order of the hosts of a piece names its servers. The lock keeps it, so that an edit of the list renames none.

use std::collections::{BTreeMap, BTreeSet};

use crate::diagnostic::Diagnostic;
use crate::schema::Parameter;
use crate::syntax::Node;
use crate::system::Lock;

/// The hosts of each list as they are written, each with its number, by `USE/PARAMETER`.
type Lists = BTreeMap<String, Vec<(String, usize)>>;

/// The orders of the lock, and those of the topology.
#[derive(Default)]
pub(in crate::topology) struct HostOrders {
    pub before: Lists,
    pub now: Lists,
}

impl HostOrders {
    /// For each position in a list of a `use`, the written one of its value.
    pub(super) fn arrange(&mut self, node: Node<'_>, parameter: &Parameter<'_>) -> Result<Vec<usize>, Box<Diagnostic>> {
        let values = parameter.written(node);
        let hosts: Vec<&str> = values.iter().filter_map(|value| value.as_str()).collect();
        if hosts.len() < 2 || BTreeSet::from_iter(&hosts).len() != values.len() {
            return Ok((0..values.len()).collect());
        }
        let name = node.prop("name").and_then(|name| name.value().as_str()).unwrap_or_default();
        let key = format!("{name}/{}", parameter.name);
        let before = self.before.get(&key).map_or_default(Vec::as_slice);
        let numbered: Vec<(String, usize)> =
            hosts.iter().map(|host| (*host).to_owned()).zip(numbers(before, &hosts)).collect();
        let renamed =
            numbered.iter().position(|(host, number)| before.iter().any(|of| of.0 == *host && of.1 != *number));
        if let Some(n) = renamed {
            let message = format!("the server of `{name}` on `{}` would get another name, and start empty", hosts[n]);
            let refusal = Diagnostic::new("server-renamed", message)
                .label(values[n].span(), format!("has a number above {}", hosts.len()))
                .note(format!("the lock file has the numbers of the servers: {}", Lock::hosts_text(before)))
                .help(format!(
                    "remove the hosts with the highest numbers instead. If the server may copy its data again, write this \
                     there: hosts \"{key}\" \"{}\"",
                    Lock::hosts_text(&numbered)
                ));
            return Err(Box::new(refusal));
        }
        let mut order: Vec<usize> = (0..hosts.len()).collect();
        order.sort_by_key(|n| numbered[*n].1);
        self.now.insert(key, numbered);
        Ok(order)
    }
}

/// The number of each host, from 1. It keeps its own, or takes that of the host that it is written over, or else a free one.
fn numbers(before: &[(String, usize)], written: &[&str]) -> Vec<usize> {
    let known: BTreeMap<&str, usize> = before.iter().map(|(host, number)| (host.as_str(), *number)).collect();
    let mut free: BTreeSet<usize> = (1..=written.len()).collect();
    let mut numbers: Vec<_> = written.iter().map(|host| known.get(host).and_then(|number| free.take(number))).collect();
    for (number, (_, replaced)) in numbers.iter_mut().zip(before) {
        *number = number.or_else(|| free.take(replaced));
    }
    numbers.into_iter().filter_map(|number| number.or_else(|| free.pop_first())).collect()
}

#[cfg(test)]
mod tests {
    #[test]
    fn hosts_that_stay_keep_their_numbers() {
        let numbers = |before: &[(&str, usize)], written: &str| {
            let before: Vec<_> = before.iter().map(|(host, number)| ((*host).to_owned(), *number)).collect();
            super::numbers(&before, &written.split(' ').collect::<Vec<_>>())
        };
        let five = [("a", 1), ("b", 2), ("c", 3), ("d", 4), ("e", 5)];
        assert_eq!(numbers(&[], "c a b"), [1, 2, 3]);
        assert_eq!(numbers(&five[..3], "b c d"), [2, 3, 1]);
        assert_eq!(numbers(&five[..3], "c a b"), [3, 1, 2]);
        assert_eq!(numbers(&five[..3], "e d a c b"), [4, 5, 1, 3, 2]);
        assert_eq!(numbers(&five, "b c d"), [2, 3, 1]);
        assert_eq!(numbers(&[("b", 2), ("c", 3), ("d", 1)], "new-b new-c new-d"), [2, 3, 1]);
    }
}
