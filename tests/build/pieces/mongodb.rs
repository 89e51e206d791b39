//! The piece `mongodb`.

use super::{LAN, TOP};
use crate::common::site::Site;

fn site(words: &str) -> Site {
    let secrets = "secret \"one\" generate=24\nsecret \"two\" generate=24\n";
    Site::of(&format!("{TOP}{secrets}use \"mongodb\" name=\"db\" network=\"front\" {words}\n"))
}

#[test]
fn what_cannot_work_is_refused_at_the_line_of_the_user() {
    for (words, reason) in [
        ("members=8", "1 to 7 voters"),
        ("members=0", "1 to 7 voters"),
        (r#"witness="vm""#, "even number of votes"),
        (r#"primary="vm""#, "exactly one server"),
        (r#"{ database "Admin"; }"#, "cannot have the name"),
        (r#"{ database "a; id"; }"#, "cannot have the name"),
        (r#"{ database "a"; database "A"; }"#, "only in case"),
        (r#"{ database "a" { user "admin" password="one"; }; }"#, "cannot have the name"),
        (r#"{ database "a" { user "u" password="db-key"; }; }"#, "all rights"),
        (r#"{ database "a" { user "u" password="one"; }; database "b" { user "u" password="two"; }; }"#, "two passw"),
        (r#"{ set "slowms" 1; }"#, "no setting of MongoDB"),
        (r#"{ set "security.authorization" "disabled"; }"#, "cannot be set"),
        (r#"{ set "storage.directoryPerDB" #true; }"#, "cannot be set"),
        (r#"{ set "settings.replicaSetId" 1; }"#, "does not know"),
        (r#"{ set "settings.electionTimeoutMillis" "5s"; }"#, "a whole number"),
        (r#"{ set "replication.oplogSizeMB" 989; }"#, "from 990"),
        (r#"{ tls verify="required" inter-node=#false { certificate file="db.pem"; }; }"#, "without a certificate"),
    ] {
        let said = site(words).run(&["build"]);
        assert_ne!(said.code, Some(0), "{words}");
        assert!(said.err.contains(reason) && said.err.contains("topo.kdl:6"), "{words}: {}", said.err);
    }
}

#[test]
fn a_witness_needs_a_host_of_its_own() {
    let text = format!("{LAN}use \"mongodb\" name=\"db\" network=\"lan\" witness=\"b\" {{ on \"a\" \"b\"; }}\n");
    assert!(Site::of(&text).run(&["build"]).err.contains("on the host of a server"));
}

#[test]
fn lint_reports_a_setting_that_ends_a_guarantee() {
    for (name, bad, good) in [
        ("storage.wiredTiger.engineConfig.cacheSizeGB", "1.9", "1"),
        ("defaultWriteConcern.w", "1", "\"majority\""),
        ("settings.electionTimeoutMillis", "2000", "3000"),
        ("storage.oplogMinRetentionHours", "48", "0"),
        ("storage.syncPeriodSecs", "0", "30"),
    ] {
        for value in [bad, good] {
            let said = site(&format!("memory=\"2GiB\" {{ set \"{name}\" {value}; }}")).run(&["lint", "topo.kdl"]);
            assert_eq!(said.out.contains("piece-setting-unusable"), value == bad, "{name} {value}: {}", said.out);
        }
    }
}

#[test]
fn the_cache_and_the_write_concern_follow_from_the_topology() {
    for (words, line) in [
        (r#"memory="4GiB""#, "cacheSizeGB\": \"1.5\""),
        (r#"memory="1GiB""#, "cacheSizeGB\": \"0.25\""),
        (r#"memory="4GiB" { set "storage.wiredTiger.engineConfig.cacheSizeGB" 2; }"#, "cacheSizeGB\": \"2\""),
        (r#"members=2 witness="vm" writes-alone=#true"#, "WRITE_CONCERN=1\n"),
        (r#"members=2 witness="vm" writes-alone=#false"#, "WRITE_CONCERN=majority\n"),
        (r#"members=4 witness="vm""#, "WRITE_CONCERN=majority\n"),
    ] {
        let site = site(words);
        site.build();
        let configuration = site.read("out/vm/db1/configuration") + &site.read("out/vm/docker-compose.yml");
        assert!(configuration.contains(line), "{words}: {configuration}");
    }
}
