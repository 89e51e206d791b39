//! The certificates that hacc issues. The lab's clusters on several hosts run with them.

use crate::common::site::{Site, changed};

const HOSTS: &str = r#"topology "shop"
host "a" address="10.0.0.2"
host "b" address="10.0.0.3"
host "c" address="10.0.0.4"
network "lan" subnet="10.0.0.0/24"
"#;

const BROKERS: &str = r#"secret "cookie" generate=32
rabbitmq "x" version="4.3.6" cookie="cookie" CHOICE { attach "lan"; node "x1" on="a"; node "x2" on="b"; node "x3" on="c"; }"#;
const CONSUL: &str =
    r#"consul "x" version="2.0.3" CHOICE { attach "lan"; node "x1" on="a"; node "x2" on="b"; node "x3" on="c"; }"#;

fn clusters(choice: &str) -> impl Iterator<Item = Site> {
    let piece = |name| format!(r#"use "{name}" name="x" network="lan" CHOICE {{ on "a" "b" "c"; }}"#);
    let all =
        ["patroni", "galera", "redis", "mongodb"].map(piece).into_iter().chain([BROKERS, CONSUL].map(String::from));
    all.map(move |text| Site::of(&format!("{HOSTS}{}\n", text.replace("CHOICE", choice))))
}

fn stored(site: &Site, name: &str) -> String {
    let store = site.read("topo.secrets");
    store.lines().find_map(|line| line.strip_prefix(&format!("secret \"{name}\" "))).unwrap().replace('"', "")
}

#[test]
fn members_on_several_hosts_have_certificates_unless_they_decline() {
    for site in clusters("") {
        let (tree, authority) = (site.build(), site.run(&["url", "--authority"]).out);
        let of_member =
            |part: &str| tree.iter().any(|(path, file)| path.starts_with("b/x2/") && file.text.contains(part));
        assert!(
            authority.contains("CERTIFICATE") && of_member(&authority) && of_member("PRIVATE KEY"),
            "{:?}",
            tree.keys()
        );
        let seed = stored(&site, "hacc-authority");
        for (path, file) in &tree {
            assert!(
                !file.text.contains(&seed) && (file.mode == 0o600 || !file.text.contains("PRIVATE KEY-")),
                "{path}"
            );
        }
        assert_eq!(changed(&tree, &site.build()), [""; 0]);
    }
    for site in clusters("inter-node-tls=#false") {
        assert!(site.build().values().all(|file| !file.text.contains("PRIVATE KEY-")));
        assert!(site.run(&["url", "--authority"]).err.contains("error[no-authority]"));
    }
}

#[test]
fn a_renewal_keeps_the_authority_and_stops_no_cluster() {
    for site in clusters("") {
        site.build();
        let until: u64 = stored(&site, "hacc-authority:until").parse().unwrap();
        let years = |n: u64| (until - n * 366 * 86_400).to_string();
        let authority = site.run(&["url", "--authority"]).out;
        // Six years are left, then four.
        site.write("topo.secrets", &site.read("topo.secrets").replace(&until.to_string(), &years(4)));
        let before = site.build();
        assert_eq!(stored(&site, "hacc-authority:until"), years(4));
        site.write("topo.secrets", &site.read("topo.secrets").replace(&years(4), &years(6)));
        let diff = site.run(&["diff"]).out;
        assert!(diff.contains(": reload") || diff.contains(": configure"), "{diff}");
        assert!(
            !diff.contains("down together") && !diff.contains(": recreate") && !diff.contains(": restart"),
            "{diff}"
        );
        let renewed = changed(&before, &site.build());
        assert!(renewed.iter().any(|path| path.starts_with("b/x2/")), "{renewed:?}");
        assert!(renewed.iter().all(|path| !path.contains("key") && !path.contains("authority")), "{renewed:?}");
        assert!(stored(&site, "hacc-authority:until").parse::<u64>().unwrap() >= until);
        assert_eq!(site.run(&["url", "--authority"]).out, authority);
    }
}

#[test]
fn tls_closes_the_plain_port_unless_the_topology_names_it() {
    for (more, address) in [("", "127.0.0.1"), (r#"admit "10.0.0.9" to="x/amqp""#, "10.0.0.2")] {
        let brokers = BROKERS.replace("CHOICE {", "{ tls;");
        let conf = Site::of(&format!("{HOSTS}{more}\n{brokers}\n")).build().remove("a/x1/rabbitmq.conf").unwrap().text;
        let plain = conf.lines().rfind(|line| line.starts_with("listeners.tcp")).unwrap();
        assert!(plain.ends_with(&format!(" {address}:5672")) && conf.contains("10.0.0.2:5671"), "{conf}");
    }
}

/// No build, but a proof still answers.
fn needs_choice(site: &Site) {
    let said = site.run(&["build"]);
    assert!(
        said.code == Some(1) && said.err.contains("error[choice-needed]") && !site.path("out").exists(),
        "{said:?}"
    );
    assert_ne!(site.run(&["prove"]).code, Some(2));
}

#[test]
fn two_servers_and_a_witness_have_to_choose() {
    for piece in ["patroni", "galera", "redis", "mongodb"] {
        let text = format!("{HOSTS}use \"{piece}\" name=\"x\" network=\"lan\" witness=\"c\" {{ on \"a\" \"b\"; }}\n");
        needs_choice(&Site::of(&text));
    }
}

#[test]
fn a_template_that_would_drop_tls_is_refused() {
    let site = Site::of(&format!("{HOSTS}templates \"mine\"\n{}\n", BROKERS.replace("CHOICE", "")));
    std::fs::create_dir_all(site.path("mine/rabbitmq")).unwrap();
    site.write("mine/rabbitmq/inter-node.config.j2", "[].\n");
    site.refuses("`rabbitmq/inter-node.config` has no place");
}

#[test]
fn another_authority_stops_the_members_together() {
    for site in clusters("") {
        site.build();
        assert_eq!(site.run(&["secret", "rotate", "hacc-authority"]).code, Some(0));
        let diff = site.run(&["diff"]).out;
        let stops =
            diff.lines().take_while(|line| !line.contains("docker compose up")).filter(|of| of.contains(": stop "));
        assert!(diff.contains("down together") && stops.count() >= 3, "{diff}");
    }
}

#[test]
fn so_does_a_change_to_certificates_of_the_user() {
    let own = r#"{ tls inter-node=#true { certificate file="a.pem"; key file="a.key"; authority file="ca.pem"; };"#;
    for site in clusters("").take(5) {
        site.build();
        site.write("a.pem", include_str!("../data/tls/shop.pem"));
        site.write("a.key", include_str!("../data/tls/shop.key"));
        site.write("ca.pem", include_str!("../data/tls/ca.pem"));
        site.write("topo.kdl", &site.read("topo.kdl").replacen('{', own, 1));
        let diff = site.run(&["diff"]);
        assert!(diff.out.contains("down together"), "{diff:?}");
    }
}

#[test]
fn a_stop_for_tls_says_how_to_decline_it() {
    for site in clusters("inter-node-tls=#false") {
        site.build();
        site.edit("inter-node-tls=#false", "");
        let diff = site.run(&["diff"]).out.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(diff.contains("members, write inter-node-tls=#false") && !diff.contains("every address of"), "{diff}");
    }
}

#[test]
fn consul_gets_a_gossip_key_in_stages() {
    for (tls, ending) in [("inter-node-tls=#false", "gossip"), ("", "both")] {
        let site = clusters("generate-secrets=#false inter-node-tls=#false").last().unwrap();
        site.build();
        let topology = site.read("topo.kdl") + "secret \"key\" generate=32 as=\"base64\"\n";
        let write = |stage: &str| {
            site.write(
                "topo.kdl",
                &topology.replace("inter-node-tls=#false", &format!("{tls} encrypt=\"key\" {stage}")),
            );
            site.run(&["diff"]).out.split_whitespace().collect::<Vec<_>>().join(" ")
        };
        let diff = write("");
        assert!(diff.contains("down together") && diff.contains(&format!("accept-{ending}, send-{ending}.")), "{diff}");
        for (stage, verifies) in [("accept", [Some(false); 2]), ("send", [Some(true), Some(false)]), ("", [None; 2])] {
            let diff = write(&if stage.is_empty() { String::new() } else { format!("stage=\"{stage}-{ending}\"") });
            assert!(diff.contains("x3") && !diff.contains("down together"), "{diff}");
            let conf: serde_json::Value = serde_json::from_str(&site.build()["a/x1/consul.json"].text).unwrap();
            assert_eq!(["encrypt_verify_outgoing", "encrypt_verify_incoming"].map(|key| conf[key].as_bool()), verifies);
            assert_eq!(conf["tls"].is_null(), ending == "gossip");
        }
        site.edit("encrypt=\"key\"", "");
        let diff = site.run(&["diff"]).out.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(diff.contains("down together") && !diff.contains("Stages"), "a stage needs the key: {diff}");
    }
}

#[test]
fn two_brokers_with_mirrors_choose_what_they_do_in_a_partition() {
    let site = Site::of(&format!(
        r#"{HOSTS}secret "pair" generate=32
        rabbitmq "mq" version="3.12.14" cookie="pair" {{
            attach "lan"; node "mq1" on="a"; node "mq2" on="b"
            vhost "/" {{ policy "ha" pattern=".*" apply-to="queues" {{ ha-mode "all"; ha-sync-mode "automatic"; }}; }}
        }}"#
    ));
    needs_choice(&site);
    site.edit("cookie=", "partition-handling=\"autoheal\" cookie=");
    assert!(site.build()["a/mq1/rabbitmq.conf"].text.contains("= autoheal"));
}

#[test]
fn consul_gets_tls_in_stages() {
    let site = clusters("inter-node-tls=#false").last().unwrap();
    site.build();
    site.edit("inter-node-tls=#false", "inter-node-tls=#true");
    let diff = site.run(&["diff"]).out.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(diff.contains("down together") && diff.contains("in a change of its own: accept, send."), "{diff}");
    let topology = site.read("topo.kdl");
    for (stage, verifies) in
        [(r#"stage="accept""#, [false, false]), (r#"stage="send""#, [true, false]), ("", [true, true])]
    {
        site.write("topo.kdl", &topology.replace("inter-node-tls=#true", stage));
        let diff = site.run(&["diff"]).out;
        assert!(diff.contains("x3") && !diff.contains("down together"), "{diff}");
        let conf: serde_json::Value = serde_json::from_str(&site.build()["a/x1/consul.json"].text).unwrap();
        assert_eq!(
            ["verify_outgoing", "verify_incoming"].map(|key| conf["tls"]["internal_rpc"][key] == true),
            verifies
        );
    }
}
