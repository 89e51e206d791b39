//! Users to whom the definitions of the brokers of a cluster give different passwords.
//!
//! Each hash has its own salt. So two hashes differ only if their salt is the same, or if a known password fits just one.

use std::collections::BTreeMap;

use rustc_hash::FxHashSet;

use super::super::hash;
use super::Checker;
use super::members::equal;
use crate::readers::among;
use crate::readers::folder::{File, Tree};
use crate::readers::json::Value as Json;
use crate::source::Span;
use crate::system::{Fact, Id, MemberValuesClaim, Unit, ValueKind};
use crate::values::SecretSource;

static PASSWORD: ValueKind = equal(
    "password of a user",
    false,
    "clients are refused after a restart: each broker that starts gives the user the password of its own file",
);

/// Passwords of the folder that are tried on each hash.
const MAX_TRIED: usize = 32;

/// The password of a user in the file of one broker.
struct Login<'f> {
    unit: Id<Unit>,
    value: Json<'f>,
    is_hash: bool,
}

/// What a login is known to be.
#[derive(PartialEq)]
enum Identity<'a> {
    Password(&'a str),
    /// None of the known passwords.
    Other,
    Hash(&'a str),
}

/// The text of definitions without white space, and without what [`Checker::passwords`] compares.
pub(super) fn without_passwords(file: &File) -> String {
    let written = |at: Span| {
        let (start, end) = (at.start.checked_sub(file.span.start)?, at.end.checked_sub(file.span.start)?);
        file.text.get(start as usize..end as usize)
    };
    let tree = match &file.tree {
        Tree::Json(tree) if tree.is_complete() => tree,
        _ => return file.text.split_whitespace().collect(),
    };
    let mut parts: Vec<&str> = Vec::new();
    for entry in tree.root().entries() {
        parts.push(entry.key.value);
        if entry.key.value != "users" {
            parts.extend(written(entry.value.span()));
            continue;
        }
        for field in entry.value.items().flat_map(Json::entries) {
            if !among("hashing_algorithm password password_hash", field.key.value) {
                parts.push(field.key.value);
                parts.extend(written(field.value.span()));
            }
        }
    }
    parts.into_iter().flat_map(str::split_whitespace).collect()
}

impl<'f> Checker<'_, 'f> {
    pub(super) fn passwords(&mut self, cluster: &[usize]) {
        let (mut users, mut seen) = (BTreeMap::<&str, Vec<Login<'f>>>::new(), FxHashSet::default());
        for broker in cluster.iter().map(|number| &self.brokers.all[*number]) {
            let [file] = broker.loaded_definitions()[..] else { continue };
            let (Tree::Json(tree), true) = (&file.tree, seen.insert(file.source)) else { continue };
            let unit = self.builder.units[broker.member];
            for user in tree.root().each("users") {
                let plain = user.get("password").map(|value| Login { unit, value, is_hash: false });
                let login = plain.or(user.get("password_hash").map(|value| Login { unit, value, is_hash: true }));
                // A script can replace a placeholder.
                let login = login.filter(|of| !of.value.text().contains(['$', '{', '<', '%']));
                if let Some((name, login)) = user.get("name").zip(login) {
                    users.entry(name.text()).or_default().push(login);
                }
            }
        }
        let written = self.builder.system.secrets.values().filter_map(|secret| match &secret.source {
            SecretSource::Literal(text) => Some(text.value.clone()),
            _ => None,
        });
        let written: Vec<String> = written.take(MAX_TRIED).collect();
        for (name, logins) in users.iter().filter(|(_, logins)| logins.len() > 1) {
            let plain = logins.iter().filter(|of| !of.is_hash).map(|of| of.value.text()).take(MAX_TRIED);
            let tried: Vec<&str> = plain.chain([*name]).chain(written.iter().map(String::as_str)).collect();
            let mut known = Vec::new();
            let values = identities(logins, &tried).into_iter().zip(logins).filter_map(|(identity, login)| {
                let identity = identity?;
                let number = known.iter().position(|other| *other == identity).unwrap_or(known.len());
                known.extend((number == known.len() && number < MAX_TRIED).then_some(identity));
                Some((login.unit, Fact::written(format!("no. {}", number + 1), login.value.span())))
            });
            self.builder.system.member_values.push(MemberValuesClaim { kind: &PASSWORD, values: values.collect() });
        }
    }
}

/// For each login what can be compared with the others, if anything.
fn identities<'a>(logins: &[Login<'a>], tried: &[&'a str]) -> Vec<Option<Identity<'a>>> {
    let by_password = |login: &Login<'a>| {
        let text = login.value.text();
        if !login.is_hash {
            return Some(Identity::Password(text));
        }
        hash::is_of(text, "")?;
        let found = tried.iter().copied().find(|password| hash::is_of(text, password) == Some(true));
        Some(found.map_or(Identity::Other, Identity::Password))
    };
    let found: Vec<_> = logins.iter().map(by_password).collect();
    if found.iter().any(|of| matches!(of, Some(Identity::Password(_)))) {
        return found;
    }
    let salts: Vec<_> = logins.iter().map(|login| hash::salt(login.value.text())).collect();
    let mut seen = FxHashSet::default();
    let shared = salts.iter().flatten().find(|salt| !seen.insert(**salt));
    let by_hash = |(login, salt): (&Login<'a>, &Option<_>)| {
        (shared.is_some() && salt.as_ref() == shared).then(|| Identity::Hash(login.value.text()))
    };
    logins.iter().zip(&salts).map(by_hash).collect()
}
