use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::nginx::NginxEffect;

/// The servers behind nginx get the name of an upstream as `Host`, or two `Host` headers.
pub const RULE: Rule = Rule {
    name: "host-header-invalid",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/host-header-invalid.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let by_name = effects::nginx(context, |effect| match effect {
        NginxEffect::UpstreamAsHost(name) if !name.contains('.') => Some(name.contains('_')),
        _ => None,
    });
    for (is_invalid, lines) in by_name {
        let finding = sink
            .finding("the servers get the name of the upstream as `Host`")
            .labels(lines.labels("sent as `Host` by default", "defined here"))
            .help_in_files("write `proxy_set_header Host $host;` beside `proxy_pass`");
        if is_invalid {
            finding
                .confidence(Confidence::Likely)
                .note("Tomcat, Django and other servers answer 400: a host name cannot contain `_`")
                .emit();
        } else {
            finding
                .level(Level::Advice)
                .confidence(Confidence::Possible)
                .note("links that the application builds from `Host` lead nowhere")
                .emit();
        }
    }
    for ((), lines) in effects::nginx(context, |effect| (*effect == NginxEffect::HostTwice).then_some(())) {
        sink.finding("the servers get two `Host` headers")
            .labels(lines.labels("adds a second one", "the first one"))
            .note("most servers answer 400: a second `proxy_set_header` does not replace the first")
            .help_in_files("remove one of them")
            .emit();
    }
}
