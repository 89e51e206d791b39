//! `replicas` of Compose: a topology has a node for each container.

use crate::readers::compose::Service;
use crate::source::Spanned;
use crate::system::{AddressClaim, Fact, Id, ListenClaim, System, Target, Unit};

/// More replicas are left out.
const MOST: u32 = 64;

/// How many containers a service gets.
pub(super) fn count(service: &Service) -> u32 {
    let replicas = service.replicas().and_then(|count| count.value);
    replicas.filter(|count| (1..=MOST).contains(count)).unwrap_or(1)
}

/// Adds units like `first` until there are `count`. Proxies that forward to it forward to all.
pub(super) fn replicate(system: &mut System, first: Id<Unit>, count: u32) {
    if count < 2 {
        return;
    }
    let original = system.units[first].clone();
    let leads_here = |target: &Target| system.listens[target.listen].unit == first;
    let proxies = system.proxies.iter();
    let proxies = proxies
        .filter_map(|(id, proxy)| Some((id, system.forwards[proxy.forward].targets.iter().position(leads_here)?)));
    let proxies: Vec<_> = proxies.collect();
    for number in 2..=count {
        let name = Spanned::new(format!("{}-{number}", original.name.value), original.name.span);
        let unit = system.units.push(Unit { name, addresses: Vec::new(), listens: Vec::new(), ..original.clone() });
        system.components[original.component].units.push(unit);
        for claim in &original.addresses {
            let (segment, ip) = (system.addresses[*claim].segment, Fact::absent());
            let claim = system.addresses.push(AddressClaim { unit, segment, ip });
            system.units[unit].addresses.push(claim);
        }
        for old in &original.listens {
            let listen = system.listens.push(ListenClaim { unit, ..system.listens[*old].clone() });
            system.units[unit].listens.push(listen);
            for (proxy, n) in &proxies {
                let proxy = &mut system.proxies[*proxy];
                let targets = &mut system.forwards[proxy.forward].targets;
                if let Some(server) = proxy.servers.get(*n).cloned().filter(|_| targets[*n].listen == *old) {
                    proxy.servers.insert(targets.len(), server);
                    targets.push(Target { listen, vip: None });
                }
            }
        }
    }
}
