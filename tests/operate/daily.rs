//! `hacc logs`, `exec`, `restart` and `destroy`.

use super::hosts::Hosts;

/// Lists the containers with their labels, and gives each a volume. A command in one runs here, with its variables.
const DOCKER: &str = r#"case $* in
'container ls -a --format container|'*) each 'echo "container|$name|shop-${HOME##*/}|${name#shop-}"' ;;
'rm -f '*) shift 2; set -- rm "$@" ;;
'volume rm -f '* | 'network rm '*) for name; do :; done; sed -i "/|$name|/d" "$HOME/objects" ;;
'container inspect --format {{range .Mounts}}'*) echo "$5-data /data"; exit ;;
'image inspect '*) grep -sxF "$6" "$HOME/pulled"; exit 0 ;;
'cp '*) echo "archive of $2"; exit ;;
'exec -i '*' hacc-client'* | 'exec -i '*' printf '*)
    export "$(grep TOKEN "$all/$3/loaded" | tr -d \'\")" NODE="$3"
    shift 3
    exec "$@" ;;
esac
"#;

const REPLICATED: &str = r#"failover typical="1s" worst="2s" synchronous=#true; health "#;

fn cluster() -> Hosts {
    let hosts = Hosts::installed();
    hosts.0.write("more-docker", DOCKER);
    for (host, node) in [("a", "db1"), ("b", "db2"), ("c", "db3")] {
        hosts.0.write(&format!("{host}/objects"), &format!("volume|shop-{node}-data|shop-{host}|{node}-data\n"));
    }
    hosts
}

#[test]
fn logs_hide_secrets_and_need_neither_the_lock_nor_every_host() {
    let hosts = cluster();
    let token = hosts.shell("$HACC secret get token");
    hosts.shell("ln -s '{}' a/hacc/shop/.state/lock; mv c gone");
    let said = hosts.run("logs db", 1);
    assert!(said.contains("db1 | it has read one\n") && said.contains("db2 | it has read TOKEN"), "{said}");
    assert!(said.contains("cannot read the log of db3 on c") && !said.contains(token.trim()), "{said}");
    hosts.says("logs cache", 2, "name one of these: db (db1, db2, db3)");
}

#[test]
fn a_client_finds_its_password_in_the_container_and_its_change_restarts_nothing() {
    let hosts = cluster();
    hosts.0.write("client.sh", "printf '%s|' \"$NODE\" \"${#TOKEN}\" \"$@\"; cat; exit 7\n");
    hosts.0.edit("health ", "client \"client.sh\"; health ");
    hosts.says("apply --yes", 0, "No member restarts");
    assert_eq!(hosts.calls(), "");
    let token = hosts.shell("$HACC secret get token");
    hosts.shell("echo exited >a/containers/shop-db1/state");
    let said = hosts.shell(r#"echo input | $HACC exec db --client -- "it's \$(x)" '' || echo $?"#);
    assert_eq!(said, format!("shop-db2|{}|it's $(x)||input\n7\n", token.trim().len()));
    assert!(!hosts.0.read("logins").contains(token.trim()));
    assert_eq!(hosts.shell("$HACC exec db3 -- printf %s '$TOKEN'"), "$TOKEN");
    hosts.says("exec db1", 2, "db1 is stopped");
    let list = hosts.run("rollback --list --verbose", 0);
    assert!(list.lines().nth(1).is_some_and(|line| line.starts_with("        ") && line.contains("client")), "{list}");
}

#[test]
fn a_restart_keeps_the_majority() {
    let hosts = cluster();
    hosts.shell("echo broken >c/containers/shop-db3/loaded");
    hosts.says("restart db1 --yes --force", 2, "`db` needs db1");
    // The topology is not applied on the way.
    hosts.configure("two");
    hosts.run("restart db --yes", 0);
    assert_eq!((hosts.calls(), hosts.loaded()), ("restart db3, restart db1, restart db2".into(), "one one one".into()));
    // A node fails during the run.
    hosts.before("restart db1", "echo exited >c/containers/shop-db3/state; echo broken >c/hacc/shop/c/db3/files/own");
    hosts.run("restart db --yes --timeout 0", 1);
    assert_eq!(hosts.calls(), "restart db1, restart db3");
}

#[test]
fn an_empty_disk_needs_consent_and_healthy_others_and_the_copy_stays_until_the_member_is_back() {
    let hosts = cluster();
    hosts.says("restart db1 --empty-disk --yes --irreversible", 2, "does not declare that its nodes replicate");
    hosts.0.edit("health ", REPLICATED);
    hosts.says("restart db1 --empty-disk --yes", 1, "pass --irreversible");
    hosts.says("restart db --empty-disk --yes --irreversible", 2, "`db` has several nodes");
    hosts.shell("echo exited >c/containers/shop-db3/state");
    hosts.says("restart db1 --empty-disk --yes --irreversible", 2, "may lack data of db1");
    assert_eq!(hosts.calls(), "");

    hosts.before("up db3", "exit 1");
    hosts.says("restart db3 --empty-disk --yes --irreversible", 1, "The old data of db3 stay in");
    assert_eq!(hosts.calls(), "stop db3, rm db3, volume rm -f shop-db3-data");
    assert_eq!(
        hosts.shell("cat c/hacc/shop/.state/old-disks/db3/*/shop-db3-data.tar"),
        "archive of shop-db3:/data/.\n"
    );
    hosts.says("restart db3 --empty-disk --yes --irreversible", 0, "db3 is back");
    assert!(hosts.calls().ends_with("up db3") && !hosts.0.path("c/hacc/shop/.state/old-disks").exists());
}

#[test]
fn destroy_takes_only_what_is_the_cluster_s_and_can_be_repeated() {
    const OTHERS: &str =
        "volume|shop-cart-db1-data|shop-cart-a|db1-data\nnetwork|shop-tools||\nvolume|backups|shop-a|backups\n";
    let hosts = cluster();
    let older = "network|shop-old|shop-a|old\n";
    hosts.0.write("a/objects", &(hosts.0.read("a/objects") + OTHERS + older));
    hosts.says("destroy", 1, "pass --yes");
    hosts.says("destroy --yes --delete-data cart", 2, "this is `shop`");
    hosts.says("destroy --dry-run --delete-data shop", 0, "b: delete the volume shop-db2-data (irreversible)");
    hosts.shell(
        "cp topo.lock mine; sed -i '/^cluster/s/\"[0-9a-f]*\"$/\"00000000000000000000000000000000\"/' topo.lock",
    );
    hosts.says("destroy --yes --delete-data shop", 2, "another `shop`");
    hosts.shell("mv mine topo.lock");
    assert_eq!(hosts.calls(), "");

    hosts.before("rm db2", "exit 1");
    hosts.says("destroy --yes", 1, "it continues");
    hosts.says("destroy --yes", 0, "REMAINS\n  a: the volume shop-db1-data, ");
    assert_eq!(hosts.shell("ls ?/containers/* 2>/dev/null || :; cat ?/objects | grep -c '^volume|shop-db'"), "3\n");
    hosts.says("destroy --yes --delete-data shop --lost c", 0, "c: all that it has");
    hosts.says("destroy --yes --delete-data shop", 0, "the hosts have nothing of `shop`");
    hosts.says("destroy", 0, "nothing to do");
    assert_eq!(hosts.shell("find a b c -path '*hacc*'; cat ?/objects"), OTHERS);
}

#[test]
fn destroy_names_the_images_and_rules_that_stay() {
    let hosts = cluster();
    hosts.shell("echo shop/db:1.0 >a/pulled; echo 'table inet hacc-shop' >b/tables; touch c/not-root");
    hosts.shell("echo 'table inet hacc-shop-cart' >a/tables");
    let rules = "  b: the loaded rules of firewall.nft, which still close the ports. As root: nft delete table inet hacc-shop\n  \
                 c: the rules of firewall.nft, if you have loaded them";
    let images = "  a: pulled images. If you do not need them: docker image rm shop/db:1.0\n";
    hosts.says("destroy --yes --delete-data shop", 0, &format!("REMAINS\n{images}{rules}"));
    hosts.says("destroy", 0, &format!("REMAINS\n{rules}"));
    hosts.shell("rm b/tables c/not-root");
    assert!(!hosts.run("destroy", 0).contains("REMAINS"));
}

#[test]
fn containers_without_data_stop_at_once_and_before_the_data() {
    let hosts = cluster();
    let services = r#"service "web" image="shop/web:1.0" { node "web1" on="a"; node "web2" on="b"; }
service "worker" image="shop/web:1.0" { node "worker1" on="a"; }
"#;
    hosts.0.write("topo.kdl", &(hosts.0.read("topo.kdl") + services));
    hosts.run("apply --yes", 0);
    hosts.calls();
    // The stop on the first host ends only when that on the second has begun.
    hosts.0.write(
        "hook",
        r#"[ "$1" != 'stop web1' ] || timeout 60 sh -c 'until grep -qs "stop web2" "$MOCK/calls"; do sleep 0.1; done'"#,
    );
    hosts.says("stop --yes", 0, "a: stop web1, worker1");
    assert_eq!(hosts.calls(), "stop web2, stop web1, stop worker1, stop db3, stop db2, stop db1");
}

#[test]
fn destroy_leaves_the_data_of_mounts_and_other_files_in_the_folder() {
    let hosts = cluster();
    hosts.shell("cd a/hacc/shop/a; mkdir -p native.d/db/empty; touch native.d/db/table dump.sql");
    hosts.shell("mkdir -p b/hacc/shop/b/native.d/unused");
    hosts.says("destroy --yes --delete-data shop", 0, "a: the folder");
    assert_eq!(
        hosts.shell("test ! -e b/hacc; cd a/hacc/shop; find . -empty | sort"),
        "./a/dump.sql\n./a/native.d/db/empty\n./a/native.d/db/table\n"
    );
}

#[test]
fn an_empty_disk_deletes_no_volume_that_it_cannot_copy() {
    let hosts = cluster();
    hosts.0.edit("health ", REPLICATED);
    hosts.0.write("more-docker", &DOCKER.replace("$5-data /data", "other /data"));
    hosts.says("restart db1 --empty-disk --yes --irreversible", 1, "db1 does not mount");
    assert_eq!(hosts.calls(), "stop db1, start db1");
}

#[test]
fn destroy_leaves_the_data_of_a_removed_service_that_somebody_is_restarting() {
    let functions = include_str!("../../stdlib/operate/destroy.sh");
    let record = crate::common::scratch();
    for (state, named) in [("inactive", "data|mq1\n"), ("active", ""), ("activating", ""), ("deactivating", "")] {
        let script = format!(
            "topology=a\n{functions}record=.; mkdir -p last; echo a >last/rabbitmq-server
            systemctl() {{ case $1/$2 in is-active/*) echo {state} ;; */is-active) [ {state} = active ] ;; *) false ;; esac; }}
            data rabbitmq-server mq1 last"
        );
        let mut shell = std::process::Command::new("sh");
        let output = shell.args(["-c", &script]).env("HOME", record.path()).current_dir(&record).output().unwrap();
        assert_eq!((output.status.code(), &output.stdout[..]), (Some(0), named.as_bytes()), "{state}");
    }
}
