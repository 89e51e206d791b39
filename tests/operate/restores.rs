//! What keeps a failed restore from losing data, or from looking healthy. The mocks are those of `backups.rs`.

use super::backups::{cluster, tool};
use super::hosts::Hosts;
use super::image::Image;

const RESTORE: &str = "restore one --yes --only docs --overwrite docs";

/// The backup `one` has "saved", and the database has "newer".
fn changed() -> Hosts {
    static IMAGE: Image = Image::new();
    IMAGE.hosts(|| {
        let hosts = cluster();
        hosts.0.write("data/mongodb", "saved");
        hosts.run("backup one", 0);
        hosts.0.write("data/mongodb", "newer");
        hosts
    })
}

/// Runs the command that a text has after these words.
fn follow(hosts: &Hosts, text: &str, words: &str) {
    let command = text.split_once(words).and_then(|(_, rest)| rest.split('`').nth(1)).expect(text);
    hosts.shell(&format!("{} --yes", command.replacen("hacc", "\"$HACC\"", 1)));
}

fn is_reported(hosts: &Hosts) -> bool {
    let output = hosts.command("status --format json").output().unwrap();
    let status: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
    status["problems"].as_array().unwrap().iter().any(|problem| problem["kind"] == "restore")
}

#[test]
fn data_are_replaced_only_after_a_trial_and_a_copy() {
    let hosts = changed();
    for (functions, option) in [("temporary() { false; }", "--no-trial"), ("dump() { false; }", "--no-copy")] {
        hosts.0.write("data/mongodb", "newer");
        tool(&hosts, functions);
        hosts.says(RESTORE, 1, &format!("pass {option}"));
        assert_eq!(hosts.shell("cat data/mongodb"), "newer");
        assert!(!is_reported(&hosts));
        hosts.run(&format!("{RESTORE} {option}"), 0);
        assert_eq!(hosts.shell("cat data/mongodb; find . -name 'before-restore*'"), "saved");
    }
    tool(&hosts, "load() { refuse 'not this file'; }");
    hosts.says(&format!("{RESTORE} --no-trial"), 1, "its data were not changed");
    assert!(!is_reported(&hosts));
}

#[test]
fn a_failed_restore_is_reported_until_the_earlier_data_are_back() {
    let hosts = changed();
    tool(&hosts, r#"load() { printf half >"$data"; [ -n "$server" ]; }"#);
    hosts.run(RESTORE, 1);
    // The second copy has only the half.
    let failure = hosts.run(RESTORE, 1);
    assert!(is_reported(&hosts));
    assert!(!hosts.run("apply --yes", 1).contains("nothing to do"));
    hosts.says("backup two", 1, "two is written, but INCOMPLETE");
    hosts.says("restore two --dry-run --overwrite db,docs", 0, "docs.archive was incomplete");
    hosts.run("backup three --only db", 0);
    tool(&hosts, "dump() { false; }");
    hosts.says("backup four", 1, "`docs` may lack data");

    tool(&hosts, "");
    follow(&hosts, &failure, "For the earlier data");
    assert_eq!(hosts.shell("cat data/mongodb"), "newer");
    hosts.says("apply --yes", 0, "nothing to do");
}

#[test]
fn a_killed_restore_is_reported_until_it_is_repeated_or_dismissed() {
    let hosts = changed();
    for (advice, data) in [("repeat it with", "saved"), ("To accept the data", "half")] {
        tool(&hosts, r#"load() { printf half >"$data"; kill -9 $HACC_PID; }"#);
        assert_eq!(hosts.command(&format!("{RESTORE} --no-trial")).output().unwrap().status.code(), None);
        assert!(is_reported(&hosts));
        tool(&hosts, "");
        hosts.says("restore other --dismiss --yes", 2, "no incomplete restore");
        follow(&hosts, &hosts.run("apply --yes", 1), advice);
        assert!(!is_reported(&hosts));
        assert_eq!(hosts.shell("cat data/mongodb"), data);
    }
}

#[test]
fn a_verification_counts_what_arrives_apart_from_the_members() {
    let hosts = changed();
    hosts.says("backup one --verify-only --only docs", 0, "one is verified");
    assert_eq!(hosts.shell("cat data/mongodb trial"), "newersaved");
    tool(
        &hosts,
        r#"load() { printf '2 rows\n1 rows\n' >"$work/expected"; echo 2 rows >"$work/arrived"; require_arrived; }"#,
    );
    hosts.says("backup two --verify", 1, "rows: 2 of 3 arrived");
    tool(&hosts, "gaps() { echo 'one database is closed'; }");
    hosts.run("backup two --verify-only", 0);
    hosts.says("backup three", 1, "one database is closed");
    hosts.says("backup three --verify-only", 1, "one database is closed");
}

#[test]
fn the_earlier_data_outlive_the_restore_of_an_incomplete_backup() {
    let hosts = changed();
    tool(&hosts, "gaps() { echo 'one database is closed'; }");
    hosts.run("backup two", 1);
    tool(&hosts, "");
    hosts.0.write("data/mongodb", "whole");
    hosts.says(&RESTORE.replace("one", "two"), 0, "before-restore-1 stays");
    assert_eq!(hosts.shell("cat before-restore-1/docs.archive"), "whole");
}

#[test]
fn a_backup_goes_into_a_component_of_another_name() {
    let hosts = changed();
    hosts.shell(r#"cd one; sed -i 's/"docs":/"old":/' backup.json; sha256sum backup.json d* >SHA256SUMS"#);
    for (options, code, message) in [
        ("--only old", 2, "no component `old`"),
        ("--into docs", 2, "name one of db, old"),
        ("--only old --into db", 2, "no component `db` that runs mongodb"),
        ("--only old --into docs", 1, "`docs` has data"),
        ("--only old --into docs --overwrite old", 2, "does not change `old`"),
    ] {
        hosts.says(&format!("restore one --yes {options}"), code, message);
    }
    hosts.says("backup one --into docs", 2, "--verify-only");
    hosts.says("backup one --verify-only --only old --into docs", 0, "one is verified");
    assert_eq!(hosts.shell("cat data/mongodb trial"), "newersaved");

    for (advice, data) in [("For the earlier data", "newer"), ("repeat it with", "saved")] {
        tool(&hosts, r#"load() { printf half >"$data"; false; }"#);
        hosts.run("restore one --yes --no-trial --only old --into docs --overwrite docs", 1);
        tool(&hosts, "");
        follow(&hosts, &hosts.run("apply --yes", 1), advice);
        assert_eq!(hosts.shell("cat data/mongodb data/mariadb"), format!("{data}rows"));
    }
}
