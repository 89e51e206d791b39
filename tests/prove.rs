//! `hacc prove`: which failures clusters survive, why they break, and how long clients wait.

mod databases;
mod facts;
mod files;
mod lab;
mod output;
mod random;

use camino::Utf8Path;
use hacc::check::check;
use hacc::derive::Derived;
use hacc::prove::{Breaking, Proof, Proved, Question, Thing, prove};
use hacc::source::SourceMap;
use hacc::system::{Lock, System};
use hacc::values::FailureKind;
use hacc::world::{Disk, Memory, World};

fn read(world: &dyn World, path: &str) -> (System, Derived) {
    let checked = check(world, Utf8Path::new(path), &Lock::default(), &mut SourceMap::new());
    let checked = checked.unwrap_or_else(|errors| panic!("{path}: {errors:#?}"));
    (checked.system, checked.derived)
}

fn written(text: &str) -> (System, Derived) {
    read(&Memory::new().file("topo.kdl", text), "topo.kdl")
}

fn file(path: &str) -> (System, Derived) {
    read(&Disk, path)
}

fn answer((system, derived): &(System, Derived), failures: usize, kind: Option<FailureKind>) -> Proof {
    prove(system, derived, &Question { failures, kind, ..Question::default() })
}

#[track_caller]
fn entry<'p>(proof: &'p Proof, name: &str) -> &'p Proved {
    let names: Vec<&str> = proof.entries.iter().map(|proved| proved.entry.name.as_str()).collect();
    proof
        .entries
        .iter()
        .find(|proved| proved.entry.name == name)
        .unwrap_or_else(|| panic!("{name} is not in {names:?}"))
}

/// The names of the things of each set of failures.
fn breaking(system: &System, proved: &Proved) -> Vec<(usize, Vec<String>)> {
    let names = |of: &Breaking| of.things.iter().map(|thing| thing.name(system).to_owned()).collect();
    proved.breaking.iter().map(|of| (of.size, names(of))).collect()
}

fn told(breaking: &Breaking) -> String {
    let labels = breaking.story.labels.iter().map(|label| label.text.as_str());
    let all = [Some(breaking.story.message.as_str()), breaking.story.note.as_deref(), breaking.story.help.as_deref()];
    all.into_iter().flatten().chain(labels).collect::<Vec<_>>().join("\n")
}

/// The two pairs of keepalived in the sample cluster fail, each for its own reason.
#[test]
fn the_sample_pairs_fail_for_their_reasons() {
    let notes = file("tests/data/notes/topo.kdl");
    let proof = answer(&notes, 1, None);
    let split = entry(&proof, "haproxy/vip");
    assert_eq!(split.survives(1), None, "both members hold the VIP from the start");
    let story = told(&split.breaking[0]);
    assert!(story.contains("VRID 100") && story.contains("VRID 51"), "{story}");
    let stays = entry(&proof, "intro/intro-vip");
    assert_eq!(stays.survives(1), Some(0));
    let story = told(&stays.breaking[0]);
    assert!(story.contains("from 105 to 103") && story.contains("weight -2"), "{story}");
}

/// Three hosts with everything on each survive the loss of any one thing; of two hosts, no majority is left.
#[test]
fn three_hosts_survive_any_one_thing() {
    let trio = file("examples/three-hosts/topo.kdl");
    let proof = answer(&trio, 2, None);
    let amqp = entry(&proof, "lb/entry");
    assert_eq!(amqp.survives(2), Some(1), "{:#?}", amqp.breaking);
    assert!(amqp.away.most > 0 && amqp.slowest.is_some(), "a failover happens, and takes time");
    let sets = breaking(&trio.0, amqp);
    assert_eq!(
        sets,
        [(2, ["mq1", "mq2", "mq3"].map(str::to_owned).to_vec())],
        "any two brokers, whatever runs beside them"
    );
    assert_eq!(entry(&answer(&trio, 1, Some(FailureKind::Host)), "lb/entry").survives(1), Some(1));
    assert_eq!(entry(&answer(&trio, 2, Some(FailureKind::Host)), "lb/entry").survives(2), Some(1));
}

/// Each single failure has the same effect on all things of its class: symmetry hides nothing.
#[test]
fn one_host_is_a_single_point_of_failure() {
    let srm = file("examples/srm/topo.kdl");
    let proof = answer(&srm, 2, None);
    let edge = entry(&proof, "edge/amqp");
    let sets = breaking(&srm.0, edge);
    let alone: Vec<&str> =
        sets.iter().filter(|(size, _)| *size == 1).flat_map(|(_, names)| names).map(String::as_str).collect();
    assert!(alone.contains(&"edge") && alone.contains(&"vm"), "{sets:?}");
    assert!(!alone.contains(&"mq3"), "two other brokers are left");
    assert!(sets.contains(&(2, ["mq3", "mq2", "mq4"].map(str::to_owned).to_vec())), "{sets:?}");
    assert!(edge.breaking.iter().any(|of| of.size == 1 && matches!(of.things[0], Thing::Host(_))));
}

const CLUSTER: &str = r#"topology "shop"
    host "m1" address="192.168.10.11"
    host "m2" address="192.168.10.12"
    host "m3" address="192.168.10.13"
    network "lan" subnet="192.168.10.0/24"
    secret "cookie" generate=32
    haproxy "lb" version="3.2.26" {
        attach "lan"
        node "lb1" on="m1"
        node "lb2" on="m2"
        listen "amqp" port=5600 to="mq/amqp"
        vip "entry" "192.168.10.100"
    }
    rabbitmq "mq" version="VERSION" cookie="cookie" {
        attach "lan"
        node "mq1" on="m1"
        node "mq2" on="m2"
        node "mq3" on="m3"
        vhost "/" { QUEUE; }
    }"#;

/// What can be lost depends on the kind of the queue.
#[test]
fn losses_follow_the_copies_of_queues() {
    let asked = |version: &str, queue: &str, failures: usize| {
        let text = CLUSTER.replace("VERSION", version).replace("QUEUE", queue);
        let proof = answer(&written(&text), failures, None);
        let amqp = entry(&proof, "lb/entry");
        (amqp.survives(failures), amqp.losses.iter().map(|loss| loss.what.clone()).collect::<Vec<_>>())
    };
    assert_eq!(asked("4.3.6", r#"queue "orders""#, 1), (Some(1), Vec::new()), "a quorum queue");
    let (_, lost) = asked("4.3.6", r#"queue "orders""#, 2);
    assert!(lost.iter().any(|what| what.contains("orders")), "two of three replicas: {lost:?}");
    let (survives, lost) = asked("4.3.6", r#"queue "orders" type="classic""#, 1);
    assert_eq!(survives, Some(0), "its broker is the only one that has it");
    assert!(lost[0].contains("orders"), "{lost:?}");
    let mirrored = |more: &str| format!(r#"policy "ha" pattern="^" {{ ha-mode "all"; {more} }}; queue "orders""#);
    assert_eq!(asked("3.10.8", &mirrored(r#"ha-sync-mode "automatic""#), 1), (Some(1), Vec::new()));
    let (_, lost) = asked("3.10.8", &mirrored(""), 2);
    assert!(lost.iter().any(|what| what.contains("older than the last restart")), "{lost:?}");
}

/// A queue has the one policy of its vhost that matches it with the highest priority.
#[test]
fn a_queue_has_the_mirrors_of_its_own_policy() {
    let all = |pattern: &str| {
        format!(r##"policy "ha" pattern=#"{pattern}"# {{ ha-mode "all"; ha-sync-mode "automatic"; }}"##)
    };
    let other = |priority: i64| {
        format!(r#"{}; policy "ttl" pattern="^ord" priority={priority} {{ message-ttl 9; }}"#, all("^"))
    };
    for (policies, is_mirrored) in [
        (all("ders$"), true),
        (all(r"^(?!amq\.|tmp\.).*"), true),
        (all(r"^\w+(?<!\.tmp)$"), true),
        (all(r"^\w+(?<!ders)$"), false),
        (all(r"(?i)^(?!ORD)"), false),
        (all("^caf[éè]"), false),
        (all(r"\.ha$"), false),
        (all(r"^(?!ord|tmp\.)"), false),
        (format!(r#"{}; }}; vhost "other" {{ exchange "e""#, all("^")), false),
        (other(-1), true),
        (other(0), false),
        (other(1), false),
        (r#"policy "ha" pattern="^" { ha-mode "nodes"; ha-params "rabbit@mq1"; }"#.to_owned(), false),
        (r#"policy "ha" pattern="^" { ha-mode "nodes"; ha-params "rabbit@mq1" "rabbit@mq2"; }"#.to_owned(), true),
    ] {
        let text = CLUSTER.replace("VERSION", "3.10.8").replace("QUEUE", &format!("{policies}; queue \"orders\""));
        let proof = answer(&written(&text), 1, None);
        let amqp = entry(&proof, "lb/entry");
        assert_eq!(amqp.survives(1), Some(usize::from(is_mirrored)), "{policies}");
        assert_eq!(amqp.losses.iter().any(|loss| loss.what.contains("orders")), !is_mirrored, "{policies}");
    }
}

#[test]
fn programs_that_end_together_are_started_again() {
    let text = CLUSTER.replace("VERSION", "4.3.6").replace("QUEUE", r#"queue "orders""#);
    let cluster = written(&text);
    let proof = answer(&cluster, 2, Some(FailureKind::Process));
    let stories: Vec<String> = entry(&proof, "lb/entry").breaking.iter().map(told).collect();
    assert!(!stories.is_empty(), "two that do not answer are not started again");
    assert!(!stories.iter().any(|story| story.contains("RabbitMQ") && story.contains(" ends")), "{stories:#?}");
}
