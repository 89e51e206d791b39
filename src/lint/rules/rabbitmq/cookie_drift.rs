use std::collections::BTreeMap;

use crate::lint::members::{How, few, names, place};
use crate::lint::secrets::{Identity, certainly_differ};
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Component, CookieClaim, Effect, Id, System};

/// Brokers of one cluster have to share one Erlang cookie.
pub const RULE: Rule = Rule {
    name: "cookie-drift",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/cookie-drift.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    random(system, sink);
    for group in &context.derived.cookie_groups {
        let mut camps: BTreeMap<Identity, Vec<&CookieClaim>> = BTreeMap::new();
        for claim in group.members.iter().map(|id| &system.cookies[*id]) {
            if let Some(identity) = Identity::of(context, &claim.cookie, None) {
                camps.entry(identity).or_default().push(claim);
            }
        }
        if camps.len() < 2 {
            continue;
        }
        let at = |claim: &CookieClaim| place(&claim.cookie, system.units[claim.unit].name.span);
        let size = |camp: &[&CookieClaim]| (camp.len(), std::cmp::Reverse(camp.iter().map(|claim| at(claim)).min()));
        let Some(expected) = camps.iter().max_by_key(|(_, camp)| size(camp)).map(|(identity, _)| identity.clone())
        else {
            continue;
        };
        let mut labels: Vec<(bool, Span, String)> = Vec::new();
        let mut odd: Vec<&str> = Vec::new();
        let mut edits = Some(BTreeMap::new());
        for (identity, camp) in &camps {
            let mut places: BTreeMap<Span, Vec<&str>> = BTreeMap::new();
            for claim in camp {
                let name = system.units[claim.unit].name.value.as_str();
                places.entry(at(claim)).or_default().push(name);
                if *identity != expected {
                    odd.push(name);
                    let text = expected.reference(context).filter(|_| How::of(&claim.cookie) == How::Written);
                    match (&mut edits, text, claim.cookie.is_written()) {
                        (Some(edits), Some(text), true) => {
                            edits.insert(at(claim), text);
                        }
                        (edits, ..) => *edits = None,
                    }
                }
            }
            labels.extend(places.into_iter().map(|(span, who)| {
                (*identity == expected, span, format!("{}: {}", names(&who), identity.words(context)))
            }));
        }
        labels.sort();
        let identities: Vec<&Identity> = camps.keys().collect();
        let surely = certainly_differ(context, &identities);
        let cluster = group.members.first().map(|id| system.units[system.cookies[*id].unit].component);
        let cluster = cluster.map_or("", |id| system.components[id].name.value.as_str());
        let message =
            if surely { "do not all have the same cookie" } else { "get their cookies from different places" };
        sink.finding(format!("the brokers of `{cluster}` {message}"))
            .level(if surely { Level::Error } else { Level::Warning })
            .labels(labels.into_iter().map(|(_, span, text)| (span, text)))
            .note(format!(
                "{}some clients connect to an empty broker; {} cannot join the cluster, but will start alone after a \
                 minute or two, and pass every connection check",
                if surely { "" } else { "if the values differ, " },
                names(&odd)
            ))
            .help("remove cookie= at the node: it then has the cookie of the cluster")
            .help_in_files("write the same cookie for all of them, and restart those that had another one")
            .fix(edits.filter(|_| surely).map(|edits| Fix {
                title: "use the cluster's cookie everywhere".to_owned(),
                safe: true,
                edits: edits.into_iter().collect(),
            }))
            .emit();
    }
}

/// Containers without a cookie, in a cluster with other brokers.
fn random(system: &System, sink: &mut Sink) {
    let mut given: BTreeMap<Id<Component>, &CookieClaim> = BTreeMap::new();
    for claim in system.cookies.values() {
        given.entry(system.units[claim.unit].component).or_insert(claim);
    }
    let mut without: BTreeMap<Id<Component>, Vec<Span>> = BTreeMap::new();
    for line in system.lines.values().filter(|line| line.effect == Effect::RandomCookie) {
        let unit = &system.units[line.unit];
        let Some(other) = given.get(&unit.component) else {
            without.entry(unit.component).or_default().push(line.at);
            continue;
        };
        let name = &system.units[other.unit].name;
        sink.finding(format!("`{}` does not get the cookie of its cluster", unit.name.value))
            .label(line.at, "Erlang makes a random one for it")
            .label(place(&other.cookie, name.span), format!("the cookie of `{}`", name.value))
            .note("some clients connect to an empty broker: it cannot join the cluster, but starts alone")
            .help_in_files("give it the same cookie as the others")
            .emit();
    }
    for (cluster, places) in without.into_iter().filter(|(cluster, _)| system.components[*cluster].units.len() > 1) {
        sink.finding(format!("the brokers of `{}` get no common cookie", system.components[cluster].name.value))
            .labels(few(places.into_iter().map(|at| (at, "Erlang makes a random one for it".to_owned()))))
            .note("the brokers refuse each other, and start alone")
            .help_in_files(
                "give all of them the same `RABBITMQ_ERLANG_COOKIE`, or the same file \
                 `/var/lib/rabbitmq/.erlang.cookie`",
            )
            .emit();
    }
}
