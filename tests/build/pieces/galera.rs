//! The piece `galera`.

use super::{LAN, Site, TOP};

fn on_one_host(words: &str) -> Site {
    let secrets = "secret \"one\" generate=24\nsecret \"two\" generate=24";
    Site::of(&format!("{TOP}{secrets}\nuse \"galera\" name=\"db\" network=\"front\" {words}\n"))
}

#[test]
fn settings_follow_from_the_memory_unless_they_are_written() {
    for (words, name, value) in [
        ("", "innodb_buffer_pool_size", Some("256M")),
        ("", "max_connections", None),
        (r#"memory="1GiB""#, "max_connections", Some("161")),
        (r#"memory="8GiB""#, "max_connections", Some("522")),
        (r#"memory="8GiB" options="--wait-timeout=9""#, "innodb_buffer_pool_size", Some("4864M")),
        (r#"memory="8GiB" options="--innodb-buffer-pool-size=1G""#, "innodb_buffer_pool_size", None),
        (r#"memory="8GiB" { set "gcache.size" "9G"; }"#, "gcache__size", Some("9G")),
        (r#"{ set "log_bin" #true; }"#, "binlog_expire_logs_seconds", Some("604800")),
        ("", "evs__suspect_timeout", Some("PT2.5S")),
        (r#"options="--wsrep-provider-options=evs.keepalive_period=PT1.5S""#, "evs__suspect_timeout", None),
    ] {
        let site = on_one_host(words);
        site.build();
        let compose = site.read("out/vm/docker-compose.yml");
        let found = compose.lines().find_map(|line| line.split_once(&format!("SET_{name}")));
        assert_eq!(found.map(|(_, text)| text.trim_matches([':', ' ', '"', '\''])), value, "{words}");
    }
}

#[test]
fn mistakes_are_reported_at_the_line_of_the_user() {
    for (words, message) in [
        ("members=1", "needs 2 to 15 servers"),
        (r#"{ database "a`b"; }"#, "cannot use this name"),
        (r#"{ database "mysql"; }"#, "belongs to MariaDB"),
        (r#"{ database "a" { user "app" password="one"; }; }"#, "already has a user"),
        (
            r#"{ database "a" { user "u" password="one"; }; database "b" { user "u" password="two"; }; }"#,
            "two passwords",
        ),
        (r#"{ set "wait_timeout" "10min"; }"#, "no units of time"),
        (r#"{ database "a" { user "u" password="db-password"; }; }"#, "has the password of"),
        (r#"{ set "loose_x" 1; }"#, "not the name of a variable"),
        (r#"{ set "gcache.size" "1G;pc.recovery=true"; }"#, "cannot have this value"),
        (r#"{ set "init_connect" "a\nb"; }"#, "cannot have this value"),
        (r#"options="--wait-timeout=1" { set "wait_timeout" 2; }"#, "is set twice"),
        (r#"{ set "wsrep-sst-method" "rsync"; }"#, "decides `wsrep-sst-method` itself"),
        (r#"options="--innodb-flush-log-at-trx-commit=0""#, "ends a guarantee"),
        (r#"{ set "pc.ignore_sb" #true; }"#, "ends a guarantee"),
        (r#"memory="2GiB" options="--innodb-buffer-pool-size=8G""#, "does not fit"),
        (r#"memory="2GiB" { set "sort_buffer_size" "64M"; }"#, "does not fit"),
        (r#"memory="2GiB" { set "innodb_buffer_pool_size" "1G"; set "key_buffer_size" "1G"; }"#, "does not fit"),
        (r#"memory="2GiB" connections=3000"#, "do not fit"),
        ("connections=30000", "need more open files"),
        (r#"database="mysql""#, "belongs to MariaDB"),
        (r#"{ set "general_log" #true; }"#, "grows without a limit"),
    ] {
        let said = on_one_host(words).run(&["lint", "--format", "github", "topo.kdl"]);
        let is_reported = said.out.lines().any(|line| line.contains(message) && line.contains("file=topo.kdl"));
        assert!(is_reported, "{words}: {}", said.out);
    }
}

#[test]
fn a_witness_needs_a_host_of_its_own() {
    let site = Site::of(&format!(
        "{LAN}use \"galera\" name=\"db\" network=\"lan\" writes-alone=#true witness=\"c\" {{ on \"a\" \"b\"; }}\n"
    ));
    site.build();
    assert!(site.read("out/a/db1/configuration").contains("192.168.10.13"));
    assert!(!site.read("out/c/docker-compose.yml").contains("/var/lib/mysql"));
    site.edit("witness=\"c\"", "witness=\"b\"");
    assert!(site.run(&["lint", "--format", "github", "topo.kdl"]).out.contains("on the host of a server"));
}
