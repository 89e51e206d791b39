//! Files of the user that rabbitmq.conf names, such as keys and certificates.

use std::collections::BTreeMap;

use serde::Serialize;

use crate::derive::BrokerConf;
use crate::releases::names_file;
use crate::system::SettingClaim;
use crate::values::PolicyValue;

/// A file beside those that hacc writes for a broker. Only root may read it there, as is right for a key; `start`,
/// which runs as root, gives the broker a copy.
#[derive(Clone, Debug, Serialize, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct OwnFile {
    /// Its path in the broker's folder.
    pub(crate) source: String,
    /// The path where the broker reads it.
    pub(crate) target: String,
}

impl OwnFile {
    /// The file that a line of rabbitmq.conf names, if it is in the folder: `/etc/hacc/server.key`.
    pub(super) fn of(key: &str, value: &str) -> Option<Self> {
        let source = value.strip_prefix("/etc/hacc/").filter(|_| names_file(key))?;
        // Commands contain it unchanged.
        let plain = |c: char| c.is_ascii_alphanumeric() || "._-+@".contains(c);
        let plain = |part: &str| !part.is_empty() && part != "." && part != ".." && part.chars().all(plain);
        source.split('/').all(plain).then(|| Self {
            source: source.to_owned(),
            // Two paths must not get the same name.
            target: if source.contains('/') {
                format!("/etc/rabbitmq/below-{}", source.replace('_', "__").replace('/', "_-"))
            } else {
                format!("/etc/rabbitmq/own-{source}")
            },
        })
    }

    /// A file of hacc's own in the folder.
    pub(super) fn beside(name: &str) -> Self {
        Self { source: name.to_owned(), target: format!("/etc/rabbitmq/own-{name}") }
    }

    /// The files that the user has to copy there, each once.
    pub(crate) fn all(conf: &BrokerConf<'_>) -> Vec<Self> {
        Self::among(conf.set())
    }

    /// Those of all lines of rabbitmq.conf: with the copies that hacc makes for `tls`.
    pub(super) fn among<'s>(lines: impl Iterator<Item = &'s SettingClaim>) -> Vec<Self> {
        let named = lines.filter_map(|setting| match &setting.value.value {
            PolicyValue::Text(text) => Self::of(&setting.key.value, text),
            _ => None,
        });
        named.map(|file| (file.source.clone(), file)).collect::<BTreeMap<_, _>>().into_values().collect()
    }
}
