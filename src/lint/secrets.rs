//! What rules may know of secrets: which one it is, how it is created, and whether two of them can be equal. Never the
//! value.

use std::collections::BTreeMap;

use crate::redact::NOT_SHOWN;
use crate::system::{Fact, Secret, SecretId, Value};
use crate::values::SecretSource;

use super::Context;
use super::members::Places;

/// The identity of a secret.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Identity {
    /// By declaration.
    Declared(SecretId),
    /// By value: literals, and values of adopted files. The value is only for comparing, and only the part that counts.
    Value(String),
}

impl Identity {
    /// The identity of a fact; `counts`: how many bytes of the value the program uses.
    pub(super) fn of(context: &Context<'_>, fact: &Fact<String>, counts: Option<usize>) -> Option<Self> {
        let cut = |value: &str| {
            let bytes = counts.unwrap_or(value.len()).min(value.len());
            let end = (bytes..=value.len()).find(|end| value.is_char_boundary(*end)).unwrap_or(value.len());
            Self::Value(value.get(..end).unwrap_or(value).to_owned())
        };
        match &fact.value {
            Value::Known(value) => Some(cut(value)),
            Value::Opaque(id) => Some(match &context.system.secrets[*id].source {
                // An output folder keeps its topology without the values.
                SecretSource::Literal(value) if value.value != NOT_SHOWN => cut(&value.value),
                _ => Self::Declared(*id),
            }),
            Value::Absent | Value::Unresolved(_) | Value::Invalid(_) => None,
        }
    }

    /// A description without the value.
    pub(super) fn words(&self, context: &Context<'_>) -> String {
        match self {
            Self::Declared(id) => format!("secret `{}`", context.system.secrets[*id].name.value),
            Self::Value(_) => "its own value".to_owned(),
        }
    }

    /// How a topology refers to it.
    pub(super) fn reference(&self, context: &Context<'_>) -> Option<String> {
        let Self::Declared(id) = self else { return None };
        let name = &context.system.secrets[*id].name.value;
        let plain = name.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c));
        plain.then(|| format!("\"{name}\""))
    }
}

/// Whether at least two of these, all different ones, certainly have different values: a generated value equals no
/// other. Two environment variables or files may hold the same.
pub(super) fn certainly_differ(context: &Context<'_>, identities: &[&Identity]) -> bool {
    let open = identities.iter().filter(|identity| match identity {
        Identity::Value(_) => false,
        Identity::Declared(id) => context.system.secrets[*id].source.is_opaque(),
    });
    // If all values are unknown, all can be equal. Two known or generated ones differ, and a generated one differs from
    // all unknown ones.
    let open = open.count();
    let written = identities.iter().filter(|identity| matches!(identity, Identity::Value(_))).count();
    let generated = identities.len() - open - written;
    generated + written >= 2 || (generated >= 1 && identities.len() >= 2)
}

/// The declarations of secrets that brokers use as cookie, each with its place and its broker.
pub(super) fn used_as_cookie<'a>(context: &Context<'a>) -> impl Iterator<Item = (&'a Secret, Places<'a>)> + use<'a> {
    let system = context.system;
    let mut used: BTreeMap<SecretId, Places<'a>> = BTreeMap::new();
    for claim in system.cookies.values() {
        if let Some(secret) = claim.cookie.secret() {
            let name = &system.units[claim.unit].name.value;
            used.entry(secret).or_insert_with(Places::new).add(claim.cookie.span(), name);
        }
    }
    used.into_iter().map(|(id, places)| (&system.secrets[id], places))
}
