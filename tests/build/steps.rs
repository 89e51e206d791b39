//! A build and `hacc diff` report the same changes and steps.

use std::fmt::Write as _;

use crate::common::site::Site;

/// The parts of a report that a build and a comparison have in common.
fn told(text: &str) -> Vec<&str> {
    let heads = ["WHAT CHANGES", "EFFECT ON", "OUTAGES", "IN THIS ORDER"];
    text.split("\n\n").filter(|part| heads.iter().any(|head| part.starts_with(head))).map(str::trim_end).collect()
}

/// Builds a topology, and again after each edit.
fn tells_the_same(text: &str, edits: &[(&str, &str)]) -> Site {
    let site = Site::of(text);
    let first = site.run(&["build", "topo.kdl", "--force"]);
    assert_eq!(first.code, Some(0), "{}", first.err);
    for (from, to) in edits {
        site.edit(from, to);
        let compared = site.run(&["diff", "out", "topo.kdl"]).out;
        let built = site.run(&["build", "topo.kdl", "--force"]);
        assert_eq!(built.code, Some(0), "{}", built.err);
        assert!(!told(&compared).is_empty(), "{to}\n{compared}");
        assert_eq!(told(&built.out), told(&compared), "{to}");
    }
    site
}

#[test]
fn for_clusters_on_other_hosts() {
    const TEXT: &str = r#"topology "shop"
host "a" address="192.168.10.11"
host "b" address="192.168.10.12"
host "c" address="192.168.10.13"
host "front" address="192.168.10.14"
host "apart" address="192.168.10.15"
network "lan" subnet="192.168.10.0/24"
secret "cookie" generate=32
secret "other" generate=32
rabbitmq "mq" version="4.4.1" cookie="cookie" memory="1GiB" {
    attach "lan"
    node "mq1" on="a"
    node "mq2" on="b"
    node "mq3" on="c"
}
haproxy "lb" version="3.2.26" on="front" {
    attach "lan"
    node "lb1"
    listen "amqp" port=5600 to="mq/amqp" { check every="2s"; }
}
rabbitmq "solo" version="4.4.1" on="apart" cookie="other" heartbeat="20s" { node "solo1"; }
"#;
    tells_the_same(
        TEXT,
        &[
            ("every=\"2s\"", "every=\"3s\""),
            ("heartbeat=\"20s\"", "heartbeat=\"25s\""),
            ("192.168.10.15", "192.168.10.25"),
            ("\"solo1\";", "\"solo1\"; node \"solo2\";"),
            ("    node \"mq3\" on=\"c\"\n", ""),
            ("on=\"apart\"", "on=\"c\""),
            ("host \"apart\"", "host \"spare\""),
            ("topology \"shop\"", "topology \"shop\"\nhost \"new\" address=\"192.168.10.30\""),
        ],
    );
}

/// Clusters of three brokers and two balancers with their own networks, ten on each host.
fn clusters(count: usize) -> String {
    let mut text = String::from("topology \"shop\"\n");
    for host in 0..count.div_ceil(10) {
        let _ = writeln!(text, "host \"vm{host}\" address=\"192.168.10.{}\"", host + 1);
    }
    for n in 0..count {
        let host = n / 10;
        let _ = write!(
            text,
            r#"network "net{n}" on="vm{host}" subnet="10.0.{n}.0/24"
secret "cookie{n}" literal="FIRSTvalueOFcookie{n}"
rabbitmq "mq{n}" version="4.4.1" on="vm{host}" cookie="cookie{n}" {{
    attach "net{n}"
    node "a{n}"; node "b{n}"; node "c{n}"
}}
haproxy "lb{n}" version="3.2.26" on="vm{host}" {{
    attach "net{n}"
    node "x{n}"; node "y{n}"
    listen "amqp" port=5672 to="mq{n}/amqp" {{ check every="{}s"; publish; }}
    vip "main" "10.0.{n}.100"
}}
"#,
            n + 2
        );
    }
    text
}

#[test]
fn for_clusters_on_one_host() {
    // The value is hidden in the manifest, and in plain text in the compose file.
    let service = "service \"db\" image=\"db:1\" on=\"vm0\" {\n env \"DB_PASSWORD\" \"Kq7vT2xx\"\n node \"db1\"\n}\n";
    let edits = [
        ("every=\"2s\"", "every=\"9s\""),
        ("FIRSTvalueOFcookie1", "OTHERvalueOFcookie1"),
        ("10.0.1.100", "10.0.1.101"),
        ("; node \"c2\"", "; node \"c2\"; node \"d2\""),
        ("node \"x0\"", "node \"z0\" was=\"x0\""),
        ("haproxy \"lb1\"", "haproxy \"front\""),
        ("10.0.2.0/24", "10.0.2.0/23"),
        ("Kq7vT2xx", "Zr8wU3yy"),
        ("image=\"db:1\"", "image=\"db:2\""),
        ("192.168.10.1", "192.168.10.2"),
        ("host \"vm0\"", "secret \"unused\" literal=\"one\"\nhost \"vm0\""),
        ("literal=\"one\"", "literal=\"two\""),
    ];
    tells_the_same(&(clusters(3) + service), &edits);
}

#[test]
fn for_more_than_a_thousand_containers() {
    let site = tells_the_same(&clusters(201), &[]);
    site.write("topo.kdl", &site.read("topo.kdl").replace("3.2.26", "3.2.25"));
    let said = site.run(&["build", "topo.kdl", "--force"]).out;
    assert!(said.contains("IN THIS ORDER"), "{said}");
}

/// A comparison has the name of an error page in the place of its text; the folder has the text.
#[test]
fn an_error_page_that_stays_needs_no_step() {
    let site = Site::of(
        r#"topology "shop"
host "vm" address="192.168.10.10"
haproxy "lb" version="3.2.26" { node "lb1"; error-page 503 file="down.html"; }
secret "pw" literal="Lit1234567890abc"
"#,
    );
    site.write("down.html", "down\n");
    assert_eq!(site.run(&["build", "topo.kdl", "--force"]).code, Some(0));
    let compared = site.run(&["diff", "out", "topo.kdl"]);
    assert_eq!(compared.code, Some(0), "{}", compared.out);
    site.write("down.html", "back soon\n");
    assert!(site.run(&["build", "topo.kdl", "--force"]).out.contains("lb1 on vm: reload"));
}

#[test]
fn a_password_of_another_part_stays_hidden() {
    const TEXT: &str = r#"topology "shop"
host "a" address="192.168.10.11"
host "b" address="192.168.10.12"
service "db" image="db:1" on="a" { env "URL" "postgres://app:Kq7vT2xxLmn@example/x"; node "db1"; }
service "web" image="web:1" on="b" { env "MODE" "one"; node "web1"; }
"#;
    tells_the_same(TEXT, &[("\"one\"", "\"x Kq7vT2xxLmn y\"")]);
}

#[test]
fn a_password_that_a_command_repeats_stays_hidden() {
    const TEXT: &str = r#"topology "shop"
host "a" address="192.168.10.11"
service "db" image="db:1" { env "DB_PASSWORD" "Kq7vT2xxLmn"; env "OLD_PASSWORD" "postgres"; node "db1"; }
service "web" image="web:1" { command "postgres" "one" "root,Kq7vT2xxLmn;"; node "web1"; }
"#;
    let site = tells_the_same(TEXT, &[("\"one\"", "\"two\"")]);
    site.edit("\"two\"", "\"three\"");
    let said = site.run(&["diff", "out", "topo.kdl"]).out;
    assert!(
        said.contains("postgres two root,(not shown); -> postgres three root,(not shown);") && !said.contains("Kq7v"),
        "{said}"
    );
}

#[test]
fn for_packages_on_a_renamed_lan() {
    tells_the_same(include_str!("../../examples/packages/topo.kdl"), &[("network \"lan\"", "network \"office\"")]);
}

#[test]
fn for_a_generated_secret_with_another_length() {
    let site = Site::quorum();
    site.build();
    site.edit("generate=32", "generate=33");
    let compared = site.run(&["diff", "out", "topo.kdl"]).out;
    assert!(compared.contains("IN THIS ORDER"), "{compared}");
    assert_eq!(told(&site.run(&["build", "topo.kdl", "--new-secrets"]).out), told(&compared));
}

#[test]
fn a_build_refuses_a_change_that_apply_refuses() {
    let site = Site::quorum();
    let before = site.build();
    site.edit("4.3.6", "3.13.7");
    let refused = site.run(&["build", "topo.kdl", "-o", "out"]);
    assert!(refused.code == Some(2) && refused.err.contains("error[no-steps]"), "{refused:?}");
    assert_eq!(crate::common::site::tree(&site.path("out")).keys().len(), before.len());
    assert!(site.read("out/vm/docker-compose.yml").contains("rabbitmq:4.3.6"));
}

#[test]
fn a_build_writes_an_irreversible_change_only_with_consent() {
    let start = "topology \"shop\"\nhost \"vm\" address=\"10.0.0.2\"\nhost \"two\" address=\"10.0.0.3\"\nsecret \"c\" generate=32\n";
    let service = r#"service "db" image="shop/db:1.0" on="vm" { node "db1"; volume "data" at="/data"; }"#;
    let brokers = r#"rabbitmq "mq" version="4.2.9" cookie="c" on="vm" { node "mq1"; }"#;
    for (component, from, to) in
        [(brokers, "4.2.9", "4.3.6"), (service, "db:1.0", "db:2.0"), (service, "on=\"vm\"", "on=\"two\"")]
    {
        let site = Site::of(&format!("{start}{component}\n"));
        site.build();
        let before = crate::common::site::tree(&site.path("out"));
        site.edit(from, to);
        let refused = site.run(&["build"]);
        assert!(refused.code == Some(2) && refused.err.contains("pass --irreversible"), "{to}: {refused:?}");
        assert!(crate::common::site::tree(&site.path("out")) == before, "{to}");
        assert_eq!(site.run(&["build", "--irreversible"]).code, Some(0));
    }
}

#[test]
fn data_without_a_volume_move_only_with_consent() {
    for (recipe, has_data) in [
        (r#"image="rabbitmq:4.3.6""#, true),
        (r#"image="hashicorp/consul:2.0.3""#, true),
        (r#"dockerfile="FROM shop/db:1.0\nVOLUME /srv/db""#, true),
        (r#"dockerfile="FROM shop/db:1.0\nVOLUME\t/srv/db""#, true),
        (r#"dockerfile="FROM shop/db:1.0\nENV DATA=/srv/db\nVOLUME [\"/tmp\", \\\n \"$DATA\"]""#, true),
        (r#"dockerfile="FROM --platform=linux/amd64 rabbitmq:4.3.6 AS base\nFROM base""#, true),
        (r#"dockerfile="FROM shop/db:1.0\nVOLUME /tmp""#, false),
        (r#"dockerfile="FROM postgres:17.12\nRUN true""#, true),
        (r#"image="nginx:1.30.6""#, false),
    ] {
        let site = Site::of(&format!(
            "topology \"shop\"\nhost \"a\" address=\"10.0.0.2\"\nhost \"b\" address=\"10.0.0.3\"\n\
             service \"db\" {recipe} on=\"a\" {{ node \"db1\"; port \"main\" 7000; }}\n"
        ));
        site.build();
        site.edit("on=\"a\"", "on=\"b\"");
        let said = site.run(&["build"]);
        assert_eq!(
            (said.code == Some(0), said.err.contains("--abandon db")),
            (!has_data, has_data),
            "{recipe}: {said:?}"
        );
    }
}

#[test]
fn a_build_abandons_the_last_copy_of_data_only_with_consent() {
    let service = |name: &str| {
        format!("service \"{name}\" image=\"shop/db:1.0\" {{ node \"{name}1\"; volume \"data\" at=\"/data\"; }}\n")
    };
    let site =
        Site::of(&format!("topology \"shop\"\nhost \"vm\" address=\"10.0.0.2\"\n{}{}", service("db"), service("kept")));
    site.build();
    site.edit(&service("db"), "");
    let refused = site.run(&["build"]);
    assert!(refused.code == Some(2) && refused.err.contains("--abandon db"), "{refused:?}");
    assert!(site.read("out/vm/docker-compose.yml").contains("db1"));
    assert_eq!(site.run(&["build", "--abandon", "db"]).code, Some(0));
}
