//! The consent for the last copy of data, and volumes that follow their nodes. `tests/lab/data` has the real programs.

use super::hosts::Hosts;

/// The key of the volume in the installed compose file of host a.
fn volume(hosts: &Hosts) -> String {
    hosts.shell("grep -o '[a-z0-9.]*-data:/' a/hacc/shop/a/docker-compose.yml | tr -d ':/\\n'")
}

#[test]
fn the_last_copy_needs_its_own_consent() {
    for edit in ["s/node \"db/node \"new/", "s,/data,/srv,"] {
        let hosts = Hosts::installed();
        let state = || hosts.shell("find a b c topo.lock -type f -exec cksum {} + | sort");
        let before = state();
        hosts.shell(&format!("sed -i '{edit}' topo.kdl"));
        hosts.says("apply --dry-run", 0, "DATA\n  `db` starts with an empty disk");
        hosts.says("apply --yes --irreversible --abandon other", 1, "pass --abandon db");
        assert_eq!((hosts.calls(), state()), (String::new(), before));
        hosts.run("apply --yes --abandon db", 0);
        assert!(!hosts.calls().contains("volume rm"));
        hosts.says("rollback --yes --irreversible", 1, "pass --abandon db");
        hosts.run("rollback --yes --abandon db", 0);
    }
}

#[test]
fn the_move_of_the_last_copy_is_irreversible() {
    let hosts = Hosts::new();
    hosts.0.edit(" needs=2", "");
    hosts.run("apply --yes", 0);
    hosts.0.edit("on=\"c\"", "on=\"a\"");
    hosts.says("apply --yes", 1, "pass --irreversible");
    hosts.run("stop --yes", 0);
    hosts.run("apply --yes --irreversible", 0);
    let calls = hosts.calls();
    assert!(calls.contains("start db1") && !calls.contains("start db3"), "a copy of its data stays current: {calls}");
}

#[test]
fn a_renamed_node_keeps_its_volume_in_a_rollback() {
    let hosts = Hosts::installed();
    hosts.0.edit("\"db1\"", "\"main\" was=\"db1\"");
    for (command, calls) in [("apply", "stop db1, rm db1, up main"), ("rollback", "stop main, rm main, up db1")] {
        let said = hosts.run(&format!("{command} --yes"), 0);
        assert!(!said.contains("DATA") && !said.contains("--destroy"), "{said}");
        assert!(hosts.calls().ends_with(calls));
        assert_eq!(volume(&hosts), "db1-data");
    }
}

#[test]
fn the_hosts_know_the_volumes_better_than_the_lock() {
    let hosts = Hosts::installed();
    hosts.0.edit("\"db1\"", "\"main\"");
    hosts.run("build", 0);
    hosts.0.edit("\"main\"", "\"main\" was=\"db1\"");
    hosts.run("apply --yes", 0);
    assert_eq!(volume(&hosts), "db1-data");
    hosts.0.edit(" was=\"db1\"", "");
    hosts.shell("sed -i /^volumes/d topo.lock");
    hosts.run("apply --yes", 0);
    assert_eq!(volume(&hosts), "db1-data");
}

#[test]
fn an_upgrade_that_has_not_reached_a_database_can_be_undone() {
    let hosts = Hosts::new();
    let cache = r#"service "cache" image="redis:8.2.9" { node "cache1" on="a"; volume "data" at="/data"; }"#;
    hosts.0.write("topo.kdl", &(hosts.0.read("topo.kdl") + cache));
    hosts.run("apply --yes", 0);
    hosts.calls();
    hosts.0.edit("8.2.9", "8.4.0");
    hosts.0.edit("db:1.0", "db:2.0");
    hosts.configure("broken");
    hosts.run("apply --yes --irreversible --timeout 1", 1);
    hosts.run("rollback --yes --irreversible", 0);
    assert!(!hosts.calls().contains("cache1"));
    assert_eq!(hosts.loaded(), "one one one");
}

#[test]
fn a_native_mount_on_an_emptied_machine_needs_consent() {
    let hosts = Hosts::new();
    hosts.0.edit(r#"volume "data" at="/data""#, r#"native "compose" "volumes: ['/srv/db:/data']""#);
    hosts.run("apply --yes", 0);
    hosts.shell("rm -r c && mkdir c");
    hosts.says("apply --yes", 1, "pass --irreversible");
}

#[test]
fn docker_tells_that_an_unknown_image_has_a_volume() {
    let hosts = Hosts::new();
    hosts.0.edit(" needs=2", "");
    hosts.0.edit("volume \"data\" at=\"/data\"", "port \"main\" 7000");
    hosts.run("apply --yes", 0);
    hosts.0.write("c/composed", r#"{"services":{"db3":{"image":"shop/db:1.0"}}}"#);
    hosts.0.write("c/inspected", r#"id {"Name":"/shop-db3","Image":"id","Config":{"Image":"shop/db:1.0"}}"#);
    hosts.0.write("c/image", r#"{"Id":"id","Config":{"Volumes":{"/srv/db":{}}}}"#);
    hosts.0.edit("on=\"c\"", "on=\"a\"");
    hosts.says("apply --yes --irreversible", 1, "pass --abandon db");
    hosts.shell("rm c/image");
    hosts.run("apply --yes", 0);
}
