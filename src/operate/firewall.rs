//! Looks at the firewalls of the hosts, for the planner's [steps](RulesChange::steps), their consent, and `hacc status`.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};

use ipnet::IpNet;

use super::build::Build;
use super::planner::{Loaded, Rules, RulesChange, Task, remove_rules};
use super::situation::Situation;
use super::state::{LIMIT, Outdated};
use super::{Cluster, Console, Failure, Options, preview};
use crate::check::Checked;
use crate::commands::{ROOT_SHELL, host_script};
use crate::derive::firewall::{Firewall, Source, Traffic, covers};
use crate::diagnostic::Diagnostic;
use crate::remote::Machine;
use crate::system::{FirewallOwner, Host, Id, System};

/// What the rules of a run do to clients.
#[derive(Debug, Default)]
pub struct Closing {
    /// The hosts whose running members get rules for the first time, or lose a client that the present rules admit.
    hosts: Vec<String>,
    /// The open connections that the rules cut, in words.
    cut: Vec<String>,
}

impl Closing {
    pub fn preview(&self, console: &dyn Console) {
        preview::section(console, "OPEN CONNECTIONS that the rules cut; `admit` keeps them", self.cut.clone(), 40);
    }

    /// Refuses to close the ports of running members without consent: clients outside of the topology may use them.
    pub fn require_consent(&self, options: &Options) -> Result<(), Failure> {
        if self.hosts.is_empty() || options.close_ports {
            return Ok(());
        }
        let message = format!("this closes the ports of the running members on {}", self.hosts.join(", "));
        let refusal = Diagnostic::new("closes-ports", message)
            .note("nothing was changed. Only the sources in firewall.txt of each host can connect afterwards. The plan lacks idle clients, and those of published ports")
            .help("let your other clients in with `admit`, then pass --close-ports. If another firewall protects a host, write firewall=\"external\" at it");
        Err(Failure::Stopped(vec![refusal]))
    }
}

/// What a host has.
#[derive(Debug, Default)]
pub(super) struct Observed {
    pub rules: Loaded,
    /// The digests of its guard and of its notice for absent hosts.
    pub guard: Option<String>,
    pub notice: Option<String>,
    /// The digest of its unit for backups and messages.
    pub jobs: Option<String>,
    /// What has failed in that unit.
    pub noted: Vec<String>,
    /// The two ends of each open connection, its own first.
    connections: Vec<[SocketAddr; 2]>,
}

impl Observed {
    pub fn of(machine: &Machine, topology: &str) -> Result<Self, String> {
        Self::by(machine, topology, "observe_rules")
    }

    /// What a function of the scripts for hosts prints.
    pub fn by(machine: &Machine, topology: &str, function: &str) -> Result<Self, String> {
        let reply = machine.run(&(host_script(topology, function, "") + ROOT_SHELL), LIMIT).map_err(|why| why.0)?;
        let cause = reply.stderr.lines().last().unwrap_or("it did not answer").to_owned();
        if reply.code == 0 { Ok(Self::parse(&reply.stdout)) } else { Err(cause) }
    }

    fn parse(output: &str) -> Self {
        // `ss` writes the interface after a `%`, and IPv4 at a socket of IPv6 as `[::ffff:…]`.
        let socket = |text: &str| {
            let (host, port) = text.rsplit_once(':')?;
            let ip: IpAddr = host.split('%').next()?.trim_matches(['[', ']']).parse().ok()?;
            Some(SocketAddr::new(ip.to_canonical(), port.parse().ok()?))
        };
        let mut observed = Self::default();
        for line in output.lines() {
            match line.split(' ').collect::<Vec<_>>()[..] {
                ["rules", digest, "intact"] => observed.rules = Loaded::Intact(digest.to_owned()),
                ["rules", ..] => observed.rules = Loaded::Changed,
                ["guard", digest] => observed.guard = Some(digest.to_owned()),
                ["notice", digest] => observed.notice = Some(digest.to_owned()),
                ["jobs", digest] => observed.jobs = Some(digest.to_owned()),
                ["noted", ref words @ ..] => observed.noted.push(words.join(" ")),
                ["own"] => observed.rules = Loaded::ByUser,
                ["connection", own, peer] => {
                    observed.connections.extend(socket(own).zip(socket(peer)).map(<[_; 2]>::from));
                }
                _ => {}
            }
        }
        observed
    }
}

/// The ports of a topology.
struct Ports<'s> {
    system: &'s System,
    firewall: Firewall,
    /// The hosts that have something to close, by name.
    closing: BTreeMap<&'s str, Id<Host>>,
}

impl<'s> Ports<'s> {
    fn of(Checked { system, derived, .. }: &'s Checked) -> Self {
        let firewall = Firewall::of(system, derived);
        let closing = system.hosts.iter().filter(|(id, _)| firewall.closes(*id));
        let closing = closing.map(|(id, host)| (host.name.value.as_str(), id)).collect();
        Self { system, firewall, closing }
    }

    /// Who closes the ports of a host, if it has some.
    fn owner(&self, host: &str) -> Option<FirewallOwner> {
        Some(self.system.hosts[*self.closing.get(host)?].firewall)
    }

    /// Whether hacc may have loaded the rules of a host.
    fn protects(&self, host: &str) -> bool {
        self.owner(host).is_some_and(|owner| owner != FirewallOwner::External)
    }

    /// The open connections that the rules of a host drop, other than those of `members`: in words, by port and client.
    fn cut(&self, name: &str, observed: &Observed, members: &BTreeSet<IpNet>) -> BTreeMap<(i64, IpAddr), String> {
        let (Self { system, firewall, .. }, mut counts) = (self, BTreeMap::new());
        let Some(&host) = self.closing.get(name) else { return BTreeMap::new() };
        let ports = firewall.ports(host).iter().filter(|port| port.traffic != Traffic::Vrrp);
        for port in ports.filter(|port| !port.sources.contains(&Source::Anyone)) {
            let admitted = firewall.admitted(host, port);
            for [own, peer] in observed.connections.iter().filter(|[own, _]| i64::from(own.port()) == port.number) {
                let (is_there, from) =
                    (port.addresses.is_empty() || port.addresses.contains(&own.ip()), IpNet::from(peer.ip()));
                let is_local = peer.ip().is_loopback() || peer.ip() == own.ip();
                if is_there && !is_local && !covers(&admitted, &from) && !members.iter().any(|of| of.contains(&from)) {
                    let target = &system.components[system.units[port.unit].component].name.value;
                    *counts.entry((target, &port.name, port.number, peer.ip())).or_insert(0) += 1;
                }
            }
        }
        let line = |((target, port, number, peer), count): (_, u32)| {
            ((number, peer), format!("{name}: {count} from {peer} to {target}/{port}, port {number}"))
        };
        counts.into_iter().map(line).collect()
    }
}

impl Cluster<'_> {
    /// The text of firewall.nft of a host.
    fn rules_text<'a>(&'a self, build: &Build, host: &str) -> Option<&'a str> {
        str::from_utf8(self.reader.objects.get(build.files.get(host, "firewall.nft")?)?).ok()
    }

    fn rules(&self, build: &Build) -> Rules<'_> {
        let texts = self.hosts.keys().filter_map(|host| Some((host.as_str(), self.rules_text(build, host)?)));
        Rules::of(&build.side.checked, texts.collect())
    }

    /// What a function of `firewall.sh` prints on some hosts.
    fn observe_rules(&self, function: &str, is_meant: impl Fn(&str) -> bool) -> Vec<(&str, Result<Observed, String>)> {
        let (asked, name): (BTreeSet<&String>, _) =
            (self.hosts.keys().filter(|host| is_meant(host)).collect(), self.name());
        let replies =
            self.fleet.each(|machine| asked.contains(&machine.name).then(|| Observed::by(machine, name, function)));
        replies.into_iter().filter_map(|(machine, reply)| Some((machine.name.as_str(), reply?))).collect()
    }

    /// The steps for the rules of a run, with or without steps that change members.
    pub(super) fn plan_firewall(
        &self,
        situation: &Situation,
        has_steps: bool,
        outdated: &BTreeMap<String, Outdated>,
    ) -> Result<(Vec<Task>, Closing), Failure> {
        let [old, new] = [&situation.old, &situation.new].map(|side| Ports::of(&side.checked));
        let in_use: Vec<&Build> = self.journal.distinct_in_use().iter().map(|number| &self.builds[number]).collect();
        let unfinished: Vec<Ports<'_>> = in_use.iter().skip(1).map(|build| Ports::of(&build.side.checked)).collect();
        let (mut hosts, mut errors) = (BTreeMap::new(), Vec::new());
        let is_meant = |host: &str| [&old, &new].into_iter().chain(&unfinished).any(|ports| ports.protects(host));
        for (host, observed) in self.observe_rules("observe_rules", is_meant) {
            match observed {
                Ok(observed) => drop(hosts.insert(host, observed)),
                Err(why) if new.owner(host) == Some(FirewallOwner::Hacc) => {
                    errors.push(without_rules(&new.system.hosts[new.closing[host]], &why));
                }
                Err(_) => {}
            }
        }
        if !errors.is_empty() {
            return Err(errors.into());
        }
        let mut target = self.rules(&self.target);
        target.texts.retain(|host, _| match new.owner(host) {
            Some(FirewallOwner::Earlier) => hosts.get(host).is_some_and(|observed| observed.rules.is_from_hacc()),
            owner => owner == Some(FirewallOwner::Hacc),
        });
        let in_use: Vec<Rules<'_>> = in_use.iter().map(|build| self.rules(build)).collect();
        let change = RulesChange::new(self.name(), &in_use, &target, has_steps);
        let (mut tasks, mut closing) = (Vec::new(), Closing::default());
        for (host, observed) in &hosts {
            let steps = change.steps(host, &observed.rules);
            if !steps.is_empty() && target.texts.contains_key(host) {
                let [was_cut, cut] = [&old, &new].map(|ports| ports.cut(host, observed, &change.members));
                let is_running = self.journal.installed().is_some() && !situation.wiped.contains(*host);
                let is_first = old.closing.contains_key(host) && !observed.rules.is_from_hacc();
                if is_running && (is_first || cut.keys().any(|client| !was_cut.contains_key(client))) {
                    closing.hosts.push((*host).to_owned());
                }
                closing.cut.extend(cut.into_values());
            }
            tasks.extend(steps);
        }
        hosts.retain(|host, _| target.texts.contains_key(host));
        // Hosts without a port between them may not even reach each other.
        self.plan_guards(hosts, !new.closing.is_empty(), outdated, &mut tasks);
        tasks.extend(self.plan_jobs()?);
        Ok((tasks, closing))
    }

    /// The removal of all rules that hacc has loaded.
    pub(super) fn firewall_removals(&self) -> Vec<Task> {
        let all: Vec<_> = self.builds.values().chain([&self.target]).map(|of| Ports::of(&of.side.checked)).collect();
        let observed =
            self.observe_rules("observe_loaded", |host| all.iter().any(|ports| ports.protects(host))).into_iter();
        let loaded = observed.filter(|(_, observed)| observed.as_ref().is_ok_and(|of| of.rules.is_from_hacc()));
        let guarded = self.journal.guarded.iter().filter(|host| self.hosts.contains_key(*host));
        loaded
            .map(|(host, _)| remove_rules(host))
            .chain(guarded.map(|host| super::guard::remove(host)))
            .chain(self.job_removals())
            .collect()
    }

    /// For each host that lacks the rules of the installed generation, what is wrong. That has the present names of its hosts.
    pub(super) fn firewall_drift(&self, installed: &Checked) -> Vec<(String, String)> {
        let (ports, is_changing) = (Ports::of(installed), !self.journal.runs.is_empty());
        let wrong = |(host, observed): (&str, Result<Observed, String>)| {
            let what = match observed.map(|observed| observed.rules) {
                Err(why) => format!("the rules of the firewall were not checked: {why}"),
                Ok(Loaded::Nothing | Loaded::ByUser) => "the rules of the firewall are missing".to_owned(),
                Ok(Loaded::Intact(_)) if is_changing => return None,
                Ok(rules) if rules == Loaded::of(self.rules_text(self.base(), host)?) => return None,
                Ok(_) => "the rules of the firewall were changed, removed or disabled".to_owned(),
            };
            Some((host.to_owned(), what))
        };
        let is_meant =
            |host: &str| ports.owner(host) == Some(FirewallOwner::Hacc) && self.journal.installed().is_some();
        self.observe_rules("observe_loaded", is_meant).into_iter().filter_map(wrong).collect()
    }
}

/// The hosts whose rules `hacc apply` loads.
pub(super) fn with_rules_of_hacc(checked: &Checked) -> BTreeSet<String> {
    let ports = Ports::of(checked);
    let hosts = ports.closing.keys().filter(|host| ports.owner(host) == Some(FirewallOwner::Hacc));
    hosts.map(|host| (*host).to_owned()).collect()
}

fn without_rules(host: &Host, why: &str) -> Diagnostic {
    Diagnostic::new(
        "host-without-firewall",
        format!("hacc cannot load the rules of the firewall on {}", host.name.value),
    )
    .label(host.name.span, why.to_owned())
    .note("every machine that reaches this host could use the ports between the members; nothing was changed")
    .help(
        "hacc needs systemd, nftables, and root or `sudo` without a password. If another firewall closes the ports in \
             firewall.txt, write firewall=\"external\" at the host",
    )
}

#[cfg(test)]
mod tests {
    #[test]
    fn connections_are_read_in_each_form_of_ss() {
        let observed = super::Observed::parse(
            "connection [::ffff:10.0.0.1]:80 [::ffff:10.0.0.9]:5\nconnection 10.0.0.1%eth0:80 10.0.0.8:6\nconnection x y\n",
        );
        let peers: Vec<String> = observed.connections.iter().map(|[_, peer]| peer.to_string()).collect();
        assert_eq!(peers, ["10.0.0.9:5", "10.0.0.8:6"]);
    }
}
