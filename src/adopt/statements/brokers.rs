//! The files of RabbitMQ and Consul: each setting, plugin and definition.

use rustc_hash::FxHashMap;

use super::{Concern, Reader, Sheet, among};
use crate::adopt::folder::{Kind, Tree};
use crate::adopt::json::{Kind as JsonKind, Value as Json};
use crate::adopt::machines::Member;
use crate::adopt::rabbitmq::env::Variable;
use crate::adopt::rabbitmq::terms::{Term, Terms};
use crate::source::Span;
use crate::system::{Id, SettingClaim, System, Unit};

/// The lines of `rabbitmq.conf` for each key of a file of Erlang terms.
pub(super) type Lines<'a> = FxHashMap<(Option<Id<Unit>>, Span), Vec<&'a SettingClaim>>;

pub(super) fn lines(system: &System) -> Lines<'_> {
    let mut lines = Lines::default();
    for claim in system.settings.values() {
        lines.entry((claim.unit, claim.key.span)).or_default().push(claim);
    }
    lines
}

/// How brokers find each other and their definitions, and where they log: hacc decides that.
const OF_HACC: [&str; 6] =
    ["cluster_formation.", "definitions.", "load_definitions", "log.", "management.load_definitions", "default_pass"];

/// The same for Consul.
pub(super) const OF_CONSUL: &str = "advertise advertise_addr bind bind_addr client client_addr config_dir config_file data_dir join log_level \
    disable_host_node_id node node_name retry_interval retry_join retry_max start_join";

impl<'a> Reader<'a> {
    pub(super) fn brokers(&self, member: &'a Member, unit: Id<Unit>, sheet: &mut Sheet) {
        for file in self.files(member) {
            match &file.tree {
                Tree::RabbitmqConf(conf) => {
                    for line in conf.settings() {
                        let (key, value) = (line.key(), line.value());
                        setting(key.value, value.value, key.span.to(value.span), sheet);
                    }
                    for include in conf.includes() {
                        sheet.alone(include.span, Concern::Setting);
                    }
                }
                Tree::RabbitmqTerms(terms) => self.terms(terms, unit, sheet),
                Tree::RabbitmqEnv(env) => {
                    for name in env.variables().map(Variable::name) {
                        if !is_of_the_node(name.value) {
                            sheet.alone(name.span, Concern::Setting);
                        }
                    }
                }
                Tree::Plugins(plugins) => {
                    for name in plugins.names() {
                        plugin(name.value, name.span, sheet);
                    }
                }
                Tree::Json(tree) if file.kind == Kind::Definitions => definitions(tree.root(), sheet),
                Tree::Json(tree) => consul(tree.root(), sheet),
                _ => {}
            }
        }
    }

    fn terms(&self, terms: &Terms, unit: Id<Unit>, sheet: &mut Sheet) {
        for line in terms.terms().flat_map(Term::settings).flat_map(|application| application.value.settings()) {
            let (name, at) = (line.key.text(), line.key.span());
            match self.broker_lines.get(&(Some(unit), at)) {
                // Only some of these options have a line.
                Some(_) if name == "ssl_options" => drop(sheet.alone(at, Concern::Access)),
                Some(lines) => lines.iter().for_each(|of| setting(&of.key.value, &of.value.value.line(), at, sheet)),
                None if among("default_pass load_definitions log log_levels", name) => {}
                None => drop(sheet.alone(at, concern(name))),
            }
        }
    }
}

/// Whether a variable names a broker, its files or the one that it joins: hacc decides that.
pub(super) fn is_of_the_node(variable: &str) -> bool {
    const NAMES: &str = "ADVANCED_CONFIG_FILE CONFIG_FILE CONFIG_FILES ENABLED_PLUGINS_FILE LOGS LOG_BASE MNESIA_BASE MNESIA_DIR \
        NODENAME SASL_LOGS USE_LONGNAME CLUSTERED CLUSTER_NODE_NAME CLUSTER_WITH CONF_ENV_FILE JOIN_CLUSTER_HOST NODE_NAME";
    among(NAMES, variable.strip_prefix("RABBITMQ_").unwrap_or(variable))
}

fn concern(key: &str) -> Concern {
    let protects = ["auth", "ssl", "loopback_users", "permissions"].iter().any(|part| key.contains(part));
    if protects { Concern::Access } else { Concern::Setting }
}

pub(super) fn plugin(name: &str, at: Span, sheet: &mut Sheet) {
    // The management interface brings these with it.
    let name =
        if among("rabbitmq_management_agent rabbitmq_web_dispatch", name) { "rabbitmq_management" } else { name };
    sheet.add(at, Concern::Setting, format!("plugin {name}")).said(format!("plugin {name}"));
}

/// A line of `rabbitmq.conf`.
pub(super) fn setting(key: &str, value: &str, at: Span, sheet: &mut Sheet) {
    let key = match key {
        _ if OF_HACC.iter().any(|start| key.starts_with(start)) => return,
        "default_user" => format!("users {value}"),
        "default_vhost" => format!("vhosts {value}"),
        _ if key.starts_with("default_permissions.") && value == ".*" => return,
        "default_user_tags.administrator" if value == "true" => return,
        // RabbitMQ's defaults.
        "management.tcp.port" | "management.listener.port" if value == "15672" => return,
        "management.listener.ssl" if value == "false" => return,
        _ if key.starts_with("listeners.tcp.") && matches!(value, "5672" | "0.0.0.0:5672") => return,
        _ => {
            sheet.add(at, concern(key), format!("set {key} {value}"));
            return;
        }
    };
    sheet.add(at, Concern::Access, key).said("the first user or its virtual host");
}

/// A value without white space; keys of objects in one order.
fn canonical(value: Json<'_>) -> String {
    match value.kind() {
        JsonKind::List => value.items().map(canonical).collect::<Vec<_>>().join(","),
        JsonKind::Object => {
            let mut entries: Vec<String> =
                value.entries().map(|entry| format!("{}={}", entry.key.value, canonical(entry.value))).collect();
            entries.sort();
            entries.join(",")
        }
        _ => value.text().to_owned(),
    }
}

/// The virtual hosts of a file of definitions that have a type for their queues, each with that type.
#[must_use]
pub fn queue_types(root: Json<'_>) -> FxHashMap<&str, &str> {
    const KEY: &str = "default_queue_type";
    let types = root.each("vhosts").filter_map(|vhost| {
        let kind = vhost.get(KEY).or_else(|| vhost.get("metadata")?.get(KEY))?;
        Some((vhost.get("name")?.text(), kind.text()))
    });
    types.collect()
}

fn definitions(root: Json<'_>, sheet: &mut Sheet) {
    const NAMES: [&str; 7] = ["vhost", "name", "user", "source", "destination", "routing_key", "component"];
    const USUAL: &str = "apply-to=all auto_delete=false description= durable=true internal=false priority=0 type=classic \
        x-queue-type=classic default_queue_type=undefined default_queue_type=classic";
    let types = queue_types(root);
    for list in root.entries() {
        let kind = list.key.value;
        let concern =
            if among("permissions topic_permissions users", kind) { Concern::Access } else { Concern::Setting };
        for item in list.value.items() {
            let names: Vec<&str> = NAMES.iter().filter_map(|key| item.get(key)).map(Json::text).collect();
            let own = format!("{kind} {}", names.join(" ")).trim_end().to_owned();
            if kind == "global_parameters" && names.iter().any(|name| among("cluster_name internal_cluster_id", name)) {
                continue;
            }
            sheet.add(item.span(), concern, own.clone()).said(own.as_str());
            let has_type = item.get("arguments").and_then(|all| all.get("x-queue-type")).is_some();
            if let Some(usual) =
                item.get("vhost").and_then(|vhost| types.get(vhost.text())).filter(|_| kind == "queues" && !has_type)
            {
                sheet.give(format!("{own}|x-queue-type={usual}"));
            }
            for field in item.entries().filter(|field| !NAMES.contains(&field.key.value)) {
                let name = field.key.value;
                match name {
                    "hashing_algorithm" | "metadata" | "password" => {}
                    "password_hash" if field.value.text().is_empty() => {}
                    "password_hash" => {
                        let statement = sheet.add(field.key.span, concern, format!("{own}|{}", field.value.text()));
                        statement.said(format!("{name} of {own}")).note("the user gets another password");
                    }
                    _ => {
                        let inside: Vec<_> = field.value.entries().collect();
                        for part in if inside.is_empty() { vec![field] } else { inside } {
                            let key = format!("{}={}", part.key.value, canonical(part.value));
                            // An export has the type of a queue twice.
                            let key = if kind == "queues" && key.starts_with("type=") {
                                format!("x-queue-{key}")
                            } else {
                                key
                            };
                            if !among(USUAL, &key) && (kind == "permissions" || !key.ends_with('=')) {
                                let statement = sheet.add(part.key.span, concern, format!("{own}|{key}"));
                                statement.part_of(&own).said(format!("{} of {own}", part.key.value));
                            }
                        }
                    }
                }
            }
        }
    }
}

fn consul(root: Json<'_>, sheet: &mut Sheet) {
    for entry in root.entries().filter(|entry| !among(OF_CONSUL, entry.key.value)) {
        let name = entry.key.value;
        let inside: Vec<_> = entry.value.entries().filter(|_| name == "ports").collect();
        for part in if inside.is_empty() { vec![entry] } else { inside } {
            consul_setting(part.key.value, &canonical(part.value), part.key.span, sheet);
        }
    }
}

/// A key of a file of Consul, or the option for it.
pub(super) fn consul_setting(name: &str, value: &str, at: Span, sheet: &mut Sheet) {
    let protects = ["acl", "encrypt", "tls", "verify_", "ca_file"].iter().any(|start| name.starts_with(start));
    let concern = if protects { Concern::Access } else { Concern::Setting };
    sheet.add(at, concern, format!("consul {name} {value}")).said(name);
}
