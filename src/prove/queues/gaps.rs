//! The settings, policies, arguments and plugins of brokers whose effect is not known.

use super::copies::{INITIAL_SIZE, RECONCILES, SIZE_HINT, TARGET_SIZE};
use crate::derive::BrokerConf;
use crate::source::Spanned;
use crate::system::{Component, Defaults, Doubt, Form, Gap, Id, Part, Program, System};
use rustc_hash::FxHashMap;

/// Settings of which the model has one value for a cluster.
const SHARED: [&str; 8] = [
    "cluster_partition_handling",
    "default_queue_type",
    "net_ticktime",
    Defaults::POLL_INTERVAL,
    INITIAL_SIZE,
    RECONCILES,
    SIZE_HINT,
    TARGET_SIZE,
];

pub(super) fn gaps(system: &System) -> Vec<Gap> {
    let mut gaps = Vec::new();
    let mut check = |scope, cluster: Id<Component>, key: &Spanned<String>, value: &str| {
        // An argument has the effect of the policy key without `x-`.
        if let Some(doubt) = Doubt::of_setting(scope, key.value.trim_start_matches("x-"), value) {
            gaps.push(Gap::keyword(Part::Component(cluster), key.span, &key.value).about(doubt));
        }
    };
    // The reader of hand-written files checks their settings: not all of them are claims.
    for claim in system.settings.values().filter(|claim| claim.unit.is_none() && claim.property != Some("tls")) {
        check("conf", claim.cluster, &claim.key, &claim.value.value.line());
    }
    for claim in system.policies.values() {
        for (key, value) in &claim.definition {
            check("policy", claim.cluster, key, &value.value.line());
        }
    }
    for claim in system.queues.values() {
        for (key, value) in claim.arguments.iter().filter(|(key, _)| key.value.starts_with("x-")) {
            check("policy", claim.cluster, key, &value.value.line());
        }
        if claim.kind.stated().is_some_and(|kind| kind.known().is_none()) {
            check("policy", claim.cluster, &Spanned::new("x-queue-type".to_owned(), claim.kind.span()), "");
        }
    }
    system.plugins.values().for_each(|claim| check("plugin", claim.cluster, &claim.name, ""));
    system.parameters.values().for_each(|claim| check("parameter", claim.cluster, &claim.component, ""));
    if system.form == Form::Files {
        members(system, &mut gaps);
    }
    for claim in system.forwards.values() {
        let units = claim.targets.iter().map(|target| system.listens[target.listen].unit);
        let mut brokers =
            units.filter(|unit| system.program(*unit) == Program::Rabbitmq).map(|unit| &system.units[unit]);
        if let Some(first) = brokers.next()
            && let Some(other) = brokers.find(|other| other.component != first.component)
        {
            let cause = format!(
                "nothing joins `{}` and `{}`: each may have its own queues",
                first.name.value, other.name.value
            );
            gaps.push(Gap::new(claim.listen.map_or(Part::Unit(claim.unit), Part::Port), claim.to.span, cause));
        }
    }
    gaps
}

/// Settings that differ between the members of a cluster, and releases that matter and are not known.
fn members(system: &System, gaps: &mut Vec<Gap>) {
    let mirrors: FxHashMap<_, _> =
        system.policies.values().filter_map(|claim| Some((claim.cluster, claim.place_of("ha-mode")?))).collect();
    for (id, conf) in BrokerConf::all(system) {
        let (part, size) = (Part::Component(id), conf.component.units.len());
        for (key, last) in SHARED.into_iter().filter_map(|key| Some((key, conf.get(key)?))) {
            let lines = conf.set().filter(|claim| claim.key.value == key);
            let values: FxHashMap<_, _> = lines.map(|claim| (claim.unit, &claim.value.value)).collect();
            if values.len() < size || values.values().any(|value| **value != last.value) {
                gaps.push(Gap::new(part, last.span, format!("the brokers differ in `{key}`")));
            }
        }
        let depends = match mirrors.get(&id) {
            Some(at) if size > 1 => Some((*at, "4.0 and newer do not mirror queues")),
            _ => (size == 2).then_some((conf.component.name.span, "4.2 and newer need both of two brokers")),
        };
        if let Some((at, why)) = depends.filter(|_| conf.version().is_none()) {
            gaps.push(Gap::new(part, at, format!("the release of RabbitMQ is not known, and {why}")));
        }
    }
}
