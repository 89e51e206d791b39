//! `monitoring`: targets, ports and gaps. `tests/programs/alerts` evaluates the rules.

use crate::common::site::{Site, changed};

const SCRAPE: &str = "prometheus.d/scrape.yml";
const RULES: &str = "prometheus.d/rules.yml";

fn example(name: &str, more: &str) -> Site {
    Site::of(&(std::fs::read_to_string(format!("examples/{name}/topo.kdl")).unwrap() + more + "\n"))
}

fn output(site: &Site, arguments: &[&str]) -> String {
    let said = site.run(arguments);
    said.out + &said.err
}

#[track_caller]
fn has(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn beside_prometheus_no_port_is_published_and_no_broker_changes() {
    for place in ["", "on=\"vm\"", "network=\"front\""] {
        let site = example("standby", &format!("/-monitoring {place}"));
        let before = site.build();
        assert!(!before.contains_key(SCRAPE));
        site.edit("/-", "");
        has(&output(&site, &["diff", "out", "topo.kdl"]), &["monitoring", "prometheus.d"]);
        let after = site.build();
        assert!(changed(&before, &after).iter().all(|path| !path.contains("/mq")));
        assert!(!after["vm/docker-compose.yml"].text.contains("15692"));
        has(&after[SCRAPE].text, &["172.30.8.2:15692", "172.30.8.5:8405", "172.30.8.7:8405"]);
    }
}

#[test]
fn another_machine_gets_published_ports_that_stay() {
    let site = example("standby", "monitoring remote=#true");
    site.edit("node \"mq3\"", "node \"mq3\" { publish \"prometheus\" port=19000; }");
    let tree = site.build();
    has(&tree["vm/docker-compose.yml"].text, &["192.168.10.10:20000:15692", "192.168.10.10:19000:15692"]);
    has(&tree[SCRAPE].text, &["192.168.10.10:15692", "192.168.10.10:20000", "192.168.10.10:19000"]);
    for node in ["node \"mq1\"", "node \"mq2\""] {
        site.edit(node, &format!("{node} {{ publish \"management\"; }}"));
    }
    assert_eq!(site.build()[SCRAPE], tree[SCRAPE]);
}

#[test]
fn metrics_ports_are_no_entries() {
    for (name, more) in
        [("standby", ""), ("mongodb", "haproxy \"lb\" version=\"3.2.26\" on=\"a\" { attach \"lan\"; node \"lb1\"; }\n")]
    {
        let proof = |node: &str| example(name, &[more, node].concat()).run(&["prove"]).out;
        assert_eq!(proof("monitoring remote=#true"), proof(""));
    }
}

#[test]
fn packages_listen_on_the_lan_at_a_free_port() {
    let tree = example("packages", "monitoring port=5600").build();
    let files: String = tree.iter().filter(|(path, _)| path.starts_with("m2/")).map(|(_, file)| &*file.text).collect();
    has(&files, &["prometheus.tcp.ip = 192.168.10.12", "bind 192.168.10.12:5601"]);
    has(&tree[SCRAPE].text, &["192.168.10.12:15692", "192.168.10.12:5601"]);
}

#[test]
fn only_metrics_of_the_release_are_used() {
    for (version, shovels, federation) in [("3.13.7", false, false), ("4.1.3", false, true), ("4.3.6", true, true)] {
        let site = example("two-centres", "monitoring");
        site.write("topo.kdl", &site.read("topo.kdl").replace("4.3.6", version));
        let (tree, lint) = (site.build(), output(&site, &["lint"]));
        for (kind, is_there) in [("shovel", shovels), ("federation", federation)] {
            assert_eq!(tree[RULES].text.contains(&format!("rabbitmq_{kind}_")), is_there, "{version}");
            assert_eq!(tree["n1/mq-n1/enabled_plugins"].text.contains(&format!("{kind}_prometheus")), is_there);
            assert_eq!(lint.contains(&format!("no alert covers the {kind}")), !is_there, "{lint}");
        }
        assert_eq!(tree[RULES].text.contains("queue_info"), version.starts_with('4'));
    }
}

#[test]
fn the_leader_of_consul_is_told_by_a_metric_that_its_release_reports() {
    for (version, has_raft) in [("1.8.7", true), ("2.0.1", true), ("2.0.2", false), ("2.1.0", false)] {
        let nodes = "attach \"front\"; node \"kv1\"; node \"kv2\"; node \"kv3\";";
        let site = example("standby", &format!("monitoring\nconsul \"kv\" version=\"{version}\" {{ {nodes} }}"));
        let rules = &site.build()[RULES].text;
        let metrics = ["consul_raft_", "consul_server_isLeader"].map(|metric| rules.contains(metric));
        assert_eq!(metrics, [has_raft, !has_raft], "{version}");
    }
}

#[test]
fn gaps_are_named() {
    let consul = "consul \"kv\" version=\"2.0.3\" { attach \"front\"; node \"kv1\"; }";
    let site = example("standby", &format!("monitoring remote=#true\n{consul}"));
    site.edit("node \"mq3\"", "node \"mq3\"; set \"prometheus.authentication.enabled\" #true");
    let tree = site.build();
    has(&tree["prometheus.d/README.txt"].text, &["of mq: its metrics need a login", "the members of kv"]);
    assert!(!tree["vm/docker-compose.yml"].text.contains(":8500") && !tree[SCRAPE].text.contains("shop/mq"));
    // HAProxy still sees the brokers.
    has(&tree[RULES].text, &["name: shop/mq"]);
    has(&output(&example("mongodb", "monitoring"), &["lint"]), &["no alert covers the members of `docs`"]);
}

#[test]
fn a_check_with_a_password_makes_only_its_file_private() {
    let balancer = "haproxy \"lb\" version=\"3.2.26\" { node \"lb1\"; }";
    let head = "topology \"t\"; host \"monitoring\" address=\"192.168.10.10\"; monitoring";
    let tree = Site::of(&format!("{head}; use \"redis\" name=\"cache\"; {balancer}\n")).build();
    has(&tree["monitoring/lb1/haproxy.cfg"].text, &["backend hacc.cache.primary", "AUTH "]);
    assert_eq!([tree["monitoring/lb1/haproxy.cfg"].mode, tree[RULES].mode], [0o600, 0o644]);
}

#[test]
fn the_output_has_no_new_findings() {
    for name in ["standby", "redis", "three-hosts"] {
        let findings = |node| {
            let site = example(name, node);
            site.build();
            output(&site, &["lint", "out"])
                .lines()
                .filter(|line| ["error[", "warning[", "advice["].iter().any(|level| line.starts_with(level)))
                .collect::<Vec<_>>()
                .join("\n")
        };
        assert_eq!(findings("monitoring"), findings(""), "{name}");
    }
}

#[test]
fn mistakes_are_errors_with_a_place() {
    for (properties, why) in [
        ("on=\"m1\" remote=#true", "two places"),
        ("remote=#false", "on which host"),
        ("on=\"m9\"", "unknown-host"),
        ("network=\"wan\"", "unknown-network"),
        ("every=\"0s\"", "out of range"),
        ("port=9223372036854775807", "out of range"),
    ] {
        example("three-hosts", &format!("monitoring {properties}")).refuses(why);
    }
    let site = example("three-hosts", "monitoring");
    has(&output(&site, &["build", "--target", "kubernetes"]), &["no scrape jobs or alerts for Kubernetes"]);
    site.edit("listen \"amqp\"", "listen \"hacc-metrics\"");
    site.refuses("give your port another name");

    let site = example("three-hosts", "monitoring; templates \"own\"");
    std::fs::create_dir_all(site.path("own/haproxy")).unwrap();
    site.write("own/haproxy/haproxy.cfg.j2", "global\n");
    site.refuses("has no place for this setting");
}
