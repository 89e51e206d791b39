//! What to do with the manifests.

use std::fmt::Write as _;

use crate::system::{Component, Id, Program};
use crate::values::Version;

use super::super::tables::Tables;

/// The oldest RabbitMQ that the cluster operator supports from 2.20 on (rabbitmq.com/kubernetes/operator/install-operator).
const OLDEST: Version = Version::new(3, 13, 7);

/// The text of `README.txt`; `secrets` are the files with secrets, which the operators want to find before the users that need them.
pub(super) fn text(tables: &Tables<'_>, secrets: &[String]) -> String {
    let system = tables.system;
    let namespace = &system.name.value;
    let first: Vec<String> = std::iter::once(&format!("{namespace}/namespace.yaml"))
        .chain(secrets)
        .map(|file| format!("    kubectl apply -f {file}"))
        .collect();
    let mut out = format!(
        "Written by hacc. Manifests of `{namespace}` for Kubernetes.\n\n\
         They need RabbitMQ's cluster operator (2.22 or later) and its messaging topology operator (1.20 or later).\n\n\
         INSTALL, AND AFTER EACH BUILD\n\n\
         {}\n    kubectl apply -R -f {namespace}\n\n\
         `kubectl apply` deletes nothing, so a user that left the topology keeps its access. After a change, follow the steps that the\n\
         build printed: they delete what left. Virtual hosts and queues stay in the cluster when their objects are deleted. A cluster\n\
         that is deleted loses all of its messages, and one with a new name starts empty.\n\n\
         CLIENTS\n\n",
        first.join("\n")
    );
    let mut differences = String::new();
    for (id, component) in system.components.iter().filter(|(_, component)| component.program == Program::Rabbitmq) {
        let name = &component.name.value;
        let claim = component.units.iter().find_map(|unit| tables.broker_of.get(unit)?.tls.as_deref());
        let port = if claim.is_some() { "5671 with TLS" } else { "5672" };
        let _ = writeln!(out, "  Connect to {name}.{namespace}.svc, port {port}.");
        if let Some(claim) = claim {
            out.push_str(if claim.operator.known() == Some(&true) {
                "  The topology operator creates no user or queue unless it trusts the authority, and the certificate has this name.\n"
            } else {
                "  The topology operator sends users and passwords to port 15672 without TLS. To encrypt that, set operator=#true at `tls`.\n"
            });
        }
        for difference in differences_of(tables, id) {
            let _ = writeln!(differences, "  `{name}`: {difference}.");
        }
    }
    if !differences.is_empty() {
        let _ = write!(out, "\nNOT AS IN THE TOPOLOGY\n\n{differences}");
    }
    let left: Vec<String> = (system.components.values())
        .filter(|component| component.program != Program::Rabbitmq)
        .map(|component| format!("  {} `{}`\n", component.program.word(), component.name.value))
        .collect();
    if !left.is_empty() {
        out.push_str(
            "\nLEFT OUT\n\nKubernetes has services, health checks and restarts of its own, so these components have no manifests:\n\n",
        );
        out.extend(left);
    }
    out
}

/// What a cluster declares and does not get on Kubernetes.
fn differences_of(tables: &Tables<'_>, id: Id<Component>) -> Vec<String> {
    let component = &tables.system.components[id];
    let mut found = Vec::new();
    if let Some(version) = component.release.version.known().filter(|version| **version < OLDEST) {
        found.push(format!("the operator does not support RabbitMQ {version}; it needs {OLDEST} or later"));
    }
    if tables.system.member_tls.contains_key(&id) {
        found.push(
            "the connections between its brokers are not encrypted: hacc does that only between hosts".to_owned(),
        );
    }
    let mut listens = component.units.iter().take(1).flat_map(|unit| &tables.system.units[*unit].listens);
    if listens.any(|listen| tables.system.listens[*listen].is_moved()) {
        found.push("its service has the usual ports, which no balancer needs here: `port` has no effect".to_owned());
    }
    let Some(claim) = tables.application_of.get(&id) else { return found };
    let own = &claim.own;
    let container =
        component.units.first().and_then(|unit| tables.container_of.get(unit)).map(|id| &tables.system.containers[*id]);
    let unused = [
        ("cpus=", own.cpus.is_some()),
        ("open-files=", container.is_some_and(|of| of.open_files.is_written())),
        ("stop-grace=", container.is_some_and(|of| of.stop_grace.is_written())),
        ("env", !claim.env.is_empty() || !own.told.is_empty()),
        ("files", !own.files.is_empty()),
        ("volume", !own.volumes.is_empty()),
    ];
    let unused: Vec<&str> = unused.into_iter().filter(|(_, is_written)| *is_written).map(|(word, _)| word).collect();
    if !unused.is_empty() {
        found.push(format!("these have no effect: {}", unused.join(", ")));
    }
    if own.recipe.is_some() {
        found.push("Kubernetes builds no image: push yours to a registry, and name it with image=".to_owned());
    }
    found
}
