//! The effect on clusters that RabbitMQ's operators run on Kubernetes.
//!
//! `kubectl apply` deletes nothing, and the operators refuse some changes (`docs/guides/kubernetes.md`). So a new name is a new, empty cluster
//! or queue, while the old one goes on with its messages. Only a step that needs consent deletes messages.

mod objects;

use std::collections::{BTreeMap, BTreeSet};

use crate::system::{Component, Id, Program, System, VolumeClaim};
use crate::values::size;

use self::objects::Objects;
use super::definitions::{Resource, leftovers};
use super::erlang;
use super::outages::logins;
use super::task::{Aim, Request};
use super::upgrades::{Upgrade, queue_types};
use super::words::{aim, asked};
use super::{Cause, Class, Effect, Impact, Side, Step};

/// Where it happens.
const PLACE: &str = "Kubernetes";

/// Bytes of a volume without `storage=`: the default of the operator's schema.
const STORAGE: u64 = 10 << 30;

/// A cluster on one side.
#[derive(Clone, Copy)]
struct Cluster<'a> {
    component: &'a Component,
    volume: Option<&'a VolumeClaim>,
}

/// The effects of applying the manifests of `new` to a cluster that has those of `old`.
pub(super) fn impact(old: &Side, new: &Side) -> Impact {
    let (before, after) = (&old.checked.system, &new.checked.system);
    let (space, next) = (before.name.value.as_str(), after.name.value.as_str());
    let (was, is) = (clusters(before), clusters(after));
    let kept: BTreeSet<&str> = was.keys().copied().filter(|name| space == next && is.contains_key(name)).collect();
    let objects = Objects::of(old, new, &kept);
    let mut impact = Impact { effects: effects(old, new, [&was, &is], &kept), ..Impact::default() };
    impact.outages.extend(objects.left_behind());

    let upgrade = |name: &&str| {
        let units = [*was[name].component.units.first()?, *is[name].component.units.last()?];
        Some(((*name).to_owned(), Upgrade::of(old, new, units)?))
    };
    let upgrades: Vec<(String, Upgrade<'_>)> = kept.iter().filter_map(upgrade).collect();
    impact.outages.extend(upgrades.iter().flat_map(|(_, upgrade)| upgrade.outages(new)));
    impact.outages.extend(kept.iter().flat_map(|name| refused(name, was[name], is[name])));
    impact.outages.extend(objects.outages());
    impact.outages.extend(queue_types(old, new));
    if space == next {
        logins(old, new, &mut impact.outages);
    }
    impact.refused = upgrades.iter().any(|(_, upgrade)| upgrade.is_refused());
    if impact.refused || old.tree == new.tree {
        return impact;
    }

    let ask = |name: &str, (why, request): (Aim<'_>, Request<'_>)| step(aim(&why), [exec(next, name, &asked(request))]);
    for (name, upgrade) in &upgrades {
        impact.steps.extend(upgrade.preparations(new).map(|preparation| ask(name, preparation)));
    }
    impact.steps.extend(objects.before_applying());
    impact.steps.push(apply(old, new, is.keys().copied()));
    for (name, upgrade) in &upgrades {
        if let Some(mut last) = upgrade.completion().map(|completion| ask(name, completion)) {
            last.commands.insert(0, format!("kubectl rollout status -n {next} statefulset/{name}-server"));
            // Until the operator has changed the StatefulSet, its last rollout counts as complete.
            if let Some(image) = is.get(name.as_str()).and_then(|cluster| cluster.component.release.image.known()) {
                let has = format!("--for=jsonpath='{{.spec.template.spec.containers[0].image}}'={image}");
                last.commands.insert(0, format!("kubectl wait -n {next} statefulset/{name}-server {has} --timeout=5m"));
            }
            impact.steps.push(last);
        }
    }
    for name in kept.iter().filter(|name| secret_settings_differ(old, new, name)) {
        let commands =
            ["restart", "status"].map(|verb| format!("kubectl rollout {verb} -n {next} statefulset/{name}-server"));
        impact.steps.push(step(
            format!("restart the brokers of `{name}`, which read secret settings at their start"),
            commands,
        ));
    }
    impact.steps.extend(objects.after_applying());
    for cluster in leftovers(old, new).iter().filter(|of| kept.contains(of.cluster.name.value.as_str())) {
        let connections: Vec<_> = cluster.removed.iter().copied().filter(Resource::is_connections).collect();
        if !connections.is_empty() {
            let close = deletion(next, &cluster.cluster.name.value, &connections);
            impact.steps.push(Step { what: format!("when the operator has applied all: {}", close.what), ..close });
        }
    }
    impact.destructive = objects.destructive();
    for step in &mut impact.steps {
        step.shows_health = format!("kubectl get rabbitmqcluster -n {next}");
    }
    impact
}

fn clusters(system: &System) -> BTreeMap<&str, Cluster<'_>> {
    let volumes: BTreeMap<Id<Component>, &VolumeClaim> = system.volumes.values().map(|of| (of.cluster, of)).collect();
    let brokers = system.components.iter().filter(|(_, component)| component.program == Program::Rabbitmq);
    brokers
        .map(|(id, component)| {
            (component.name.value.as_str(), Cluster { component, volume: volumes.get(&id).copied() })
        })
        .collect()
}

fn effects(old: &Side, new: &Side, [was, is]: [&BTreeMap<&str, Cluster<'_>>; 2], kept: &BTreeSet<&str>) -> Vec<Effect> {
    let mut effects = Vec::new();
    let mut tell = |service: &str, class: Class, what: &str, why: &str| {
        let because = vec![Cause::plain(what, why)];
        effects.push(Effect { host: PLACE.to_owned(), service: service.to_owned(), class, because });
    };
    for name in is.keys().filter(|name| !kept.contains(*name)) {
        tell(name, Class::Start, "cluster.yaml", "the operator creates a new, empty cluster");
    }
    for name in was.keys().filter(|name| !is.contains_key(*name)) {
        tell(name, Class::Nothing, "cluster.yaml", "the cluster runs on until you delete it");
    }
    for name in kept {
        let differs = |file: &str| {
            let path = format!("{}/{name}/{file}", new.checked.system.name.value);
            let text = |side: &Side| side.tree.get(path.as_str().into()).map(|of| of.body.clone());
            text(old) != text(new)
        };
        if differs("cluster.yaml") {
            let why = "the operator restarts one broker after the other, if its pod or its settings change";
            tell(name, Class::Restart, "cluster.yaml", why);
        }
        if secret_settings_differ(old, new, name) {
            tell(name, Class::Restart, "secrets.yaml", "the brokers read their settings at their start");
        }
        if differs("definitions.yaml") || differs("secrets.yaml") {
            tell(name, Class::Reload, "definitions.yaml", "the operator changes the running brokers");
        }
    }
    effects
}

/// Whether the secret with settings of a cluster changes: the operator does not watch it.
fn secret_settings_differ(old: &Side, new: &Side, cluster: &str) -> bool {
    let path = format!("{}/{cluster}/secrets.yaml", new.checked.system.name.value);
    let lines = |side: &Side| {
        let text = side.tree.get(path.as_str().into())?.text();
        text.split("\n---").find(|object| object.contains("hacc-secrets.conf")).map(|object| object.trim().to_owned())
    };
    lines(old).zip(lines(new)).is_some_and(|(before, after)| before != after)
}

fn step(what: impl Into<String>, commands: impl IntoIterator<Item = String>) -> Step {
    Step {
        host: PLACE.to_owned(),
        services: Vec::new(),
        what: what.into(),
        commands: commands.into_iter().collect(),
        healthy: Vec::new(),
        shows_health: String::new(),
        definitions: false,
    }
}

/// Deletes in the brokers what the operator leaves there.
fn deletion(space: &str, cluster: &str, resources: &[Resource<'_>]) -> Step {
    let commands = erlang::batches(resources).map(|batch| exec(space, cluster, &erlang::delete(batch)));
    step(aim(&Aim::Delete { cluster, resources: resources.to_vec() }), commands)
}

/// A command in the first broker of a cluster.
fn exec(space: &str, cluster: &str, command: &str) -> String {
    format!("kubectl exec -n {space} {cluster}-server-0 -c rabbitmq -- {command}")
}

fn apply<'a>(old: &Side, new: &Side, clusters: impl Iterator<Item = &'a str>) -> Step {
    let (space, next) = (&old.checked.system.name.value, &new.checked.system.name.value);
    let namespace = (space != next).then(|| format!("{next}/namespace.yaml"));
    // The operators refuse a user whose secret is not there yet.
    let body = |side: &Side, file: &str| side.tree.get(file.into()).map(|of| of.body.clone());
    let secrets = clusters.map(|name| format!("{next}/{name}/secrets.yaml"));
    let secrets = secrets.filter(|file| body(new, file).is_some_and(|text| body(old, file) != Some(text)));
    let first = namespace.into_iter().chain(secrets).map(|file| format!("kubectl apply -f {file}"));
    step("apply the manifests, in the output folder", first.chain([format!("kubectl apply -R -f {next}")]))
}

/// What the cluster operator refuses or ignores (`scaleDown`, `Scale` and `StatefulSetBuilder.Update` of 2.22).
fn refused(name: &str, was: Cluster<'_>, is: Cluster<'_>) -> Vec<String> {
    const STUCK: &str = "and changes nothing else of its pods until you take that back";
    let mut found = Vec::new();
    let [many, few] = [was, is].map(|of| of.component.units.len());
    if few < many {
        found.push(format!("`{name}` keeps its {many} brokers: the operator refuses to remove any, {STUCK}"));
    }
    let [large, small] = [was, is].map(|of| of.volume.and_then(|of| of.size.known().copied()).unwrap_or(STORAGE));
    if small < large {
        let (large, small) = (size(large), size(small));
        found.push(format!("`{name}` keeps its volumes of {large}: the operator refuses {small}, {STUCK}"));
    }
    let [class, other] = [was, is].map(|of| of.volume.and_then(|of| of.class.known()));
    if class != other {
        found.push(format!(
            "`{name}` keeps the storage class of its volumes: the operator uses storage-class= only for a new cluster. \
             To change it, declare a second cluster and move the messages with a `shovel`"
        ));
    }
    found
}
