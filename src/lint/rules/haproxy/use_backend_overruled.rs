use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::system::Effect;

/// HAProxy reads all `http-request` rules before the first `use_backend`, in any order of lines.
pub const RULE: Rule = Rule {
    name: "use-backend-overruled",
    level: Level::Advice,
    page: include_str!("../../../../docs/rules/use-backend-overruled.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for line in context.system.lines.values() {
        let Effect::Before { always } = line.effect else { continue };
        let confidence = if always { Confidence::Likely } else { Confidence::Possible };
        sink.finding("this rule ends requests before `use_backend` applies")
            .confidence(confidence)
            .label(line.at, if always { "applies to every request" } else { "applies first" })
            .labels(line.others.iter().map(|span| (*span, "read after it, although it is written before".to_owned())))
            .note("requests for this backend never arrive there: HAProxy reads all `http-request` rules first")
            .help_in_files("add a condition to the rule, which excludes the requests for the backend")
            .emit();
    }
}
