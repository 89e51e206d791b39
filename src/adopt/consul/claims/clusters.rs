//! Which Consul servers belong together: those that join each other, or the same address.

use std::borrow::Cow;

use camino::Utf8Path;
use rustc_hash::FxHashMap;

use super::agent::Agent;
use crate::adopt::claims::Builder;
use crate::adopt::compose::Text;
use crate::adopt::machines::{Member, base};
use crate::system::{ConsulClaim, Fact, Id, Unit};

/// Where an address or a name is valid: an address everywhere, a name in its project or folder.
type ScopedName<'f> = (Option<usize>, &'f str, Cow<'f, str>);

impl<'f> Builder<'f> {
    /// Puts servers into one cluster that join each other, and clients into that of their servers.
    pub(in crate::adopt::consul) fn consul_clusters(&mut self) {
        let claims: FxHashMap<Id<Unit>, Id<ConsulClaim>> =
            self.system.consuls.iter().map(|(id, claim)| (claim.unit, id)).collect();
        let mut leader: Vec<usize> = (0..self.units.len()).collect();
        let mut at: FxHashMap<ScopedName<'f>, usize> = FxHashMap::default();
        for (n, (unit, member)) in self.units.iter().zip(&self.machines.members).enumerate() {
            if !claims.contains_key(unit) {
                continue;
            }
            for place in self.places(member) {
                let first = *at.entry(place).or_insert(n);
                let (a, b) = (find(&mut leader, first), find(&mut leader, n));
                leader[a.max(b)] = a.min(b);
            }
        }
        for (n, unit) in self.units.clone().into_iter().enumerate() {
            if let Some(claim) = claims.get(&unit) {
                let first = self.units[find(&mut leader, n)];
                self.system.consuls[*claim].cluster = self.system.units[first].component;
            }
        }
        let members: FxHashMap<Id<Unit>, &Member> = self.units.iter().copied().zip(&self.machines.members).collect();
        for mut client in std::mem::take(&mut self.system.consul_clients) {
            let places = members.get(&client.unit).map(|member| self.places(member)).unwrap_or_default();
            let Some(server) = places.iter().find_map(|place| at.get(place)) else { continue };
            client.cluster = self.system.units[self.units[find(&mut leader, *server)]].component;
            // A file with it may be missing.
            if !client.datacenter.is_written() {
                client.datacenter = Fact::absent();
            }
            self.system.consul_clients.push(client);
        }
    }

    /// The addresses and names of a server, and those that it joins.
    fn places(&self, member: &'f Member) -> Vec<ScopedName<'f>> {
        let Some(agent) = Agent::of(self.folder, member) else { return Vec::new() };
        let mut names: Vec<Cow<'f, str>> = agent.joins().into_iter().map(host).collect();
        let addresses = ["advertise_addr", "bind_addr"].into_iter().filter_map(|key| agent.text(key)?.known().cloned());
        names.extend(addresses.map(Cow::Owned));
        let project = member.service.map(|(project, _)| project);
        let mut folder = "";
        if let Some((project, service)) = member.service {
            let service = &self.folder.projects[project].model.services[service];
            let own = [Some(&service.name), service.container_name.as_ref(), service.hostname.as_ref()];
            let aliases = service.networks.iter().flat_map(|attachment| &attachment.aliases);
            let own = own.into_iter().flatten().chain(aliases).filter_map(Text::known);
            names.extend(own.map(Cow::Borrowed));
            let addresses = service.networks.iter().filter_map(|attachment| attachment.ipv4_address.as_ref()?.value);
            names.extend(addresses.map(|address| Cow::Owned(address.to_string())));
        } else if let Some(used) = member.files.first() {
            // `staging/consul1/consul.hcl` and `production/consul1/consul.hcl` are different servers.
            folder = self.folder.files[used.file]
                .path
                .parent()
                .and_then(|own| base(own).parent())
                .map_or("", Utf8Path::as_str);
        }
        // `provider=aws …` asks a cloud for addresses; an address of the machine itself, or all of them, is none of others.
        let names = names.into_iter().filter(|name| {
            let itself = name.starts_with("127.") || matches!(&**name, "0.0.0.0" | "localhost" | "::" | "::1" | "");
            !itself && !name.contains([' ', '{', '$'])
        });
        names
            .map(|name| {
                let everywhere = name.parse::<std::net::IpAddr>().is_ok();
                if everywhere { (None, "", name) } else { (project, folder, name) }
            })
            .collect()
    }
}

/// An address without its port.
fn host(address: Cow<'_, str>) -> Cow<'_, str> {
    let length = match address.rsplit_once(':') {
        Some((host, port)) if !host.contains(':') && port.bytes().all(|byte| byte.is_ascii_digit()) => host.len(),
        _ => address.len(),
    };
    match address {
        Cow::Borrowed(address) => Cow::Borrowed(&address[..length]),
        Cow::Owned(address) => Cow::Owned(address[..length].to_owned()),
    }
}

/// The first server of a cluster. Each one points to an earlier one, or to itself.
fn find(leader: &mut [usize], mut n: usize) -> usize {
    while leader[n] != n {
        leader[n] = leader[leader[n]];
        n = leader[n];
    }
    n
}
