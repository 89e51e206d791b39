//! An inventory, and a playbook that runs `hacc apply` over the connections of Ansible.

use std::collections::BTreeMap;

use serde_json::{Map, Value, json};

use crate::diagnostic::Diagnostic;
use crate::system::System;

use super::{Artifact, Tree, yaml};

/// The files that are the same for every topology.
const FILES: [(&str, &str); 4] = [
    ("README.txt", include_str!("../../stdlib/ansible/README.txt")),
    ("site.yml", include_str!("../../stdlib/ansible/site.yml")),
    ("action_plugins/.gitignore", "__pycache__/\n"),
    ("action_plugins/hacc_apply.py", include_str!("../../stdlib/ansible/action_plugins/hacc_apply.py")),
];

/// Names that mean something else in an inventory.
const TAKEN: [&str; 4] = ["all", "hacc", "localhost", "ungrouped"];

/// Writes the inventory and the playbook. `out` leads from their folder to that of the hosts' files.
///
/// # Errors
/// Texts that Ansible would take for something else.
pub fn ansible(system: &System, out: &str) -> Result<Tree, Vec<Diagnostic>> {
    let mut problems = Vec::new();
    if ["{{", "{%", "{#"].iter().any(|template| out.contains(template)) {
        let message = format!("Ansible would take a part of the path `{out}` for a template");
        problems.push(Diagnostic::new("ansible-path", message).help("give the output folder a name without braces"));
    }
    let mut services: BTreeMap<_, Map<String, Value>> = BTreeMap::new();
    let mut groups: BTreeMap<String, Map<String, Value>> = BTreeMap::new();
    for unit in system.units.values() {
        let host = &system.hosts[unit.host].name.value;
        let unit_name = &unit.name.value;
        let name = format!("{}-{unit_name}", system.name.value);
        services.entry(unit.host).or_default().insert(name, json!(unit_name));
        let program = system.components[unit.component].program.word();
        groups.entry(format!("hacc_{program}")).or_default().insert(host.clone(), json!({}));
    }
    let mut hosts = Map::new();
    for (id, services) in services {
        let host = &system.hosts[id];
        let name = &host.name.value;
        if TAKEN.contains(&name.as_str()) {
            problems.push(
                Diagnostic::new("ansible-name", format!("Ansible cannot have a host with the name `{name}`"))
                    .label(host.name.span, "in an inventory, this name means something else")
                    .help("give the host another name"),
            );
        }
        let address = host.address.known().map(ToString::to_string);
        hosts.insert(
            name.clone(),
            json!({
                "ansible_host": address,
                // The script `install` needs root. Null: left out.
                "ansible_become": host.packages.map(|_| true),
                "hacc_address": address,
                "hacc_kind": if host.packages.is_some() { "packages" } else { "docker" },
                "hacc_services": services,
            }),
        );
    }
    if !problems.is_empty() {
        return Err(problems);
    }
    let mut children = Map::from_iter([("hacc".to_owned(), json!({"hosts": hosts}))]);
    children.extend(groups.into_iter().map(|(group, hosts)| (group, json!({"hosts": hosts}))));
    let inventory = yaml::documents(&[json!({"all": {"vars": {"hacc_out": out}, "children": children}})]);
    let files = FILES.into_iter().map(|(path, text)| (path, text.to_owned()));
    let files = files.chain([("inventory.yml", inventory)]);
    let artifacts = files.filter_map(|(path, text)| Artifact::new(path, text, "topology").ok()).collect();
    Ok(Tree::new(artifacts).unwrap_or_default())
}
