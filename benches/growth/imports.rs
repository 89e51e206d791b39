//! Folders for `hacc import`.

use std::fmt::Write as _;

use crate::folders::{machines, sites};
use crate::shapes::Shape;

pub const IMPORTED: &[Shape] = &[
    Shape { name: "import: services", n: 50, files: services },
    Shape { name: "import: machines", n: 4, files: machines },
    Shape { name: "import: sites", n: 25, files: sites },
];

/// Services behind one HAProxy, each with a password, a native key, a port and an access rule.
fn services(count: usize) -> Vec<(String, String)> {
    let mut compose = "services:\n  lb:\n    image: haproxy:3.2.26\n    volumes: [./haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg]\n".to_owned();
    let mut haproxy = "defaults\n mode http\n".to_owned();
    for n in 0..count {
        let _ = writeln!(
            compose,
            "  s{n}: {{ image: \"shop/s{n}:1.0.0\", user: shop, environment: [PASSWORD=Kd83jfLw{n}] }}"
        );
        let _ = writeln!(
            haproxy,
            "listen s{n}\n bind :{}\n http-request deny if METH_PUT\n server a s{n}:80 check",
            2000 + n
        );
    }
    vec![("compose.yaml".to_owned(), compose), ("haproxy.cfg".to_owned(), haproxy)]
}
