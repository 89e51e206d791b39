use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use crate::lint::secrets::Identity;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Component, Fact, Id, LoginClaim, Origin, UserClaim};

/// A program logs in with a user, a password or a vhost that the brokers do not have.
pub const RULE: Rule = Rule {
    name: "login-refused",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: true,
    page: include_str!("../../../../docs/rules/login-refused.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut users: FxHashMap<Id<Component>, BTreeMap<&str, Vec<&UserClaim>>> = FxHashMap::default();
    for claim in system.users.values() {
        users.entry(claim.cluster).or_default().entry(&claim.name.value).or_default().push(claim);
    }
    let mut vhosts: FxHashMap<Id<Component>, Vec<&str>> = FxHashMap::default();
    for claim in system.vhosts.values() {
        vhosts.entry(claim.cluster).or_default().push(&claim.name.value);
    }
    for claim in system.logins.values() {
        let Some(known) = users.get(&claim.cluster) else { continue };
        let vhosts = vhosts.get(&claim.cluster).map_or(&[][..], Vec::as_slice);
        match claim.user.known().map(|user| (user, known.get(user.as_str()))) {
            Some((user, None)) => no_user(claim, user, known, sink),
            Some((_, Some(same))) => {
                wrong_password(context, claim, same, sink);
                if claim.vhost.known().is_some_and(|vhost| vhosts.contains(&vhost.as_str())) {
                    no_permission(context, claim, same, sink);
                } else {
                    no_vhost(claim, vhosts, sink);
                }
            }
            None => no_vhost(claim, vhosts, sink),
        }
    }
}

/// How a missing user or vhost counts. An operator can add one by hand, but hardly one that looks like a slip.
fn weight(claim: &LoginClaim, is_slip: bool) -> (Level, Confidence) {
    match (claim.is_closed, is_slip) {
        (true, true) => (Level::Error, Confidence::Likely),
        (false, false) => (Level::Warning, Confidence::Possible),
        _ => (Level::Warning, Confidence::Likely),
    }
}

fn no_permission(context: &Context<'_>, claim: &LoginClaim, same: &[&UserClaim], sink: &mut Sink) {
    let Some(vhost) = claim.vhost.known().filter(|_| claim.is_closed) else { return };
    if same.iter().filter_map(|user| user.vhost).any(|id| context.system.vhost(id) == vhost) {
        return;
    }
    sink.finding(format!("`{}` opens vhost `{vhost}`, without a permission there", claim.by))
        .level(Level::Warning)
        .confidence(Confidence::Likely)
        .label(claim.vhost.span(), format!("vhost `{vhost}`"))
        .label(same[0].name.span, "its user")
        .note("the brokers close the connection: `access to vhost refused`")
        .help_in_files("add a permission for this user and this vhost")
        .emit();
}

fn no_user(claim: &LoginClaim, user: &str, known: &BTreeMap<&str, Vec<&UserClaim>>, sink: &mut Sink) {
    let Some(first) = known.values().flatten().next() else { return };
    let near = crate::suggest::closest(user, known.keys().copied());
    // An operator can add users by hand, but does not add `guest` again.
    let (level, confidence) = weight(
        claim,
        user == "guest" && (claim.is_closed || first.tags.origin == Origin::Default && first.tags.known().is_some())
            || near.is_some(),
    );
    sink.finding(format!("`{}` logs in as `{user}`, and the brokers have no such user", claim.by))
        .level(level)
        .confidence(confidence)
        .label(claim.user.span(), format!("as `{user}`"))
        .label(first.name.span, format!("the brokers have `{}`", first.name.value))
        .note("the brokers refuse the connection: ACCESS_REFUSED")
        .help_in_files(format!("write `{}`, or add the user", near.unwrap_or(&first.name.value)))
        .emit();
}

fn wrong_password(context: &Context<'_>, claim: &LoginClaim, same: &[&UserClaim], sink: &mut Sink) {
    let value = |fact: &Fact<String>| Identity::of(context, fact, None);
    let Some(given) = value(&claim.password) else { return };
    let right: Vec<_> = same.iter().filter_map(|user| Some((value(&user.password)?, &user.password))).collect();
    let first = right.first().map(|(_, first)| first.span()).or(claim.wrong_hash);
    let Some(first) = first.filter(|_| right.iter().all(|(right, _)| *right != given)) else { return };
    sink.finding(format!("`{}` logs in with another password than the brokers have", claim.by))
        .label(claim.password.span(), "this password")
        .level(weight(claim, true).0)
        .label(first, "that of the user")
        .note("the brokers refuse the connection: ACCESS_REFUSED")
        .help_in_files("write the same password, or one variable in both places")
        .emit();
}

fn no_vhost(claim: &LoginClaim, vhosts: &[&str], sink: &mut Sink) {
    let Some(vhost) = claim.vhost.known().filter(|vhost| !vhosts.is_empty() && !vhosts.contains(&vhost.as_str()))
    else {
        return;
    };
    let near = crate::suggest::closest(vhost, vhosts.iter().copied());
    let (level, confidence) = weight(claim, claim.vhost.is_written() && (near.is_some() || vhost == "/"));
    sink.finding(format!("`{}` opens vhost `{vhost}`, which the brokers do not have", claim.by))
        .level(level)
        .confidence(confidence)
        .label(claim.vhost.span(), format!("vhost `{vhost}`"))
        .note("the brokers close the connection: vhost not found")
        .help_in_files(format!("write `{}`, or add the vhost", near.or(vhosts.first().copied()).unwrap_or("/")))
        .emit();
}
