use crate::lint::members::{Disagreement, known, said, vip_words};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// Members of one VIP have different names for its instance. The VIP works, but scripts and operators look for one
/// name.
pub const RULE: Rule = Rule {
    name: "instance-name-drift",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/instance-name-drift.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for group in context.groups() {
        let instances = said(context, group, |claim| known(&claim.instance, claim.span));
        let Some(split) = Disagreement::of(&instances, |name| format!("\"{name}\"")) else { continue };
        sink.finding(format!(
            "members of {} have different names for its instance: {}",
            vip_words(context, group),
            split.values(|name| format!("\"{name}\""))
        ))
        .confidence(Confidence::Possible)
        .labels(split.places.iter().cloned())
        .note(
            "the VIP works, because VRRP does not send the name; but logs, notify scripts and files have different \
             names for one VIP",
        )
        .help_in_files("use one name for the `vrrp_instance` of every member")
        .help("write instance= once, on the `vip` node, or leave it out")
        .emit();
    }
}
