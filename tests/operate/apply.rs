//! `hacc apply` and the other commands that change hosts.

use super::hosts::Hosts;
use crate::common::sweep::sample;

const ALL: &str = "up db1, up db2, up db3";
const DB3: &str = r#"node "db3" on="c""#;

#[test]
fn nothing_is_written_without_consent_and_nothing_twice() {
    let hosts = Hosts::new();
    assert!(
        hosts
            .run("apply --dry-run", 0)
            .starts_with("STEPS\n  1. a: start db1  [repair-start/@a]\n  2. b: start db2  [repair-start/@b]\n  3. c: start db3  [repair-start/@c]\nhacc")
    );
    hosts.says("apply", 1, "pass --yes");
    assert_eq!(hosts.shell("find a b c topo.* -type f"), "topo.kdl\n");
    hosts.says("apply --yes", 0, "applied: the hosts run generation 1");
    assert_eq!(hosts.loaded(), "one one one");
    hosts.shell("diff -r -x .state out/b b/hacc/shop/b; rm calls logins");
    assert_eq!(hosts.shell("cd b/hacc/shop; stat -c %a .state b/db2/environment b/db2/health"), "700\n600\n755\n");

    let all = "find a b c -printf '%p %i %T@\n'";
    let before = hosts.shell(all);
    hosts.says("apply", 0, "nothing to do");
    assert_eq!(hosts.0.read("logins").lines().count(), 3, "one login for each host");
    hosts.run("status", 0);
    assert_eq!((hosts.shell(all), hosts.calls()), (before, String::new()));
}

#[test]
fn the_folder_on_a_host_is_closed_to_other_users_and_to_the_group() {
    let hosts = Hosts::new();
    hosts.shell("mkdir -p a/hacc/shop/a; chmod 775 a/hacc/shop a/hacc/shop/a");
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.shell("stat -c %a a/hacc/shop a/hacc/shop/a b/hacc/shop b/hacc/shop/b"), "700\n".repeat(4));
}

#[test]
fn no_host_is_contacted_unless_the_user_names_the_way_to_all() {
    let hosts = Hosts::new();
    for offline in ["build", "lint", "diff", "prove"] {
        hosts.command(offline).output().unwrap();
    }
    hosts.says("status --local", 2, "--local is for a topology with one host");
    hosts.0.edit(r#" ssh="b""#, "");
    hosts.says("apply --yes", 2, "b has no `ssh=`");
    hosts.0.edit(r#"ssh="c""#, r#"ssh="-oProxyCommand=x""#);
    hosts.says("apply --yes", 2, "`ssh=` of c is not a destination");
    hosts.shell("sed -i '/^service/,$d' topo.kdl");
    hosts.says("apply --yes", 2, "`shop` has no node on any host");
    assert!(!hosts.0.path("logins").exists());
}

#[test]
fn a_change_that_was_only_built_is_applied_one_member_at_a_time() {
    let hosts = Hosts::installed();
    hosts.configure("two");
    hosts.run("build", 0);
    hosts.run("status", 1);
    hosts.before("up db2", "exit 1");
    hosts.run("apply --yes", 1);
    assert_eq!((hosts.loaded(), hosts.files()), ("two one one".into(), "two two one".into()));
    hosts.says("status", 1, "it stopped after 1 of 3 steps; next on b: restart db2");
    hosts.says("apply --yes", 0, "continues a change that stopped after 1 of 3 steps");
    assert_eq!((hosts.calls(), hosts.loaded()), (ALL.into(), "two two two".into()));
    assert!(!hosts.0.path("out/STEPS.txt").exists());
}

#[test]
fn the_next_run_finishes_one_that_was_killed_or_cut_off_at_any_step() {
    let hosts = Hosts::installed();
    let victims = ["-KILL $HACC_PID", "-KILL $SSH_PID", "-TERM $HACC_PID"];
    for (victim, step) in
        sample(victims.iter().flat_map(|victim| ["up db1", "up db2", "up db3"].map(|step| (victim, step))), 4)
    {
        hosts.configure(&format!("{victim} {step}"));
        hosts.before(step, &format!("kill {victim}"));
        hosts.command("apply --yes").output().unwrap();
        assert!(!hosts.0.path("hook").exists());
        hosts.run("apply --yes", 0);
        assert_eq!(hosts.calls(), ALL, "{victim} at {step}");
        assert_eq!(hosts.loaded(), hosts.files());
    }
}

#[test]
fn a_failure_shows_the_log_without_secrets_and_only_touched_members_roll_back() {
    let hosts = Hosts::installed();
    hosts.configure("broken");
    let text = hosts.run("apply --yes --timeout 0", 1);
    assert!(text.contains("LOG of db1 on a\n  it has read broken") && text.contains("db1 is unhealthy"), "{text}");
    let token = hosts.shell(r#"sed -n 's/^secret "token" "\(.*\)"/\1/p' topo.secrets"#);
    assert!(
        token.len() == 25
            && !(text + &hosts.shell("cat logins a/hacc/shop/.state/journal.json")).contains(token.trim())
    );
    assert_eq!(hosts.calls(), "up db1");
    hosts.says("rollback --yes", 0, "the hosts run generation 1");
    assert_eq!((hosts.calls(), hosts.loaded()), ("up db1".into(), "one one one".into()));
}

#[test]
fn another_change_replaces_an_unfinished_one_and_begins_with_the_unhealthy_member() {
    let hosts = Hosts::installed();
    hosts.configure("two");
    hosts.before("up db2", "exit 1");
    hosts.run("apply --yes", 1);
    hosts.shell("echo broken >c/containers/shop-db3/loaded; rm calls");
    hosts.configure("three");
    hosts.run("apply --yes", 0);
    assert_eq!((hosts.calls(), hosts.loaded()), ("up db3, up db1, up db2".into(), "three three three".into()));
}

#[test]
fn a_member_that_the_majority_needs_keeps_running_with_its_files() {
    let hosts = Hosts::installed();
    hosts.configure("two");
    // The third member fails also with its new files.
    hosts.shell("echo broken >c/hacc/shop/c/db3/files/own");
    hosts.before("up db1", "echo exited >c/containers/shop-db3/state");
    hosts.says("apply --yes --timeout 0", 1, "db3 is unhealthy");
    assert_eq!((hosts.calls(), hosts.files().replace(" broken", "")), ("up db1, up db3".into(), "two one two".into()));
    hosts.shell("rm c/hacc/shop/c/db3/files/own");
    hosts.says("apply --yes --timeout 0", 1, "restart it: `hacc restart db3 --force`");
    hosts.run("restart db3 --force --yes", 0);
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.calls(), "restart db3, up db2");
}

#[test]
fn a_second_operator_is_refused_and_a_run_stops_when_its_lock_is_freed() {
    let hosts = Hosts::installed();
    hosts.configure("two");
    hosts.before("up db1", r#""$HACC" apply --yes >second 2>&1; echo "exit $?" >>second; "$HACC" unlock --yes"#);
    hosts.says("apply --yes", 1, "this run has lost its lock");
    let second = hosts.0.read("second");
    assert!(["a is locked by ", "`hacc unlock`", "exit 2"].iter().all(|part| second.contains(part)), "{second}");

    hosts.shell(r#"ln -s '{"operator":"ops@desk","time":"noon","pid":99999999,"boot":"x"}' b/hacc/shop/.state/lock"#);
    hosts.says("apply --yes", 2, "b is locked by ops@desk (process 99999999) since noon");
    hosts.says("status --without a", 1, "may stop another member");
    hosts.run("unlock --yes", 0);
    hosts.run("status --without a", 0);
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.calls(), ALL);
}

#[test]
fn dead_containers_edited_files_and_an_empty_host_are_repaired() {
    let hosts = Hosts::installed();
    hosts.shell("rm -r a/*; echo mine >>b/hacc/shop/b/db2/environment; echo note >b/hacc/shop/b/db2/note");
    hosts.says("status", 1, "db2/environment was edited");
    hosts.says("apply --yes", 1, "was it reinstalled");
    hosts.run("apply --yes --irreversible", 0);
    assert_eq!(hosts.calls(), "up db1, up db2");
    assert_eq!(
        hosts.shell("cd b/hacc/shop; grep -rlx mine .; cat b/db2/note"),
        "./.state/edited/db2/environment\nnote\n"
    );
    hosts.run("status", 0);
}

#[test]
fn a_removed_member_leaves_no_empty_volume_of_its_image() {
    let hosts = Hosts::installed();
    let [empty, used] = ["e", "f"].map(|digit| digit.repeat(64));
    let docker = format!(
        r"case $* in
'container inspect --format {{{{if not .State.Running'*) printf '%s\n' '{empty} id:/empty' '{used} id:/used' 'named id:/empty'; exit ;;
'cp -L id:/empty -') exec head -c 1536 /dev/zero ;;
'cp -L id:/used -') exec head -c 2048 /dev/zero ;;
esac
"
    );
    hosts.0.write("more-docker", &docker);
    hosts.0.edit(DB3, "");
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.calls(), format!("stop db3, rm db3, volume rm {empty}"));
}

#[test]
fn data_are_destroyed_only_by_name_and_the_question_stays_open() {
    let hosts = Hosts::installed();
    hosts.0.edit(DB3, "");
    hosts.0.edit(r#"host "c" address="192.0.2.3" ssh="c""#, "");
    let id = "volume/c/shop-db3-data";
    hosts.says("apply --yes", 0, &format!("--destroy {id}"));
    assert_eq!(hosts.calls(), "stop db3, rm db3");
    hosts.says("apply", 0, "NOT DONE on c");
    hosts.says("apply --yes --destroy volume/c/other", 2, "no destructive step has the id");
    hosts.run(&format!("apply --yes --destroy {id}"), 0);
    assert_eq!(hosts.calls(), "volume rm -f shop-db3-data");
    assert!(!hosts.run("apply", 0).contains("NOT DONE"));
}

#[test]
fn another_image_for_stored_data_needs_its_own_consent_in_both_directions() {
    let hosts = Hosts::installed();
    hosts.says("rollback --yes", 2, "no earlier generation");
    hosts.0.edit("db:1.0", "db:2.0");
    for command in ["apply", "rollback"] {
        hosts.says(&format!("{command} --yes"), 1, "pass --irreversible");
        hosts.run(&format!("{command} --yes --irreversible"), 0);
        assert_eq!(hosts.calls(), ALL);
    }
    assert!(hosts.0.read("c/hacc/shop/c/docker-compose.yml").contains("db:1.0"));
    hosts.says("rollback", 0, "nothing to do");
    assert!(hosts.run("rollback --list", 0).starts_with("   3  "));
}

#[test]
fn a_silent_host_stops_all_changes_until_it_is_declared_lost() {
    let hosts = Hosts::installed();
    hosts.shell("rm -r c");
    hosts.says("apply --lost c", 0, "nothing to do: the hosts run generation 1");
    hosts.configure("two");
    hosts.says("apply --yes", 2, "No route to host");
    hosts.says("apply --yes --lost c", 2, "c is lost, and a step there cannot wait");
    hosts.0.edit(DB3, r#"node "db4" on="a""#);
    hosts.run("apply --yes --lost c --timeout 0", 0);
    assert_eq!(hosts.calls(), "up db4, up db1, up db2");
    hosts.says("apply", 0, "nothing to do");
}

fn started_by_hand() -> Hosts {
    let hosts = Hosts::new();
    hosts.run("build", 0);
    hosts.shell(r"for x in a1 b2 c3; do (h=${x%?}; HOME=$PWD/$h; cp -a out/$h ~/mine; cd ~/mine; docker compose up db${x#?}); done; rm calls");
    hosts
}

#[test]
fn a_cluster_that_was_started_by_hand_is_taken_over_without_a_restart() {
    let hosts = started_by_hand();
    hosts.run("status", 0);
    hosts.says("apply", 0, "nothing to do");
    assert_eq!(hosts.calls(), "");
    hosts.configure("two");
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.shell("cat c/mine/db3/files/*"), "two\n");

    // New files were copied, and their steps were forgotten.
    let hosts = started_by_hand();
    hosts.configure("two");
    hosts.shell(r#"cp -a out old; "$HACC" build; for h in a b c; do cp -a out/$h/. $h/mine; done; touch -d tomorrow ?/mine/*/files/*"#);
    hosts.says("apply --yes", 2, "was written after its container started");
    hosts.run("apply --yes --deployed old", 0);
    assert_eq!((hosts.calls(), hosts.loaded()), (ALL.into(), "two two two".into()));
}

#[test]
fn no_change_rolls_from_or_back_to_a_generation_older_than_0_2_0() {
    const WAY_OUT: &str = "hacc 0.2.0";
    let hosts = started_by_hand();
    hosts.shell(r#"cp -a out old; sed -i '/"generator"/s/hacc [^"]*/hacc 0.1.0+eea2ebe2/' old/manifest.json"#);
    let refuses = |command: &str| {
        let said = hosts.run(command, 2).split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(said.contains(WAY_OUT), "{said}");
        assert_eq!(hosts.calls(), "");
    };
    hosts.configure("two");
    refuses("apply --yes --deployed old");

    // Without a step, no members of two releases meet.
    hosts.configure("one");
    hosts.run("apply --yes --deployed old", 0);
    hosts.configure("two");
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.calls(), ALL);
    refuses("rollback --yes --to 1");
}

#[test]
fn other_secrets_and_a_newer_or_damaged_state_are_refused() {
    let hosts = Hosts::installed();
    hosts.shell("rm topo.secrets topo.lock");
    hosts.says("apply --yes", 2, "with other secrets");
    hosts.shell("echo 2 >a/hacc/shop/.state/format; echo { >b/hacc/shop/.state/journal.json");
    hosts.says("stop --yes", 2, "its state has format 2");
    hosts.says("stop --yes", 2, "journal.json is damaged");
    assert_eq!(hosts.calls(), "");
}

#[test]
fn a_drained_host_stays_down_and_no_second_one_follows() {
    let hosts = Hosts::installed();
    hosts.run("drain b --yes", 0);
    hosts.says("drain c --yes", 2, "may not serve without c");
    hosts.says("apply", 0, "nothing to do");
    hosts.configure("two");
    hosts.says("apply --yes", 2, "hacc undrain b");
    hosts.run("undrain b --yes", 0);
    hosts.run("stop --yes", 0);
    assert_eq!(hosts.calls(), "stop db2, start db2, stop db3, stop db2, stop db1");
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.loaded(), "two two two");
}

#[test]
fn a_member_that_fails_during_a_run_comes_next_and_its_log_hides_replaced_secrets() {
    let hosts = Hosts::installed();
    let old = hosts.shell(r#"sed -n 's/^secret "token" "\(.*\)"/\1/p' topo.secrets"#);
    hosts.shell(r#"sed -i 's/^secret "token" .*/secret "token" "Zq3vB7nR1xT9kLm2Wp5sYd8H"/' topo.secrets"#);
    hosts.says("apply --yes --skip recreate", 2, "--skip cannot leave out");
    hosts.before(
        "up db1",
        &format!("echo broken by {} | tee c/hacc/shop/c/db3/files/own >c/containers/shop-db3/loaded", old.trim()),
    );
    let text = hosts.run("apply --yes --timeout 0", 1);
    assert!(text.contains("it has read broken by") && !text.contains(old.trim()), "{text}");
    assert_eq!(hosts.calls(), "up db1, up db3");
}

#[test]
fn a_host_may_be_renamed_but_not_mistaken_for_another() {
    let hosts = Hosts::installed();
    hosts.0.edit(r#"ssh="b""#, r#"ssh="./c""#);
    hosts.says("apply --yes", 2, "the way to b leads to the machine of c");
    hosts.shell(r#"sed -i 's/"b"/"x"/; s,"./c","b",' topo.kdl"#);
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.calls(), "stop db2, rm db2, up db2");
    hosts.run("status", 0);
}

#[test]
fn a_broker_is_not_removed_unchecked_and_an_upgrade_is_not_rolled_back() {
    let hosts = Hosts::new();
    let brokers = r#"network "lan" subnet="192.0.2.0/24"
rabbitmq "mq" version="4.2.5" cookie="token" { attach "lan"; node "mq1" on="a"; node "mq2" on="b"; node "mq3" on="c"; }"#;
    hosts.shell(&format!("sed -i '/^service/,$d' topo.kdl; echo '{brokers}' >>topo.kdl"));
    // The mock has no addresses and no brokers, so the last probe of each run fails.
    let apply = "apply --yes --irreversible --timeout 0";
    hosts.says(apply, 1, "the hosts run generation 1");
    hosts.0.edit("4.2.5", "4.3.6");
    hosts.says("apply --yes", 1, "pass --irreversible");
    hosts.says(apply, 1, "the hosts run generation 2");
    hosts.says("rollback --yes --irreversible", 2, "no steps lead");

    hosts.0.edit(r#" node "mq3" on="c";"#, "");
    hosts.shell("echo exited >c/containers/shop-mq3/state; rm calls");
    hosts.before("start mq3", "exit 1");
    hosts.says(&format!("{apply} --force"), 1, "mq3 does not run, so hacc cannot check");
    assert!(!hosts.calls().contains("rm mq3"));
}

#[test]
fn a_wait_outlasts_slow_probes() {
    let hosts = Hosts::new();
    hosts.shell("seq 4 >a/slow");
    hosts.says("apply --yes", 0, "db1 is unknown");
    assert_eq!(hosts.0.read("a/slow"), "");
}
