use std::collections::BTreeMap;

use crate::lint::members::{few, names};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;

/// A script that is mounted over the program that it calls.
pub const RULE: Rule = Rule {
    name: "script-starts-itself",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/script-starts-itself.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    // Several services can have one script.
    let mut found: BTreeMap<Span, Vec<(&str, Span)>> = BTreeMap::new();
    for service in context.system.services.values() {
        let name = context.system.units[service.unit].name.value.as_str();
        for again in &service.loops {
            found.entry(again.span).or_default().push((name, again.value));
        }
    }
    for (span, services) in found {
        let who: Vec<&str> = services.iter().map(|(name, _)| *name).collect();
        sink.finding(format!("the script of {} starts itself without end", names(&who)))
            .label(span, "this is the script itself")
            .labels(few(services.iter().map(|(_, mount)| (*mount, "the script replaces this file".to_owned()))))
            .note(
                "the program of the container never runs: each script waits for the next one, until the memory is full",
            )
            .help_in_files("mount the script at another path, such as `/start.sh`, and write that path as `entrypoint`")
            .emit();
    }
}
