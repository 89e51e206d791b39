//! Hosts whose programs are packages: a tree like the machine's, and the script that installs it.

use std::process::Command;

use crate::common::site::{Site, Tree};
use crate::common::sweep::is_full;

const SECRETS: &str = r#"hacc-secrets 1
fingerprint-key "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="
secret "app" "PASSWORDofTheUserApp2345"
secret "cookie" "COOKIEthatNobodyShouldSee2345678"
salt "mq/app" "AQIDBA=="
"#;

pub fn site() -> Site {
    let site = Site::of(include_str!("../../examples/packages/topo.kdl"));
    site.write("topo.secrets", SECRETS);
    site.chmod("topo.secrets", 0o600);
    site
}

fn text<'t>(tree: &'t Tree, path: &str) -> &'t str {
    &tree.get(path).unwrap_or_else(|| panic!("{path} of {:?}", tree.keys())).text
}

#[test]
fn the_folder_of_a_host_is_a_tree_like_the_machines() {
    let tree = site().build();
    let paths: Vec<String> = tree
        .iter()
        .filter(|(path, _)| path.starts_with("m2/"))
        .map(|(path, file)| format!("{:04o} {path}", file.mode))
        .collect();
    insta::assert_snapshot!(paths.join("\n"));
    assert!(!tree.keys().any(|path| path.contains("docker") || path.contains("Dockerfile")));
}

/// The configuration is the one of a container with host networking, but for the places of other files.
#[test]
fn programs_get_the_files_that_they_have_in_containers() {
    let tree = site().build();
    let docker = site();
    let topology = docker.read("topo.kdl").replace(" runs=\"packages\" system=\"debian-12\"", "");
    let topology = topology.replace("rabbitmq \"mq\"", "rabbitmq \"mq\" version=\"3.10.8\"");
    let topology = topology.replace("haproxy \"lb\"", "haproxy \"lb\" version=\"2.6.12\"");
    let first = ["mq1", "lb1"].map(|node| format!("    node \"{node}\""));
    let topology = first.iter().fold(topology, |text, node| text.replace(node, &format!("    attach \"lan\"\n{node}")));
    docker.write("topo.kdl", &topology);
    let containers = docker.build();
    for (packaged, contained) in [
        ("m1/etc/haproxy/haproxy.cfg", "m1/lb1/haproxy.cfg"),
        ("m1/etc/keepalived/keepalived.conf", "m1/lb1/keepalived.conf"),
        ("m1/etc/rabbitmq/rabbitmq.conf", "m1/mq1/rabbitmq.conf"),
        ("m1/etc/rabbitmq/definitions.json", "m1/mq1/definitions.json"),
        ("m1/var/lib/rabbitmq/.erlang.cookie", "m1/mq1/.erlang.cookie"),
    ] {
        assert_eq!(text(&tree, packaged), text(&containers, contained), "{packaged}");
    }
}

#[test]
fn every_script_is_read_by_a_shell() {
    let site = site();
    let tree = site.build();
    for (path, _) in tree.iter().filter(|(_, file)| file.mode == 0o755) {
        let script = site.path("out").join(path);
        assert!(Command::new("sh").arg("-n").arg(&script).status().unwrap().success(), "{path}");
        // Not everyone has it. The hosts' scripts are alike.
        if (is_full() || path.starts_with("m1/"))
            && let Ok(said) = Command::new("shellcheck").arg(&script).output()
        {
            assert!(said.status.success(), "{path}: {}", String::from_utf8_lossy(&said.stdout));
        }
    }
}

/// nginx and HAProxy of one machine have their certificates and pages in folders of their own.
#[test]
fn files_that_a_configuration_names_are_where_it_says() {
    let site = Site::of(
        r#"topology "web"
host "m1" address="192.168.10.11" runs="packages" system="debian-13"
network "lan" subnet="192.168.10.0/24"
nginx "edge" {
    stream "amqp" port=5672 { server "mq1" "10.20.10.11:5672"; }
    http "shop" port=80 { server "shop1" "10.20.10.12:8080"; }
}
haproxy "lb" {
    node "lb1"
    listen "tcp" port=5600 { server "mq1" "10.20.10.11:5672"; }
}
allow "spof-entry" reason="one machine"
allow "single-server" reason="one machine"
"#,
    );
    let tree = site.build();
    let conf = text(&tree, "m1/etc/nginx/nginx.conf");
    for line in [
        "user www-data;",
        "load_module /usr/lib/nginx/modules/ngx_stream_module.so;",
        "error_log /var/log/nginx/error.log warn;",
    ] {
        assert!(conf.contains(line), "{line}: {conf}");
    }
    assert!(text(&tree, "m1/install").contains("'nginx libnginx-mod-stream' 1.26 nginx"));
}

#[test]
fn a_change_has_steps_for_systemd() {
    let site = site();
    site.build();
    site.edit("port=5600", "port=5601");
    site.edit("memory=\"2GiB\"", "memory=\"3GiB\"");
    let said = site.run(&["diff", "out", "topo.kdl", "--files"]);
    assert!(!said.out.contains("docker"), "{}", said.out);
    insta::assert_snapshot!(said.out);
}

/// Hosts of both kinds share a cluster of brokers and a VIP.
#[test]
fn each_command_fits_the_host_on_which_it_runs() {
    let site = site();
    let text = site.read("topo.kdl").replace("runs=\"packages\" system=\"debian-12\"\nhost \"m2\"", "\nhost \"m2\"");
    let text = text.replace("rabbitmq \"mq\"", "rabbitmq \"mq\" version=\"3.10.8\"");
    let text = text.replace("haproxy \"lb\"", "haproxy \"lb\" version=\"2.6.12\"");
    let first = ["mq1", "lb1"].map(|node| format!("    node \"{node}\""));
    let text = first.iter().fold(text, |text, node| text.replace(node, &format!("    attach \"lan\"\n{node}")));
    site.write("topo.kdl", &text);
    let tree = site.build();
    let mut elsewhere = 0;
    for here in ["m1", "m2", "m3"] {
        let readme = text_of(&tree, here);
        for line in readme.lines().filter_map(|line| line.strip_prefix("    ")) {
            let (host, command) = match line.strip_prefix("(on ").and_then(|line| line.split_once(") ")) {
                Some((host, command)) => (host, command),
                None => (here, line),
            };
            elsewhere += usize::from(host != here);
            let is_docker = command.starts_with("docker");
            let is_packaged =
                ["systemctl", "./install", "rabbitmq", "hacc-"].iter().any(|word| command.starts_with(word));
            assert!(if host == "m1" { !is_packaged } else { !is_docker }, "{here}: {line}");
        }
    }
    assert!(elsewhere >= 8, "{elsewhere}");
    for (host, command) in [
        ("m1", "(on m2) systemctl stop keepalived"),
        ("m1", "(on m2) rabbitmqctl forget_cluster_node rabbit@mq1"),
        ("m2", "(on m1) docker compose stop lb1"),
        ("m2", "(on m1) docker exec depot-mq1 rabbitmqctl forget_cluster_node rabbit@mq2"),
    ] {
        assert!(text_of(&tree, host).contains(command), "{host}: {command}");
    }
    site.edit("port=5600", "port=5601");
    let said = site.run(&["diff", "out", "topo.kdl"]).out;
    let steps = said.split_once("IN THIS ORDER").unwrap().1.split_once("FILES").unwrap().0;
    assert!(steps.contains("docker exec depot-lb1") && steps.contains("./install lb2"), "{steps}");
}

fn text_of<'t>(tree: &'t Tree, host: &str) -> &'t str {
    text(tree, &format!("{host}/README.txt"))
}

#[test]
fn a_removed_component_has_steps() {
    let site = site();
    site.build();
    site.edit("    node \"lb3\" on=\"m3\"\n", "");
    let said = site.run(&["diff", "out", "topo.kdl"]);
    let step = "systemctl disable --now haproxy keepalived &&\n      ./install --remove lb3\n";
    assert!(said.out.contains(step), "{}{}", said.out, said.err);
}

/// The old containers would still have the ports, and the data.
#[test]
fn a_host_that_changes_its_kind_has_no_steps() {
    let site = site();
    site.build();
    let packages = "host \"m3\" address=\"192.168.10.13\" runs=\"packages\" system=\"debian-12\"";
    site.edit(packages, "host \"m3\" address=\"192.168.10.13\"");
    site.edit("rabbitmq \"mq\"", "rabbitmq \"mq\" version=\"3.10.8\"");
    site.edit("haproxy \"lb\"", "haproxy \"lb\" version=\"2.6.12\"");
    site.edit("    node \"mq1\"", "    attach \"lan\"\n    node \"mq1\"");
    site.edit("    node \"lb1\"", "    attach \"lan\"\n    node \"lb1\"");
    let said = site.run(&["diff", "out", "topo.kdl"]);
    assert!(said.out.contains("`m3` changes from packages to containers"), "{}{}", said.out, said.err);
    assert!(!said.out.contains("IN THIS ORDER"), "{}", said.out);
}

#[test]
fn containers_beside_packages_get_the_release_of_the_distribution() {
    let site = site();
    site.edit("13\" runs=\"packages\" system=\"debian-12\"", "13\"");
    site.edit("    node \"mq1\"", "    attach \"lan\"\n    node \"mq1\"");
    site.edit("    node \"lb1\"", "    attach \"lan\"\n    node \"lb1\"");
    let tree = site.build();
    let compose = text(&tree, "m3/docker-compose.yml");
    assert!(compose.contains("rabbitmq:3.10.8") && compose.contains(":2.6.12"), "{compose}");
}

/// Debian 12 has RabbitMQ 3.10 and Debian 13 has 4.0; neither has the three series between them.
#[test]
fn brokers_cannot_take_their_data_to_another_distribution() {
    for hosts in [1, 3] {
        let site = site();
        site.build();
        site.write("topo.kdl", &site.read("topo.kdl").replacen("debian-12", "debian-13", hosts));
        let said = site.run(&["diff", "out", "topo.kdl"]).out;
        for part in ["`mq` cannot get from RabbitMQ 3.10.8 to 4.0.5", "`shovel`", "/var/lib/rabbitmq/mnesia"] {
            assert!(said.contains(part), "{part}: {said}");
        }
        assert!(!said.contains("3.11") && !said.contains("IN THIS ORDER"), "{said}");
    }
}

#[test]
fn balancers_get_another_distribution_one_machine_after_the_other() {
    let topology = r#"topology "web"
host "m1" address="192.168.10.11" runs="packages" system="debian-12"
host "m2" address="192.168.10.12" runs="packages" system="debian-12"
network "lan" subnet="192.168.10.0/24"
haproxy "lb" {
    node "lb1" on="m1"
    node "lb2" on="m2"
    listen "web" port=80 { server "web1" "10.20.30.41:8080"; server "web2" "10.20.30.42:8080"; }
    vip "entry" "192.168.10.100"
}
"#;
    for (to, first, second) in [
        ("debian-13", "upgrade the machine from Debian 12 to Debian 13", "check that its services run again"),
        ("ubuntu-24.04", "set the machine up again with Ubuntu 24.04", "start lb"),
    ] {
        let site = Site::of(topology);
        site.build();
        site.write("topo.kdl", &topology.replace("debian-12", to));
        let said = site.run(&["diff", "out", "topo.kdl"]).out;
        let steps = [("1. on m1", first), ("2. on m1", second), ("3. on m2", first), ("4. on m2", second)];
        for (step, what) in steps {
            assert!(said.contains(&format!("{step}: {what}")), "{step}: {said}");
        }
    }
}

/// A package has no volume, and its folder does not have the name of the topology.
#[test]
fn data_are_where_the_package_has_them() {
    for (from, to, is_left) in [
        ("    node \"mq3\" on=\"m3\"\n", "", true),
        ("node \"mq3\"", "node \"mq4\" was=\"mq3\"", true),
        ("topology \"depot\"", "topology \"store\"", false),
    ] {
        let site = site();
        site.build();
        site.edit(from, to);
        let said = site.run(&["diff", "out", "topo.kdl"]).out;
        let said = said.split_once("FILES").unwrap().0;
        assert_eq!(said.contains("remain in /var/lib/rabbitmq/mnesia"), is_left, "{said}");
        assert!(!["volume", "container", "data lost"].iter().any(|word| said.contains(word)), "{said}");
    }
}

/// Seen with Debian 12: its Erlang refuses a shared certificate, which does not have the name of the other broker.
#[test]
fn brokers_with_an_older_erlang_accept_a_shared_certificate() {
    for (system, is_told) in [("debian-12", true), ("debian-13", false)] {
        let site = site();
        for file in ["ca.pem", "mq.pem", "mq.key"] {
            site.write(file, &std::fs::read_to_string(format!("tests/data/lab/tls/{file}")).unwrap());
        }
        let tls = r#"tls inter-node=#true { certificate file="mq.pem"; key file="mq.key"; authority file="ca.pem"; }"#;
        let topology = site.read("topo.kdl").replace("debian-12", system);
        site.write("topo.kdl", &topology.replace("    vhost", &format!("    {tls}\n    vhost")));
        let tree = site.build();
        let options = text(&tree, "m1/etc/rabbitmq/inter-node.config");
        assert_eq!(options.contains("{customize_hostname_check, [{match_fun,"), is_told, "{options}");
        assert_eq!(options.matches("{verify, verify_peer}").count(), 2, "{options}");
    }
}

/// A broker imports its file at each start: an old one would bring back a deleted user.
#[test]
fn every_machine_gets_new_definitions() {
    let site = site();
    site.build();
    site.edit("configure=\"\"", "configure=\"^orders\"");
    let said = site.run(&["diff", "out", "topo.kdl"]).out;
    assert!((1..=3).all(|n| said.contains(&format!("./install mq{n}"))), "{said}");
}

#[test]
fn install_restarts_nginx_exactly_if_a_port_changes_between_every_address_and_single_ones() {
    let site = site();
    let tree = site.build();
    let install = text(&tree, "m2/install");
    let lighter = &install[install.find("lighter() {").unwrap()..install.find("# same FILE").unwrap()];
    let script = format!("{lighter}for old in a b; do lighter $old/nginx.conf [!$old]/nginx.conf || echo reload; done");
    for folder in ["a", "b"] {
        std::fs::create_dir(site.path(folder)).unwrap();
    }
    for (one, other, action) in [
        ("listen 443 ssl;", "listen 10.0.0.1:443 ssl;\nlisten 127.0.0.1:443 ssl;", "restart\n"),
        ("server { listen 80; }", "server { listen\t10.0.0.1:80; }", "restart\n"),
        ("listen *:80;", "listen 10.0.0.1;", "restart\n"),
        ("listen 80;", "listen '0.0.0.0:80';", "reload\n"),
        ("listen 80;", "listen 10.0.0.1:81;", "reload\n"),
        ("listen 80;", "listen unix:/run/nginx.sock;", "reload\n"),
        ("listen 10.0.0.1:80; # ; listen 80;", "listen 10.0.0.2:80;", "reload\n"),
    ] {
        site.write("a/nginx.conf", one);
        site.write("b/nginx.conf", other);
        let decided = Command::new("sh").args(["-c", &script]).current_dir(site.path("")).output().unwrap();
        assert_eq!(String::from_utf8(decided.stdout).unwrap(), action.repeat(2), "{one} {other}");
    }
}
