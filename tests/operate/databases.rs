//! What follows from the answers of databases. `tests/lab/histories --status` runs the scripts with the real programs.

use std::fmt::Write as _;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use hacc::check::{Checked, check};
use hacc::operate::live::{Live, Scope, State, probe};
use hacc::remote::{Fleet, Machine, Reply, Shell, Unreachable};
use hacc::source::SourceMap;
use hacc::system::Lock;
use hacc::world::Memory;

const REPLICA: Option<&str> = Some("role replica");

fn cluster(piece: &str) -> Checked {
    with(&format!(r#"use "{piece}" name="db" network="lan" {{ on "a" "b" "c"; }}"#))
}

fn with(components: &str) -> Checked {
    let text = format!(
        r#"topology "shop"
        host "a" address="192.0.2.1"; host "b" address="192.0.2.2"; host "c" address="192.0.2.3"
        network "lan" subnet="192.0.2.0/24"
        {components}"#
    );
    let world = Memory::new().file("topo.kdl", text.as_str()).file("probe.sh", "true\n");
    check(&world, "topo.kdl".into(), &Lock::default(), &mut SourceMap::new()).unwrap()
}

struct Fixed(Option<String>);

impl Shell for Fixed {
    fn run(&self, _: &str, _: Duration) -> Result<Reply, Unreachable> {
        let stdout = self.0.clone().ok_or_else(|| Unreachable("no route".to_owned()))?;
        Ok(Reply { stdout, ..Reply::default() })
    }
}

/// Three members that pass their health checks. `;` separates the lines of an answer; `None`: the host is unreachable.
fn ask(piece: &str, component: &str, answers: [Option<&str>; 3]) -> Live {
    ask_in(&cluster(piece), component, answers)
}

fn ask_in(running: &Checked, component: &str, answers: [Option<&str>; 3]) -> Live {
    let mut fleet = Fleet::default();
    for ((host, answer), number) in ["a", "b", "c"].into_iter().zip(answers).zip(1..) {
        let reply = answer.map(|answer| {
            let mut reply = "- containers=0\n".to_owned();
            let fixed = ["state running 0 healthy image:1.0", "state=0", "health=0", "program=0"].map(str::to_owned);
            for line in answer.split(';').map(|line| format!("program {line}")).chain(fixed) {
                writeln!(reply, "{component}{number} {line}").unwrap();
            }
            reply
        });
        let shell = Box::new(Fixed(reply));
        fleet.machines.insert(host.into(), Machine { name: host.into(), packages: false, folder: "/".into(), shell });
    }
    probe(&fleet, running, Scope::Component(component))
}

fn problems(live: &Live) -> Vec<String> {
    live.problems.iter().map(|of| format!("{:?} [{}] {}", of.kind, of.members.join(" "), of.message)).collect()
}

#[test]
fn every_service_of_the_pieces_has_a_role_and_a_release() {
    let primary = Some("release 8.1;role master;primary;replica db1;replica 192.0.2.3");
    let servers = ["patroni", "redis", "galera", "mongodb"].map(|piece| (piece, "db"));
    for (piece, component) in servers.into_iter().chain([("patroni", "db-etcd"), ("redis", "db-sentinel")]) {
        let live = ask(piece, component, [REPLICA, primary, REPLICA]);
        let members = live.members.values();
        let seen: Vec<_> =
            members.map(|of| (of.state, of.role.as_deref(), of.release.as_deref(), of.is_primary)).collect();
        let replica = (State::Healthy, Some("replica"), Some("1.0"), false);
        assert_eq!(
            seen,
            [replica, (State::Healthy, Some("master"), Some("8.1"), true), replica],
            "{piece} {component}"
        );
        assert_eq!(live.problems, []);
    }
}

#[test]
fn no_primary_and_two_primaries_are_problems() {
    let primary = Some("role primary;primary");
    for piece in ["patroni", "redis", "mongodb"] {
        assert_eq!(problems(&ask(piece, "db", [REPLICA; 3])), ["Primary [] `db` has no primary"]);
        let two = ask(piece, "db", [primary, REPLICA, primary]);
        assert_eq!(problems(&two), ["Primary [db1 db3] `db` has 2 primaries: `db1`, `db3`"]);
    }
    assert_eq!(ask("galera", "db", [primary, REPLICA, primary]).problems, []);
}

#[test]
fn a_member_without_an_answer_can_be_the_primary() {
    let unknown = "Unknown [] the primary of `db` is unknown";
    assert_eq!(problems(&ask("redis", "db", [REPLICA, None, REPLICA])), [unknown]);
    let garbled = ask("redis", "db", [REPLICA, Some("sh: awk: not found"), REPLICA]);
    assert_eq!(problems(&garbled), ["Unknown [db2] `db2` does not report its role", unknown]);
}

#[test]
fn a_replica_that_the_primary_does_not_list_is_unhealthy() {
    let live = ask("mongodb", "db", [Some("role primary;primary;replica 192.0.2.3"), REPLICA, REPLICA]);
    let behind = &live.members["db2"];
    assert_eq!((behind.state, &*behind.detail), (State::Unhealthy, "it does not keep up with the primary `db1`"));
    assert_eq!(problems(&live), ["Replicas [db1 db3] the newest data of `db` is only on `db1`, `db3`"]);
}

#[test]
fn refusals_and_separate_clusters_name_their_members() {
    let refusing = Some("role synced;cluster A;unavailable read_only is set");
    let live = ask("galera", "db", [refusing, Some("role synced;cluster B;unhealthy it is alone"), refusing]);
    let expected = [
        "Unavailable [db1 db3] `db1`, `db3`: read_only is set",
        "Partition [db1 db3 db2] the members of `db` disagree: A (`db1`, `db3`); B (`db2`)",
    ];
    assert_eq!(problems(&live), expected);
    assert_eq!(live.members["db2"].state, State::Unhealthy);
}

#[test]
fn only_a_server_of_redis_needs_a_switchover() {
    let with_switchover = |piece| {
        let system = cluster(piece).system;
        let components = system.components.iter().filter(|(id, _)| system.switchover(*id).is_some());
        components.map(|(_, component)| component.name.value.clone()).collect::<Vec<_>>()
    };
    assert_eq!([with_switchover("redis"), with_switchover("mongodb")], [vec!["db".to_owned()], Vec::new()]);
}

/// Two nodes with a probe.
fn own(inside: &str) -> Checked {
    with(&format!(
        r#"service "db" image="shop/db:1.0" {{
            attach "lan"; node "db1" on="a" preferred=#true; node "db2" on="b"; volume "data" at="/data"
            probe "probe.sh" {inside}
        }}"#
    ))
}

#[test]
fn drift_is_for_apply_only_if_configure_can_repair_it() {
    let answer = Some("role synced;drift wiki is missing;warning the archive fails;note eve is not declared");
    for (inside, kind) in [(r#"; configure "true""#, "MissingDefinition"), ("", "Overridden")] {
        let live = ask_in(&own(inside), "db", [answer, REPLICA, None]);
        assert_eq!(
            problems(&live),
            ["Warning [db1] `db1`: the archive fails".to_owned(), format!("{kind} [db1] `db1`: wiki is missing")]
        );
        assert_eq!(Vec::from_iter(live.notes), ["`db1`: eve is not declared"]);
    }
}

#[test]
fn another_primary_than_the_preferred_one_is_a_note() {
    let (running, primary) = (own("single-primary=#true"), Some("role primary;primary;replica db1;replica db2"));
    assert!(ask_in(&running, "db", [primary, REPLICA, None]).notes.is_empty());
    let live = ask_in(&running, "db", [REPLICA, primary, None]);
    assert_eq!(live.problems, []);
    assert_eq!(Vec::from_iter(live.notes), ["the primary of `db` is `db2`, not the preferred `db1`"]);
}

#[test]
fn a_node_that_writes_alone_has_the_only_copy() {
    let running = own(r#"; failover typical="1s" worst="2s" synchronous=#true alone=#true"#);
    assert_eq!(ask_in(&running, "db", [REPLICA, REPLICA, None]).problems, []);
    let live = ask_in(&running, "db", [REPLICA, Some("unhealthy it is alone"), None]);
    assert_eq!(problems(&live), ["Replicas [db1] the newest data of `db` is only on `db1`"]);
}

#[test]
fn a_filling_disk_is_a_note_then_a_warning() {
    let (mut fleet, script) = (Fleet::default(), Arc::default());
    let shell = Box::new(Recorder(Arc::clone(&script)));
    fleet.machines.insert("a".into(), Machine { name: "a".into(), packages: false, folder: "/".into(), shell });
    probe(&fleet, &own(""), Scope::Component("db"));
    let script = script.lock().unwrap().clone();
    let cases = script.split_once("question() {").unwrap().1.split_once("esac; }").unwrap().0;
    for (free, expected) in [
        ("9000 79%", ""),
        ("9000 80%", "note the disk of /data is 80 % full\n"),
        ("9000 90%", "warning the disk of /data is 90 % full\n"),
        (
            "8 100%",
            "unavailable the disk of /data is full\nadvice free space on its host, where Docker keeps its volumes\n",
        ),
    ] {
        let line = format!(
            r#"df() {{ echo; echo "disk 1 1 {free} $2"; }}; question() {{ {cases} esac; }}; eval "$(question db1)""#
        );
        let output = std::process::Command::new("sh").args(["-c", &line]).output().unwrap();
        assert_eq!(String::from_utf8_lossy(&output.stdout), expected);
    }
}

/// Keeps the script that it gets.
struct Recorder(Arc<Mutex<String>>);

impl Shell for Recorder {
    fn run(&self, script: &str, _: Duration) -> Result<Reply, Unreachable> {
        self.0.lock().unwrap().push_str(script);
        Ok(Reply::default())
    }
}

/// What `hacc status` runs on the hosts of a balancer, and of the first node behind it.
fn probes_of(image: &str, port: &str) -> String {
    let checked = with(&format!(
        r#"service "db" image="{image}" {{ attach "lan"; node "db1" on="a"; node "db2" on="b"; port "data" {port}; }}
        haproxy "lb" version="3.2.26" {{ attach "lan"; node "lb1" on="c"; listen "db" port=4000 to="db/data"; }}"#
    ));
    let (mut fleet, scripts) = (Fleet::default(), Arc::default());
    for host in ["a", "c"] {
        let shell = Box::new(Recorder(Arc::clone(&scripts)));
        fleet.machines.insert(host.into(), Machine { name: host.into(), packages: false, folder: "/".into(), shell });
    }
    probe(&fleet, &checked, Scope::All);
    scripts.lock().unwrap().clone()
}

#[test]
fn the_declared_protocol_decides_how_a_port_is_probed() {
    for (image, port, request) in [
        ("shop/db:1.0", "7000", Some("''")),
        ("shop/db:1.0", "3306", None),
        ("shop/mysql-cache:1.0", "7000", None),
        ("shop/db:1.0", r#"7000 protocol="mysql""#, None),
        ("shop/db:1.0", r#"7000 protocol="transfer""#, None),
        ("shop/mysql-cache:1.0", r#"3306 protocol="redis""#, Some(r"'PING\r\n")),
        ("shop/db:1.0", r#"7000 protocol="http""#, Some("'HEAD / HTTP")),
    ] {
        let script = probes_of(image, port);
        let sent = script.split_once(" connect 192.0.2.3 4000 ").map(|(_, rest)| rest);
        assert_eq!(
            sent.zip(request).map(|(sent, request)| sent.starts_with(request)),
            sent.or(request).map(|_| true),
            "{image} {port}"
        );
    }
}

#[test]
fn only_a_port_for_peers_is_tried_between_the_hosts_of_a_service() {
    // The balancer's host tries it anyway.
    let tries = |port| probes_of("shop/db:1.0", port).matches(" 192.0.2.2/7000").count();
    assert_eq!([tries("7000"), tries("7000 peers=#true")], [1, 2]);
}
