use crate::lint::members::{Disagreement, known, said, vip_words};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Form;

/// Only some members of a VIP take it back after a recovery.
pub const RULE: Rule = Rule {
    name: "nopreempt-mismatch",
    level: Level::Warning,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/nopreempt-mismatch.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for group in context.groups() {
        let files = context.system.form == Form::Files;
        let members = group.members.iter().map(|id| &context.system.vrrps[*id]);
        let lowest = members.filter_map(|claim| claim.priority.known()).min().copied();
        let waits = said(context, group, |claim| {
            // keepalived ignores nopreempt there, which is a finding of its own.
            let cleared =
                claim.state.known().is_some_and(|state| state == "MASTER") || claim.priority.known() == Some(&255);
            // A member with the lowest priority never takes the VIP back. In files it often has no nopreempt.
            let last = files && claim.priority.known().is_some_and(|priority| lowest == Some(*priority));
            known(&claim.nopreempt, claim.span).filter(|(waits, ..)| !(*waits && cleared || !waits && last))
        });
        let word = |waits: &bool| {
            if *waits { "leaves the VIP where it is (nopreempt)" } else { "takes the VIP back" }.to_owned()
        };
        let Some(split) = Disagreement::of(&waits, word) else { continue };
        sink.finding(format!("only some members of {} take it back after a recovery", vip_words(context, group)))
            .confidence(Confidence::Likely)
            .labels(split.places.iter().cloned())
            .note("where the VIP is after a failure depends on which member failed: some take it back, others do not")
            .help_in_files("write `nopreempt` and `state BACKUP` for every member, or remove `nopreempt` everywhere")
            .help("write nopreempt= once, on the `vip` node, or leave it out: hacc then sets it for all members")
            .emit();
    }
}
