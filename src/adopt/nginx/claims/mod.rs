//! nginx: ports, servers, timeouts and limits.
//!
//! Defaults are those of the [documentation](https://nginx.org/en/docs/dirindex.html). A container that gets only parts of the configuration
//! has them in the `http` block of its image.

mod build;
mod config;
mod http;
mod pages;
mod pass;
mod ports;
mod scope;
mod stream;
mod upstream;
mod upsync;
mod value;

use crate::adopt::claims::{Builder, ClaimPass};
use crate::adopt::machines::Member;
use crate::adopt::nginx::Directive;
use crate::system::{Fact, Id, NginxClaim, Origin, ProcessClaim, Program, TimeoutClaims, Unit, Value};
pub(super) use config::Config;
pub(super) use http::{is_root, is_sole};
pub(super) use pages::is_redirect;
use value::{flag, number, read, text};
pub(super) use value::{size, time};

pub(super) struct Pass;

impl<'f> ClaimPass<'f> for Pass {
    fn member(&mut self, builder: &mut Builder<'f>, member: &'f Member, unit: Id<Unit>) {
        builder.nginx(member, unit);
    }
}

impl<'f> Builder<'f> {
    /// Every port of an nginx, and how it forwards.
    fn nginx(&mut self, member: &'f Member, unit: Id<Unit>) {
        let config = Config::of(self.folder, member);
        let build = self.nginx_build(member);
        if let Some(main) = config.main() {
            self.nginx_process(unit, &config, main);
            let missing = build.as_ref().map_or_else(Vec::new, |build| self.nginx_missing(member, build, &config));
            self.system.nginxes.push(NginxClaim { missing, ..needs(unit, main, build) });
        } else if member.program == Program::Nginx && build.as_ref().is_some_and(|build| !build.is_changed) {
            // The main file of the package.
            self.system.nginxes.push(needs(unit, &[], build));
        }
        let mut ports = ports::Ports::default();
        for block in config.blocks("http") {
            self.http(unit, &config, &block, &mut ports);
        }
        for block in config.blocks("stream") {
            self.stream(unit, &config, &block, &mut ports);
        }
        self.upsync(unit, &config);
        for at in config.circles() {
            self.circle(at, true, "nginx opens it again and again, and does not start: too many open files");
        }
    }

    fn nginx_process(&mut self, unit: Id<Unit>, config: &Config<'f>, main: &[Directive<'f>]) {
        let events = last(main, "events").map(|events| config.children(events)).unwrap_or_default();
        let connections = last(&events, "worker_connections").and_then(|directive| directive.arg(0));
        let none = || Fact::absent();
        self.system.processes.push(ProcessClaim {
            error_pages: pages::error_pages(config),
            unit,
            connections: connections.map_or_else(|| Fact::usual(512), number),
            workers: match last(main, "worker_processes").and_then(|directive| directive.arg(0)) {
                // One for each processor.
                Some(word) if word.value() == "auto" => {
                    Fact { value: Value::unresolved("auto"), origin: Origin::Written(word.span()) }
                }
                Some(word) => number(word),
                None => Fact::usual(1),
            },
            drain: last(main, "worker_shutdown_timeout")
                .and_then(|directive| directive.arg(0))
                .map_or_else(Fact::absent, |word| read(word, time)),
            timeouts: TimeoutClaims { connect: none(), client: none(), server: none(), idle: none() },
        });
    }
}

/// What a configuration needs of its package.
fn needs(unit: Id<Unit>, main: &[Directive<'_>], build: Option<build::Build>) -> NginxClaim {
    let one = |name: &str| last(main, name).and_then(|directive| directive.arg(0));
    let loads = |directive: &Directive<'_>| {
        directive.is("load_module")
            || directive.is("include") && directive.arg(0).is_some_and(|path| path.value().contains("modules"))
    };
    let adds_users = build.as_ref().is_some_and(|build| build.adds_users);
    NginxClaim {
        unit,
        user: one("user").filter(|_| !adds_users).map_or_else(Fact::absent, text),
        daemon: one("daemon").map_or_else(|| Fact::usual(true), flag),
        open_files: one("worker_rlimit_nofile").map_or_else(Fact::absent, number),
        stream: last(main, "stream").and_then(|stream| Some(stream.words().next()?.span())),
        loads_modules: main.iter().any(loads),
        missing: Vec::new(),
        is_changed: build.as_ref().is_none_or(|build| build.is_changed),
        build: build.map(|build| build.by),
    }
}

/// The last directive with this name: where only one can be, the others are an error of their own.
fn last<'a>(directives: &[Directive<'a>], name: &str) -> Option<Directive<'a>> {
    directives.iter().rfind(|directive| directive.is(name)).copied()
}
