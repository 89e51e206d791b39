//! `hacc init --host`, with machines whose `ip`, `uname` and `docker` answer from files.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;

use serde_json::{Value, json};

use crate::common::site::{Said, Site, said, tree};

const INIT: &str = "init new.kdl --name shop --host a --host b --host c";

/// What each mock runs, in the home folder of its machine.
const MOCKS: [(&str, &str); 4] = [
    ("ip", "case $* in *addr*) cat addresses ;; *) cat routes ;; esac"),
    ("uname", "cat name"),
    ("docker", "case $* in *--dry-run*) ! cat build-error 2>/dev/null ;; *) [ ! -f no-docker ] ;; esac"),
    // The system is that of the tests, so its part of the script is replaced.
    (
        "ssh",
        r#"while [ "$1" != -- ]; do shift; done
cd "$MOCK/$2" 2>/dev/null || { echo 'Permission denied (publickey).' >&2; exit 255; }
while IFS= read -r line; do
    case $line in
        *'/etc/os-release'*) line='cat system' ;;
        *'/run/systemd/system'*) line=: ;;
        *'sudo -n -k true'*) line="[ ! -f no-root ] || echo ${line#*'|| echo '}" ;;
    esac
    printf '%s\n' "$line"
done | sh"#,
    ),
];

struct Machines(Site);

impl Machines {
    /// Machines `a`, `b` …, with `N` in the addresses and routes replaced by 1, 2 ….
    fn new(count: u8, addresses: &[&str], routes: &str) -> Self {
        let site = Site::of("");
        fs::create_dir(site.path("bin")).unwrap();
        for (name, script) in MOCKS {
            site.write(&format!("bin/{name}"), &format!("#!/bin/sh\n{script}\n"));
            fs::set_permissions(site.path(&format!("bin/{name}")), fs::Permissions::from_mode(0o755)).unwrap();
        }
        let line = |of: &&str| {
            let (interface, address) = of.split_once(' ').unwrap();
            format!("{interface}    inet {address} scope global {interface}\\       valid_lft forever")
        };
        let addresses: Vec<String> = addresses.iter().map(|of| format!("2: {}", line(of))).collect();
        for n in 1..=count {
            let home = char::from(b'a' + n - 1);
            fs::create_dir(site.path(&home.to_string())).unwrap();
            for (file, text) in [
                ("addresses", &*addresses.join("\n")),
                ("routes", routes),
                ("name", "VM_N.example.org"),
                ("system", "debian-13"),
            ] {
                site.write(&format!("{home}/{file}"), &(text.replace('N', &n.to_string()) + "\n"));
            }
        }
        Self(site)
    }

    fn on_one_lan(count: u8) -> Self {
        Self::new(count, &["eth0 192.168.5.1N/24"], "default via 192.168.5.1 dev eth0\n192.168.5.0/24 dev eth0")
    }

    fn run(&self, line: &str) -> Said {
        let path = format!("{}:{}", self.0.path("bin").display(), std::env::var("PATH").unwrap());
        let mut command = self.0.command(&line.split(' ').collect::<Vec<_>>());
        said(command.env("PATH", path).env("MOCK", self.0.path("")).env("HOME", self.0.path("")))
    }

    /// The topology, which has no findings and is proven; with single blanks.
    #[track_caller]
    fn topology(&self, line: &str) -> String {
        let _ = fs::remove_file(self.0.path("new.kdl"));
        for line in [line, "lint new.kdl --fail-on advice", "prove new.kdl"] {
            let Said { code, out, err } = self.run(line);
            assert_eq!(code, Some(0), "hacc {line}\n{out}{err}");
        }
        self.0.read("new.kdl").split_whitespace().collect::<Vec<_>>().join(" ")
    }

    #[track_caller]
    fn refuses(&self, line: &str, why: &str) {
        let Said { code, err, .. } = self.run(line);
        let err = err.split_whitespace().filter(|word| *word != "|").collect::<Vec<_>>().join(" ");
        assert!(code == Some(2) && err.contains(why), "hacc {line}: {code:?}\n{err}");
        assert!(!self.0.path("new.kdl").exists());
    }
}

#[track_caller]
fn has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "no {part} in:\n{text}");
    }
}

#[test]
fn routed_subnets_with_public_addresses_lead_to_all_balancers() {
    let addresses =
        ["eth0 198.51.100.N/24", "docker0 172.17.N.1/16", "br-0123456789ab 172.18.N.1/16", "eth1 10.77.N.11/24"];
    let routes = "default via 198.51.100.254 dev eth0\n10.77.0.0/16 via 10.77.N.1 dev eth1\n10.77.N.0/24 dev eth1\n\
                  172.17.0.0/16 dev docker0\n172.18.0.0/16 dev br-0123456789ab";
    let machines = Machines::new(3, &addresses, routes);
    let before = tree(&machines.0.path("b"));
    let text = machines.topology(INIT);
    assert_eq!(tree(&machines.0.path("b")).len(), before.len());
    has(
        &text,
        &[
            r#"host "vm-2" address="10.77.2.11" public="198.51.100.2" ssh="b" host"#,
            r#"subnets "10.77.1.0/24" "10.77.2.0/24" "10.77.3.0/24""#,
        ],
    );
    // The releases are those of the other starter.
    let starter = include_str!("../../stdlib/init.kdl");
    assert!(text.split(' ').filter(|word| word.starts_with("version=")).all(|word| starter.contains(word)));
    assert_eq!(machines.run("lint new.kdl --pedantic --fail-on warning").code, Some(0));
    assert_eq!(machines.run("fmt --check new.kdl").code, Some(0));
    let url: Value = serde_json::from_str(&machines.run("url new.kdl --format json").out).unwrap();
    assert_eq!(url["entries"].as_array().unwrap().len(), 1);
    assert_eq!(url["entries"][0]["urls"], json!([1, 2, 3].map(|n| format!("amqps://app@10.77.{n}.11:5671/%2F"))));
}

#[test]
fn single_addresses_take_the_subnet_of_their_route() {
    let routes = "default via 172.31.1.1 dev eth0\n10.0.0.0/16 via 10.0.0.1 dev ens10\n10.0.0.1 dev ens10 scope link";
    let machines = Machines::new(3, &["eth0 203.0.113.N/32", "ens10 10.0.0.1N/32"], routes);
    has(
        &machines.topology(INIT),
        &[r#"address="10.0.0.11" public="203.0.113.1""#, r#"subnet="10.0.0.0/16""#, "Routers are between"],
    );
}

#[test]
fn addresses_of_the_provider_and_of_a_hypervisor_are_passed_over() {
    let addresses = ["eth0 203.0.113.N/24", "eth0 10.19.0.N/16", "nat 10.0.2.15/24", "eth1 10.114.0.N/20"];
    let routes =
        "default via 203.0.113.254 dev eth0\n10.19.0.0/16 dev eth0\n10.0.2.0/24 dev nat\n10.114.0.0/20 dev eth1";
    let machines = Machines::new(3, &addresses, routes);
    has(&machines.topology(INIT), &[r#"subnet="10.114.0.0/20""#]);
    has(&machines.topology(&format!("{INIT} --network 10.19.0.0/16")), &[r#"subnet="10.19.0.0/16""#]);
}

#[test]
fn more_hosts_have_an_odd_number_of_brokers_and_valid_names() {
    let machines = Machines::on_one_lan(5);
    machines.0.write("a/name", "\"}; $(x) \u{1b}[0m\n");
    let four = machines.topology(&format!("{INIT} --host d"));
    has(&four, &[r#"host "x----0m" address="192.168.5.11" ssh="a""#, r#"node "lb4" on="vm-4""#]);
    assert!(!four.contains("mq4") && !four.contains("public=\"1"));
    machines.0.write("a/name", "vm-2\n");
    has(&machines.topology(&format!("{INIT} --host d,e")), &[r#"node "mq5" on="e""#]);
}

#[test]
fn each_stack_has_no_findings_and_survives_a_host() {
    let machines = Machines::new(
        4,
        &["eth0 203.0.113.N/24", "eth1 10.0.0.1N/24"],
        "default via 203.0.113.254 dev eth0\n10.0.0.0/24 dev eth1",
    );
    let parts = ["postgres", "mariadb", "redis", "mongodb", "rabbitmq", "consul", "web", "nginx"];
    for with in
        parts.into_iter().map(str::to_owned).chain([parts.join(","), format!("{} --host d", parts[..7].join(","))])
    {
        has(&machines.topology(&format!("{INIT} --with {with}")), &[r#"kind="host""#]);
    }
    has(&machines.topology(&format!("{INIT} --with postgres,redis,web")), &[r#"mode="http" side="public""#]);
    // Only `hacc apply` loads the firewall that keeps the application from the public addresses.
    machines.0.write("new.kdl", &machines.0.read("new.kdl").replace(" ssh=\"", " firewall=\"external\" ssh=\""));
    let built = machines.run("build new.kdl");
    assert_eq!(built.code, Some(0), "{built:?}");
    let variables = machines.0.read("out/vm-2/web2/environment");
    has(&variables, &["=postgres://web:", "@10.0.0.12:15432/web\n", "=redis://web:", "@10.0.0.12:16379/0\n"]);

    machines.0.write("new.kdl", &machines.0.read("new.kdl").replace("node \"lb2\"", "/-node \"lb2\""));
    has(&machines.run("build new.kdl").err, &["`lb/postgres` has no node on vm-2"]);
    machines.0.write("new.kdl", &machines.0.read("new.kdl").replace("to=\"lb/postgres\"", "to=\"postgres/sql\""));
    has(&machines.run("build new.kdl").err, &["only one node of `postgres/sql` serves"]);
    fs::remove_file(machines.0.path("new.kdl")).unwrap();
    machines.0.write("c/no-docker", "");
    machines.refuses(&format!("{INIT} --with web"), "`c` cannot run containers");
}

#[test]
fn hosts_without_docker_run_packages() {
    let machines = Machines::on_one_lan(3);
    let systems = ["debian-12", "ubuntu-22.04", "ubuntu-24.04", "debian-13"];
    for (system, hosts) in crate::common::sweep::sample(systems.into_iter().flat_map(|of| [(of, "c"), (of, "abc")]), 3)
    {
        for host in "abc".chars() {
            let _ = fs::remove_file(machines.0.path(&format!("{host}/no-docker")));
            machines.0.write(&format!("{host}/system"), &format!("{system}\n"));
        }
        hosts.chars().for_each(|host| machines.0.write(&format!("{host}/no-docker"), ""));
        let text = machines.topology(INIT);
        assert_eq!(text.matches(&format!(r#"runs="packages" system="{system}""#)).count(), hosts.len());
    }
}

#[test]
fn unfit_hosts_are_refused_with_the_reason() {
    let machines = Machines::on_one_lan(3);
    machines.refuses("init new.kdl --host a", "one host cannot survive");
    machines.refuses("init new.kdl --host a,b", "one of two is no majority");
    machines.refuses("init new.kdl --host a,b,a", "`a` is named twice");
    machines.refuses("init new.kdl --host a,b,a/.", "are the same machine");
    machines.refuses("init new.kdl --host a,b,z", "Permission denied (publickey)");
    machines.refuses("init new.kdl --host a,b,c;x", "`c;x` is not a destination");
    for host in ["b", "c"] {
        machines.0.write(&format!("{host}/no-docker"), "");
    }
    machines.0.write("c/system", "debian-12\n");
    machines.refuses(INIT, "different releases");
    machines.0.write("c/system", "alpine-3.22\n");
    machines.refuses(INIT, "does not know its system (alpine-3.22)");
    machines.0.write("b/no-root", "");
    machines.refuses(INIT, "no sudo without a password");
    machines.0.write("a/no-root", "");
    machines.0.write("a/build-error", "compose build requires buildx 0.17.0 or later\n");
    machines.refuses(INIT, "requires buildx 0.17.0");

    let public = Machines::new(3, &["eth0 203.0.113.N/24"], "default via 203.0.113.254 dev eth0");
    public.refuses(INIT, "`b` has no private address");
    let routes = "default via 203.0.113.254 dev eth0\n10.N.0.0/24 dev eth1";
    Machines::new(3, &["eth0 203.0.113.N/24", "eth1 10.N.0.5/24"], routes)
        .refuses(INIT, "no private network in common");
}

#[test]
fn apply_ends_with_the_addresses_for_clients() {
    let hosts = super::hosts::Hosts::new();
    hosts.0.edit("    volume", "    attach \"lan\"\n    port \"sql\" 5432 protocol=\"postgresql\"\n    volume");
    hosts.0.edit("secret \"token\" generate", "network \"lan\" subnet=\"192.0.2.0/24\"\nsecret \"token\" generate");
    assert!(!hosts.run("apply --dry-run", 0).contains("CLIENTS"));
    let text = hosts.run("apply --yes", 0);
    let (_, end) = text.split_once("\nCLIENTS\n").expect(&text);
    has(end, &["db/sql", "postgresql://192.0.2.1:5432,192.0.2.2:5432,192.0.2.3:5432?"]);
}
