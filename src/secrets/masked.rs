use std::collections::{BTreeMap, BTreeSet};

use super::{FingerprintKey, SecretValue, SecretValues, Secrets};
use crate::redact::by_name;
use crate::system::Secret;
use crate::values::SecretSource;

impl SecretValues {
    /// Values that replace secrets in shown files: each is its [name](by_name).
    #[must_use]
    pub fn masks<'a>(names: impl Iterator<Item = &'a str>, changed: &BTreeSet<String>) -> Self {
        let mask = |name: &'a str| (name.to_owned(), SecretValue { text: by_name(name, changed), known: false });
        Self { values: names.map(mask).collect(), salts: BTreeMap::new(), key: None }
    }

    /// The same with the values of those secrets that are written in the topology.
    #[must_use]
    pub(crate) fn with_literals<'a>(mut self, secrets: impl Iterator<Item = &'a Secret>) -> Self {
        for secret in secrets {
            if let SecretSource::Literal(text) = &secret.source {
                self.values.insert(secret.name.value.clone(), SecretValue { text: text.value.clone(), known: true });
            }
        }
        self
    }

    /// The real values, by name.
    pub(crate) fn known(&self) -> impl Iterator<Item = (&str, &str)> {
        self.values.iter().filter(|(_, value)| value.known).map(|(name, value)| (name.as_str(), value.text.as_str()))
    }

    /// A keyed fingerprint of each value that is known, by its name: two are compared without being shown.
    #[must_use]
    pub fn prints(&self, key: &FingerprintKey) -> BTreeMap<String, String> {
        self.known().map(|(name, text)| (name.to_owned(), key.of_value(name, text))).collect()
    }
}

impl Secrets {
    /// Every stored value, by name, also of secrets that are no longer declared.
    pub(crate) fn values(&self) -> impl Iterator<Item = (&str, &str)> {
        self.values.iter().map(|(name, value)| (name.as_str(), value.as_str()))
    }
}
