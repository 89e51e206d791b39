//! ACLs that deny by default: the tokens of what hacc emits, and what each may do.
//!
//! Every token is derived from the secret of `acl=` and the name of its holder. So all hosts know their tokens before Consul
//! runs, and a token tells nothing about another one.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use serde_json::{Value, json};

use crate::diagnostic::Diagnostic;
use crate::digest::{self, hex};
use crate::emit::draft::Draft;
use crate::emit::templates::Templates;
use crate::emit::{Emitter, Tables, native};
use crate::releases::consul_has;
use crate::secrets::{SecretValue, SecretValues};
use crate::system::{Component, Fact, Id, System, Unit, key_folder};
use crate::values::{Follow, Version};

/// Who has a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::emit) enum Holder {
    /// Root on a server: the operator, backups, and the script that creates the other tokens.
    Management,
    /// Health checks and probes.
    Status,
    /// Prometheus.
    Metrics,
    /// A server, for its own entry in the catalog.
    Server(Id<Unit>),
    /// The container that registers an instance.
    Register(Id<Unit>),
    /// An nginx component with the upsync module.
    Follower(Id<Component>),
    /// Requests without a token, such as those of DNS. Until it exists, DNS fails and nginx keeps its servers; the anonymous
    /// token would get an empty answer. So it is created last.
    Dns,
}

impl Holder {
    /// Its token follows from this name: another name is another token, and a restart.
    fn name(self, system: &System) -> String {
        match self {
            Self::Management => "management".to_owned(),
            Self::Status => "status".to_owned(),
            Self::Metrics => "metrics".to_owned(),
            Self::Dns => "dns".to_owned(),
            Self::Server(unit) => format!("server-{}", system.units[unit].name.value),
            Self::Register(unit) => format!("register-{}", system.units[unit].name.value),
            Self::Follower(id) => format!("follow-{}", system.components[id].name.value),
        }
    }
}

/// A UUID that follows from a secret. A placeholder stays as it is, so that a comparison shows the secret's name.
fn derived(secret: &SecretValue, kind: &str, holder: &str) -> String {
    if !secret.known {
        return secret.text.clone();
    }
    let digits = hex(&digest::of(["hacc consul", kind, holder, secret.text.as_str()]));
    [&digits[..8], &digits[8..12], &digits[12..16], &digits[16..20], &digits[20..32]].join("-")
}

/// Every token that the files can hold, after the name of its secret.
pub(crate) fn consul_tokens<'a>(system: &'a System, values: &SecretValues) -> Vec<(&'a str, String)> {
    let secrets: BTreeMap<_, _> =
        system.consuls.values().filter_map(|of| Some((of.cluster, of.acl.secret()?))).collect();
    let common = [Holder::Management, Holder::Status, Holder::Metrics, Holder::Dns];
    let common = secrets.keys().flat_map(|cluster| common.map(|holder| (*cluster, holder)));
    let servers = system.consuls.values().map(|of| (of.cluster, Holder::Server(of.unit)));
    let registers = system.registers.values().map(|of| (of.registry, Holder::Register(of.unit)));
    let followers = system.follows.values();
    let followers =
        followers.filter_map(|of| Some((of.declared?.registry, Holder::Follower(system.units[of.unit].component))));
    let token = |(cluster, holder): (Id<Component>, Holder)| {
        let name = system.secrets[*secrets.get(&cluster)?].name.value.as_str();
        Some((name, derived(values.get(name).filter(|value| value.known)?, "secret", &holder.name(system))))
    };
    common.chain(servers).chain(registers).chain(followers).filter_map(token).collect()
}

/// What a token may do: `read` or `write`, by the kind of rule and the name or prefix.
#[derive(Default)]
struct Rules(BTreeMap<&'static str, BTreeMap<String, &'static str>>);

impl Rules {
    fn allow(&mut self, kind: &'static str, name: &str, access: &'static str) {
        self.0.entry(kind).or_default().insert(name.to_owned(), access);
    }

    /// The rules of a policy, as JSON. Consul's parser would read `${` as the beginning of an expression.
    fn text(&self) -> String {
        let rule = |(kind, names): (&&str, &BTreeMap<String, &str>)| {
            let names = names.iter().map(|(name, access)| (name.clone(), json!({"policy": access})));
            // It is the only kind without names.
            ((*kind).to_owned(), if *kind == "operator" { json!("read") } else { Value::Object(names.collect()) })
        };
        Value::Object(self.0.iter().map(rule).collect()).to_string().replace('$', "\\u0024")
    }
}

/// The variables of acl.json.
#[derive(Serialize)]
pub(super) struct Wanted {
    management: String,
    status: String,
    tokens: Vec<Token>,
}

#[derive(Serialize)]
struct Token {
    name: String,
    accessor: String,
    secret: String,
    /// The name of its policy. Other rules have another name, so that the old ones can stay until their holder has changed.
    policy: String,
    rules: String,
}

/// The ACLs in consul.json.
#[derive(Clone, Serialize)]
pub(super) struct Settings {
    /// The release's key for the first token.
    management_key: &'static str,
    management: String,
    agent: String,
    default: String,
}

/// The variables of the script `acl`.
#[derive(Serialize)]
struct Script {
    packages: bool,
    port: i64,
}

/// The keys below a folder begin with this.
fn prefix(key: &Fact<String>) -> String {
    match key.known().map_or("", |key| key_folder(key)) {
        "" => String::new(),
        folder => format!("{folder}/"),
    }
}

impl<'a> Tables<'a> {
    /// The `acl=` of a cluster, if it has one.
    pub(in crate::emit) fn acl(&self, cluster: Id<Component>) -> Option<&'a Fact<String>> {
        let system = self.system;
        let claim = self.consul_of.get(system.components[cluster].units.first()?)?;
        Some(&system.consuls[*claim].acl).filter(|acl| acl.secret().is_some())
    }

    fn acl_secret(&self, cluster: Id<Component>) -> Option<&'a SecretValue> {
        let secrets = self.secrets;
        secrets.get(&self.system.secrets[self.acl(cluster)?.secret()?].name.value)
    }

    /// A holder's token; `None`: the cluster has no ACLs.
    pub(in crate::emit) fn token(&self, cluster: Id<Component>, holder: Holder) -> Option<String> {
        Some(derived(self.acl_secret(cluster)?, "secret", &holder.name(self.system)))
    }
}

impl Emitter<'_> {
    pub(super) fn acl_settings(&self, version: Version, unit: Id<Unit>) -> Option<Settings> {
        let cluster = self.system.units[unit].component;
        Some(Settings {
            management_key: if consul_has("initial-management", version) { "initial_management" } else { "master" },
            management: self.token(cluster, Holder::Management)?,
            agent: self.token(cluster, Holder::Server(unit))?,
            default: self.token(cluster, Holder::Dns)?,
        })
    }

    /// The tokens of a cluster, with their rules.
    pub(super) fn wanted_tokens(&mut self, cluster: Id<Component>, version: Version) -> Option<Wanted> {
        let (acl, secret) = (self.acl(cluster)?, self.acl_secret(cluster)?);
        if !consul_has("chosen-tokens", version) {
            self.problems.push(
                Diagnostic::new("cannot-be-written", format!("hacc cannot set up ACLs in Consul {version}"))
                    .label(acl.span(), "needs Consul 1.5.0 or later")
                    .note("earlier releases choose each token themselves, so no file could hold it")
                    .help("upgrade Consul first, or leave acl= out"),
            );
        }
        let token = |(holder, rules): (Holder, Rules)| {
            let (name, rules) = (holder.name(self.system), rules.text());
            Token {
                accessor: derived(secret, "accessor", &name),
                secret: derived(secret, "secret", &name),
                policy: format!("hacc-{name}-{}", &hex(&digest::of([&rules]))[..8]),
                name,
                rules,
            }
        };
        Some(Wanted {
            management: self.token(cluster, Holder::Management)?,
            status: self.token(cluster, Holder::Status)?,
            tokens: self.rules(cluster).into_iter().map(token).collect(),
        })
    }

    /// The least that each holder needs.
    fn rules(&self, cluster: Id<Component>) -> BTreeMap<Holder, Rules> {
        let system = self.system;
        let mut all: BTreeMap<Holder, Rules> = [(Holder::Dns, Rules::default())].into();
        let mut allow = |holder: Holder, kind: &'static str, name: &str, access: &'static str| {
            all.entry(holder).or_default().allow(kind, name, access);
        };
        // By prefix, since a server also asks one that the topology no longer has.
        for kind in ["operator", "agent_prefix", "node_prefix"] {
            allow(Holder::Status, kind, "", "read");
        }
        if self.derived.monitored.as_ref().is_some_and(|monitored| monitored.is_scraped(cluster)) {
            allow(Holder::Metrics, "agent_prefix", "", "read");
        }
        let mut is_asked_by_name = false;
        for follow in system.follows.values() {
            let Some(declared) = follow.declared.filter(|declared| declared.registry == cluster) else { continue };
            if follow.method.known() == Some(&Follow::Dns) {
                is_asked_by_name = true;
                allow(Holder::Dns, "service", &system.components[declared.of].name.value, "read");
            } else {
                let holder = Holder::Follower(system.units[follow.unit].component);
                allow(holder, "key_prefix", &prefix(&follow.key), "read");
            }
        }
        for unit in &system.components[cluster].units {
            let name = &system.units[*unit].name.value;
            allow(Holder::Server(*unit), "node", name, "write");
            // It compares its own services with those in the catalog.
            allow(Holder::Server(*unit), "service_prefix", "", "read");
            if is_asked_by_name {
                allow(Holder::Dns, "node", name, "read");
            }
        }
        for claim in system.registers.values().filter(|claim| claim.registry == cluster) {
            let Some(registration) = self.registration(claim.unit) else { continue };
            let (holder, application) = (Holder::Register(claim.unit), system.units[claim.unit].component);
            allow(holder, "key", &registration.key, "write");
            allow(holder, "key_prefix", &prefix(&claim.key), "read");
            allow(holder, "node", &registration.node_name, "write");
            allow(holder, "session", &registration.node_name, "write");
            if self.asked_by_name.contains(&application) {
                allow(holder, "service", &system.components[application].name.value, "write");
            }
        }
        all
    }

    /// The files with which a server creates the tokens.
    pub(super) fn acl_files(&self, unit: Id<Unit>, port: i64, wanted: &Wanted) -> [Draft; 2] {
        let (from, folder) = (self.from(unit), self.folder(unit));
        let script = Script { packages: self.system.is_packaged(unit), port };
        [
            Draft::new(format!("{folder}/acl"), "consul/acl", &script, &from).script(),
            Draft::new(format!("{folder}/acl.json"), "consul/acl.json", wanted, &from).secret(),
        ]
    }

    /// Reports templates of the user that would leave the ACLs off, or send no token.
    pub(in crate::emit) fn check_acl_templates(&mut self, templates: &Templates) {
        let system = self.tables.system;
        let protected = system.consuls.values().filter(|claim| claim.acl.secret().is_some());
        let Some(place) = protected.clone().next().map(|claim| claim.acl.span()) else { return };
        let clusters: BTreeSet<_> = protected.map(|claim| claim.cluster).collect();
        let registers = system.registers.values().any(|claim| clusters.contains(&claim.registry));
        let polls = system.follows.values().filter(|claim| claim.method.known() == Some(&Follow::Upsync));
        let polls = polls.filter_map(|claim| claim.declared).any(|of| clusters.contains(&of.registry));
        for (name, text) in templates.replaced() {
            let variable = match name {
                "consul/consul.json" => "acl.management",
                "consul/health" | "consul/start" => "has_acl",
                "application/register" if registers => "/environment",
                "nginx/nginx.conf" if polls => "relay.token",
                _ => continue,
            };
            if !text.contains(variable) {
                self.problems.push(native::dropped(system, name, place));
            }
        }
    }
}
