use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Ignored;

/// Script security without a user for the scripts: keepalived 1.3 or newer removes them, unless the machine has its default user
/// (`get_default_script_user` in `notify.c`; seen with 2.2.7).
pub const RULE: Rule = Rule {
    name: "script-user-missing",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/script-user-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = rustc_hash::FxHashSet::default();
    for claim in context.system.ignored.values() {
        let Ignored::User(security) = claim.why else { continue };
        // One user is enough for all scripts of a file.
        if !seen.insert(security) {
            continue;
        }
        let unit = &context.system.units[claim.unit].name.value;
        sink.finding(format!("keepalived may not run the check `{}`: no user is set for it", claim.word.value))
            .confidence(Confidence::Likely)
            .label(security, "needs `script_user` too")
            .label(claim.word.span, "removed if the machine has no user `keepalived_script`")
            .note(format!(
                "`{unit}` keeps the VIP when its service is dead: with script security, keepalived removes scripts \
                 without a user, and few machines have the default one"
            ))
            .help_in_files("write `script_user root` in `global_defs`, or the name of a user who may run the script")
            .emit();
    }
}
