//! The members of `galera`, `mongodb` and `patroni` get and lose TLS in rolling steps.

use std::path::Path;

use super::LAN;
use crate::common::site::{Site, copy};

const PLAIN: &str = "inter-node-tls=#false {";
const FILES: &str = r#"{ certificate file="tls/ec.pem"; key file="tls/ec.key"; authority file="tls/ca.pem"; };"#;

/// Whether the members stop together, for each change from one way to end the `use` to the next.
fn stops(piece: &str, ways: &[&str]) -> Vec<bool> {
    let text = |way: &str| {
        format!(
            "{LAN}allow \"certificate-lacks-name\" reason=\"a sample\"\nuse \"{piece}\" name=\"db\" network=\"lan\" {} on \"a\" \"b\" \"c\"; }}\n",
            way.replace("FILES", FILES)
        )
    };
    let site = Site::of(&text(ways[0]));
    copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/tls"), &site.path("tls"));
    let change = |way: &&str| {
        site.build();
        site.write("topo.kdl", &text(way));
        let said = site.run(&["diff"]);
        assert_eq!(said.code, Some(1), "{way}: {}", said.err);
        said.out.split_whitespace().collect::<String>().contains("downtogether")
    };
    ways[1..].iter().map(change).collect()
}

#[test]
fn neighbouring_stages_roll_in_both_directions() {
    let declined = "{ tls inter-node=#false FILES";
    let own = |stage| format!("stage=\"{stage}-own\" {declined}");
    for (piece, ways) in [
        ("galera", &[PLAIN, r#"stage="dynamic" inter-node-tls=#false {"#, "{"][..]),
        ("galera", &[declined, &own("dynamic"), "{ tls inter-node=#true FILES"]),
        ("mongodb", &[PLAIN, r#"stage="accept" inter-node-tls=#false {"#, "{", "{ tls;"]),
        ("mongodb", &[PLAIN, declined, &own("accept"), &own("send"), "{ tls inter-node=#true FILES"]),
        ("patroni", &[PLAIN, r#"stage="accept" {"#, r#"stage="send" inter-node-tls=#false {"#, "{"]),
    ] {
        let there_and_back: Vec<&str> = ways.iter().chain(ways.iter().rev().skip(1)).copied().collect();
        assert!(!stops(piece, &there_and_back).contains(&true), "{piece} {ways:?}");
    }
}

#[test]
fn a_jump_or_another_authority_stops_all_members() {
    for piece in ["galera", "mongodb"] {
        assert_eq!(stops(piece, &[PLAIN, "{", "{ tls inter-node=#true FILES", PLAIN]), [true; 3], "{piece}");
    }
}

#[test]
fn a_stage_that_cannot_work_is_refused() {
    for (words, why) in [
        (r#""galera" stage="dynamic-own""#, "cannot have the stage"),
        (r#""mongodb" stage="send-own""#, "cannot have the stage"),
        (r#""patroni" stage="accept-own""#, "cannot have the stage"),
        (r#""galera" stage="dynamic" image="mariadb:10.5.9""#, "has no stages"),
    ] {
        Site::of(&format!("{LAN}use {words} name=\"db\" network=\"lan\" {{ on \"a\" \"b\" \"c\"; }}\n")).refuses(why);
    }
}
