//! Services that run once, and those that start after them.

use super::hosts::Hosts;

/// Declared after `db`, so that only `after` can bring it first.
const TASK: &str = r#"service "seed" image="shop/seed:1.0" once=#true {
    node "seed1" on="a"
    files "sql"
}
"#;

/// The task has always ended: with exit code 3 if it has read the word "failing".
pub const DOCKER: &str = r#"describe() {
    read -r state <state && read -r started <started && { read -r first <loaded || :; }
    code=0
    case $name in shop-seed*) state=exited && { [ "$first" != failing ] || code=3; } ;; esac
    echo "life /$name 0 $started; container /$name $state $code none shop/db:1.0 0 CMD /etc/hacc/health &"
}
"#;

fn with_task(sql: &str) -> Hosts {
    let hosts = Hosts::new();
    hosts.0.edit("    files \"conf\"\n", "    files \"conf\"\n    after \"seed\"\n");
    hosts.0.write("topo.kdl", &(hosts.0.read("topo.kdl") + TASK));
    hosts.0.write("more-docker", DOCKER);
    hosts.shell(&format!("mkdir sql; echo {sql} >sql/schema"));
    hosts
}

fn installed() -> Hosts {
    let hosts = with_task("one");
    hosts.run("apply --yes", 0);
    hosts.calls();
    hosts
}

#[test]
fn a_task_that_has_ended_is_neither_repeated_nor_needed() {
    let hosts = installed();
    hosts.says("apply --yes", 0, "nothing to do");
    hosts.says("status", 0, "done");
    let readme = hosts.0.read("out/a/README.txt");
    assert!(readme.contains("TASK seed") && !readme.contains("APPLICATION seed"), "{readme}");
    hosts.run("drain a --yes", 0);
    hosts.calls();
    hosts.run("undrain a --yes", 0);
    assert_eq!(hosts.calls(), "start db1");
}

#[test]
fn a_failed_task_gets_one_try_in_each_run_and_holds_up_its_dependents() {
    let hosts = installed();
    hosts.configure("two");
    hosts.shell("echo failing >sql/schema");
    hosts.says("apply --yes", 1, "exit code 3");
    assert_eq!(hosts.calls(), "up seed1");
    hosts.shell("echo exited >b/containers/shop-db2/state");
    hosts.says("apply --yes", 1, "exit code 3");
    assert_eq!(hosts.calls(), "start seed1");
    hosts.run("rollback --yes", 0);
    assert_eq!(hosts.calls(), "up seed1, start db2");
}

#[test]
fn other_hosts_wait_for_the_task_at_the_first_installation() {
    let hosts = with_task("failing");
    hosts.says("apply --yes", 1, "exit code 3");
    let calls = hosts.calls();
    assert!(calls.contains("up seed1") && !calls.contains("db2"), "{calls}");
    hosts.shell("echo one >sql/schema");
    hosts.run("apply --yes", 0);
    let calls = hosts.calls();
    assert!(calls.starts_with("up seed1") && calls.contains("up db2"), "{calls}");
}

#[test]
fn a_service_that_ends_can_become_a_task() {
    let hosts = with_task("one");
    hosts.0.edit(" once=#true", "");
    hosts.0.edit("    after \"seed\"\n", "");
    hosts.says("apply --yes --timeout 1", 1, "seed1 is stopped");
    hosts.calls();
    hosts.0.edit("seed:1.0\"", "seed:1.0\" once=#true");
    hosts.run("apply --yes --timeout 1", 0);
    assert_eq!(hosts.calls(), "up seed1");
}

/// The mock has no network, and no probe connects to what leads to an image of this name.
const WEB: &str = r#"network "lan" subnet="192.0.2.0/24"
application "web" image="shop/mysql-admin:1.0" start="serve" {
    attach "lan"
    instance "web1" on="a" port=8000
    instance "web2" on="b" port=8000
    env "RELEASE" "one"
    before-release "migrate"
}
"#;

/// `port` is `http` or `stream`.
fn nginx(port: &str) -> String {
    format!(r#"nginx "www" version="1.30.6" on="c" {{ attach "lan"; {port} "site" port=80 to="web"; }}"#)
}

fn with_application(proxy: &str) -> Hosts {
    let hosts = Hosts::new();
    hosts.0.write("topo.kdl", &(hosts.0.read("topo.kdl") + WEB + proxy));
    hosts.0.write("more-docker", &DOCKER.replace("shop-seed*", "shop-web-release"));
    hosts.run("apply --yes", 0);
    hosts
}

#[test]
fn no_migration_runs_from_a_rollback_until_the_next_release() {
    let hosts = with_application("");
    let marker = "a/hacc/shop/a/web-release/rolled-back";
    let migrates = |line: &str| {
        hosts.before("up web-release", &format!("if [ -e {marker} ]; then echo no; else echo yes; fi >migrates"));
        hosts.run(line, 0);
        hosts.shell("cat migrates; rm migrates") == "yes\n"
    };
    hosts.0.edit("\"one\"", "\"two\"");
    assert!(migrates("apply --yes"));
    assert!(!migrates("rollback --yes"));
    hosts.0.edit("\"two\"", "\"one\"");
    hosts.shell(&format!("rm -r a/containers/shop-web-release {marker}"));
    assert!(!migrates("apply --yes"));
    hosts.0.edit("\"one\"", "\"three\"");
    assert!(migrates("apply --yes"));
}

#[test]
fn the_preview_says_what_the_clients_of_a_drained_instance_notice() {
    let hosts = with_application(&nginx("http"));
    hosts.0.edit("\"one\"", "\"two\"");
    hosts.says("apply --dry-run", 0, "none for requests to `web`");
    hosts.0.edit("; http ", r#"; native "http" "keepalive_min_timeout 0;"; http "#);
    hosts.says("apply --dry-run", 0, "a request on a keep-alive connection can fail at a reload of www");

    let hosts = with_application(&nginx("stream"));
    hosts.0.edit("\"one\"", "\"two\"");
    hosts.says("apply --dry-run", 0, "`web`, for the clients of each node that stops");
}

#[test]
fn drain_takes_an_instance_out_and_stop_does_not() {
    let hosts = with_application(&nginx("http"));
    hosts.says("drain b --yes", 0, "taking web2 out at www");
    assert!(!hosts.run("stop --yes", 0).contains("taking"));
}

#[test]
fn the_next_command_continues_a_drain_that_was_killed_or_brings_the_host_back() {
    let hosts = with_application(&nginx("http"));
    let kill_drain = || {
        hosts.before("stop db2", "kill -KILL $HACC_PID; exit 1");
        assert_eq!(hosts.command("drain b --yes").output().unwrap().status.code(), None);
        assert!(hosts.calls().contains("stop web2"));
    };
    let status = || String::from_utf8(hosts.command("status").output().unwrap().stdout).unwrap();
    kill_drain();
    assert!(status().contains("`hacc drain b` is unfinished after 1 of 2 steps"), "{}", status());
    hosts.says("restart db1 --yes", 0, "b: start web2, which an unfinished command has left stopped");
    assert!(hosts.calls().contains("start web2, restart db1") && !status().contains("unfinished"));
    kill_drain();
    hosts.run("apply --yes", 0);
    assert!(hosts.calls().contains("start web2") && !status().contains("unfinished"));
    kill_drain();
    hosts.says("drain b --yes", 0, "b is drained");
    assert!(
        !hosts.calls().contains("start") && !hosts.0.read("a/hacc/shop/.state/journal.json").contains("maintenance")
    );
}

#[test]
fn a_failed_task_is_no_outage_and_gets_no_advice_for_servers() {
    let hosts = installed();
    hosts.shell("echo failing >sql/schema");
    let text = hosts.run("apply --yes", 1);
    assert!(text.contains("`hacc logs seed1`") && !text.contains("--empty-disk"), "{text}");
    hosts.says("status", 1, "is serving, but needs attention");
    hosts.shell("echo exited >b/containers/shop-db2/state");
    hosts.says("status", 1, "is NOT HEALTHY");
}
