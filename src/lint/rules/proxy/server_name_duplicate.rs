use std::collections::BTreeMap;

use crate::lint::proxies::proxies;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Component, Id, Program, ProxyClaim};
use crate::values::Mode;

/// Web services of nginx, and listens of HAProxy, that share a port are distinguished by their host names.
pub const RULE: Rule = Rule {
    name: "server-name-duplicate",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/server-name-duplicate.md"),
    check: Check::Claims(check),
};

/// The place of a server name, and the service that has it.
type Service<'a> = (Span, &'a str);

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut by_port: BTreeMap<(Id<Component>, i64), Vec<&ProxyClaim>> = BTreeMap::new();
    for proxy in proxies(context) {
        if let Some(port) = system.listens[proxy.listen].port.known() {
            by_port.entry((system.units[proxy.unit].component, *port)).or_default().push(proxy);
        }
    }
    for ((of, port), proxies) in by_port {
        let nginx = system.components[of].program == Program::Nginx;
        let is_web = |proxy: &&ProxyClaim| proxy.mode.known() == Some(&Mode::Http);
        // Other listeners on one port are `port-listened-twice`.
        let shared = if nginx { proxies.iter().all(is_web) } else { proxies.iter().any(|proxy| proxy.is_routed()) };
        if proxies.len() < 2 || !shared {
            continue;
        }
        // Both programs compare names in lower case.
        let mut by_name: BTreeMap<(String, &str), Vec<Service<'_>>> = BTreeMap::new();
        // Services with the same names are one `server` of nginx, and a name can be in only one.
        let mut servers: BTreeMap<String, BTreeMap<usize, Service<'_>>> = BTreeMap::new();
        let mut sets = BTreeMap::new();
        for proxy in proxies {
            let mut names: Vec<String> = proxy.names().map(str::to_ascii_lowercase).collect();
            names.sort_unstable();
            names.dedup();
            let at = if names.is_empty() { unnamed(proxy) } else { proxy.server_name.span() };
            if names.is_empty() {
                names.push("_".to_owned());
            }
            let next = sets.len();
            let set = *sets.entry(names.clone()).or_insert(next);
            let service = system.listens[proxy.listen].name.as_str();
            for name in names {
                for path in proxy.paths() {
                    by_name.entry((name.clone(), path)).or_default().push((proxy.path.span(), service));
                }
                if proxy.path.known().is_none() {
                    by_name.entry((name.clone(), "/")).or_default().push((at, service));
                }
                servers.entry(name).or_default().entry(set).or_insert((at, service));
            }
        }
        for (name, servers) in servers.into_iter().filter(|_| nginx) {
            let claims = by_name.entry((name, "/")).or_default();
            if claims.len() < servers.len() {
                *claims = servers.into_values().collect();
            }
        }
        let word = if nginx { "web services" } else { "listens" };
        for ((name, path), claims) in by_name.into_iter().filter(|(_, claims)| claims.len() > 1) {
            let labels = claims.iter().rev().map(|(at, http)| (*at, format!("`{http}`")));
            let message = if path != "/" {
                format!("{} {word} on port {port} have the path `{path}`", claims.len())
            } else if name == "_" {
                format!("{} {word} on port {port} accept any server name", claims.len())
            } else {
                format!("{} {word} on port {port} have the server name `{name}`", claims.len())
            };
            sink.finding(message)
                .labels(labels)
                .note(if nginx && path != "/" {
                    "nginx does not start"
                } else if nginx {
                    "nginx forwards every request to the first one; if they accept any name, it does not start"
                } else {
                    "HAProxy forwards every request to the first one"
                })
                .help(if path == "/" {
                    "give each one its own server-name=, or its own port"
                } else {
                    "write each prefix once"
                })
                .emit();
        }
    }
}

/// Where a service without a name is shown.
fn unnamed(proxy: &ProxyClaim) -> Span {
    if proxy.mode.is_written() { proxy.span } else { proxy.mode.span() }
}
