//! What is said of upgrades of RabbitMQ and Consul, and of brokers that come and go. The right values come from the sources that are
//! named beside them.

use hacc::diff::impact::Step;

use super::pairs::{Place, compared};

/// Three brokers, or others, of a release.
fn brokers(version: &str, nodes: &str, inside: &str) -> String {
    format!(
        "topology \"shop\"\nhost \"vm\" address=\"192.168.10.10\"\nnetwork \"mq\" on=\"vm\" subnet=\"172.30.7.0/24\"\n\
         secret \"cookie\" generate=32\n\
         rabbitmq \"mq\" version=\"{version}\" on=\"vm\" cookie=\"cookie\" {{\n    attach \"mq\"\n    {nodes}\n    {inside}\n}}\n"
    )
}

const THREE: &str = "node \"mq1\"; node \"mq2\"; node \"mq3\"";

fn servers(version: &str) -> String {
    format!(
        "topology \"shop\"\nhost \"vm\" address=\"192.168.10.10\"\nnetwork \"kv\" on=\"vm\" subnet=\"172.30.7.0/24\"\n\
         consul \"kv\" version=\"{version}\" on=\"vm\" {{\n    attach \"kv\"\n    node \"c1\"; node \"c2\"; node \"c3\"\n}}\n"
    )
}

/// The steps, each with its commands, and the outages.
fn impact(old: &str, new: &str) -> (Vec<(String, Vec<String>)>, Vec<String>) {
    compared(Place::of(old), Place::of(new), |compared| {
        let told = |step: &Step| (step.description(compared.new), step.commands());
        let impact = &compared.difference.impact;
        (impact.steps.iter().map(told).collect(), impact.outages.clone())
    })
    .unwrap()
}

fn upgrade(from: &str, to: &str) -> (Vec<(String, Vec<String>)>, Vec<String>) {
    impact(&brokers(from, THREE, ""), &brokers(to, THREE, ""))
}

/// rabbitmq.com/docs/rolling-upgrade: all stable feature flags before the first broker is upgraded, and after the last one.
#[test]
fn feature_flags_come_first_and_last() {
    let flags = "rabbitmqctl enable_feature_flag all";
    let (steps, _) = upgrade("3.13.7", "4.2.9");
    assert_eq!(steps[0].0, "enable all feature flags of 3.13: 4.2.9 does not start without those that it requires");
    assert_eq!(steps[0].1, [format!("docker exec shop-mq1 {flags}")]);
    let last = steps.last().unwrap();
    assert_eq!(last.0, "enable all feature flags of 4.2: the next release series requires them");
    assert_eq!(last.1, [format!("docker exec shop-mq3 {flags}")]);
    assert_eq!(steps.len(), 5, "{steps:#?}");
    for (from, to, tried) in [("3.11.28", "3.12.14", false), ("3.12.14", "3.13.7", true), ("4.3.6", "4.4.1", false)] {
        let (steps, _) = upgrade(from, to);
        assert_eq!(steps.iter().filter(|(what, _)| what.contains("(not tried)")).count(), if tried { 0 } else { 5 });
    }
    let (patch, _) = upgrade("4.2.1", "4.2.9");
    assert!(patch.iter().flat_map(|(_, commands)| commands).all(|command| !command.contains(flags)), "{patch:#?}");
}

/// A broker of the old release that leaves does so before the flags of the new one are enabled: all have to know them.
#[test]
fn flags_wait_for_brokers_that_leave() {
    let (steps, _) = impact(
        &brokers("3.12.14", "node \"mq1\"; node \"mq2\"; node \"mq3\"; node \"mq4\"", ""),
        &brokers("3.13.7", THREE, ""),
    );
    let at =
        |what: &str| steps.iter().position(|(of, _)| of.contains(what)).unwrap_or_else(|| panic!("{what}: {steps:#?}"));
    assert!(at("forget mq4") < at("feature flags of 3.13"));
}

/// The releases between: rabbitmq.com/docs/upgrade and developer.hashicorp.com/consul/docs/upgrade/instructions.
#[test]
fn no_steps_lead_over_a_release_that_is_needed() {
    let (steps, outages) = upgrade("3.13.7", "4.4.1");
    assert!(steps.is_empty(), "{steps:#?}");
    assert_eq!(
        outages[0],
        "`mq` cannot be upgraded from 3.13.7 to 4.4.1 in one step, so there are no steps here: build with the newest 4.2, then with the newest 4.3, then with 4.4.1, and run all steps of each build before the next. If you have already built with 4.4.1, build with 3.13.7 again first"
    );
    let (steps, outages) = impact(&servers("1.8.7"), &servers("2.0.3"));
    assert!(steps.is_empty(), "{steps:#?}");
    assert!(outages[0].contains("build with 1.10.12, then with 1.12.9, "), "{outages:#?}");
    let (steps, outages) = impact(&servers("1.18.2"), &servers("1.20.6"));
    assert!(steps.len() == 3 && outages.is_empty(), "{steps:#?} {outages:#?}");
}

/// rabbitmq-server pull request 17163: the boot of 4.3.0 to 4.3.5 fails with such a queue in the metadata.
#[test]
fn transient_queues_stop_some_releases() {
    let (steps, outages) = upgrade("4.2.9", "4.3.5");
    assert_eq!(
        steps[1].0,
        "find and delete queues that are neither durable nor exclusive: 4.3.5 does not start with one (not tried)"
    );
    assert!(steps[1].1[0].starts_with("docker exec shop-mq1 sh -c 'rabbitmqctl -s list_vhosts"), "{steps:#?}");
    assert!(outages.iter().any(|outage| outage.ends_with("4.3.6 starts with such queues")), "{outages:#?}");
    let permitted = "set \"deprecated_features.permit.transient_nonexcl_queues\" #true";
    for new in [brokers("4.3.6", THREE, ""), brokers("4.3.5", THREE, permitted)] {
        let (steps, _) = impact(&brokers("4.2.9", THREE, permitted), &new);
        assert!(steps.iter().all(|(what, _)| !what.contains("exclusive")), "{steps:#?}");
    }
}

/// `rabbit_amqqueue:augment_declare_args` of 3.13.7 and 4.2.9 gives a queue without a type the default one, and compares it then.
#[test]
fn another_default_queue_type_refuses_clients() {
    let refused = |outages: &[String]| outages.iter().find(|outage| outage.contains("PRECONDITION_FAILED")).cloned();
    let (_, outages) = upgrade("3.12.14", "3.13.7");
    assert_eq!(
        refused(&outages).unwrap(),
        "clients of `mq` that declare an existing classic queue again, without x-queue-type, are refused (PRECONDITION_FAILED): a queue \
         without a type is a quorum queue from then on; to keep the old type, write set \"default_queue_type\" \"classic\" in `mq`"
    );
    let classic = "set \"default_queue_type\" \"classic\"";
    let (_, outages) = impact(&brokers("3.12.14", THREE, ""), &brokers("3.13.7", THREE, classic));
    assert_eq!(refused(&outages), None);
    assert_eq!(refused(&upgrade("3.13.7", "4.2.9").1), None);
    // Mirroring is for classic queues: with its policy goes the default.
    let mirrored = "vhost \"/\" { policy \"ha\" pattern=\".*\" { ha-mode \"all\"; }; }";
    let (_, outages) = impact(&brokers("3.13.7", THREE, mirrored), &brokers("3.13.7", THREE, "vhost \"/\""));
    assert!(refused(&outages).is_some(), "{outages:#?}");
}

/// `rabbit_node_monitor` of 4.2.9 leaves partitions to Khepri, which `enable_feature_flag all` turns on there.
#[test]
fn khepri_comes_with_the_flags_of_4_2() {
    let said = |outages: &[String]| outages.iter().any(|outage| outage.contains("Khepri"));
    assert!(said(&upgrade("3.13.7", "4.2.9").1));
    assert!(!said(&upgrade("3.13.7", "4.1.8").1) && !said(&upgrade("4.2.9", "4.3.6").1));
}

/// `rabbitmq-queues grow` leaves streams out; `rabbitmq-streams grow` came with 4.2.3.
#[test]
fn a_new_broker_gets_replicas_of_streams() {
    let grown = |version: &str| {
        let (steps, _) = impact(&brokers(version, THREE, ""), &brokers(version, &format!("{THREE}; node \"mq4\""), ""));
        let (what, commands) = steps.into_iter().find(|(what, _)| what.contains("replicas")).unwrap();
        assert_eq!(what.contains("streams"), commands.len() == 2, "{what}");
        assert_eq!(commands[0], "docker exec shop-mq4 rabbitmq-queues grow rabbit@mq4 all");
        commands.get(1).cloned().unwrap_or_default()
    };
    assert_eq!(grown("3.8.35"), "");
    assert!(grown("3.13.7").contains("rabbitmq-streams add_replica -p \"$vhost\" \"$name\" rabbit@mq4"));
    assert_eq!(grown("4.3.6"), "docker exec shop-mq4 rabbitmq-streams grow rabbit@mq4 all");
}

/// `rabbitmq-upgrade await_online_quorum_plus_one` waits for ever for a queue of two replicas, which a broker that leaves makes of three.
#[test]
fn queues_get_another_replica_for_a_lost_one() {
    let left = |version: &str| {
        let (steps, _) = impact(&brokers(version, &format!("{THREE}; node \"mq4\""), ""), &brokers(version, THREE, ""));
        steps
            .into_iter()
            .flat_map(|(_, commands)| commands)
            .filter(|command| command.ends_with(" even"))
            .collect::<Vec<_>>()
    };
    let grow = |name: &str| format!("docker exec shop-mq1 rabbitmq-queues grow rabbit@{name} even");
    assert_eq!(left("3.12.14"), [grow("mq1"), grow("mq2"), grow("mq3")]);
    assert!(left("3.13.7").is_empty(), "continuous membership reconciliation does it");
}

/// Another one takes over its address, but it takes its leave before that.
#[test]
fn the_first_broker_leaves_while_it_runs() {
    let at = |name: &str, last: u8| format!("node \"{name}\" address=\"172.30.7.{last}\"; ");
    let old = brokers("3.10.8", &[at("mq1", 2), at("mq2", 3), at("mq3", 4)].concat(), "");
    let (steps, outages) = impact(&old, &brokers("3.10.8", &[at("mq2", 2), at("mq3", 4)].concat(), ""));
    assert_eq!(steps[0].0, "remove mq1, let `mq` forget mq1", "{steps:#?}");
    let (check, commands) = steps[0].1.split_first().unwrap();
    assert!(check.contains("Only this broker"), "{check}");
    assert_eq!(commands[0], "docker exec shop-mq1 rabbitmq-queues shrink rabbit@mq1");
    assert!(
        commands[1].contains("rabbitmq-streams delete_replica"),
        "no release before 3.13 does it when it forgets a broker"
    );
    assert_eq!(
        commands[2..],
        [
            "docker stop shop-mq1",
            "docker rm shop-mq1",
            "docker exec shop-mq2 rabbitmqctl forget_cluster_node rabbit@mq1"
        ]
    );
    assert!(outages.iter().any(|outage| outage.contains("the other one pauses")), "{outages:#?}");
}

/// A command of a step that waits until no queue needs a broker.
const WAIT: &str = "await_online_quorum_plus_one";

/// `list_with_minimum_quorum` of 3.8.35 to 4.2.9: with two of three replicas online, the last wait would end with an error.
#[test]
fn no_step_waits_for_a_queue_while_a_broker_is_stopped() {
    let at = |names: [&str; 3]| -> String {
        let nodes = names.iter().zip(11..).map(|(name, last)| format!("node \"{name}\" address=\"172.30.7.{last}\"; "));
        nodes.collect()
    };
    let first = at(["mq1", "mq2", "mq3"]);
    for other in [["mq2", "mq3", "mq4"], ["mq2", "mq1", "mq3"], ["mq3", "mq1", "mq2"]] {
        for (old, new) in [(&first, at(other)), (&at(other), first.clone())] {
            let (steps, outages) = impact(&brokers("4.2.9", old, ""), &brokers("4.2.9", &new, ""));
            let mut stopped: Vec<&str> = Vec::new();
            let mut members = 3_usize;
            for command in steps.iter().flat_map(|(_, commands)| commands) {
                let names = || command.split([' ', '-']).filter(|word| word.starts_with("mq"));
                if command.starts_with("docker compose stop") || command.starts_with("docker stop") {
                    stopped.extend(names());
                } else if command.starts_with("docker rm") {
                    members -= names().count();
                    stopped.retain(|name| !names().any(|gone| gone == *name));
                } else if command.starts_with("docker compose up") {
                    stopped.retain(|name| !names().any(|up| up == *name));
                } else if command.ends_with(WAIT) {
                    assert!(stopped.is_empty() && members > 2, "{command}: {steps:#?}");
                }
            }
            assert!(!outages.is_empty(), "{steps:#?}");
        }
    }
}

/// Until the third one goes, the queues have replicas on three, and can do without one.
#[test]
fn brokers_are_waited_for_while_there_are_three() {
    let waits = |old: &str, new: &str| -> Vec<String> {
        // The other release makes them restart.
        let (steps, _) = impact(&brokers("4.2.8", old, ""), &brokers("4.2.9", new, ""));
        steps.into_iter().flat_map(|(_, commands)| commands).filter(|command| command.ends_with(WAIT)).collect()
    };
    let wait = |name: &str| format!("docker exec shop-{name} rabbitmq-upgrade {WAIT}");
    let two = "node \"mq1\"; node \"mq3\"";
    assert_eq!(waits(THREE, two), [wait("mq1"), wait("mq3")], "the third one goes last");
    assert_eq!(waits(two, THREE), [wait("mq1"), wait("mq3")], "the third one has its replicas before");
    assert!(waits(two, "node \"mq1\"").is_empty());
}

/// rabbitmq.com/docs/upgrade and developer.hashicorp.com/consul/docs/upgrade: neither reads the data of a later series.
#[test]
fn no_steps_lead_back_to_an_older_series() {
    let (steps, outages) = upgrade("4.3.6", "4.2.9");
    assert!(steps.is_empty(), "{steps:#?}");
    assert_eq!(
        outages[0],
        "`mq` cannot be downgraded from 4.3.6 to 4.2.9, so there are no steps: 4.2.9 cannot read the data of 4.3.6. Build with 4.3.6 again. If you need 4.2.9, restore a backup of the volumes that 4.2.9 wrote, or start a new cluster with empty volumes"
    );
    let (steps, outages) = impact(&servers("1.20.6"), &servers("1.18.2"));
    assert!(steps.is_empty() && outages[0].contains("`kv` cannot be downgraded"), "{steps:#?} {outages:#?}");
    assert_eq!(upgrade("4.2.9", "4.2.1").0.len(), 3, "within a series there is a way back");
}

/// `rabbit_definitions:add_queue_int` of 3.12.14 to 4.2.9 leaves a queue alone that exists.
#[test]
fn a_queue_that_exists_keeps_its_type() {
    let told = |old: (&str, &str), new: (&str, &str)| {
        let [old, new] = [old, new]
            .map(|(version, queue)| brokers(version, THREE, &format!("vhost \"/\" {{ queue \"jobs\"{queue}; }}")));
        compared(Place::of(&old), Place::of(&new), |compared| {
            let mut changes = compared.difference.model.iter();
            let change = changes.find(|change| change.about == "queue jobs")?;
            Some((change.old.clone()?, change.new.clone()?, change.means.clone()?))
        })
        .unwrap()
    };
    let kept = "RabbitMQ does not change an existing queue: it has to be deleted first, with its messages";
    let stays = Some(("classic".to_owned(), "quorum".to_owned(), kept.to_owned()));
    assert_eq!(told(("3.12.14", ""), ("3.13.7", "")), stays);
    assert_eq!(told(("3.12.14", ""), ("3.12.14", " type=\"quorum\"")), stays);
    assert_eq!(told(("3.13.7", ""), ("3.13.7", " type=\"quorum\"")), None, "it is one");
    assert_eq!(
        told(("3.12.14", " durable=#false"), ("3.13.7", " durable=#false")),
        None,
        "only a durable queue has replicas"
    );
}

/// A broker looks for the others at the addresses that its files have: alone at a new one, it would find none.
#[test]
fn brokers_with_new_addresses_start_together() {
    let at = |nodes: &[(&str, u8)]| -> String {
        let nodes = nodes.iter().map(|(name, last)| format!("node \"{name}\" address=\"172.30.7.{last}\"; "));
        brokers("4.2.9", &nodes.collect::<Vec<_>>().concat(), "")
    };
    let old = at(&[("mq1", 11), ("mq2", 12), ("mq3", 13)]);
    let steps =
        |new: &[(&str, u8)]| -> Vec<String> { impact(&old, &at(new)).0.into_iter().map(|(what, _)| what).collect() };
    assert_eq!(
        steps(&[("mq2", 11), ("mq3", 12), ("mq4", 13)]),
        [
            "check that no data of an earlier mq4 are left",
            "remove mq1, let `mq` forget mq1",
            "stop mq2, mq3",
            "start mq2, mq3",
            "start mq4",
            "give mq4 its replicas of the quorum queues and streams"
        ]
    );
    let free = [("mq1", 21), ("mq2", 22), ("mq3", 23)];
    assert_eq!(steps(&free), ["stop mq1, mq2, mq3", "start mq1, mq2, mq3"]);
    assert_eq!(
        steps(&[("mq1", 12), ("mq2", 11), ("mq3", 13)]),
        ["stop mq1, mq2", "start mq1, mq2", "update the list of brokers in mq3"]
    );
    assert_eq!(
        steps(&[("mq1", 21), ("mq2", 12), ("mq3", 13)]),
        ["recreate mq1", "update the list of brokers in mq2", "update the list of brokers in mq3"]
    );
}

/// From 3.13 on a queue without a type is a quorum queue. One that is there stays a classic queue, on one broker.
#[test]
fn a_queue_that_is_there_keeps_its_one_copy() {
    let gone = |to: &str, inside: &str| {
        let old = brokers("3.12.14", THREE, r#"vhost "/" { queue "orders"; }"#);
        let new = brokers(to, THREE, inside);
        let codes = |compared: &hacc::report::Compared<'_>| -> Vec<&str> {
            compared.difference.findings.gone.iter().map(|finding| finding.diagnostic.code).collect()
        };
        compared(Place::of(&old), Place::of(&new), codes).unwrap().contains(&"queue-not-replicated")
    };
    assert!(!gone("3.13.7", r#"vhost "/" { queue "orders"; }"#));
    assert!(gone("3.12.14", r#"vhost "/" { queue "orders" type="quorum"; }"#));
}

#[test]
fn old_messages_are_named_before_the_release_that_crashes_on_them() {
    for (from, to, warned) in [("4.1.3", "4.2.5", false), ("4.2.5", "4.3.6", true), ("4.3.5", "4.3.6", false)] {
        assert_eq!(upgrade(from, to).1.iter().any(|outage| outage.contains("3.12 or older")), warned, "{from}");
    }
}
