//! The blocks of a configuration: instances, scripts, sync groups.

use rustc_hash::{FxHashMap, FxHashSet};

use super::config::{Block, Config, Entry};
use super::keywords;
use crate::readers::keepalived::scan::takes_command;
use crate::source::{Span, Spanned};
use crate::suggest::closest;
use crate::values::file_name;

/// With more scripts than this, a misspelt name is not compared with theirs.
const MAX_COMPARED: usize = 50;

/// What keepalived reads on one machine.
#[allow(clippy::struct_excessive_bools)] // they are independent
pub(super) struct Machine<'m, 'c> {
    pub config: &'m Config<'c>,
    /// Whether every file that the main one includes is here.
    pub is_complete: bool,
    /// Everything in `global_defs`.
    pub globals: Block<'c>,
    /// Its VRRP instances.
    pub instances: Vec<Instance<'c>>,
    /// Its sync groups.
    pub groups: Vec<Instance<'c>>,
    /// Definitions of tracked scripts.
    pub scripts: Vec<Script<'c>>,
    by_name: FxHashMap<String, usize>,
    /// The names of processes that it tracks.
    pub processes: FxHashMap<String, Block<'c>>,
    /// Everything outside of blocks.
    pub top: Block<'c>,
    /// The file names of the words in the commands of checks and instances.
    pub programs: FxHashSet<String>,
    /// Whether it defines a tracked file.
    pub tracks_files: bool,
    /// The places of the names of scripts that can stop keepalived.
    pub stopping: FxHashSet<Span>,
    /// Whether the machine has a HAProxy.
    pub has_proxy: bool,
    /// Whether the addresses are for other programs: keepalived does not balance itself.
    pub serves: bool,
}

/// A `vrrp_instance` or a `vrrp_sync_group`.
pub(super) struct Instance<'c> {
    /// The directive.
    pub entry: Entry<'c>,
    /// Its place among everything outside of blocks.
    pub at: usize,
    /// What is in it.
    pub block: Block<'c>,
}

impl Instance<'_> {
    /// Its name; empty if it has none.
    pub(super) fn title(&self, config: &Config<'_>) -> Spanned<String> {
        self.entry.directive.arg(0).map_or_else(
            || Spanned::new(String::new(), self.entry.directive.span()),
            |word| Spanned::new(config.value(word).0.into_owned(), word.span()),
        )
    }
}

/// A `vrrp_script`.
pub(super) struct Script<'c> {
    /// Its name.
    pub name: Spanned<String>,
    at: usize,
    /// What is in it.
    pub block: Block<'c>,
}

/// The script that a name means.
pub(super) enum Named<'s, 'c> {
    /// It is defined before.
    Script(&'s Script<'c>),
    /// keepalived finds none, but this one was probably meant.
    Meant(&'s Script<'c>),
    /// There is none. Whether it may be in a file that is not here.
    Nothing { elsewhere: bool },
}

impl<'m, 'c> Machine<'m, 'c> {
    pub(super) fn read(config: &'m Config<'c>, mains: &[usize], has_proxy: bool) -> Self {
        let mut top = config.top(mains);
        top.correct(keywords::TOP);
        let mut globals = config.inside(top.all("global_defs"));
        globals.is_complete &= top.is_complete || top.all("global_defs").next().is_some();
        let blocks = |name: &str| -> Vec<Instance<'c>> {
            let found = top.entries.iter().enumerate().filter(|(_, entry)| entry.name == name);
            let read = found.map(|(at, entry)| {
                let mut block = config.inside([*entry]);
                block.correct(name);
                Instance { entry: *entry, at, block }
            });
            read.collect()
        };
        let (instances, groups) = (blocks("vrrp_instance"), blocks("vrrp_sync_group"));
        let scripts: Vec<Script<'c>> = blocks("vrrp_script")
            .into_iter()
            .filter_map(|found| {
                let name = found.entry.directive.arg(0)?;
                let name = Spanned::new(config.value(name).0.into_owned(), name.span());
                Some(Script { name, at: found.at, block: found.block })
            })
            .collect();
        let mut by_name: FxHashMap<String, usize> = FxHashMap::default();
        for (n, script) in scripts.iter().enumerate() {
            by_name.entry(script.name.value.clone()).or_insert(n);
        }
        let processes = blocks("vrrp_track_process").into_iter();
        let processes = processes
            .filter_map(|found| Some((config.value(found.entry.directive.arg(0)?).0.into_owned(), found.block)))
            .collect();
        let serves = top.is_complete && top.all("virtual_server").next().is_none();
        let is_complete = top.is_complete;
        let tracks_files = top.last(&["track_file", "vrrp_track_file"]).is_some();
        let blocks = instances.iter().chain(&groups).map(|of| &of.block).chain(scripts.iter().map(|of| &of.block));
        let commands = blocks.flat_map(|block| &block.entries).filter(|entry| takes_command(entry.name));
        let words =
            commands.filter_map(|entry| entry.directive.arg(0)).flat_map(|word| word.raw().split([' ', '"', '\'']));
        let programs = words.map(|word| file_name(word).to_owned()).collect();
        Self {
            config,
            is_complete,
            globals,
            instances,
            groups,
            scripts,
            by_name,
            processes,
            top,
            programs,
            tracks_files,
            stopping: FxHashSet::default(),
            has_proxy,
            serves,
        }
    }

    /// The script that `name` means in a block at the place `at`: keepalived reads a file from top to bottom.
    pub(super) fn script(&self, name: &str, at: usize) -> Named<'_, 'c> {
        if let Some(script) = self.by_name.get(name).map(|n| &self.scripts[*n]) {
            return if script.at < at { Named::Script(script) } else { Named::Meant(script) };
        }
        if !self.is_complete {
            return Named::Nothing { elsewhere: true };
        }
        if self.scripts.len() > MAX_COMPARED {
            return Named::Nothing { elsewhere: false };
        }
        // `vrrp_script chk haproxy` defines `chk`.
        let starts = |script: &&Script<'_>| {
            name.strip_prefix(&*script.name.value).is_some_and(|rest| rest.starts_with(['_', '-']))
        };
        let near = || {
            let near = closest(name, self.scripts.iter().map(|script| &*script.name.value))?;
            self.scripts.iter().find(|script| script.name.value == near)
        };
        self.scripts.iter().find(starts).or_else(near).map_or(Named::Nothing { elsewhere: false }, Named::Meant)
    }
}
