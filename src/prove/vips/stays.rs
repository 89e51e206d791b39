//! Why a member keeps the VIP although its HAProxy has failed.

use crate::derive::availability::{Member, is_reversed};
use crate::source::Span;
use crate::system::watch::Health;
use crate::system::{Fact, Form, Id, System, VrrpClaim};

use crate::prove::cause::{Explanation, name};
use crate::prove::fault::{Fault, Thing};
use crate::prove::search::{Failed, Search};

/// The cause in words, its place with a label, and the change that prevents it.
type Cause = (String, (Span, String), &'static str);

/// The story of a holder that does not serve.
pub(in crate::prove) fn stays(
    search: &Search<'_, '_>,
    group: usize,
    holder: Id<VrrpClaim>,
    set: &[Failed],
    refused: String,
) -> Explanation {
    let system = search.system();
    if let Some(mut said) = super::unheld(search, group, set) {
        said.steps.push(refused);
        return said;
    }
    let own = &system.vrrps[holder];
    let members = search.of.elections[group].members();
    let Some(member) = members.iter().find(|member| std::ptr::eq(member.claim, own)) else {
        return Explanation::default();
    };
    let best = members.iter().filter(|other| !std::ptr::eq(other.claim, own)).max_by_key(|other| other.well());
    // The story tells of the first fault of each thing.
    let told = set.iter().find(|(thing, _)| *thing == Thing::Unit(own.unit)).map(|(_, fault)| *fault);
    let needed = if told == Some(Fault::Hangs) { Health::Hung } else { Health::Ended };
    let failing = || own.weights().enumerate().filter(|(n, _)| own.notices(*n, needed));
    let (why, label, help) = match failing().find(|(n, _)| !own.unused.contains(n)) {
        Some((_, weight)) => too_light(system, member, weight, best),
        None => match failing().next() {
            Some((n, _)) => (
                "keepalived ignores its check".to_owned(),
                (place(own, n), "never runs for this instance".to_owned()),
                "`hacc lint` tells why keepalived ignores it",
            ),
            None => unnoticed(system, own),
        },
    };
    let keeps = format!("`{}` keeps the VIP: {why}", name(system, own));
    let mut said = Explanation { steps: vec![keeps], labels: vec![label], help: help.to_owned() };
    // A better check alone would not help.
    let is_light =
        |weight: i64| weight != 0 && best.is_some_and(|best| best.waits || best.well() <= member.without(weight));
    let mut weights = own.weights().enumerate().filter(|(n, _)| own.notices(*n, Health::Ended));
    if failing().next().is_none()
        && let Some((_, weight)) = weights.find(|(_, weight)| weight.known().copied().is_some_and(is_light))
    {
        let (why, label, help) = too_light(system, member, weight, best);
        said.steps.push(format!("it would also keep it if the check failed: {why}"));
        said.labels.push(label);
        said.help = format!("{}; and {help}", said.help);
    }
    said.steps.push(refused);
    said
}

/// Nothing that the member tracks fails.
fn unnoticed(system: &System, own: &VrrpClaim) -> Cause {
    let program = system.program(own.unit).info().title;
    let program =
        if system.form == Form::Files && system.units[own.unit].listens.is_empty() { "the service" } else { program };
    let help = match (system.form, &own.check) {
        (Form::Files, _) => {
            "track a `vrrp_script` that fails without an answer: `curl -fs -m 1 http://127.0.0.1:PORT/PAGE`"
        }
        (_, None) => "remove `check #false`",
        _ if system.proxy_title(own) == "nginx" => "remove script=: hacc's own check sends nginx a request",
        (_, Some(_)) => "remove script=: hacc's own check asks HAProxy through its socket",
    };
    if let Some(n) = (0..own.weights().count()).find(|n| own.notices(*n, Health::Ended)) {
        let label = (place(own, n), "passes for a process that does not answer".to_owned());
        return ("its check only looks for the process or its port".to_owned(), label, help);
    }
    match own.tracked().position(|(_, _, check)| check.is_some()) {
        Some(n) => (format!("its check passes without {program}"), (place(own, n), "exits with 0".to_owned()), help),
        None => (format!("its keepalived does not check {program}"), (own.span, "no check".to_owned()), help),
    }
}

/// A check fails, and its weight does not move the VIP.
fn too_light(system: &System, member: &Member<'_>, weight: &Fact<i64>, best: Option<&Member<'_>>) -> Cause {
    let own = member.claim;
    let why = match (weight.known(), best) {
        _ if is_reversed(weight) => "with `reverse`, a failed check does not lower its priority".to_owned(),
        _ if own.priority.known() == Some(&255) => "with priority 255, keepalived ignores weights".to_owned(),
        (None, _) if own.synced.is_some_and(|id| !system.sync_groups[id].weighs) => {
            "in a sync group, keepalived ignores a check with a weight".to_owned()
        }
        (Some(value), Some(best)) => {
            let (failed, other) = (member.without(*value), name(system, best.claim));
            if best.waits && best.well() > failed {
                let cause = if best.has_nopreempt() { "`nopreempt`" } else { "its sync group" };
                format!("`{other}` has a higher priority ({}), but {cause} makes it wait", best.well())
            } else {
                format!("its priority only falls from {} to {failed}, and `{other}` has {}", member.well(), best.well())
            }
        }
        _ => "a failed check only lowers its priority, and no other member takes over".to_owned(),
    };
    let value = weight.known().map_or_default(|value| format!(" {value}"));
    let label = (
        Some(weight.span()).filter(|at| at.is_some()).unwrap_or(own.span),
        format!("`{}`: weight{value}", name(system, own)),
    );
    let help = if system.form == Form::Files {
        "remove `weight`: then a failed check releases the VIP"
    } else {
        "remove weight=: then a failed check releases the VIP"
    };
    (why, label, help)
}

/// The place of the tracked thing of this number.
fn place(own: &VrrpClaim, n: usize) -> Span {
    own.tracked().nth(n).map(|(_, name, _)| name.span()).filter(|at| at.is_some()).unwrap_or(own.span)
}
