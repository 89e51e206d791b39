//! Where clients connect, and what an entry says of the programs beside and behind it.

use hacc::prove::Verdict;

use super::{answer, entry, json_of, written};

fn project(port: &str, servers: &str) -> serde_json::Value {
    let compose = format!(
        "services:
  a: {{image: 'example.org/a:1.0.0'}}
  b: {{image: 'example.org/b:1.0.0'}}
  lb:
    image: haproxy:3.0.11
    ports: ['{port}']
    depends_on: [a, b]
    volumes: ['./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro']
"
    );
    let start = "defaults;mode http;timeout connect 1s;timeout client 9s;timeout server 9s;listen web;bind :8000";
    let text = format!("{start};option httpchk;{servers};").replace(';', "\n");
    json_of(&[("compose.yaml", &compose), ("haproxy.cfg", &text)], &[])["entries"].get(0).cloned().unwrap_or_default()
}

const BOTH: &str = "server a a:81 check;server b b:81 check";

#[test]
fn a_port_from_a_variable_is_an_entry() {
    for (port, address) in [
        ("${WEB_PORT}:8000", Some("the Docker host:?")),
        ("${WEB_ADDRESS}:80:8000", Some("the Docker host:80")),
        ("127.0.0.1:${WEB_PORT}:8000", None),
        ("8000", None),
    ] {
        assert_eq!(project(port, BOTH)["addresses"][0].as_str(), address, "{port}");
    }
}

#[test]
fn the_servers_behind_one_proxy_have_their_own_verdict() {
    for (servers, behind) in [
        (BOTH, "yes"),
        ("server a a:81 check;server b b:81", "no"),
        ("server a a:81 check;server b b:81 check;option persist", "unknown"),
    ] {
        let entry = project("80:8000", servers);
        assert_eq!((entry["verdict"].as_str(), entry["behind"].as_str()), (Some("no"), Some(behind)), "{servers}");
    }
}

#[test]
fn a_vip_does_not_follow_an_nginx_that_keepalived_does_not_check() {
    for (listen, verdict) in
        [("", Verdict::Unknown), (r#"listen "web" port=80 mode="http" to="www/site""#, Verdict::Yes)]
    {
        let text = format!(
            r#"topology "shop"
            host "a" address="192.168.10.11"; host "b" address="192.168.10.12"
            network "lan" subnet="192.168.10.0/24"
            application "web" image="shop/web:1.0" {{
                attach "lan"; instance "web1" on="a" port=8000; instance "web2" on="b" port=8000
            }}
            nginx "www" version="1.30.6" {{
                attach "lan"; node "www1" on="a"; node "www2" on="b"; http "site" port=8080 to="web"
            }}
            haproxy "lb" version="3.2.26" {{
                attach "lan"; node "lb1" on="a"; node "lb2" on="b"; vip "entry" "192.168.10.100"
                {listen}
            }}"#
        );
        assert_eq!(entry(&answer(&written(&text), 1, None), "lb/entry").verdict, verdict, "{listen}");
    }
}

#[test]
fn hand_written_keepalived_has_to_check_the_nginx_that_binds_its_vip() {
    for (bind, count) in [("192.168.10.100:80", 2), ("127.0.0.1:80", 1)] {
        let keepalived = |priority: u8| {
            format!(
                "vrrp_script haproxy {{\nscript \"/usr/bin/pidof haproxy\"\n}}\nvrrp_instance entry {{\ninterface eth0\n\
                 virtual_router_id 51\npriority {priority}\nvirtual_ipaddress {{\n192.168.10.100\n}}\n\
                 track_script {{\nhaproxy\n}}\n}}\n"
            )
        };
        let haproxy = "defaults\ntimeout connect 1s\ntimeout client 1h\ntimeout server 1h\nlisten mail\nbind :25\n\
                       server one 10.9.0.1:25 check\nserver two 10.9.0.2:25 check\n";
        let nginx = format!("events {{}}\nhttp {{ server {{ listen {bind}; root /srv/site; }} }}\n");
        let (first, second) = (keepalived(101), keepalived(100));
        let files = [
            ("lb1/keepalived.conf", first.as_str()),
            ("lb2/keepalived.conf", second.as_str()),
            ("lb1/haproxy.cfg", haproxy),
            ("lb2/haproxy.cfg", haproxy),
            ("lb1/nginx.conf", nginx.as_str()),
            ("lb2/nginx.conf", nginx.as_str()),
        ];
        let proof = json_of(&files, &[]);
        let entries = proof["entries"].as_array().unwrap();
        let at_vip: Vec<_> = entries.iter().filter(|of| of["name"].to_string().contains("192.168.10.100")).collect();
        assert_eq!(at_vip.len(), count, "{proof:#}");
        assert_eq!(at_vip[0]["gaps"].to_string().contains("runs beside this VIP"), count == 2, "{proof:#}");
    }
}
