//! What a run does with the rules of one host: a pure function of what is there, and what is wanted.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::net::SocketAddr;

use ipnet::IpNet;
use sha2::{Digest as _, Sha256};

use crate::digest::hex;
use crate::emit::{JOINING, networks_text};

/// What a host has.
#[derive(Debug, Default)]
pub struct Observed {
    /// Of the rules that hacc has put there: the digest of their text, and whether they are loaded, unchanged and enabled.
    pub rules: Option<(String, bool)>,
    /// The two ends of each open connection, its own first.
    pub connections: Vec<[SocketAddr; 2]>,
}

impl Observed {
    pub fn parse(output: &str) -> Self {
        // `ss` writes the interface after a `%`, and IPv4 at a socket of IPv6 as `[::ffff:…]`.
        let socket = |text: &str| {
            let (host, port) = text.rsplit_once(':')?;
            let ip: std::net::IpAddr = host.split('%').next()?.trim_matches(['[', ']']).parse().ok()?;
            Some(SocketAddr::new(ip.to_canonical(), port.parse().ok()?))
        };
        let mut observed = Self::default();
        for line in output.lines() {
            match line.split(' ').collect::<Vec<_>>()[..] {
                ["rules", digest, state] => observed.rules = Some((digest.to_owned(), state == "intact")),
                ["connection", own, peer] => {
                    observed.connections.extend(socket(own).zip(socket(peer)).map(<[_; 2]>::from));
                }
                _ => {}
            }
        }
        observed
    }

    /// Whether these rules are in force, and return after a reboot.
    pub fn has(&self, text: &str) -> bool {
        self.rules.as_ref().is_some_and(|(digest, is_intact)| *is_intact && *digest == hex(&Sha256::digest(text)))
    }
}

/// Work on the host itself, as root.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Work {
    /// These rules replace the present ones.
    Load(String),
    /// The rules, their file and their unit go.
    Remove,
}

/// The work before the first step of the members, and after the last.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Decision {
    pub before: Option<Work>,
    pub after: Option<Work>,
}

/// What a host needs.
pub struct Wanted<'a> {
    /// The name of the table.
    pub table: &'a str,
    /// The rules of the target; `None`: the host has none of hacc's there.
    pub rules: Option<&'a str>,
    /// If members of an earlier generation run while the steps do: the rules of that one, or an empty text.
    pub earlier: Option<&'a str>,
    /// The addresses of the members of both.
    pub members: &'a BTreeSet<IpNet>,
}

/// A port is closed before it opens, and until it has closed. Meanwhile, both sets of rules admit all members.
pub fn decide(observed: &Observed, wanted: &Wanted<'_>) -> Decision {
    let Wanted { table, rules, earlier, members } = *wanted;
    let earlier = earlier.filter(|earlier| Some(*earlier) != rules);
    let mut both = String::new();
    let in_force = earlier.filter(|text| observed.rules.is_some() && !text.is_empty());
    for (text, name) in [(in_force, format!("{table}_before")), (rules, table.to_owned())] {
        if let Some(text) = text {
            let _ = writeln!(both, "{}", text.replace(table, &name));
            let _ = writeln!(both, "add element {name} {JOINING} {{ {} }}", networks_text(members, ", "));
        }
    }
    let first = if earlier.is_some() { Some(both.as_str()).filter(|text| !text.is_empty()) } else { rules };
    let load = |text: &str| Work::Load(text.to_owned());
    Decision {
        before: first.filter(|text| !observed.has(text)).map(load),
        after: match rules {
            Some(text) => earlier.map(|_| load(text)),
            None => observed.rules.as_ref().map(|_| Work::Remove),
        },
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLD: &str = "table T { old }\n";
    const NEW: &str = "table T { new }\n";

    fn having(text: &str, is_intact: bool) -> Observed {
        Observed { rules: Some((hex(&Sha256::digest(text)), is_intact)), ..Observed::default() }
    }

    /// In words: which rules each load has, and `+` if it admits all members.
    fn steps(observed: &Observed, rules: Option<&str>, earlier: Option<&str>) -> String {
        let members = ["10.0.0.1/32".parse().unwrap()].into();
        let decision = decide(observed, &Wanted { table: "T", rules, earlier, members: &members });
        let words = |work: &Option<Work>| match work {
            None => "-".to_owned(),
            Some(Work::Remove) => "remove".to_owned(),
            Some(Work::Load(text)) => {
                let parts = [("T_before { old }", "old"), ("T { new }", "new"), ("joining { 10.0.0.1 }", "+")];
                parts.iter().filter(|(part, _)| text.contains(part)).map(|(_, word)| *word).collect()
            }
        };
        format!("{} {}", words(&decision.before), words(&decision.after))
    }

    #[test]
    fn no_port_is_open_at_any_time_and_no_member_is_kept_out() {
        let none = Observed::default();
        assert_eq!(steps(&none, Some(NEW), None), "new -");
        assert_eq!(steps(&none, Some(NEW), Some(NEW)), "new -");
        assert_eq!(steps(&none, Some(NEW), Some(OLD)), "new+ new");
        assert_eq!(steps(&none, None, Some(OLD)), "- -");
        assert_eq!(steps(&having(NEW, true), Some(NEW), None), "- -");
        assert_eq!(steps(&having(NEW, true), Some(NEW), Some(NEW)), "- -");
        assert_eq!(steps(&having(NEW, false), Some(NEW), None), "new -");
        assert_eq!(steps(&having(OLD, true), Some(NEW), None), "new -");
        assert_eq!(steps(&having(OLD, true), Some(NEW), Some(OLD)), "oldnew+ new");
        assert_eq!(steps(&having(OLD, true), None, Some(OLD)), "old+ remove");
        assert_eq!(steps(&having(OLD, true), None, None), "- remove");
    }

    #[test]
    fn connections_are_read_in_each_form_of_ss() {
        let observed = Observed::parse(
            "connection [::ffff:10.0.0.1]:80 [::ffff:10.0.0.9]:5\nconnection 10.0.0.1%eth0:80 10.0.0.8:6\nconnection x y\n",
        );
        let peers: Vec<String> = observed.connections.iter().map(|[_, peer]| peer.to_string()).collect();
        assert_eq!(peers, ["10.0.0.9:5", "10.0.0.8:6"]);
    }
}
