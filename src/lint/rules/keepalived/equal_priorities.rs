use std::collections::BTreeMap;

use crate::lint::members::{Places, known, said, vip_words};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// Two members of a VIP with the same priority: the files do not decide between them.
pub const RULE: Rule = Rule {
    name: "equal-priorities",
    level: Level::Warning,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/equal-priorities.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for group in context.groups() {
        let priorities = said(context, group, |claim| {
            // What is out of range is `priority-out-of-range`, not a tie.
            known(&claim.priority, claim.span).filter(|(priority, ..)| (1..=254).contains(priority))
        });
        let mut ties: BTreeMap<i64, (usize, Places<'_>)> = BTreeMap::new();
        for one in &priorities {
            let (members, places) = ties.entry(one.value).or_insert_with(|| (0, Places::new()));
            *members += 1;
            places.add(one.span, one.name);
        }
        let vip = vip_words(context, group);
        for (priority, (members, places)) in ties.into_iter().rev().filter(|(_, (members, _))| *members > 1) {
            sink.finding(format!("{members} members of {vip} have priority {priority}"))
                .labels(places.labels(|who| format!("{}: priority {priority}", crate::lint::members::names(who))))
                .note(
                    "the member that starts first gets the VIP and keeps it; only where two hold it at the same \
                     moment, the higher IP address wins. The files do not show where the VIP is, and it can change \
                     with every restart",
                )
                .help_in_files("give each member its own `priority`, the preferred one the highest")
                .help(
                    "give each member its own priority, the preferred one the highest (254, 251, 248, …), or leave \
                     them out",
                )
                .emit();
        }
    }
}
