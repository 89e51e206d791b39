use crate::lint::members::{Places, name_of, names, place, vip_words};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};

/// A recovered member takes the VIP back at once.
pub const RULE: Rule = Rule {
    name: "preempts-at-once",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/preempts-at-once.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for group in context.groups().filter(|group| group.members.len() > 1) {
        let mut places = Places::new();
        for claim in group.members.iter().map(|id| &system.vrrps[*id]) {
            let delays = claim.preempt_delay.known().is_some_and(|delay| *delay > 0);
            if claim.nopreempt.known() == Some(&false) && !delays {
                places.add(place(&claim.nopreempt, claim.span), name_of(system, claim));
            }
        }
        let labels = places.labels(|who| format!("{} takes the VIP back", names(who)));
        if labels.is_empty() {
            continue;
        }
        sink.finding(format!(
            "{} moves back at once when a member with a higher priority has recovered",
            vip_words(context, group)
        ))
        .confidence(Confidence::Possible)
        .labels(labels)
        .note(
            "every recovery is a second outage: all connections are interrupted again, although the VIP was on a \
             healthy member",
        )
        .help_in_files(
            "write `nopreempt` and `state BACKUP` for every member: the VIP then stays until its member fails; or \
             `preempt_delay 60` or more",
        )
        .help("leave nopreempt out: the VIP then stays until its member fails; or write preempt-delay=\"60s\" or more")
        .emit();
    }
}
