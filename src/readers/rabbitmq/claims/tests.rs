use camino::Utf8PathBuf;

use crate::readers::system;
use crate::source::SourceMap;
use crate::system::{Leads, Program, System, Value};
use crate::values::NodeKind;
use crate::world::Memory;

fn read(files: &[(&str, &str)]) -> System {
    let world = files.iter().fold(Memory::new(), |world, (path, text)| world.file(path, *text));
    system(&world, &[Utf8PathBuf::from(".")], &mut SourceMap::new())
}

/// The names of the nodes of each cluster.
fn clusters(system: &System) -> Vec<Vec<String>> {
    let components = system.components.iter().filter(|(_, component)| component.program == Program::Rabbitmq);
    let nodes = components.map(|(id, _)| {
        let brokers = system.brokers.values().filter(|broker| broker.cluster == id);
        brokers.map(|broker| broker.node.known().cloned().unwrap_or_default()).collect()
    });
    nodes.collect()
}

/// A project with brokers that have nothing in common but their image.
fn project(names: &[&str]) -> String {
    let service = |name: &&str| format!("  {name}:\n    image: rabbitmq:3.12.14-management\n    hostname: {name}\n");
    format!("services:\n{}", names.iter().map(service).collect::<String>())
}

#[test]
fn brokers_without_a_sign_are_on_their_own() {
    let apart = read(&[("compose.yaml", &project(&["orders", "payments"]))]);
    assert_eq!(clusters(&apart), [["rabbit@orders"], ["rabbit@payments"]]);
}

#[test]
fn scripts_join_the_brokers_of_their_containers() {
    let all = project(&["a", "b", "c", "d"]);
    let scripts = [
        ("in_loops.sh", "for n in b c; do docker exec $n rabbitmqctl join_cluster rabbit@a; done"),
        (
            "in_shells.sh",
            "docker exec shop-b-1 bash -c 'rabbitmqctl join_cluster rabbit@a'\ndocker exec c sh -c \"rabbitmqctl join_cluster rabbit@a\"",
        ),
        ("by_node.sh", "rabbitmqctl -n rabbit@b join_cluster rabbit@a\nrabbitmqctl -n rabbit@c join_cluster rabbit@a"),
    ];
    for (name, script) in scripts {
        let joined = read(&[("compose.yaml", &all), (name, script)]);
        assert_eq!(clusters(&joined), [vec!["rabbit@a", "rabbit@b", "rabbit@c"], vec!["rabbit@d"]], "{name}");
    }
}

#[test]
fn a_script_for_any_container_joins_those_beside_the_other_broker() {
    let files = [("compose.yaml", &*project(&["a", "b", "c"])), ("join.sh", "rabbitmqctl join_cluster --ram rabbit@a")];
    let joined = read(&files);
    assert_eq!(clusters(&joined).len(), 1);
    let kinds: Vec<_> = joined.brokers.values().map(|broker| broker.kind.known().copied().unwrap()).collect();
    assert_eq!(kinds, [NodeKind::Disc, NodeKind::Ram, NodeKind::Ram]);
    assert!(joined.components.values().all(|component| component.whole));
}

#[test]
fn old_configurations_list_their_members_as_terms() {
    let terms = "[{rabbit, [{cluster_nodes, {['rabbit@mq1', 'rabbit@mq2'], ram}}, {tcp_listeners, [5673]},\n  {heartbeat, 20}, {vm_memory_high_watermark, {absolute, \"2GB\"}}, {loopback_users, []}]}].";
    let old = read(&[("mq1/rabbitmq.config", terms), ("mq2/rabbitmq.config", terms)]);
    assert_eq!(clusters(&old), [["rabbit@mq1", "rabbit@mq2"]]);
    assert!(old.brokers.values().all(|broker| broker.kind.known() == Some(&NodeKind::Ram)));
    let said =
        |key: &str| old.settings.values().find(|claim| claim.key.value == key).map(|claim| claim.value.value.line());
    assert_eq!(said("heartbeat").as_deref(), Some("20"));
    assert_eq!(said("vm_memory_high_watermark.absolute").as_deref(), Some("2GB"));
    assert_eq!(said("loopback_users").as_deref(), Some("none"));
    let amqp = old.listens.values().filter(|listen| listen.name == "amqp").map(|listen| listen.port.known().copied());
    assert_eq!(amqp.collect::<Vec<_>>(), [Some(5673); 2]);
}

#[test]
fn names_of_nodes() {
    let node = |environment: &str| {
        let text = format!("services:\n  mq:\n    image: rabbitmq:3.12.14\n{environment}");
        let system = read(&[("compose.yaml", &text)]);
        system.brokers.values().next().unwrap().node.value.clone()
    };
    let known = |name: &str| Value::Known(name.to_owned());
    assert_eq!(node("    hostname: mq1.example\n"), known("rabbit@mq1"));
    assert_eq!(node("    environment: {RABBITMQ_NODENAME: shop@mq7}\n"), known("shop@mq7"));
    assert_eq!(node("    hostname: mq1\n    environment: {RABBITMQ_NODENAME: shop}\n"), known("shop@mq1"));
    assert!(matches!(node(""), Value::Unresolved(_)), "Docker chooses one");
    let env =
        read(&[("mq1/rabbitmq.conf", "heartbeat = 20\n"), ("mq1/rabbitmq-env.conf", "NODENAME=shop@$(hostname -s)\n")]);
    assert_eq!(clusters(&env), [["shop@mq1"]]);
}

#[test]
fn brokers_with_the_same_discovery_find_each_other() {
    let conf = "cluster_formation.peer_discovery_backend = consul\ncluster_formation.consul.host = consul\n";
    let text = project(&["a", "b"])
        .replace("    hostname", "    volumes: [./mq.conf:/etc/rabbitmq/rabbitmq.conf]\n    hostname");
    assert_eq!(clusters(&read(&[("compose.yaml", &text), ("mq.conf", conf)])).len(), 1);
    assert_eq!(clusters(&read(&[("compose.yaml", &text), ("mq.conf", "heartbeat = 20\n")])).len(), 2);
}

#[test]
fn names_lead_to_the_nearest_broker() {
    let conf = "cluster_formation.classic_config.nodes.1 = rabbit@mq1\ncluster_formation.classic_config.nodes.2 = rabbit@mq2\n";
    let paths = ["blue/mq1", "blue/mq2", "green/mq1", "green/mq2"].map(|folder| format!("{folder}/rabbitmq.conf"));
    let files: Vec<(&str, &str)> = paths.iter().map(|path| (path.as_str(), conf)).collect();
    let system = read(&files);
    assert_eq!(clusters(&system), [["rabbit@mq1", "rabbit@mq2"], ["rabbit@mq1", "rabbit@mq2"]]);
    assert!(system.peers.values().flat_map(|claim| &claim.peers).all(|peer| matches!(peer.leads, Leads::To(_))));
}

#[test]
fn plugins_open_ports() {
    let ports = |image: &str, more: &[(&str, &str)]| {
        let text = format!(
            "services:\n  mq:\n    image: rabbitmq:{image}\n    volumes: [./enabled_plugins:/etc/rabbitmq/enabled_plugins]\n"
        );
        let text = if more.is_empty() { text.lines().take(3).collect::<Vec<_>>().join("\n") } else { text };
        let system = read(&[&[("compose.yaml", &*text)], more].concat());
        system.listens.values().filter_map(|listen| listen.port.known().copied()).collect::<Vec<i64>>()
    };
    assert_eq!(ports("3.12.14", &[]), [5672, 15692, 4369, 25672]);
    assert_eq!(ports("3.12.14-management", &[]), [5672, 15672, 15692, 4369, 25672]);
    assert_eq!(ports("3.12.14", &[("enabled_plugins", "[rabbitmq_mqtt].\n")]), [1883, 5672, 4369, 25672]);
}

#[test]
fn what_scripts_declare() {
    let script = "rabbitmqadmin -u admin -p $PASSWORD -V shop declare queue name=orders durable=false arguments='{\"x-queue-type\": \"quorum\"}'\n\
                  rabbitmqctl set_policy --vhost shop --priority 3 --apply-to queues limit '^orders' '{\"max-length\": 100}'\n\
                  rabbitmqctl set_permissions -p shop app '' '.*' '.*'\n";
    let system = read(&[("compose.yaml", &project(&["mq"])), ("setup.sh", script)]);
    let queue = system.queues.values().next().unwrap();
    assert_eq!((system.vhost(queue.vhost), queue.durable.known()), ("shop", Some(&false)));
    let policy = system.policies.values().next().unwrap();
    assert_eq!((system.vhost(policy.vhost), policy.priority.known()), ("shop", Some(&3)));
    assert_eq!(policy.get("max-length").map(|value| value.value.whole()), Some(Some(100)));
    assert_eq!(system.users.values().filter(|user| user.name.value == "app" && user.permission.is_some()).count(), 1);
}
