//! How fast the readers of hand-written files are: `cargo bench --bench files`. Prints the mean in MB/s (10^6 bytes), and the time of
//! `hacc lint` for the sample cluster.
//!
//! An argument after `--` (a part of a name) selects documents.

use std::hint::black_box;
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use hacc::readers::{haproxy, keepalived, nginx, yaml};
use hacc::source::{Source, SourceMap};

/// Reads a text, and tells how many errors it has.
type Read = fn(&Source) -> usize;

fn main() {
    // `cargo test --all-targets` starts this as well: there is nothing to test.
    if !std::env::args().any(|arg| arg == "--bench") {
        return;
    }
    let wanted: Vec<String> = std::env::args().skip(1).filter(|arg| !arg.starts_with('-')).collect();
    println!("{:<28} {:>9} {:>8} {:>9} {:>9}", "document", "bytes", "errors", "ms", "MB/s");
    for (name, read, text) in documents() {
        if wanted.is_empty() || wanted.iter().any(|part| name.contains(part.as_str())) {
            measure(name, read, text);
        }
    }
    if wanted.is_empty() {
        sample();
    }
}

fn measure(name: &str, read: Read, text: String) {
    let bytes = text.len();
    let mut map = SourceMap::new();
    let Some(id) = map.add("bench", text) else { return };
    let source = map.get(id);
    let mut errors = 0;
    let time = mean(|| errors = black_box(read(black_box(source))));
    #[allow(clippy::cast_precision_loss)] // a speed to look at
    let speed = bytes as f64 / time.as_secs_f64() / 1e6;
    println!("{name:<28} {bytes:>9} {errors:>8} {:>9.3} {speed:>9.0}", time.as_secs_f64() * 1e3);
}

/// The mean of many runs, by the time on a processor: other programs of the machine do not count.
fn mean(mut run: impl FnMut()) -> Duration {
    run();
    let (mut runs, begin, start) = (0, Instant::now(), on_processor());
    while runs < 5 || begin.elapsed() < Duration::from_secs(1) {
        run();
        runs += 1;
    }
    on_processor().saturating_sub(start) / runs
}

/// How long this process was on a processor. Linux counts in steps of a few milliseconds.
fn on_processor() -> Duration {
    let text = std::fs::read_to_string("/proc/self/schedstat").unwrap_or_default();
    Duration::from_nanos(text.split(' ').next().and_then(|nanos| nanos.parse().ok()).unwrap_or_default())
}

/// The whole command, from its start to its end, for the files of a small cluster.
fn sample() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/folders/the-notes/files");
    let run = || {
        let start = Instant::now();
        let mut lint = Command::new(env!("CARGO_BIN_EXE_hacc"));
        let status = lint.args(["lint", folder]).stdout(Stdio::null()).stderr(Stdio::null()).status();
        assert!(status.is_ok_and(|status| status.code().is_some()), "hacc lint did not end by itself");
        start.elapsed()
    };
    let best = (0..300).map(|_| run()).min().unwrap_or_default();
    println!("hacc lint of the sample cluster: {:.1} ms", best.as_secs_f64() * 1e3);
}

fn documents() -> Vec<(&'static str, Read, String)> {
    const MB: usize = 1_000_000;
    let haproxy: Read = |source| haproxy::read(source).1.len();
    let keepalived: Read = |source| keepalived::read(source).1.len();
    let nginx: Read = |source| nginx::read(source).1.len();
    let yaml: Read = |source| yaml::read(source).1.len();
    vec![
        ("haproxy 2 MB", haproxy, repeated(HAPROXY, 2 * MB)),
        ("haproxy 20 MB", haproxy, repeated(HAPROXY, 20 * MB)),
        ("haproxy, one long line", haproxy, format!("listen a\n    bind{}", " :5672 # \"".repeat(MB / 10))),
        ("keepalived 2 MB", keepalived, repeated(KEEPALIVED, 2 * MB)),
        ("keepalived 20 MB", keepalived, repeated(KEEPALIVED, 20 * MB)),
        ("keepalived, open blocks", keepalived, "a {\n".repeat(MB / 4)),
        ("nginx 2 MB", nginx, repeated(NGINX, 2 * MB)),
        ("nginx 20 MB", nginx, repeated(NGINX, 20 * MB)),
        ("nginx, open blocks", nginx, "a {\n".repeat(MB / 4)),
        ("yaml 1 MB", yaml, format!("services:\n{}", numbered(YAML, MB))),
        ("yaml 8 MB", yaml, format!("services:\n{}", numbered(YAML, 8 * MB))),
        ("yaml, items of one byte", yaml, format!("a: [{}]", "b, ".repeat(MB / 3))),
    ]
}

fn repeated(text: &str, size: usize) -> String {
    text.repeat(size / text.len() + 1)
}

/// The same with a number for each `#` in a text, because keys of a mapping differ.
fn numbered(text: &str, size: usize) -> String {
    (0..=size / text.len()).map(|n| text.replace('#', &n.to_string())).collect()
}

const HAPROXY: &str = r#"
# Clients connect to the VIP.
listen amqp
    bind 192.168.10.100:5672
    mode tcp
    option tcplog
    balance leastconn
    timeout client 3h
    timeout server 3h
    server mq1 192.168.10.21:5672 check inter 2s rise 2 fall 3
    server mq2 192.168.10.22:5672 check inter 2s rise 2 fall 3
    server mq3 192.168.10.23:5672 check inter 2s rise 2 fall 3 backup

frontend web
    bind :443 ssl crt "/etc/haproxy/certs/shop.pem"
    acl is_api path_beg /api
    http-request set-header X-Forwarded-Proto https if { ssl_fc }
    use_backend api if is_api
    default_backend shop
"#;

const KEEPALIVED: &str = r#"
vrrp_script haproxy {
    script "/usr/bin/killall -0 haproxy" # every 2 s
    interval 2
    weight -20
}

vrrp_instance entry {
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority 110
    advert_int 1
    authentication {
        auth_type PASS
        auth_pass 8characters
    }
    virtual_ipaddress {
        192.168.10.100/24 dev eth0 label eth0:1
    }
    track_script {
        haproxy
    }
}
"#;

const NGINX: &str = r#"
upstream shop {
    least_conn;
    server 192.168.10.31:8080 max_fails=2 fail_timeout=10s;
    server 192.168.10.32:8080 max_fails=2 fail_timeout=10s; # the newer machine
}

server {
    listen 80;
    server_name shop.example.com;
    location /api/ {
        proxy_pass http://shop;
        proxy_set_header Host $host;
        proxy_set_header X-Forwarded-For "$proxy_add_x_forwarded_for";
        proxy_connect_timeout 3s;
    }
}
"#;

const YAML: &str = r#"  mq#:
    image: rabbitmq:4.1.2-management
    hostname: mq#
    restart: unless-stopped
    environment:
      RABBITMQ_ERLANG_COOKIE: "oC3vNd8LqYx2RtKeWz7uHb5J"
      RABBITMQ_DEFAULT_USER: shop
    ports:
      - "127.0.0.1:15672:15672"
    volumes:
      - ./mq/rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
      - data:/var/lib/rabbitmq # a disk of its own
    ulimits: { nofile: { soft: 65536, hard: 65536 } }
"#;
