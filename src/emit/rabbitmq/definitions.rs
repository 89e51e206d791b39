use std::collections::{BTreeMap, BTreeSet};

use base64::Engine as _;
use serde::Serialize;
use sha2::{Digest as _, Sha256};

use crate::releases::rabbitmq_has;
use crate::secrets::SecretValues;
use crate::source::Spanned;
use crate::system::{
    BindingClaim, Component, ExchangeClaim, Fact, Id, PolicyClaim, QueueClaim, System, UserClaim, VhostClaim,
};
use crate::values::{BindingTarget, PolicyValue};

use super::super::Emitter;
use super::super::grammar::Grammar;
use super::links::Known;

/// The variables of definitions.json: everything that a broker loads at boot.
#[derive(Default, Serialize)]
pub(super) struct Definitions {
    vhosts: Vec<VhostEntry>,
    users: Vec<UserEntry>,
    permissions: Vec<PermissionEntry>,
    policies: Vec<PolicyEntry>,
    queues: Vec<QueueEntry>,
    exchanges: Vec<ExchangeEntry>,
    bindings: Vec<BindingEntry>,
    parameters: Vec<ParameterEntry>,
}

#[derive(Serialize)]
struct VhostEntry {
    name: String,
    default_queue_type: Option<String>,
}

#[derive(Serialize)]
struct UserEntry {
    name: String,
    password_hash: String,
    hashing_algorithm: &'static str,
    tags: Tags,
}

/// A list from 3.9 on, words with commas before.
#[derive(Serialize)]
#[serde(untagged)]
enum Tags {
    List(Vec<String>),
    Words(String),
}

#[derive(Serialize)]
struct PermissionEntry {
    user: String,
    vhost: String,
    configure: String,
    write: String,
    read: String,
}

#[derive(Serialize)]
struct PolicyEntry {
    vhost: String,
    name: String,
    pattern: String,
    apply_to: String,
    priority: i64,
    definition: BTreeMap<String, Json>,
}

#[derive(Serialize)]
struct QueueEntry {
    vhost: String,
    name: String,
    durable: bool,
    auto_delete: bool,
    arguments: BTreeMap<String, Json>,
}

#[derive(Serialize)]
struct ExchangeEntry {
    vhost: String,
    name: String,
    kind: String,
    durable: bool,
    auto_delete: bool,
    internal: bool,
    arguments: BTreeMap<String, Json>,
}

#[derive(Serialize)]
struct BindingEntry {
    vhost: String,
    source: String,
    destination: String,
    destination_type: &'static str,
    routing_key: String,
}

/// A shovel or an upstream.
#[derive(Serialize)]
pub(super) struct ParameterEntry {
    pub vhost: String,
    pub component: String,
    pub name: String,
    pub value: BTreeMap<String, Json>,
}

#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum Json {
    Text(String),
    Integer(i64),
    Bool(bool),
    List(Vec<String>),
    Object(BTreeMap<&'static str, &'static str>),
}

/// The name of the salt of a user's password.
fn salt_name(system: &System, user: &UserClaim) -> String {
    // A second login adds nothing to the store, which a team would have to commit.
    let name = user.name.value.trim_end_matches(crate::system::SECOND_SUFFIX);
    format!("{}/{name}", system.components[user.cluster].name.value)
}

/// Names of the salts that the files need: one for each hashed password.
#[must_use]
pub fn salts(system: &System) -> Vec<String> {
    let users = system.users.values().filter(|user| user.password.secret().is_some());
    users.map(|user| salt_name(system, user)).collect()
}

/// The hashes of known passwords, as files hold them, each with the name of its secret.
pub(crate) fn hashes<'a>(system: &'a System, secrets: &'a SecretValues) -> impl Iterator<Item = (&'a str, String)> {
    system.users.values().filter_map(|user| {
        let name = system.secrets[user.password.secret()?].name.value.as_str();
        let value = secrets.get(name).filter(|value| value.known)?;
        Some((name, password_hash(secrets.salt(&salt_name(system, user))?, &value.text)))
    })
}

impl Emitter<'_> {
    /// The definitions that the brokers of `cluster` load at boot; `queue_type`: the default type of queues in its
    /// vhosts.
    pub(super) fn definitions(&mut self, cluster: Id<Component>, queue_type: Option<&str>) -> Definitions {
        let system = self.system;
        let Some(held) = self.tables.definitions.get(&cluster) else { return Definitions::default() };
        // Tags may be at another node of the user than the password.
        let mut tags: BTreeMap<&str, &str> = BTreeMap::new();
        for user in &held.users {
            if let Some(said) = user.tags.known() {
                tags.entry(user.name.value.as_str()).or_insert(said);
            }
        }
        let mut users = Vec::new();
        let mut seen = BTreeSet::new();
        for user in held.users.iter().filter(|user| user.password.secret().is_some()) {
            if seen.insert(user.name.value.as_str()) {
                let tags = tags.get(user.name.value.as_str()).copied().unwrap_or_default();
                users.push(self.user(user, tags));
            }
        }
        let mut known = Known::default();
        Definitions {
            vhosts: held.vhosts.iter().map(|vhost| VhostEntry::of(vhost, queue_type)).collect(),
            users,
            permissions: held.users.iter().filter_map(|user| PermissionEntry::of(system, user)).collect(),
            policies: held
                .policies
                .iter()
                .chain(&held.added_policies)
                .map(|policy| PolicyEntry::of(system, policy))
                .collect(),
            queues: held.queues.iter().map(|queue| QueueEntry::of(system, queue)).collect(),
            exchanges: held.exchanges.iter().map(|exchange| ExchangeEntry::of(system, exchange)).collect(),
            bindings: held.bindings.iter().map(|binding| BindingEntry::of(system, binding)).collect(),
            parameters: held.parameters.iter().filter_map(|parameter| self.parameter(parameter, &mut known)).collect(),
        }
    }

    fn user(&mut self, user: &UserClaim, tags: &str) -> UserEntry {
        let system = self.system;
        let password = self.secret_of(Grammar::Json, &user.password, "a password");
        let salt = self.secrets.salt(&salt_name(system, user)).unwrap_or_default();
        // A placeholder for a password is not hashed.
        let secret = user.password.secret().and_then(|id| self.secrets.get(&system.secrets[id].name.value));
        let known = secret.is_none_or(|value| value.known);
        let tags: Vec<String> =
            tags.split(',').map(str::trim).filter(|tag| !tag.is_empty()).map(str::to_owned).collect();
        let version = system.components[user.cluster].release.version.known();
        let list = version.is_some_and(|version| rabbitmq_has("tags-as-list", *version));
        UserEntry {
            name: user.name.value.clone(),
            password_hash: if known { password_hash(salt, &password) } else { password },
            hashing_algorithm: "rabbit_password_hashing_sha256",
            tags: if list { Tags::List(tags) } else { Tags::Words(tags.join(",")) },
        }
    }
}

impl VhostEntry {
    fn of(claim: &VhostClaim, queue_type: Option<&str>) -> Self {
        Self { name: claim.name.value.clone(), default_queue_type: queue_type.map(str::to_owned) }
    }
}

impl PermissionEntry {
    fn of(system: &System, claim: &UserClaim) -> Option<Self> {
        let permission = claim.permission.as_ref()?;
        Some(Self {
            user: claim.name.value.clone(),
            vhost: system.vhost(claim.vhost?).to_owned(),
            configure: permission.configure.value.clone(),
            write: permission.write.value.clone(),
            read: permission.read.value.clone(),
        })
    }
}

impl PolicyEntry {
    fn of(system: &System, claim: &PolicyClaim) -> Self {
        Self {
            vhost: system.vhost(claim.vhost).to_owned(),
            name: claim.policy.value.clone(),
            pattern: said(&claim.pattern),
            apply_to: said(&claim.apply_to),
            priority: said(&claim.priority),
            definition: definition(claim),
        }
    }
}

impl QueueEntry {
    fn of(system: &System, claim: &QueueClaim) -> Self {
        let mut arguments = arguments(&claim.arguments);
        if let Some(kind) = claim.kind.known() {
            arguments.insert("x-queue-type".to_owned(), Json::Text(kind.word().to_owned()));
        }
        Self {
            vhost: system.vhost(claim.vhost).to_owned(),
            name: claim.name.value.clone(),
            durable: said(&claim.durable),
            auto_delete: said(&claim.auto_delete),
            arguments,
        }
    }
}

impl ExchangeEntry {
    fn of(system: &System, claim: &ExchangeClaim) -> Self {
        Self {
            vhost: system.vhost(claim.vhost).to_owned(),
            name: claim.name.value.clone(),
            kind: said(&claim.kind),
            durable: said(&claim.durable),
            auto_delete: said(&claim.auto_delete),
            internal: said(&claim.internal),
            arguments: arguments(&claim.arguments),
        }
    }
}

impl BindingEntry {
    fn of(system: &System, claim: &BindingClaim) -> Self {
        let (destination_type, destination) = match &claim.to {
            BindingTarget::Queue(queue) => ("queue", queue),
            BindingTarget::Exchange(exchange) => ("exchange", exchange),
        };
        Self {
            vhost: system.vhost(claim.vhost).to_owned(),
            source: claim.from.value.clone(),
            destination: destination.value.clone(),
            destination_type,
            routing_key: said(&claim.key),
        }
    }
}

/// The value of a fact; each of these has one.
fn said<T: Clone + Default>(fact: &Fact<T>) -> T {
    fact.known().cloned().unwrap_or_default()
}

fn arguments(written: &[(Spanned<String>, Spanned<PolicyValue>)]) -> BTreeMap<String, Json> {
    written.iter().map(|(key, value)| (key.value.clone(), json(&value.value))).collect()
}

/// A policy's keys; `ha-params` of `ha-mode "nodes"` is a list, even of one node.
fn definition(policy: &PolicyClaim) -> BTreeMap<String, Json> {
    let by_nodes = |(key, value): &(Spanned<String>, Spanned<PolicyValue>)| {
        key.value == "ha-mode" && value.value == PolicyValue::Text("nodes".to_owned())
    };
    let by_nodes = policy.definition.iter().any(by_nodes);
    let entry = |(key, value): &(Spanned<String>, Spanned<PolicyValue>)| {
        let value = match &value.value {
            PolicyValue::Text(node) if by_nodes && key.value == "ha-params" => Json::List(vec![node.clone()]),
            value => json(value),
        };
        (key.value.clone(), value)
    };
    policy.definition.iter().map(entry).collect()
}

pub(super) fn json(value: &PolicyValue) -> Json {
    match value {
        PolicyValue::Text(text) => Json::Text(text.clone()),
        PolicyValue::Integer(number) => Json::Integer(*number),
        PolicyValue::Bool(yes) => Json::Bool(*yes),
        PolicyValue::List(parts) => Json::List(parts.clone()),
    }
}

/// RabbitMQ's salted hash: base64 of the salt and SHA-256 of salt and password
/// (rabbitmq.com/docs/passwords, "Computing Password Hash").
fn password_hash(salt: [u8; 4], password: &str) -> String {
    let hash = Sha256::new().chain_update(salt).chain_update(password.as_bytes()).finalize();
    let mut bytes = salt.to_vec();
    bytes.extend_from_slice(&hash);
    base64::engine::general_purpose::STANDARD.encode(bytes)
}

#[cfg(test)]
mod tests {
    use super::password_hash;

    #[test]
    fn the_hash_is_the_one_of_the_documentation() {
        // The worked example of rabbitmq.com/docs/passwords: salt 908DC60A, password test12.
        let hash = password_hash([0x90, 0x8d, 0xc6, 0x0a], "test12");
        assert_eq!(hash, "kI3GCqW5JLMJa4iX1lo7X4D6XbYqlLgxIs30+P6tENUV2POR");
    }
}
