//! The checks between hosts: blocked ports, and VIPs that another machine has.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use crate::check::Checked;
use crate::diagnostic::Diagnostic;
use crate::diff::impact::FirewallChange;
use crate::operate::live::paths::{self, Path};
use crate::operate::live::{Answers, claimants, names, parallel};
use crate::remote::Fleet;
use crate::system::{Fact, SegmentKind, System, VrrpClaim};

use super::{LIMIT, Preflight};

/// The members of each VIP, with the place where it is written.
type Vips<'a> = BTreeMap<(IpAddr, usize), Vec<(&'a VrrpClaim, &'a Fact<IpAddr>)>>;

pub(super) fn check(
    fleet: &Fleet,
    old: Option<&Checked>,
    new: &Checked,
    starting: &BTreeSet<&str>,
    found: &mut Preflight,
) {
    let system = &new.system;
    let before = old.map_or_default(paths::of);
    let known: BTreeSet<_> = before.iter().map(|path| (path.source, path.address)).collect();
    let in_use: BTreeSet<_> = before.iter().map(|path| path.address).collect();
    let mut all = paths::of(new);
    all.retain(|path| {
        !path.is_delicate || !in_use.contains(&path.address) && starting.contains(names(system, path.target).1)
    });
    let vips = new_vips(old.map(|old| &old.system), system);
    let replies = fleet.each(|machine| {
        let members = vips.iter().flat_map(|((ip, _), members)| members.iter().map(move |(claim, _)| (ip, *claim)));
        let jobs = members.filter_map(|(ip, claim)| vip_job(system, *ip, claim, &machine.name));
        let jobs: Vec<_> = jobs.chain(paths::job(system, &all, &machine.name)).collect();
        (!jobs.is_empty()).then(|| machine.run(&parallel("", &jobs), LIMIT))
    });
    let mut answers = Answers::default();
    for (machine, reply) in replies {
        match reply {
            Some(Ok(reply)) => answers.read(&machine.name, &reply.stdout),
            Some(Err(why)) => found.warnings.push(format!("{}: its network was not checked: {why}", machine.name)),
            None => {}
        }
    }
    // What was blocked before does not stop a change, which may be the repair.
    let is_fatal = |path: &Path<'_>| path.client.is_some() && !known.contains(&(path.source, path.address));
    let mut fatal = Vec::new();
    for path in &all {
        if is_fatal(path) { &mut fatal } else { &mut found.warnings }.extend(path.blocked(system, &answers));
    }
    if !fatal.is_empty() {
        let error = Diagnostic::new(super::PATH_BLOCKED, "the network blocks connections that members need");
        let error = error.note(format!("{}\nnothing was changed", fatal.join("\n")));
        let mut help = "let the firewalls on and between these hosts admit these TCP ports".to_owned();
        let commands = old.map_or_default(|old| FirewallChange::between(old, new).before);
        help.extend(commands.iter().map(|line| format!("\nwith firewall.nft loaded: {line}")));
        found.errors.push(error.help(help));
    }
    report_vips(system, &vips, &answers, found);
}

/// The VIPs that the cluster does not use yet, neither as a VIP nor for a container.
fn new_vips<'a>(old: Option<&System>, new: &'a System) -> Vips<'a> {
    let used = old.into_iter().flat_map(|old| {
        let containers = old.addresses.values().filter(|of| !old.units[of.unit].on_host_network).map(|of| &of.ip);
        old.vrrps.values().flat_map(|claim| &claim.vips).chain(containers)
    });
    let used: BTreeSet<_> = used.filter_map(Fact::known).collect();
    let mut vips = Vips::new();
    for (claim, vip) in new.vrrps.values().flat_map(|claim| claim.vips.iter().map(move |vip| (claim, vip))) {
        if let Some(ip) = vip.known().filter(|ip| ip.is_ipv4() && !used.contains(ip)) {
            vips.entry((*ip, claim.segment.index())).or_default().push((claim, vip));
        }
    }
    vips
}

fn vip_job(system: &System, ip: IpAddr, claim: &VrrpClaim, host: &str) -> Option<String> {
    let (_, node) = Some(names(system, claim.unit)).filter(|(own, _)| *own == host)?;
    let gateway = system.segments[claim.segment].gateway.known();
    let own = gateway.copied().or_else(|| system.address_beside(claim))?;
    // The router of a provider may answer ARP for a floating address, so each host looks only at its own interfaces.
    let own = if system.floating(claim).is_some() { "-".to_owned() } else { own.to_string() };
    Some(format!("answer {node} {ip} first_use {ip} {own} {node}"))
}

fn report_vips(system: &System, vips: &Vips<'_>, answers: &Answers, found: &mut Preflight) {
    for ((ip, _), members) in vips {
        let Some((claim, vip)) = members.first() else { continue };
        let said: String =
            members.iter().filter_map(|(of, _)| answers.of(system, of.unit, &ip.to_string()).ok()).collect();
        // An unfinished run may have given the VIP to members. The host does not see the interfaces on a bridge.
        let ours: String = said.lines().filter(|line| line.starts_with("configured")).collect();
        let is_bridge = system.segments[claim.segment].kind != SegmentKind::Lan;
        if said.lines().any(|line| line == "held") || is_bridge && !ours.is_empty() {
            continue;
        }
        if let Some(others) = claimants(&said, *ip, &ours) {
            let error = Diagnostic::new("vip-in-use", format!("the VIP {ip} is in use: {others} answers for it"))
                .label(vip.span(), "declared here")
                .note("the balancers would disconnect that machine from its clients; nothing was changed");
            found.errors.push(
                error.help("choose a free address, or remove the VIP from that machine. To take it, pass --take-over"),
            );
        } else if said.matches("unasked").count() == members.len() {
            found.warnings.push(format!("no host can ask by ARP whether the VIP {ip} is free"));
        }
    }
}
