use crate::lint::members::{by_place, names, place};
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};

/// Strict mode drops all packets to the VIP except VRRP (seen with keepalived's own firewall rules).
pub const RULE: Rule = Rule {
    name: "vrrp-strict",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vrrp-strict.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let found = by_place(context, |claim| {
        let strict = claim.strict.known() == Some(&true);
        strict.then(|| (place(&claim.strict, claim.span), claim.strict.is_written()))
    });
    for (span, written, who) in found {
        sink.finding(format!("in strict mode, clients cannot reach the VIP on {}", names(&who)))
            .label(span, "follows the VRRP standard exactly")
            .note(
                "every connection to the VIP times out: as the standard allows, keepalived adds firewall rules that \
                 drop all packets to it; it also ignores the password and preempt-delay",
            )
            .help("leave strict= out")
            .help_in_files("remove `vrrp_strict` and `strict_mode`")
            .fix(written.then(|| Fix {
                title: "turn strict mode off".to_owned(),
                safe: false,
                edits: vec![(span, "#false".to_owned())],
            }))
            .emit();
    }
}
