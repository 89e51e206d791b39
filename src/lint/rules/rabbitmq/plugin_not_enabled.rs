use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::policies::rejected;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::releases::rabbitmq_conf_plugin;
use crate::source::Span;
use crate::system::Form;

/// Settings and policies of a plugin that is not enabled. A broker reads the keys of all plugins that come with it.
pub const RULE: Rule = Rule {
    name: "plugin-not-enabled",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/plugin-not-enabled.md"),
    check: Check::Both(check),
};

/// Plugins that run anyway, or whose keys another plugin reads as well.
const ALWAYS: [&str; 6] = [
    "rabbitmq_amqp1_0",
    "rabbitmq_aws",
    "rabbitmq_management",
    "rabbitmq_management_agent",
    "rabbitmq_prometheus",
    "rabbitmq_web_dispatch",
];

/// Plugins that enable another one with themselves.
const BRINGS: [(&str, &str); 19] = [
    ("rabbitmq_federation_management", "rabbitmq_management"),
    ("rabbitmq_shovel_management", "rabbitmq_management"),
    ("rabbitmq_stream_management", "rabbitmq_management"),
    ("rabbitmq_top", "rabbitmq_management"),
    ("rabbitmq_tracing", "rabbitmq_management"),
    ("rabbitmq_federation_prometheus", "rabbitmq_prometheus"),
    ("rabbitmq_shovel_prometheus", "rabbitmq_prometheus"),
    ("rabbitmq_exchange_federation", "rabbitmq_federation"),
    ("rabbitmq_federation", "rabbitmq_exchange_federation"),
    ("rabbitmq_federation", "rabbitmq_queue_federation"),
    ("rabbitmq_federation_management", "rabbitmq_federation"),
    ("rabbitmq_federation_prometheus", "rabbitmq_federation"),
    ("rabbitmq_queue_federation", "rabbitmq_federation"),
    ("rabbitmq_shovel_management", "rabbitmq_shovel"),
    ("rabbitmq_shovel_prometheus", "rabbitmq_shovel"),
    ("rabbitmq_stream_management", "rabbitmq_stream"),
    ("rabbitmq_web_mqtt", "rabbitmq_mqtt"),
    ("rabbitmq_web_mqtt_examples", "rabbitmq_mqtt"),
    ("rabbitmq_web_stomp", "rabbitmq_stomp"),
];

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut enabled: FxHashSet<(_, &str)> = FxHashSet::default();
    for claim in system.plugins.values() {
        let name = claim.name.value.as_str();
        enabled.insert((claim.cluster, name));
        enabled
            .extend(BRINGS.iter().filter(|(plugin, _)| *plugin == name).map(|(_, brought)| (claim.cluster, *brought)));
    }
    // Brokers whose plugins are not all known.
    let open: FxHashSet<_> =
        system.brokers.values().filter(|broker| !broker.known.plugins).map(|broker| broker.cluster).collect();
    let lines = system.settings.values().filter(|claim| claim.property.is_none() && !open.contains(&claim.cluster));
    for claim in lines {
        let key = claim.key.value.as_str();
        let is_files = system.form == Form::Files;
        if let Some(plugin) =
            discovery(key, &claim.value.value.line()).filter(|of| is_files && !enabled.contains(&(claim.cluster, *of)))
        {
            sink.finding("peer discovery needs a plugin that is not enabled")
                .label(claim.value.span, format!("needs `{plugin}`"))
                .note("the plugin does not start: peer discovery fails, or runs without its health checks and cleanup")
                .help_in_files(format!("add `{plugin}` to `enabled_plugins`"))
                .emit();
        }
        if let Some(plugin) =
            backend(key, &claim.value.value.line()).filter(|plugin| !enabled.contains(&(claim.cluster, *plugin)))
        {
            sink.finding(format!("`{key}` needs a plugin that is not enabled"))
                .label(claim.value.span, format!("needs `{plugin}`"))
                .note("the brokers refuse every login that needs this plugin")
                .help(format!("write plugin \"{plugin}\" in the cluster"))
                .help_in_files(format!("add `{plugin}` to `enabled_plugins`"))
                .emit();
            continue;
        }
        let Some(plugin) = rabbitmq_conf_plugin(key) else { continue };
        // Only the brokers of a topology always have management and metrics.
        let is_needed = is_files && (key.ends_with("port") || key.ends_with("load_definitions"));
        // What another backend would read has no effect either, but `setting-conflict` reports that.
        if ALWAYS.contains(&plugin) && !is_needed
            || plugin.starts_with("rabbitmq_peer_discovery_")
            || enabled.contains(&(claim.cluster, plugin))
        {
            continue;
        }
        sink.finding(format!("`{key}` belongs to a plugin that is not enabled"))
            .label(claim.key.span, format!("only `{plugin}` reads it"))
            .note(
                "the broker accepts the setting, but it has no effect: no port, no limit, no login, and no message in \
                 the log",
            )
            .help(format!("write plugin \"{plugin}\" in the cluster, or leave the key out"))
            .help_in_files(format!("add `{plugin}` to `enabled_plugins`, or leave the key out"))
            .emit();
    }
    let mut vhosts = FxHashMap::default();
    for claim in system.vhosts.values() {
        vhosts.entry(claim.cluster).or_insert(claim.span);
    }
    for claim in system.policies.values().filter(|claim| !open.contains(&claim.cluster)) {
        let federation = claim.definition.iter().find(|(key, _)| key.value.starts_with("federation-upstream"));
        let Some((key, _)) = federation.filter(|_| !enabled.contains(&(claim.cluster, "rabbitmq_federation"))) else {
            continue;
        };
        sink.finding(format!("policy `{}` uses federation, but the plugin is not enabled", claim.policy.value))
            .level(Level::Error)
            .label(key.span, "only `rabbitmq_federation` knows it")
            .note(match system.form {
                Form::Topology => {
                    "the broker does not know this key: it rejects the policy in its definitions, and does not boot"
                }
                Form::Files => rejected(system.form),
            })
            .help("write plugin \"rabbitmq_federation\" in the cluster")
            .help_in_files("add `rabbitmq_federation` to `enabled_plugins`")
            .fix(vhosts.get(&claim.cluster).copied().map(plugin_line))
            .emit();
    }
}

/// The plugin that knows users, for a line `auth_backends.N`. The short names are those of `rabbit.schema`, 3.7 to 4.3.
fn backend(key: &str, value: &str) -> Option<&'static str> {
    key.starts_with("auth_backends.").then_some(())?;
    Some(match value.strip_prefix("rabbit_auth_backend_").unwrap_or(value) {
        "cache" => "rabbitmq_auth_backend_cache",
        "http" => "rabbitmq_auth_backend_http",
        "ldap" => "rabbitmq_auth_backend_ldap",
        "oauth" | "oauth2" => "rabbitmq_auth_backend_oauth2",
        _ => return None,
    })
}

/// The plugin with the backend for peer discovery that a line chooses.
fn discovery(key: &str, value: &str) -> Option<&'static str> {
    (key == "cluster_formation.peer_discovery_backend").then_some(())?;
    Some(match value.trim_start_matches("rabbit_peer_discovery_") {
        "aws" => "rabbitmq_peer_discovery_aws",
        "consul" => "rabbitmq_peer_discovery_consul",
        "etcd" => "rabbitmq_peer_discovery_etcd",
        "k8s" | "kubernetes" => "rabbitmq_peer_discovery_k8s",
        _ => return None,
    })
}

/// A line before the first virtual host of a cluster, which is `at`.
fn plugin_line(at: Span) -> Fix {
    let start = Span { end: at.start, ..at };
    Fix {
        title: "enable the plugin".to_owned(),
        safe: true,
        edits: vec![(start, "plugin \"rabbitmq_federation\"; ".to_owned())],
    }
}
