//! Islands: groups of hosts that share no component, and whose components do not lead to each other. A build plans only the islands with a
//! new stamp. So everything that the files of an island depend on has to be in its stamp; `tests/build/islands.rs` checks that.

use std::collections::{BTreeMap, BTreeSet};

use petgraph::unionfind::UnionFind;
use rustc_hash::{FxBuildHasher, FxHashMap};
use sha2::{Digest as _, Sha256};

use crate::check::Checked;
use crate::digest;
use crate::plan::{self, Islands, Stamp};
use crate::store::Facts;
use crate::system::{Component, Lock, System};
use crate::topology::{TopKind, TopNode, outline, words};

use super::Ready;

impl Ready {
    /// The stamp of the island of each host that runs something; none if there is only one island.
    #[must_use]
    pub fn islands(&self, checked: &Checked, facts: &Facts) -> Islands {
        let system = &checked.system;
        if system.hosts.len() < 2 {
            return Islands::new();
        }
        let tops = outline(&checked.said);
        let mut names = Names::of(system);
        let secrets = tops.iter().filter(|top| top.kind == TopKind::Secret);
        let secrets: FxHashMap<&str, &str> = secrets.map(|top| (top.name, top.text)).collect();
        let named = names.join_by_words(&tops, &secrets);
        let hosts = names.islands_of_hosts(system);
        if hosts.windows(2).all(|pair| pair[0].1 == pair[1].1) {
            return Islands::new();
        }
        let mut hashes = Hashes { names, shared: Sha256::new(), own: FxHashMap::default() };
        for top in &tops {
            match top.kind {
                TopKind::Component | TopKind::Host | TopKind::Bridge => hashes.add(top.name, &[top.text.as_bytes()]),
                TopKind::Everywhere => hashes.add(ALL, &[top.text.as_bytes()]),
                TopKind::Secret | TopKind::ForRules => {}
            }
        }
        let mut unnamed: BTreeSet<&str> = facts.values.keys().map(String::as_str).collect();
        for (user, secret) in named.into_iter().chain(logins(system)) {
            let (text, print) =
                (secrets.get(secret).unwrap_or(&""), facts.values.get(secret).map_or("", String::as_str));
            hashes.add(user, &[secret.as_bytes(), text.as_bytes(), print.as_bytes()]);
            unnamed.remove(secret);
        }
        // Values that no component names, such as files of TLS and error pages.
        for name in unnamed {
            hashes.add(ALL, &[name.as_bytes(), facts.values[name].as_bytes()]);
        }
        hashes.add_unsaid(checked);
        for name in plan::salts(system) {
            hashes.add_keyed(&name, &self.values.salt(&name).unwrap_or_default());
        }
        hashes.add_chosen(system, &self.lock.lock);
        for (name, text) in self.templates.replaced() {
            hashes.add(ALL, &[name.as_bytes(), text.as_bytes()]);
        }
        let key = self.values.key().map(|key| key.hmac(b"islands")).unwrap_or_default();
        hashes.add(ALL, &[&key, self.files.hash().unwrap_or_default().as_bytes()]);
        hashes.stamps(&hosts)
    }
}

/// The cluster and the secret of each password of a user or link. A link uses the secret that is named like its user, without naming it.
fn logins(system: &System) -> impl Iterator<Item = (&str, &str)> {
    let users = system.users.values().map(|user| (user.cluster, &user.password));
    let links = system.parameters.values().filter_map(|of| Some((of.cluster, &of.link.as_ref()?.password)));
    users.chain(links).filter_map(|(cluster, password)| {
        Some((system.components[cluster].name.value.as_str(), system.secrets[password.secret()?].name.value.as_str()))
    })
}

/// In the place of a name: all islands. No name is empty.
const ALL: &str = "";

/// The names of hosts, their networks, components and nodes, in islands. Things of one name are in one island.
struct Names<'a> {
    numbers: FxHashMap<&'a str, usize>,
    islands: UnionFind<usize>,
}

impl<'a> Names<'a> {
    /// Joins what the text need not name: nodes with their hosts and components, bridges with their hosts, and forwards by address.
    fn of(system: &'a System) -> Self {
        let most = system.hosts.len() + system.segments.len() + system.components.len() + system.units.len();
        let mut names =
            Self { numbers: FxHashMap::with_capacity_and_hasher(most, FxBuildHasher), islands: UnionFind::new(most) };
        for host in system.hosts.values() {
            names.number(&host.name.value);
        }
        for segment in system.segments.values() {
            if let Some(host) = segment.host() {
                names.join(&segment.name.value, &system.hosts[host].name.value);
            }
        }
        for unit in system.units.values() {
            names.join(&unit.name.value, &system.hosts[unit.host].name.value);
            names.join(&unit.name.value, &system.components[unit.component].name.value);
        }
        for forward in system.forwards.values() {
            for listen in forward.elsewhere.iter().filter_map(|server| server.declared) {
                names.join(
                    &system.units[forward.unit].name.value,
                    &system.units[system.listens[listen].unit].name.value,
                );
            }
        }
        names
    }

    fn number(&mut self, name: &'a str) -> usize {
        let next = self.numbers.len();
        *self.numbers.entry(name).or_insert(next)
    }

    fn join(&mut self, one: &'a str, other: &'a str) {
        let (one, other) = (self.number(one), self.number(other));
        self.islands.union(one, other);
    }

    /// Joins each component with all that it names. Returns the secrets among its words, each after the name of the component: a shared
    /// password joins nothing.
    fn join_by_words(&mut self, tops: &[TopNode<'a>], secrets: &FxHashMap<&str, &str>) -> Vec<(&'a str, &'a str)> {
        let mut used = Vec::new();
        for top in tops.iter().filter(|top| top.kind == TopKind::Component) {
            let own = self.numbers.get(top.name).copied();
            for word in words(top.text) {
                if let Some((own, named)) = own.zip(self.numbers.get(word)) {
                    self.islands.union(own, *named);
                }
                used.extend(secrets.contains_key(word).then_some((top.name, word)));
            }
        }
        used
    }

    /// The hosts that run something, each with the number of its island.
    fn islands_of_hosts(&mut self, system: &'a System) -> Vec<(&'a str, usize)> {
        let mut is_used = vec![false; system.hosts.len()];
        system.units.values().for_each(|unit| is_used[unit.host.index()] = true);
        let used = system.hosts.iter().filter(|(id, _)| is_used[id.index()]).map(|(_, host)| host.name.value.as_str());
        used.filter_map(|name| Some((name, self.island(name)?))).collect()
    }

    /// The number of the island that has a name.
    fn island(&mut self, name: &str) -> Option<usize> {
        Some(self.islands.find_mut(*self.numbers.get(name)?))
    }
}

/// What the files of each island are made from.
struct Hashes<'a> {
    names: Names<'a>,
    /// What all islands depend on.
    shared: Sha256,
    /// The rest, by the number of the island.
    own: FxHashMap<usize, Sha256>,
}

impl Hashes<'_> {
    /// Adds to the island that has this name; to all if none has it.
    fn add(&mut self, name: &str, parts: &[&[u8]]) {
        let hash = self.names.island(name).map_or(&mut self.shared, |island| self.own.entry(island).or_default());
        digest::add(hash, parts);
    }

    /// Adds a value with a key such as `COMPONENT/VIP` to the islands that have a part of the key; to all if none has one.
    fn add_keyed(&mut self, key: &str, value: &[u8]) {
        let mut known: Vec<&str> = key.split('/').filter(|part| self.names.numbers.contains_key(part)).collect();
        known.extend(known.is_empty().then_some(ALL));
        for name in known {
            self.add(name, &[key.as_bytes(), value]);
        }
    }

    /// Adds the values that the text leaves out to the components that have them.
    fn add_unsaid(&mut self, checked: &Checked) {
        let components = checked.system.components.values().filter(|_| !checked.unsaid.is_empty());
        let by_start: BTreeMap<u32, &Component> = components.map(|of| (of.span.start, of)).collect();
        for (span, hash) in &checked.unsaid {
            let around = by_start.range(..=span.start).next_back().filter(|(_, of)| of.span.covers(*span));
            let name = around.map_or(ALL, |(_, of)| &of.name.value);
            self.add(name, &[name.as_bytes(), hash]);
        }
    }

    /// Adds what hacc chose with a view of the whole topology.
    fn add_chosen(&mut self, system: &System, lock: &Lock) {
        let Lock { subnets, addresses, vrids, ports, secrets: _ } = lock;
        for (key, subnet) in subnets {
            self.add_keyed(key, subnet.to_string().as_bytes());
        }
        for (key, address) in addresses {
            self.add_keyed(key, &address.octets());
        }
        vrids.iter().chain(ports).for_each(|(key, number)| self.add_keyed(key, &number.to_le_bytes()));
        // The name of a default network avoids all declared ones.
        system.segments.values().for_each(|segment| self.add(&segment.name.value, &[segment.name.value.as_bytes()]));
        // Each nginx with host networking leaves a port free for each registry.
        self.add(ALL, &[&system.registries().to_le_bytes()]);
    }

    /// The stamps of these hosts, which come with the numbers of their islands.
    fn stamps(self, hosts: &[(&str, usize)]) -> Islands {
        let shared = self.shared.finalize();
        let stamp = |own: &Sha256| Stamp::of(&own.clone().chain_update(shared).finalize().into());
        hosts.iter().filter_map(|(name, island)| Some(((*name).to_owned(), stamp(self.own.get(island)?)))).collect()
    }
}
