//! Everyday tasks and slips: what hacc answers has to be enough for the next step.

use std::fs;

use crate::common::folder::Folder;

fn starter() -> Folder {
    let folder = Folder::new(&[]);
    folder.run(&["init"]);
    folder
}

fn edit(folder: &Folder, name: &str, change: impl FnOnce(String) -> String) {
    fs::write(folder.path(name), change(fs::read_to_string(folder.path(name)).unwrap())).unwrap();
}

/// A folder with the topology of `hacc init`, and a database behind its balancers.
fn with_database(piece: &str, port: &str, properties: &str) -> Folder {
    let folder = starter();
    edit(&folder, "topo.kdl", |text| {
        let text = text.replacen("    vip ", &format!("    listen \"db\" port=5000 to=\"db/{port}\"\n    vip "), 1);
        format!("use \"{piece}\" name=\"db\" {properties}\n{text}")
    });
    folder
}

#[test]
fn a_place_in_a_piece_is_named_by_its_use() {
    let folder = with_database("galera", "sql", r#"network="front""#);
    let options = r#"network="front" options="--wsrep_sst_method=rsync""#;
    let wrong = with_database("galera", "sql", options);
    let other = with_database("galera", "sql", r#"network="front" memory="3GiB""#);
    for said in [
        folder.run(&["prove"]),
        folder.run(&["prove", "--verbose", "--format", "markdown"]),
        folder.run(&["diff", "topo.kdl", other.path("topo.kdl").to_str().unwrap()]),
        wrong.lint(&["--format", "concise"]),
    ] {
        let first_line = said.out.split("topo.kdl:1").skip(1).any(|rest| !rest.starts_with(char::is_numeric));
        assert!(first_line && !said.out.contains("stdlib/"), "{}{}", said.out, said.err);
    }
    for format in ["github", "gitlab", "sarif", "junit"] {
        let said = wrong.lint(&["--format", format]).out;
        assert!(said.contains("overrides the option") && said.contains("topo.kdl"), "{said}");
        assert!(!said.contains("galera.kdl"), "{said}");
    }
}

#[test]
fn the_help_for_an_unreachable_database_works_in_its_use() {
    for (piece, port) in [("galera", "sql"), ("patroni", "sql"), ("redis", "redis")] {
        let said = with_database(piece, port, "").lint(&["--select", "unreachable-target", "--format", "json"]).out;
        assert!(said.contains("`network=` of the database's `use`") && !said.contains("`attach"), "{said}");
        assert_eq!(with_database(piece, port, r#"network="front""#).lint(&[]).code, Some(0), "{piece}");
    }
}

#[test]
fn prove_names_an_entry_that_fails_for_lack_of_an_expectation() {
    let said = with_database("patroni", "sql", r#"network="front""#).run(&["prove"]);
    assert!(said.code == Some(1) && said.err.contains("`lb/entry db` has no `expect`"), "{}", said.err);
}

#[test]
fn url_takes_the_names_that_prove_prints() {
    let folder = with_database("patroni", "sql", r#"network="front""#);
    let said = folder.run(&["url", "lb/entry db"]);
    assert!(said.out.starts_with("postgresql://"), "{}", said.err);
    assert_eq!(said.out, folder.run(&["url", "lb/db"]).out);
    edit(&folder, "topo.kdl", |text| text.replace("    vip ", "    listen \"db2\" port=5001 to=\"db/sql\"\n    vip "));
    assert!(folder.run(&["url", "lb/entry"]).err.contains("several entries are called `lb/entry`"));
    let said = starter().run(&["url", "lb/entry"]).err;
    assert!(said.contains("has no address for clients") && said.contains("edge/amqp"), "{said}");
}

#[test]
fn diff_of_the_output_folder_alone_sees_an_edit_of_the_topology() {
    let folder = starter();
    folder.run(&["build"]);
    assert_eq!(folder.run(&["diff", "out"]).code, Some(0));
    edit(&folder, "topo.kdl", |text| text.replace("8101", "8111"));
    let both = folder.run(&["diff", "out", "topo.kdl"]).out;
    assert!(both.contains("8111"), "{both}");
    for name in ["out", "./out/", folder.path("out").to_str().unwrap()] {
        let said = folder.run(&["diff", name]);
        assert!(said.code == Some(1) && said.out.contains("8111"), "{}{}", said.out, said.err);
    }
}

#[test]
fn diff_of_the_output_folder_alone_asks_for_a_topology_of_another_name() {
    let folder = starter();
    std::fs::rename(folder.path("topo.kdl"), folder.path("shop.kdl")).unwrap();
    folder.run(&["build", "shop.kdl"]);
    let said = folder.run(&["diff", "out"]);
    assert!(said.code == Some(2) && said.err.contains("`hacc diff FOLDER TOPOLOGY`"), "{}{}", said.out, said.err);
    assert_eq!(folder.run(&["diff", "out", "shop.kdl"]).code, Some(0));
}

#[test]
fn diff_of_another_output_folder_alone_sees_an_edit_or_says_that_it_cannot() {
    let folder = starter();
    folder.run(&["build", "-o", "build"]);
    edit(&folder, "topo.kdl", |text| text.replace("8101", "8111"));
    let said = folder.run(&["diff", "build"]);
    assert!(said.code == Some(1) && said.out.contains("build → topo.kdl"), "{}{}", said.out, said.err);
    folder.run(&["build"]);
    let said = folder.run(&["diff", "build"]);
    assert!(said.out.contains("build → out") && said.err.contains("two output folders"), "{}{}", said.out, said.err);
    assert!(!folder.run(&["diff", "build", "out"]).err.contains("two output folders"));
    let said = folder.run(&["diff", "--ref", "HEAD", "."]);
    assert!(said.code == Some(2) && said.err.contains("`.` is a folder"), "{}", said.err);
}

#[test]
fn a_build_says_that_members_have_to_load_an_overwritten_file() {
    let folder = starter();
    folder.run(&["build"]);
    edit(&folder, "out/main/lb1/haproxy.cfg", |text| text + "# note\n");
    for arguments in [&["build"][..], &["build", "--overwrite-edited", "--dry-run"]] {
        assert!(!folder.run(arguments).err.contains("reload or restart"));
    }
    let said = folder.run(&["build", "--overwrite-edited"]).err;
    assert!(said.contains("`out/main/lb1/haproxy.cfg`") && said.contains("reload or restart"), "{said}");
    assert!(!folder.run(&["build", "--overwrite-edited"]).err.contains("reload or restart"));
}

#[test]
fn a_build_names_converted_line_ends() {
    let folder = starter();
    folder.run(&["build"]);
    edit(&folder, "out/main/lb1/haproxy.cfg", |text| text + "# note\n");
    assert!(!folder.run(&["build"]).err.contains("CRLF"));
    edit(&folder, "out/main/lb1/start", |text| text.replace('\n', "\r\n"));
    for arguments in [&["build"][..], &["build", "--check"]] {
        let said = folder.run(arguments).err;
        assert!(said.contains("`out/main/lb1/start` has Windows line ends"), "{said}");
    }
}

#[test]
fn no_help_renames_the_lock_file_over_the_topology() {
    let folder = starter();
    folder.run(&["build"]);
    let said = folder.run(&["build", "topo.lock"]).err;
    assert!(said.contains("name `topo.kdl` instead"), "{said}");
}

#[test]
fn a_keyword_without_its_sign_is_not_redacted() {
    let folder = starter();
    edit(&folder, "topo.kdl", |text| text + "monitoring true\n");
    let said = folder.run(&["build"]).err;
    assert!(said.contains("`true` is a reserved word"), "{said}");
}
