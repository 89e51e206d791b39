use crate::lint::members::{by_place, names, place};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::schema;

/// A delay that keepalived ignores: longer than 1000 s, or together with nopreempt, state MASTER or strict mode (seen
/// with 2.1.5 to 2.3.4).
pub const RULE: Rule = Rule {
    name: "preempt-delay-ignored",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/preempt-delay-ignored.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let range = schema::range("haproxy/vip", "preempt-delay");
    let found = by_place(context, |claim| {
        let delay = *claim.preempt_delay.known().filter(|delay| **delay > 0)?;
        let here = place(&claim.preempt_delay, claim.span);
        let (why, at) = if !range.contains(delay) {
            ("longer than 1000s", here)
        } else if claim.nopreempt.known() == Some(&true) {
            ("nopreempt: this member never takes the VIP back", claim.nopreempt.span())
        } else if claim.state.known().is_some_and(|state| state == "MASTER") {
            ("state MASTER: this member does not wait", claim.state.span())
        } else if claim.strict.known() == Some(&true) {
            ("strict mode: the VRRP standard has no delay", claim.strict.span())
        } else {
            return None;
        };
        Some((here, (why, at)))
    });
    for (span, (why, at), who) in found {
        sink.finding(format!("keepalived ignores the preempt-delay of {}", names(&who)))
            .help_in_files(
                "write a `preempt_delay` of up to 1000 and `state BACKUP`, without `nopreempt`; or `nopreempt` alone",
            )
            .label(span, if at == span { "at most 1000s" } else { "ignored" })
            .label(at, why)
            .note("the member takes the VIP back at once; with nopreempt, never")
            .help(
                "write nopreempt=#false and a preempt-delay of up to 1000s, or nopreempt=#true without a delay; leave \
                 state= out",
            )
            .emit();
    }
}
