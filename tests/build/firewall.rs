//! The sources of each port, and what a change says of the rules. `tests/programs/firewall` loads them.

use crate::common::site::{Site, Tree, changed};

/// `hacc build` refuses a program on a public address, unless the user loads the rules.
fn wall() -> String {
    include_str!("../data/lab/firewall.kdl").replace(" public=", " firewall=\"external\" public=")
}

/// The table of a host, with `|` between its columns.
pub fn rows(tree: &Tree, host: &str) -> String {
    let lines = tree[&format!("{host}/firewall.txt")].text.lines();
    let row =
        |line: &str| line.split("  ").map(str::trim).filter(|cell| !cell.is_empty()).collect::<Vec<_>>().join("|");
    lines.map(row).collect::<Vec<_>>().join("\n")
}

/// The addresses that a port of a host admits.
fn sources(tree: &Tree, host: &str, port: &str) -> String {
    let rows = rows(tree, host);
    let rows = rows.lines().filter(|row| row.starts_with(&format!("{port}|")));
    let mut all: Vec<&str> = rows.flat_map(|row| row.rsplit('|').next().unwrap().split(' ')).collect();
    all.sort_unstable();
    all.dedup();
    all.join(" ")
}

fn site() -> Site {
    Site::of(&wall())
}

fn notes(site: &Site) -> Vec<String> {
    let diff: serde_json::Value = serde_json::from_str(&site.run(&["diff", "--format", "json"]).out).unwrap();
    serde_json::from_value(diff["firewall"].clone()).unwrap_or_default()
}

#[test]
fn each_port_has_the_sources_that_connect_to_it() {
    let tree = site().build();
    for (port, expected) in [
        ("tcp 25672", "10.9.0.2 10.9.0.3"),
        ("tcp 15693", "10.9.0.2 10.9.0.3"),
        ("tcp 5672", "10.9.0.2 10.9.0.77 172.30.9.0/24"),
        ("tcp 15692", "10.9.0.4"),
        ("tcp 5600", "10.9.0.0/24 172.30.9.0/24"),
        ("tcp 80", "0.0.0.0/0 ::/0"),
        ("tcp 7000", "10.8.0.0/24 10.9.0.2 2001:db8::77"),
        ("tcp 7001", "10.9.0.2"),
        ("tcp 8500", "10.9.0.2 10.9.0.3 10.9.0.4"),
        ("tcp+udp 8600", "-"),
        ("tcp 9001", "10.9.0.2"),
        ("tcp 28607", "10.9.0.2"),
        ("vrrp 7", "10.9.0.1 10.9.0.2"),
        ("tcp 15672", ""),
    ] {
        assert_eq!(sources(&tree, "m1", port), expected, "{port}");
    }
    assert_eq!(sources(&tree, "m3", "tcp 5672"), "10.9.0.1 10.9.0.2 10.9.0.77");
}

#[test]
fn a_private_entry_admits_the_bridges_of_its_own_host() {
    let more = "network \"b1\" on=\"m1\" subnet=\"172.30.1.0/24\"\nnetwork \"b2\" on=\"m2\" subnet=\"172.30.2.0/24\"\n";
    let tree = Site::of(&(wall() + more)).build();
    assert_eq!(sources(&tree, "m1", "tcp 5600"), "10.9.0.0/24 172.30.1.0/24 172.30.9.0/24");
    assert!(rows(&tree, "m1").contains("|clients|172.30.1.0/24 172.30.9.0/24\n"));
}

#[test]
fn a_new_client_changes_only_the_rules() {
    let site = site();
    let before = site.build();
    assert_eq!(notes(&site), [""; 0]);
    site.edit("admit \"10.9.0.77\"", "admit \"10.9.0.50\" to=\"monitoring\"\nadmit \"10.9.0.77\"");
    assert_eq!(notes(&site), ["after the change, on m1, m2, m3, in the host's folder: nft -f firewall.nft"]);
    let after = site.build();
    assert_eq!(sources(&after, "m2", "tcp 15692"), "10.9.0.4 10.9.0.50");
    let files = changed(&before, &after);
    assert!(files.iter().all(|path| path.contains("/firewall.") || !path.contains('/')), "{files:?}");
}

#[test]
fn a_member_that_moves_is_admitted_before_the_rules_change() {
    let site = site();
    site.build();
    site.edit("node \"mq3\" on=\"m3\"", "node \"mq3\" on=\"m4\"");
    site.edit("node \"kv3\" on=\"m3\"", "node \"kv3\" on=\"m4\"");
    assert_eq!(
        notes(&site),
        [
            "before the change, on m1, m2, m3, or members cannot reach each other: nft add element inet hacc-wall joining \
             '{ 10.9.0.4 }'",
            "after the change, on m1, m2, m4, in the host's folder: nft -f firewall.nft",
            "after the change, on m3, remove the old rules: nft delete table inet hacc-wall",
        ]
    );
}

#[test]
fn admit_needs_addresses_and_a_port_that_others_can_reach() {
    for (from, to, why) in [
        ("\"10.9.0.77\" to", "\"reports.example\" to", "is not an address or a subnet"),
        ("\"10.9.0.77\" to", "\"10.9.0.77/24\" to", "10.9.0.0/24"),
        ("77\" to=\"mq/amqp\"", "77\" to=\"mq/amq\"", "has no port `amq`"),
        ("monitoring on=\"m4\"", "admit \"10.9.0.4\" to=\"monitoring\"", "no ports with metrics"),
    ] {
        let site = site();
        site.edit(from, to);
        site.refuses(why);
    }
    let site = Site::quorum();
    site.write("topo.kdl", &(site.read("topo.kdl") + "admit \"10.9.0.4\" to=\"mq/dist\"\n"));
    site.refuses("no other machine can reach `mq/dist`");
}

#[test]
fn the_clients_of_sentinels_reach_the_servers() {
    let site = Site::of(
        r#"topology "shop"
        host "a" address="10.0.0.2"
        host "b" address="10.0.0.3"
        host "c" address="10.0.0.4"
        network "lan" subnet="10.0.0.0/24"
        network "front" on="a" subnet="172.30.0.0/24"
        admit "10.8.0.0/24" to="cache-sentinel/sentinel"
        use "redis" name="cache" network="lan" { on "a" "b" "c"; }
        application "web" image="shop/web:1.0" {
            attach "front"
            instance "web1" on="a" port=8000
            env "SENTINELS" to="cache-sentinel/sentinel"
            env "CA_FILE" own="{authority}"
        }
        haproxy "lb" version="3.2.26" {
            attach "lan"; node "lb1" on="a"; node "lb2" on="b"
            listen "redis" port=16379 to="cache/redis"
        }"#,
    );
    assert_eq!(sources(&site.build(), "a", "tcp 6379"), "10.0.0.0/24 10.0.0.3 10.0.0.4 10.8.0.0/24 172.30.0.0/24");
}

#[test]
fn a_build_refuses_a_program_that_only_unloaded_rules_keep_off_a_public_address() {
    let site = Site::of(&wall().replace(" firewall=\"external\"", ""));
    site.refuses("`cache` would be open on the public address");
}
