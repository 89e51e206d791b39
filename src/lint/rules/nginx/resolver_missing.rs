use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::nginx::NginxEffect;

/// nginx has to look a host up for each request, and has no `resolver` that knows it.
pub const RULE: Rule = Rule {
    name: "resolver-missing",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/resolver-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let missing = effects::nginx(context, |effect| match effect {
        NginxEffect::NoResolver { is_certain } => Some(*is_certain),
        _ => None,
    });
    for (is_certain, lines) in missing {
        let finding = sink
            .finding("nginx has no `resolver` for this host")
            .labels(lines.labels("has a variable, so it is looked up for each request", ""))
            .note("nginx starts, but answers 502 (no resolver defined)")
            .help_in_files("add a `resolver`; in Docker: `resolver 127.0.0.11 valid=10s;`");
        if is_certain {
            finding.emit();
        } else {
            finding.level(Level::Warning).confidence(Confidence::Likely).emit();
        }
    }
    for ((), lines) in effects::nginx(context, |effect| (*effect == NginxEffect::ResolverOutsideDocker).then_some(())) {
        sink.finding("this `resolver` does not know the names of containers")
            .level(Level::Warning)
            .labels(lines.labels("not the DNS server of Docker", "a service"))
            .note("nginx starts, but answers 502 (could not be resolved)")
            .help_in_files("write `resolver 127.0.0.11 valid=10s;`")
            .emit();
    }
}
