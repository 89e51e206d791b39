use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Ignored;

/// A `track_script` that names no script that is defined before it (`alloc_track_script` in `vrrp_track.c`; seen with 2.2.7).
pub const RULE: Rule = Rule {
    name: "tracked-script-undefined",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/tracked-script-undefined.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut seen = rustc_hash::FxHashSet::default();
    for claim in context.system.ignored.values() {
        let Ignored::Script(near) = &claim.why else { continue };
        let word = &claim.word;
        if !seen.insert(word.span) {
            continue;
        }
        let name = &word.value;
        let draft = match near {
            Some(near) if near.value == *name => sink
                .finding(format!("the script `{name}` is tracked before it is defined"))
                .label(word.span, "not known here")
                .label(near.span, "defined after its use")
                .help_in_files("move the `vrrp_script` block above the `vrrp_instance`"),
            Some(near) => sink
                .finding(format!("the tracked script `{name}` is not defined"))
                .label(word.span, "no script has this name")
                .label(near.span, format!("this one is called `{}`", near.value))
                .help_in_files(format!("write one name at both places, without spaces, such as `{name}`")),
            None => sink
                .finding(format!("the tracked script `{name}` is not defined"))
                .label(word.span, "no script has this name")
                .help_in_files(format!("define it above the `vrrp_instance`: `vrrp_script {name} {{ … }}`")),
        };
        let unit = &context.system.units[claim.unit].name.value;
        draft
            .note(format!(
                "`{unit}` keeps the VIP when its service is dead: keepalived logs \"track script {name} not found, \
                 ignoring\", and runs without the check"
            ))
            .emit();
    }
}
