//! `http`: web services.

use rustc_hash::{FxHashMap, FxHashSet};

use super::config::Config;
use super::pages::is_redirect;
use super::pass::Pass;
use super::ports::{Ports, Shared};
use super::scope::Scope;
use super::upstream::{servers, upstreams};
use crate::readers::claims::Builder;
use crate::readers::claims::web::Redirect;
use crate::readers::nginx::Directive;
use crate::system::{Fact, Id, Unit};
use crate::values::Mode;

/// Blocks that can forward requests.
pub(super) const INNER: [&str; 3] = ["if", "limit_except", "location"];

/// Directives that forward requests.
pub(super) const PASSES: [&str; 5] = ["fastcgi_pass", "grpc_pass", "proxy_pass", "scgi_pass", "uwsgi_pass"];

impl<'f> Builder<'f> {
    /// The web services of an `http` block with these directives.
    pub(super) fn http(&mut self, unit: Id<Unit>, config: &Config<'f>, block: &[Directive<'f>], ports: &mut Ports) {
        let scope = Scope::default().inside(block);
        let upstreams = upstreams(config, block);
        for upstream in block.iter().filter(|directive| directive.is("upstream")) {
            self.lookups_of(unit, &config.children(*upstream), Some(80));
        }
        // Many locations forward to the same servers: the first one stands for them.
        let mut seen = FxHashSet::default();
        let mut redirects = Vec::new();
        let servers = || block.iter().filter(|directive| directive.is("server"));
        let all: Vec<Vec<Directive<'f>>> = servers().map(|server| config.children(*server)).collect();
        let sole = is_sole(all.iter().map(Vec::as_slice));
        for ((server, children), sole) in servers().zip(all).zip(sole) {
            let listens = self.nginx_ports(unit, *server, &children, Shared::Http, ports);
            let Some(port) = listens.first().copied() else { continue };
            let name = super::last(&children, "server_name");
            let mut passes = Vec::new();
            let redirects_all = port.tls.is_none() && is_redirect(config, &children);
            let mut open = vec![(scope.inside(&children), children)];
            while let Some((scope, directives)) = open.pop() {
                for directive in directives {
                    if INNER.contains(&directive.name()) {
                        let inner = config.children(directive);
                        open.push((scope.inside(&inner), inner));
                    } else if PASSES.contains(&directive.name()) {
                        passes.push((directive, scope));
                    }
                }
            }
            if redirects_all && passes.is_empty() {
                let names = name.into_iter().flat_map(Directive::args).map(|word| word.value().into_owned()).collect();
                redirects.push(Redirect { listen: port.listen, names });
            }
            passes.sort_by_key(|(directive, _)| directive.span());
            if self.whole {
                // The servers of `/`, else the first ones, get all paths that have no `path=`.
                passes.retain(|(directive, _)| directive.is("proxy_pass"));
                let of_root = passes.iter().find(|(directive, _)| directive.parent().is_some_and(is_root));
                let Some((directive, scope)) = of_root.or(passes.first()).copied() else { continue };
                // The only server of a port gets the requests for all host names.
                let server_name = name.filter(|_| !sole);
                for port in listens {
                    self.pass(&Pass { unit, port, directive, scope, mode: Mode::Http, server_name }, &upstreams);
                    for (other, scope) in passes.iter().copied().filter(|_| of_root.is_some()) {
                        let Some(path) = prefix(other, directive) else { continue };
                        let before = self.system.proxies.len();
                        self.pass(
                            &Pass { unit, port, directive: other, scope, mode: Mode::Http, server_name },
                            &upstreams,
                        );
                        let last = self.system.proxies.iter().next_back().map(|(id, _)| id);
                        if let Some(id) = last.filter(|id| id.index() >= before) {
                            self.system.proxies[id].path = path;
                        }
                    }
                }
                continue;
            }
            for (directive, scope) in passes {
                let target = directive.arg(0).map(|word| {
                    let address = word.address();
                    (address.host.map(|host| host.value), address.port.map(|port| port.value))
                });
                if seen.insert(target) {
                    let pass = Pass { unit, port, directive, scope, mode: Mode::Http, server_name: name };
                    self.pass(&pass, &upstreams);
                }
            }
        }
        // A port that also serves plain requests of other names is a service of its own.
        let own = self.system.proxies.values().rev().take_while(|proxy| proxy.unit == unit);
        let serve: FxHashSet<_> = own.map(|proxy| proxy.listen).collect();
        redirects.retain(|redirect| !serve.contains(&redirect.listen));
        self.redirects(unit, &redirects);
    }

    /// The host names of an upstream. nginx looks them up at its start even if nothing uses the upstream.
    pub(super) fn lookups_of(&mut self, unit: Id<Unit>, upstream: &[Directive<'f>], port: Option<i64>) {
        for line in upstream.iter().filter(|line| line.is("server")) {
            let again = line.flag("resolve").is_some();
            for server in servers(std::slice::from_ref(line), port) {
                self.lookup(unit, &server, again);
            }
        }
    }
}

/// The prefix of the `location` of a `proxy_pass`, if that leads to other servers than `root` does.
fn prefix(pass: Directive<'_>, root: Directive<'_>) -> Option<Fact<String>> {
    let word = pass.parent().filter(|of| of.is("location") && !is_root(*of))?.arg(0)?;
    let is_other = pass.arg(0)?.value() != root.arg(0)?.value();
    (is_other && word.value().starts_with('/')).then(|| Fact::written(word.value().into_owned(), word.span()))
}

/// Whether a directive is the `location` for all paths that no other one has.
pub(in crate::readers::nginx) fn is_root(directive: Directive<'_>) -> bool {
    let mut words = directive.args().filter(|word| word.value() != "^~");
    directive.is("location") && words.next().is_some_and(|word| word.value() == "/")
}

/// For each `server`, given by its directives: whether it has its ports for itself, and no TLS. Then its host names decide nothing.
pub(in crate::readers::nginx) fn is_sole<'s, 'f: 's>(servers: impl Iterator<Item = &'s [Directive<'f>]>) -> Vec<bool> {
    let ports = |server: &[Directive<'f>]| -> (FxHashSet<&'f str>, bool) {
        let lines = || server.iter().filter(|directive| directive.is("listen"));
        let port = |line: &Directive<'f>| {
            line.arg(0).and_then(|word| word.listen_address().port).map_or("80", |port| port.value)
        };
        let usual = lines().next().is_none().then_some("80");
        (lines().map(port).chain(usual).collect(), lines().any(|line| line.flag("ssl").is_some()))
    };
    let all: Vec<_> = servers.map(ports).collect();
    let mut users: FxHashMap<&str, usize> = FxHashMap::default();
    for port in all.iter().flat_map(|(ports, _)| ports) {
        *users.entry(port).or_default() += 1;
    }
    all.iter().map(|(ports, tls)| !tls && ports.iter().all(|port| users[port] == 1)).collect()
}
