//! Hosts and ports in a Compose project: the same verdict for each program and each spelling.

use hacc::check::lint_files;
use hacc::source::SourceMap;
use hacc::world::Memory;

const RULES: [&str; 11] = [
    "proxy-protocol-mismatch",
    "bound-address-missing",
    "host-name-unknown",
    "published-port-closed",
    "server-address-unusable",
    "server-port-closed",
    "server-repeated",
    "servers-differ",
    "tls-mismatch",
    "unreachable-target",
    "vip-bound-on-backup",
];

/// The service `lb` is last, so that a test can add its keys.
const PROJECT: &str = "\
networks:
  default: {ipam: {config: [{subnet: 10.9.0.0/24}]}}
  back:
  outside: {external: true}
services:
  web1:
    image: httpd:2.4.62
    container_name: first
    networks: {default: {ipv4_address: 10.9.0.21, aliases: [pages]}}
  web2:
    image: httpd:2.4.62
    ports: ['8082:80']
    networks: {default: {ipv4_address: 10.9.0.22}}
  hidden: {image: 'shop/hidden:1.0.0', networks: [back]}
  orders: {image: 'shop/orders:1.0.0', expose: ['7000']}
  queue: {image: 'rabbitmq:4.1.2', hostname: queue, ports: ['5673:5672']}
  lb:
";

/// The findings of these rules in the project, as `level rule`.
fn found(keys: &str, (path, text): (&str, &str)) -> String {
    let keys: Vec<String> = keys.lines().map(|line| format!("    {line}\n")).collect();
    let world = Memory::new().file("compose.yaml", (PROJECT.to_owned() + &keys.concat()).as_str()).file(path, text);
    lint(&world)
}

fn lint(world: &Memory) -> String {
    let result = lint_files(world, &[".".into()], &mut SourceMap::new());
    let own = result.findings.likely().filter(|finding| RULES.contains(&finding.diagnostic.code));
    own.map(|finding| format!("{} {}", finding.level.word(), finding.diagnostic.code)).collect::<Vec<_>>().join(", ")
}

/// The findings for HAProxy and for nginx, each with `web1`, `web2` and one more server.
fn proxies(keys: &str, bind: &str, server: &str) -> [String; 2] {
    let haproxy = format!("listen web\n bind {bind}\n server a web1:80\n server b web2:80\n server c {server}\n");
    let nginx = format!(
        "events {{}}\nstream {{\n upstream pool {{ server web1:80; server web2:80; server {server}; }}\n server {{ listen {bind}; proxy_pass pool; }}\n}}\n"
    );
    [
        found(
            &format!("image: haproxy:3.2.6\nvolumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg]\n{keys}"),
            ("haproxy.cfg", &haproxy),
        ),
        found(
            &format!("image: nginx:1.28.0\nvolumes: [./nginx.conf:/etc/nginx/nginx.conf]\n{keys}"),
            ("nginx.conf", &nginx),
        ),
    ]
}

#[test]
fn servers_are_resolved_by_every_name_and_address() {
    for host in ["web1", "Web1", "first", "pages", "10.9.0.21"] {
        assert_eq!(proxies("", "*:8080", &format!("{host}:80")), ["warning server-repeated"; 2], "{host}");
        assert_eq!(proxies("", "*:8080", &format!("{host}:81")), ["error server-port-closed"; 2], "{host}");
    }
    for (server, expected) in [
        ("orders:7000", ""),
        ("orders:9500", ""),
        ("orders:7100", "warning server-port-closed"),
        ("web2:8082", "error server-port-closed"),
        ("reports:80", "error host-name-unknown"),
        ("hidden:80", "error host-name-unknown"),
        ("reports.example.org:80", ""),
        ("shop-orders-1:7000", ""),
        ("host.docker.internal:80", "advice host-name-unknown"),
        ("10.9.0.1:80", ""),
        ("10.9.0.3:7000", ""),
        ("10.9.0.99:80", "error server-address-unusable"),
        ("10.8.0.21:80", "warning server-address-unusable"),
        ("localhost:7000", "error server-address-unusable"),
        ("127.0.0.1:7000", "error server-address-unusable"),
        ("lb:8080", "error server-address-unusable"),
    ] {
        assert_eq!(proxies("", "*:8080", server), [expected; 2], "{server}");
    }
}

#[test]
fn only_what_can_supply_the_name_opens_the_scope() {
    for (keys, expected) in [
        ("networks: [default, outside]", ""),
        ("dns: 10.0.0.53", ""),
        ("extra_hosts: ['reports:10.0.0.5']", ""),
        ("extra_hosts: ['other:10.0.0.5']", "error host-name-unknown"),
        ("links: ['orders:reports']", ""),
        ("links: [orders]", "error host-name-unknown"),
    ] {
        assert_eq!(proxies(keys, "*:8080", "reports:80"), [expected; 2], "{keys}");
    }
}

#[test]
fn own_ports_and_addresses_are_compared_with_the_container() {
    for (keys, bind, expected) in [
        ("ports: ['80:8080']", "*:8080", ""),
        ("ports: ['8080:80']", "*:8080", "warning published-port-closed"),
        ("healthcheck: {test: 'curl -f http://localhost:8080/ || exit 1'}", "*:8080", ""),
        ("healthcheck: {test: [CMD, curl, 'http://localhost/']}", "*:8080", "warning server-port-closed"),
        ("networks: {default: {ipv4_address: 10.9.0.10}}", "10.9.0.10:8080", ""),
        ("networks: {default: {ipv4_address: 10.9.0.10}}", "10.9.0.11:8080", "error bound-address-missing"),
        ("", "192.168.1.10:8080", "error bound-address-missing"),
    ] {
        assert_eq!(proxies(keys, bind, "orders:7000"), [expected; 2], "{keys} {bind}");
    }
}

#[test]
fn a_container_like_the_servers_is_expected_among_them() {
    let keys = "image: haproxy:3.2.6\nvolumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg]";
    assert_eq!(found(keys, ("haproxy.cfg", "listen web\n bind :8080\n server a web1:80\n")), "warning servers-differ");
}

#[test]
fn variables_of_applications_are_resolved() {
    for (variables, expected) in [
        ("BROKER: 'amqp://app:p@ss@queue/shop'", ""),
        ("BROKER: 'amqp://app:secret@rabbit/shop'", "warning host-name-unknown"),
        ("BROKER: 'amqp://queue:5673'", "warning server-port-closed"),
        ("MQ_HOST: queue, MQ_PORT: 5673", "warning server-port-closed"),
        ("BROKER: 'amqp://localhost:5672'", "warning server-address-unusable"),
        ("RABBITMQ_HOST: localhost", "warning server-address-unusable"),
        ("ORDERS_URL: 'http://order:7000'", "warning host-name-unknown"),
        ("TRACING_HOST: jaeger", ""),
        ("SITE_URL: 'http://localhost:8082'", ""),
    ] {
        assert_eq!(
            found(&format!("image: shop/app:1.0.0\nenvironment: {{{variables}}}"), ("README.md", "")),
            expected,
            "{variables}"
        );
    }
}

#[test]
fn an_nginx_that_serves_files_has_to_fit_its_proxy() {
    let compose = "services:\n  lb: {image: 'haproxy:3.2.6', volumes: ['./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg']}\n  \
                   web: {image: 'nginx:1.28.0', volumes: ['./site.conf:/etc/nginx/conf.d/default.conf']}\n";
    for (sends, expects, expected) in [
        ("send-proxy", "proxy_protocol", ""),
        ("send-proxy", "", "error proxy-protocol-mismatch"),
        ("", "proxy_protocol", "error proxy-protocol-mismatch"),
        ("ssl verify none", "", "error tls-mismatch"),
    ] {
        let world = Memory::new()
            .file("compose.yaml", compose)
            .file("haproxy.cfg", format!("listen web\n mode http\n bind :80\n server a web:8080 {sends}\n").as_str())
            .file("site.conf", format!("server {{\n listen 8080 {expects};\n root /srv;\n}}\n").as_str());
        assert_eq!(lint(&world), expected, "{sends} {expects}");
    }
}

#[test]
fn the_second_machine_is_compared_with_the_first() {
    let files = [
        ("hosts", "127.0.0.1 localhost\n10.0.0.21 web1\n10.0.0.22 web2\n"),
        ("sysctl.conf", "net.ipv4.ip_nonlocal_bind = 1\n"),
        ("haproxy.cfg", "listen web\n bind 10.0.0.100:80\n server a web1:8080\n server b web2:8080\n"),
        (
            "keepalived.conf",
            "vrrp_instance v {\n interface eth0\n virtual_router_id 51\n virtual_ipaddress {\n 10.0.0.100\n }\n}\n",
        ),
    ];
    for (from, to, expected) in [
        ("", "", ""),
        ("10.0.0.22 web2\n", "", "warning host-name-unknown"),
        ("bind = 1", "bind = 0", "warning vip-bound-on-backup"),
        ("100:80", "101:80", "error bound-address-missing"),
        (":8080", ":8081", "warning servers-differ"),
    ] {
        let world = files.iter().fold(Memory::new(), |world, (name, text)| {
            world
                .file(format!("lb1/etc/{name}").as_str(), *text)
                .file(format!("lb2/etc/{name}").as_str(), text.replace(from, to).as_str())
        });
        assert_eq!(lint(&world), expected, "{from}");
    }
}

#[test]
fn a_machine_that_only_a_condition_names_has_no_container() {
    let text = "vrrp_script up {\n script \"/usr/bin/curl -f http://status:8080/\"\n}\nvrrp_instance v {\n interface eth0\n \
                virtual_router_id 51\n @one priority 110\n @two priority 100\n virtual_ipaddress {\n 10.0.0.100\n }\n track_script {\n up\n }\n}\n";
    assert_eq!(lint(&Memory::new().file("keepalived.conf", text)), "");
}
