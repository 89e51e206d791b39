//! Witnesses vote and have no data; pieces have any number of members.

use hacc::prove::{Observed, Thing, Verdict, forecast};
use hacc::values::FailureKind;

use super::databases::shop;
use super::{answer, entry, told, written};

const PIECES: [(&str, &str); 4] = [("galera", "sql"), ("patroni", "sql"), ("redis", "redis"), ("mongodb", "mongo")];
const ALONE: &str = "synchronous=#true alone=#true";

/// Nodes on `a` and `b`, which name their witness.
fn pair(failover: &str, witness: &str) -> String {
    let services = format!(
        r#"service "db" image="shop/db:1.0" needs=2 {{
            attach "lan"; node "db1" on="a"; node "db2" on="b"; volume "data" at="/data"
            port "sql" 3306 single=#true {{ role kind="http" port="state"; }}
            port "state" 9200
            env "WITNESS" to="tie/vote"
            failover typical="40s" worst="90s" {failover}
        }}
        service "tie" image="shop/db:1.0" witness-of="db" {{
            attach "lan"; node "tie1" on="{witness}"; port "vote" 4567 peers=#true; volume "state" at="/data"
        }}"#
    );
    let text = shop("galera", "sql");
    text.lines().map(|line| if line.starts_with("use ") { &services } else { line }).collect::<Vec<_>>().join("\n")
}

#[test]
fn a_witness_helps_on_a_third_host_if_writes_do_not_wait_for_a_replica() {
    for (failover, host, cause) in [
        (ALONE, "c", None),
        ("synchronous=#false", "c", None),
        (ALONE, "a", Some("1 of 3 voters of `db` is left, and 2 are needed")),
        ("synchronous=#true", "c", Some("a witness cannot confirm a write")),
    ] {
        let proof = answer(&written(&pair(failover, host)), 1, None);
        let proved = entry(&proof, "lb/entry");
        let story: String = proved.breaking.iter().map(told).collect();
        assert_eq!(proved.verdict, cause.map_or(Verdict::Yes, |_| Verdict::No), "{failover} {story} {:?}", proved.gaps);
        assert!(cause.is_none_or(|cause| story.contains(cause)), "{story}");
        assert_eq!((proof.entries.len(), proof.singles.len()), (1, 0));
    }
}

#[test]
fn the_witness_can_fail_too() {
    // With a second route, the search asks only those that a failure can affect.
    let cluster = written(&pair(ALONE, "c").replace("listen ", "listen \"more\" port=15001 to=\"db/sql\"; listen "));
    let proof = answer(&cluster, 2, Some(FailureKind::Container));
    let has_witness = |things: &[Thing]| things.iter().any(|of| of.name(&cluster.0) == "tie1");
    assert!(proof.entries[0].breaking.iter().any(|of| of.size == 2 && has_witness(&of.things)));
    let case = proof.entries[0].cases.iter().find(|of| has_witness(&of.things)).unwrap();
    assert!(case.downtime.unwrap().typical >= 40_000);
}

#[test]
fn a_silent_node_has_its_own_typical_time() {
    let text = pair(&format!("{ALONE} silent=\"70s\""), "c");
    for (kind, seconds) in [(FailureKind::Container, 40..50), (FailureKind::Host, 70..80)] {
        let typical = entry(&answer(&written(&text), 1, Some(kind)), "lb/entry").downtime.typical;
        assert!(seconds.contains(&(typical / 1000)), "{typical}");
    }
    assert!(crate::common::errors(&[("main.kdl", &text.replace("70s", "91s"))]).contains("failover-times"));
}

#[test]
fn writes_have_one_copy_while_a_node_is_down() {
    for (failover, has_cost) in [(ALONE, true), ("synchronous=#true", false)] {
        let cluster = written(&pair(failover, "c"));
        let one = answer(&cluster, 1, None);
        assert!(entry(&one, "lb/entry").losses.is_empty());
        assert_eq!(one.assumptions.iter().any(|(text, _)| text.contains("with only one copy")), has_cost);
        let two = answer(&cluster, 2, None);
        assert_eq!(entry(&two, "lb/entry").losses.iter().any(|of| of.what == "the last writes to `db`"), has_cost);
    }
}

#[test]
fn a_host_may_stop_while_the_other_voters_run() {
    let (system, derived) = written(&pair(ALONE, "c"));
    for (down, host, expected) in [
        ("", "c", "yes: enough other members are healthy; downtime"),
        ("", "a", "yes: enough other members are healthy; new writes to `db` would have one copy"),
        ("tie1", "a", "no: `db` would have 1 of 3 members, and needs 2"),
        ("db1", "c", "no: `db` would have 1 of 3 members, and needs 2"),
    ] {
        let units = system.units.iter().filter(|(_, of)| of.name.value == down);
        let observed =
            Observed { down: units.map(|(id, _)| (id, hacc::prove::Fault::Stops)).collect(), ..Observed::default() };
        let hosts = system.hosts.iter().filter(|(_, of)| of.name.value == host).map(|(id, _)| Thing::Host(id));
        let said = forecast(&system, &derived, &[], &observed, &[hosts.collect()])[0].to_string();
        assert!(said.starts_with(expected), "{down} {host}: {said}");
    }
}

#[test]
fn each_piece_survives_the_loss_of_one_of_two_rooms() {
    for (piece, port) in PIECES {
        let text =
            shop(piece, port).replace(r#"{ on "a" "b" "c"; }"#, r#"witness="c" writes-alone=#true { on "a" "b"; }"#);
        let proof = answer(&written(&text), 1, None);
        let proved = entry(&proof, "lb/entry");
        let keeps = if port == "sql" { Verdict::Yes } else { Verdict::No };
        assert_eq!((proved.verdict, proved.keeps_data()), (Verdict::Yes, keeps), "{piece}: {:?}", proved.gaps);
        assert!(
            keeps == Verdict::No || proof.assumptions.iter().any(|(text, _)| text.contains("only one copy")),
            "{piece}"
        );
    }
}

#[test]
fn a_fifth_vote_helps_unless_a_write_waits_for_a_majority() {
    let five = r#"witness="e" { on "a" "b" "c" "d"; }
        host "d" address="192.168.10.14"; host "e" address="192.168.10.15""#;
    for (piece, port) in PIECES {
        let cluster = written(&shop(piece, port).replace(r#"{ on "a" "b" "c"; }"#, five));
        let proof = answer(&cluster, 2, Some(FailureKind::Host));
        assert_eq!(entry(&proof, "lb/entry").survives, Some(if piece == "mongodb" { 1 } else { 2 }), "{piece}");
    }
}

#[test]
fn five_members_on_another_port_survive_two_hosts() {
    let five = r#"port=7000 { on "a" "b" "c" "d" "e"; }
        host "d" address="192.168.10.14"; host "e" address="192.168.10.15""#;
    for (piece, port) in PIECES {
        let cluster = written(&shop(piece, port).replace(r#"{ on "a" "b" "c"; }"#, five));
        let proof = answer(&cluster, 2, Some(FailureKind::Host));
        let proved = entry(&proof, "lb/entry");
        assert_eq!(proved.verdict, Verdict::Yes, "{piece}: {:?}", proved.gaps);
    }
}
