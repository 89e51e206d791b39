//! What `hacc url` and the firewall make of the logins, the TLS and the witness of a service.

use super::firewall::rows;
use crate::common::site::{Site, said};

fn site(port: &str) -> Site {
    let site = Site::of(&format!(
        r#"topology "shop"
host "a" address="10.9.0.1"; host "b" address="10.9.0.2"; host "c" address="10.9.0.3"
network "lan" subnet="10.9.0.0/24"
secret "root" generate=24; secret "wiki" generate=24
service "db" image="shop/db:1.0" needs=2 {{
    attach "lan"; node "db1" on="a"; node "db2" on="b"
    port "in" 7000 {port}
    port "cluster" 7001 peers=#true
    tls {{ certificate file="db.pem"; key file="db.key"; authority file="ca.pem"; }}
    login "root" secret="root" administrator=#true
    login "wiki" secret="wiki" database="pages"
}}
service "tie" image="shop/db:1.0" witness-of="db" {{
    attach "lan"; node "tie1" on="c"; port "vote" 7002 protocol="mongodb" peers=#true
}}
haproxy "lb" version="3.2.26" {{ attach "lan"; node "lb1" on="b"; listen "db" port=5000 to="db/in"; }}
"#
    ));
    site.write("db.pem", include_str!("../data/tls/shop.pem"));
    site.write("db.key", include_str!("../data/tls/shop.key"));
    site.write("ca.pem", include_str!("../data/tls/ca.pem"));
    site
}

#[test]
fn a_url_verifies_a_certificate_that_hacc_has_issued() {
    for (protocol, option) in [("postgresql", "sslmode=verify-full"), ("mysql", "ssl-mode=VERIFY_IDENTITY")] {
        let site = site(&format!(r#"protocol="{protocol}" tls="required""#));
        site.edit(r#"tls { certificate file="db.pem"; key file="db.key"; authority file="ca.pem"; }"#, "tls");
        let said = site.run(&["url", "lb/db"]);
        assert!(said.out.contains(option), "{said:?}");
    }
}

#[test]
fn a_url_asks_for_tls_as_its_protocol_does() {
    for (port, url) in [
        (r#""postgresql""#, "postgresql://wiki@10.9.0.2:5000/pages"),
        (r#""postgresql" tls="required""#, "postgresql://wiki@10.9.0.2:5000/pages?sslmode=require"),
        (r#""mysql" tls="optional""#, "mysql://wiki@10.9.0.2:5000/pages?ssl-mode=REQUIRED"),
        (r#""redis" tls="required""#, "rediss://wiki@10.9.0.2:5000"),
        (
            r#""mongodb" tls="optional""#,
            "mongodb://wiki@10.9.0.2:5000/pages?directConnection=true&authSource=admin&tls=true",
        ),
    ] {
        let said = site(&format!("protocol={port}")).run(&["url", "lb/db"]);
        assert_eq!(said.out.trim(), url, "{said:?}");
    }
}

#[test]
fn a_url_is_for_a_declared_user_and_never_for_a_witness() {
    let site = site(r#"protocol="postgresql""#);
    assert_eq!(
        site.run(&["url", "--user", "root"]).out,
        "lb/db (private; password: secret root)\n  postgresql://root@10.9.0.2:5000\n"
    );
    assert!(site.run(&["url", "--user", "other"]).err.contains("the user `other` has no permission"));
    assert!(site.run(&["url", "tie"]).err.contains("no entry is called `tie`"));
}

#[test]
fn a_person_learns_that_there_are_other_users() {
    let site = site(r#"protocol="postgresql""#);
    let hints =
        |arguments| said(&mut site.on_terminal(arguments)).out.contains("--user selects another user, such as `root`");
    assert!(hints("url") && !hints("url --user wiki") && !hints("url --targets"));
    assert_eq!(site.run(&["url", "topo.kdl"]).err, "");
}

#[test]
fn a_witness_and_its_service_reach_only_the_ports_for_peers() {
    let tree = site(r#"protocol="postgresql""#).build();
    let admits = |host, port: &str, source: &str| {
        rows(&tree, host).lines().any(|row| row.starts_with(port) && row.contains(source))
    };
    assert!(admits("a", "tcp 7001", "10.9.0.3") && admits("c", "tcp 7002", "10.9.0.1"), "{}", rows(&tree, "a"));
    assert!(!admits("a", "tcp 7000", "10.9.0.3") && !admits("c", "tcp 7002", "/24"));
}
