use std::cmp::Ordering;

use rustc_hash::FxHashSet;

use crate::derive::Group;
use crate::derive::availability::{Election, Member};
use crate::lint::members::{How, list, name_of, place, priority_words, vip_words};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::system::{Fact, Form, Id, Ignored, Unit, VrrpClaim};

/// A failed check does not move the VIP.
pub const RULE: Rule = Rule {
    name: "vip-never-moves",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vip-never-moves.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    // `tracked-script-undefined` reports these: their scripts do not count.
    let ignored = context.system.ignored.values().filter(|ignored| matches!(ignored.why, Ignored::Script(_)));
    let ignored: FxHashSet<Id<Unit>> = ignored.map(|ignored| ignored.unit).collect();
    for group in context.groups() {
        if group.members.iter().any(|id| ignored.contains(&context.system.vrrps[*id].unit)) {
            continue;
        }
        let election = Election::of(context.system, &group.members, None);
        let members = election.members();
        // Out of range: keepalived uses another number, and other rules report it.
        if members.len() < 2 || !members.iter().all(|member| member.is_certain) {
            continue;
        }
        let resting = election.resting().iter().enumerate();
        let failing = resting.filter_map(|(place, holder)| Some((place, holder, worst(holder)?)));
        let stays = |(place, _, (_, failed)): &(usize, _, (_, i64))| election.challenger(*place, *failed).is_none();
        if let Some((_, holder, worst)) = failing.into_iter().find(stays)
            // keepalived ignores the weights of this priority, which `priority-out-of-range` reports.
            && (context.system.form == Form::Topology || holder.claim.priority.known() != Some(&255))
        {
            report(context, sink, group, members, holder, worst);
        }
    }
}

/// The failure that leaves the highest priority: its weight, and the priority after it. `None`: every failure puts the
/// member into FAULT, and it releases the VIP.
fn worst<'a>(member: &Member<'a>) -> Option<(&'a Fact<i64>, i64)> {
    let weights = member.weights().flatten().filter_map(|fact| Some((fact, *fact.known()?)));
    weights
        .filter(|(_, weight)| *weight != 0)
        .map(|(fact, weight)| (fact, member.without(weight)))
        .max_by_key(|(_, failed)| *failed)
}

fn report(
    context: &Context<'_>,
    sink: &mut Sink,
    group: &Group<VrrpClaim>,
    members: &[Member<'_>],
    holder: &Member<'_>,
    (fact, failed): (&Fact<i64>, i64),
) {
    let system = context.system;
    let (name, vip) = (name_of(system, holder.claim), vip_words(context, group));
    let weight = fact.known().copied().unwrap_or_default();
    let others = || members.iter().filter(|member| !std::ptr::eq(member.claim, holder.claim));
    let patient: Vec<_> = others().filter(|member| member.waits && member.well() > failed).collect();
    let base = holder.claim.priority.known().copied().unwrap_or_default();
    let sum = if weight < 0 { format!("{base}{weight}") } else { format!("{base}, without its bonus of {weight}") };
    // What fails, in words: HAProxy, or something else that is tracked.
    let track = holder.claim.tracks.iter().find(|track| std::ptr::eq(&raw const track.weight, fact));
    let what = track.and_then(|track| track.name.known()).map_or_else(
        || ("its service fails".to_owned(), "the failed check".to_owned(), "every connection to the VIP is refused"),
        |name| {
            (
                format!("`{name}` fails"),
                format!("the failure of `{name}`"),
                "clients connect to a member that should not have the VIP",
            )
        },
    );
    let reason = if patient.is_empty() {
        let best = others().map(Member::well).max().unwrap_or_default();
        let compare = if failed == best { "equal to" } else { "still above" };
        format!("after {}, its priority is {failed} ({sum}), {compare} that of the best other member ({best})", what.1)
    } else if !patient.iter().any(|member| member.has_nopreempt()) {
        format!("after {}, its priority is {failed}, but another instance of its sync group keeps its rank", what.1)
    } else {
        let waiting = list(patient.iter().map(|member| format!("`{}`", name_of(system, member.claim))));
        format!(
            "after {}, its priority is {failed}, but with nopreempt, the VIP does not move to {waiting} while `{name}` \
             still sends adverts",
            what.1
        )
    };
    let mut draft = sink
        .finding(format!("{vip} stays on `{name}` when {}", what.0))
        .label(place(fact, holder.claim.span), format!("weight {weight} here"))
        .label(
            place(&holder.claim.priority, holder.claim.span),
            format!("`{name}`: priority {base} here, {failed} after the failure"),
        );
    for member in others().take(3) {
        let span = place(&member.claim.priority, member.claim.span);
        let (other, well, own) = (name_of(system, member.claim), member.well(), priority_words(member));
        let text = match well.cmp(&failed) {
            Ordering::Less => format!("`{other}`: {own}: {failed} > {well}, so the VIP stays"),
            Ordering::Equal => format!("`{other}`: {own}: no more than {failed}, so the VIP stays"),
            Ordering::Greater => format!("`{other}`: {own}, but it waits"),
        };
        draft = draft.label(span, text);
    }
    for member in patient.iter().take(3).filter(|member| member.claim.nopreempt.is_written()) {
        draft = draft.label(member.claim.nopreempt.span(), "waits until the active member is down");
    }
    let weights: Vec<&Fact<i64>> = members.iter().flat_map(|member| member.weights().flatten()).collect();
    let written: std::collections::BTreeSet<_> = weights.iter().filter(|w| w.is_written()).map(|w| w.span()).collect();
    let all_written = weights.iter().all(|weight| How::of(weight) == How::Written || weight.known() == Some(&0));
    let title = "set the weight to 0: a failed check is a FAULT";
    let fix = |text: &str| {
        (all_written && !written.is_empty()).then(|| Fix {
            title: title.to_owned(),
            safe: false,
            edits: written.iter().map(|span| (*span, text.to_owned())).collect(),
        })
    };
    // Of several weights, a small one can be meant to count only together with others.
    let is_minor = system.form == Form::Files && track.is_some() && holder.claim.weights().count() > 1;
    draft.level(if is_minor { Level::Warning } else { Level::Error })
// Another member may have files elsewhere.
        .confidence(if system.form == Form::Files { Confidence::Likely } else { Confidence::Certain })
        .note(format!("{} until you stop `{name}`: {reason}", what.2))
        .help(
            "leave the weight out: a failed check then puts the member into FAULT, and the VIP moves at once; or write \
             nopreempt=#false and a weight larger than the gap between the priorities",
        )
        .help_in_files(format!(
            "remove the `weight`: a failed check then puts the member into FAULT, and the VIP moves at once; or {}write \
             a weight larger than the gap between the priorities",
            if members.iter().any(Member::has_nopreempt) { "remove `nopreempt`, and " } else { "" }
        ))
        .fix(fix("0"))
        .fix_in_files(fix("0"))
        .emit();
}
