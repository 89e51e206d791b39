//! `haproxy.cfg`: ports, servers, timeouts, limits.
//!
//! ```text
//! config     the files that HAProxy reads together; which `defaults` apply where
//! settings   of each setting the last line        options   the same for servers
//! binds      ports                                probe     health checks
//! forwards   which port leads to which servers    lines     lines that do something else than it seems
//! release    of HAProxy, as far as files tell     web       host names, redirects, pages for errors
//! destinations   host names of servers, and ports of checks
//! ```

mod binds;
mod closed;
mod config;
mod destinations;
mod forwards;
mod lines;
mod options;
mod probe;
mod release;
mod settings;
mod values;
mod web;

pub(super) use binds::{Port, addresses_at, ports};
pub(super) use config::{Config, Proxy, address_at, is_template};
pub(super) use options::has_value;
pub(super) use release::Releases;
pub(super) use values::milliseconds;
use values::read;
pub(super) use web::{is_stock_page, names, tests, to_https};

use crate::adopt::claims::closed::{Closed, Destination, Ports};
use crate::adopt::claims::{Builder, ClaimPass};
use crate::adopt::haproxy::{File, Word};
use crate::adopt::machines::Member;
use crate::adopt::problems::NO_LINE_FEED;
use crate::diagnostic::Diagnostic;
use crate::system::{Fact, Happens, Id, ProcessClaim, TimeoutClaims, Unit};

impl<'f> ClaimPass<'f> for Releases {
    fn member(&mut self, builder: &mut Builder<'f>, member: &'f Member, unit: Id<Unit>) {
        builder.haproxy(member, unit, self);
    }

    fn closed_ports(&self, builder: &Builder<'f>, ports: &Ports, to: &[Destination]) -> Vec<Option<Closed>> {
        closed::find(builder, ports, to)
    }

    fn happens(&self, builder: &Builder<'f>, problem: &Diagnostic, file: usize) -> Option<Happens> {
        (problem.code == NO_LINE_FEED).then(|| self.need_line_feed(builder, file))
    }
}

impl<'f> Builder<'f> {
    /// Every port of a balancer, and how it forwards.
    fn haproxy(&mut self, member: &'f Member, unit: Id<Unit>, releases: &Releases) {
        let files: Vec<&File> = self.files_of(member).filter_map(|file| file.tree.get()).collect();
        for files in configurations(member, files) {
            // Nothing is concluded from the lines of a template.
            if !files.iter().any(|file| is_template(file)) {
                let config = Config::read(&files, self.whole);
                self.haproxy_process(unit, &config);
                self.haproxy_sections(unit, &config);
                self.haproxy_destinations(unit, &config);
                self.haproxy_lines(member, unit, &config, releases.of_member(self, member, unit));
                for file in files {
                    self.haproxy_passwords(file);
                }
            }
        }
    }

    /// Passwords that no claim has, but a quoted line could show.
    fn haproxy_passwords(&mut self, file: &File) {
        for line in file.lines() {
            let user =
                (line.keyword() == "user").then(|| line.value_of("password").or(line.value_of("insecure-password")));
            let sent = line.words().skip_while(|word| !word.value().eq_ignore_ascii_case("authorization")).nth(1);
            let old = line.words().find(|word| word.value().to_ascii_lowercase().contains("authorization:"));
            let login =
                line.word(2).filter(|word| line.keyword() == "tcp-check" && probe::login(&word.value()).is_some());
            self.system.secret_places.extend(user.flatten().or(sent).or(old).or(login).map(Word::span));
        }
    }

    fn haproxy_process(&mut self, unit: Id<Unit>, config: &Config<'_>) {
        let last = |name| config.globals.iter().filter_map(|global| global.last_of(&[name])).next_back();
        let word = |name| last(name).and_then(|line| Some((line, line.word(1)?)));
        let none = || Fact::absent();
        self.system.processes.push(ProcessClaim {
            error_pages: web::error_pages(config),
            unit,
            // HAProxy calculates its own from the limit of open files.
            connections: word("maxconn").map_or_else(Fact::absent, |(line, word)| {
                read(line, word, |text| text.parse().ok().filter(|most| *most > 0))
            }),
            workers: Fact::usual(1),
            drain: word("hard-stop-after").map_or_else(Fact::absent, |(line, word)| read(line, word, milliseconds)),
            // `defaults` apply to sections, and each port has what applies to it.
            timeouts: TimeoutClaims { connect: none(), client: none(), server: none(), idle: none() },
        });
    }
}

/// The files of a member that HAProxy reads together.
pub(super) fn configurations<'f>(member: &Member, files: Vec<&'f File>) -> Vec<Vec<&'f File>> {
    // Without a container, it is not known which files HAProxy reads together. Two with a `global` are two configurations.
    let whole = |file: &File| member.service.is_none() && file.sections_of("global").next().is_some();
    let mut parts: Vec<Vec<&File>> = Vec::new();
    let mut begun = false;
    for file in files {
        if parts.is_empty() || (begun && whole(file)) {
            parts.push(Vec::new());
            begun = false;
        }
        begun |= whole(file);
        parts.last_mut().into_iter().for_each(|part| part.push(file));
    }
    parts
}
