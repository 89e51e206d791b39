//! Services that run once, and those that start after them.

use super::hosts::Hosts;

/// Declared after `db`, so that only `after` can bring it first.
const TASK: &str = r#"service "seed" image="shop/seed:1.0" once=#true {
    node "seed1" on="a"
    files "sql"
}
"#;

/// The task has always ended: with exit code 3 if it has read the word "failing".
const DOCKER: &str = r#"describe() {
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
