//! What really runs. `container.jsonl` has a project of Compose 2.40, and its container and image in Docker 20.10.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use hacc::operate::live::Scope;

use super::hosts::Hosts;
use super::image::Image;
use super::probes::{Mock, ask, data, problems};

/// The problems after a change of the container.
fn differences(from: &str, to: &str) -> String {
    let text = data("container.jsonl");
    let (project, inspected) = text.split_once('\n').unwrap();
    assert!(inspected.contains(from), "{from}");
    let reply = format!(
        "- containers=0\njobs1 state exited 0\njobs1 state=0\n- composed {}\n- composed=0\n- inspected {}\n- inspected=0",
        STANDARD.encode(project),
        STANDARD.encode(inspected.replacen(from, to, 1))
    );
    problems(&ask(&data("container.kdl"), Scope::All, Mock(move |_: &str| reply.clone()))).join("\n")
}

#[test]
fn each_setting_of_a_container_is_compared() {
    for (from, to, expected) in [
        ("lab/redis:1.0", "other:2.0", "image other:2.0 instead of lab/redis:1.0"),
        ("MODE=live", "MODE=trial", "variable MODE"),
        ("MODE=", "TOKEN=secret\",\"MODE=", "variable TOKEN"),
        ("redis-server", "sleep", "command"),
        ("docker-entrypoint.sh", "sh", "entrypoint"),
        ("134217728", "0", "memory limit"),
        ("\"NanoCpus\":0", "\"NanoCpus\":500000000", "CPU limit"),
        ("unless-stopped", "no", "restart policy"),
        ("127.0.0.1", "", "published ports"),
        ("152.2", "152.3", "networks"),
        ("\"Privileged\":false", "\"Privileged\":true", "privileged mode"),
        ("drift-jobs1-data", "old", "old mounted at /data"),
        ("/none", "/out/vm", "created from /out/vm"),
    ] {
        assert_eq!(differences(from, to), format!("ChangedMember [jobs1] `jobs1` on `vm` differs: {expected}"));
    }
}

#[test]
fn what_docker_adds_or_discards_is_no_drift() {
    assert_eq!(differences("MODE=", "HTTP_PROXY=x\",\"MODE="), "");
    assert_eq!(differences("134217728,\"MemorySwap\":268435456", "0,\"MemorySwap\":-1"), "");
}

#[test]
fn apply_recreates_a_changed_container_and_asks_before_its_data_meet_another_image() {
    let hosts = Hosts::installed();
    hosts.0.write("b/composed", r#"{"services":{"db2":{"image":"shop/db:1.0"}}}"#);
    hosts.0.write("b/inspected", r#"id {"Name":"/shop-db2","Image":"id","Config":{"Image":"shop/db:2.0"}}"#);
    hosts.says("status", 1, "`db2` on `b` differs: image shop/db:2.0");
    hosts.says("apply --yes", 1, "--irreversible");
    assert_eq!(hosts.calls(), "");
    hosts.before("up db2", "rm b/inspected");
    hosts.run("apply --yes --irreversible", 0);
    assert_eq!(hosts.calls(), "up db2");
    hosts.run("status", 0);
}

/// Sets what HAProxy reports of db1.
fn first_is(hosts: &Hosts, status: &str) {
    let row = |name, status| format!("db,{name}{}{status}{}L7STS\n", ",".repeat(16), ",".repeat(19));
    let rows = [row("db1", status), row("db2", "UP"), row("db3", "UP")];
    hosts.0.write("answers/shop-lb1", &format!("# pxname,\n{}", rows.concat()));
}

/// Nodes behind HAProxy, with a change that is not applied yet.
fn before_a_release() -> Hosts {
    static IMAGE: Image = Image::new();
    IMAGE.hosts(|| {
    let hosts = Hosts::new();
    let proxy = r#"network "lan" subnet="192.0.2.0/24"
        haproxy "lb" version="3.2.26" { attach "lan"; node "lb1" on="a"; listen "db" port=7001 to="db/sql" { check every="500ms" rise=1; }; }
        service "db""#;
    hosts.0.edit("service \"db\"", proxy);
    hosts.0.edit("files \"conf\"", "files \"conf\"; attach \"lan\"; port \"sql\" 7000");
    hosts.shell("mkdir answers");
    first_is(&hosts, "UP");
    // The mock has no network, so the entry does not answer.
    hosts.says("apply --yes --timeout 1", 1, "run generation 1");
    hosts.calls();
    hosts.configure("two");
    hosts
})
}

#[test]
fn a_change_goes_on_only_when_the_proxy_uses_the_changed_node() {
    let hosts = before_a_release();
    for (status, calls) in [("UP 1/3", "up db1"), ("DOWN", "")] {
        first_is(&hosts, status);
        hosts.says("apply --yes --timeout 1", 1, "`db` of `lb1` does not use it");
        assert_eq!(hosts.calls(), calls);
    }
    first_is(&hosts, "UP");
    hosts.says("apply --yes --timeout 1", 1, "run generation 2");
    assert_eq!(hosts.calls(), "up db2, up db3");
}

#[test]
fn neither_a_rename_nor_an_unrelated_edit_lets_a_bad_release_through() {
    let hosts = before_a_release();
    hosts.0.edit("\"db1\"", "\"main\" was=\"db1\"");
    hosts.0.edit("\"db2\"", "\"second\" was=\"db2\"");
    hosts.0.edit("\"db3\"", "\"third\" was=\"db3\"");
    first_is(&hosts, "DOWN");
    hosts.says("apply --yes --timeout 1", 1, "`db` of `lb1` does not use it");
    assert_eq!(hosts.loaded(), "two one one");

    let hosts = before_a_release();
    first_is(&hosts, "DOWN");
    hosts.run("apply --yes --timeout 1", 1);
    hosts.0.edit("500ms", "600ms");
    hosts.says("apply --yes --timeout 1", 1, "`db` of `lb1` does not use it");
    assert_eq!(hosts.loaded(), "two one one");
}
