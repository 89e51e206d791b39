//! Ports with TLS by their names, and what balancers ask of every port for clients.

use super::readers;
use crate::common::site::Site;

/// Three brokers behind a balancer; `brokers` and `listens` are lines of theirs.
fn shop(brokers: &str, listens: &str) -> Site {
    Site::of(&format!(
        "topology \"shop\"
host \"vm\" address=\"192.168.10.10\"
network \"mq\" on=\"vm\" subnet=\"172.30.7.0/24\"
secret \"cookie\" generate=32
secret \"app\" generate=24
rabbitmq \"mq\" version=\"4.2.9\" on=\"vm\" cookie=\"cookie\" {{
    attach \"mq\"
    node \"mq1\"
    node \"mq2\"
    node \"mq3\"
    vhost \"/\" {{ user \"app\" password=\"app\" configure=\".*\" write=\".*\" read=\".*\"; }}
{brokers}
}}
haproxy \"lb\" version=\"3.0.11\" on=\"vm\" {{
    attach \"mq\"
    node \"lb1\"
{listens}
}}
"
    ))
}

const SET: &str = r#"
    set "listeners.ssl.default" 5671
    set "ssl_options.cacertfile" "/etc/hacc/ca.pem"
    set "ssl_options.certfile" "/etc/hacc/server.pem"
    set "ssl_options.keyfile" "/etc/hacc/server.key"
    set "management.ssl.port" 15671
    plugin "rabbitmq_mqtt"
    plugin "rabbitmq_stomp"
    plugin "rabbitmq_stream"
    plugin "rabbitmq_web_mqtt"
    set "mqtt.listeners.ssl.default" 8883
    set "stomp.listeners.ssl.1" 61614
    set "stream.listeners.ssl.1" 5551
"#;

/// The lines of a section of haproxy.cfg.
fn section<'t>(cfg: &'t str, name: &str) -> &'t str {
    let start = cfg.find(&format!("\nlisten {name}\n")).unwrap_or_else(|| panic!("no {name} in {cfg}")) + 1;
    let rest = &cfg[start..];
    rest.split("\n\n").next().unwrap()
}

#[test]
fn every_port_for_clients_is_asked_for_membership() {
    let ports = [
        ("amqp", 5672),
        ("amqps", 5671),
        ("mqtt", 1883),
        ("mqtts", 8883),
        ("stomp", 61613),
        ("stomps", 61614),
        ("stream", 5552),
        ("stream-tls", 5551),
        ("web-mqtt", 15675),
    ];
    let own = [("management", 15672), ("management-tls", 15671), ("prometheus", 15692)];
    let listens =
        ports.iter().chain(&own).map(|(name, port)| format!("listen \"{name}\" port={port} to=\"mq/{name}\"\n"));
    let tree = shop(SET, &listens.collect::<String>()).build();
    let cfg = &tree["vm/lb1/haproxy.cfg"].text;
    for (name, port) in ports {
        let section = section(cfg, name);
        assert!(section.contains("http-check expect status 200"), "{section}");
        assert!(section.contains(&format!("http-check connect port {port}\n")), "{section}");
        assert!(section.contains(&format!(":{port} port 15693")), "{section}");
    }
    for (name, port) in own {
        let section = section(cfg, name);
        assert!(!section.contains("15693") && section.contains(&format!(":{port}\n")), "{section}");
    }
}

#[test]
fn the_keys_of_rabbitmq_conf_still_name_their_ports() {
    let site = shop(SET, "listen \"tls\" port=5671 to=\"mq/listeners.ssl.default\"");
    site.edit("node \"mq1\"", "node \"mq1\" { publish \"listeners.ssl.default\"; }");
    // What an earlier build kept for that name.
    site.write("topo.lock", "hacc-lock 1\nport \"mq1/listeners.ssl.default\" 20007\n");
    let tree = site.build();
    assert!(section(&tree["vm/lb1/haproxy.cfg"].text, "tls").contains(":5671 port 15693"));
    assert!(tree["vm/docker-compose.yml"].text.contains("127.0.0.1:20007:5671"));
}

#[test]
fn who_asks_for_tls_is_not_sent_to_plain_text() {
    for name in ["amqps", "amqsp", "amqp-ssl", "AMQPS"] {
        for (brokers, listens) in [
            ("", format!("listen \"tls\" port=5671 to=\"mq/{name}\"")),
            (
                "",
                format!(
                    "listen \"amqp\" port=5672 to=\"mq/amqp\"\n}}\nnginx \"edge\" version=\"1.30.4\" on=\"vm\" {{\n    attach \"mq\"\n    node \"edge1\"\n    stream \"in\" port=5671 to=\"lb/{name}\""
                ),
            ),
        ] {
            let said = shop(brokers, &listens).run(&["build", "topo.kdl"]);
            assert_eq!(said.code, Some(2), "{}", said.err);
            assert!(said.err.contains("unknown-port") && !said.err.contains("did you mean"), "{}", said.err);
        }
    }
    let site = shop("", "");
    site.edit("node \"mq1\"", "node \"mq1\" { publish \"amqps\"; }");
    let said = site.run(&["build", "topo.kdl"]);
    assert!(said.code == Some(2) && !said.err.contains("did you mean"), "{}", said.err);
}

const CERTIFICATE: &str = include_str!("../data/tls/ec.pem");
const KEY: &str = include_str!("../data/tls/ec.key");
const AUTHORITY: &str = include_str!("../data/tls/ca.pem");
const RSA: [&str; 2] = [include_str!("../data/tls/rsa.pem"), include_str!("../data/tls/rsa.key")];

/// The same with files of TLS beside it.
fn with_files(brokers: &str, listens: &str) -> Site {
    let site = shop(brokers, listens);
    for (name, text) in
        [("mq.pem", CERTIFICATE), ("mq.key", KEY), ("ca.pem", AUTHORITY), ("rsa.pem", RSA[0]), ("rsa.key", RSA[1])]
    {
        site.write(name, text);
    }
    site
}

const TLS: &str = r#"
    plugin "rabbitmq_stream"
    tls verify="required" inter-node=#true {
        certificate file="mq.pem"
        key file="mq.key"
        authority file="ca.pem"
    }
"#;

#[test]
fn each_broker_gets_its_files_and_a_port_for_each_protocol() {
    let site =
        with_files(TLS, "listen \"amqps\" port=5671 to=\"mq/amqps\"\nlisten \"stream\" port=5551 to=\"mq/stream-tls\"");
    site.edit("node \"mq2\"", "node \"mq2\" { tls { certificate file=\"rsa.pem\"; key file=\"rsa.key\"; }; }");
    let tree = site.build();
    for (broker, certificate, key) in [("mq1", CERTIFICATE, KEY), ("mq2", RSA[0], RSA[1])] {
        for (file, text) in [("tls.pem", certificate), ("tls.key", key), ("tls-authority.pem", AUTHORITY)] {
            let file = &tree[&format!("vm/{broker}/{file}")];
            assert_eq!((file.text.as_str(), file.mode), (text, 0o600));
        }
        let conf: Vec<(String, String)> = readers::rabbitmq_conf(&tree[&format!("vm/{broker}/rabbitmq.conf")].text);
        for (key, value) in [
            ("listeners.ssl.default", "5671"),
            ("stream.listeners.ssl.default", "5551"),
            ("management.ssl.port", "15671"),
            ("management.tcp.port", "15672"),
            ("ssl_options.certfile", "/etc/rabbitmq/own-tls.pem"),
            ("ssl_options.verify", "verify_peer"),
            ("ssl_options.fail_if_no_peer_cert", "true"),
            ("ssl_options.versions.2", "tlsv1.2"),
        ] {
            assert!(conf.iter().any(|line| (line.0.as_str(), line.1.as_str()) == (key, value)), "{key}: {conf:?}");
        }
        assert!(tree[&format!("vm/{broker}/start")].text.contains("-proto_dist inet_tls"));
    }
    // Nobody has to put them there.
    assert!(!tree["vm/README.txt"].text.contains("FILES OF YOURS"));
    let keys = tree.iter().filter(|(_, file)| file.text.contains("PRIVATE KEY"));
    assert!(keys.clone().count() == 3 && keys.clone().all(|(_, file)| file.mode == 0o600));
    assert!(!tree["manifest.json"].text.contains("BEGIN"));
}

#[test]
fn on_the_hosts_own_network_each_port_takes_the_addresses_of_its_readers() {
    let site = Site::three_hosts();
    let head = include_str!("../../examples/three-hosts/topo.kdl").lines().find(|line| line.starts_with("rabbitmq"));
    let head = head.unwrap();
    let plugins = ["mqtt", "stomp"].map(|name| format!("    plugin \"rabbitmq_{name}\"\n")).concat();
    let tls = "    tls { certificate file=\"mq.pem\"; key file=\"mq.key\"; }";
    site.edit(head, &format!("{head}\n{plugins}{tls}"));
    site.write("mq.pem", CERTIFICATE);
    site.write("mq.key", KEY);
    let tree = site.build();
    let conf = readers::rabbitmq_conf(&tree["m2/mq2/rabbitmq.conf"].text);
    let value = |key: &str| conf.iter().find(|line| line.0 == key).map(|line| line.1.as_str());
    for (start, port) in [("", 5671), ("mqtt.", 8883), ("stomp.", 61614)] {
        assert_eq!(value(&format!("{start}listeners.ssl.1")), Some(format!("127.0.0.1:{port}").as_str()));
        assert_eq!(value(&format!("{start}listeners.ssl.2")), Some(format!("192.168.169.12:{port}").as_str()));
        assert_eq!(value(&format!("{start}listeners.ssl.default")), None);
    }
    assert_eq!((value("management.ssl.port"), value("management.ssl.ip")), (Some("15671"), Some("127.0.0.1")));
    let table = &tree["m2/firewall.txt"].text;
    assert!(table.contains("tcp 5671 ") && !table.contains("15671"), "{table}");
    // Somebody in the topology connects to it.
    site.edit(
        "    listen \"amqp\"",
        "    listen \"management\" port=15600 to=\"mq/management-tls\"\n    listen \"amqp\"",
    );
    let text = &site.build()["m2/mq2/rabbitmq.conf"].text;
    assert!(text.contains("\nmanagement.ssl.ip = 192.168.169.12\n"), "{text}");
    // The same where a line says so; without an address it is open to all, which is a finding.
    let site = Site::three_hosts();
    site.edit(head, &format!("{head}\n    set \"management.ssl.port\" 15671"));
    let said = site.run(&["lint", "topo.kdl"]);
    assert!(format!("{}{}", said.out, said.err).contains("admin-port-public"), "{}{}", said.out, said.err);
    site.edit(head, &format!("{head}\n    set \"management.ssl.ip\" \"127.0.0.1\""));
    let said = site.run(&["lint", "topo.kdl"]);
    assert!(!format!("{}{}", said.out, said.err).contains("admin-port-public"), "{}{}", said.out, said.err);
    assert!(!site.build()["m2/firewall.txt"].text.contains("15671"));
}

#[test]
fn what_is_set_counts_more_than_what_tls_stands_for() {
    let set = format!(
        "{TLS}\nset \"listeners.ssl.1\" 5700\nset \"ssl_options.versions.1\" \"tlsv1.3\"\nset \"ssl_options.depth\" 2"
    );
    let tree = with_files(&set, "listen \"amqps\" port=5671 to=\"mq/amqps\"").build();
    let conf = &tree["vm/mq1/rabbitmq.conf"].text;
    assert!(conf.contains("listeners.ssl.1 = 5700") && !conf.contains("\nlisteners.ssl.default"), "{conf}");
    assert!(!conf.contains("\nssl_options.versions.2"), "{conf}");
    assert!(tree["vm/lb1/haproxy.cfg"].text.contains(":5700 port 15693"));
}

#[test]
fn a_balancer_decrypts_and_encrypts_again() {
    let listen = "listen \"amqps\" port=5671 to=\"mq/amqps\" {
        tls minimum=\"1.3\" verify=\"optional\" { certificate file=\"both.pem\"; authority file=\"ca.pem\"; }
        send-tls server-name=\"*\" { authority file=\"ca.pem\"; certificate file=\"mq.pem\"; key file=\"mq.key\"; }
    }";
    let site = with_files(TLS, listen);
    site.write("both.pem", &format!("{}{}", RSA[1], RSA[0]));
    let tree = site.build();
    let section = section(&tree["vm/lb1/haproxy.cfg"].text, "amqps").to_owned();
    for line in [
        "bind :5671 ssl crt /etc/hacc/tls-amqps.pem ssl-min-ver TLSv1.3 ca-file /etc/hacc/authority-amqps.pem verify optional\n",
        "http-check connect port 5671\n",
        " ssl ssl-min-ver TLSv1.2 verify required ca-file /etc/hacc/send-authority-amqps.pem crt /etc/hacc/send-tls-amqps.pem",
    ] {
        assert!(section.contains(line), "{line}: {section}");
    }
    assert_eq!(tree["vm/lb1/tls-amqps.pem"].text, format!("{}{}", RSA[0], RSA[1]));
    assert_eq!(tree["vm/lb1/send-tls-amqps.pem"].text, format!("{CERTIFICATE}{KEY}"));
    assert_eq!(tree["vm/lb1/tls-amqps.pem"].mode, 0o600);
}

#[test]
fn files_that_cannot_be_used_are_errors_with_a_place_and_without_their_text() {
    let locked = KEY.replace("PRIVATE KEY", "ENCRYPTED PRIVATE KEY");
    let secret = KEY.lines().nth(1).unwrap();
    for (file, text, why) in [
        ("ca.pem", AUTHORITY, None),
        ("mq.key", include_str!("../data/tls/other-ec.key"), Some("does not belong to the certificate")),
        ("mq.pem", RSA[0], Some("does not belong to the certificate")),
        ("mq.key", locked.as_str(), Some("passphrase")),
        ("mq.pem", KEY, Some("no certificate")),
        ("mq.key", CERTIFICATE, Some("no private key")),
    ] {
        let site = with_files(TLS, "listen \"amqps\" port=5671 to=\"mq/amqps\"");
        site.write(file, text);
        let said = site.run(&["build", "topo.kdl", "-o", "out"]);
        assert_eq!(said.code, Some(if why.is_some() { 2 } else { 0 }), "{}", said.err);
        assert!(why.is_none_or(|why| said.err.contains(why) && said.err.contains("topo.kdl:")), "{}", said.err);
        assert!(!said.err.contains(secret) && !said.out.contains(secret));
    }
    let site = shop(TLS, "listen \"amqps\" port=5671 to=\"mq/amqps\"");
    let said = site.run(&["build", "topo.kdl"]);
    assert!(said.code == Some(2) && said.err.matches("does not exist").count() == 3, "{}", said.err);
    assert_eq!(site.run(&["lint", "topo.kdl"]).code, Some(1));
    // What asks for no value needs no file.
    assert_eq!(site.run(&["build", "topo.kdl", "--dry-run"]).code, Some(0));
    for (from, to, why) in [
        ("        certificate file=\"mq.pem\"\n", "", "has no certificate"),
        ("        authority file=\"ca.pem\"\n", "", "no authority"),
    ] {
        let site = with_files(TLS, "listen \"amqps\" port=5671 to=\"mq/amqps\"");
        site.edit(from, to);
        let said = site.run(&["build", "topo.kdl"]);
        assert!(said.code == Some(2) && said.err.contains(why), "{}", said.err);
    }
}

#[test]
fn a_renewed_certificate_is_an_input_and_needs_no_restart() {
    let site = with_files(
        TLS,
        "listen \"amqps\" port=5671 to=\"mq/amqp\" { tls { certificate file=\"mq.pem\"; key file=\"mq.key\"; }; }",
    );
    site.build();
    assert_eq!(site.run(&["build", "topo.kdl", "-o", "out", "--check"]).code, Some(0));
    site.write("mq.pem", RSA[0]);
    site.write("mq.key", RSA[1]);
    assert_eq!(site.run(&["build", "topo.kdl", "-o", "out", "--check"]).code, Some(1));
    let said = site.run(&["diff", "out", "topo.kdl", "--files"]);
    for command in [
        "docker exec shop-mq1 /etc/hacc/start files",
        "docker exec shop-mq3 /etc/hacc/start files",
        "docker exec shop-mq1 rabbitmqctl eval 'ssl:clear_pem_cache().'",
        "docker exec shop-lb1 sh -c 'kill -HUP 1'",
    ] {
        assert!(said.out.contains(command), "{command}: {}{}", said.out, said.err);
    }
    assert!(!said.out.contains("restart") && !said.out.contains("recreate"), "{}", said.out);
    assert!(!said.out.contains("BEGIN") && !said.out.contains(RSA[1].lines().nth(1).unwrap()), "{}", said.out);
    // TLS between brokers that was not there: they cannot talk with those that have none.
    site.edit("inter-node=#true", "");
    let said = site.run(&["diff", "out", "topo.kdl", "--files"]);
    assert!(said.out.contains("down together"), "{}", said.out);
}

#[test]
fn what_a_balancer_sends_is_what_its_brokers_expect() {
    let set = "set \"management.ssl.port\" 15671\nset \"management.tcp.port\" 15672";
    let requests = "listen \"m\" port=15600 mode=\"http\" to=\"mq/management-tls\"";
    let nginx = "listen \"m\" port=15600 to=\"mq/management-tls\"
}
nginx \"edge\" version=\"1.30.4\" on=\"vm\" {
    attach \"mq\"
    node \"edge1\"
    http \"web\" port=8000 to=\"lb/m\"";
    let again = "listen \"a\" port=5600 to=\"mq/amqps\" { send-tls server-name=\"*\" { authority file=\"ca.pem\"; }; }";
    let with = again.replace("; }; }", "; certificate file=\"mq.pem\"; key file=\"mq.key\"; }; }");
    let encrypted = requests.to_owned() + " { send-tls server-name=\"*\" { authority file=\"ca.pem\"; }; }";
    let optional = TLS.replace("\"required\"", "\"optional\"");
    for (brokers, listen, level) in [
        (TLS, again, "error"),
        (TLS, &with, ""),
        (&optional, again, ""),
        (TLS, requests, "error"),
        // Brokers never ask for a certificate there.
        (TLS, &encrypted, ""),
        (TLS, nginx, "error"),
        (TLS, &nginx.replace("http \"web\"", "stream \"web\""), ""),
        // It could be written before `tls`, and was built.
        (set, requests, "warning"),
        (set, nginx, "warning"),
        ("", "listen \"amqps\" port=5600 to=\"mq/amqp\"", "warning"),
        ("", "listen \"amqp-ssl\" port=5600 to=\"mq/amqp\"", "warning"),
        ("", "listen \"in\" port=5671 to=\"mq/amqp\"", "warning"),
        ("plugin \"rabbitmq_mqtt\"", "listen \"in\" port=8883 to=\"mq/mqtt\"", "warning"),
        ("plugin \"rabbitmq_stomp\"", "listen \"in\" port=61614 to=\"mq/stomp\"", "warning"),
        ("", "listen \"in\" port=8883 to=\"mq/amqp\"", ""),
        (TLS, "listen \"amqps\" port=5671 to=\"mq/amqps\"", ""),
        (
            TLS,
            "listen \"amqps\" port=5671 to=\"mq/amqp\" { tls { certificate file=\"mq.pem\"; key file=\"mq.key\"; }; }",
            "",
        ),
    ] {
        let site = with_files(brokers, listen);
        let said = site.run(&["lint", "topo.kdl"]);
        let text = said.out + &said.err;
        let found = ["error", "warning"].into_iter().find(|level| text.contains(&format!("{level}[tls-mismatch]")));
        assert_eq!(found.unwrap_or_default(), level, "{brokers} {listen}: {text}");
        let said = site.run(&["build", "topo.kdl", "-o", "out"]);
        assert_eq!(said.code != Some(0), level == "error", "{listen}: {}", said.err);
    }
}
