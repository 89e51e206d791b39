//! Probes. `tests/data/probes` has the replies of real clusters, sorted, and without the parts that hacc does not read.

use std::fs;
use std::time::Duration;

use hacc::operate::live::{Live, Scope, State, probe};
use hacc::remote::{Fleet, Machine, Reply, Shell, Unreachable};
use hacc::source::SourceMap;
use hacc::system::Lock;
use hacc::world::Memory;

pub struct Mock<F>(pub F);

impl<F: Fn(&str) -> String + Send + Sync> Shell for Mock<F> {
    fn run(&self, script: &str, _: Duration) -> Result<Reply, Unreachable> {
        Ok(Reply { stdout: self.0(script), ..Reply::default() })
    }
}

pub fn data(name: &str) -> String {
    fs::read_to_string(format!("{}/tests/data/probes/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
}

pub fn ask(topology: &str, scope: Scope<'_>, shell: impl Shell + 'static) -> Live {
    let world = Memory::new().file("topo.kdl", topology);
    let running = hacc::check::check(&world, "topo.kdl".into(), &Lock::default(), &mut SourceMap::new()).unwrap();
    let machine = Machine { name: "vm".into(), packages: false, folder: "/none".into(), shell: Box::new(shell) };
    probe(&Fleet { machines: [("vm".into(), machine)].into() }, &running, scope)
}

fn replay(release: &str, case: &str, edits: &[(&str, &str)]) -> Live {
    let reply = edits.iter().fold(data(&format!("{release}-{case}.txt")), |reply, (from, to)| {
        assert!(reply.contains(from), "{from}");
        reply.replace(from, to)
    });
    ask(&data(&format!("{release}.kdl")), Scope::All, Mock(move |_: &str| reply.clone()))
}

pub fn problems(live: &Live) -> Vec<String> {
    live.problems.iter().map(|of| format!("{:?} [{}] {}", of.kind, of.members.join(" "), of.message)).collect()
}

#[test]
fn a_healthy_cluster_has_no_problem() {
    let live = replay("3.10.8", "healthy", &[("rabbitmq:3.10.8-management", "rabbitmq:3.10")]);
    assert_eq!(problems(&live), [""; 0]);
    assert_eq!(live.members.values().map(|member| member.state).collect::<Vec<_>>(), [State::Healthy; 6]);
    assert_eq!(live.indispensable, ["q2".to_owned()].into(), "it has the classic queue");
    assert_eq!(live.members["q1"].release.as_deref(), Some("3.10.8"));
    assert_eq!((live.members["b1"].vips.len(), live.members["b2"].vips.len()), (1, 0));
}

#[test]
fn only_a_task_may_end() {
    for (once, answer, expected) in [
        ("once=#true", "exited 0", (State::Healthy, "done")),
        ("once=#true", "exited 1", (State::Stopped, "stopped")),
        ("once=#true", "created 0", (State::Stopped, "stopped")),
        ("once=#true", "running 0", (State::Starting, "starting")),
        ("restart=\"no\"", "exited 0", (State::Stopped, "stopped")),
    ] {
        let topology = format!(
            "topology \"shop\"\nhost \"vm\" address=\"192.168.10.10\"\n\
             service \"seed\" image=\"shop/seed:1.0.0\" {once} {{ node \"seed1\"; }}\n"
        );
        let reply = format!("seed1 state {answer} none shop/seed:1.0.0\nseed1 state=0\n- containers=0\n");
        let live = ask(&topology, Scope::Members, Mock(move |_: &str| reply.clone()));
        let member = &live.members["seed1"];
        assert_eq!((member.state, member.state_word().as_str()), expected, "{once}, {answer}: {live:?}");
    }
}

#[test]
fn after_a_kill_the_others_must_not_stop() {
    let short =
        "Replicas [q1 q3] queue `log` in vhost `/` and 1 more: 2 of 3 replicas online; `q1`, `q3` must not stop";
    let classic = "Unavailable [q2] queue `plain` in vhost `/`: unavailable, 0 of 1 replicas online; down on `q2`";
    assert_eq!(problems(&replay("3.10.8", "killed", &[])), [classic, short]);
    let live = replay("4.3.6", "killed", &[]);
    assert_eq!(problems(&live), ["Replicas [c2 c3] Consul loses its majority if another server fails", short]);
    assert_eq!(["c1", "c2", "c3"].map(|name| live.members[name].is_primary), [false, false, true]);
}

#[test]
fn a_consul_server_whose_name_is_reserved_for_its_earlier_disk_needs_a_repair() {
    let live = replay("4.3.6", "killed", &[("c2 program=", "c2 program reserved\nc2 program=")]);
    let problem = "Undeclared [c2] `c2` cannot register: the catalog has its name with an old node ID";
    assert!(problems(&live).iter().any(|line| line == problem), "{:?}", live.problems);
    assert_eq!(live.reserved_names, [("c2".to_owned(), 8500)].into());
}

#[test]
fn a_certificate_of_ten_days_is_a_fault_only_on_its_last_day() {
    for (days, expected) in [(0, (0, 0)), (6, (0, 0)), (8, (1, 0)), (9, (0, 1)), (11, (0, 1)), (-1, (0, 1))] {
        let now = format!("b1 certificates {}", 1_798_506_868 + days * 86_400);
        let live = replay("4.3.6", "killed", &[("b1 certificates 1798506868", &now)]);
        let faults = problems(&live).iter().filter(|line| line.contains("`CN=lb`")).count();
        assert_eq!((live.notes.len(), faults), expected, "day {days}");
    }
}

#[test]
fn a_quorum_queue_with_too_few_members_can_grow_on_a_healthy_broker() {
    let short = (
        r#","rabbit@q3"],"online":true,"title":"queue `orders`"#,
        r#"],"quorum":["/","orders"],"online":true,"title":"queue `orders`"#,
    );
    let missing = |edits: &[(&str, &str)]| format!("{:?}", replay("3.10.8", "healthy", edits).missing_replicas);
    assert_eq!(missing(&[short]), r#"{"q3": {("/", "orders")}}"#);
    assert_eq!(missing(&[short, ("q3 health=0", "q3 health=1")]), "{}");
    assert_eq!(missing(&[short, ("q2 health=0", "q2 health=1")]), "{}", "it has no majority");
}

#[test]
fn faults_behind_passing_health_checks_are_named() {
    let live = replay("4.3.6", "faults", &[("`/`\",true]", "`/`\",false]")]);
    assert!(live.members.values().all(|member| member.state == State::Healthy));
    let found = problems(&live);
    for expected in [
        "Unavailable [q1] `q1` refuses clients: vhost `/` is at its connection limit",
        "Unavailable [q2] `q2` refuses clients: its listeners are suspended",
        "Vip [b1 b2] `b1` and `b2` each hold the VIP 172.21.8.100",
        "Alarm [q2] publishers are blocked: `q2` has a disk alarm",
        "ServerDown [b1] `amqp` of `b1` has marked `q2` as down (L4CON)",
        "ServerDown [] shovel `good` in vhost `/` does not run",
        "MissingDefinition [] exchange `shop` in vhost `/` is missing",
        "MissingDefinition [] policy `limits` in vhost `/` differs from the topology: definition",
        "MissingDefinition [] the permission of `shop` in vhost `/` is missing",
        "MissingDefinition [] user `shop` differs from the topology: password hash",
        "Undeclared [] user `intruder` is not in the topology",
    ] {
        assert_eq!(found.iter().filter(|line| *line == expected).count(), 1, "{expected}\n{found:#?}");
    }
}

#[test]
fn one_changed_answer_is_one_problem() {
    let entry = |fault| format!("Unavailable [edge] `amqp` of `edge` at 127.0.0.1:21600 on `vm` {fault}");
    for (from, to, expected) in [
        ("21600 reply .", "21600 refused", entry("accepts no connection").as_str()),
        ("21600 reply .", "21600 silent", entry("accepts a connection, but does not answer").as_str()),
        ("21600 reply .", "21600 reply HTTP/1.1 502", entry("answers with status 502").as_str()),
        (
            "b1 program=",
            "b1 program claimant 172.21.8.100 02:00:00:00:00:07 \nb1 program=",
            "VipInUse [b1] `b1` holds the VIP 172.21.8.100, and the machine with the MAC address 02:00:00:00:00:07 answers for it too",
        ),
        ("8.100/", "8.10/", "Vip [] no running member holds the VIP 172.21.8.100"),
        (
            "edge program=",
            "edge program down 172.21.8.100/5600\nedge program=",
            "ServerDown [edge] `edge` cannot connect to its server 172.21.8.100:5600",
        ),
        (
            "- containers=",
            "- containers probes-q9 probes-vm\n- containers probes-x other\n- containers=",
            "Undeclared [] container `probes-q9` on `vm` is not in the topology",
        ),
        (
            "q1 program=",
            "q1 program {\"cluster\":{\"members\":[\"q1\",\"q2\",\"q3\"],\"sees\":[\"q1\",\"q2\"]}}\nq1 program=",
            "Partition [q3] `q3` is not connected to `q1`",
        ),
        (
            "q1 program=",
            "q1 program {\"failed\":\"alarms\"}\nq1 program=",
            "Unknown [q1] cannot read the alarms of `q1`",
        ),
    ] {
        assert_eq!(problems(&replay("3.10.8", "healthy", &[(from, to)])), [expected]);
    }
}

#[test]
fn the_state_follows_the_check_of_this_moment() {
    let fails = ("q1 health=0", "q1 health=1");
    let docker = |to| ("q1 state running 0 healthy", to);
    for (edits, expected) in [
        (vec![fails], State::Unhealthy),
        (vec![docker("q1 state running 0 unhealthy")], State::Healthy),
        (vec![fails, docker("q1 state running 0 starting")], State::Starting),
        (vec![docker("q1 state paused 0 healthy")], State::Paused),
        (vec![docker("q1 state restarting 1 starting")], State::Stopped),
        (vec![("q1 health=0", "q1 health=125")], State::Unknown),
        (vec![("q1 state=0", "")], State::Unknown),
        (vec![("q1 state=0", ""), ("- containers probes-q1 probes-vm", "")], State::Absent),
        (vec![("- containers=0", "- containers=1")], State::Unknown),
    ] {
        assert_eq!(replay("3.10.8", "healthy", &edits).members["q1"].state, expected, "{edits:?}");
    }
}

#[test]
fn no_probe_can_fail_unnoticed() {
    let reply = data("3.10.8-healthy.txt");
    // On a bridge, the host's addresses do not count, nor does the VIP of a member that does not hold it.
    let is_needed =
        |line: &&str| line.ends_with("=0") && !line.starts_with("- addresses") && !line.starts_with("b2 amqp@");
    for end in reply.lines().filter(is_needed) {
        let live = replay("3.10.8", "healthy", &[(end, "")]);
        assert!(format!("{live:?}").contains("Unknown"), "{end}");
    }
}

#[test]
fn a_silent_host_is_unknown() {
    let live = ask(&data("3.10.8.kdl"), Scope::All, Unreachable("no route".into()));
    assert_eq!(live.unreachable["vm"].0, "no route");
    assert!(live.members.values().all(|member| member.state == State::Unknown));
    assert_eq!(problems(&live), ["Unknown [b1 b2] cannot tell whether `b1` holds the VIP 172.21.8.100"]);
}

#[test]
fn polling_a_component_starts_no_erlang() {
    let shell = Mock(|script: &str| {
        assert!(!script.contains("erl_call") && !script.contains("'b1'"));
        data("3.10.8-healthy.txt")
    });
    let live = ask(&data("3.10.8.kdl"), Scope::Component("mq"), shell);
    assert_eq!(live.members.keys().collect::<Vec<_>>(), ["q1", "q2", "q3"]);
    assert_eq!(problems(&live), [""; 0]);
}

#[test]
fn no_connection_leads_to_mysql() {
    for (port, is_probed) in [("3306", false), ("5432", true)] {
        let shell = Mock(move |script: &str| {
            assert_eq!(script.contains("connect 127.0.0.1 21600"), is_probed);
            String::new()
        });
        ask(&data("3.10.8.kdl").replace("port=5600 to=\"mq", &format!("port={port} to=\"mq")), Scope::All, shell);
    }
}

#[test]
fn a_key_beside_its_certificate_stays_on_the_host() {
    let folder = tempfile::tempdir().unwrap();
    let (certificate, key) = (data("../lab/tls/mq.pem"), data("../lab/tls/mq.key"));
    fs::write(folder.path().join("tls.pem"), format!("{key}{certificate}{key}")).unwrap();
    let script = concat!(include_str!("../../stdlib/operate/probe.sh"), "certificates ./");
    let output = std::process::Command::new("sh").args(["-c", script]).current_dir(&folder).output().unwrap();
    let output = String::from_utf8(output.stdout).unwrap();
    assert_eq!(output.split_once('\n').unwrap().1, format!("file tls.pem\n{certificate}"));
}
