//! What an earlier generation lets clients do, and the present one does not.

use std::collections::{BTreeMap, BTreeSet};

use crate::diff::Side;
use crate::system::{Access, System};
use crate::values::permits_all_of;

/// The passwords, users, rights and sources that `earlier` admits and `present` refuses, in words.
pub fn revoked(present: &Side, earlier: &Side) -> BTreeSet<String> {
    let (now, then) = (&present.checked.system, &earlier.checked.system);
    let declared = then.secrets.values().map(|secret| &secret.name.value);
    let replaced = declared.filter(|name| earlier.secrets.changed.contains(*name));
    let mut all = Vec::from_iter(replaced.map(|name| format!("the earlier value of the secret `{name}`")));
    let granted = grants(now);
    for (grant, extent) in grants(then) {
        all.extend(granted.get(&grant).is_none_or(|left| !left.covers(extent)).then_some(grant));
    }
    for admit in &then.admits {
        let left = now.admits.iter().filter(|of| of.to.value == admit.to.value).flat_map(|of| &of.sources);
        let gone = admit.sources.iter().filter(|source| !left.clone().any(|of| of.contains(*source)));
        all.extend(gone.map(|source| format!("the connections from {source} to `{}`", admit.to.value)));
    }
    all.iter().map(|line| earlier.shown(line).into_owned()).collect()
}

/// How much of something a user has.
#[derive(Clone, Copy)]
enum Extent<'a> {
    Whole,
    Names(&'a str),
    /// `None`: the service does not say it.
    Access(Option<Access>),
}

impl Extent<'_> {
    fn covers(self, other: Self) -> bool {
        match (self, other) {
            (Self::Names(pattern), Self::Names(other)) => permits_all_of(pattern, other),
            (Self::Access(Some(access)), Self::Access(Some(other))) => access >= other,
            _ => true,
        }
    }
}

fn grants(system: &System) -> BTreeMap<String, Extent<'_>> {
    let mut all = BTreeMap::new();
    let user = |name: &str, id| format!("the user `{name}` of `{}`", system.components[id].name.value);
    let login = |user: &str, secret| format!("{user} with the secret `{}`", system.secrets[secret].name.value);
    for claim in system.users.values() {
        let user = user(&claim.name.value, claim.cluster);
        all.extend(claim.password.secret().map(|secret| (login(&user, secret), Extent::Whole)));
        let tags = claim.tags.known().into_iter().flat_map(|tags| tags.split([' ', ','])).filter(|tag| !tag.is_empty());
        all.extend(tags.map(|tag| (format!("the tag {tag} of {user}"), Extent::Whole)));
        let Some((vhost, may)) = claim.vhost.zip(claim.permission.as_ref()) else { continue };
        for (right, names) in [("configure", &may.configure), ("write", &may.write), ("read", &may.read)] {
            let grant = format!("the earlier {right}= of {user} in the vhost `{}`", system.vhost(vhost));
            all.extend((!permits_all_of("", &names.value)).then_some((grant, Extent::Names(&names.value))));
        }
    }
    for (id, claim) in system.operations.iter().flat_map(|(id, of)| of.logins.iter().map(move |login| (*id, login))) {
        let user = user(&claim.user.value, id);
        all.extend(claim.password.secret().map(|secret| (login(&user, secret), Extent::Whole)));
        let database = claim.database.as_ref().map_or_default(|name| format!(" to `{}`", name.value));
        let access = Extent::Access(claim.access.map(|access| access.value));
        all.insert(format!("the earlier access of {user}{database}"), access);
    }
    all
}
