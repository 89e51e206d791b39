use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink, effects};
use crate::system::line::consul::ConsulEffect;

/// The name of a Consul node has other characters than letters, digits and `-`.
pub const RULE: Rule = Rule {
    name: "node-name-not-in-dns",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/node-name-not-in-dns.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for ((), lines) in effects::consul(context, |effect| (*effect == ConsulEffect::NameNotInDns).then_some(())) {
        sink.finding("this node name is no DNS label")
            .confidence(Confidence::Possible)
            .labels(lines.labels("the node name", ""))
            .note("Consul warns at each start that DNS cannot find the node")
            .help_in_files("write only letters, digits and `-`")
            .emit();
    }
}
