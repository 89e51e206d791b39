use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::nginx::NginxEffect;

/// nginx can start before the containers whose names it needs, and nothing restarts it.
pub const RULE: Rule = Rule {
    name: "nginx-starts-too-early",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/nginx-starts-too-early.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for ((), lines) in effects::nginx(context, |effect| (*effect == NginxEffect::StartsEarly).then_some(())) {
        sink.finding("nginx can start before its servers have a name").confidence(Confidence::Likely).labels(lines.labels("looked up at the start", "has neither `depends_on` nor `restart`"))
 .note("nginx exits (host not found in upstream) and stays down: Docker knows a name only while its container runs").help_in_files("list these services in `depends_on`, and write `restart: unless-stopped`").emit();
    }
}
