//! The consequence of a change for a running cluster: only what is certain, in one sentence.

mod holder;
mod link;
mod upgrade;

use crate::lint::{connecting, unnoticed};
use crate::system::{Program, System, Unit};
use crate::values::Side;

use super::Sort;
use super::compare::RawChange;
use super::items::{FactValue, Item, Kind};
use super::labels::{
    CHECK_EVERY, CHECK_FALL, CHECK_FAST, CHECK_KIND, CHECK_STEPS, CHECK_TIMEOUT, COOKIE, ENCRYPT, MONITORING,
    MONITORING_EVERY, MONITORING_PORT, PAGE_AFTER, REGISTRY, REGISTRY_PLATFORM, TIMEOUT_CONNECT, WARN_AFTER,
};
use super::portrait::{ACCESS, ORDER, PREFER, access_effect};

const OF_MONITORING: [&str; 5] = [MONITORING, MONITORING_PORT, MONITORING_EVERY, PAGE_AFTER, WARN_AFTER];

/// The names of volumes contain that of the topology. Packages have none.
pub(super) fn topology_renamed(was: &System) -> Option<String> {
    let all = if was.hosts.values().any(|host| host.packages.is_some()) { "every container" } else { "everything" };
    was.units.iter().any(|(unit, _)| !was.is_packaged(unit)).then(|| {
        let was = &was.name.value;
        format!("volumes get new names: {all} starts with an empty disk, and the data remain in the volumes `{was}-…`")
    })
}

pub(super) fn unit_renamed(program: Program, unit: &Unit, name: &str) -> Option<String> {
    let was = &unit.name.value;
    (program == Program::Rabbitmq).then(|| {
        format!(
            "`rabbit@{name}` is a new Erlang node, which cannot use the data of `{was}`; the cluster counts that as a \
             stopped member until `rabbitmqctl forget_cluster_node rabbit@{was}`"
        )
    })
}

pub(super) fn unit_removed(program: Program, unit: &Unit) -> Option<String> {
    let name = &unit.name.value;
    (program == Program::Rabbitmq).then(|| {
        format!("the cluster counts it as a stopped member until `rabbitmqctl forget_cluster_node rabbit@{name}`")
    })
}

/// What follows from a change.
///
/// `packaged`: whether a node of its component runs as a package.
pub(super) fn of(draft: &RawChange<'_, '_>, packaged: bool) -> Option<String> {
    let thing = draft.thing()?;
    let what = draft.what.map_or("", |what| what.0);
    match (draft.sort, thing.key.kind) {
        (_, Kind::Topology) if OF_MONITORING.contains(&what) => {
            Some("after the steps, update the files of `prometheus.d` in your Prometheus, and reload it".to_owned())
        }
        (_, Kind::Topology) if [REGISTRY, REGISTRY_PLATFORM].contains(&what) => {
            Some("the images get other names; a registry needs `hacc images --push` before the steps".to_owned())
        }
        (_, Kind::Topology) if what == "recipients" => Some(
            "each recipient can read all generated secrets; after you remove a key, rotate them (`hacc secret list`)"
                .to_owned(),
        ),
        (Sort::Removed, Kind::Shovel | Kind::Upstream) => Some(link::removed(thing)),
        (Sort::Removed, _) => removed(thing).map(str::to_owned),
        (_, Kind::Shovel | Kind::Upstream) => Some(link::changed(thing, draft.sort, what)),
        (Sort::Moved, Kind::Component(program)) => moved(program, draft),
        (Sort::Changed, Kind::Component(_)) if what == ACCESS => Some(access_effect(draft.new?).to_owned()),
        (Sort::Changed, Kind::Queue) => Some(unchanged("queue", "messages")),
        (Sort::Changed, Kind::Exchange) => Some(unchanged("exchange", "bindings")),
        (Sort::Changed, Kind::Component(Program::Rabbitmq)) => match (what, draft.old, draft.new) {
            ("version", Some(FactValue::Version(old)), Some(FactValue::Version(new))) => {
                if packaged {
                    upgrade::packaged(*old, *new)
                } else {
                    upgrade::rabbitmq(*old, *new)
                }
            }
            (COOKIE, ..) => Some(cookie(draft.things.1?)),
            _ => None,
        },
        (Sort::Changed, Kind::Component(program)) if what == "version" => match (draft.old, draft.new) {
            (Some(FactValue::Version(old)), Some(FactValue::Version(new))) => {
                upgrade::way(program.info().upgrade_path?(*old, *new))
            }
            _ => None,
        },
        (Sort::Changed, Kind::Component(Program::Consul)) if what == ENCRYPT => Some(match (draft.old, draft.new) {
            (Some(_), Some(_)) => {
                "a server that restarts with the new key cannot rejoin until the running ones have it too (README.txt, \
                 ROTATE THE GOSSIP KEY)"
                    .to_owned()
            }
            _ => "servers with and without a key cannot connect: the whole cluster has to stop".to_owned(),
        }),
        (Sort::Changed, Kind::Component(Program::Consul)) if what == "acl" => Some(
            match (draft.old, draft.new) {
                (None, _) => "Consul refuses clients without a token; programs of your own need one from then on",
                (_, None) => "every client that reaches Consul can read and change its data",
                _ => "all tokens of hacc are replaced, also that of Prometheus; tokens that you have created stay",
            }
            .to_owned(),
        ),
        (Sort::Changed, Kind::Listen) if what == "side" && draft.new == Some(&FactValue::Text(Side::Public.word())) => {
            Some("anyone outside can connect to this port, and firewall.nft admits them".to_owned())
        }
        (Sort::Changed, Kind::Vip) => vip(what, draft),
        (Sort::Changed, Kind::Listen) if [CHECK_EVERY, CHECK_FAST, CHECK_TIMEOUT, CHECK_FALL].contains(&what) => {
            let (old, new) = (dead_server(draft.things.0?)?, dead_server(draft.things.1?)?);
            let (old, new) = (FactValue::Time(old), FactValue::Time(new));
            (old != new).then(|| format!("a dead server can still get connections for up to {new} (before: {old})"))
        }
        _ => None,
    }
}

/// What clients notice of the deletion of a definition.
fn removed(thing: &Item<'_>) -> Option<&'static str> {
    match thing.key.kind {
        Kind::User | Kind::Permission => Some("clients keep this access until it is deleted in the brokers"),
        Kind::Vhost | Kind::Queue => Some("it stays in the brokers until you delete it with its messages"),
        Kind::Policy if thing.facts.iter().any(|fact| fact.what.1 == "ha-mode") => {
            Some("the queues that it mirrors then have one copy, unless another policy mirrors them")
        }
        _ => None,
    }
}

fn unchanged(what: &str, lost: &str) -> String {
    format!("RabbitMQ does not change an existing {what}: it has to be deleted first, with its {lost}")
}

/// Volumes do not move.
fn moved(program: Program, draft: &RawChange<'_, '_>) -> Option<String> {
    let host = draft.old?;
    match program {
        Program::Rabbitmq => Some(format!(
            "starts with an empty disk there, because the data remain on {host}; the cluster has to forget the old \
             member first (`rabbitmqctl forget_cluster_node`)"
        )),
        _ if program.is_store() => Some(format!("starts with an empty disk there, because the data remain on {host}")),
        _ => None,
    }
}

/// Whether all members have the same value of a fact.
fn agree(thing: &Item<'_>, what: &str) -> bool {
    let mut said = thing.facts.iter().filter(|fact| fact.what.0 == what).map(|fact| &fact.value);
    let first = said.next();
    said.all(|value| Some(value) == first)
}

fn cookie(thing: &Item<'_>) -> String {
    if agree(thing, COOKIE) {
        "brokers with different cookies cannot connect: all of them have to stop before the first one restarts"
            .to_owned()
    } else {
        "brokers with different cookies cannot connect, and form no cluster".to_owned()
    }
}

/// The value of a fact of one member.
fn said<'t, 'a>(thing: &'t Item<'a>, what: &str, member: &str) -> Option<&'t FactValue<'a>> {
    thing.facts.iter().find(|fact| fact.what.0 == what && fact.member == member).map(|fact| &fact.value)
}

fn vip(what: &str, draft: &RawChange<'_, '_>) -> Option<String> {
    let (old, new) = (draft.things.0?, draft.things.1?);
    let by = draft.members.first().copied().unwrap_or_default();
    match what {
        // Version 3 has no password, and reads the interval from the advert.
        "advert" | "auth" | "auth-type" if said(new, "version", by) != Some(&FactValue::Number(2)) => None,
        "source" if said(new, "unicast", by) != Some(&FactValue::Yes(true)) => None,
        "vrid" | "version" | "auth" | "auth-type" | "unicast" | "advert" | "interface" | "source" => {
            // Each member has its own source, so they always differ.
            let meanwhile = what == "source" || agree(new, what);
            Some(apart(if meanwhile { "with the old and the new value" } else { "with different values" }, ""))
        }
        "addresses" => Some(apart(
            if agree(new, what) { "with the old and the new list" } else { "with different lists" },
            " (keepalived before 2.3.3)",
        )),
        "priority" | PREFER | ORDER => holder::changed(old, new),
        "nopreempt" => Some(if draft.new == Some(&FactValue::Yes(true)) {
            "a member with a higher priority does not take the address when it recovers".to_owned()
        } else {
            "a member with a higher priority takes the address when it recovers".to_owned()
        }),
        CHECK_EVERY | CHECK_FALL => {
            let time = |thing| match (said(thing, CHECK_EVERY, by)?, said(thing, CHECK_FALL, by)?) {
                (FactValue::Time(every), FactValue::Number(fall)) => {
                    Some(FactValue::Time(every.saturating_mul(u64::try_from(*fall).ok()?)))
                }
                _ => None,
            };
            let (old, new) = (time(old)?, time(new)?);
            (old != new)
                .then(|| format!("a member with a dead proxy keeps the address for up to {new} (before: {old})"))
        }
        _ => None,
    }
}

/// Members that do not see each other's adverts.
fn apart(which: &str, releases: &str) -> String {
    format!("members {which} do not see each other's adverts{releases}, so each holds the address")
}

/// Milliseconds for which a dead server still gets connections, as in the rule check-too-slow.
fn dead_server(thing: &Item<'_>) -> Option<u64> {
    let time = |what| if let Some(FactValue::Time(ms)) = thing.get(what) { Some(*ms) } else { None };
    let Some(FactValue::Number(fall)) = thing.get(CHECK_FALL) else { return None };
    let (every, fast, timeout) = (time(CHECK_EVERY)?, time(CHECK_FAST)?, time(CHECK_TIMEOUT)?);
    let only_connects = thing.get(CHECK_KIND) == Some(&FactValue::Text("tcp")) && thing.get(CHECK_STEPS).is_none();
    let timeout = if only_connects { connecting(every, timeout, time(TIMEOUT_CONNECT)) } else { timeout };
    Some(unnoticed(every, fast, timeout, *fall))
}
