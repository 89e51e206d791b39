use std::collections::BTreeMap;

use crate::derive::Group;
use crate::lint::members::{Disagreement, How, known, name_of, names, place, said, vip_words};
use crate::lint::secrets::{Identity, certainly_differ};
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::VrrpClaim;
use crate::values::AuthType;

/// Members of a VIP have to authenticate with the same secret, or not at all.
pub const RULE: Rule = Rule {
    name: "auth-mismatch",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/auth-mismatch.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for group in context.groups() {
        types(context, group, sink);
        let members = || group.members.iter().map(|id| &system.vrrps[*id]);
        // VRRPv3 and strict mode have no authentication; other rules report both.
        if members().any(|claim| claim.version.known() != Some(&2) || claim.strict.known() == Some(&true)) {
            continue;
        }
        let mut camps: BTreeMap<Option<Identity>, Vec<&VrrpClaim>> = BTreeMap::new();
        let mut certain = true;
        for claim in members() {
            let identity = Identity::of(context, &claim.auth, Some(8));
            certain &= identity.is_some() || claim.auth.stated().is_none();
            camps.entry(identity).or_default().push(claim);
        }
        if camps.len() < 2 || !certain {
            continue;
        }
        let identities: Vec<&Identity> = camps.keys().flatten().collect();
        let surely = camps.contains_key(&None) || certainly_differ(context, &identities);
        // If as many members have a password as have none, the password is taken to be right.
        let size = |identity: &Option<Identity>, camp: &[&VrrpClaim]| {
            (camp.len(), identity.is_some(), std::cmp::Reverse(camp.iter().map(|claim| span(claim)).min()))
        };
        let expected = camps.iter().max_by_key(|(identity, camp)| size(identity, camp));
        let Some(expected) = expected.map(|(identity, _)| identity.clone()) else { continue };
        let mut labels: Vec<(bool, Span, String)> = Vec::new();
        let mut edits = Some(Vec::new());
        for (identity, camp) in &camps {
            let mut at: BTreeMap<Span, Vec<&str>> = BTreeMap::new();
            for claim in camp {
                at.entry(span(claim)).or_default().push(name_of(system, claim));
                if *identity != expected {
                    let written = claim.auth.is_written();
                    let text = expected.as_ref().and_then(|identity| identity.reference(context));
                    match (&mut edits, written, text) {
                        (Some(edits), true, Some(text)) => edits.push((span(claim), text)),
                        (edits, ..) => *edits = None,
                    }
                }
            }
            for (span, who) in at {
                let what = identity.as_ref().map_or_else(|| "no authentication".to_owned(), |one| one.words(context));
                labels.push((*identity == expected, span, format!("{}: {what}", names(&who))));
            }
        }
        labels.sort();
        let vip = vip_words(context, group);
        let message =
            if surely { "have different passwords, or not all have one" } else { "may have different passwords" };
        sink.finding(format!("members of {vip} {message}"))
            .level(if surely { Level::Error } else { Level::Warning })
            .labels(labels.into_iter().map(|(_, span, text)| (span, text)))
            .note(format!(
                "all members hold {vip} at the same time: each drops adverts with another `auth_pass` (only the first \
                 8 characters count) or without one"
            ))
            .help("write auth=\"…\" once, on the `vip` node, and not at its members")
            .help_in_files("write the same `authentication` for every member, with `auth_type` and `auth_pass`")
            .fix(edits.filter(|edits| surely && !edits.is_empty()).map(|mut edits| {
                edits.sort();
                edits.dedup();
                Fix { title: "use one secret everywhere".to_owned(), safe: true, edits }
            }))
            .emit();
    }
}

/// Members that use different authentication types.
fn types(context: &Context<'_>, group: &Group<VrrpClaim>, sink: &mut Sink) {
    let types = said(context, group, |claim| {
        let shows = claim.version.known() == Some(&2) && claim.auth.stated().is_some();
        known(&claim.auth_type, claim.span).filter(|_| shows)
    });
    let word = |kind: &AuthType| match kind {
        AuthType::Pass => "PASS".to_owned(),
        AuthType::Ah => "AH".to_owned(),
    };
    let Some(split) = Disagreement::of(&types, |kind| format!("auth_type {}", word(kind))) else { return };
    let (vip, one) = (vip_words(context, group), word(&split.expected));
    sink.finding(format!("members of {vip} use different authentication types: {}", split.values(word)))
        .labels(split.places.iter().cloned())
        .note(format!("all members hold {vip} at the same time: each drops the adverts of the other type"))
        .help("leave auth-type= out: all members then use PASS")
        .help_in_files(format!("write `auth_type {one}` for every member"))
        .fix_in_files(split.fix(format!("use {one} everywhere"), &one))
        .fix(split.fix(format!("use {one} everywhere"), &format!("\"{one}\"")))
        .emit();
}

fn span(claim: &VrrpClaim) -> Span {
    if How::of(&claim.auth) == How::Written { place(&claim.auth, claim.span) } else { claim.span }
}
