use rustc_hash::FxHashSet;

use crate::lint::brokers::{has_own_image, is_newer, release};
use crate::lint::policies::REFUSED;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{rabbitmq_has, stops_hint};
use crate::system::Form;
use crate::values::Version;

/// A type of exchange that the brokers do not support: no broker creates it (measured with 3.10.8, 4.0.5 and 4.3.6).
pub const RULE: Rule = Rule {
    name: "exchange-type-unknown",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/exchange-type-unknown.md"),
    check: Check::Both(check),
};

/// RabbitMQ's own types, and the feature (of `stdlib/releases/rabbitmq.tsv`) of releases that have it, where not all do.
const OWN: [(&str, Option<&str>); 6] = [
    ("direct", None),
    ("fanout", None),
    ("headers", None),
    ("topic", None),
    ("x-local-random", Some("exchange-local-random")),
    ("x-modulus-hash", Some("exchange-modulus-hash")),
];

/// Types of plugins.
const OF_PLUGINS: [(&str, &str); 7] = [
    ("x-consistent-hash", "rabbitmq_consistent_hash_exchange"),
    ("x-delayed-message", "rabbitmq_delayed_message_exchange"),
    ("x-event", "rabbitmq_event_exchange"),
    ("x-jms-topic", "rabbitmq_jms_topic_exchange"),
    ("x-modulus-hash", "rabbitmq_sharding"),
    ("x-random", "rabbitmq_random_exchange"),
    ("x-recent-history", "rabbitmq_recent_history_exchange"),
];

/// Whether the release has the type without a plugin; of an unknown release each of them.
fn own(kind: &str, version: Option<Version>) -> bool {
    let Some((_, feature)) = OWN.iter().find(|(known, _)| *known == kind) else { return false };
    feature.zip(version).is_none_or(|(feature, version)| rabbitmq_has(feature, version))
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let plugins: FxHashSet<_> =
        system.plugins.values().map(|claim| (claim.cluster, claim.name.value.as_str())).collect();
    // Brokers whose plugins are not all known.
    let open: FxHashSet<_> =
        system.brokers.values().filter(|broker| !broker.known.plugins).map(|broker| broker.cluster).collect();
    for claim in system.exchanges.values() {
        let version = release(system, claim.cluster).map(|(version, _)| version);
        let Some(kind) = claim.kind.known().filter(|kind| !own(kind, version)) else { continue };
        let plugin = OF_PLUGINS.iter().find(|(known, _)| known == kind).map(|(_, plugin)| *plugin);
        if plugin.is_some_and(|plugin| plugins.contains(&(claim.cluster, plugin)) || open.contains(&claim.cluster)) {
            continue;
        }
        // Custom plugins can have types of their own.
        let is_slip = system.form == Form::Files
            && OWN.iter().any(|(known, _)| known != kind && crate::suggest::is_one_step(known, kind));
        if plugin.is_none() && !is_slip && (version.is_none() || has_own_image(system, claim.cluster)) {
            continue;
        }
        let known = OWN.iter().map(|(known, _)| *known).chain(OF_PLUGINS.iter().map(|(known, _)| *known));
        let near = crate::suggest::closest(kind, known);
        // A release newer than what is known may have new types.
        if version.is_some_and(is_newer) && plugin.is_none() && near.is_none() {
            continue;
        }
        let stops = version.map_or_default(|old| stops_hint("rabbitmq", old, Version::new(4, 0, 0)));
        let help = match (plugin, near) {
            (Some(plugin), _) => format!("write plugin \"{plugin}\" in the cluster"),
            (None, Some(near)) if near == kind => format!("write version=\"4.0.0\" or newer, or another type{stops}"),
            (None, Some(near)) => format!("did you mean `{near}`?"),
            (None, None) => "write direct, fanout, topic or headers; or write image= with an image that contains the \
                             plugin"
                .to_owned(),
        };
        let in_files = match (plugin, near) {
            (Some(plugin), _) => format!("enable the plugin `{plugin}` on every broker"),
            (None, Some(near)) if near == kind => {
                format!("install RabbitMQ 4.0 or newer, or write another type{stops}")
            }
            (None, Some(near)) => format!("did you mean `{near}`?"),
            (None, None) => "write direct, fanout, topic or headers, or install the plugin".to_owned(),
        };
        sink.finding(format!("no broker can create exchange `{}`", claim.name.value))
            .label(
                claim.kind.span(),
                match plugin {
                    Some(plugin) => format!("the type of `{plugin}`, which is not enabled"),
                    None if near == Some(kind.as_str()) => "not a type of this release".to_owned(),
                    None => "not a type of exchange".to_owned(),
                },
            )
            .note(match system.form {
                Form::Topology => "the broker does not boot: the import of the definitions fails at this exchange",
                Form::Files => REFUSED,
            })
            .help(help)
            .help_in_files(in_files)
            .emit();
    }
}
