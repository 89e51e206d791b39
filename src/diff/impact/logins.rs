//! Clients of the topology whose password changes at their server before they get it.

use std::collections::{BTreeMap, BTreeSet};

use crate::system::System;

use super::Side;
use super::outages::listed;

/// The secret of each login that has one password at a time, by server and user.
fn passwords(system: &System) -> BTreeMap<(&str, &str), &str> {
    let of_brokers = system.users.values().map(|user| (user.cluster, &user.name.value, &user.password));
    let of_services = system.operations.iter().flat_map(|(id, of)| {
        of.logins.iter().filter(|login| !login.overlaps).map(|login| (*id, &login.user.value, &login.password))
    });
    let named = of_brokers.chain(of_services).filter_map(|(id, user, password)| {
        let secret = &system.secrets[password.secret()?].name.value;
        Some(((system.components[id].name.value.as_str(), user.as_str()), secret.as_str()))
    });
    named.collect()
}

/// The components that stay and have such a password, each with its servers.
#[must_use]
pub fn locked_out<'a>(old: &'a Side, new: &Side) -> BTreeMap<&'a str, BTreeSet<&'a str>> {
    let (was, is) = (&old.checked.system, &new.checked.system);
    let (now, mut ending) = (passwords(is), BTreeMap::<&str, BTreeSet<&str>>::new());
    for (login, secret) in passwords(was) {
        if now.get(&login).is_some_and(|next| *next != secret || new.secrets.changed.contains(secret)) {
            ending.entry(secret).or_default().insert(login.0);
        }
    }
    let staying: BTreeSet<&str> = is.components.values().map(|of| of.name.value.as_str()).collect();
    let mut all: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    // The services of a database have its passwords in order to set them.
    let is_client = |id| was.operations.get(id).is_none_or(|of| of.logins.is_empty() && of.engine.is_none());
    for claim in was.applications.values().filter(|claim| claim.own.once.is_none() && is_client(&claim.application)) {
        let name = was.components[claim.application].name.value.as_str();
        let secrets = claim.env.iter().chain(&claim.own.url_secrets).filter_map(|(_, value)| value.secret());
        let servers = secrets.filter_map(|id| ending.get(was.secrets[id].name.value.as_str())).flatten();
        for server in servers.filter(|server| **server != name && staying.contains(name)) {
            all.entry(name).or_default().insert(server);
        }
    }
    all
}

pub(super) fn outages(old: &Side, new: &Side) -> Vec<String> {
    let tell = |(client, servers): (&str, BTreeSet<&str>)| {
        format!(
            "`{client}` cannot log in to {} from the change of the password there until each of its nodes has restarted. To \
             avoid that, declare a second user, and move `{client}` to it",
            listed(servers.iter().map(|name| format!("`{name}`")))
        )
    };
    locked_out(old, new).into_iter().map(tell).collect()
}
