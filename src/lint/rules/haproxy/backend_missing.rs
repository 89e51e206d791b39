use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Effect;

/// HAProxy does not start if a `use_backend` or `default_backend` names a section that no file has.
pub const RULE: Rule = Rule {
    name: "backend-missing",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/backend-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for line in context.system.lines.values() {
        let Effect::NoBackend { name } = &line.effect else { continue };
        sink.finding(format!("there is no backend `{name}`"))
            .confidence(Confidence::Likely)
            .label(line.at, "no `backend` or `listen` has this name")
            .note("HAProxy refuses its configuration: after the next restart, no port of this balancer is open")
            .help_in_files(format!("add `backend {name}`, or write the name of another one"))
            .emit();
    }
}
