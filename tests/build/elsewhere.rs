//! Servers that run elsewhere, and are named by their address.

use crate::common::site::{Said, Site};

const HEAD: &str = r#"
topology "ext"
host "h1" address="10.20.10.21"
network "lan" subnet="10.20.10.0/24"
network "front" on="h1" subnet="172.30.8.0/24"
secret "probe" generate=24
"#;

fn site(body: &str) -> Site {
    Site::of(&format!("{HEAD}{body}"))
}

/// The lines of a file that begin with a word.
fn lines<'a>(text: &'a str, word: &str) -> Vec<&'a str> {
    text.lines().map(str::trim).filter(|line| line.starts_with(word)).collect()
}

#[test]
fn haproxy_stands_before_one_that_runs_already() {
    let site = site(
        r#"haproxy "lb" version="3.0.11" on="h1" {
            attach "lan"
            node "lb1"
            listen "mysql" port=3306 to="10.20.10.11:3306"
        }"#,
    );
    let Said { code, out, err } = site.run(&["lint", "topo.kdl", "--fail-on", "warning"]);
    assert_eq!(code, Some(0), "{out}{err}");
    let tree = site.build();
    let cfg = &tree["h1/lb1/haproxy.cfg"].text;
    assert_eq!(lines(cfg, "server "), ["server 10.20.10.11:3306 10.20.10.11:3306"]);
    assert!(tree["h1/README.txt"].text.contains("\n    10.20.10.11:3306  from lb1, mysql\n"));
}

#[test]
fn several_have_names_and_everything_that_a_server_has() {
    let site = site(
        r#"haproxy "lb" version="3.0.11" on="h1" {
            attach "front"
            node "lb1"
            listen "mysql" port=3306 {
                server "db1" "10.20.10.11:3306" weight=3 maxconn=100
                server "db2" "10.20.10.12:3307" backup=#true
                check every="2s"
            }
            listen "web" port=80 mode="http" {
                server "old1" "10.20.10.31:80"
                check path="/health" user="probe" password="probe"
            }
        }
        nginx "edge" version="1.30.0" on="h1" {
            attach "front"
            stream "redis" port=6379 {
                server "cache1" "10.20.10.41:6379" weight=2
                server "cache2" "10.20.10.42:6379" backup=#true
            }
            http "shop" port=8080 to="10.20.10.51:8080"
        }"#,
    );
    let tree = site.build();
    let cfg = &tree["h1/lb1/haproxy.cfg"];
    assert_eq!(
        lines(&cfg.text, "server "),
        [
            "server db1 10.20.10.11:3306 weight 3 maxconn 100",
            "server db2 10.20.10.12:3307 backup",
            "server old1 10.20.10.31:80",
        ]
    );
    // The login of the check is a header, and a secret.
    let check = lines(&cfg.text, "http-check send").concat();
    assert!(
        check.starts_with("http-check send meth GET uri /health ver HTTP/1.1 hdr Host web hdr Authorization 'Basic ")
    );
    assert_eq!(cfg.mode, 0o600);
    let conf = &tree["h1/edge/nginx.conf"].text;
    for server in ["10.20.10.41:6379 weight=2", "10.20.10.42:6379", "10.20.10.51:8080"] {
        assert!(conf.contains(&format!("server {server}")), "{server} in {conf}");
    }
}

/// Somebody's container has a fixed address on a network that hacc declares, or one near the network that hacc makes.
#[test]
fn nothing_new_gets_the_address_of_one() {
    let site = site(
        r#"haproxy "lb" version="3.0.11" on="h1" {
            attach "front"
            node "lb1"
            listen "mysql" port=3306 { server "db1" "172.30.8.2:3306"; server "db2" "172.29.0.9:3306"; }
        }
        haproxy "alone" version="3.0.11" on="h1" { node "lb2"; listen "mysql" port=3306 to="172.30.0.5:3306"; }"#,
    );
    site.build();
    let lock = site.read("topo.lock");
    assert!(lock.contains("172.30.8.3") && !lock.contains("172.30.8.2"), "{lock}");
    // The first of its networks would be 172.30.0.0/20.
    assert!(!lock.contains("172.30.0.0/20"), "{lock}");
}

#[test]
fn pictures_show_them_and_diff_tells_when_they_change() {
    let text = |address: &str| {
        format!(
            r#"{HEAD}haproxy "lb" version="3.0.11" on="h1" {{
                attach "lan"
                node "lb1"
                listen "mysql" port=3306 {{ server "db1" "{address}"; server "db2" "10.20.10.12:3306"; }}
            }}"#
        )
    };
    let site = Site::of(&text("10.20.10.11:3306"));
    for format in ["dot", "mermaid", "svg"] {
        let Said { code, out, err } = site.run(&["graph", "topo.kdl", "--format", format]);
        assert_eq!(code, Some(0), "{err}");
        assert!(out.contains("10.20.10.11") && out.contains("elsewhere"), "{format}: {out}");
    }
    site.write("new.kdl", &text("10.20.10.13:3306"));
    let Said { out, err, .. } = site.run(&["diff", "topo.kdl", "new.kdl"]);
    assert!(out.contains("10.20.10.11:3306") && out.contains("10.20.10.13:3306"), "{out}{err}");
}

#[test]
fn a_half_written_address_says_what_is_missing() {
    for (to, wanted) in [
        ("10.20.10.11", "the port is missing"),
        ("10.20.10.11:99999", "there is no such port"),
        ("10.20.10.11:0", "there is no port 0"),
        ("10.20.10.11:mysql", "the port is not a number"),
        ("10.20.10.11/3306", "write `to=\"10.20.10.11:3306\"`"),
        ("http://10.20.10.11:80/", "write `to=\"10.20.10.11:80\"`"),
        ("10.20.10.256:3306", "not an IPv4 address"),
        ("db.example.com:3306", "HAProxy and nginx look up a name only once"),
        ("[2001:db8::1]:3306", "only IPv4"),
    ] {
        let site = site(&format!(
            r#"haproxy "lb" version="3.0.11" on="h1" {{ attach "lan"; node "lb1"; listen "mysql" port=3306 to="{to}"; }}"#
        ));
        let Said { code, err, .. } = site.run(&["build", "topo.kdl", "-o", "out"]);
        let err = err.replace('\n', " ").replace("          ", " ");
        assert!(code == Some(2) && err.contains(wanted), "{to}: {wanted} in {err}");
        assert!(err.contains("1 error "), "{err}");
    }
}

#[test]
fn what_leads_nowhere_is_told_once() {
    for (listen, wanted) in [
        (r#"listen "db" port=3306"#, "`listen` lacks `to=`"),
        (r#"listen "db" port=3306 { server "db1" weight=2; }"#, "`listen` lacks `to=`"),
        (r#"listen "db" port=3306 { server "10.20.10.11:3306"; }"#, "has an address, but no name"),
        (r#"listen "db" port=3306 { server "a b" "10.20.10.11:3306"; }"#, "cannot be called"),
        (r#"listen "db" port=3306 { server "a" "10.20.10.11:3306"; server "a" "10.20.10.12:3306"; }"#, "two servers"),
        (
            r#"listen "db" port=3306 to="10.20.10.11:3306" { check kind="member"; }"#,
            "HAProxy cannot check the membership of",
        ),
        (r#"listen "db" port=3306 to="10.20.10.21:3306""#, "connections are forwarded in a circle"),
    ] {
        let site = site(&format!(r#"haproxy "lb" version="3.0.11" on="h1" {{ attach "lan"; node "lb1"; {listen}; }}"#));
        let Said { code, err, .. } = site.run(&["build", "topo.kdl", "-o", "out"]);
        assert!(code == Some(2) && err.contains(wanted) && err.contains("1 error"), "{listen}: {wanted} in {err}");
    }
}
