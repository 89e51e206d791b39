use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Ignored;

/// A sync group that names an instance which does not exist (`vrrp_sync_set_group` in `vrrp_sync.c`; seen with 2.2.7).
pub const RULE: Rule = Rule {
    name: "sync-group-incomplete",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/sync-group-incomplete.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = rustc_hash::FxHashSet::default();
    for claim in context.system.ignored.values() {
        let Ignored::Instance(group) = &claim.why else { continue };
        let word = &claim.word;
        if !seen.insert(word.span) {
            continue;
        }
        sink.finding(format!("the sync group `{}` contains `{}`, which does not exist", group.value, word.value))
            .label(word.span, "no `vrrp_instance` has this name")
            .label(group.span, "the group")
            .note(
                "after a failure, the VIPs of the group can be on different machines: keepalived ignores the name, and \
                 moves that VIP alone",
            )
            .help_in_files("write the name of the `vrrp_instance` exactly as it is defined")
            .emit();
    }
}
