use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// Compose 2.24 to 2.39 refuse what an included file and the including one both define.
pub const RULE: Rule = Rule {
    name: "service-defined-twice",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/service-defined-twice.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for redefined in context.system.redefined.values() {
        sink.finding(format!("two files define the {}", redefined.what))
            // Later releases merge them, and projects rely on that.
            .confidence(Confidence::Possible)
            .label(redefined.own, "here")
            .label(redefined.included, "and in a file that this one includes")
            .note("Compose 2.24 to 2.39 refuse the project: \"conflicts with imported resource\"")
            .help_in_files("remove one of them; or change the included one with an override file under `include`")
            .emit();
    }
}
