use rustc_hash::FxHashMap;

use crate::lint::members::at_most;
use crate::lint::proxies::{component, program, proxies, written};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Id, Program, Unit};
use crate::values::Version;

/// Before 2.0, each port of HAProxy accepts 2000 connections unless it has a `maxconn` of its own (`cfg_maxpconn` in `src/cfgparse.c`
/// of 1.9).
pub const RULE: Rule = Rule {
    name: "port-limit-of-old-release",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/port-limit-of-old-release.md"),
    check: Check::Files(check),
};

/// Connections.
const USUAL: i64 = 2_000;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let processes = context.process_by_unit();
    let mut narrow: FxHashMap<Id<Unit>, Vec<(Span, &str)>> = FxHashMap::default();
    for proxy in proxies(context).filter(|proxy| program(system, proxy.unit) == Program::Haproxy) {
        let version = component(system, proxy.unit).release.version.known();
        if proxy.maxconn.stated().is_none() && version.is_some_and(|version| *version < Version::new(2, 0, 0)) {
            narrow.entry(proxy.unit).or_default().push((proxy.span, &system.listens[proxy.listen].name));
        }
    }
    for (unit, process) in processes {
        let Some(ports) = narrow.get(unit) else { continue };
        let Some((at, most)) = written(&process.connections).zip(process.connections.known()) else { continue };
        if *most <= USUAL {
            continue;
        }
        sink.finding(format!("each port accepts only {USUAL} connections, not {most}"))
            .label(at, "applies to the whole process")
            .labels(at_most(
                5,
                ports.iter().map(|(span, name)| (*span, format!("`{name}` has no `maxconn` of its own"))),
            ))
            .note("further clients wait without an answer: HAProxy before 2.0 has this limit for each port")
            .help_in_files(format!("write `maxconn {most}` in `defaults` as well, or use a current release"))
            .emit();
    }
}
