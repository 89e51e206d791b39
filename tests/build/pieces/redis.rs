//! The piece `redis`.

use super::LAN;
use crate::common::site::Site;

const THREE: &str = r#"on "a" "b" "c""#;

/// The `use` is in line 8, and its body in line 9.
fn site(parameters: &str, body: &str) -> Site {
    let secrets = "secret \"one\" generate=24\nsecret \"two\" generate=24\n";
    Site::of(&format!("{LAN}{secrets}use \"redis\" name=\"db\" network=\"lan\" {parameters} {{\n{body}\n}}\n"))
}

#[track_caller]
fn reported(parameters: &str, body: &str, line: usize, words: &str) {
    let said = site(parameters, body).run(&["lint", "topo.kdl"]);
    let all = said.out + &said.err;
    assert!(all.contains(&format!("topo.kdl:{line}:")) && all.contains(words), "{parameters} {body}: {all}");
}

#[test]
fn members_that_cannot_fail_over_are_refused() {
    reported("", r#"on "a" "b""#, 9, "or 2 and a witness");
    reported("members=10", r#"on "a""#, 8, "3 to 9 servers");
    reported("members=5", THREE, 8, "3 hosts for 5 servers");
    reported(r#"witness="c""#, r#"on "a""#, 8, "does not help 3 servers");
    reported(r#"witness="b""#, r#"on "a" "b""#, 8, "on the host of a server");
    reported(r#"witness="c" primary="c""#, r#"on "a" "b""#, 8, "no server on `c`");
}

#[test]
fn users_and_settings_are_checked_at_their_line() {
    for (body, words) in [
        (r#"database "a*""#, "cannot be a prefix"),
        (r#"database "a" keys="a +@all""#, "cannot have this pattern"),
        (r#"database "a" channels="*" { user "u" password="one"; }"#, "replace the master"),
        (r#"database "a" { user "default" password="one"; }"#, "cannot have this name"),
        (r#"database "a" { user "u" password="db-password"; }"#, "password of the administrator"),
        (r#"database "a" { user "u" password="one"; }; database "b" { user "u" password="two"; }"#, "two passwords"),
        (r#"set "maxmemory" "1gb""#, "use data="),
        (r#"set "min-slaves-to-write" 0"#, "cannot change"),
        (r#"set "hz" "1\nport 1""#, "no setting of Redis"),
        (r#"set "sentinel.quorum" 1"#, "cannot get this setting"),
        (r#"set "appendfsync" #false"#, "ends a guarantee"),
        (r#"set "sentinel.down-after-milliseconds" 2999"#, "ends a guarantee"),
        (r#"set "repl-backlog-size" "1gb""#, "does not fit"),
        (r#"set "client-output-buffer-limit" "replica 2gb 0 0""#, "does not fit"),
        (r#"tls { certificate file="db.pem"; }"#, "needs inter-node="),
        (r#"tls verify="required" inter-node=#false { certificate file="db.pem"; }"#, "without a certificate"),
    ] {
        reported(r#"memory="1GiB""#, &format!("{THREE}; {body}"), 9, words);
    }
}

#[test]
fn buffers_follow_the_memory() {
    for (parameters, lines) in [
        (r#"memory="1GiB""#, ["repl-backlog-size 15mb", "replica 256mb 0 0", "maxmemory-clients 31%"]),
        (r#"memory="16GiB""#, ["repl-backlog-size 245mb", "replica 2048mb 0 0", "maxmemory-clients 10%"]),
    ] {
        let site = site(parameters, THREE);
        site.build();
        let found = site.read("out/a/db1/configuration");
        assert!(lines.iter().all(|line| found.contains(line)), "{found}");
    }
}

#[test]
fn each_write_is_synced_unless_the_topology_chooses_otherwise() {
    for (line, is_synced) in [("", true), (r#"set "appendfsync" "everysec""#, false)] {
        let site = site("", &format!("{THREE}; {line}"));
        site.build();
        assert_eq!(site.read("out/a/db1/configuration").contains("appendfsync always"), is_synced, "{line}");
    }
}

#[test]
fn only_a_setting_that_redis_reads_at_its_start_restarts_a_server() {
    for (line, restarts) in [(r#"set "hz" 20"#, false), (r#"set "databases" 32"#, true)] {
        let site = site("", THREE);
        site.build();
        site.edit(THREE, &format!("{THREE}; {line}"));
        let diff = site.run(&["diff"]).out;
        assert!(diff.contains("files/configure") && diff.contains("recreate db1") == restarts, "{diff}");
    }
}

#[test]
fn one_parameter_makes_room_for_a_second_redis() {
    for (port, builds) in [("", false), ("port=6380", true)] {
        let site = site("", &format!("{THREE}\n}}\nuse \"redis\" name=\"jobs\" network=\"lan\" {port} {{ {THREE}"));
        assert_eq!(site.run(&["build"]).code == Some(0), builds, "{port}");
    }
}
