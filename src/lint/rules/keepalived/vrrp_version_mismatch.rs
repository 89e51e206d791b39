use crate::lint::members::{Disagreement, known, said, vip_words};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// Members of a VIP must use the same version of VRRP.
pub const RULE: Rule = Rule {
    name: "vrrp-version-mismatch",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vrrp-version-mismatch.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for group in context.groups() {
        let versions = said(context, group, |claim| known(&claim.version, claim.span));
        let Some(split) = Disagreement::of(&versions, |version| format!("VRRP version {version}")) else { continue };
        let vip = vip_words(context, group);
        sink.finding(format!("members of {vip} use different versions of VRRP"))
            .labels(split.places.iter().cloned())
            .note(format!("all of them hold {vip} at the same time, because they drop adverts of the other version"))
            .help(format!("write version={} everywhere, or leave it out", split.expected))
            .help_in_files(format!("write `vrrp_version {}` in `global_defs` of every member", split.expected))
            .fix_in_files(split.fix(format!("use version {} everywhere", split.expected), &split.expected.to_string()))
            .fix(split.fix(format!("use version {} everywhere", split.expected), &split.expected.to_string()))
            .emit();
    }
}
