//! Who answers where a balancer connects to.

use std::fmt::Write as _;

use camino::Utf8PathBuf;

use crate::readers::system;
use crate::source::SourceMap;
use crate::world::Memory;

/// For each server of `haproxy.cfg`, in its order, the member and the port that answer.
fn answers(servers: &[&str], files: &[(&str, &str)]) -> Vec<String> {
    let mut lines = String::new();
    for (n, server) in servers.iter().enumerate() {
        writeln!(lines, "    server s{n} {server}").unwrap();
    }
    let mut found = Vec::new();
    // One section for each, because those that are not found come last in a forward.
    for line in lines.lines() {
        let text = format!("defaults\n    mode tcp\nlisten x\n    bind *:9999\n{line}\n");
        let world = files
            .iter()
            .fold(Memory::new().file("lb/haproxy.cfg", text), |world, (path, text)| world.file(*path, *text));
        let system = system(&world, &[Utf8PathBuf::from(".")], &mut SourceMap::new());
        let target = system.forwards.values().flat_map(|forward| &forward.targets).next();
        found.push(target.map_or_else(
            || "?".to_owned(),
            |target| {
                let listen = &system.listens[target.listen];
                let port = listen.port.known().copied().unwrap_or_default();
                let vip = if target.vip.is_some() { " by VIP" } else { "" };
                format!("{}:{port}{vip}", system.units[listen.unit].name.value)
            },
        ));
    }
    found
}

const COMPOSE: &str = "services:\n  lb:\n    image: haproxy\n    volumes: ['./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg']\n    \
                       networks: [front, back]\n    extra_hosts: ['other:172.30.8.12']\n  one:\n    image: acme/one:1\n    \
                       expose: [80]\n    hostname: eins\n    networks: {back: {aliases: [both]}}\n  two:\n    image: acme/two:1\n    \
                       ports: ['8080:80']\n    container_name: zwei\n    networks: {back: {aliases: [both], ipv4_address: 172.30.8.12}}\n\
                       networks:\n  front:\n  back:\n    ipam: {config: [{subnet: 172.30.8.0/24}]}\n";

#[test]
fn names_and_addresses_of_containers() {
    let files = [("lb/compose.yaml", COMPOSE)];
    let servers =
        ["one:80", "eins:80", "zwei:80", "172.30.8.12:80", "other:80", "both:80", "one:81", "127.0.0.1:80", "three:80"];
    let expected = ["one:80", "one:80", "two:80", "two:80", "two:80", "?", "?", "?", "?"];
    assert_eq!(answers(&servers, &files), expected);
}

#[test]
fn machines_and_virtual_addresses() {
    let keepalived = "vrrp_instance x {\n interface eth0\n virtual_router_id 5\n unicast_src_ip 10.0.0.5\n unicast_peer {\n 10.0.0.6\n }\n \
                      virtual_ipaddress {\n 10.0.0.100/24\n }\n}\n";
    let edge = "defaults\n mode tcp\nlisten y\n bind *:7777\n server a 10.0.0.9:1\n";
    let files = [("edge/keepalived.conf", keepalived), ("edge/haproxy.cfg", edge), ("hosts", "10.0.0.5 way-in\n")];
    let servers = ["10.0.0.100:7777", "10.0.0.5:7777", "way-in:7777", "edge:7777", "10.0.0.6:7777", "127.0.0.1:9999"];
    let expected = ["edge:7777 by VIP", "edge:7777", "edge:7777", "edge:7777", "?", "lb:9999"];
    assert_eq!(answers(&servers, &files), expected);
}
