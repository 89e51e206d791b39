//! Brokers come and go while the others run.

use std::process::Command;

use serde_json::Value;

use crate::common::site::{Site, said};

const BRIDGE: &str = "bridge";
const LAN: &str = "";
const PACKAGES: &str = "runs=\"packages\" system=\"debian-13\"";
const OWN: &str = "templates \"mine\"\n";

fn topology(platform: &str, size: usize, setting: &str) -> String {
    let each = |line: &dyn Fn(usize) -> String| (1..=size).map(line).collect::<String>();
    let (hosts, on) = match platform {
        BRIDGE => ("host \"m1\" address=\"10.1.0.1\"\n".to_owned(), "on=\"m1\""),
        _ => (each(&|n| format!("host \"m{n}\" address=\"10.2.0.1{n}\" {platform}\n")), ""),
    };
    let nodes = each(&|n| format!("node \"mq{n}\" on=\"m{}\"\n", if platform == BRIDGE { 1 } else { n }));
    let version = if platform == PACKAGES { "" } else { "version=\"4.1.3\"" };
    format!(
        "topology \"t\"\n{hosts}network \"net\" {on} subnet=\"10.2.0.0/24\"\nsecret \"cookie\" generate=32\n\
         rabbitmq \"mq\" {version} cookie=\"cookie\" inter-node-tls=#true {{\nattach \"net\"\n{nodes}{setting}\n}}\n"
    )
}

fn build(site: &Site, out: &str) {
    let built = site.run(&["build", "--force", "-o", out]);
    assert_eq!(built.code, Some(0), "{built:?}");
}

/// The actions from `out` to a topology that update, start, stop or import, each with its first service.
fn outline(site: &Site, new: &str) -> String {
    site.write("topo.kdl", new);
    let diff = site.run(&["diff", "topo.kdl", "out", "--format", "json"]);
    let plan: Value = serde_json::from_str(&diff.out).unwrap();
    let mut all = Vec::new();
    for step in plan["steps"].as_array().unwrap() {
        let actions = step["actions"].as_array().unwrap().iter().filter_map(Value::as_str);
        let shown = actions.filter(|of| ["reload", "start", "stop", "import-definitions"].contains(of));
        all.extend(shown.map(|action| format!("{action} {}", step["services"][0].as_str().unwrap())));
    }
    all.join(", ")
}

fn change(platform: &str, from: usize, to: usize, setting: &str) -> (Site, String) {
    let site = Site::of(&topology(platform, from, ""));
    build(&site, "out");
    let steps = outline(&site, &topology(platform, to, setting));
    (site, steps)
}

#[test]
fn brokers_get_the_list_before_one_joins_and_before_half_of_them_leave() {
    for platform in [BRIDGE, LAN, PACKAGES] {
        let steps = |from, to| change(platform, from, to, "").1;
        assert_eq!(steps(1, 2), "reload mq1, start mq2", "{platform}");
        assert_eq!(steps(2, 3), "reload mq1, reload mq2, start mq3", "{platform}");
        assert_eq!(steps(4, 5), "reload mq1, reload mq2, reload mq3, reload mq4, start mq5", "{platform}");
        assert_eq!(steps(2, 1), "reload mq1, stop mq2", "{platform}");
    }
    assert_eq!(change(PACKAGES, 3, 2, "").1, "stop mq3, reload mq1, reload mq2");
}

/// RabbitMQ skips the queues of an import while the cluster is smaller than its hint.
#[test]
fn new_definitions_are_imported_after_the_join() {
    assert_eq!(change(BRIDGE, 1, 2, "vhost \"more\"").1, "reload mq1, start mq2, import-definitions mq1");
}

#[test]
fn install_restarts_a_broker_exactly_if_the_steps_say_so() {
    let cases = [
        (1, 3, "", false),
        (5, 2, "", false),
        (3, 4, "set \"channel_max\" 100", true),
        (3, 3, "set \"net_ticktime\" 30", true),
        (3, 4, "set \"net_ticktime\" 30", true),
    ];
    for (from, to, setting, restarts) in cases {
        let (site, steps) = change(PACKAGES, from, to, setting);
        assert_eq!(steps.contains("start mq1"), restarts, "{steps}");
        build(&site, "new");
        let install = site.read("new/m1/install");
        let functions = &install[install.find("fixed() {").unwrap()..install.find("compare() {").unwrap()];
        let script = format!(
            "{functions}new=new/m1; for file in etc/rabbitmq/rabbitmq.conf usr/local/lib/hacc/rabbitmq-start; do\n\
             lighter out/m1/$file new/m1/$file || echo restart; done"
        );
        let decided = said(Command::new("sh").args(["-c", &script]).current_dir(site.path("")));
        let conf = if restarts { "restart" } else { "members" };
        let start = if from == to { "nothing" } else { "members" };
        assert_eq!(decided.out, format!("{conf}\n{start}\n"), "{from} {to} {setting}");
    }
}

/// The steps after a build of two brokers with an edited template.
fn with_template(name: &str, edit: [&str; 2], new: &str) -> String {
    let text = std::fs::read_to_string(format!("{}/stdlib/templates/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap();
    assert!(text.contains(edit[0]), "{edit:?}");
    let site = Site::of(&(topology(BRIDGE, 2, "") + OWN));
    std::fs::create_dir_all(site.path(&format!("mine/{name}")).parent().unwrap()).unwrap();
    site.write(&format!("mine/{name}"), &text.replace(edit[0], edit[1]));
    build(&site, "out");
    outline(&site, new)
}

#[test]
fn other_scripts_restart_brokers_only_if_running_ones_would_differ() {
    let (start, same) = ("rabbitmq/start.j2", topology(BRIDGE, 2, ""));
    let no_names = ["\"$from/update-members\" names\n", ""];
    assert_eq!(with_template(start, no_names, &same), "");
    assert_eq!(with_template(start, ["timer:sleep(20)", "timer:sleep(30)"], &same), "");

    assert_eq!(with_template("rabbitmq/health.erl.j2", ["60000;", "50000;"], &same), "reload mq1, reload mq2");
    assert_eq!(with_template(start, ["exec docker-", "X=1 exec docker-"], &same), "start mq1, start mq2");
    assert_eq!(with_template(start, no_names, &(topology(BRIDGE, 3, "") + OWN)), "start mq3, start mq1, start mq2");
}
