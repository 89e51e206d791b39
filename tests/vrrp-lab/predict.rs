//! What hacc predicts for a case, from the same files that keepalived reads.

use std::fmt::Write as _;
use std::net::{IpAddr, Ipv4Addr};

use camino::Utf8PathBuf;
use hacc::derive::Derived;
use hacc::derive::availability::{Election, Failure, Failures};
use hacc::source::SourceMap;
use hacc::system::{Fact, Id, System, Unit, VrrpClaim};
use hacc::values::{Tracked, Version};
use hacc::world::Memory;

use super::case::{Case, NAMES, Part};

/// Who holds each address after each step: the members' names, or `-`, for each address in turn.
pub fn predict(case: &Case, keepalived: Version) -> Vec<String> {
    let mut world = Memory::new();
    for (n, member) in case.members.iter().enumerate() {
        world = world.file(format!("cluster/{}/keepalived.conf", NAMES[n]), member.conf(n));
    }
    let system = hacc::readers::system(&world, &[Utf8PathBuf::from("cluster")], &mut SourceMap::new());
    let derived = Derived::of(&system);
    let groups = derived.vrrp_groups.iter();
    let elections: Vec<Election<'_>> =
        groups.map(|group| Election::of(&system, &group.members, Some(keepalived))).collect();
    let unit = |member: usize| {
        let named = |(_, unit): &(Id<Unit>, &Unit)| unit.name.value == NAMES[member];
        system.units.iter().find(named).expect("each file is a member").0
    };
    let mut down: Vec<Part> = (0..case.members.len()).map(Part::Stopped).collect();
    let mut holders: Vec<Vec<Id<VrrpClaim>>> = vec![Vec::new(); elections.len()];
    let mut seen = Vec::new();
    for step in &case.steps {
        super::apply(&mut down, *step);
        let failed =
            down.iter().flat_map(|part| failures(&system, *part, unit(part.member()), case.members.len(), &unit));
        let failures = Failures::of(&system, failed);
        for (holders, election) in holders.iter_mut().zip(&elections) {
            *holders = election.masters(&failures, holders);
        }
        seen.push(line(case, &system, &holders));
    }
    seen
}

fn line(case: &Case, system: &System, holders: &[Vec<Id<VrrpClaim>>]) -> String {
    let mut line = String::new();
    for vip in case.vips() {
        let ip = IpAddr::V4(Ipv4Addr::new(10, 0, 0, vip));
        let holds =
            |claim: &VrrpClaim| claim.vips.iter().chain(&claim.excluded).filter_map(Fact::known).any(|own| *own == ip);
        let claims = holders.iter().flatten().map(|id| &system.vrrps[*id]).filter(|claim| holds(claim));
        let mut names: Vec<&str> = claims.map(|claim| system.units[claim.unit].name.value.as_str()).collect();
        names.sort_unstable();
        names.dedup();
        let _ = write!(
            line,
            "{}{}",
            if line.is_empty() { "" } else { " " },
            if names.is_empty() { "-".to_owned() } else { names.concat() }
        );
    }
    line
}

/// The failures by which hacc knows what is down.
fn failures(
    system: &System,
    part: Part,
    unit: Id<Unit>,
    members: usize,
    all: &dyn Fn(usize) -> Id<Unit>,
) -> Vec<Failure> {
    let claims = || system.vrrps.iter().filter(move |(_, claim)| claim.unit == unit);
    match part {
        Part::Stopped(_) | Part::Killed(_) => vec![Failure::Keepalived(unit)],
        Part::Machine(_) => vec![Failure::Host(system.units[unit].host)],
        Part::Link(_) => vec![Failure::Cable(system.units[unit].host)],
        Part::Silence(own) => (0..members).filter(|n| *n != own).map(|n| Failure::Between(unit, all(n))).collect(),
        Part::Service(_, script) => {
            let asks = format!("/usr/bin/test -e /run/lab/service{script}");
            tracked(claims(), |what, name| what == Tracked::Script && name == asks)
        }
        Part::Interface(_) => tracked(claims(), |what, name| what == Tracked::Interface && name == "eth1"),
    }
}

fn tracked<'a>(
    claims: impl Iterator<Item = (Id<VrrpClaim>, &'a VrrpClaim)>,
    fails: impl Fn(Tracked, &str) -> bool,
) -> Vec<Failure> {
    let mut failed = Vec::new();
    for (id, claim) in claims {
        let first = usize::from(claim.check.is_some());
        let tracks = claim.tracks.iter().enumerate();
        let tracks = tracks.filter(|(_, track)| track.name.known().is_some_and(|name| fails(track.what, name)));
        failed.extend(tracks.map(|(n, _)| Failure::Tracked(id, first + n)));
    }
    failed
}
