//! What scripts do with RabbitMQ's tools.

use super::{Pass, plugin};
use crate::readers::among;
use crate::readers::dockerfile::Instruction;
use crate::readers::folder::{Folder, Tree};
use crate::readers::machines::Member;
use crate::readers::shell::{Command, Invocation, Script, Word};
use crate::readers::statements::scripts::{dockerfile, inline, innermost};
use crate::readers::statements::{Concern, Sheet};
use crate::source::Span;
use crate::system::System;

/// Commands of `rabbitmqctl` that form a cluster, or only ask.
const OF_A_JOIN: &str = "await_online_nodes await_startup cluster_status force_reset join_cluster list_policies list_users node_health_check \
    ping reset shutdown start_app status stop stop_app wait";

/// The places that define something in a broker.
pub(super) fn defined(system: &System) -> Vec<Span> {
    let users = system.users.values().flat_map(|claim| [claim.span, claim.tags.span()]);
    let mut places: Vec<Span> = users
        .chain(system.vhosts.values().map(|claim| claim.span))
        .chain(system.policies.values().map(|claim| claim.span))
        .chain(system.queues.values().map(|claim| claim.span))
        .chain(system.exchanges.values().map(|claim| claim.span))
        .chain(system.bindings.values().map(|claim| claim.span))
        .filter(|place| place.is_some())
        .collect();
    places.sort_unstable();
    places
}

/// The plugins that a command enables.
fn enabled(command: Command<'_>) -> Vec<(String, Span)> {
    let Some(call) = command.runs("rabbitmq-plugins") else { return Vec::new() };
    let words = call.args.iter().filter_map(|word| Some((word.value()?.into_owned(), word.span())));
    let words = words.skip_while(|(word, _)| word != "enable").skip(1);
    words.filter(|(word, _)| !word.starts_with('-')).collect()
}

/// The plugins that the Dockerfile, the command or the scripts of a broker enable.
#[must_use]
pub fn plugins_of(folder: &Folder, member: &Member) -> Vec<(String, Span)> {
    let of_image =
        dockerfile(folder, member).into_iter().flat_map(|file| &file.instructions).filter_map(Instruction::script);
    let trees = member.files.iter().map(|used| &folder.files[used.file].tree);
    let files = trees.filter_map(|tree| if let Tree::Shell(script) = tree { Some(script) } else { None });
    let service = member.service_in(folder);
    let lines = service.into_iter().flat_map(|service| [&service.entrypoint, &service.command]).flatten();
    let lines: Vec<Script> = lines.filter_map(|command| inline(command.words.last()?.known()?)).collect();
    of_image.chain(files).chain(&lines).flat_map(Script::commands).flat_map(enabled).collect()
}

impl Pass<'_> {
    pub(super) fn tool(&self, command: Command<'_>, at: Option<Span>, sheet: &mut Sheet) -> Option<bool> {
        let (place, plugins) = (at.unwrap_or_else(|| command.span()), enabled(command));
        for (name, _) in &plugins {
            plugin(name, place, sheet);
        }
        let call = innermost(command)?;
        match call.program.as_str() {
            "rabbitmq-plugins" => Some(!plugins.is_empty()),
            "rabbitmqctl" | "rabbitmqadmin" => Some(at.is_none() || self.is_carried(&call, place)),
            _ => None,
        }
    }

    fn is_carried(&self, call: &Invocation<'_>, at: Span) -> bool {
        let next = self.defined.get(self.defined.partition_point(|place| place.start < at.start));
        next.is_some_and(|place| place.start < at.end) || call.args.iter().any(|word| among(OF_A_JOIN, word.raw()))
    }

    /// Commands for brokers, in any script of the folder.
    pub(super) fn commands(&self, folder: &Folder, sheet: &mut Sheet) {
        for file in &folder.files {
            let Tree::Shell(script) = &file.tree else { continue };
            for command in script.commands() {
                let Some(call) = command.runs("rabbitmqctl").or_else(|| command.runs("rabbitmqadmin")) else {
                    continue;
                };
                let verb = call
                    .args
                    .iter()
                    .copied()
                    .map(Word::raw)
                    .find(|word| word.contains('_') && !word.contains(['$', '@', '-']));
                let asks =
                    verb.is_some_and(|verb| verb.starts_with("list_")) || call.args.iter().any(|word| word.is("list"));
                if !asks && !self.is_carried(&call, command.span()) {
                    let protects = verb
                        .is_some_and(|verb| ["user", "permissions", "password"].iter().any(|end| verb.ends_with(end)));
                    // Its other words can be passwords.
                    let verb = verb.filter(|verb| {
                        ["add_", "change_", "clear_", "delete_", "enable_", "set_"]
                            .iter()
                            .any(|start| verb.starts_with(start))
                    });
                    let statement =
                        sheet.alone(command.span(), if protects { Concern::Access } else { Concern::Setting });
                    statement.said(format!("{} {}…", call.program, verb.map_or_default(|verb| format!("{verb} "))));
                }
            }
        }
    }
}
