//! A lost host that returns stops its outdated members. Each host runs a guard, which asks the others; they post a notice.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use super::Cluster;
use super::firewall::Observed;
use super::planner::{Around, Task};
use super::state::Outdated;
use crate::commands::{GUARD, HostAction};
use crate::digest::{self, hex};

/// The most hosts that a guard asks.
const PEERS: usize = 5;

/// Where the hosts of a topology post the notice. Only root can open these ports, and IANA has assigned none of them.
fn port(topology: &str) -> u16 {
    914 + u16::from(digest::of([topology])[0] % 39)
}

fn digest(parts: [&str; 2]) -> String {
    hex(&digest::of(parts)[..8])
}

impl Cluster<'_> {
    /// Adds the guard and the notice of each of these hosts to the steps for their rules.
    pub(super) fn plan_guards(
        &self,
        hosts: &BTreeMap<&str, Observed>,
        outdated: &BTreeMap<String, Outdated>,
        tasks: &mut Vec<Task>,
    ) {
        let (topology, port) = (self.name(), port(self.name()));
        let used = super::build::used_hosts(self.target.system()).into_iter();
        let addresses = Vec::from_iter(used.filter_map(|of| Some((of.name.value.as_str(), *of.address.known()?))));
        let mut text = String::new();
        for (host, Outdated { up_to, words }) in outdated {
            let _ = writeln!(text, "{topology} {host} {up_to} {}", Vec::from_iter(words.iter().cloned()).join(" "));
        }
        let listed = |is_meant: &dyn Fn(&str) -> bool, most| {
            let meant = addresses.iter().filter(|(name, _)| is_meant(name)).take(most);
            Vec::from_iter(meant.map(|(_, address)| address.to_string())).join(" ")
        };
        for (host, own) in addresses.iter().filter(|_| addresses.len() > 1) {
            let Some((observed, state)) = hosts.get(host).zip(self.hosts.get(*host)) else { continue };
            let journal = format!("{}/hacc/{topology}/.state/journal.json", state.home);
            let journal = format!("{journal:?}").replace('%', "%%").replace('$', "$$");
            let arguments = format!("{topology} {host} {journal} {port} {}", listed(&|other| other != *host, PEERS));
            let guard = digest([GUARD, &arguments]);
            if observed.guard.as_ref() != Some(&guard) {
                let action = HostAction::InstallGuard { digest: &guard, arguments: &arguments };
                let what = "install the guard, which stops members that have missed a change";
                let task = Task::on_host("install-guard", host, Around::Before, what, &[action]);
                // It is a part of loading the rules, unless only the guard differs.
                match tasks.iter_mut().find(|of| of.host == *host && of.around == task.around) {
                    Some(rules) => rules.commands.extend(task.commands),
                    None => tasks.push(task),
                }
            }
            let absent = Vec::from_iter(outdated.keys().cloned()).join(", ");
            let addresses = format!("{own}:{port} {}", listed(&|other| outdated.contains_key(other), usize::MAX));
            let notice = digest([&addresses, &text]);
            if outdated.is_empty() {
                let what = "remove the notice for absent hosts";
                let task = || Task::on_host("remove-notice", host, Around::Before, what, &[HostAction::RemoveNotice]);
                tasks.extend(observed.notice.is_some().then(task));
            } else if observed.notice.as_ref() != Some(&notice) {
                let action = HostAction::PostNotice { digest: &notice, addresses: &addresses, text: &text };
                let what = format!("post a notice, so that {absent} stops its outdated members when it returns");
                tasks.push(Task::on_host("post-notice", host, Around::Before, &what, &[action]));
            }
        }
    }

    /// Whether a lost host has a guard, and another host can post the notice for it.
    pub(super) fn is_guarded(&self, host: &str) -> bool {
        let earliest = self.journal.behind.get(host).and_then(BTreeSet::first);
        let build = earliest.and_then(|number| self.builds.get(number)).unwrap_or_else(|| self.base());
        let with_rules = super::firewall::with_rules_of_hacc(&build.side.checked);
        with_rules.contains(host) && self.hosts.keys().any(|other| with_rules.contains(other))
    }
}
