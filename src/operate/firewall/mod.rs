//! The rules of firewall.nft on the hosts. They are observed in each run, so no journal has to know them.

mod decide;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use ipnet::IpNet;

use super::build::Build;
use super::execute::Executor;
use super::planner::Stop;
use super::situation::Situation;
use super::{Cluster, Console, Failure, Options, preview};
use crate::check::Checked;
use crate::derive::firewall::{Firewall, Source, Traffic, covers};
use crate::diagnostic::Diagnostic;
use crate::emit::nft_table;
use crate::remote::{Machine, quoted};
use crate::system::{FirewallOwner, Host, Id, System};
use decide::{Decision, Observed, Wanted, Work, decide};

const SCRIPT: &str = include_str!("../../../stdlib/operate/firewall.sh");

/// After this time, a host undoes rules that hacc has not confirmed.
const UNDO_SECONDS: u64 = 90;
const LIMIT: Duration = Duration::from_secs(60);
/// A load may have to install nftables first.
const LOAD_LIMIT: Duration = Duration::from_secs(600);

/// What a run does with the rules of all hosts.
#[derive(Debug, Default)]
pub struct FirewallPlan {
    decisions: BTreeMap<String, Decision>,
    /// The hosts whose running members get rules for the first time.
    unprotected: Vec<String>,
    /// The open connections that the rules cut, in words.
    cut: Vec<String>,
}

impl FirewallPlan {
    pub fn is_idle(&self) -> bool {
        self.decisions.is_empty()
    }

    /// Whether its first work may open a way between members.
    pub fn admits_members(&self) -> bool {
        self.decisions.values().any(|of| of.before.is_some() && of.after.is_some())
    }

    pub fn preview(&self, console: &dyn Console) {
        let mut hosts: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
        for (host, decision) in &self.decisions {
            let work = match (&decision.before, &decision.after) {
                (_, Some(Work::Remove)) => "remove the rules after the last step",
                (_, Some(Work::Load(_))) => {
                    "load the new rules; they admit the old and new members until the last step"
                }
                (_, None) => "load the rules first, and at each boot",
            };
            hosts.entry(work).or_default().push(host);
        }
        let lines = hosts.iter().map(|(work, hosts)| format!("{}: {work}", hosts.join(", ")));
        preview::section(console, "FIREWALL", lines, usize::MAX);
        preview::section(console, "OPEN CONNECTIONS that the rules cut; `admit` keeps them", self.cut.clone(), 40);
    }

    /// Refuses to close the ports of running members without consent: clients outside of the topology may use them.
    pub fn require_consent(&self, options: &Options) -> Result<(), Failure> {
        if self.unprotected.is_empty() || options.close_ports {
            return Ok(());
        }
        let message = format!("this closes the ports of the running members on {}", self.unprotected.join(", "));
        let refusal = Diagnostic::new("closes-ports", message)
            .note("nothing was changed. Only the sources in firewall.txt of each host can connect afterwards. The plan lacks idle clients, and those of published ports")
            .help("let your other clients in with `admit`, then pass --close-ports. If another firewall protects a host, write firewall=\"external\" at it");
        Err(Failure::Stopped(vec![refusal]))
    }

    /// Does the work before the steps of the members.
    pub fn begin(&self, executor: &Executor<'_>) -> Result<(), Stop> {
        self.decisions.iter().try_for_each(|(host, of)| of.before.iter().try_for_each(|work| run(executor, host, work)))
    }

    /// Does that after them.
    pub fn finish(&self, executor: &Executor<'_>) -> Result<(), Stop> {
        self.decisions.iter().try_for_each(|(host, of)| of.after.iter().try_for_each(|work| run(executor, host, work)))
    }
}

/// One host after the other, so that rules which lock hacc out reach only one.
fn run(executor: &Executor<'_>, host: &str, work: &Work) -> Result<(), Stop> {
    let call = |function: &str, limit| executor.call(host, &as_root(executor.lock.topology, function), limit).map(drop);
    let Work::Load(rules) = work else {
        executor.say(&format!("{host}: remove the rules of the firewall"));
        return call("remove", LIMIT);
    };
    executor.say(&format!("{host}: load the rules of the firewall"));
    let loaded = call(&format!("try {} {UNDO_SECONDS}", quoted(rules)), LOAD_LIMIT).and_then(|()| call("keep", LIMIT));
    loaded.map_err(|stop| Stop {
        cause: format!("{}\n{host} has its earlier rules, at the latest in {UNDO_SECONDS} s", stop.cause),
        ..stop
    })
}

/// A script that calls a function of [`SCRIPT`] as root.
fn as_root(topology: &str, function: &str) -> String {
    let script = quoted(&format!("{{\ntopology={}\n{SCRIPT}{function}\n}} </dev/null\n", quoted(topology)));
    format!("printf %s {script} | if [ \"$(id -u)\" = 0 ]; then sh; else sudo -n sh; fi")
}

fn observe(machine: &Machine, topology: &str) -> Result<Observed, String> {
    let reply = machine.run(&as_root(topology, "observe"), LIMIT).map_err(|why| why.0)?;
    let cause = reply.stderr.lines().last().unwrap_or("it did not answer").to_owned();
    if reply.code == 0 { Ok(Observed::parse(&reply.stdout)) } else { Err(cause) }
}

/// The hosts of a topology that have something to close, unless another firewall does that.
fn protected<'s>(system: &'s System, firewall: &Firewall) -> BTreeMap<&'s str, (Id<Host>, FirewallOwner)> {
    let hosts =
        system.hosts.iter().filter(|(id, host)| host.firewall != FirewallOwner::External && firewall.closes(*id));
    hosts.map(|(id, host)| (host.name.value.as_str(), (id, host.firewall))).collect()
}

fn rules_of(Checked { system, derived, .. }: &Checked) -> Firewall {
    Firewall::of(system, derived)
}

impl Cluster<'_> {
    /// The text of firewall.nft of a host.
    fn rules<'a>(&'a self, build: &Build, host: &str) -> Option<&'a str> {
        str::from_utf8(self.reader.objects.get(build.files.get(host, "firewall.nft")?)?).ok()
    }

    fn observe_rules(&self, is_meant: impl Fn(&str) -> bool + Sync) -> Vec<(&str, Result<Observed, String>)> {
        let (answering, name) = (&self.hosts, self.name());
        let is_asked = |host: &str| answering.contains_key(host) && is_meant(host);
        let replies = self.fleet.each(|machine| is_asked(&machine.name).then(|| observe(machine, name)));
        replies.into_iter().filter_map(|(machine, reply)| Some((machine.name.as_str(), reply?))).collect()
    }

    /// Plans the rules of a run, with or without steps for members.
    pub(super) fn plan_firewall(&self, situation: &Situation, has_steps: bool) -> Result<FirewallPlan, Failure> {
        let [old, new] = [&situation.old, &situation.new].map(|side| &*side.checked);
        let [was, is] = [old, new].map(rules_of);
        let (had, wanted) = (protected(&old.system, &was), protected(&new.system, &is));
        let (is_running, table) = (self.journal.installed().is_some(), nft_table(self.name()));
        let members = was.members().chain(is.members()).collect::<Vec<IpNet>>();
        let members: BTreeSet<IpNet> = IpNet::aggregate(&members).into_iter().collect();
        let with_ports = old.system.hosts.iter().filter(|(id, _)| was.closes(*id));
        let with_ports: BTreeSet<&str> = with_ports.map(|(_, host)| host.name.value.as_str()).collect();
        let (mut plan, mut errors) = (FirewallPlan::default(), Vec::new());
        for (host, observed) in self.observe_rules(|host| had.contains_key(host) || wanted.contains_key(host)) {
            let is_hacc = wanted.get(host).is_some_and(|(_, owner)| *owner == FirewallOwner::Hacc);
            let observed = match observed {
                Ok(observed) => observed,
                Err(why) if is_hacc => {
                    errors.push(without_rules(&new.system.hosts[wanted[host].0], &why));
                    continue;
                }
                Err(_) => continue,
            };
            let id = wanted.get(host).map(|(id, _)| *id).filter(|_| is_hacc || observed.rules.is_some());
            let rules = id.and_then(|_| self.rules(&self.target, host));
            let has_members = is_running && with_ports.contains(host) && !situation.wiped.contains(host);
            // A new host has to admit the members that leave, too.
            let earlier = self.rules(self.base(), host).filter(|_| has_members).unwrap_or_default();
            let earlier = (is_running && has_steps).then_some(earlier);
            let decision = decide(&observed, &Wanted { table: &table, rules, earlier, members: &members });
            if decision != Decision::default() {
                plan.unprotected.extend((has_members && observed.rules.is_none()).then(|| host.to_owned()));
                plan.cut.extend(id.into_iter().flat_map(|id| cut(&new.system, &is, id, &observed, &members)));
                plan.decisions.insert(host.to_owned(), decision);
            }
        }
        if errors.is_empty() { Ok(plan) } else { Err(errors.into()) }
    }

    /// The removal of all rules that hacc has loaded.
    pub(super) fn plan_firewall_removal(&self) -> FirewallPlan {
        let sides = self.builds.values().chain([&self.target]).map(|build| &*build.side.checked);
        let hosts: BTreeSet<&str> = sides.flat_map(|of| protected(&of.system, &rules_of(of)).into_keys()).collect();
        let observed = self.observe_rules(|host| hosts.contains(host)).into_iter();
        let loaded = observed.filter(|(_, observed)| observed.as_ref().is_ok_and(|of| of.rules.is_some()));
        let decisions = loaded.map(|(host, _)| (host.to_owned(), Decision { before: None, after: Some(Work::Remove) }));
        FirewallPlan { decisions: decisions.collect(), ..FirewallPlan::default() }
    }

    /// For each host that lacks the rules of the installed generation, what is wrong.
    pub(super) fn firewall_drift(&self) -> Vec<(String, String)> {
        let (base, is_changing) = (self.base(), !self.journal.runs.is_empty());
        let mut wanted = protected(base.system(), &rules_of(&base.side.checked));
        wanted.retain(|_, (_, owner)| *owner == FirewallOwner::Hacc && self.journal.installed().is_some());
        let wrong = |(host, observed): (&str, Result<Observed, String>)| {
            let what = match observed {
                Err(why) => format!("the rules of the firewall were not checked: {why}"),
                Ok(Observed { rules: None, .. }) => "the rules of the firewall are missing".to_owned(),
                Ok(Observed { rules: Some((_, true)), .. }) if is_changing => return None,
                Ok(observed) if observed.has(self.rules(base, host)?) => return None,
                Ok(_) => "the rules of the firewall were changed, removed or disabled".to_owned(),
            };
            Some((host.to_owned(), what))
        };
        self.observe_rules(|host| wanted.contains_key(host)).into_iter().filter_map(wrong).collect()
    }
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

/// The open connections of a host that its rules would drop, other than those of `members`.
fn cut(
    system: &System,
    firewall: &Firewall,
    host: Id<Host>,
    observed: &Observed,
    members: &BTreeSet<IpNet>,
) -> Vec<String> {
    let (name, mut counts) = (&system.hosts[host].name.value, BTreeMap::new());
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
        format!("{name}: {count} from {peer} to {target}/{port}, port {number}")
    };
    counts.into_iter().map(line).collect()
}
