//! Without `hacc apply`: the steps that wait in the output folder, and the hints that lead to it.

use super::hosts::Hosts;
use crate::common::site::{Site, inodes};

const STEPS: &str = "out/STEPS.txt";
const REMINDER: &str = "steps of a build or a rollback wait in out/STEPS.txt";

/// Built, and then changed.
fn changed() -> Site {
    let site = Site::three_hosts();
    site.build();
    site.edit("port=5600", "port=5601");
    site
}

#[test]
fn steps_wait_until_their_file_is_deleted() {
    let site = changed();
    assert!(site.run(&["build"]).out.ends_with("kept in out/STEPS.txt: delete it when they are done\n"));
    let (first, before) = (site.read(STEPS), inodes(&site.path("out")));
    assert!(first.contains("5600 → 5601") && first.contains("docker exec trio-lb1"), "{first}");
    for command in [&["build"][..], &["build", "--dry-run"], &["diff"], &["diff", "--format", "json"]] {
        let said = site.run(command);
        assert!(said.code == Some(0) && (said.out + &said.err).contains(REMINDER), "{command:?}");
    }
    assert_eq!(inodes(&site.path("out")), before);

    site.edit("secret \"app\"    generate=24", "secret \"app\" env=\"WIDE_MONITOR\"");
    assert_eq!(site.run(&["build", "--format", "json"]).code, Some(0));
    let both = site.read(STEPS);
    let second = both.strip_prefix(&first).unwrap();
    assert!(second.starts_with("\n======== BUILD 2\n") && second.contains("import_definitions"), "{second}");
    assert!(!both.contains(crate::common::site::MONITOR));

    hacc::store::clear_steps(site.path("out").to_str().unwrap().into()).unwrap();
    assert!(!site.run(&["build"]).out.contains("STEPS") && !site.path(STEPS).exists());
}

#[test]
fn a_comparison_after_a_rollback_says_that_the_hosts_run_other_files() {
    let hosts = Hosts::installed();
    hosts.configure("two");
    hosts.run("apply --yes", 0);
    hosts.run("rollback --yes", 0);
    hosts.says("diff", 0, REMINDER);
    assert!(hosts.0.read(STEPS).contains("has returned the hosts to generation 1"));
    hosts.configure("one");
    hosts.run("apply --yes", 0);
    assert!(!hosts.run("diff", 0).contains(REMINDER));
}

#[test]
fn a_rollback_to_the_files_of_the_folder_leaves_no_steps() {
    let hosts = Hosts::installed();
    hosts.configure("two");
    hosts.run("apply --yes", 0);
    hosts.run("rollback --yes", 0);
    hosts.says("diff", 0, REMINDER);
    hosts.run("rollback --yes --to 2", 0);
    assert!(!hosts.run("diff", 0).contains(REMINDER) && !hosts.0.path(STEPS).exists());

    // The folder has all files of the hosts, and one more.
    hosts.run("rollback --yes --to 3", 0);
    hosts.0.write("conf/more.conf", "more\n");
    hosts.run("build", 0);
    hosts.run("rollback --yes --to 4", 0);
    assert!(hosts.0.read(STEPS).contains("has returned the hosts to generation 4"));
}

#[test]
fn builds_that_leave_nothing_to_do_keep_no_steps() {
    let site = changed();
    for command in [&["build", "--dry-run"][..], &["build", "--check"], &["build", "--ansible", "playbook"]] {
        assert_ne!(site.run(command).code, Some(2));
        assert!(!site.path(STEPS).exists(), "{command:?}");
    }
}

#[test]
fn a_file_of_the_user_with_that_name_stays() {
    let site = changed();
    site.write(STEPS, "mine");
    let said = site.run(&["build"]);
    assert!(said.code == Some(0) && said.err.contains("the steps are not kept"), "{said:?}");
    hacc::store::clear_steps(site.path("out").to_str().unwrap().into()).unwrap();
    assert_eq!(site.read(STEPS), "mine");
}

#[test]
fn long_differences_of_files_are_shown_on_request() {
    let site = changed();
    site.edit("cookie=\"cookie\"", "cookie=\"cookie\" memory=\"2GiB\"");
    let (brief, whole) = (site.run(&["diff"]).out, site.run(&["diff", "--files"]).out);
    let (steps, files) = brief.split_once("FILES (--files shows their changes)\n").unwrap();
    assert!(files.starts_with("  changed: m1/") && files.lines().count() == 1, "{files}");
    assert!(whole.strip_prefix(steps).unwrap().contains("+    mem_limit"), "{whole}");
}

#[test]
fn the_first_commands_lead_to_apply() {
    let site = Site::three_hosts();
    assert!(site.run(&["build"]).out.contains("ssh=\"USER@HOST\", then start the cluster: hacc apply\n"));
    assert!(site.run(&["init", "a b.kdl"]).out.contains("this machine: hacc apply 'a b.kdl' --local\n"));
    assert!(site.run(&["build", "a b.kdl", "-o", "c"]).out.contains(": hacc apply 'a b.kdl' -o c --local\n"));
}
