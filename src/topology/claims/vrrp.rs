use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::diagnostic::Diagnostic;
use crate::source::Spanned;
use crate::suggest::closest;
use crate::system::{self, Component, Fact, Id, Segment, SegmentKind, Unit, VrrpClaim, VrrpSettings};
use crate::topology::{self, Vip, VipMember};

use super::Builder;
use super::defaults::VRRP;
use super::names::list;
use super::tracked::VipLayers;

/// Priorities of members in the order of preference: high, so that the skew time is short, and far enough apart that
/// two members never time out together.
fn priority(rank: usize, members: usize) -> i64 {
    const TOP: usize = 254;
    // 254, 251, 248, … as long as that fits above 0.
    let step = if members <= 1 { 3 } else { (TOP - 1).div_euclid(members - 1).clamp(1, 3) };
    i64::try_from(TOP.saturating_sub(rank * step).max(1)).unwrap_or(1)
}

/// Whether a written setting has no effect under nopreempt: then hacc does not choose nopreempt.
fn takes_back(vip: &Vip) -> bool {
    let members = vip.members.iter().map(|member| &member.settings.vrrp);
    members.chain([&vip.settings.vrrp]).any(|said| {
        let master = said.state.known().is_some_and(|state| state == "MASTER");
        said.preempt_delay.is_written() || master || said.priority.known() == Some(&255)
    })
}

impl<'a> Builder<'a> {
    /// What every member of every VIP claims.
    pub(super) fn vrrps(&mut self) {
        let mut open = Vec::new();
        for (balancer, vips) in self.topology.vips() {
            let Some(component) = self.components.get(&balancer.name.value) else { continue };
            for vip in vips {
                self.vip(balancer, component, vip, &mut open);
            }
        }
        self.allocate_vrids(open);
        crate::readers::keepalived::follow_checks(&mut self.system);
    }

    fn vip(
        &mut self,
        balancer: &'a topology::Component,
        component: Id<Component>,
        vip: &'a Vip,
        open: &mut Vec<(String, Vec<Id<VrrpClaim>>)>,
    ) {
        let path = format!("{}/{}", balancer.name.value, vip.name.value);
        let units = self.system.components[component].units.clone();
        let by_node = self.members(balancer, vip, &units);
        let written = vip.prefer.as_ref();
        let written = written.and_then(|prefer| Some((self.member_unit(balancer, prefer, &units)?, prefer.span)));
        let prefer = match (written, units.first()) {
            (Some((unit, span)), _) => Fact::written(unit, span),
            (None, Some(first)) => Fact::chosen(*first, vip.name.span),
            (None, None) => return,
        };
        let preferred = prefer.known().copied();
        let floating = self.floating(vip);
        let declared = self.system.vips.push(system::Vip {
            side: vip.side.unwrap_or(Spanned::new(crate::values::Side::Private, vip.name.span)),
            floating,
            name: vip.name.clone(),
            path: path.clone(),
            component,
            addresses: vip.addresses.clone(),
            prefer,
            span: vip.span,
        });
        let Some(segment) = self.vip_segment(&units, vip) else {
            self.problems.push(
                Diagnostic::new("vip-without-network", format!("no network carries the VIP `{}`", vip.name.value))
                    .label(vip.name.span, "VRRP needs a network to speak on")
                    .label(balancer.name.span, "attached to no network")
                    .help("attach the component to the network that holds the address"),
            );
            return;
        };
        self.vip_segments.insert(path.clone(), segment);
        let mut ranked = units.clone();
        // Stable: the preferred one first, the rest as declared.
        ranked.sort_by_key(|unit| Some(*unit) != preferred);
        let ranks: FxHashMap<Id<Unit>, usize> = ranked.iter().enumerate().map(|(rank, unit)| (*unit, rank)).collect();
        let addresses: Vec<Option<IpAddr>> = units.iter().map(|unit| self.system.address_on(*unit, segment)).collect();
        let mut without_vrid = Vec::new();
        for (unit, address) in units.iter().zip(&addresses) {
            let member = by_node.get(unit).copied();
            let rank_priority = priority(ranks[unit], units.len());
            let of = Member {
                unit: *unit,
                declared: member,
                segment,
                rank_priority,
                address: *address,
                addresses: &addresses,
            };
            let claim = self.vrrp_claim(vip, declared, &of);
            let has_vrid = claim.vrid.known().is_some();
            let id = self.system.vrrps.push(claim);
            if !has_vrid {
                without_vrid.push(id);
            }
        }
        if !without_vrid.is_empty() {
            open.push((path, without_vrid));
        }
    }

    fn vrrp_claim(&mut self, vip: &Vip, declared: Id<system::Vip>, of: &Member<'_>) -> VrrpClaim {
        let own = of.declared.map(|member| &member.settings);
        let said = VipLayers { all: &vip.settings, own, at: vip.name.span };
        let settings = self.vrrp_settings(vip, declared, of);
        let addresses = of.declared.map(|member| &member.addresses).filter(|own| !own.is_empty());
        let addresses = addresses.unwrap_or(&vip.addresses);
        let checked = said.checked();
        VrrpClaim {
            unit: of.unit,
            declared: Some(declared),
            span: of.declared.map_or(vip.span, |member| member.span),
            segment: of.segment,
            peers: peers(of, &settings.unicast),
            settings,
            vips: addresses.iter().map(|address| Fact::written(address.value, address.span)).collect(),
            excluded: Vec::new(),
            synced: None,
            unused: Vec::new(),
            watches: Vec::new(),
            sidecar: None,
            // A container ends with its program; a package has a service for each program.
            ends_with_program: !self.system.is_packaged(of.unit),
            check: (checked.known() == Some(&true)).then(|| said.check()),
            checked,
            tracks: said.tracks(),
            garp: own.map_or_else(|| vip.settings.garp.clone(), |own| own.garp.or(&vip.settings.garp)),
            as_root: Fact::chosen(true, vip.name.span),
        }
    }

    /// The settings of the member, else those for all members, else the defaults. The schema has the fixed defaults;
    /// those that depend on something else are here.
    fn vrrp_settings(&mut self, vip: &Vip, declared: Id<system::Vip>, of: &Member<'_>) -> VrrpSettings {
        let (all, at) = (&vip.settings.vrrp, vip.name.span);
        let mut said = of.declared.map_or_else(|| all.clone(), |member| member.settings.vrrp.or(all));
        said.auth = self.secret(&said.auth);
        said.priority.choose(of.rank_priority, at);
        let name = format!("VI_{}", self.system.vips[declared].path.replace('/', "_"));
        said.instance.choose(name, at);
        // Without preemption, a recovery causes no second outage.
        said.nopreempt.choose(!takes_back(vip), at);
        if let Some(address) = of.address {
            said.source.choose(address, at);
        }
        let lan = self.is_lan(of.segment);
        // Many networks between hosts drop multicast.
        said.unicast.choose(lan, at);
        let name = self.system.units[of.unit].name.value.clone();
        said.router_id.choose(name, at);
        if let Some(subnet) = self.system.segments[of.segment].subnet.known() {
            // With the prefix of the subnet, removing the VIP could remove the machine's own address as well: that
            // becomes secondary if it is configured again in the meantime.
            let prefix = if lan { 32 } else { i64::from(subnet.prefix_len()) };
            said.prefix.choose(prefix, at);
        }
        said.or_usual(&VRRP, at)
    }

    /// The `member` node of each unit that has one.
    fn members(
        &mut self,
        balancer: &topology::Component,
        vip: &'a Vip,
        units: &[Id<Unit>],
    ) -> FxHashMap<Id<Unit>, &'a VipMember> {
        let mut found = FxHashMap::default();
        for member in &vip.members {
            if let Some(unit) = self.member_unit(balancer, &member.node, units) {
                found.insert(unit, member);
            }
        }
        found
    }

    fn member_unit(
        &mut self,
        balancer: &topology::Component,
        name: &Spanned<String>,
        units: &[Id<Unit>],
    ) -> Option<Id<Unit>> {
        let component = &balancer.name.value;
        let found = self.nodes.get(&name.value);
        if found.is_some_and(|unit| units.contains(&unit)) {
            return found;
        }
        let own: Vec<&str> = units.iter().map(|unit| self.system.units[*unit].name.value.as_str()).collect();
        let mut report = match found {
            Some(unit) => Diagnostic::new("not-a-member", format!("`{}` is not a node of `{component}`", name.value))
                .label(name.span, "has to be a node of this component")
                .label(self.system.units[unit].name.span, "declared here, in another component"),
            None => Diagnostic::new("unknown-node", format!("`{component}` has no node `{}`", name.value))
                .label(name.span, "not declared"),
        };
        let near = closest(&name.value, own.iter().copied()).filter(|_| found.is_none());
        let near = near.and_then(|near| units.iter().find(|unit| self.system.units[**unit].name.value == near));
        report = match near.map(|unit| &self.system.units[*unit].name) {
            Some(near) => report
                .label(near.span, format!("`{}` is declared here", near.value))
                .help(format!("did you mean `{}`?", near.value)),
            None => report.help(format!("its nodes are {}", list(&own))),
        };
        self.problems.push(report);
        None
    }

    /// The network whose subnet has the VIP; if none has it, the first one (a rule reports that).
    fn vip_segment(&self, units: &[Id<Unit>], vip: &Vip) -> Option<Id<Segment>> {
        let claims = &self.system.units[*units.first()?].addresses;
        let segments = claims.iter().map(|claim| self.system.addresses[*claim].segment);
        // A VIP is on a declared network.
        let declared = |id: &Id<Segment>| !matches!(self.system.segments[*id].kind, SegmentKind::Default(_));
        let segments: Vec<Id<Segment>> = segments.filter(declared).collect();
        let holds = |segment: &&Id<Segment>| {
            vip.addresses.first().is_some_and(|ip| self.system.segments[**segment].subnet_of(&ip.value).is_some())
        };
        let lan = || segments.iter().find(|id| (vip.is_public() || vip.moves.is_some()) && self.is_lan(**id));
        segments.iter().find(holds).or_else(lan).or(segments.first()).copied()
    }

    /// Whether a segment is the LAN between the hosts.
    fn is_lan(&self, segment: Id<Segment>) -> bool {
        self.system.segments[segment].kind == SegmentKind::Lan
    }

    /// One VRID for all members of a VIP without one: that of the lock, else one that depends only on the names, so
    /// that two topologies on one LAN rarely choose the same.
    fn allocate_vrids(&mut self, open: Vec<(String, Vec<Id<VrrpClaim>>)>) {
        if open.is_empty() {
            return;
        }
        let mut taken: FxHashSet<(usize, i64)> = FxHashSet::default();
        for claim in self.system.vrrps.values() {
            taken.extend(claim.vrid.known().map(|vrid| (claim.segment.index(), *vrid)));
        }
        let mut rest = Vec::new();
        let mut chosen = Vec::new();
        for (key, claims) in open {
            let segment = self.system.vrrps[claims[0]].segment.index();
            let locked = self.lock.vrids.get(&key).copied().filter(|vrid| (1..=255).contains(vrid));
            match locked.filter(|vrid| taken.insert((segment, *vrid))) {
                Some(vrid) => chosen.push((key, claims, vrid)),
                None => rest.push((key, claims, segment)),
            }
        }
        for (key, claims, segment) in rest {
            let start = vrid_seed(&self.topology.name.value, &key);
            let free = (0..255).map(|step| (start + step) % 255 + 1).find(|vrid| taken.insert((segment, *vrid)));
            match free {
                Some(vrid) => chosen.push((key, claims, vrid)),
                None => self.problems.push(
                    Diagnostic::new("no-vrid-left", format!("no VRID is left for `{key}`: a network has 255 of them"))
                        .label(self.system.vrrps[claims[0]].span, "needs a VRID")
                        .help("move some of the VIPs to another network, or write several addresses in one `vip`"),
                ),
            }
        }
        for (key, claims, vrid) in chosen {
            for claim in claims {
                let at = self.system.vrrps[claim].span;
                self.system.vrrps[claim].settings.vrid = Fact::allocated(vrid, at);
            }
            self.new_lock.vrids.insert(key, vrid);
        }
    }
}

/// One member of a VIP, and what is known of it before it claims anything.
struct Member<'b> {
    unit: Id<Unit>,
    declared: Option<&'b VipMember>,
    segment: Id<Segment>,
    rank_priority: i64,
    /// Its address on the segment.
    address: Option<IpAddr>,
    /// The addresses of all members there.
    addresses: &'b [Option<IpAddr>],
}

/// Unicast peers: those that are written, else the other members if adverts go by unicast; else none, for multicast.
/// Between hosts the default is unicast: many networks (of clouds, of virtual machines) drop multicast, and then every
/// member holds the address.
fn peers(of: &Member<'_>, unicast: &Fact<bool>) -> Vec<Fact<IpAddr>> {
    let written = of.declared.map_or(&[][..], |member| &member.peers);
    if !written.is_empty() {
        return written.iter().map(|peer| Fact::written(peer.value, peer.span)).collect();
    }
    if unicast.known() != Some(&true) {
        return Vec::new();
    }
    let others = of.addresses.iter().flatten().filter(|address| Some(**address) != of.address);
    others.map(|peer| Fact::chosen(*peer, unicast.span())).collect()
}

/// FNV-1a over the names, reduced to 0..=254. Part of what makes output reproducible: never change it.
fn vrid_seed(topology: &str, key: &str) -> i64 {
    let mut hash: u32 = 0x811c_9dc5;
    for byte in topology.bytes().chain(*b"/").chain(key.bytes()) {
        hash = (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
    }
    i64::from(hash % 255)
}

#[cfg(test)]
mod tests {
    use super::priority;

    #[test]
    fn priorities_are_distinct_and_near_the_top() {
        let of = |members: usize| (0..members).map(|rank| priority(rank, members)).collect::<Vec<_>>();
        assert_eq!(of(1), [254]);
        assert_eq!(of(3), [254, 251, 248]);
        let many = of(200);
        assert!(many.windows(2).all(|pair| pair[0] > pair[1]) && *many.last().unwrap() >= 1);
    }
}
