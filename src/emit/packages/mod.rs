//! Hosts whose programs run as packages: a tree like the machine's, drop-ins for systemd, and the script that installs
//! both.
//!
//! The files of the programs come from the same planners as for containers; here they get their places on the machine.

mod install;
mod place;
mod services;

use crate::diagnostic::Diagnostic;
use crate::source::Span;
use crate::system::{Host, Id, Unit};

use super::compose::Service;
use super::draft::Draft;
use super::rabbitmq::MEMBERS_FILE;
use super::{Apply, Emitter, MEMBERS};

pub(super) use install::Installed;

/// The folder in a container with the files of its program.
const IN_CONTAINER: &str = "/etc/hacc";

/// The mode of a file whose template has a password, or is private. On the machine, no closed folder is around it.
pub(super) fn private_mode(template: &str, mode: u32, span: Span) -> Result<u32, Diagnostic> {
    let Some(place) = place::place(template).filter(|_| mode & 0o004 != 0) else { return Ok(mode) };
    if place.is_read_by_owner() && !template.starts_with("packages/") {
        return Ok(mode & 0o700);
    }
    Err(Diagnostic::new("cannot-be-written", format!("your template `{template}.j2` has a password, or is private"))
        .label(span, "runs as a package")
        .note("other accounts of the host need that file, so all its users could read the password")
        .help("remove the password from the template, and read it from a private file on the host. If it has none, let all users read the template, and commit it"))
}

impl Emitter<'_> {
    /// The folder with the files of a unit's program, as its configuration names it.
    pub(super) fn home(&self, unit: Id<Unit>) -> &'static str {
        let folder = self.system.program(unit).info().package.config_folder;
        folder.filter(|_| self.system.is_packaged(unit)).unwrap_or(IN_CONTAINER)
    }

    /// Where a broker reads the values that depend on the list of brokers.
    pub(super) fn members_file(&self, unit: Id<Unit>) -> String {
        match place::place(MEMBERS).filter(|_| self.system.is_packaged(unit)) {
            Some(place) => format!("/{}", place.of(MEMBERS_FILE)),
            None => format!("{IN_CONTAINER}/{MEMBERS_FILE}"),
        }
    }

    /// Moves the files of hosts with packages to their places on the machine, and leaves out those for containers.
    pub(super) fn place(&self, drafts: &mut Vec<Draft>) {
        if self.packaged.is_empty() {
            return;
        }
        drafts.retain_mut(|draft| {
            let Some((host, rest)) = draft.path.split_once('/') else { return true };
            if !self.packaged.contains(host) {
                return true;
            }
            let Some(place) = place::place(draft.template) else { return false };
            let file = rest.rsplit('/').next().unwrap_or(rest);
            draft.path = format!("{host}/{}", place.of(file));
            // There is no container to recreate.
            draft.apply = draft.apply.min(Apply::Restart);
            true
        });
    }

    /// What a host with packages has besides the files of its programs.
    pub(super) fn packages(&mut self, host: Id<Host>, services: &[Service], files: &[Installed]) -> Vec<Draft> {
        let name = &self.system.hosts[host].name;
        let from = Self::of_host(name);
        let mut drafts = self.systemd(host, services);
        let folder = format!("{}/", name.value);
        let mut files: Vec<Installed> = files.to_vec();
        files.extend(drafts.iter().filter_map(|draft| {
            let path = draft.path.strip_prefix(&folder)?;
            Some(Installed::new(path, draft.template, draft.mode, draft.apply, &draft.from))
        }));
        let install = self.install(host, &files);
        drafts.push(Draft::new(format!("{folder}install"), "packages/install", &install, &from).script());
        drafts
    }
}
