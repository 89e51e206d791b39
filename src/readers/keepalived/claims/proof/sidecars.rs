//! A keepalived that runs apart from its proxy, and shares its network.

use rustc_hash::{FxHashMap, FxHashSet};

use super::Read;
use crate::readers::claims::Builder;
use crate::system::watch::{Outcome, Watch};
use crate::system::{Gap, Id, Part, Unit};

impl Read {
    /// Gives its instances to the proxy, which answers at their addresses.
    pub(super) fn sidecars(&mut self, builder: &mut Builder<'_>) {
        let system = &builder.system;
        let network = |unit: Id<Unit>| match &system.units[unit] {
            own if own.on_host_network => Err(own.host),
            _ => Ok(builder.spaces.get(&unit).copied().unwrap_or(unit)),
        };
        let mut proxies: FxHashMap<_, Vec<Id<Unit>>> = FxHashMap::default();
        for (id, _) in system.units.iter().filter(|(id, of)| !of.listens.is_empty() && system.program(*id).is_proxy()) {
            proxies.entry(network(id)).or_default().push(id);
        }
        let published = system.publishes.values().map(|of| Err(of.host));
        let shared: FxHashSet<_> = published.chain(builder.spaces.values().map(|owner| network(*owner))).collect();
        let alone = system.vrrps.iter().filter(|(_, claim)| system.units[claim.unit].listens.is_empty());
        let alone: Vec<_> = alone.map(|(id, claim)| (id, network(claim.unit))).collect();
        for (id, network) in alone {
            let claim = &mut builder.system.vrrps[id];
            match proxies.get(&network).map(Vec::as_slice) {
                Some(&[proxy]) if network.is_err() || network == Ok(proxy) => {
                    claim.sidecar = Some(std::mem::replace(&mut claim.unit, proxy));
                    // Docker removes the interfaces when the container that owns them ends.
                    if network.is_ok() {
                        self.releases.insert(proxy, vec![Watch::of(proxy, Outcome::Passes, Outcome::Releases)]);
                    }
                }
                None if !shared.contains(&network) => {}
                _ => {
                    let cause = "hacc does not follow this VIP to the ports of other containers";
                    builder.system.gaps.push(Gap::new(Part::Keepalived(claim.unit), claim.span, cause));
                }
            }
        }
    }
}
