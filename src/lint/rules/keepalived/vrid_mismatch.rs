use std::collections::BTreeSet;

use rustc_hash::FxHashSet;

use crate::lint::members::{Disagreement, has_all_members, known, said, vip_words};
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::Form;

/// Members of one VIP must have the same VRID.
pub const RULE: Rule = Rule {
    name: "vrid-mismatch",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vrid-mismatch.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let written = system.vrrps.values().filter(|_| system.form == Form::Files);
    let uses: FxHashSet<_> = written.map(|claim| (claim.unit, claim.vrid.known().copied())).collect();
    for group in context.groups() {
        let vrids = said(context, group, |claim| {
            // keepalived ignores an instance with a VRID out of range; `vrid-out-of-range` reports it.
            known(&claim.vrid, claim.span).filter(|(vrid, ..)| (1..=255).contains(vrid))
        });
        let Some(split) = Disagreement::of(&vrids, |vrid| format!("VRID {vrid}")) else { continue };
        let vip = vip_words(context, group);
        let claims = || group.members.iter().map(|id| &system.vrrps[*id]);
        // Another instance of a member can have the most common VRID.
        let is_free = |vrid: &&i64| {
            claims().all(|claim| claim.vrid.known() == Some(*vrid) || !uses.contains(&(claim.unit, Some(**vrid))))
        };
        let free = std::iter::once(&split.expected).chain(&split.others).find(is_free);
        let in_files = free.map(|vrid| Fix {
            title: format!("use VRID {vrid} everywhere"),
            safe: has_all_members(system, group),
            edits: vrids
                .iter()
                .filter(|own| own.value != *vrid)
                .map(|own| (own.span, vrid.to_string()))
                .collect::<BTreeSet<_>>()
                .into_iter()
                .collect(),
        });
        sink.finding(format!("members of {vip} have different VRIDs: {}", split.values(ToString::to_string)))
            .labels(split.places.iter().cloned())
            .note(format!(
                "all of them hold {vip} at the same time, and clients reach any of them: each member ignores adverts \
                 with another VRID, and assumes that the others are down"
            ))
            .help(format!("write one VRID everywhere, for instance {}, or leave it out", split.expected))
            .help_in_files(format!(
                "write one `virtual_router_id` everywhere, for instance {}",
                free.unwrap_or(&split.expected)
            ))
            .fix(split.fix(format!("use VRID {} everywhere", split.expected), &split.expected.to_string()))
            .fix_in_files(in_files)
            .emit();
    }
}
