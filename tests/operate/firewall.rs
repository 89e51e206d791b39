//! `hacc apply` loads the rules of each host. `tests/lab/rented` does that with nftables and systemd.

use super::hosts::Hosts;

/// The members get a port between each other.
fn with_port(hosts: &Hosts, firewall: &str) {
    hosts.0.edit("secret \"token\"", "network \"lan\" subnet=\"192.0.2.0/24\"\nsecret \"token\"");
    hosts.0.edit("    volume", "    attach \"lan\"\n    port \"peer\" 7000 peers=#true\n    volume");
    hosts.0.write("topo.kdl", &hosts.0.read("topo.kdl").replace(" ssh=", &format!("{firewall} ssh=")));
}

const EXTERNAL: &str = " firewall=\"external\"";

fn started(firewall: &str) -> Hosts {
    let hosts = Hosts::new();
    with_port(&hosts, firewall);
    hosts.run("apply --yes", 0);
    hosts
}

#[test]
fn the_rules_come_before_the_members_and_go_with_them() {
    let hosts = started("");
    assert_eq!(hosts.0.read("loads"), "a: 0 \nb: 0 \nc: 0 \n", "once each, before any container");
    hosts.shell("for h in a b c; do cmp $h/rules out/$h/firewall.nft; test -e $h/enabled; test ! -e $h/timer; done");
    hosts.says("apply", 0, "nothing to do");
    hosts.says("destroy --yes", 0, "c: remove the rules of the firewall  [remove-rules/@c]");
    assert_eq!(hosts.shell("cat ?/rules; find . -name enabled -o -path '*system-*' -type f"), "");
}

#[test]
fn status_reports_changed_rules_and_apply_restores_them() {
    let hosts = started("");
    for harm in [": >b/rules", "echo accept >>b/rules", "rm b/enabled"] {
        hosts.shell(harm);
        let report = hosts.command("status").output().unwrap();
        assert!(String::from_utf8_lossy(&report.stdout).contains("the rules of the firewall were changed"), "{harm}");
        hosts.run("apply --yes", 0);
        hosts.shell("cmp b/rules out/b/firewall.nft; test -e b/enabled");
    }
}

#[test]
fn a_host_that_cannot_load_them_is_refused_before_any_change() {
    let hosts = Hosts::new();
    with_port(&hosts, "");
    hosts.0.write("b/no-systemd", "");
    hosts.says("apply --yes", 2, "hacc cannot load the rules of the firewall on b");
    assert_eq!(hosts.shell("find . -name rules -o -path '*/containers/*'"), "");
    hosts.0.edit(" ssh=\"b\"", &format!("{EXTERNAL} ssh=\"b\""));
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.shell("ls ?/rules"), "a/rules\nc/rules\n");
}

#[test]
fn running_members_get_them_only_with_consent_after_a_list_of_their_clients() {
    let hosts = started(EXTERNAL);
    hosts.0.write("topo.kdl", &hosts.0.read("topo.kdl").replace(EXTERNAL, ""));
    hosts.0.write("a/connections", "0 0 192.0.2.1:7000 192.0.2.2:40000\n0 0 192.0.2.1:7000 198.51.100.7:40000\n");
    let refused = hosts.run("apply --yes", 1);
    assert!(refused.contains("a: 1 from 198.51.100.7 to db/peer, port 7000"), "{refused}");
    assert!(refused.contains("--close-ports") && !refused.contains("from 192.0.2.2"), "{refused}");
    assert!(refused.contains("1. a: load the rules of the firewall  [load-rules/@a]"), "{refused}");
    assert!(!hosts.0.path("loads").exists());
    hosts.calls();
    hosts.run("apply --yes --close-ports", 0);
    hosts.shell("cmp a/rules out/a/firewall.nft");
    assert_eq!(hosts.calls(), "", "no member restarts");
}

#[test]
fn a_timer_undoes_rules_that_lock_hacc_out_and_no_other_host_gets_them() {
    let hosts = Hosts::new();
    with_port(&hosts, "");
    hosts.0.write("a/locks-out", "");
    hosts.says("apply --yes", 1, "a has its earlier rules");
    assert_eq!(hosts.shell("ls ?/rules; find . -name enabled"), "a/rules\n");
    assert_eq!(hosts.shell("rm a/locks-out; sh a/timer; cat a/rules"), "");
    hosts.run("apply --yes", 0);
}

#[test]
fn a_member_that_moves_is_admitted_until_the_last_step() {
    let hosts = started("");
    hosts.shell("mkdir d; rm loads");
    hosts.0.edit("network", "host \"d\" address=\"192.0.2.4\" ssh=\"d\"\nnetwork");
    hosts.0.edit("node \"db3\" on=\"c\"", "node \"db3\" on=\"d\"");
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.shell("grep ^a: loads | cut -c 1-4"), "a: 2\na: 0\n");
    assert_eq!(hosts.shell("cmp a/rules out/a/firewall.nft; cmp d/rules out/d/firewall.nft; cat c/rules"), "");
}

#[test]
fn the_next_run_finishes_one_that_was_killed_at_any_load() {
    let hosts = started("");
    let loads = ["a", "b", "c", "a", "b", "c"].into_iter().enumerate();
    for (number, host) in crate::common::sweep::sample(loads, 3) {
        hosts.0.edit("    volume", &format!("    port \"more{number}\" 710{number} peers=#true\n    volume"));
        hosts.configure(&number.to_string());
        hosts.0.write("loads", "");
        hosts.before(&format!("nft {host} {number}"), "kill -KILL $HACC_PID");
        assert_eq!(hosts.command("apply --yes").output().unwrap().status.code(), None, "{number}");
        hosts.run("apply --yes", 0);
        hosts.shell("for h in a b c; do cmp $h/rules out/$h/firewall.nft; test ! -e $h/timer; done");
    }
}

#[test]
fn a_later_change_needs_consent_only_if_it_cuts_a_client_that_was_admitted() {
    let hosts = Hosts::new();
    with_port(&hosts, "");
    hosts.0.edit("network", "admit \"198.51.100.7\" \"198.51.100.8\" to=\"db/peer\"\nnetwork");
    hosts.run("apply --yes", 0);
    hosts.0.write("a/connections", "0 0 192.0.2.1:7000 198.51.100.7:40000\n0 0 192.0.2.1:7000 198.51.100.9:40000\n");
    hosts.0.edit(" \"198.51.100.8\"", "");
    hosts.run("apply --yes", 0);
    hosts.0.edit("198.51.100.7", "198.51.100.6");
    hosts.says("apply --yes", 1, "this closes the ports of the running members on a");
    hosts.run("apply --yes --close-ports", 0);
}

#[test]
fn rules_that_a_timer_is_going_to_undo_are_loaded_again() {
    let hosts = started("");
    hosts.shell(": >b/rules; touch b/locks-out");
    hosts.says("apply --yes", 1, "b has its earlier rules");
    hosts.shell("rm b/locks-out; cmp b/rules out/b/firewall.nft; test -e b/timer");
    hosts.says("apply --yes", 0, "b: load the rules");
    hosts.shell("test ! -e b/timer");
}

#[test]
fn a_lost_host_loses_them_when_it_returns_and_a_file_that_the_user_includes_stays_empty() {
    let hosts = started("");
    hosts.shell(r#"mkdir d; cd c/system-configuration; echo "include \"$MOCK/c/system-configuration/hacc-shop.nft\"" >nftables.conf"#);
    hosts.0.edit("network", "host \"d\" address=\"192.0.2.4\" ssh=\"d\"\nnetwork");
    hosts.0.edit("node \"db3\" on=\"c\"", "node \"db3\" on=\"d\"");
    hosts.run("apply --yes --lost c", 0);
    hosts.says("apply --yes", 0, "still has shop-db3, the rules of the firewall");
    assert_eq!(hosts.shell("test ! -e c/enabled; cat c/rules c/system-configuration/hacc-shop.nft"), "");
}
