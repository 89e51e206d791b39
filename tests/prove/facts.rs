//! Measured with keepalived 2.2.7 in two network namespaces: does the VIP move if the service of its holder fails?

use hacc::values::FailureKind;

use super::{answer, entry, told, written};

/// Settings of the holder and of the other member; whether the VIP moved; a word of the reason if it did not.
const ROWS: [(&str, &str, &str, Option<&str>); 12] = [
    ("nopreempt=#false", "priority=150 weight=-10", "priority=100 weight=-10", Some("from 150 to 140")),
    ("nopreempt=#false", "priority=110 weight=-10", "priority=100 weight=-10", Some("from 110 to 100")),
    ("nopreempt=#false", "priority=110 weight=-11", "priority=100 weight=-11", None),
    ("nopreempt=#false", "priority=101 weight=2", "priority=100 weight=2", None),
    ("nopreempt=#false", "priority=150 weight=2", "priority=140 weight=2", Some("from 152 to 150")),
    ("nopreempt=#false", "priority=150", "priority=100", None),
    ("nopreempt=#true", "priority=150 weight=-60", "priority=100 weight=-60", Some("`nopreempt` makes it wait")),
    ("nopreempt=#true", "priority=150", "priority=100", None),
    ("nopreempt=#false", "priority=150 state=\"MASTER\"", "priority=100 state=\"MASTER\"", None),
    ("nopreempt=#false", "priority=101 weight=-10", "priority=100 weight=-10", None),
    ("nopreempt=#false", "priority=150 vrid=51", "priority=100 vrid=52", Some("another VRID")),
    (
        "nopreempt=#false",
        "priority=150 advert=\"1s\"",
        "priority=100 advert=\"2s\"",
        Some("another interval of adverts"),
    ),
];

#[test]
fn every_row_has_its_answer() {
    for (both, one, two, reason) in ROWS {
        let text = format!(
            r#"topology "t"
            host "m1" address="192.168.10.11"
            host "m2" address="192.168.10.12"
            network "lan" subnet="192.168.10.0/24"
            haproxy "lb" version="3.0.11" {{
                attach "lan"
                node "lb1" on="m1"
                node "lb2" on="m2"
                vip "entry" "192.168.10.100" {both} {{ member "lb1" {one}; member "lb2" {two}; }}
            }}"#
        );
        let proof = answer(&written(&text), 1, Some(FailureKind::Process));
        let vip = entry(&proof, "lb/entry");
        match (reason, vip.breaking.first()) {
            (None, None) => assert!(vip.downtime.worst > 0, "{one}; {two}: the VIP moves, which takes time"),
            (Some(reason), Some(breaking)) => {
                let story = told(breaking);
                assert!(story.contains(reason), "{both}; {one}; {two}:\n{story}");
            }
            (_, breaking) => panic!("{both}; {one}; {two}: {breaking:#?}"),
        }
    }
}

/// How long the VIP was at no member, or at one whose service had failed: measured from the failure on.
#[test]
fn the_vip_moves_in_the_measured_time() {
    for (one, two, measured) in [
        ("priority=110 weight=-11", "priority=100 weight=-11", 3_460),
        ("priority=101 weight=2", "priority=100 weight=2", 3_410),
        ("priority=150", "priority=100", 790),
    ] {
        let text = format!(
            r#"topology "t"
            host "m1" address="192.168.10.11"
            host "m2" address="192.168.10.12"
            network "lan" subnet="192.168.10.0/24"
            haproxy "lb" version="3.0.11" {{
                attach "lan"
                node "lb1" on="m1"
                node "lb2" on="m2"
                vip "entry" "192.168.10.100" nopreempt=#false {{
                    check every="1s" fall=1 script="/usr/bin/true"
                    member "lb1" {one}
                    member "lb2" {two}
                }}
            }}"#
        );
        let proof = answer(&written(&text), 1, Some(FailureKind::Process));
        let failed = entry(&proof, "lb/entry").cases.iter().find(|case| case.fault.word() == "check-fails").unwrap();
        let typical = failed.downtime.unwrap().typical;
        let near = typical.abs_diff(measured) <= 500 || (typical * 2 <= measured * 3 && measured * 2 <= typical * 3);
        assert!(near, "{one}; {two}: measured {measured} ms, predicted {typical} ms");
    }
}
