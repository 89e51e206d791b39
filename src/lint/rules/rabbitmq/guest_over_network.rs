use std::collections::BTreeMap;

use rustc_hash::FxHashSet;

use crate::lint::brokers::{Cluster, weak_login};
use crate::lint::members::{few, names};
use crate::lint::settings::Settings;
use crate::lint::{Category, Check, Confidence, Context, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Component, Form, Id, SettingClaim};

/// The user that attackers try first, or a broker that accepts this user from every machine.
pub const RULE: Rule = Rule {
    name: "guest-over-network",
    level: Level::Error,
    category: Category::WeakLogin,
    proof: Proof::Harmless,
    from_absence: false,
    page: include_str!("../../../../docs/rules/guest-over-network.md"),
    check: Check::Both(check),
};

/// Keys of the programs that a broker asks for a user, one after the other.
const BACKENDS: [&str; 6] = [
    "auth_backends.1",
    "auth_backends.1.authn",
    "auth_backends.2",
    "auth_backends.2.authn",
    "auth_backends.3",
    "auth_backends.3.authn",
];

/// Clusters with the same mistake.
#[derive(Default)]
struct Alike<'a> {
    names: Vec<&'a str>,
    places: Vec<(Span, String)>,
    /// Whether one of them lifts the limit to its own machine.
    open: bool,
}

impl<'a> Alike<'a> {
    fn add(&mut self, name: &'a str, places: impl IntoIterator<Item = (Span, String)>) {
        self.names.push(name);
        for place in places {
            if !self.places.contains(&place) {
                self.places.push(place);
            }
        }
    }
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let settings = context.settings();
    let files = system.form == Form::Files;
    let mut guests: BTreeMap<Id<Component>, Vec<Span>> = BTreeMap::new();
    for user in system.users.values().filter(|user| user.name.value == "guest" && user.name.span.is_some()) {
        guests.entry(user.cluster).or_default().push(user.name.span);
    }
    let users: FxHashSet<Id<Component>> =
        system.users.values().filter(|user| user.name.span.is_some()).map(|user| user.cluster).collect();
    let (mut having, mut letting) = (Vec::new(), Alike::default());
    for cluster in context.broker_clusters() {
        let open = open(settings, cluster);
        let guests = guests.remove(&cluster.id).unwrap_or_default();
        match open {
            None if guests.is_empty() => {}
            // Without another user, RabbitMQ itself creates `guest`, with the password `guest`.
            Some(claim) if guests.is_empty() && files => {
                let other = users.contains(&cluster.id)
                    || asks_another_program(settings, cluster)
                    || !cluster.brokers.iter().all(|broker| broker.known.first_user);
                if !other {
                    let text = "this user has the password `guest` until you delete it".to_owned();
                    letting.add(cluster.name, [(claim.key.span, text)]);
                }
            }
            Some(claim) if guests.is_empty() => undeclared(cluster, claim, sink),
            open => {
                // In files, one habit is one finding.
                if having.is_empty() || !files {
                    having.push(Alike::default());
                }
                let Some(alike) = having.last_mut() else { continue };
                alike.open |= open.is_some();
                let text = "the name that attackers try first".to_owned();
                let places = guests.into_iter().map(|span| (span, text.clone()));
                let open = open.map(|claim| (claim.key.span, "and it can log in from every machine".to_owned()));
                alike.add(cluster.name, places.chain(open));
            }
        }
    }
    for alike in having {
        has_guest(alike, weak_login(system.form), sink);
    }
    if !letting.names.is_empty() {
        let verb = if letting.names.len() == 1 { "lets" } else { "let" };
        sink.finding(format!("{} {verb} the user `guest` log in from every machine", names(&letting.names)))
            .level(weak_login(system.form))
            .confidence(Confidence::Likely)
            .labels(few(letting.places.into_iter()))
            .note("any machine can read and delete every queue: RabbitMQ creates `guest` as an administrator")
            .help_in_files("leave the line out, and create a user with another name and a random password")
            .emit();
    }
}

/// The line by which a cluster accepts `guest` from every machine.
fn open<'a>(settings: &Settings<'a>, cluster: &Cluster<'_>) -> Option<&'a SettingClaim> {
    let lines = [("loopback_users", "none"), ("loopback_users.guest", "false")];
    lines
        .iter()
        .find_map(|(key, value)| settings.get(cluster.id, key).filter(|claim| claim.value.value.line() == *value))
}

/// Whether the broker leaves it to another program to accept users, such as LDAP: then its own `guest` does not count.
fn asks_another_program(settings: &Settings<'_>, cluster: &Cluster<'_>) -> bool {
    let backends = BACKENDS.iter().filter_map(|key| settings.get(cluster.id, key));
    let names: Vec<String> = backends.map(|claim| claim.value.value.line()).collect();
    !names.is_empty() && !names.iter().any(|name| name.contains("internal"))
}

fn undeclared(cluster: &Cluster<'_>, claim: &SettingClaim, sink: &mut Sink) {
    sink.finding(format!("`{}` lets the user `guest` log in from every machine", cluster.name))
        .level(Level::Warning)
        .confidence(Confidence::Likely)
        .label(claim.key.span, "this user is not declared")
        .note(
            "if an operator adds `guest` by hand, or imports definitions with this user, any machine can log in with it",
        )
        .help("leave it out: other users can log in from every machine without it")
        .emit();
}

fn has_guest(alike: Alike<'_>, level: Level, sink: &mut Sink) {
    let verb = if alike.names.len() == 1 { "has" } else { "have" };
    let note = if alike.open {
        "attackers try this name first, and can then read and delete every queue"
    } else {
        "attackers try this name first, and the official image accepts it from every machine; RabbitMQ from a package \
         accepts it only from its own machine, so clients are refused"
    };
    sink.finding(format!("{} {verb} the user `guest`", names(&alike.names)))
        .level(level)
        .labels(few(alike.places.into_iter()))
        .note(note)
        .help("declare a user with another name")
        .help_in_files("create a user with another name and a random password, and delete `guest`")
        .emit();
}
