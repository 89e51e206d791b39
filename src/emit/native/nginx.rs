//! Native directives in `nginx.conf`.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::emit::Emitter;
use crate::source::Span;
use crate::system::native::Statement;
use crate::system::{Id, Unit};

use super::{Pending, among, append, overlay};

const METHODS: &str = "hash ip_hash least_conn least_time random";

/// Directives that a block can have once for each first argument.
const NAMED: &str = "add_header env error_page fastcgi_param include limit_conn limit_req listen load_module log_format \
    proxy_cache_path proxy_hide_header proxy_pass_header proxy_set_header set set_real_ip_from sub_filter upstream";

/// Directives that add to each other.
const REPEATED: &str = "allow deny if limit_conn_zone limit_req_zone proxy_cache_valid proxy_redirect rewrite types";

/// Directives that hacc writes in inner blocks, where they would hide a native one.
const INHERITED: &str = "client_body_timeout client_header_timeout client_max_body_size proxy_connect_timeout proxy_read_timeout \
    proxy_send_timeout proxy_socket_keepalive proxy_timeout send_timeout ssl_protocols";

pub(super) fn merge(file: &mut Vec<Statement>, pending: &mut Pending<'_>, emitter: &Emitter<'_>, unit: Id<Unit>) {
    for name in ["events", "http", "stream"] {
        let layers = pending.take(name, "");
        if layers.iter().any(|layer| !layer.is_empty()) && file.iter().all(|block| block.word(0) != name) {
            file.push(Statement {
                comments: Vec::new(),
                words: vec![name.to_owned()],
                block: Some(Vec::new()),
                at: Span::NONE,
            });
        }
        let Some(lines) = file.iter_mut().find(|of| of.word(0) == name).and_then(|of| of.block.as_mut()) else {
            continue;
        };
        for block in &mut *lines {
            match block.word(0) {
                "upstream" => upstream(block, pending, emitter, unit),
                "server" => server(block, pending),
                _ => {}
            }
        }
        add(lines, layers);
    }
    add(file, pending.take("main", ""));
}

fn upstream(block: &mut Statement, pending: &mut Pending<'_>, emitter: &Emitter<'_>, unit: Id<Unit>) {
    let name = block.word(1).to_owned();
    let servers = emitter.listen_of.get(&(unit, name.as_str())).map_or_default(|id| emitter.servers(*id));
    let names: FxHashMap<String, String> =
        servers.into_iter().map(|of| (format!("{}:{}", of.ip, of.port), of.name)).collect();
    let Some(lines) = &mut block.block else { return };
    for line in &mut *lines {
        let Some(server) = names.get(line.word(1)) else { continue };
        let options = pending.options(["server", &name, server]);
        let keys: FxHashSet<_> =
            options.iter().flat_map(|of| of.words.iter().skip(1)).map(|of| of.split('=').next()).collect();
        line.words.retain(|word| !keys.contains(&word.split('=').next()));
        append(line, &options);
    }
    add(lines, pending.take("upstream", &name));
}

/// The upstream to which a block forwards.
fn target(block: &Statement) -> Option<String> {
    let pass = block.children().iter().find(|line| line.word(0) == "proxy_pass")?;
    pass.word(1).trim_end_matches('/').rsplit('/').next().map(str::to_owned)
}

fn server(block: &mut Statement, pending: &mut Pending<'_>) {
    let mut added = target(block).map_or_default(|name| pending.take("server", &name).concat());
    let Some(lines) = &mut block.block else { return };
    // A service has one location for each of its paths.
    let mut taken = FxHashMap::default();
    for location in &mut *lines {
        let Some(name) = target(location) else { continue };
        added.extend(pending.take("server", &name).concat());
        let layers = taken.entry(name.clone()).or_insert_with(|| pending.take("location", &name));
        add(location.block.get_or_insert_default(), layers.clone());
    }
    add(lines, [added, Vec::new()]);
}

fn add(lines: &mut Vec<Statement>, layers: [Vec<Statement>; 2]) {
    if layers.iter().all(Vec::is_empty) {
        return;
    }
    let names = layers.iter().flatten().map(|line| line.word(0));
    remove_below(lines, &names.filter(|name| among(INHERITED, name)).collect());
    overlay(lines, layers, key);
    // nginx needs these before the lines that depend on them.
    lines.sort_by_key(|line| match line.word(0) {
        name if among(METHODS, name) || name == "log_format" || name.starts_with("map_hash_") => 0,
        "events" | "http" | "stream" | "keepalive" => 2,
        _ => 1,
    });
}

fn remove_below(lines: &mut Vec<Statement>, names: &FxHashSet<&str>) {
    lines.retain(|line| line.at.is_some() || !names.contains(line.word(0)));
    // The relay to Consul needs its own timeouts.
    let blocks = lines.iter_mut().filter(|block| target(block).is_none_or(|name| !name.contains(".registry")));
    for inner in blocks.filter_map(|block| block.block.as_mut()) {
        remove_below(inner, names);
    }
}

fn key(line: &Statement) -> Option<String> {
    let name = line.word(0);
    Some(match name {
        "server" if line.block.is_some() => return None,
        _ if among(REPEATED, name) => return None,
        "location" => line.words.join(" ").replace("^~ ", "").replace('"', ""),
        "map" | "geo" | "split_clients" => line.words.last()?.clone(),
        "proxy_pass" | "grpc_pass" | "fastcgi_pass" | "uwsgi_pass" | "scgi_pass" => "proxy_pass".to_owned(),
        _ if among(METHODS, name) => "hash".to_owned(),
        _ if name == "server" || among(NAMED, name) => format!("{name} {}", line.word(1).to_ascii_lowercase()),
        _ => name.to_owned(),
    })
}
