//! `hacc patch`.

use super::hosts::Hosts;

const PATCH: &str = "patch --yes --run $MOCK/update";

fn installed() -> Hosts {
    let hosts = Hosts::installed();
    let call = r#"call="update ${HOME##*/}"; [ ! -f "$MOCK/hook" ] || sh "$MOCK/hook" "$call" || exit; echo "$call" >>"$MOCK/calls""#;
    hosts.0.write("update", &format!("#!/bin/sh\n{call}\n"));
    hosts.0.chmod("update", 0o755);
    hosts
}

fn turn(host: &str) -> String {
    let member = format!("db{}", "-abc".find(host).unwrap());
    format!("stop {member}, update {host}, reboot {host}, start {member}")
}

#[test]
fn one_host_after_the_other_is_drained_updated_and_rebooted() {
    let hosts = installed();
    hosts.says(&format!("{PATCH} --dry-run"), 0, "For a, b, c, one after the other");
    hosts.says("patch --run true", 1, "needs your consent");
    hosts.says(&format!("{PATCH} --host d"), 2, "no host `d`");
    assert_eq!(hosts.calls(), "");
    hosts.says(PATCH, 0, "patched");
    assert_eq!(hosts.calls(), ["a", "b", "c"].map(turn).join(", "));
    hosts.run("status", 0);
    hosts.run(&format!("{PATCH} --host c --no-reboot"), 0);
    assert_eq!(hosts.calls(), "stop db3, update c, start db3");
}

#[test]
fn a_killed_patch_continues_and_leaves_no_host_drained() {
    for call in ["stop db2", "update b", "reboot b", "start db2"] {
        let hosts = installed();
        hosts.before(call, "kill -KILL $HACC_PID; exit 1");
        assert_eq!(hosts.command(PATCH).output().unwrap().status.code(), None, "{call}");
        let before = hosts.calls();
        hosts.says(PATCH, 0, "This continues");
        assert_eq!(format!("{before}, {}", hosts.calls()), ["a", "b", "c"].map(turn).join(", "), "{call}");
        hosts.run("status", 0);
    }
}

#[test]
fn another_patch_first_brings_back_the_host_of_a_killed_one() {
    let hosts = installed();
    hosts.before("update a", "kill -KILL $HACC_PID; exit 1");
    hosts.command(PATCH).output().unwrap();
    hosts.run(&format!("{PATCH} --host c"), 0);
    assert_eq!(hosts.calls(), format!("stop db1, start db1, {}", turn("c")));
}

#[test]
fn a_failed_update_undrains_its_host_and_spares_the_others() {
    let hosts = installed();
    hosts.before("update b", "echo no space left; exit 1");
    hosts.says(PATCH, 1, "no space left");
    assert_eq!(hosts.calls(), format!("{}, stop db2, start db2", turn("a")));
    hosts.run("status", 0);
    hosts.run("drain b --yes", 0);
    hosts.says(PATCH, 2, "b is drained or lost");
    hosts.run("undrain b --yes", 0);
    hosts.calls();
    hosts.run(PATCH, 0);
    assert_eq!(hosts.calls(), ["b", "c"].map(turn).join(", "));
}

#[test]
fn no_host_is_drained_without_full_redundancy() {
    let hosts = installed();
    hosts.shell("echo broken >c/containers/shop-db3/loaded");
    hosts.says(&format!("{PATCH} --timeout 0"), 1, "db3 is not healthy");
    assert_eq!(hosts.calls(), "");
    hosts.run("drain c --yes", 0);
    hosts.says(PATCH, 2, "c is drained or lost");
}

#[test]
fn a_host_that_does_not_reboot_ends_the_patch() {
    let hosts = installed();
    hosts.before("reboot a", "echo inhibited; exit 1");
    hosts.says(&format!("{PATCH} --timeout 0"), 1, "inhibited");
    assert_eq!(hosts.calls(), "stop db1, update a");
}
