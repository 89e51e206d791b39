//! nginx: ports, servers, timeouts and limits.
//!
//! Defaults are those of the [documentation](https://nginx.org/en/docs/dirindex.html). A container that gets only parts of the configuration
//! has them in the `http` block of its image.

mod build;
mod checks;
mod config;
mod http;
mod pages;
mod pass;
mod ports;
mod proof;
mod scope;
mod setup;
mod stream;
mod upstream;
mod upsync;
mod value;

use rustc_hash::FxHashSet;

use super::errors::DIRECTIVE_LOST;
use crate::diagnostic::Diagnostic;
use crate::readers::claims::{Builder, ClaimPass};
use crate::readers::folder::Folder;
use crate::readers::machines::Member;
use crate::readers::nginx::Directive;
use crate::source::{Span, Spanned};
use crate::system::{Fact, Happens, Id, NginxClaim, Origin, ProcessClaim, Program, TimeoutClaims, Unit, Value};
pub(super) use config::Config;
pub(super) use http::{is_root, is_sole};
pub(super) use pages::is_redirect;
use setup::Setup;
use value::{flag, number, read, text};
pub(super) use value::{size, time};

pub(super) struct Pass {
    /// The files with a syntax error: their blocks may be other ones than it seems.
    broken: FxHashSet<Span>,
    /// The places of problems: several members can have one file.
    reported: FxHashSet<Span>,
}

impl Pass {
    pub(super) fn new(folder: &Folder) -> Self {
        let broken = folder.unread().filter_map(|at| Some(folder.file_at(at)?.span)).collect();
        Self { broken, reported: FxHashSet::default() }
    }

    fn is_readable<'f>(&self, builder: &Builder<'f>, member: &'f Member) -> bool {
        !builder.files_of(member).any(|file| self.broken.contains(&file.span))
    }
}

fn runs_nginx<'f>(builder: &Builder<'f>, member: &'f Member) -> bool {
    member.program == Program::Nginx || builder.files_of(member).any(|file| file.tree.get::<super::File>().is_some())
}

/// The configuration that nginx reads, and the one that was meant, also if its files are mounted at a wrong path.
fn configs<'f>(builder: &Builder<'f>, member: &'f Member, setup: &Setup<'_>) -> (Config<'f>, Config<'f>) {
    let exact = Config::starting_at(builder.folder, member, setup.entry.as_deref(), !setup.has_main_of_image());
    let is_right = !builder.whole && exact.main().is_some_and(|main| last(main, "events").is_some());
    (exact, Config::starting_at(builder.folder, member, setup.entry.as_deref().filter(|_| is_right), true))
}

impl<'f> ClaimPass<'f> for Pass {
    fn describe(&mut self, builder: &mut Builder<'f>, member: &'f Member, unit: Id<Unit>) {
        if !runs_nginx(builder, member) {
            return;
        }
        let setup = Setup::of(builder, member, unit);
        let (exact, config) = configs(builder, member, &setup);
        let is_same = exact.main().is_some() == config.main().is_some();
        let mut found = self.is_readable(builder, member).then(|| checks::check(unit, &exact, &setup));
        drop(setup);
        let missing = found.as_mut().map(|found| std::mem::take(&mut found.missing)).unwrap_or_default();
        builder.nginx(member, unit, config, missing);
        let Some(found) = found else { return };
        if found.has_all_ports && is_same && !builder.whole {
            builder.all_ports_known.insert(unit);
            if found.has_default_site {
                builder.nginx_default_port(unit);
            }
        }
        found.add_to(builder, &mut self.reported);
    }

    fn model(&mut self, builder: &mut Builder<'f>, member: &'f Member, unit: Id<Unit>) {
        if !runs_nginx(builder, member) {
            return;
        }
        let setup = Setup::of(builder, member, unit);
        let (exact, config) = configs(builder, member, &setup);
        let is_same = exact.main().is_some() == config.main().is_some();
        let (has_all_ports, has_default_site) = checks::ports(&exact, &setup);
        let reader = proof::Reader::new(unit, &config, &setup, builder.runtime(member));
        drop(setup);
        reader.read(builder, is_same);
        if has_all_ports && is_same && self.is_readable(builder, member) {
            builder.all_ports_known.insert(unit);
        }
        if has_default_site {
            builder.nginx_default_port(unit);
        }
    }

    fn happens(&self, _: &Builder<'f>, problem: &Diagnostic, _: usize) -> Option<Happens> {
        (problem.code == DIRECTIVE_LOST).then_some(Happens::Unknown)
    }
}

impl<'f> Builder<'f> {
    /// Every port of an nginx, and how it forwards.
    fn nginx(&mut self, member: &'f Member, unit: Id<Unit>, config: Config<'f>, missing: Vec<Spanned<String>>) {
        let build = self.nginx_build(member);
        if let Some(main) = config.main() {
            self.nginx_process(unit, &config, main);
            self.system.nginxes.push(NginxClaim { missing, ..needs(unit, main, build) });
        } else if !missing.is_empty() || build.as_ref().is_some_and(|build| !build.is_changed) {
            // The main file of the package.
            self.system.nginxes.push(NginxClaim { missing, ..needs(unit, &[], build) });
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
    let adds_users = build.as_ref().is_some_and(|build| build.adds_users);
    NginxClaim {
        unit,
        user: one("user").filter(|_| !adds_users).map_or_else(Fact::absent, text),
        daemon: one("daemon").map_or_else(|| Fact::usual(true), flag),
        open_files: one("worker_rlimit_nofile").map_or_else(Fact::absent, number),
        stream: last(main, "stream").and_then(|stream| Some(stream.words().next()?.span())),
        loads_modules: loads_modules(main),
        missing: Vec::new(),
        is_changed: build.as_ref().is_none_or(|build| build.is_changed),
        build: build.map(|build| build.by),
    }
}

/// The last directive with this name: where only one can be, the others are an error of their own.
fn last<'a>(directives: &[Directive<'a>], name: &str) -> Option<Directive<'a>> {
    directives.iter().rfind(|directive| directive.is(name)).copied()
}

/// Whether the top level loads modules, or includes the files of a package that do.
fn loads_modules(main: &[Directive<'_>]) -> bool {
    main.iter().any(|line| {
        line.is("load_module") || line.is("include") && line.arg(0).is_some_and(|path| path.value().contains("modules"))
    })
}
