//! The database of `tests/data/own-database`. Its scripts run as they are; only its client is a mock.

use std::path::Path;

use super::hosts::Hosts;
use super::image::Image;
use crate::common::site::copy;

const TOPOLOGY: &str = r#"topology "shop"
host "a" address="192.0.2.1" ssh="a"
host "b" address="192.0.2.2" ssh="b"
host "c" address="192.0.2.3" ssh="c"
network "lan" subnet="192.0.2.0/24"
use "ledger.kdl" name="db"
"#;

/// Like many clients, it reads its input. Only the writer has all entries.
const CLIENT: &str = r#"#!/bin/sh
cd "$MOCK" || exit
is_writer() { grep -qx "$NODE" writer; }
case $1 in
version) cat version ;;
is-writer) cat >/dev/null; is_writer ;;
followers) printf 'db%s\n' 1 2 3 | grep -vxf writer ;;
hand-over) echo "$2" >writer; echo "handover $NODE" >>calls ;;
export) is_writer && cat entries ;;
import) is_writer && cat >entries ;;
esac
"#;

/// Runs the scripts that a container gets.
const DOCKER: &str = r#"export NODE="${3#shop-}" PATH="$MOCK/bin:$PATH"
case $* in
'exec -i '*'wait $!'*) sh 2>/dev/null; echo "exit $?"; exit ;;
"exec -i ${3-} sh") exec sh ;;
'inspect --format --memory='*) echo image; exit ;;
'run --rm '*' --network none '*) set -- exec -i trial env "$@" ;;
esac
"#;

fn site() -> Hosts {
    let hosts = Hosts::new();
    copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/data/own-database"), &hosts.0.path(""));
    hosts.0.write("topo.kdl", TOPOLOGY);
    hosts
}

fn cluster() -> Hosts {
    static IMAGE: Image = Image::new();
    IMAGE.hosts(|| {
        let hosts = site();
        hosts.shell("mkdir bin; touch tool entries; echo db2 >writer; echo 3.1.4 >version");
        hosts.0.write("bin/ledgerctl", CLIENT);
        hosts.0.write("more-docker", DOCKER);
        hosts.shell("chmod +x bin/ledgerctl");
        hosts.run("apply --yes --timeout 5", 0);
        hosts.calls();
        hosts
    })
}

/// The line of `hacc status` for a node, with single blanks.
fn row(status: &str, node: &str) -> String {
    let line = status.lines().find(|line| line.split_whitespace().any(|word| word == node) && line.contains("healthy"));
    line.unwrap_or_else(|| panic!("no line for {node}:\n{status}")).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[test]
fn status_shows_its_roles_with_the_installed_probe() {
    let hosts = cluster();
    // The hosts run the earlier script until the next `apply`.
    hosts.shell("echo 'echo role edited' >ledger/probe.sh");
    let status = String::from_utf8(hosts.command("status").output().unwrap().stdout).unwrap();
    for (node, role) in [("db1", "follower"), ("db2", "writer"), ("db3", "follower")] {
        let row = row(&status, node);
        assert!(row.contains(role) && row.contains("3.1.4"), "{row}");
    }
    hosts.shell("echo db1 >>writer");
    hosts.says("status", 1, "`db` has 2 primaries: `db1`, `db2`");
}

#[test]
fn its_data_come_back_from_a_backup() {
    let hosts = cluster();
    hosts.0.write("entries", "rent 800\nsoap 2\n");
    hosts.says("backup one", 0, "db: ledger, from db2 on b");
    assert_eq!(hosts.0.read("one/db.entries"), "rent 800\nsoap 2\n");

    // Each host has the installed scripts.
    hosts.shell("echo db3 >writer; mv a gone; echo : >ledger/backup.sh");
    hosts.says("backup two", 0, "continuing without a");
    assert_eq!(hosts.0.read("two/db.entries"), "rent 800\nsoap 2\n");

    hosts.shell("mv gone a; echo 'tea 3' >entries");
    hosts.says("restore one --yes", 1, "`db` has data, such as the entry tea 3");
    hosts.says("restore one --yes --overwrite db", 1, "the backup script has no function temporary()");
    hosts.shell("echo 2.9.0 >version");
    hosts.says(
        "restore one --yes --overwrite db --no-trial",
        2,
        "runs ledger 2.9.0, which may not read a backup of 3.1.4",
    );
    hosts.shell("echo 3.0.0 >version");
    hosts.says("restore one --yes --overwrite db --no-trial", 0, "db: ledger, into db3 on c");
    assert_eq!(hosts.0.read("entries"), "rent 800\nsoap 2\n");
}

#[test]
fn its_writer_hands_over_by_the_runbook_and_before_a_restart() {
    let hosts = cluster();
    let readme = hosts.0.read("out/b/README.txt");
    let (_, section) = readme.split_once("\n\nLEDGER db: ANOTHER WRITER\n").unwrap();
    let commands: Vec<&str> = section.lines().take(4).filter_map(|line| line.strip_prefix("    ")).collect();
    let switchover =
        "{ docker exec -i shop-db2 sh <db2/switchover || echo 'no switchover: the stop causes a failover'; }";
    assert_eq!(commands, ["docker exec shop-db2 ledgerctl is-writer", switchover]);
    hosts.shell(&format!("cd b/hacc/shop/b; {}", commands[1]));
    assert_eq!((hosts.calls(), hosts.0.read("writer")), ("handover db2".to_owned(), "db1\n".to_owned()));

    hosts.0.write("ledger/ledger.conf", "sync = never\n");
    hosts.run("apply --yes --timeout 5", 0);
    let calls = hosts.calls();
    let (before, after) = calls.split_once("handover db1").unwrap_or_else(|| panic!("{calls}"));
    assert!(!before.contains("db1") && after.contains("db1"), "{calls}");
}

#[test]
fn a_change_of_its_scripts_is_shown_and_installed_without_a_restart() {
    let hosts = cluster();
    assert_eq!(hosts.shell("ls out/a/db1/files"), "ledger.conf\n");
    hosts.shell(
        "sed -i s/follower\\'/reader\\'/ ledger/probe.sh; echo : | tee -a ledger/backup.sh >>ledger/switchover.sh
        echo '  Tell the accountants.' >>ledger/runbook.txt.j2; sed -i s/series=1/series=2/ ledger.kdl",
    );
    let diff = hosts.run("diff", 1);
    for part in ["role reader", "db3/backup", "db3/switchover", "c/README.txt: changed", "series=2"] {
        assert!(diff.contains(part), "{part}\n{diff}");
    }
    hosts.run("apply --yes --timeout 5", 0);
    assert_eq!(hosts.calls(), "");
    assert!(hosts.0.read("c/hacc/shop/c/README.txt").contains("failover'; }\n  Tell the accountants.\n\n"));
    assert!(row(&hosts.run("status", 0), "db1").contains("reader"));
}

#[test]
fn prometheus_reads_its_metrics_or_the_checks_of_a_balancer() {
    let hosts = site();
    let balancer = r#"haproxy "lb" version="3.2.26" { attach "lan"; node "lb1" on="a"; }"#;
    hosts.0.write("topo.kdl", &format!("{TOPOLOGY}monitoring\n{balancer}\n"));
    hosts.run("build", 0);
    let [jobs, rules] = ["scrape", "rules"].map(|name| hosts.0.read(&format!("out/prometheus.d/{name}.yml")));
    assert!(jobs.contains("/stats") && jobs.contains("192.0.2.3:7001"), "{jobs}");
    assert!(rules.contains(r#"unless count(ledger_writer{job="shop/db"} == 1)"#), "{rules}");
    assert!(rules.contains(r#"and on (member) (ledger_ready{job="shop/db"} == 1)"#), "{rules}");

    let checks = r#"port="entries" { health-check { send-hex "0a"; expect "ok"; }; primary-check path="\/writer"; }"#;
    hosts.shell(&format!("sed -i 's/metrics port.*/metrics {checks}/' ledger.kdl"));
    hosts.run("build", 0);
    let cfg = hosts.0.read("out/a/lb1/haproxy.cfg");
    for part in [
        "hacc.db.members\n    option tcp-check\n    tcp-check connect\n    tcp-check send-binary 0A\n    tcp-check expect string ok\n",
        "hacc.db.primary\n    option httpchk\n    http-check send meth GET uri /writer\n",
        "server db3 192.0.2.3:7000\n",
    ] {
        assert!(cfg.contains(part), "{part}\n{cfg}");
    }
    assert!(hosts.0.read("out/prometheus.d/rules.yml").contains("HaccNoPrimary"));
}

#[test]
fn mistakes_are_reported_at_their_line() {
    for (edit, message, line) in [
        ("rm ledger/probe.sh", "`ledger/probe.sh` does not exist", 14),
        (": >ledger/switchover.sh", "cannot be read: it is empty", 15),
        ("sed -i s,/backup.sh,, ledger.kdl", "cannot be read: it is a folder", 16),
        ("sed -i 's/series=1/needed=#false/' ledger.kdl", "says that none is needed", 16),
        ("sed -i 's/backup \"[^\"]*\"/backup/' ledger.kdl", "`backup` lacks its script", 16),
        ("sed -i s/node.exec/node.run/ ledger/runbook.txt.j2", "in line 4 of this file", 17),
        ("sed -i 's/port=.admin/port=\"web/' ledger.kdl", "the service has no port `web`", 18),
        ("sed -i 's/_ready{$job}/_ready/' ledger.kdl", "the expression lacks `$job`", 18),
        ("sed -i '/metrics/s/$/ { health-check; }/' ledger.kdl", "`metrics` has two sources", 18),
        ("sed -i 's/path=.*/{ health-check { send-hex \"0 1\"; }; }/' ledger.kdl", "no bytes in hexadecimal", 18),
    ] {
        let hosts = site();
        hosts.shell(edit);
        for command in ["lint", "build"] {
            let text = hosts.run(command, 2);
            let place = format!("ledger.kdl:{line}:");
            assert!(text.contains(message) && text.contains(&place), "{edit}: hacc {command}\n{text}");
        }
    }
}

#[test]
fn a_replica_counts_under_the_new_address_of_its_host() {
    let hosts = cluster();
    let followers = |last| {
        let addresses = format!("printf '192.0.2.%s\\n' 1 {last} ;; #");
        hosts.0.write("bin/ledgerctl", &CLIENT.replace("printf 'db", &addresses));
    };
    followers(3);
    hosts.run("status", 0);
    hosts.0.edit("192.0.2.3", "192.0.2.23");
    hosts.says("apply --yes --timeout 5", 1, "give the machine its new address");
    followers(23);
    hosts.run("apply --yes --timeout 5", 0);
    hosts.run("status", 0);
}
