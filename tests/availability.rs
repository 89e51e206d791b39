//! What still works after something failed.

use camino::Utf8Path;
use hacc::derive::Derived;
use hacc::derive::availability::{Availability, Clusters, Entry, Failure, Failures, Holders, Served, Stop};
use hacc::source::SourceMap;
use hacc::system::{Host, Id, Lock, System, Unit, VrrpClaim};
use hacc::topology::build;
use hacc::world::Memory;

fn system(text: &str) -> System {
    let world = Memory::new().file("topo.kdl", text);
    let topology = hacc::topology::load(&world, Utf8Path::new("topo.kdl"), &mut SourceMap::new())
        .unwrap_or_else(|errors| panic!("{text}\n{errors:#?}"));
    build(&topology, &Lock::default()).unwrap().system
}

mod clusters {
    use super::*;

    /// What clients of brokers get while so many of them run.
    fn brokers(version: &str, size: usize, settings: &str) -> Vec<Served> {
        let nodes: Vec<String> = (1..=size).map(|n| format!("node \"mq{n}\"")).collect();
        let system = system(&format!(
            r#"topology "t"
            host "vm" address="192.168.10.10"
            network "mq" on="vm" subnet="172.30.7.0/24"
            secret "cookie" generate=32
            rabbitmq "mq" version="{version}" on="vm" cookie="cookie" {settings} {{ attach "mq"; {}; }}"#,
            nodes.join("; ")
        ));
        let (id, _) = system.components.iter().next().unwrap();
        let clusters = Clusters::of(&system);
        (0..=size).map(|left| clusters.serves(id, size, left)).collect()
    }

    #[test]
    fn three_brokers_need_two_whatever_they_run() {
        use Served::{Everything, Nothing};
        for version in ["3.8.9", "3.13.7", "4.0.5", "4.2.1", "4.3.6"] {
            assert_eq!(brokers(version, 3, ""), [Nothing, Nothing, Everything, Everything], "{version}");
        }
        let alone = brokers("3.13.7", 3, r#"partition-handling="autoheal""#);
        assert_eq!(alone[1], Nothing, "it goes on, and its membership check lets no client in");
        assert_eq!(brokers("3.13.7", 4, "")[2], Nothing, "half is no majority");
    }

    #[test]
    fn what_one_of_two_brokers_does_alone() {
        let alone = |version: &str, settings: &str| brokers(version, 2, settings)[1];
        assert_eq!(alone("3.10.8", ""), Served::Everything, "Mnesia and autoheal, which is what hacc writes");
        assert_eq!(alone("4.1.0", r#"partition-handling="ignore""#), Served::Everything);
        assert_eq!(alone("3.10.8", r#"partition-handling="pause_minority""#), Served::Nothing);
        assert_eq!(alone("4.2.0", ""), Served::Existing, "Khepri");
        assert_eq!(alone("4.3.6", ""), Served::Existing);
        let heeded = alone("4.2.0", r#"partition-handling="pause_minority""#);
        assert_eq!(heeded, Served::Existing, "Khepri heeds no partition handling");
    }

    #[test]
    fn a_line_counts_more_than_a_property() {
        let system = system(
            r#"topology "t"
            host "vm" address="192.168.10.10"
            network "mq" on="vm" subnet="172.30.7.0/24"
            secret "cookie" generate=32
            rabbitmq "mq" version="3.13.7" on="vm" cookie="cookie" {
                attach "mq"; node "mq1"; node "mq2"
                set "cluster_partition_handling" "pause_minority"
            }
            consul "kv" version="1.20.6" on="vm" { attach "mq"; node "kv1"; node "kv2"; node "kv3" }
            nginx "edge" version="1.26.3" on="vm" { attach "mq"; node "e1"; node "e2"; stream "amqp" port=5600 to="mq/amqp" }"#,
        );
        let clusters = Clusters::of(&system);
        let serves = |name: &str, left: usize| {
            let (id, component) = system.components.iter().find(|(_, of)| of.name.value == name).unwrap();
            clusters.serves(id, component.units.len(), left)
        };
        assert_eq!(serves("mq", 1), Served::Nothing);
        assert_eq!((serves("kv", 1), serves("kv", 2)), (Served::Nothing, Served::Everything));
        assert_eq!((serves("edge", 0), serves("edge", 1)), (Served::Nothing, Served::Everything));
    }
}

/// The unit of this name.
fn unit(system: &System, name: &str) -> Id<Unit> {
    system.units.iter().find(|(_, unit)| unit.name.value == name).unwrap().0
}

/// Measured with keepalived 2.1.5, 2.2.7, 2.3.3 and 2.3.4 in two network namespaces.
mod vips {
    use super::*;

    /// A VIP of `lb1` and `lb2`, each with what it says for itself, and what is said for both.
    fn balancers(both: &str, one: &str, two: &str) -> System {
        system(&format!(
            r#"topology "t"
            host "vm" address="192.168.10.10"
            network "front" on="vm" subnet="172.30.8.0/24"
            secret "one" literal="first-password"
            secret "two" literal="second-password"
            haproxy "lb" version="3.0.11" on="vm" {{
                attach "front"
                node "lb1" address="172.30.8.11"
                node "lb2" address="172.30.8.12"
                vip "entry" "172.30.8.100" {both} {{ member "lb1" {one}; member "lb2" {two}; }}
            }}"#
        ))
    }

    /// Who holds the VIP after these failures, where `before` held it until then.
    fn masters(system: &System, failed: &[Failure], before: &[&str]) -> Vec<String> {
        let claim = |name: &&str| -> Id<VrrpClaim> {
            let unit = unit(system, name);
            system.vrrps.iter().find(|(_, claim)| claim.unit == unit).unwrap().0
        };
        let derived = Derived::of(system);
        let availability = Availability::of(system, &derived);
        let failures = Failures::of(system, failed.iter().copied());
        let before = Holders::from_iter([(0, before.iter().map(claim).collect())]);
        let masters = availability.after(&failures, &before).masters(0);
        masters.into_iter().map(|id| system.units[system.vrrps[id].unit].name.value.clone()).collect()
    }

    #[test]
    fn whether_the_vip_leaves_a_holder_whose_service_died() {
        for (one, two, moves) in [
            ("priority=150 weight=-10", "priority=100 weight=-10", false),
            // Of two that are equal, the holder stays.
            ("priority=110 weight=-10", "priority=100 weight=-10", false),
            ("priority=110 weight=-11", "priority=100 weight=-11", true),
            ("priority=101 weight=2", "priority=100 weight=2", true),
            ("priority=150 weight=2", "priority=140 weight=2", false),
            ("priority=150", "priority=100", true),
            ("priority=100 weight=-10", "priority=100 weight=-10", true),
            ("priority=150 state=\"MASTER\"", "priority=100 state=\"MASTER\"", true),
            // keepalived takes 100 for what is out of range.
            ("priority=500 weight=-10", "priority=100 weight=-10", true),
            ("priority=255 weight=-60", "priority=254 weight=-60", false),
        ] {
            let system = balancers("nopreempt=#false", one, two);
            let dead = [Failure::Program(unit(&system, "lb1"))];
            assert_eq!(masters(&system, &dead, &["lb1"]), [if moves { "lb2" } else { "lb1" }], "{one}; {two}");
        }
        for (weight, moves) in [("weight=-60", false), ("", true)] {
            let system = balancers("nopreempt=#true", &format!("priority=150 {weight}"), "priority=100");
            let dead = [Failure::Program(unit(&system, "lb1"))];
            assert_eq!(masters(&system, &dead, &["lb1"]), [if moves { "lb2" } else { "lb1" }], "nopreempt, {weight}");
        }
    }

    #[test]
    fn who_has_it_again_after_a_recovery() {
        for (both, holder) in [("nopreempt=#true", "lb2"), ("nopreempt=#false", "lb1")] {
            let system = balancers(both, "priority=150", "priority=100");
            assert_eq!(masters(&system, &[], &["lb2"]), [holder], "{both}");
            assert_eq!(masters(&system, &[], &[]), ["lb1"], "{both}, both start");
        }
    }

    #[test]
    fn members_that_do_not_hear_each_other_all_hold_it() {
        for (both, one, two) in [
            ("", "vrid=51", "vrid=52"),
            ("", "auth=\"one\"", "auth=\"two\""),
            ("", "auth=\"one\"", ""),
            ("", "advert=\"1s\"", "advert=\"2s\""),
            ("", "version=2", "version=3"),
            ("", "unicast=#true", "unicast=#false"),
        ] {
            let system = balancers(both, one, two);
            assert_eq!(masters(&system, &[], &[]).len(), 2, "{one}; {two}");
        }
        for (both, one, two) in [
            ("", "prefix=24", "prefix=32"),
            ("version=3", "advert=\"1s\"", "advert=\"2s\""),
            ("", "instance=\"VI_1\"", "instance=\"VI_2\""),
            ("", "state=\"MASTER\"", "state=\"MASTER\""),
        ] {
            let system = balancers(both, one, two);
            assert_eq!(masters(&system, &[], &[]), ["lb1"], "{both}; {one}; {two}");
        }
    }

    /// A wrong peer matters only for the adverts of the better member.
    #[test]
    fn a_peer_that_is_nobody() {
        let wrong = "{ peer \"172.30.8.99\"; }";
        let split = balancers("unicast=#true", &format!("priority=150 {wrong}"), "priority=100");
        assert_eq!(masters(&split, &[], &[]), ["lb1", "lb2"]);
        let heard = balancers("unicast=#true", "priority=150", &format!("priority=100 {wrong}"));
        assert_eq!(masters(&heard, &[], &[]), ["lb1"]);
    }

    #[test]
    fn where_the_network_between_them_breaks() {
        let system = balancers("", "priority=150", "priority=100");
        let (one, two) = (unit(&system, "lb1"), unit(&system, "lb2"));
        assert_eq!(masters(&system, &[Failure::Between(two, one)], &["lb1"]), ["lb1", "lb2"]);
        let segment = system.vrrps.values().next().unwrap().segment;
        assert_eq!(masters(&system, &[Failure::Link(one, segment)], &["lb1"]), ["lb2"], "keepalived sees its link");
        assert!(masters(&system, &[Failure::Segment(segment)], &["lb1"]).is_empty());
        assert!(masters(&system, &[Failure::Unit(one), Failure::Keepalived(two)], &["lb1"]).is_empty());
    }
}

/// What a client gets that comes in from another machine.
mod clients {
    use super::*;

    const SHOP: &str = r#"topology "shop"
        host "vm" address="192.168.10.10"
        network "front" on="vm" subnet="172.30.8.0/24"
        secret "cookie" generate=32
        rabbitmq "mq" version="VERSION" cookie="cookie" { attach "front"; node "mq1"; node "mq2"; node "mq3"; }
        haproxy "lb" version="3.2.26" {
            attach "front"; node "lb1"; node "lb2"
            listen "amqp" port=5600 to="mq/amqp"
            vip "entry" "172.30.8.100"
        }
        nginx "edge" version="1.30.4" {
            attach "front"; stream "amqp" port=5672 to="lb/amqp" { publish port=5672 bind="0.0.0.0"; }
        }"#;

    fn stop(version: &str, dead: &[&str]) -> Option<Stop> {
        let system = system(&SHOP.replace("VERSION", version));
        let derived = Derived::of(&system);
        let availability = Availability::of(&system, &derived);
        let failures = Failures::of(&system, dead.iter().map(|name| Failure::Unit(unit(&system, name))));
        let before = Holders::default();
        let after = availability.after(&failures, &before);
        let host: Id<Host> = system.hosts.iter().next().unwrap().0;
        after
            .outage(&[Entry::Host(host, system.publishes.values().next().unwrap().listen)], None)
            .map(|outage| outage.stop)
    }

    #[test]
    fn one_of_each_may_fail_behind_the_entry() {
        for version in ["3.10.8", "4.3.6"] {
            let ask = |dead: &[&str]| stop(version, dead);
            assert_eq!([ask(&[]), ask(&["mq2", "lb1"]), ask(&["mq1", "lb2"])], [None; 3], "{version}");
            assert!(matches!(ask(&["mq1", "mq2"]), Some(Stop::Minority(_))), "{version}");
            assert!(matches!(ask(&["lb1", "lb2"]), Some(Stop::NoServer(_))), "{version}");
            assert_eq!(ask(&["edge"]), Some(Stop::Down), "{version}: there is one entry");
        }
    }
}
