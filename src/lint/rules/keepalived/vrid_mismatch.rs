use crate::lint::members::{Disagreement, known, said, vip_words};
use crate::lint::{Check, Context, Level, Rule, Sink};

/// Members of one VIP must have the same VRID.
pub const RULE: Rule = Rule {
    name: "vrid-mismatch",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/vrid-mismatch.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for group in context.groups() {
        let vrids = said(context, group, |claim| {
            // keepalived ignores an instance with a VRID out of range; `vrid-out-of-range` reports it.
            known(&claim.vrid, claim.span).filter(|(vrid, ..)| (1..=255).contains(vrid))
        });
        let Some(split) = Disagreement::of(&vrids, |vrid| format!("VRID {vrid}")) else { continue };
        let vip = vip_words(context, group);
        sink.finding(format!("members of {vip} have different VRIDs: {}", split.values(ToString::to_string)))
            .labels(split.places.iter().cloned())
            .note(format!(
                "all of them hold {vip} at the same time, and clients reach any of them: each member ignores adverts \
                 with another VRID, and assumes that the others are down"
            ))
            .help(format!("write one VRID everywhere, for instance {}, or leave it out", split.expected))
            .help_in_files(format!("write one `virtual_router_id` everywhere, for instance {}", split.expected))
            .fix(split.fix(format!("use VRID {} everywhere", split.expected), &split.expected.to_string()))
            .fix_in_files(split.fix(format!("use VRID {} everywhere", split.expected), &split.expected.to_string()))
            .emit();
    }
}
