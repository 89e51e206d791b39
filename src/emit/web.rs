//! What HAProxy and nginx have in common for browsers: pages for errors, and the port in an address.

use serde::Serialize;

use crate::system::{Id, ProxyClaim, Unit};
use crate::values::{ERROR_STATUSES, ErrorPage};

use super::Emitter;
use super::draft::{Draft, Provenance};

/// The port that browsers use for HTTPS by default.
const HTTPS: i64 = 443;

/// The page for a status, as a configuration names it.
#[derive(Serialize)]
pub(super) struct ErrorFile {
    status: i64,
    /// Its path in the container.
    path: String,
}

/// The variables of a page.
#[derive(Serialize)]
struct Page<'a> {
    status: i64,
    /// The reason phrase of the status.
    reason: &'static str,
    /// The bytes of the page.
    length: usize,
    /// Its lines, each in the parts between its tabs: no value may have one.
    lines: Vec<Vec<&'a str>>,
}

impl Emitter<'_> {
    fn pages_of(&self, unit: Id<Unit>) -> &[ErrorPage] {
        self.process_of.get(&unit).map_or(&[], |id| &self.system.processes[*id].error_pages)
    }

    /// The pages of a unit; `ending` is that of their files.
    pub(super) fn error_files(&self, unit: Id<Unit>, ending: &str) -> Vec<ErrorFile> {
        let home = self.home(unit);
        let file = |page: &ErrorPage| {
            let status = page.status.value;
            ErrorFile { status, path: format!("{home}/error-{status}.{ending}") }
        };
        self.pages_of(unit).iter().map(file).collect()
    }

    /// Their files.
    pub(super) fn error_pages(
        &self,
        unit: Id<Unit>,
        folder: &str,
        template: &'static str,
        ending: &str,
        from: &Provenance,
    ) -> Vec<Draft> {
        let draft = |page: &ErrorPage| {
            let status = page.status.value;
            let text = self.secrets.get(&ErrorPage::name(&page.file.value)).map_or("", |value| &value.text);
            let lines: Vec<Vec<&str>> = text.lines().map(|line| line.split('\t').collect()).collect();
            let length = lines.iter().flatten().map(|part| part.len() + 1).sum();
            let reason = ERROR_STATUSES.iter().find(|(known, _)| *known == status).map_or("", |(_, reason)| reason);
            let page = Page { status, reason, length, lines };
            Draft::new(format!("{folder}/error-{status}.{ending}"), template, &page, from)
        };
        self.pages_of(unit).iter().map(draft).collect()
    }

    /// The port in the address of a service that browsers reach through the host, or directly; `None`: 443, which they
    /// assume.
    pub(super) fn port_of_url(&self, proxy: &ProxyClaim) -> Option<i64> {
        let port = self.system.listens[proxy.listen].port.known().copied();
        let claims = self.publishes_of.get(&proxy.unit).into_iter().flatten().map(|id| &self.system.publishes[*id]);
        // Ports with the same number are one: the first of them may be the one that is published.
        let own = claims.filter(|claim| self.system.listens[claim.listen].port.known().copied() == port);
        let published: Vec<i64> = own.filter_map(|claim| claim.port.known().copied()).collect();
        let seen = published.iter().copied().find(|port| *port == HTTPS).or_else(|| published.first().copied());
        seen.or(port).filter(|port| *port != HTTPS)
    }
}
