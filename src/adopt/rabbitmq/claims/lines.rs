//! The settings of a broker under their keys of rabbitmq.conf, whichever file has them.

use crate::adopt::folder::File;
use crate::adopt::rabbitmq::Parsed;
use crate::adopt::rabbitmq::terms::{Term, Terms};
use crate::source::Spanned;

/// A setting.
#[derive(Clone, Debug)]
pub(super) struct Line {
    /// Its key in rabbitmq.conf.
    pub key: Spanned<String>,
    /// Its value there.
    pub value: Spanned<String>,
    /// Whether only the running broker knows the value.
    pub is_open: bool,
    /// Whether a variable of the container sets it, and not a line.
    pub is_variable: bool,
}

/// The settings of a file.
pub(super) fn of(file: &File) -> Vec<Line> {
    match file.tree.get() {
        Some(Parsed::Conf(conf)) => {
            let line = |setting: crate::adopt::rabbitmq::conf::Setting<'_>| {
                let value = setting.value().map(str::to_owned);
                Line {
                    key: setting.key().map(str::to_owned),
                    is_open: value.value.contains("$("),
                    value,
                    is_variable: false,
                }
            };
            conf.settings().map(line).collect()
        }
        Some(Parsed::Terms(terms)) => of_terms(terms),
        _ => Vec::new(),
    }
}

/// Settings of `rabbit` that have the same name and form in rabbitmq.conf in all releases.
const SAME: [&str; 7] = [
    "channel_max",
    "cluster_partition_handling",
    "default_pass",
    "default_user",
    "default_vhost",
    "frame_max",
    "heartbeat",
];

/// Options of `ssl_options` that have the same name and form in rabbitmq.conf.
const TLS: [&str; 5] = ["cacertfile", "certfile", "fail_if_no_peer_cert", "keyfile", "verify"];

/// The settings of Erlang terms that have a key in rabbitmq.conf, as far as rules need them.
fn of_terms(terms: &Terms) -> Vec<Line> {
    let mut lines = Vec::new();
    for setting in terms.settings("rabbit") {
        let (name, value) = (setting.key.text(), setting.value);
        let mut add = |key: String, text: String, at: Term<'_>| {
            lines.push(Line {
                key: Spanned::new(key, setting.key.span()),
                value: Spanned::new(text, at.span()),
                is_open: false,
                is_variable: false,
            });
        };
        match name {
            _ if SAME.contains(&name) && value.items().next().is_none() => {
                add(name.to_owned(), value.text().to_owned(), value);
            }
            "vm_memory_high_watermark" | "disk_free_limit" => {
                let mut items = value.items();
                match (items.next(), items.next()) {
                    (Some(kind), Some(amount)) => {
                        let kind = if kind.text() == "mem_relative" { "relative" } else { kind.text() };
                        add(format!("{name}.{kind}"), amount.text().to_owned(), amount);
                    }
                    _ if name == "disk_free_limit" => add(format!("{name}.absolute"), value.text().to_owned(), value),
                    _ => add(format!("{name}.relative"), value.text().to_owned(), value),
                }
            }
            "cluster_partition_handling" => {
                let items: Vec<Term<'_>> = value.items().collect();
                if let [kind, nodes, recover] = items[..] {
                    add(name.to_owned(), kind.text().to_owned(), kind);
                    for (n, node) in nodes.items().enumerate() {
                        add(format!("{name}.{}.nodes.{}", kind.text(), n + 1), node.text().to_owned(), node);
                    }
                    add(format!("{name}.{}.recover", kind.text()), recover.text().to_owned(), recover);
                }
            }
            "loopback_users" if value.items().next().is_none() => add(name.to_owned(), "none".to_owned(), value),
            "tcp_listeners" | "ssl_listeners" => {
                let kind = if name == "tcp_listeners" { "tcp" } else { "ssl" };
                for (n, port) in value.items().enumerate().filter(|(_, port)| port.as_integer().is_some()) {
                    add(format!("listeners.{kind}.{}", n + 1), port.text().to_owned(), port);
                }
            }
            "auth_backends" => {
                for (n, backend) in value.items().enumerate() {
                    // Of two, the first one checks the password, and the second one the rights.
                    let first = backend.items().next().unwrap_or(backend);
                    add(format!("auth_backends.{}", n + 1), first.text().to_owned(), first);
                }
            }
            "ssl_options" => {
                for option in value.items() {
                    let mut parts = option.items();
                    if let (Some(key), Some(of)) = (parts.next(), parts.next())
                        && TLS.contains(&key.text())
                    {
                        add(format!("ssl_options.{}", key.text()), of.text().to_owned(), of);
                    }
                }
            }
            "cluster_nodes" => {
                let mut items = value.items();
                let tuple = items.next().zip(items.next()).filter(|(_, kind)| kind.as_atom().is_some());
                let nodes = match tuple {
                    Some((nodes, kind)) if nodes.items().next().is_some() => {
                        add("cluster_formation.node_type".to_owned(), kind.text().to_owned(), kind);
                        nodes
                    }
                    _ => value,
                };
                for (n, node) in nodes.items().enumerate() {
                    add(format!("{NODES}{}", n + 1), node.text().to_owned(), node);
                }
            }
            _ => {}
        }
    }
    lines
}

/// The keys that list the members of a cluster.
pub(super) const NODES: &str = "cluster_formation.classic_config.nodes.";
