//! Queues: their copies, and the data at risk.

use serde_json::Value;

use super::{CLUSTER, answer, entry, json_of, written};

/// What can be lost depends on the kind of the queue.
#[test]
fn losses_follow_the_copies_of_queues() {
    let asked = |version: &str, queue: &str, failures: usize| {
        let text = CLUSTER.replace("VERSION", version).replace("QUEUE", queue);
        let proof = answer(&written(&text), failures, None);
        let amqp = entry(&proof, "lb/entry");
        (amqp.survives, amqp.losses.iter().map(|loss| loss.what.clone()).collect::<Vec<_>>())
    };
    assert_eq!(asked("4.3.6", r#"queue "orders""#, 1), (Some(1), Vec::new()), "a quorum queue");
    let (_, lost) = asked("4.3.6", r#"queue "orders""#, 2);
    assert!(lost.iter().any(|what| what.contains("orders")), "two of three replicas: {lost:?}");
    let (survives, lost) = asked("4.3.6", r#"queue "orders" type="classic""#, 1);
    assert_eq!(survives, Some(0), "its broker is the only one that has it");
    assert!(lost[0].contains("orders"), "{lost:?}");
    let mirrored = |more: &str| format!(r#"policy "ha" pattern="^" {{ ha-mode "all"; {more} }}; queue "orders""#);
    let (survives, lost) = asked("3.10.8", &mirrored(r#"ha-sync-mode "automatic""#), 1);
    assert!(survives == Some(1) && lost.len() == 2 && lost.iter().all(|what| what.ends_with(RESUMES)), "{lost:?}");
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
        assert_eq!(amqp.survives, Some(usize::from(is_mirrored)), "{policies}");
        let is_lost = |what: &str| what.contains("orders") && !what.ends_with(RESUMES);
        assert_eq!(amqp.losses.iter().any(|loss| is_lost(&loss.what)), !is_mirrored, "{policies}");
    }
}

#[test]
fn only_mirrors_lose_messages_when_a_hung_broker_resumes() {
    let mirrored = r#"policy "ha" pattern="^" { ha-mode "all"; }; queue "orders""#;
    for (queue, is_lost) in
        [(mirrored, true), (r#"queue "orders" type="quorum""#, false), (r#"queue "orders" type="classic""#, false)]
    {
        let proof = answer(&written(&CLUSTER.replace("VERSION", "3.10.8").replace("QUEUE", queue)), 1, None);
        assert_eq!(
            entry(&proof, "lb/entry").losses.iter().any(|loss| loss.what.ends_with(RESUMES)),
            is_lost,
            "{queue}"
        );
    }
}

/// The verdict if a container stops and that on the data, then the losses and gaps of all kinds of failure.
fn summary(entry: &Value) -> String {
    let texts = |list: &str, key: &'static str| entry[list].as_array().unwrap().iter().map(move |of| &of[key]);
    let all = [&entry["kinds"]["container"], &entry["data"]]
        .into_iter()
        .chain(texts("losses", "what"))
        .chain(texts("gaps", "cause"));
    all.map(|text| text.as_str().unwrap_or("-")).collect::<Vec<_>>().join("; ")
}

/// Compares the first entry of each folder: `*` in what is expected stands for any text.
#[track_caller]
fn compare<const N: usize>(cases: impl IntoIterator<Item = ([(&'static str, String); N], &'static str)>) {
    let mut wrong = Vec::new();
    for (n, (files, expected)) in cases.into_iter().enumerate() {
        let files: Vec<_> = files.iter().map(|(path, text)| (*path, text.as_str())).collect();
        let found = summary(&json_of(&files, &[if files[0].0 == "topo.kdl" { "topo.kdl" } else { "." }])["entries"][0]);
        let pattern = fancy_regex::Regex::new(&format!("^{}$", expected.replace('*', ".*"))).unwrap();
        if !pattern.is_match(&found).unwrap() {
            wrong.push(format!("case {n}: {found}\n  expected: {expected}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn topology(version: &str, settings: &str, queues: &str) -> String {
    let user = r#"user "app" password="app" configure=".*" write=".*" read=".*""#;
    let text = CLUSTER.replace("VERSION", version).replace("vhost", &format!("{settings}\nvhost"));
    text.replace("QUEUE", &format!("{user}; {queues}")) + "\nsecret \"app\" generate=24"
}

const MIRRORS: &str = r#"policy "ha" pattern="^" { ha-mode "all"; ha-sync-mode "automatic"; }"#;
const RESUMES: &str = " when a hung or disconnected broker returns";
const MIRRORED: &str =
    "yes; at-risk; messages of queues that clients declare when a hung or disconnected broker returns";
const SAFE: &str = "yes; safe";
const ONE_COPY: &str = "no; at-risk; messages of queue `a`*";
const DEAD_LETTERS: &str = "yes; at-risk; dead-lettered messages of queue `a`";

#[test]
fn topologies_decide_the_copies_of_each_queue() {
    let dead = |more: &str| {
        format!(
            r#"queue "a"; queue "b"; policy "p" pattern="^a" {{ dead-letter-exchange ""; dead-letter-routing-key "b"; {more} }}"#
        )
    };
    let cases = [
        ("4.3.6", r#"set "log.console.level" "info""#, r#"queue "a""#, SAFE),
        ("4.3.6", r#"set "quorum_queue.initial_cluster_size" 1"#, r#"queue "a""#, ONE_COPY),
        ("4.3.6", r#"set "vhost_restart_strategy" "stop_node""#, r#"queue "a""#, "unknown;*`vhost_restart_strategy`"),
        ("4.3.6", "", r#"queue "a" type="stream""#, SAFE),
        ("4.3.6", "", r#"queue "a" type="stream" { x-initial-cluster-size 1; }"#, ONE_COPY),
        ("4.3.6", "", r#"queue "a" type="classic" auto-delete=#true"#, ONE_COPY),
        ("4.0.5", "", r#"queue "a" durable=#false"#, ONE_COPY),
        ("4.3.6", "", r#"queue "a" type="classic"; queue "b" type="classic""#, "no;*`a`; messages of queue `b`"),
        ("4.3.6", "", r#"queue "a" type="classic"; }; vhost "v" { queue "a""#, "no;*`a` in vhost `/`"),
        ("4.3.6", "", &dead(""), DEAD_LETTERS),
        ("4.3.6", "", &dead(r#"dead-letter-strategy "at-least-once";"#), DEAD_LETTERS),
        ("4.3.6", "", &dead(r#"dead-letter-strategy "at-least-once"; overflow "reject-publish";"#), SAFE),
        ("4.3.6", "", r#"queue "a" { x-max-length 9; }"#, "yes; at-risk; the oldest messages of queue `a`*"),
        ("4.3.6", "", r#"queue "a" { x-max-length 9; x-overflow "reject-publish"; }"#, SAFE),
        ("3.10.8", "", r#"exchange "e""#, "yes; unknown; clients of `mq` choose*"),
        (
            "3.10.8",
            "",
            &format!(r#"{MIRRORS}; queue "a" durable=#false"#),
            "yes; at-risk; * returns; messages of queue `a` when a hung or disconnected broker returns",
        ),
        (
            "3.10.8",
            "",
            &format!(r#"{MIRRORS}; queue "a" auto-delete=#true"#),
            "yes; at-risk; messages of queue `a`; * returns",
        ),
    ]
    .map(|(version, settings, queues, expected)| ([("topo.kdl", topology(version, settings, queues))], expected));
    compare(cases);
}

#[test]
fn members_and_checks_decide_what_a_partition_loses() {
    let mirrored = topology("3.12.14", "", MIRRORS);
    let heals = |text: &str| text.replace("cookie=", r#"partition-handling="autoheal" cookie="#);
    let tcp = |text: &str| text.replace(r#""mq/amqp""#, r#""mq/amqp" { check kind="tcp"; }"#);
    let two = |text: &str| text.replace(r#"node "mq3" on="m3""#, "");
    let ram = |text: &str, name: &str| text.replace(name, &format!(r#"{name} kind="ram""#));
    let split = "yes; at-risk;*disconnected broker still accepts";
    let cases = [
        (heals(&mirrored), MIRRORED),
        (tcp(&mirrored), MIRRORED),
        (tcp(&heals(&mirrored)), split),
        (tcp(&heals(&topology("4.0.5", "", r#"queue "a""#))), SAFE),
        (two(&mirrored), split),
        (two(&topology("4.0.5", "", r#"queue "a""#)), ONE_COPY),
        (ram(&mirrored, r#""mq2""#), MIRRORED),
        (
            ram(&ram(&mirrored, r#""mq2""#), r#""mq3""#),
            "unknown; at-risk; * returns; the definitions and queues of `mq`; only `mq1`*",
        ),
    ];
    compare(cases.map(|(text, expected)| ([("topo.kdl", text)], expected)));
}

#[test]
fn links_between_centres_put_messages_at_risk() {
    let example = include_str!("../../examples/two-centres/topo.kdl");
    let cases = [
        (
            example.to_owned(),
            "yes; at-risk; dead-lettered messages of queue `orders` of `north`; messages that upstream `south` is moving if its link fails while it starts; * `north` is moving *",
        ),
        (
            example.replace("queue \"orders\"\n\n", "queue \"orders\" type=\"classic\"\n"),
            "yes;*queue `orders` of `south`*",
        ),
        (example.replace("4.3.6", "3.12.14"), "*the queues for upstream `north`*"),
    ];
    compare(cases.map(|(text, expected)| ([("topo.kdl", text)], expected)));
}

/// Three services; `#` is the number of each.
fn compose(service: &str) -> String {
    format!("services:\n{}", ["1", "2", "3"].map(|n| format!("  {}\n", service.replace('#', n))).concat())
}

#[test]
fn files_of_brokers_are_modelled_or_unknown() {
    // All copies are on one host.
    const REPLICATED: &str = "yes; at-risk; messages of queue `a`*";
    const HINT: &str = "cluster_formation.target_cluster_size_hint = 3";
    const QUORUM: &str = r#""arguments": {"x-queue-type": "quorum"}"#;
    let services = compose(
        "mq#: {image: 'rabbitmq:3.13.7', hostname: mq#, ports: ['567#:5672'], environment: {RABBITMQ_ERLANG_COOKIE: abc}, \
         volumes: ['./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf', './definitions.json:/etc/rabbitmq/definitions.json', './mq#:/var/lib/rabbitmq']}",
    );
    let peers = [1, 2, 3].map(|n| format!("cluster_formation.classic_config.nodes.{n} = rabbit@mq{n}\n")).concat();
    let conf = format!(
        "{peers}cluster_partition_handling = pause_minority\nload_definitions = /etc/rabbitmq/definitions.json\n{HINT}\n"
    );
    let definitions = format!(
        r#"{{"vhosts": [{{"name": "/"}}], "policies": [], "queues": [{{"vhost": "/", "name": "a", {QUORUM}}}]}}"#
    );
    let files = [
        ("compose.yaml", services),
        ("rabbitmq.conf", conf),
        ("definitions.json", definitions),
        ("setup.sh", "#!/bin/sh\ndocker compose exec mq1 rabbitmqctl status\n".to_owned()),
    ];
    let classic = (QUORUM, r#""arguments": {}"#);
    let mirrors = ("status", r#"set_policy ha '^' '{"ha-mode": "all", "ha-sync-mode": "automatic"}'"#);
    let shovel = r#"set_parameter shovel s '{"src-uri": "amqp://far.example.org", "src-queue": "b", "dest-uri": "amqp://", "dest-queue": "a", "ack-mode": "no-ack"}'
        docker compose exec mq1 rabbitmq-plugins enable rabbitmq_shovel"#;
    let cases: [(&[(&str, &str)], _); 14] = [
        (&[], REPLICATED),
        (&[(HINT, "")], ONE_COPY),
        (&[(QUORUM, r#""type": "quorum""#)], ONE_COPY),
        (&[classic, (r#""/"}"#, r#""/", "metadata": {"default_queue_type": "quorum"}}"#)], REPLICATED),
        (&[classic, mirrors, ("3.13.7", "3")], REPLICATED),
        (&[classic, mirrors, ("3.13.7", "4")], ONE_COPY),
        (&[classic, mirrors, ("3.13.7", "latest")], "unknown;*do not mirror queues*"),
        (&[classic, ("status", "set_policy ha '^' \"$1\"")], "unknown; unknown;*this command*"),
        (
            &[(HINT, ""), ("rabbitmqctl status", "rabbitmq-queues grow rabbit@mq2 all")],
            "unknown; unknown;*this command*",
        ),
        (
            &[("status", shovel)],
            "yes; at-risk; messages that shovel `s` is moving; messages of queue `a`; clients of `mq` choose*",
        ),
        (&[("abc", "abc, RABBITMQ_FEATURE_FLAGS: khepri_db")], "unknown;*`RABBITMQ_FEATURE_FLAGS`"),
        (&[("abc", "abc, RABBITMQ_SERVER_START_ARGS: -rabbit quorum_cluster_size 1")], "unknown;*_START_ARGS`"),
        (
            &[(
                "'5672:5672'], environment: {",
                "'5672:5672'], environment: {RABBITMQ_SERVER_START_ARGS: -kernel net_ticktime 9, ",
            )],
            "unknown;*the brokers differ in*",
        ),
        (&[("load_def", "vhost_restart_strategy = stop_node\nload_def")], "unknown;*`vhost_restart_strategy`"),
    ];
    compare(cases.map(|(edits, expected)| {
        let edit = |text| edits.iter().fold(text, |text: String, (old, new)| text.replace(old, new));
        (files.clone().map(|(path, text)| (path, edit(text))), expected)
    }));
}

#[test]
fn separate_brokers_behind_one_port_are_unknown() {
    let services = compose("mq#: {image: 'rabbitmq:4.0.5', hostname: mq#}")
        + "  lb: {image: 'haproxy:3.0.11', ports: ['5672:5672'], volumes: ['./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg']}\n";
    let proxy = "listen amqp\n  bind :5672\n  server a mq1:5672 check\n  server b mq2:5672 check\n".to_owned();
    compare([([("compose.yaml", services), ("haproxy.cfg", proxy)], "*at-risk;*nothing joins `mq1` and `mq2`*")]);
}

#[test]
fn only_servers_of_consul_vote() {
    let agents = |first: &str, others: &str| {
        let all = compose(
            "consul#: {image: 'hashicorp/consul:1.21.0', ports: ['850#:8500'], command: agent -client 0.0.0.0 -retry-join consul1 FLAGS}",
        );
        [("compose.yaml", all.replacen("FLAGS", first, 1).replace("FLAGS", others))]
    };
    let server = "-server -bootstrap-expect 3";
    compare([
        (agents(server, server), "yes;*"),
        (agents("-server -bootstrap", ""), "no; at-risk;*"),
        (agents(server, &format!("{server} -segment a")), "unknown;*`segment`*"),
        (agents("-dev", "-dev"), "no; at-risk;*`-dev`*"),
    ]);
}
