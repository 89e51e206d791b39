//! Folders of configuration files that people wrote.

use std::fmt::Write as _;

/// Pairs of machines, each pair with a VIP and two brokers: HAProxy, keepalived, a broker and an nginx in Compose.
pub fn machines(count: usize) -> Vec<(String, String)> {
    let mut files = Vec::new();
    for n in 0..count {
        let (pair, first) = (n / 2, n / 2 * 2);
        let mut add = |name: &str, text: String| files.push((format!("m{n}/{name}"), text));
        let mut hosts = String::new();
        for member in [first, first + 1] {
            let _ = writeln!(hosts, "      - \"mq{member}:10.1.{}.{}\"", member / 250, member % 250 + 1);
        }
        add(
            "compose.yaml",
            format!(
                "services:\n  \
                   lb:\n    image: haproxy:3.0.11\n    network_mode: host\n    restart: unless-stopped\n    \
                     volumes: [\"./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro\"]\n  \
                   vip:\n    image: osixia/keepalived:2.0.20\n    network_mode: host\n    restart: unless-stopped\n    \
                     volumes: [\"./keepalived.conf:/usr/local/etc/keepalived/keepalived.conf:ro\"]\n  \
                   mq:\n    image: rabbitmq:3.13.7-management\n    network_mode: host\n    hostname: mq{n}\n    restart: unless-stopped\n    \
                     extra_hosts:\n{hosts}    \
                     environment:\n      RABBITMQ_ERLANG_COOKIE: Kd83jfLw92kdPq{pair}\n  \
                   edge:\n    image: nginx:1.26.3\n    restart: unless-stopped\n    ports: [\"8{:03}:80\"]\n    \
                     volumes: [\"./nginx.conf:/etc/nginx/nginx.conf:ro\"]\n  \
                   php:\n    image: php:8.3-fpm\n    restart: unless-stopped\n",
                n % 1000
            ),
        );
        add(
            "haproxy.cfg",
            format!(
                "defaults\n    mode tcp\n    timeout connect 3s\n    timeout client 3h\n    timeout server 3h\nlisten amqp\n    bind *:5600\n    \
                 server mq{first} mq{first}:5672 check\n    server mq{0} mq{0}:5672 check\n",
                first + 1
            ),
        );
        add(
            "keepalived.conf",
            format!(
                "vrrp_script up {{\n    script \"/usr/bin/killall -0 haproxy\"\n    interval 2\n    weight -20\n}}\nvrrp_instance v{pair} {{\n    \
                 interface eth0\n    virtual_router_id {}\n    priority {}\n    virtual_ipaddress {{\n        10.2.{}.{}/16\n    }}\n    \
                 track_script {{\n        up\n    }}\n}}\n",
                pair % 255 + 1,
                100 + n % 2 * 10,
                pair / 250,
                pair % 250 + 1
            ),
        );
        add(
            "nginx.conf",
            "events {}\nhttp {\n    server {\n        listen 80;\n        location / { fastcgi_pass php:9000; }\n    }\n}\n".to_owned(),
        );
    }
    files
}

/// Sites of one nginx and one HAProxy: each has a name, a page for errors, and a redirect to HTTPS.
pub fn sites(count: usize) -> Vec<(String, String)> {
    let mut nginx = "events {}\nhttp {\n".to_owned();
    let (mut haproxy, mut uses, mut backends) =
        ("defaults\n    mode http\nfrontend web\n    bind :80\n".to_owned(), String::new(), String::new());
    for n in 0..count {
        let name = format!("s{n}.example");
        let _ = writeln!(
            nginx,
            "server {{ listen 80; server_name {name}; error_page 502 /e{n}.html; return 301 https://{name}$request_uri; }}\n\
             server {{ listen 443 ssl; server_name {name}; location / {{ proxy_pass http://10.3.0.1:8080; }} }}"
        );
        let _ = writeln!(haproxy, "    acl h{n} hdr(host) -i {name}");
        let _ = writeln!(uses, "    use_backend b{n} if h{n}");
        let _ = writeln!(backends, "backend b{n}\n    server s 10.4.{}.{}:80", n / 250, n % 250 + 1);
    }
    vec![("edge/nginx.conf".to_owned(), nginx + "}\n"), ("lb/haproxy.cfg".to_owned(), haproxy + &uses + &backends)]
}

/// Files `rabbitmq-env.conf`, each of which repeats the start of something that never ends.
pub fn broken_variables(count: usize) -> Vec<(String, String)> {
    repeated(
        "rabbitmq-env.conf",
        "NODENAME=rabbit@mq\n",
        &["A=\"\n", "A=$(\n", "'", "`", "A=`", "A=\"$(", "a\\\n", "A = \"\n"],
        count,
    )
}

/// Files `advanced.config`, each of which repeats the start of something that never ends.
pub fn broken_terms(count: usize) -> Vec<(String, String)> {
    repeated(
        "advanced.config",
        "[{rabbit, [\n",
        &["[{a,\"", "\"\\\"\n", "'\\'\n", "a:b(,", "(,", "<<", "\"x\n", "]}", "a.b ", "#{", "$", "[a] "],
        count,
    )
}

fn repeated(name: &str, start: &str, pieces: &[&str], count: usize) -> Vec<(String, String)> {
    pieces
        .iter()
        .enumerate()
        .map(|(n, piece)| (format!("mq{n}/{name}"), [start, &piece.repeat(count)].concat()))
        .collect()
}
