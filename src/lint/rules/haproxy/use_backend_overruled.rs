use crate::lint::haproxy::{effects, others};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Effect;
use crate::system::line::haproxy::HaproxyEffect;

/// HAProxy reads all `http-request` rules before the first `use_backend`, in any order of lines.
pub const RULE: Rule = Rule {
    name: "use-backend-overruled",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/use-backend-overruled.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    by_route(context, sink);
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

/// A `use_backend` after one with a wider condition or none, or the first of two `default_backend` lines.
fn by_route(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context) {
        let help = match effect {
            HaproxyEffect::Overruled => "give each `use_backend` a condition, and write one `default_backend`",
            HaproxyEffect::Covered => "write the narrower condition first, or correct one of them",
            _ => continue,
        };
        sink.finding("HAProxy never chooses a backend by this line")
            .level(Level::Warning)
            .label(line.at, "has no effect")
            .labels(others(line, &["applies to all its clients"]))
            .note("the first `use_backend` that matches decides, and otherwise the last `default_backend`")
            .help_in_files(help)
            .emit();
    }
}
