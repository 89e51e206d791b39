//! Members that may not take part: they have another cookie or key, a script stops them, or their port is closed.

use super::json_of;

const CONF: &str = "cluster_formation.peer_discovery_backend = classic_config\n\
    cluster_formation.classic_config.nodes.1 = rabbit@mq1\ncluster_formation.classic_config.nodes.2 = rabbit@mq2\n\
    cluster_formation.classic_config.nodes.3 = rabbit@mq3\ncluster_partition_handling = pause_minority\n\
    default_queue_type = quorum\ndefault_user = shop\ndefault_pass = wJ6mTq9ZsEr4KpVx\n";

/// Whether the first entry survives the failure of a process. A gap with `cause` must explain "unknown".
#[track_caller]
fn verdict(files: &[(&str, &str)], cause: &str) -> String {
    let entry = json_of(files, &["."])["entries"][0].take();
    let verdict = entry["kinds"]["process"].as_str().unwrap();
    assert_eq!(entry["gaps"].to_string().contains(cause), verdict == "unknown", "{entry}");
    verdict.to_owned()
}

/// Three services; `#` is the number of each, and `VALUE` its value.
fn compose(service: &str, values: [&str; 3]) -> String {
    let lines = ["1", "2", "3"].into_iter().zip(values);
    let lines: Vec<_> = lines.map(|(n, value)| service.replace('#', n).replace("VALUE", value)).collect();
    format!("services:\n  {}\n", lines.join("\n  "))
}

fn brokers(cookies: [&str; 3], script: &str, cause: &str) -> String {
    let broker = "mq#: {image: 'rabbitmq:4.1.2', hostname: mq#, restart: always, ports: ['567#:5672'], \
        environment: {RABBITMQ_ERLANG_COOKIE: 'VALUE'}, volumes: ['./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf']}";
    let (compose, script) = (compose(broker, cookies), format!("#!/bin/sh\ndocker compose up -d\n{script}\n"));
    verdict(&[("compose.yaml", &compose), ("rabbitmq.conf", CONF), ("deploy.sh", &script)], cause)
}

#[test]
fn a_variable_is_a_common_secret_only_if_all_members_have_it() {
    let agent = "consul#: {image: 'hashicorp/consul:1.21.0', ports: ['850#:8500'], \
        command: 'agent -client 0.0.0.0 -retry-join consul1 -server -bootstrap-expect 3 -encrypt=VALUE'}";
    let key = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";
    for (values, expected) in [
        ([key; 3], "yes"),
        (["${A}"; 3], "yes"),
        ([key, key, "${A}"], "unknown"),
        (["${A}", "${B}", "${A}"], "unknown"),
    ] {
        assert_eq!(brokers(values, "", "may differ"), expected, "{values:?}");
        assert_eq!(verdict(&[("compose.yaml", &compose(agent, values))], "may differ"), expected, "{values:?}");
    }
}

#[test]
fn a_script_that_stops_a_member_has_to_start_it_again() {
    for (script, expected) in [
        ("CTL stop_app", "unknown"),
        ("CTL stop_app; CTL start_app", "yes"),
        ("CTL stop_app; docker compose exec mq3 rabbitmqctl start_app", "unknown"),
        ("CTL stop_app; CTL reset; CTL start_app", "unknown"),
        ("CTL shutdown", "unknown"),
    ] {
        let script = script.replace("CTL", "docker compose exec mq2 rabbitmqctl");
        assert_eq!(brokers(["${A}"; 3], &script, "its script does not"), expected, "{script}");
    }
}

#[test]
fn a_script_that_can_stop_a_container_leaves_a_gap() {
    for (script, expected) in [
        ("docker compose stop -t 5 mq2", "unknown"),
        ("docker compose stop mq2; [ -f all ] && docker compose start mq2", "unknown"),
        ("drop() { docker compose rm -sf mq2; }; docker compose up -d; drop", "unknown"),
        ("docker compose stop; docker compose start mq1 mq2", "unknown"),
        ("for n in 2 3; do docker rm -f shop-mq$n-1; done", "unknown"),
        ("docker kill \"$1\"", "unknown"),
        ("ssh -p 22 vm 'cd shop && docker compose stop mq2'", "unknown"),
        ("ssh vm bash -s <<END\ndocker compose stop mq2\nEND", "unknown"),
        ("sudo env A=1 sh -c 'docker compose stop mq2'", "unknown"),
        ("$SUDO docker compose stop mq2", "unknown"),
        ("docker ps -q | xargs docker stop", "unknown"),
        ("dc() { docker compose \"$@\"; }; dc stop mq2", "unknown"),
        ("$TOOL stop mq2", "unknown"),
        ("retry 3 dc stop mq2", "unknown"),
        ("trap 'podman stop shop_mq2_1' EXIT", "unknown"),
        ("docker compose kill -s HUP mq2", "yes"),
        ("docker compose stop -t \"$WAIT\"; docker compose start", "yes"),
        ("docker compose stop grafana; docker rm -f builder; docker rm \"$1\"", "yes"),
        ("echo 'Try docker compose stop mq2'; rm -rf mq2; kill \"$1\"", "yes"),
        ("systemctl stop rabbitmq-server", "yes"),
    ] {
        assert_eq!(brokers(["${A}"; 3], script, "this command can stop a member"), expected, "{script}");
    }
}

/// Three machines with a server of Consul that has these settings too.
fn servers(settings: &str, script: &str, cause: &str) -> String {
    let [first, second, third] = [1, 2, 3].map(|n| {
        format!(
            r#"{{"server": true, "node_name": "consul{n}", "data_dir": "/var/lib/consul", "bind_addr": "10.1.0.1{n}",
            "bootstrap_expect": 3, {settings} "retry_join": ["10.1.0.11", "10.1.0.12", "10.1.0.13"]}}"#
        )
    });
    let script = format!("#!/bin/sh\n{script}\n");
    let files = [
        ("server1/consul.d/server.json", first.as_str()),
        ("server2/consul.d/server.json", second.as_str()),
        ("server3/consul.d/server.json", third.as_str()),
        ("server3/setup.sh", script.as_str()),
    ];
    verdict(&files, cause)
}

const OPEN: &str = r#""client_addr": "0.0.0.0","#;

#[test]
fn consul_serves_other_machines_only_at_an_address_for_clients() {
    for (settings, expected) in [("", "unknown"), (OPEN, "yes"), (r#""addresses": {"http": "0.0.0.0"},"#, "yes")] {
        assert_eq!(servers(settings, "true", "`client_addr`"), expected, "{settings}");
    }
}

#[test]
fn a_script_can_stop_the_service_of_a_machine() {
    for (script, expected) in [
        ("sudo systemctl stop consul.service", "unknown"),
        ("systemctl disable --now consul", "unknown"),
        ("consul leave", "unknown"),
        ("service consul stop; systemctl start consul", "yes"),
        ("systemctl stop consul && sleep 5 && systemctl start consul", "yes"),
        ("systemctl stop consul || exit 1; systemctl start consul", "yes"),
        ("systemctl stop consul || systemctl start consul", "unknown"),
        ("systemctl stop consul; [ -f all ] && sh -c 'systemctl start consul'", "unknown"),
        ("if few; then systemctl stop consul; else systemctl start consul; fi", "unknown"),
        ("systemctl stop consul; if few; then exit; fi; systemctl start consul", "unknown"),
        ("drop() { systemctl stop consul; }; systemctl start consul; drop", "unknown"),
        ("systemctl stop firewalld", "yes"),
    ] {
        assert_eq!(servers(OPEN, script, "its script does not"), expected, "{script}");
    }
}
