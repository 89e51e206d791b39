//! Commands of scripts that stop or remove a member.

use std::collections::BTreeMap;

use super::{Builder, Container};
use crate::readers::among;
use crate::readers::claims::scripts::started;
use crate::readers::folder::Tree;
use crate::readers::shell::{Arguments, BlockKind, Invocation, Script, Separator, Syntax, Word, read_text};
use crate::readers::started::Amendment;
use crate::source::Span;
use crate::system::{Engine, Gap, Id, Part, Unit};

/// The options of systemd's verbs. Other values count as names, which no member has.
const VERB: Syntax = Syntax { with_value: "signal t", operands_end: false };

/// The services of systemd that run Galera.
const GALERA: &str = "mariadb mysql mysqld";

const CAUSE: &str = "this command can stop a member, and its script does not start it again";

/// How many shells inside each other are followed.
const MAX_SHELLS: usize = 4;

/// The services of a machine that one command stops or starts.
struct Change {
    stops: bool,
    names: Vec<String>,
}

/// The command that stops each service.
type Stopped = BTreeMap<String, Span>;

/// Commands that run one after the other: their branch, loop or function, and how many ways out of the script precede them.
type Stretch = (Option<Span>, usize);

pub(super) fn gaps(builder: &Builder<'_>, containers: &[Container<'_>]) -> Vec<Gap> {
    let mut gaps = Vec::new();
    for container in containers {
        let Some(stop) = container.runtime.project.stops.get(container.runtime.service.name.masked()) else { continue };
        gaps.push(match line_of(builder, stop) {
            Some(at) => container.gap(at, "this command can stop a member"),
            None => container.gap(container.member.span, format!("`{}` may not run: {stop}", container.name())),
        });
    }
    let services = of_machines(builder);
    let system = &builder.system;
    let mut add = |part: Part, unit: Id<Unit>, names: &str| {
        let at = names.split(' ').find_map(|name| services.get(name));
        gaps.extend(at.filter(|_| builder.service_of(unit).is_none()).map(|at| Gap::new(part, *at, CAUSE)));
    };
    for (member, &unit) in builder.machines.members.iter().zip(&builder.units) {
        if !member.program.is_foreign() {
            add(Part::Unit(unit), unit, member.program.word());
        }
    }
    for claim in system.vrrps.values() {
        add(Part::Keepalived(claim.unit), claim.unit, "keepalived");
    }
    for (unit, member) in &system.databases {
        let names = match member.engine {
            Engine::Redis => "redis valkey",
            Engine::Sentinel => "redis-sentinel valkey-sentinel",
            Engine::Patroni => "patroni",
            Engine::Etcd => "etcd",
            Engine::Galera => GALERA,
            Engine::Mongo => "mongod",
        };
        add(Part::Unit(*unit), *unit, names);
    }
    gaps
}

/// The place of a command, if its file is among the sources.
fn line_of(builder: &Builder<'_>, stop: &Amendment) -> Option<Span> {
    let file = &builder.folder.files[builder.folder.number(&stop.source)?];
    let line = file.text.lines().nth(stop.line.checked_sub(1)?)?.trim();
    let place = file.text.substr_range(line)?;
    let at = |offset: usize| Some(file.span.start + u32::try_from(offset).ok()?);
    Some(Span::new(at(place.start)?, at(place.end)?))
}

fn of_machines(builder: &Builder<'_>) -> Stopped {
    let (mut all, mut automatic) = (Stopped::new(), None);
    for (number, file) in builder.folder.files.iter().enumerate() {
        let Tree::Shell(script) = &file.tree else { continue };
        let mut stretches = BTreeMap::new();
        follow(&mut stretches, script, (None, 0), 0);
        let own: Stopped = stretches.into_values().flatten().collect();
        // The proof follows the scripts that a program runs, such as a check that stops keepalived.
        if !own.is_empty()
            && !automatic.get_or_insert_with(|| started(builder.folder, builder.machines)).contains(&number)
        {
            all.extend(own);
        }
    }
    all
}

/// Only a start in the same stretch undoes a stop. `outer`, `depth`: where, and by how many shells, this script is handed on.
fn follow(all: &mut BTreeMap<Stretch, Stopped>, script: &Script, outer: Stretch, depth: usize) {
    let (mut exits, mut has_stopped) = (outer.1, false);
    for command in script.commands() {
        let (invocations, before) = (command.invocations(), command.before());
        let is_apart = |kind| matches!(kind, BlockKind::Branch | BlockKind::Function | BlockKind::Loop);
        let stretch = (command.blocks().find(|of| is_apart(of.kind)).map(|of| of.span).or(outer.0), exits);
        exits += usize::from(before != Separator::Or && invocations.iter().any(|of| among("exit return", &of.program)));
        // In `stop && start` both run, but not in `test && start`.
        has_stopped &= before == Separator::And;
        let is_optional = before == Separator::Or || (before == Separator::And && !has_stopped);
        // An outer script lists the commands of a substitution too.
        let is_new = depth == 0 || command.blocks().all(|block| block.kind != BlockKind::Substitution);
        if let Some(code) = command.handed_code().filter(|_| is_new && depth < MAX_SHELLS) {
            let inner = if is_optional { (Some(command.span()), exits) } else { stretch };
            follow(all, &read_text(&code).0, inner, depth + 1);
        }
        for Change { stops, names } in invocations.iter().filter_map(Change::of) {
            has_stopped |= stops;
            let stopped = all.entry(stretch).or_default();
            if stops {
                stopped.extend(names.into_iter().map(|name| (name, command.span())));
            } else if !is_optional {
                for name in &names {
                    stopped.remove(name);
                }
            }
        }
    }
}

impl Change {
    fn of(invocation: &Invocation<'_>) -> Option<Self> {
        let args = &invocation.args;
        match invocation.program.as_str() {
            _ if invocation.container.is_some() => None,
            "consul" if args.first()?.is("leave") => Some(Self { stops: true, names: vec!["consul".to_owned()] }),
            "galera_new_cluster" => Some(Self { stops: false, names: GALERA.split(' ').map(str::to_owned).collect() }),
            "service" => Self::of_service(*args.get(1)?, &args[..1], false),
            "systemctl" => {
                let arguments = Arguments::new(args, &VERB);
                let (verb, services) = arguments.operands.split_first()?;
                Self::of_service(*verb, services, arguments.has(&["now"]))
            }
            _ => None,
        }
    }

    /// `is_now`: `enable` also starts the services, and `disable` also stops them.
    fn of_service(verb: Word<'_>, services: &[Word<'_>], is_now: bool) -> Option<Self> {
        let stops = verb.is("stop") || is_now && (verb.is("disable") || verb.is("mask"));
        let starts = verb.is("start") || verb.is("restart") || is_now && verb.is("enable");
        let mut names = names_in(services);
        for name in &mut names {
            let length = name.trim_end_matches(".service").trim_end_matches("-server").len();
            name.truncate(length);
        }
        (stops || starts).then_some(Self { stops, names })
    }
}

/// All names that these words can have.
fn names_in(words: &[Word<'_>]) -> Vec<String> {
    let mut names = Vec::new();
    for word in words {
        names.extend(word.values().iter().flat_map(|one| one.value.split_whitespace()).map(str::to_owned));
    }
    names
}
