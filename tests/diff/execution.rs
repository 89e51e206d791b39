//! What an executor needs of steps: preconditions, bounded waits and flags, on all three platforms.

use std::collections::BTreeSet;

use hacc::diff::impact::{Action, HEALTH_LIMIT_SECONDS, Step};
use hacc::report::Compared;
use serde_json::{Value, json};

use super::pairs::{CHANGES, Change};
use super::schema::Form;
use crate::common::site::Site;
use crate::common::sweep::scaled;

const HOSTS: &str = include_str!("../../examples/three-hosts/topo.kdl");
const PACKAGES: &str = include_str!("../../examples/packages/topo.kdl");
const BROKERS: &str = include_str!("../data/kubernetes/topo.kdl");
const KUBERNETES: &[&str] = &["--target", "kubernetes"];

/// Compares the flags of a step with the text of its commands.
fn check_flags(title: &str, step: &Step<'_>, needs_consent: bool) {
    let commands = step.commands();
    let has = |parts: &[&str]| commands.iter().any(|command| parts.iter().any(|part| command.contains(part)));
    let context = format!("{title}: {step:?}");
    assert_eq!(step.is_destructive(), needs_consent, "{context}");
    assert_eq!(step.is_manual(), commands.is_empty(), "{context}");
    if step.is_manual() {
        assert!(step.actions.len() == 1 && step.waits.is_empty(), "{context}");
        return;
    }
    assert_eq!(commands.len(), step.actions.len(), "{context}");
    assert!(needs_consent || !has(&["amqqueue:delete", "vhost:delete", "volume rm"]), "{context}");
    let once = has(&["docker rm", "network rm", "forget_cluster_node"]) || needs_consent && has(&["rabbitmqctl"]);
    assert_eq!(step.is_repeatable(), !once, "{context}");
    if !has(&["compose up"]) {
        let is_final = needs_consent || has(&["enable_feature_flag", "forget_cluster_node"]);
        assert_eq!(step.is_irreversible(), is_final, "{context}");
    }
    let is_guarded =
        has(&["await_online", "Only this broker", "volume ls", "durable exclusive"]) || commands[0].starts_with("ls ");
    assert_eq!(step.preconditions().next().is_some(), is_guarded, "{context}");
}

/// Each service with a health check gets one bounded wait on its own host, with or after its start. Counts the waits.
fn check_waits(title: &str, compared: &Compared<'_>) -> usize {
    let has_check = |host: &str, service: &str| {
        let text = compared.new.tree.get(format!("{host}/docker-compose.yml").as_str().into()).unwrap().text();
        let lines = text.lines().skip_while(|line| line.replace('"', "") != format!("  {service}:")).skip(1);
        lines.take_while(|line| line.starts_with("    ")).any(|line| line == "    healthcheck:")
    };
    let (mut starting, mut count) = (BTreeSet::new(), 0);
    for step in &compared.difference.impact.steps {
        for action in &step.actions {
            if let Action::Start { services, .. } = action {
                starting
                    .extend(services.iter().filter(|name| has_check(step.host, name)).map(|name| (step.host, *name)));
            }
        }
        for wait in &step.waits {
            assert!(starting.remove(&(wait.host, wait.service)), "{title}: {wait:?}");
            assert_eq!(wait.limit_seconds, HEALTH_LIMIT_SECONDS, "{title}");
            count += 1;
        }
    }
    assert!(starting.is_empty(), "{title}: no wait for {starting:?}");
    count
}

#[test]
fn flags_and_waits_agree_with_the_commands_of_all_pairs() {
    let (mut waits, mut manual, mut destructive) = (0, 0, 0);
    for Change { title, compared, .. } in CHANGES.iter() {
        let Ok(compared) = compared else { continue };
        let impact = &compared.difference.impact;
        for step in &impact.steps {
            check_flags(title, step, false);
        }
        for of in &impact.destructive {
            check_flags(title, &of.step, true);
        }
        waits += check_waits(title, compared);
        manual += impact.steps.iter().filter(|step| step.is_manual()).count();
        destructive += impact.destructive.len();
    }
    assert!(
        waits > scaled(300, 2) && manual > scaled(5, 2) && destructive > scaled(30, 3),
        "{waits} {manual} {destructive}"
    );
}

/// The JSON of a change after a build with these options.
fn plan(options: &[&str], old: &str, new: &str) -> Value {
    let site = Site::of(old);
    let built = site.run(&[&["build", "--force", "-o", "out"], options].concat());
    assert_eq!(built.code, Some(0), "{built:?}");
    site.write("topo.kdl", new);
    let said = site.run(&["diff", "topo.kdl", "out", "--format", "json"]);
    assert_eq!(said.code, Some(1), "{said:?}");
    Form::read().holds("plan", &said.out)
}

/// One line for each step: its actions, true flags, preconditions and waits.
fn outline(options: &[&str], old: &str, new: &str) -> String {
    let list = |of: &Value| of.as_array().cloned().unwrap_or_default().into_iter();
    let line = |step: Value| {
        let head = format!("{} {} {}", step["platform"], step["host"], step["actions"]);
        let flags = ["manual", "repeatable", "destructive", "irreversible"].into_iter().filter(|of| step[of] == true);
        let checks = list(&step["preconditions"])
            .map(|of| format!("if({} {} {})", of["kind"], of["command_index"], of["limit_seconds"]));
        let waits =
            list(&step["waits"]).map(|of| format!("wait({} {} {})", of["host"], of["limit_seconds"], of["command"]));
        let parts = [head].into_iter().chain(flags.map(String::from)).chain(checks).chain(waits);
        parts.collect::<Vec<_>>().join(" ").replace('"', "") + "\n"
    };
    let plan = plan(options, old, new);
    list(&plan["steps"]).chain(list(&plan["destructive_steps"])).map(line).collect()
}

/// Compares the outlines of changes, each with a title, with a snapshot.
fn snapshot(name: &str, options: &[&str], cases: &[(&str, &str, &str)]) {
    let all: Vec<_> =
        cases.iter().map(|(title, old, new)| format!("# {title}\n{}", outline(options, old, new))).collect();
    insta::with_settings!({ prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!(format!("execution-{name}"), all.join("\n"));
    });
}

#[test]
fn docker() {
    let older = BROKERS.replace("4.3.6", "4.2.9");
    let slow = format!(
        "{BROKERS}service \"db\" image=\"db:1.0\" {{ node \"db1\"; \
         health \"ready\" grace=\"1h\" every=\"5s\" timeout=\"2s\" fall=3; }}"
    );
    snapshot(
        "docker",
        &[],
        &[
            ("newer series", &older, BROKERS),
            (
                "newer series, and all brokers stop for another cookie",
                &older,
                &BROKERS.replace("\"cookie\"", "\"other\""),
            ),
            ("patch release", &older.replace("4.2.9", "4.2.8"), &older),
            ("queue of another type", BROKERS, &BROKERS.replace("\"stream\"", "\"quorum\"")),
            ("service that starts slowly", BROKERS, &slow),
        ],
    );
}

#[test]
fn packages() {
    let balancer = "topology \"web\"\nhost \"m1\" address=\"192.168.10.11\" runs=\"packages\" system=\"debian-12\"\n\
        network \"lan\" subnet=\"192.168.10.0/24\"\n\
        haproxy \"lb\" { node \"lb1\"; listen \"web\" port=80 { server \"web1\" \"10.20.30.41:8080\"; }; }\n";
    snapshot(
        "packages",
        &[],
        &[
            ("broker renamed", PACKAGES, &PACKAGES.replace("\"mq3\"", "\"mq4\" was=\"mq3\"")),
            ("machine upgraded", balancer, &balancer.replace("debian-12", "debian-13")),
            ("machine set up again", balancer, &balancer.replace("debian-12", "ubuntu-24.04")),
        ],
    );
}

#[test]
fn kubernetes() {
    let with = |from, to| BROKERS.replace(from, to);
    let secret = |value| BROKERS.replace("\"channel_max\" 100", &format!("\"default_pass\" \"{value}\""));
    snapshot(
        "kubernetes",
        KUBERNETES,
        &[
            ("newer series", &with("4.3.6", "4.2.9"), BROKERS),
            ("more memory", BROKERS, &with("\"2GiB", "\"4GiB")),
            ("larger volumes", BROKERS, &with("20GiB", "30GiB")),
            ("one more broker", BROKERS, &with("node \"mq3\"", "node \"mq3\"; node \"mq4\"")),
            ("secret setting", &secret("MadeUp1xK9"), &secret("MadeUp2yL8")),
            ("user renamed", BROKERS, &with("user \"app\"", "user \"other\"")),
            ("fewer permissions", BROKERS, &with("read=\".*\"", "read=\"\"")),
            ("queue of another type", BROKERS, &with("\"stream\"", "\"quorum\"")),
        ],
    );
}

#[test]
fn a_new_address_is_a_manual_step_between_stop_and_start() {
    let plan = plan(&[], HOSTS, &HOSTS.replace("192.168.169.13", "192.168.169.33"));
    let steps = plan["steps"].as_array().unwrap().iter().take(3);
    let steps: Value = steps.map(|step| json!([step["actions"], step["manual"]])).collect();
    assert_eq!(steps, json!([[["stop"], false], [["readdress"], true], [["start"], false]]));
    assert_eq!((&plan["steps"][1]["commands"], &plan["refused"]), (&json!([]), &json!(false)));
}

#[test]
fn a_downgrade_is_refused() {
    for options in [&[], KUBERNETES] {
        let plan = plan(options, BROKERS, &BROKERS.replace("4.3.6", "4.2.9"));
        assert_eq!((&plan["refused"], &plan["steps"]), (&json!(true), &json!([])));
    }
}

#[test]
fn a_smaller_cluster_is_refused_on_kubernetes() {
    for larger in [BROKERS.replace("20GiB", "30GiB"), BROKERS.replace("node \"mq3\"", "node \"mq3\"; node \"mq4\"")] {
        let plan = plan(KUBERNETES, &larger, BROKERS);
        assert_eq!((&plan["refused"], &plan["steps"]), (&json!(true), &json!([])));
    }
}

/// The first of the two builds that move a host from containers to packages.
#[test]
fn a_host_without_nodes_loses_its_containers_although_it_is_set_to_packages() {
    let old =
        PACKAGES.replace("13\" runs=\"packages\" system=\"debian-12\"", "13\"").replace("node \"mq3\" on=\"m3\"", "");
    let new: String = PACKAGES.split_inclusive('\n').filter(|line| !line.contains("on=\"m3\"")).collect();
    let plan = plan(&[], &old, &new);
    let step = plan["steps"].as_array().unwrap().iter().find(|step| step["host"] == "m3").unwrap();
    assert_eq!(step["commands"], json!(["docker stop depot-lb3", "docker rm depot-lb3"]));
}
