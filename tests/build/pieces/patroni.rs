//! The piece `patroni`.

use std::fmt::Write;

use crate::common::site::Site;

const THREE: &str = r#"on "a" "b" "c""#;

fn site(properties: &str, lines: &str) -> Site {
    let mut text = "topology \"shop\"\nnetwork \"lan\" subnet=\"192.168.10.0/24\"\n".to_owned();
    for (number, host) in (11..).zip('a'..='e') {
        writeln!(text, "host \"{host}\" address=\"192.168.10.{number}\"").unwrap();
    }
    Site::of(&format!(
        r#"{text}use "patroni" name="pg" network="lan" {properties} {{ {lines}; }}
secret "one" generate=24
secret "two" generate=24
haproxy "lb" version="3.2.26" {{ attach "lan"; node "lb1" on="a"; listen "sql" port=15432 to="pg/sql"; }}
"#
    ))
}

#[test]
fn caches_and_the_limit_of_the_proxy_follow_from_the_memory() {
    for (properties, line, cache, clients) in [
        (r#"memory="1GiB""#, "", "256MB", 100),
        (r#"memory="16GiB""#, "", "4096MB", 512),
        (r#"memory="16GiB" connections=300"#, r#"; set "shared_buffers" "2GB""#, "2GB", 300),
        (r#"memory="64GiB""#, r#"; set "max_connections" 60"#, "16384MB", 50),
    ] {
        let tree = site(properties, &format!("{THREE}{line}")).build();
        let text = &tree["a/pg1/configuration"].text;
        assert!(text.contains(&format!("shared_buffers={cache}")), "{text}");
        assert!(text.contains(&format!("max_connections={}", clients + 10)), "{text}");
        assert!(tree["a/lb1/haproxy.cfg"].text.contains(&format!("maxconn {clients}")), "{properties}");
    }
}

#[test]
fn etcd_has_an_odd_number_of_members_and_a_witness_no_server() {
    for (properties, on, nodes, mode) in [
        (
            r#"witness="c" writes-alone=#false"#,
            r#"on "a" "b""#,
            "a/pg-etcd1 a/pg1 b/pg-etcd2 b/pg2 c/pg-etcd3",
            "true, synchronous_node_count: 1",
        ),
        (
            r#"witness="c" writes-alone=#true"#,
            r#"on "a" "b""#,
            "a/pg-etcd1 a/pg1 b/pg-etcd2 b/pg2 c/pg-etcd3",
            "false, synchronous_node_count: 1",
        ),
        (
            "",
            r#"on "a" "b" "c" "d""#,
            "a/pg-etcd1 a/pg1 b/pg-etcd2 b/pg2 c/pg-etcd3 c/pg3 d/pg4",
            "true, synchronous_node_count: 2",
        ),
    ] {
        let tree = site(properties, on).build();
        let found: Vec<_> = tree.keys().filter_map(|path| path.strip_suffix("/files/start")).collect();
        assert_eq!(found.join(" "), nodes);
        assert!(tree["a/pg1/configuration"].text.contains(&format!("synchronous_mode_strict: {mode}")), "{on}");
    }
}

#[test]
fn similar_names_get_different_variables() {
    let lines = r#"database "a-b" { user "a-b" password="one"; user "a__b" password="two"; }; database "a__b""#;
    site("", &format!("{THREE}; {lines}")).build();
}

#[test]
fn mistakes_are_reported_at_the_line_of_the_user() {
    for (properties, line, message) in [
        ("members=5", "", "differs from the number of hosts"),
        (r#"witness="c""#, "", "on the host of a server"),
        (r#"witness="d""#, "", "majority without a witness"),
        (r#"primary="d""#, "", "does not name the host"),
        ("", r#"; database "a b""#, "cannot use this name"),
        ("", r#"; database "a" { user "u" password="pg-superuser"; }"#, "password of an administrator"),
        ("", r#"; database "a" { user "u" password="pg-password"; }"#, "has the password of"),
        ("", r#"; database "template1""#, "uses the database"),
        ("", r#"; database "a" { user "postgres" password="one"; }"#, "uses the name"),
        ("", r#"; database "a" { user "app" password="one"; }"#, "has the user `app` already"),
        (
            "",
            r#"; database "a" { user "u" password="one"; }; database "b" { user "u" password="two"; }"#,
            "two passwords",
        ),
        ("", r#"; set "synchronous_standby_names" """#, "itself"),
        ("", r#"; set "work mem" 1"#, "not the name of a setting"),
        ("", r#"; set "search_path" "a\nb""#, "on one line"),
        ("", r#"; set "wal_level" "minimal""#, "cannot use this value"),
        ("", r#"; set "patroni.ttl" 10"#, "from 20"),
        ("", r#"; set "patroni.ttl" "long""#, "from 20"),
        ("", r#"; set "patroni.retry_timeout" 10"#, "22` or more"),
        ("", r#"; set "patroni.pause" #true"#, "cannot set"),
        ("connections=50", r#"; set "max_connections" 60"#, "already"),
        ("", r#"; set "password_encryption" "md5""#, "scram-sha-256"),
        ("", r#"; set "archive_mode" "on""#, "fills its disk"),
        ("", r#"; set "fsync" #false"#, "can damage the data"),
        ("", r#"; set "synchronous_commit" "local""#, "can lose confirmed commits"),
        ("", r#"; set "max_slot_wal_keep_size" -1"#, "can fill its disk"),
        (r#"memory="2GiB""#, r#"; set "shared_buffers" 262144"#, "2048 MiB of 2048 MiB"),
        (r#"memory="2GiB""#, r#"; set "work_mem" "64MB""#, "for each of 100 connections"),
    ] {
        let said = site(properties, &format!("{THREE}{line}")).run(&["lint"]);
        let text = said.out + &said.err;
        assert!(text.contains(message) && text.contains("topo.kdl:8:"), "{message}: {text}");
    }
}
