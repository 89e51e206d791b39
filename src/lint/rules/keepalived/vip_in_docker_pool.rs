use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use rustc_hash::FxHashMap;

use crate::lint::members::{few, place};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Form, Id, Segment, Unit, Value};

/// A VIP among the addresses that Docker assigns automatically.
pub const RULE: Rule = Rule {
    name: "vip-in-docker-pool",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vip-in-docker-pool.md"),
    check: Check::Both(check),
};

/// Docker assigns the addresses of a pool one after the other, and begins again at its end. It never comes to those far behind the first.
const NEAR: u32 = 1_000;

/// A VIP, and its place. In files, there is one finding for all of a network.
type Vip = (Span, IpAddr);

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let files = system.form == Form::Files;
    // In a topology, other projects can use the network. In files, a container has to need an address.
    let mut free: FxHashMap<Id<Segment>, &Unit> = FxHashMap::default();
    for claim in system.addresses.values().filter(|claim| files && claim.ip.value == Value::Absent) {
        free.entry(claim.segment).or_insert(&system.units[claim.unit]);
    }
    let mut found: BTreeMap<(Id<Segment>, Option<Vip>), BTreeSet<Vip>> = BTreeMap::new();
    for claim in system.vrrps.values() {
        let segment = &system.segments[claim.segment];
        let Some(pool) = segment.pool.known() else { continue };
        for vip in &claim.vips {
            let Some(ip) = vip.known().filter(|ip| !segment.reserved.contains(*ip)) else { continue };
            let IpAddr::V4(own) = ip else { continue };
            if !pool.contains(own) {
                continue;
            }
            let is_far = u32::from(*own) - u32::from(pool.network()) > NEAR;
            if files && (is_far || !free.contains_key(&claim.segment)) {
                continue;
            }
            let at = (place(vip, claim.span), *ip);
            found.entry((claim.segment, (!files).then_some(at))).or_default().insert(at);
        }
    }
    for ((id, _), places) in found {
        let segment = &system.segments[id];
        let (Some(pool), network) = (segment.pool.known(), &segment.name.value) else { continue };
        let vips: BTreeSet<IpAddr> = places.iter().map(|(_, ip)| *ip).collect();
        let what = match vips.first() {
            Some(ip) if vips.len() == 1 => format!("VIP {ip} is"),
            _ => format!("{} VIPs are", vips.len()),
        };
        let example = vips.first().map_or_else(String::new, ToString::to_string);
        let taker =
            free.get(&id).map(|unit| (unit.name.span, format!("Docker chooses the address of `{}`", unit.name.value)));
        let labels: Vec<_> = places.into_iter().map(|(span, _)| (span, format!("inside {pool}"))).collect();
        sink.finding(format!("{what} in the pool from which Docker assigns addresses on network `{network}`"))
            .labels(few(labels.into_iter()))
            .labels(taker)
            .label(place(&segment.pool, segment.name.span), format!("the pool of `{network}` is {pool}"))
            .note(if files {
                "two machines can answer for the VIP: Docker does not know about it, and can assign it to a container"
            } else {
                "two machines can answer for the VIP: on a network that already exists, Docker can assign it to a \
                 container; only on a network that Compose creates is the address reserved"
            })
            .help("write an address outside of the pool, or a pool=\"…\" that does not contain it")
            .help_in_files(format!(
                "write `ip_range` with a part of the subnet without {example}, or name {example} under `aux_addresses`"
            ))
            .emit();
    }
}
