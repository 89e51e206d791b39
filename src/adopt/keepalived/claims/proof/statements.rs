//! The keywords and commands of one keepalived, as a proof reads them.

use std::sync::LazyLock;

use rustc_hash::FxHashSet;

use super::super::commands::{Command, ScriptFiles};
use super::super::config::Block;
use super::super::grammar::head;
use super::super::site::Site;
use super::super::{instance, keywords};
use super::Read;
use super::table::UNREAD;
use crate::adopt::among;
use crate::adopt::keepalived::scan::takes_command;
use crate::adopt::shell::Script;
use crate::adopt::shell::flow::Path;
use crate::system::watch::Watch;
use crate::system::{Doubt, Gap, Part};

/// The section of each listed keyword, whether it changes the downtime, and its name.
static LISTED: LazyLock<FxHashSet<(&str, bool, &str)>> = LazyLock::new(|| {
    let rows = include_str!("../../../../../stdlib/releases/keepalived-availability.tsv").lines();
    let row = |row: &'static str| {
        let (section, rest) = row.split_once('\t')?;
        let (effect, names) = rest.split_once('\t')?;
        Some(names.split(' ').map(move |name| (section, effect == "downtime", name)))
    };
    rows.filter_map(row).flatten().collect()
});

/// Why a notify script with these paths is a gap.
pub(super) fn notifier(paths: Option<&[Path]>) -> Option<&'static str> {
    let Some(paths) = paths.filter(|paths| paths.iter().all(|path| !path.has_unknown_effects)) else {
        return Some(UNREAD);
    };
    paths.iter().any(|path| !path.actions.is_empty()).then_some("this notify script starts or stops a service")
}

impl<'f> Site<'_, 'f> {
    pub(in crate::adopt::keepalived::claims) fn prove(&mut self, read: &mut Read, files: &mut ScriptFiles<'f>) {
        let machine = self.machine;
        self.unlisted(&machine.top, keywords::TOP);
        self.unlisted(&machine.globals, "global_defs");
        for block in machine.processes.values() {
            self.unlisted(block, "vrrp_track_process");
        }
        for script in &machine.scripts {
            self.unlisted(&script.block, "vrrp_script");
            let line = script.block.last(&["script"]);
            let command = line.and_then(|line| self.command(line, files)).filter(|of| self.may_run(of, &script.block));
            let key = instance::command(machine, line).known().map(|text| (self.unit, text.clone()));
            read.paths.extend(key.zip(command.and_then(|command| files.paths(&command, &[]))));
        }
        for owner in machine.instances.iter().chain(&machine.groups) {
            self.unlisted(&owner.block, owner.entry.name);
            let kind = if owner.entry.name == "vrrp_instance" { "INSTANCE" } else { "GROUP" };
            let name = owner.title(machine.config).value;
            for entry in owner.block.entries.iter().filter(|entry| takes_command(entry.name)) {
                let command = self.command(entry.directive, files);
                let cause = ["BACKUP", "MASTER", "FAULT", "STOP"].into_iter().find_map(|state| {
                    let more: &[&str] = if entry.name == "notify" { &[kind, &name, state, "100"] } else { &[] };
                    notifier(command.as_ref().and_then(|command| files.paths(command, more)).as_deref())
                });
                let gap = cause.map(|cause| Gap::new(Part::Keepalived(self.unit), head(entry.directive), cause));
                self.builder.system.gaps.extend(gap);
            }
        }
        // With LVS, the VIP may need no other program.
        if machine.top.last(&["virtual_server"]).is_some() {
            read.releases.insert(self.unit, vec![Watch::best(self.unit)]);
        }
    }

    /// Whether its commands work as usual: only root may signal and stop services, and containers have no systemd.
    fn may_run(&self, command: &Command<'_>, block: &Block<'_>) -> bool {
        let code = command.file.map_or(&*command.code, Script::print);
        let user = block.word(&["user"]).or_else(|| self.machine.globals.word(&["script_user"]));
        let needs_root = ["kill", " stop", "socat"].iter().any(|word| code.contains(word)) && !code.contains("sudo ");
        (!needs_root || user.is_none_or(|user| user.is("root")))
            && (self.runtime.is_none() || !code.contains("systemctl"))
    }

    fn unlisted(&mut self, block: &Block<'_>, section: &str) {
        let part = Part::Keepalived(self.unit);
        for entry in &block.entries {
            let (name, at) = (entry.directive.name(), head(entry.directive));
            // A misspelt keyword is claimed as the one that was meant, although keepalived ignores it.
            let gap = if LISTED.contains(&(section, false, name)) {
                continue;
            } else if LISTED.contains(&(section, true, name)) {
                Gap::keyword(part, at, name).about(Doubt::Downtime)
            } else if among("virtual_server virtual_server_group", name) {
                Gap::new(part, at, "hacc does not model virtual servers (LVS)")
            } else if keywords::named(name).is_empty() {
                // The word can be a password.
                Gap::new(part, at, "hacc does not know this keyword of keepalived")
            } else {
                Gap::keyword(part, at, name)
            };
            self.builder.system.gaps.push(gap);
        }
    }
}
