use crate::lint::haproxy::{effects, others};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::haproxy::HaproxyEffect;

/// Settings that HAProxy ignores in `mode tcp`, with a warning when it starts.
pub const RULE: Rule = Rule {
    name: "setting-needs-http",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/setting-needs-http.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context) {
        let HaproxyEffect::NeedsHttp { is_minor } = *effect else { continue };
        sink.finding("this setting needs `mode http`, but the section is in `mode tcp`")
            .level(if is_minor { Level::Advice } else { Level::Warning })
            .confidence(if is_minor { Confidence::Possible } else { Confidence::Certain })
            .label(line.at, "ignored")
            .labels(others(line, &["`mode tcp`, which is also the default", "ignored too"]))
            .note("HAProxy forwards the bytes without reading requests, and only logs a warning when it starts")
            .help_in_files("write `mode http` in this section, or remove the setting")
            .emit();
    }
}
