//! The way back from members that crash or are gone. `tests/simulation` has the combinations; here the scripts run.

use super::hosts::Hosts;
use super::image::Image;

const HOOKS: &str = "health \"dbctl ping\"; before-change \"begin\"; after-change \"finish\"";

fn with_hooks() -> Hosts {
    static IMAGE: Image = Image::new();
    IMAGE.hosts(|| {
        let hosts = Hosts::new();
        hosts.0.edit("health \"dbctl ping\"", HOOKS);
        hosts.run("apply --yes", 0);
        hosts.calls();
        hosts
    })
}

/// The changes since the last call, with each hook as its word and node.
fn calls(hosts: &Hosts) -> String {
    hosts.calls().replace("exec shop-", "").replace(" sh -c ", ":")
}

#[test]
fn a_crash_loop_fails_at_once_and_only_that_member_rolls_back() {
    let hosts = with_hooks();
    hosts.configure("crashing");
    // Without the refusal, this would wait for 900 s.
    let text = hosts.run("apply --yes", 1);
    assert!(
        text.contains("db1 is in a crash loop") && text.contains("restarts: 5") && text.contains("`hacc rollback`"),
        "{text}"
    );
    assert!(text.contains("LOG of db1") && !text.contains("LOG of db2"), "{text}");
    assert_eq!(calls(&hosts), "db1:begin, db2:begin, db3:begin, up db1");
    hosts.run("rollback --yes", 0);
    assert_eq!(calls(&hosts), "db2:begin, db3:begin, up db1, db1:finish, db2:finish, db3:finish");
    assert_eq!((hosts.loaded(), hosts.files()), ("one one one".into(), "one one one".into()));
}

#[test]
fn members_that_are_all_gone_get_the_old_secret_before_the_hooks_pass_on_the_new_one() {
    let hosts = with_hooks();
    let old = hosts.shell(r#"sed -n 's/^secret "token" "\(.*\)"/\1/p' topo.secrets; rm -r ?/containers"#);
    hosts.run("secret rotate token", 0);
    hosts.before("exec shop-db1 sh -c begin", &format!("grep -l {} ?/containers/*/loaded >had", old.trim()));
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.0.read("had").lines().count(), 3);
    assert_eq!(hosts.shell(&format!("grep -l {} ?/containers/*/loaded || :", old.trim())), "");
}

#[test]
fn a_failed_hook_names_its_member_and_the_id_that_skips_it() {
    let hosts = with_hooks();
    hosts.configure("two");
    hosts.before("exec shop-db2 sh -c begin", "echo refused >&2; exit 1");
    let text = hosts.run("apply --yes", 1);
    assert!(text.contains("has failed in db2 on b: refused") && text.contains("`--skip prepare/db/db2`"), "{text}");
    hosts.calls();
    let text = hosts.run("apply --yes --skip prepare/db/db2 --skip complete --skip prepare/bd --verbose", 0);
    assert!(text.matches("matches no step").count() == 1 && text.contains("`--skip prepare/bd` matches"), "{text}");
    assert_eq!(calls(&hosts), "db1:begin, db3:begin, up db1, up db2, up db3");
    assert!(text.contains("b$ docker compose up -d --no-deps --force-recreate db2\n      b: done after "), "{text}");
    assert!(hosts.run("rollback --list", 0).contains("installed  a/db1/files/"));
}

#[test]
fn a_hook_that_hangs_is_named_with_its_command() {
    let hosts = with_hooks();
    hosts.configure("two");
    hosts.before("exec shop-db2 sh -c begin", "until grep -q 'if it hangs' said; do sleep 0.1; done");
    hosts.shell(r#"timeout 60 "$HACC" apply --yes --timeout 1 >said"#);
    let text = hosts.0.read("said");
    assert!(text.contains("`prepare/db/db2` still runs after 1 s (limit: 3600 s)"), "{text}");
    assert!(text.contains("it runs on b as `docker exec shop-db2 sh -c 'begin'`"), "{text}");
}

#[test]
fn an_unfinished_run_of_an_earlier_release_is_finished_or_rolled_back() {
    for (command, calls, loaded) in
        [("apply", "up db2, up db3", "two two two"), ("rollback", "up db1, up db2", "one one one")]
    {
        let hosts = Hosts::installed();
        hosts.configure("two");
        hosts.before("up db2", "exit 1");
        hosts.run("apply --yes", 1);
        hosts.calls();
        for host in ["a", "b", "c"] {
            let path = format!("{host}/hacc/shop/.state/journal.json");
            let mut journal: serde_json::Value = serde_json::from_str(&hosts.0.read(&path)).unwrap();
            journal["runs"] = serde_json::from_str(include_str!("runs-of-9c651e9.json")).unwrap();
            hosts.0.write(&path, &journal.to_string());
        }
        hosts.run(&format!("{command} --yes"), 0);
        assert_eq!((hosts.calls(), hosts.loaded()), (calls.into(), loaded.into()));
    }
}

#[test]
fn a_rollback_needs_no_lost_host_that_the_change_has_not_reached() {
    let hosts = Hosts::installed();
    hosts.configure("crashing");
    hosts.run("apply --yes", 1);
    hosts.shell("rm -r c calls");
    hosts.run("rollback --yes --lost c", 0);
    assert_eq!((hosts.calls(), hosts.loaded()), ("up db1".into(), "one one".into()));
    hosts.configure("one");
    hosts.shell("echo exited >b/containers/shop-db2/state");
    hosts.says("apply --yes --lost c --skip repair-start", 2, "--skip cannot leave out `start db2`");
}

#[test]
fn the_secret_of_an_unfinished_change_is_redacted() {
    let hosts = with_hooks();
    hosts.run("secret rotate token", 0);
    let second = hosts.run("secret get token", 0).split_whitespace().next().unwrap().to_owned();
    hosts.before("up db2", "exit 1");
    hosts.run("apply --yes", 1);
    hosts.run("secret rotate token", 0);
    hosts.before("up db1", &format!("echo saw {second}"));
    let text = hosts.run("apply --yes --verbose", 0);
    assert!(second.len() == 24 && text.contains("a> saw ") && !text.contains(&second), "{text}");
}

#[test]
fn maintenance_keeps_the_question_about_a_reinstalled_host_and_is_named_as_an_obstacle() {
    let hosts = Hosts::installed();
    hosts.run("drain c --yes", 0);
    hosts.shell("echo mine >>a/hacc/shop/a/db1/environment");
    hosts.says("apply --yes", 1, "db3 is on the drained host c help: run `hacc undrain c` first");
    hosts.shell("rm -r c/*");
    hosts.run("undrain c --yes", 0);
    hosts.says("apply --yes", 1, "was it reinstalled");
}

#[test]
fn a_mistyped_restart_is_not_led_to_restore() {
    let hosts = Hosts::new();
    assert!(!hosts.run("restart", 2).contains("restore"));
    hosts.says("restor", 2, "'restore'");
}

#[test]
fn a_lost_state_is_one_line_and_comes_back_without_a_restart() {
    let hosts = Hosts::installed();
    hosts.shell("rm -r b/hacc/shop/.state");
    let status = hosts.run("status", 1);
    assert!(
        status.contains("b: the host has lost its folder `.state`") && !status.contains("another text"),
        "{status}"
    );
    hosts.run("apply --yes", 0);
    assert_eq!(hosts.calls(), "");
    hosts.run("status", 0);
}
