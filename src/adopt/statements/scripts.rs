//! What Dockerfiles, commands and scripts do in the containers of programs that hacc starts in its own way.

use super::brokers::{OF_CONSUL, consul_setting, is_of_the_node, plugin};
use super::{Concern, Reader, Sheet, among};
use crate::adopt::compose::{Service, Text};
use crate::adopt::dockerfile::{self, Instruction, Keyword};
use crate::adopt::folder::{Folder, Kind, Tree};
use crate::adopt::machines::{Member, program_of_image};
use crate::adopt::shell::{self, Command, Invocation, Script, Word};
use crate::source::{SourceMap, Span};
use crate::system::{Program, System};

/// Commands that wait, print, or prepare and start the programs themselves: hacc's start scripts take their place.
const OF_A_START: &str = ": [ [[ . bash break cat cd chmod chown command consul continue date docker-entrypoint.sh echo exec exit export false \
    grep haproxy hostname keepalived kill local mkdir nc nginx printf rabbitmq-diagnostics rabbitmq-server return rm set sh shift sleep \
    tail test timeout touch trap true wait";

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

/// The program that a command runs in the end.
fn innermost(command: Command<'_>) -> Option<Invocation<'_>> {
    command.invocations().pop()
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
    let service = member.service.map(|(p, s)| &folder.projects[p].model.services[s]);
    let lines = service.into_iter().flat_map(|service| [&service.entrypoint, &service.command]).flatten();
    let lines: Vec<Script> = lines.filter_map(|command| inline(command.words.last()?.known()?)).collect();
    of_image.chain(files).chain(&lines).flat_map(Script::commands).flat_map(enabled).collect()
}

/// A script that is a value in another file; its places mean nothing.
fn inline(text: &str) -> Option<Script> {
    let mut sources = SourceMap::new();
    let id = sources.add("command", text)?;
    Some(shell::read(sources.get(id)).0)
}

/// The Dockerfile from which the image of a member is built.
fn dockerfile<'f>(folder: &'f Folder, member: &Member) -> Option<&'f dockerfile::File> {
    let file = folder.file_at(member.base.as_ref()?.span)?;
    if let Tree::Dockerfile(file) = &file.tree { Some(file) } else { None }
}

impl<'a> Reader<'a> {
    pub(super) fn scripts(&self, member: &'a Member, sheet: &mut Sheet) {
        let Some((p, s)) = member.service else { return };
        let service = &self.of.adopted.folder.projects[p].model.services[s];
        // Those of keepalived are statements of its configuration.
        let of_keepalived = |name: &str| {
            self.trees(member).any(|of| matches!(of, Tree::Keepalived(file) if file.print().contains(name)))
        };
        let mut known = Vec::new();
        for used in &member.files {
            let file = &self.of.adopted.folder.files[used.file];
            let Tree::Shell(script) = &file.tree else { continue };
            let name = used.at.as_deref().unwrap_or(&file.path).file_name().unwrap_or_default();
            known.push(name);
            if !of_keepalived(name) {
                self.script(script, None, &[], sheet);
            }
        }
        if let Some(file) = dockerfile(&self.of.adopted.folder, member) {
            for instruction in file.stages.last().map(|stage| file.instructions_of(stage)).unwrap_or_default() {
                self.instruction(member, instruction, &known, sheet);
            }
        }
        self.start(member, service, &known, sheet);
    }

    /// `at`: the place of a script that is a value in another file. `known`: scripts that are statements themselves.
    fn script(&self, script: &Script, at: Option<Span>, known: &[&str], sheet: &mut Sheet) {
        let functions: Vec<&str> = script.commands().flat_map(Command::blocks).map(|block| block.name).collect();
        for command in script.commands() {
            let place = at.unwrap_or_else(|| command.span());
            for (name, _) in enabled(command) {
                plugin(&name, place, sheet);
            }
            let Some(call) = innermost(command) else { continue };
            let program = call.program.as_str();
            let writes = command.redirects().any(|redirect| {
                redirect.operator.starts_with('>') && redirect.target.raw().trim_matches('"').starts_with("/etc/")
            });
            let is_start = among(OF_A_START, program) || known.contains(&program) || functions.contains(&program);
            let is_read = match program {
                "rabbitmq-plugins" => !enabled(command).is_empty(),
                "rabbitmqctl" | "rabbitmqadmin" => at.is_none() || self.is_carried(&call, place),
                _ => is_start && !writes,
            };
            if !is_read {
                sheet
                    .alone(place, Concern::Container)
                    .said(format!("{program} …"))
                    .note("hacc starts the program by a script of its own");
            }
        }
    }

    fn is_carried(&self, call: &Invocation<'_>, at: Span) -> bool {
        let next = self.defined.get(self.defined.partition_point(|place| place.start < at.start));
        next.is_some_and(|place| place.start < at.end) || call.args.iter().any(|word| among(OF_A_JOIN, word.raw()))
    }

    /// Commands for brokers, in any script of the folder.
    pub(super) fn commands(&self, sheet: &mut Sheet) {
        for file in self.of.adopted.folder.files.iter().filter(|file| file.kind == Kind::Shell) {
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
                    statement.said(format!(
                        "{} {}…",
                        call.program,
                        verb.map(|verb| format!("{verb} ")).unwrap_or_default()
                    ));
                }
            }
        }
    }

    fn instruction(&self, member: &Member, instruction: &Instruction, known: &[&str], sheet: &mut Sheet) {
        let at = instruction.span;
        let said = format!("{:?} …", instruction.keyword).to_uppercase();
        match instruction.keyword {
            Keyword::Copy | Keyword::Add if member.files.iter().any(|used| used.from == at) => {}
            Keyword::Run | Keyword::Cmd | Keyword::Entrypoint => {
                if let Some(script) = instruction.script() {
                    self.script(script, Some(at), known, sheet);
                } else {
                    let words: Vec<&str> =
                        instruction.words().iter().map(|word: &dockerfile::Value| word.text.as_str()).collect();
                    self.words(&words, at, known, sheet);
                }
            }
            Keyword::Env => {
                // The cookie becomes a secret.
                let is_carried = |name: &str| is_of_the_node(name) || name == "RABBITMQ_ERLANG_COOKIE";
                for pair in instruction.pairs().iter().filter(|pair| !is_carried(&pair.name.value)) {
                    sheet.alone(pair.name.span, Concern::Container).said(format!("ENV {}", pair.name.value));
                }
            }
            Keyword::From => {
                let image = instruction.words().first().map_or("", |word| word.text.as_str());
                if program_of_image(image) != Some(member.program) {
                    sheet.alone(at, Concern::Container).note("hacc uses the official image of the program");
                }
            }
            Keyword::Copy | Keyword::Add => drop(sheet.alone(at, Concern::Container)),
            Keyword::Onbuild | Keyword::Unknown => drop(sheet.alone(at, Concern::Container).said(said)),
            // These describe the image, or how its program runs.
            Keyword::Arg
            | Keyword::Expose
            | Keyword::Healthcheck
            | Keyword::Label
            | Keyword::Maintainer
            | Keyword::Shell
            | Keyword::Stopsignal
            | Keyword::User
            | Keyword::Volume
            | Keyword::Workdir => {}
        }
    }

    /// `entrypoint` and `command`.
    fn start(&self, member: &Member, service: &Service, known: &[&str], sheet: &mut Sheet) {
        let all: Vec<&Text> =
            [&service.entrypoint, &service.command].into_iter().flatten().flat_map(|of| &of.words).collect();
        let Some(first) = all.first() else { return };
        if member.program != Program::Consul || !all.iter().any(|word| word.masked() == "agent") {
            return self.words(&all.iter().map(|word| word.masked()).collect::<Vec<_>>(), first.span, known, sheet);
        }
        for (n, word) in all.iter().enumerate().filter(|(_, word)| word.masked().starts_with('-')) {
            let option = word.masked().trim_start_matches('-');
            let next = all.get(n + 1).map(|next| next.masked()).filter(|next| !next.starts_with('-'));
            let (name, value) = option.split_once('=').unwrap_or((option, next.unwrap_or("true")));
            let name = name.replace('-', "_");
            if !among(OF_CONSUL, &name) {
                consul_setting(&name, value, word.span, sheet);
            }
        }
    }

    /// A command that no shell reads.
    fn words(&self, words: &[&str], at: Span, known: &[&str], sheet: &mut Sheet) {
        let Some(program) = words.first().and_then(|first| first.rsplit('/').next()) else { return };
        match words {
            [_, "-c" | "-ec" | "-lc", text, ..] if among("ash bash sh", program) => {
                if let Some(script) = inline(text) {
                    self.script(&script, Some(at), known, sheet);
                }
            }
            _ if among(OF_A_START, program) || known.contains(&program) || words[0].starts_with('-') => {}
            _ => drop(
                sheet
                    .alone(at, Concern::Container)
                    .said(format!("{program} …"))
                    .note("hacc starts the program by a script of its own"),
            ),
        }
    }
}
