//! What an earlier generation lets clients do, and the present one does not.

use std::collections::{BTreeMap, BTreeSet};

use crate::diff::Side;
use crate::emit::{Artifact, Tree, private_files, private_name};
use crate::redact::{NOT_SHOWN, WITHHELD};
use crate::system::{Access, FirewallOwner, System};
use crate::values::{Part, permits_all_of};

/// The secrets, users, rights and connections that `earlier` admits and `present` refuses, in words.
pub fn revoked(present: &Side, earlier: &Side) -> BTreeSet<String> {
    let (now, then) = (&present.checked.system, &earlier.checked.system);
    // Only the side that a change leads to lists them, and that can be either.
    let is_replaced = |name: &String| [present, earlier].iter().any(|side| side.secrets.changed.contains(name));
    let is_removed = |name: &String| now.secrets.values().all(|secret| secret.name.value != *name);
    let secrets = then.secrets.values().map(|secret| &secret.name.value).filter(|of| is_replaced(of) || is_removed(of));
    let mut all = Vec::from_iter(secrets.map(|name| format!("the earlier value of the secret `{name}`")));
    let private = private_files(then).map(|file| (private_name(&file.value), file.value.clone()));
    let keys = then.tls_files().into_iter().filter(|files| files.issued_name().is_none()).filter_map(|files| files.key);
    let files = private.chain(keys.map(|file| (Part::Key.name(&file.value), file.value)));
    all.extend(files.filter(|(name, _)| is_replaced(name)).map(|(_, path)| format!("the earlier content of `{path}`")));
    let kept = protections(then);
    all.extend(
        protections(now).into_iter().filter(|(what, is_on)| *is_on && kept.get(what) == Some(&false)).map(|of| of.0),
    );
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

/// The files in which `earlier` has a password of the topology's text that `present` lacks. `masked` is `earlier` without them.
pub fn written_passwords(present: &Tree, earlier: &Tree, masked: &Tree) -> BTreeSet<String> {
    let has_other = |masked: &Artifact| {
        let [now, then] = [present, earlier].map(|tree| tree.get(masked.path()).map_or_default(Artifact::text));
        let (text, kept) = (masked.text(), BTreeSet::from_iter(now.lines()));
        let starts = text.lines().filter_map(|line| line.split_once(NOT_SHOWN).or_else(|| line.split_once(WITHHELD)));
        let starts: BTreeSet<&str> = starts.map(|(start, _)| start).collect();
        then.lines().any(|line| !kept.contains(line) && starts.iter().any(|start| line.starts_with(start)))
    };
    let files = masked.iter().filter(|file| !file.secret && has_other(file));
    files.map(|file| format!("an earlier password in `{}`", file.path())).collect()
}

/// For each way in, whether the topology closes it.
fn protections(system: &System) -> BTreeMap<String, bool> {
    let mut all = BTreeMap::new();
    for host in system.hosts.values() {
        // Rules that hacc has loaded stay for a generation from before it did.
        all.insert(
            format!("connections to {} past hacc's firewall", host.name.value),
            host.firewall != FirewallOwner::External,
        );
    }
    for (id, component) in system.components.iter() {
        let (name, tls) = (&component.name.value, system.tls_of(id));
        let members =
            system.member_tls.contains_key(&id) || tls.is_some_and(|tls| tls.inter_node.known() == Some(&true));
        all.insert(format!("plain text at `{name}`"), members || tls.is_some());
        all.insert(format!("members of `{name}` without a certificate"), members);
    }
    for claim in system.consuls.values() {
        let name = &system.components[claim.cluster].name.value;
        all.insert(format!("clients of `{name}` without a token"), claim.acl.secret().is_some());
        all.insert(format!("agents of `{name}` without a gossip key"), claim.gossip.secret().is_some());
    }
    all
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
