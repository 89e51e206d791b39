//! Databases of `use`: their nodes fail like brokers, and a majority has to be left.

use hacc::prove::{Inputs, missed};
use hacc::values::FailureKind;

use super::{answer, breaking, entry, told, written};

/// Three hosts with a database, and a balancer on each.
fn shop(piece: &str, port: &str) -> String {
    format!(
        r#"topology "shop"
host "a" address="192.168.10.11"
host "b" address="192.168.10.12"
host "c" address="192.168.10.13"
network "lan" subnet="192.168.10.0/24"
use "{piece}" name="db" network="lan" {{ on "a" "b" "c"; }}
haproxy "lb" version="3.2.26" {{
    attach "lan"
    node "lb1" on="a"
    node "lb2" on="b"
    node "lb3" on="c"
    vip "entry" "192.168.10.100"
    listen "db" port=15000 to="db/{port}"
}}"#
    )
}

#[test]
fn an_entry_survives_one_server_and_not_two() {
    for (piece, port) in [("galera", "sql"), ("patroni", "sql"), ("redis", "redis"), ("mongodb", "mongo")] {
        let cluster = written(&shop(piece, port));
        let proof = answer(&cluster, 2, None);
        let database = entry(&proof, "lb/entry");
        assert_eq!(database.survives(2), Some(1), "{piece}: {:?}", breaking(&cluster.0, database));
        let servers = ["db1", "db2", "db3"].map(str::to_owned).to_vec();
        let found = database
            .breaking
            .iter()
            .find(|of| of.things.iter().all(|thing| servers.contains(&thing.name(&cluster.0).to_owned())));
        let story = told(found.unwrap_or_else(|| panic!("{piece}: {:?}", breaking(&cluster.0, database))));
        assert!(story.contains("1 of 3 nodes of `db` is left, and 2 are needed"), "{piece}: {story}");
        assert!(proof.assumptions.iter().any(|(text, _)| text.contains("elect another writer")), "{piece}");
    }
}

#[test]
fn each_kind_of_failure_is_tried() {
    let cluster = written(&shop("galera", "sql"));
    for kind in [FailureKind::Container, FailureKind::Host, FailureKind::Disk] {
        let proof = answer(&cluster, 1, Some(kind));
        let database = entry(&proof, "lb/entry");
        assert_eq!(database.survives(1), Some(1), "{kind:?}");
        let named = database.cases.iter().flat_map(|case| &case.things).map(|thing| thing.name(&cluster.0));
        let expected = if kind == FailureKind::Host { "a" } else { "db1" };
        assert!(named.clone().any(|name| name == expected), "{kind:?}: {:?}", named.collect::<Vec<_>>());
    }
}

#[test]
fn what_a_database_can_lose_is_not_known() {
    let (system, derived) = written(&format!("{}\nexpect \"lb/entry db\" loses=\"nothing\"", shop("redis", "redis")));
    let missed = missed(&system, &derived, &[], Inputs::default());
    let messages: Vec<String> = missed.iter().map(|missed| missed.told().message).collect();
    assert_eq!(messages, ["hacc cannot prove that `lb/entry` loses nothing"]);
}
