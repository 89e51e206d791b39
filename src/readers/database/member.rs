//! The ports and addresses in the settings of each program.

use super::MAX_MEMBERS;
use super::container::Configured;
use super::settings::{part, words};
use crate::readers::compose::Service;
use crate::readers::machines::Member;
use crate::source::Spanned;
use crate::system::{DatabaseAddress, DatabaseMember, DatabaseSettings, Engine};

/// The items of a list such as `a=http://a:2380,b=http://b:2380`; none if one is no address.
pub(super) fn addresses(list: Spanned<&str>, default: Option<u32>) -> Vec<DatabaseAddress> {
    let items = list.value.trim_start_matches("gcomm://").split('?').next().unwrap_or_default();
    let items = items.split([',', ' ', '\n', '"', '\'']).filter(|item| !matches!(*item, "" | "[" | "]"));
    let found = items.map(|item| {
        let (name, url) = item.split_once('=').unwrap_or(("", item));
        let rest = url.rsplit("://").next()?.trim_end_matches('/').trim_start_matches('-');
        let (host, port) = match rest.rsplit_once(':').filter(|(host, _)| !host.contains(':') || host.ends_with(']')) {
            Some((host, port)) => (host, Some(port.parse::<u16>().ok()?.into())),
            None => (rest, default),
        };
        let host = if host.is_empty() { "*".to_owned() } else { host.trim_matches(['[', ']']).to_ascii_lowercase() };
        let is_host = host.chars().all(|c| c.is_ascii_alphanumeric() || "*-._:".contains(c));
        is_host.then(|| DatabaseAddress {
            name: name.to_owned(),
            host,
            port,
            span: part(list, item).span,
            member: None,
        })
    });
    found.collect::<Option<Vec<_>>>().filter(|all| all.len() <= MAX_MEMBERS).unwrap_or_default()
}

/// The settings of a Sentinel for each of its primaries, without the name in the keys.
fn per_primary(all: &DatabaseSettings) -> Vec<DatabaseSettings> {
    let monitors = all.values.iter().filter_map(|(key, of)| Some((key.strip_prefix("sentinel.monitor ")?, of.span)));
    let is_open = all.is_open || monitors.clone().count() > MAX_MEMBERS;
    let each = monitors.take(MAX_MEMBERS).map(|(name, at)| {
        let mut own = DatabaseSettings { is_open, ..DatabaseSettings::default() };
        for (key, value) in &all.values {
            match key.split_once(' ').unwrap_or((key, name)) {
                (key, of) if of == name => own.values.insert(key.to_owned(), value.clone()),
                (_, of) if all.lacks(&format!("sentinel.monitor {of}")) => {
                    own.values.insert("sentinel.unmonitored".to_owned(), value.clone())
                }
                _ => None,
            };
        }
        let quorum = own.get("sentinel.monitor").and_then(|line| words(line).get(2).copied());
        let quorum = quorum.map_or(Spanned::new(None, at), |word| word.map(|text| Some(text.to_owned())));
        own.values.insert("sentinel.quorum".to_owned(), quorum);
        own.values.insert("sentinel.name".to_owned(), Spanned::new(Some(name.to_owned()), at));
        own
    });
    Some(each.collect::<Vec<_>>()).filter(|each| !each.is_empty()).unwrap_or_else(|| vec![all.clone()])
}

/// The members that a container or a machine stands for, each still in no cluster.
pub(super) fn all(found: &Configured, member: &Member, service: Option<&Service>) -> Vec<DatabaseMember> {
    let copies = service.and_then(|of| of.scale.as_ref().or_else(|| of.deploy.as_ref()?.replicas.as_ref()));
    let is_isolated = service.is_some_and(|of| of.network_mode.is_none());
    let each = per_primary(&found.layer.settings).into_iter().map(|settings| {
        let mut one = DatabaseMember {
            engine: found.layer.engine,
            name: member.name.clone(),
            cluster: 0,
            settings,
            release: found.release.clone(),
            project: member.service.filter(|_| is_isolated).map(|(project, _)| project),
            copies: copies.map_or(Some(1), |count| count.value),
            port: None,
            peer_port: None,
            binds: Vec::new(),
            announced: Vec::new(),
            peers: Vec::new(),
        };
        // Redis Cluster keeps its members in its data.
        one.settings.is_open |= one.settings.on("cluster-enabled").is_some();
        connect(&mut one);
        one
    });
    each.collect()
}

fn connect(member: &mut DatabaseMember) {
    let settings = &member.settings;
    let list = |keys: &str, port: Option<u32>| -> Vec<DatabaseAddress> {
        keys.split(' ').filter_map(|key| settings.get(key)).flat_map(|list| addresses(list, port)).collect()
    };
    let number = |key: &str, default: u32| settings.place(key).map_or(Some(default), |_| settings.number(key, default));
    let port_in = |key: &str, default: u32| match settings.place(key) {
        Some(_) => list(key, Some(default)).first().and_then(|first| first.port),
        None => Some(default),
    };
    match member.engine {
        Engine::Redis | Engine::Sentinel => {
            let (default, primary, prefix) = match member.engine {
                Engine::Redis => (6_379, "replicaof", "replica-"),
                _ => (26_379, "sentinel.monitor", "sentinel."),
            };
            let port = number("port", default).filter(|_| settings.place("tls-port").is_none());
            (member.port, member.peer_port, member.binds) = (port, port, list("bind", port));
            let announced = port.and_then(|port| number(&format!("{prefix}announce-port"), port));
            member.announced = list(&format!("{prefix}announce-ip"), announced);
            member.peers = match settings.get(primary).map(words).as_deref() {
                Some([host, port, ..]) => port.value.parse().map_or_default(|port| addresses(*host, Some(port))),
                _ => list("image.host", number("image.port", 6_379)),
            };
        }
        Engine::Patroni => {
            (member.port, member.peer_port) = (port_in("postgresql.listen", 5_432), port_in("restapi.listen", 8_008));
            member.binds = list("postgresql.listen", member.port);
            member.announced = list("postgresql.connect-address restapi.connect-address", Some(5_432));
            let mut keys = "etcd3.url etcd3.hosts etcd3.host etcd.url etcd.hosts etcd.host".split(' ');
            let key = keys.find(|key| settings.place(key).is_some()).unwrap_or_default();
            member.peers = list(key, number(&key.replace("hosts", "host").replace("host", "port"), 2_379));
        }
        Engine::Etcd => {
            (member.port, member.peer_port) =
                (port_in("listen-client-urls", 2_379), port_in("listen-peer-urls", 2_380));
            member.binds = list("listen-peer-urls", None);
            member.announced = list("initial-advertise-peer-urls", None);
            member.peers = list("initial-cluster", None);
        }
        Engine::Galera => {
            member.announced = list("wsrep-node-address", Some(4_567));
            let is_usual = settings.place("wsrep-provider-options").is_none();
            member.port = number("port", 3_306);
            member.peer_port = port_in("wsrep-node-address", 4_567).filter(|_| is_usual);
            member.peers = list("wsrep-cluster-address", member.peer_port);
        }
        Engine::Mongo => {
            let has_role = |role: &str| settings.on(role).or(settings.is("sharding.clusterrole", role)).is_some();
            let port =
                number("net.port", 27_017 + u32::from(has_role("shardsvr")) + 2 * u32::from(has_role("configsvr")));
            (member.port, member.peer_port) = (port, port);
            if settings.on("net.bindipall").is_none() {
                member.binds = list("net.bindip", port);
            }
            member.announced = list("image.announce", port);
            member.peers = list("image.host", number("image.port", 27_017));
        }
    }
}
