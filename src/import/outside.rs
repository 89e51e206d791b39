//! Cookies and passwords of brokers that Compose takes from its environment: a topology takes them from there too.

use std::collections::BTreeSet;

use rustc_hash::{FxHashMap, FxHashSet};

use super::setup::{Paths, Variable, variables};
use crate::readers::Adopted;
use crate::readers::compose::Pair;
use crate::redact::names_secret;
use crate::source::{Span, Spanned};
use crate::system::{Fact, Program, Secret, SecretId, System, Value, secret_fact};
use crate::values::{SecretForm, SecretSource};

/// The variables for the cookie, in the official image and in Bitnami's.
pub(super) const COOKIES: [&str; 2] = ["RABBITMQ_ERLANG_COOKIE", "RABBITMQ_ERL_COOKIE"];

/// The variable for the password of the first user.
pub(super) const PASSWORD: &str = "RABBITMQ_DEFAULT_PASS";

/// Gives a secret with `env=` to each cookie and password whose value is one such variable.
pub(super) fn carry(adopted: &Adopted, paths: &Paths<'_>, system: &mut System) {
    let (mut cookies, mut passwords) = (FxHashMap::default(), FxHashMap::default());
    // Other users have unknown passwords too: those with a hash.
    let mut places = FxHashSet::default();
    for (member, (unit, of)) in adopted.machines.members.iter().zip(adopted.system.units.iter()) {
        let Some((project, service)) = member.service.filter(|_| member.program == Program::Rabbitmq) else { continue };
        let service = &adopted.folder.projects[project].model.services[service];
        let own = service.environment.iter().filter(|pair| pair.name.known() == Some(PASSWORD));
        places.extend(own.filter_map(|pair| Some(pair.value.as_ref()?.span)));
        for (name, value) in variables(service, paths) {
            let from = if let Variable::Outside(from) = value { Some(from) } else { None };
            if COOKIES.contains(&name.as_str()) {
                cookies.insert(unit, from);
            } else if name == PASSWORD {
                // A cluster has one first user: different passwords are left out.
                let known = passwords.entry(of.component).or_insert_with(|| from.clone());
                *known = from.filter(|from| known.as_ref() == Some(from));
            }
        }
    }
    let System { secrets, cookies: cookie_claims, users, .. } = system;
    let mut made: FxHashMap<String, SecretId> = FxHashMap::default();
    let mut take = |fact: &mut Fact<String>, from: Option<&String>| {
        let Some(from) = from.filter(|_| matches!(fact.value, Value::Unresolved(_))) else { return };
        let secret = made.entry(from.clone()).or_insert_with(|| {
            secrets.push(Secret {
                name: Spanned::new(String::new(), Span::NONE),
                source: SecretSource::Env(Spanned::new(from.clone(), Span::NONE)),
                form: Spanned::new(SecretForm::Text, Span::NONE),
                span: Span::NONE,
            })
        });
        *fact = secret_fact(*secret, fact.span());
    };
    for id in cookie_claims.iter().map(|(id, _)| id).collect::<Vec<_>>() {
        let claim = &mut cookie_claims[id];
        take(&mut claim.cookie, cookies.get(&claim.unit).and_then(Option::as_ref));
    }
    for id in users.iter().map(|(id, _)| id).collect::<Vec<_>>() {
        let claim = &mut users[id];
        let from = passwords.get(&claim.cluster).filter(|_| places.contains(&claim.password.span()));
        take(&mut claim.password, from.and_then(Option::as_ref));
    }
}

/// A sentence for each secret with a default, such as `${PASSWORD:-shop}`: the files do not tell whether the variable is set.
pub(super) fn defaults(adopted: &Adopted) -> BTreeSet<String> {
    let services = adopted.folder.projects.iter().flat_map(|project| &project.model.services);
    let variable = |pair: &Pair| {
        let value = pair.value.as_ref().filter(|value| value.known().is_some() && names_secret(pair.name.masked()))?;
        let (name, _) = value.written().strip_prefix("${")?.strip_suffix('}')?.split_once('-')?;
        let name = name.trim_end_matches(':');
        name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_').then(|| name.to_owned())
    };
    let names = services.flat_map(|service| &service.environment).filter_map(variable);
    names
        .map(|name| format!("`{name}` has a default: if you set it outside of these files, write env= at its secret"))
        .collect()
}
