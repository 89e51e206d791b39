use std::cmp::Reverse;

use crate::derive::availability::Member;
use crate::lint::members::{Places, name_of, names, place, priority_words, vip_words};
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::schema::clipped;
use crate::system::VrrpClaim;

/// The priority decides, not `state`: a member that does not own the address starts as BACKUP, and waits as long with
/// MASTER as without (measured with keepalived 2.1.5 to 2.3.4). So `state MASTER` is misleading if another member has a
/// higher priority.
pub const RULE: Rule = Rule {
    name: "state-misleads",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/state-misleads.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for group in context.groups() {
        group.members.iter().for_each(|id| unknown(context, &system.vrrps[*id], sink));
        let claims = || group.members.iter().map(|id| &system.vrrps[*id]);
        let masters: Vec<&VrrpClaim> =
            claims().filter(|claim| claim.state.known().is_some_and(|state| state == "MASTER")).collect();
        let Some(first) = masters.first() else { continue };
        let vip = vip_words(context, group);
        if masters.len() > 1 {
            let mut places = Places::new();
            for claim in &masters {
                places.add(place(&claim.state, claim.span), name_of(system, claim));
            }
            sink.finding(format!("{} members of {vip} have state MASTER", masters.len()))
                .level(Level::Advice)
                .confidence(Confidence::Possible)
                .labels(places.labels(|who| format!("{}: MASTER", names(who))))
                .note(
                    "the files do not show which member gets the VIP: all start as BACKUP, and the highest priority \
                     wins",
                )
                .help("leave state= out: all members start as BACKUP")
                .help_in_files("write `state BACKUP` for every member")
                .emit();
            continue;
        }
        // Out of range: keepalived uses another number.
        let member = |claim| Some(Member::of(system, claim)).filter(|member| member.is_certain);
        let Some(own) = member(first) else { continue };
        let best = claims().filter_map(member).max_by_key(|member| (member.well(), Reverse(member.claim.unit)));
        let Some(best) = best.filter(|best| best.well() > own.well()) else { continue };
        let (name, other) = (name_of(system, first), name_of(system, best.claim));
        sink.finding(format!("`{name}` has state MASTER, but `{other}` gets {vip}"))
            .confidence(Confidence::Likely)
            .label(place(&first.state, first.span), "MASTER here")
            .label(place(&first.priority, first.span), format!("`{name}`: {}", priority_words(&own)))
            .label(
                place(&best.claim.priority, best.claim.span),
                format!("`{other}`: {}, which wins", priority_words(&best)),
            )
            .note(
                "an operator who trusts the file looks at the wrong machine: keepalived starts every member as BACKUP, \
                 and the highest priority wins",
            )
            .help(format!("leave state= out, and write prefer=\"{name}\" if `{name}` should hold the VIP"))
            .help_in_files(format!("write `state BACKUP` there, or give `{name}` the highest priority"))
            .fix(first.state.is_written().then(|| start(first, "\"BACKUP\"", false)))
            .fix_in_files(first.state.is_written().then(|| start(first, "BACKUP", false)))
            .emit();
    }
}

/// A word that keepalived does not know: it then starts as BACKUP (seen with 2.2.7 and 2.3.3).
fn unknown(context: &Context<'_>, claim: &VrrpClaim, sink: &mut Sink) {
    const KNOWN: [&str; 2] = ["BACKUP", "MASTER"];
    let Some(state) = claim.state.known().filter(|state| !KNOWN.contains(&state.as_str())) else { return };
    let name = name_of(context.system, claim);
    sink.finding(format!("`{name}` has the state `{}`, which keepalived does not know", clipped(state)))
        .label(place(&claim.state, claim.span), "not a state")
        .note("keepalived writes a warning to its log and starts as BACKUP")
        .help("leave state= out: the priority decides which member holds the VIP")
        .help_in_files("write `state BACKUP`: the priority decides which member holds the VIP")
        .fix(claim.state.is_written().then(|| start(claim, "\"BACKUP\"", true)))
        .fix_in_files(claim.state.is_written().then(|| start(claim, "BACKUP", true)))
        .emit();
}

/// Replaces the state by that in which keepalived starts.
fn start(claim: &VrrpClaim, state: &str, safe: bool) -> Fix {
    let title = if safe { "write the state in which keepalived starts" } else { "start as BACKUP, as all members do" };
    Fix { title: title.to_owned(), safe, edits: vec![(claim.state.span(), state.to_owned())] }
}
