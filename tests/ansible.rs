//! `hacc build --ansible`: an inventory and a playbook beside the files of the hosts.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

use serde_json::Value;

fn hacc(folder: &Path, arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_hacc")).args(arguments).current_dir(folder).output().unwrap()
}

fn said(output: &Output) -> String {
    let text = [&output.stdout[..], &output.stderr[..]].concat();
    String::from_utf8(text).unwrap()
}

/// A folder with this topology.
fn folder(topology: &str) -> tempfile::TempDir {
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("topo.kdl"), topology).unwrap();
    folder
}

fn example() -> tempfile::TempDir {
    folder(&fs::read_to_string("tests/data/lab/ansible.kdl").unwrap())
}

#[test]
fn inventory() {
    let folder = example();
    let output = hacc(folder.path(), &["build", "--ansible", "deploy"]);
    assert!(output.status.success(), "{}", said(&output));
    assert!(said(&output).contains("ansible-playbook -i inventory.yml site.yml"), "{}", said(&output));
    insta::assert_snapshot!("inventory", fs::read_to_string(folder.path().join("deploy/inventory.yml")).unwrap());
}

#[test]
fn own_files_stay_and_the_same_build_changes_nothing() {
    let folder = example();
    let build = ["build", "--ansible", "ansible", "--format", "json"];
    let first: Value = serde_json::from_slice(&hacc(folder.path(), &build).stdout).unwrap();
    assert_eq!(first["ansible"][0]["change"], "created");
    let own = folder.path().join("ansible/group_vars");
    fs::create_dir(&own).unwrap();
    fs::write(own.join("hacc.yml"), "ansible_user: operator\n").unwrap();
    let second: Value = serde_json::from_slice(&hacc(folder.path(), &build).stdout).unwrap();
    assert_eq!(second["ansible"][0]["change"], "unchanged");
    assert_eq!(fs::read_to_string(own.join("hacc.yml")).unwrap(), "ansible_user: operator\n");
    assert!(hacc(folder.path(), &["build", "--ansible", "ansible", "--check"]).status.success());

    fs::remove_file(folder.path().join("ansible/site.yml")).unwrap();
    assert_eq!(hacc(folder.path(), &["build", "--ansible", "ansible", "--check"]).status.code(), Some(1));
    assert!(!folder.path().join("ansible/site.yml").exists());
    // Without the option, the playbook does not matter.
    assert!(hacc(folder.path(), &["build", "--check"]).status.success());
}

#[test]
fn what_cannot_be_written_stops_the_build_before_it_writes() {
    for (arguments, reason) in [
        (&["build", "--ansible", "out"][..], "out-unusable"),
        (&["build", "--ansible", "a", "--target", "kubernetes"], "ansible-target"),
        (&["build", "--ansible", "a", "-o", "{{ out }}"], "ansible-path"),
        (&["build", "--ansible", "topo.kdl"], "topo.kdl"),
        (&["build", "--ansible", "topo.kdl"], "`--ansible`"),
        (&["build", "--ansible", "a", "-o", "topo.kdl"], "name another folder with `-o`"),
        (&["build", "--ansible", "out/m1"], "`out/m1` is in `out`"),
        (&["build", "--ansible", "topo.lock"], "name another folder with `--ansible`"),
        (&["build", "--ansible", "new/../out/ansible"], "out-unusable"),
    ] {
        let folder = example();
        let output = hacc(folder.path(), arguments);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}");
        assert!(said(&output).contains(reason), "{}", said(&output));
        assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1, "{arguments:?}");
    }
    let folder = folder(&fs::read_to_string("tests/data/lab/ansible.kdl").unwrap().replace("\"m1\"", "\"localhost\""));
    let output = hacc(folder.path(), &["build", "--ansible", "a"]);
    assert!(said(&output).contains("ansible-name"), "{}", said(&output));
}

/// The paths do not show it: links lead from one folder to the other.
#[test]
fn links_are_followed() {
    let folder = example();
    for name in ["out", "deploy", "deploy/hosts"] {
        fs::create_dir(folder.path().join(name)).unwrap();
    }
    for (link, to) in [("same", "out"), ("hosts", "deploy/hosts")] {
        std::os::unix::fs::symlink(to, folder.path().join(link)).unwrap();
    }
    for inside in ["same", "same/ansible"] {
        let output = hacc(folder.path(), &["build", "--ansible", inside]);
        assert!(output.status.code() == Some(2) && said(&output).contains("out-unusable"), "{}", said(&output));
        assert_eq!(fs::read_dir(folder.path().join("out")).unwrap().count(), 0);
    }
    let output = hacc(folder.path(), &["build", "--ansible", "hosts"]);
    assert!(output.status.success(), "{}", said(&output));
    let inventory = fs::read_to_string(folder.path().join("hosts/inventory.yml")).unwrap();
    assert!(inventory.contains("../../out\""), "{inventory}");
    assert!(folder.path().join("hosts/../../out/manifest.json").exists());
}

#[test]
fn a_playbook_is_nothing_to_compare() {
    let folder = example();
    assert!(hacc(folder.path(), &["build", "--ansible", "ansible"]).status.success());
    let output = hacc(folder.path(), &["diff", "topo.kdl", "ansible"]);
    assert!(said(&output).contains("out-for-ansible"), "{}", said(&output));
}

/// A refusal may name any option as its way out.
#[test]
fn the_playbook_has_a_variable_for_each_option_of_apply() {
    // The playbook sets these itself, or they concern a topology and not an output folder.
    const OTHERS: [&str; 8] = ["local", "out", "yes", "dry-run", "verbose", "deployed", "new-secrets", "help"];
    let folder = example();
    assert!(hacc(folder.path(), &["build", "--ansible", "ansible"]).status.success());
    let read = |name: &str| fs::read_to_string(folder.path().join("ansible").join(name)).unwrap();
    let (playbook, plugin) = (read("site.yml"), read("action_plugins/hacc_apply.py"));
    let help = said(&hacc(folder.path(), &["apply", "-h"]));
    let options = help.lines().filter(|line| line.trim_start().starts_with('-'));
    let options = options.filter_map(|line| line.split_once("--")?.1.split(' ').next());
    let names = Vec::from_iter(options.filter(|name| !OTHERS.contains(name)).map(|name| name.replace('-', "_")));
    assert!(names.iter().any(|name| name == "fenced"), "{help}");
    for name in names {
        assert!(playbook.contains(&format!(" {name}: \"{{{{ hacc_{name} |")), "{name}");
        assert!(plugin.contains(&format!("\"{name}\"")), "{name}");
    }
}
