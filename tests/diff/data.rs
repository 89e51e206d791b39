//! Where the data are before and after a change, and the changes that they do not allow.

use serde_json::Value;

use super::pairs::{Place, said};
use super::schema::Form;
use crate::common::site::Site;

const HOSTS: &str = r#"topology "shop"
host "a" address="192.0.2.1"; host "b" address="192.0.2.2"; host "c" address="192.0.2.3"; host "d" address="192.0.2.4"
network "lan" subnet="192.0.2.0/24"
secret "cookie" generate=32
"#;
const VOLUME: &str = r#"volume "data" at="/data""#;
const THREE: &str = r#"attach "lan"; node "n1" on="a"; node "n2" on="b"; node "n3" on="c""#;

fn single(storage: &str) -> String {
    format!("{HOSTS}service \"db\" image=\"shop/db:1.0\" {{\nattach \"lan\"\nnode \"db1\" on=\"a\"\n{storage}\n}}\n")
}

fn native(mounts: &str) -> String {
    format!("native \"compose\" \"volumes: [{mounts}]\"")
}

/// Brokers, Consul and a service.
fn clusters() -> [String; 3] {
    [
        r#"rabbitmq "db" version="4.3.6" cookie="cookie" {"#.to_owned(),
        r#"consul "db" version="1.21.5" {"#.to_owned(),
        format!(r#"service "db" image="shop/db:1.0" needs=2 {{ {VOLUME}; health "true";"#),
    ]
    .map(|head| format!("{HOSTS}{head} {THREE}\n}}\n"))
}

fn piece(name: &str, parameter: &str) -> String {
    format!(r#"{HOSTS}use "{name}" name="db" network="lan" {parameter} {{ on "a" "b" "c"; }}"#)
}

fn plan(old: &str, new: &str) -> Value {
    let [text, _, json] = said(Place::of(old), Place::of(new)).unwrap();
    let plan = Form::read().holds(new, &json);
    assert_eq!(text.lines().nth(2) == Some("DATA"), plan["data"].is_array(), "{text}");
    plan
}

fn list<'v>(plan: &'v Value, key: &str) -> impl Iterator<Item = &'v Value> + use<'v> {
    plan[key].as_array().into_iter().flatten()
}

/// The nodes that start empty, and those that had a last copy.
fn data(plan: &Value) -> [String; 2] {
    ["starts_empty", "last_copy"].map(|flag| {
        let nodes = list(plan, "data").filter(|of| of[flag] == true).flat_map(|of| list(of, "nodes"));
        nodes.filter_map(Value::as_str).collect::<Vec<_>>().join(" ")
    })
}

fn steps(plan: &Value) -> Vec<&str> {
    list(plan, "steps").filter_map(|step| step["what"].as_str()).collect()
}

#[test]
fn storage_of_any_syntax_stays_on_its_host() {
    let stored = [
        "'pg:/data'",
        "'/srv/pg:/data:rw,z'",
        "'~/pg:/data'",
        "'${DISK:-/srv}/pg:/data'",
        "'/data'",
        "{type: volume, source: pg, target: /data}",
        "{type: bind, source: /srv/pg, target: /data}",
    ];
    let others = [
        "'/srv/pg:/data:ro'",
        "{type: bind, source: /srv/pg, target: /data, read_only: true}",
        "{type: tmpfs, target: /data}",
        "'/var/run/docker.sock:/docker'",
        "'/srv/logs:/var/log/db'",
    ];
    for (mounts, nodes) in [(&stored[..], "db1"), (&others[..], "")] {
        for old in mounts.iter().map(|mount| single(&native(mount))) {
            assert_eq!(data(&plan(&old, &old.replace("on=\"a\"", "on=\"b\""))), [nodes; 2], "{old}");
            assert_eq!(data(&plan(&old, &old.replace("db:1.0", "db:1.1"))), [""; 2], "{old}");
        }
    }
}

#[test]
fn a_path_has_to_lead_to_the_same_files() {
    let over = |mount| format!("{VOLUME}\n{}", native(mount));
    let subpath = "{type: volume, source: pg, target: /data, volume: {subpath: x}}";
    for (old, new, expected) in [
        (VOLUME.to_owned(), VOLUME.replace("/data", "/srv"), ["db1", "db1"]),
        (VOLUME.to_owned(), VOLUME.replace("\"data", "\"files"), ["db1", "db1"]),
        (VOLUME.to_owned(), String::new(), ["db1", "db1"]),
        (VOLUME.to_owned(), over("'/mnt:/data/'"), ["db1", "db1"]),
        (VOLUME.to_owned(), over("{type: tmpfs, target: /data}"), ["db1", "db1"]),
        (VOLUME.to_owned(), over("'/mnt:/data/base'"), ["", "db1"]),
        (VOLUME.to_owned(), over("'/mnt:/database'"), ["", ""]),
        (native("'pg:/data'"), native(subpath), ["db1", "db1"]),
        (native("'pg:/data'"), native("{type: volume, source: pg, target: /data/}"), ["", ""]),
        (native("'/srv/pg:/data/pg'"), native("'/srv:/data'"), ["", ""]),
    ] {
        assert_eq!(data(&plan(&single(&old), &single(&new))), expected, "{old} to {new}");
    }
}

#[test]
fn a_database_has_its_data_where_its_image_puts_them() {
    let server = |lines: &str| single(&format!("port \"sql\" 5432; {lines}")).replace("shop/db:1.0", "postgres:16.10");
    let usual = r#"volume "data" at="/var/lib/postgresql/data""#;
    let below = format!(r#"{usual}; env "PGDATA" "/var/lib/postgresql/data/pg""#);
    let elsewhere = format!(r#"{VOLUME}; env "PGDATA" "/data""#);
    for (old, new, nodes) in [("", usual, "db1"), (usual, below.as_str(), "db1"), (usual, elsewhere.as_str(), "")] {
        assert_eq!(data(&plan(&server(old), &server(new))), [nodes; 2], "{old} to {new}");
    }
    let job = format!(r#"service "job" image="shop/job:1.0" {{ node "job1" on="a"; {}; }}"#, native("'pg:/source'"));
    let both = server(&native("'pg:/data'")) + &job;
    assert_eq!(data(&plan(&both, &format!("{HOSTS}{job}"))), ["", "db1"]);
}

#[test]
fn a_shared_volume_stays_in_service_with_one_of_its_nodes() {
    let one = single(&native("'uploads:/data'")).replace("attach \"lan\"", "");
    let two = one.replace("node ", "node \"db2\" on=\"a\"; node ");
    assert_eq!(data(&plan(&one, &two)), [""; 2]);
    assert_eq!(data(&plan(&two, &one)), [""; 2]);
}

#[test]
fn members_get_other_storage_one_at_a_time() {
    for (old, path) in clusters().iter().zip(["/var/lib/rabbitmq/mnesia", "/consul/data", "/data"]) {
        let mount = native(&format!("'/mnt/fast:{path}'"));
        let all = plan(old, &old.replace(THREE, &format!("{THREE}; {mount}")));
        assert_eq!(data(&all), ["n1 n2 n3"; 2]);
        assert_eq!(steps(&all), ["remove n1", "remove n2", "remove n3", "start n1", "start n2", "start n3"]);
        let one = plan(old, &old.replace("on=\"c\"", &format!("on=\"c\" {{ {mount}; }}")));
        assert_eq!(data(&one), ["n3", ""]);
        assert!(steps(&one).iter().any(|step| step.ends_with("start n3 with an empty disk")), "{one:#}");
        assert_eq!(one["steps"].to_string().contains("no-sole-copies"), old.contains("rabbitmq"));
    }
}

#[test]
fn a_swap_needs_a_free_host() {
    for old in clusters() {
        let on = |first: &str, second: &str| {
            old.replace("1\" on=\"a", &format!("1\" on=\"{first}")).replace("2\" on=\"b", &format!("2\" on=\"{second}"))
        };
        let swap = plan(&old, &on("b", "a"));
        assert!(steps(&swap).is_empty() && swap["outages"].to_string().contains("lose its majority"), "{swap:#}");
        for pair in [old.clone(), on("d", "b"), on("d", "a"), on("b", "a")].windows(2) {
            let plan = plan(&pair[0], &pair[1]);
            assert!(plan["refused"] == false && data(&plan)[1].is_empty(), "{plan:#}");
        }
        let without_third = |text: &str| text.replace("; node \"n3\" on=\"c\"", "");
        assert_eq!(plan(&without_third(&old), &without_third(&on("d", "b")))["refused"], true, "{old}");
        assert_eq!(plan(&without_third(&old), &old)["refused"], false, "{old}");
    }
}

#[test]
fn a_node_keeps_its_data_where_its_program_accepts_another_name() {
    let renamed = |old: &str| plan(old, &old.replace("\"n1\"", "\"main\" was=\"n1\""));
    assert_eq!(clusters().map(|old| data(&renamed(&old))), [["main", ""], ["main", ""], ["", ""]]);
    let mounted = clusters()[1].replace(THREE, &format!("{THREE}; {}", native("'/srv/kv:/consul/data'")));
    assert_eq!(renamed(&mounted)["refused"], true);
    let without = mounted.replace("node \"n1\" on=\"a\";", "");
    assert_eq!(plan(&mounted, &without)["refused"], false);
    assert_eq!(plan(&without, &mounted.replace("n1", "main"))["refused"], false);
}

#[test]
fn a_renamed_component_restarts_one_node_at_a_time() {
    let [.., old] = clusters();
    let plan = plan(&old, &old.replace("\"db\"", "\"sql\"").replace("db:1.0", "db:1.1"));
    assert_eq!(data(&plan), [""; 2]);
    assert_eq!(list(&plan, "steps").map(|step| list(step, "waits").count()).collect::<Vec<_>>(), [1; 3]);
}

#[test]
fn a_new_piece_starts_after_the_old_one_and_before_any_wait() {
    for name in ["redis", "patroni", "galera", "mongodb"] {
        let old = piece(name, "");
        let plan = plan(&old, &old.replace("\"db\"", "\"store\""));
        assert!(data(&plan)[0].contains("store1 store2 store3") && data(&plan)[1].contains("db1 db2 db3"));
        let verbs: Vec<_> = steps(&plan).iter().filter_map(|step| step.split(' ').next()).collect();
        assert_eq!(verbs[..6], ["remove", "remove", "remove", "start", "start", "start"], "{name}");
        assert_eq!(verbs[6..], vec!["configure"; if matches!(name, "redis" | "patroni") { 6 } else { 3 }], "{name}");
        assert_eq!(list(&plan, "steps").position(|step| list(step, "waits").count() > 0), Some(5));
    }
}

#[test]
fn a_renamed_node_keeps_its_volume_for_good() {
    for old in [single(VOLUME), single(VOLUME).replace("attach \"lan\"", "")] {
        let site = Site::of(&old);
        let volumes = |out: &str| {
            assert_eq!(site.run(&["build", "--force", "-o", out]).code, Some(0));
            let file = std::fs::read_to_string(site.path(&format!("{out}/a/docker-compose.yml"))).unwrap();
            file.split('"').filter_map(|word| word.strip_suffix("-data:/data")).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(volumes("first"), "db1");
        for (from, to, out, expected) in [
            ("\"db1\"", "\"main\" was=\"db1\"", "renamed", "db1"),
            (" was=\"db1\"", "", "forgotten", "db1"),
            ("\"main\"", "\"third\" was=\"main\"", "again", "db1"),
            ("volume", "node \"db1\" on=\"a\"; volume", "reused", "db1 db1.2"),
        ] {
            site.edit(from, to);
            assert_eq!(volumes(out), expected, "{out}");
        }
        // Without a lock, the last build tells.
        site.write("topo.kdl", &old.replace("\"db1\"", "\"main\" was=\"db1\""));
        for (out, expected) in [("first", "db1"), ("new", "main"), ("new", "main")] {
            std::fs::remove_file(site.path("topo.lock")).unwrap();
            assert_eq!(volumes(out), expected, "{out}");
        }
    }
}

#[test]
fn an_old_name_is_free_only_after_the_rename() {
    let old = single(VOLUME);
    let both = plan(&old, &old.replace("node ", "node \"main\" was=\"db1\" on=\"b\"; node "));
    assert!(both["refused"] == true && both["outages"].to_string().contains("still called `db1`"), "{both:#}");
    let renamed = plan(&old, &old.replace("\"db1\"", "\"main\" was=\"db1\""));
    assert_eq!(steps(&renamed), ["start main, replacing db1"]);
    assert!(renamed["data"].is_null() && renamed["destructive_steps"].is_null(), "{renamed:#}");
}

#[test]
fn a_release_has_to_read_the_data() {
    for (name, parameter, from, to, way) in [
        ("patroni", "base", "postgres:16.10", "postgres:17.11", "hacc restore"),
        ("patroni", "base", "postgres:17.11-bookworm", "localhost:5000/postgres:17.2", ""),
        ("patroni", "base", "postgres:17.11-bookworm", "postgres:17.12", "sort text differently"),
        ("patroni", "base", "postgres:17.4", "postgres:17.12-bookworm", ""),
        ("patroni", "base", "shop/timescaledb:2.17.2-pg17", "pgvector/pgvector:pg16", "downgraded"),
        ("patroni", "etcd", "coreos/etcd:v3.4.30", "coreos/etcd:v3.6.14", "Upgrade to etcd 3.5 first"),
        ("patroni", "etcd", "coreos/etcd:v3.4.30", "coreos/etcd:v3.5.20", ""),
        ("patroni", "etcd", "coreos/etcd:v3.5.25", "coreos/etcd:v3.6.14", "Upgrade to etcd 3.5.26 first"),
        ("patroni", "etcd", "coreos/etcd:v3.5.26", "coreos/etcd:v3.6.14", ""),
        ("mongodb", "image", "mongo:8.2.1", "mongo:9.0.1", "Upgrade to MongoDB 8.3 first"),
        ("mongodb", "image", "mongo:8.0.29", "mongo:6.0.20", "downgraded"),
        ("mongodb", "image", "mongo:7.0.20", "mongo:8.2.1", "Upgrade to MongoDB 8.0 first"),
        ("mongodb", "image", "mongo:7.0.20", "mongo:8.0.29", ""),
        ("galera", "image", "mariadb:11.8.8", "mariadb:10.11.9", "downgraded"),
        ("galera", "image", "mariadb:10.11.9", "mariadb:11.8.8", ""),
        ("redis", "image", "redis:8.2.9", "redis:7.2.5-alpine", "downgraded"),
        ("redis", "image", "redis:7.4.1", "valkey/valkey:8.1.0", "copy the data"),
        ("redis", "image", "redis:7.2.5", "valkey/valkey:8.1.0", ""),
        ("redis", "image", "redis:8.2.9", "redis:8", ""),
    ] {
        let [old, new] = [from, to].map(|image| piece(name, &format!("{parameter}=\"{image}\"")));
        let found = plan(&old, &new);
        assert_eq!(found["refused"], !way.is_empty(), "{from} to {to}");
        assert!(found["outages"].to_string().contains(way), "{}", found["outages"]);
        assert_eq!(found["steps"].to_string().contains("feature-version"), name == "mongodb" && way.is_empty());

        let [old, new] = [from, to].map(|image| single(VOLUME).replace("shop/db:1.0", image));
        assert_eq!(plan(&old, &new)["refused"], !way.is_empty(), "{from} to {to}");
        assert_eq!(plan(&old, &new.replace("\"data\"", "\"next\""))["refused"], false, "{from} to {to}");
    }
    for (from, to, expected) in [
        ("postgres:16.10", "postgres:latest", "cannot tell the releases"),
        ("mysql:5.7", "mysql:8", "cannot tell the releases"),
        ("mysql:8.0.40", "mysql:8.0.34", "cannot be downgraded"),
        ("redis:7", "valkey/valkey:8.1.0", "cannot be changed"),
        ("valkey/valkey:8.1.0", "redis:7.0.15", "cannot be changed"),
    ] {
        let [old, new] = [from, to].map(|image| single(VOLUME).replace("shop/db:1.0", image));
        assert!(plan(&old, &new)["outages"].to_string().contains(expected), "{from} to {to}");
    }
}

#[test]
fn an_upgrade_on_a_new_volume_may_keep_the_one_with_the_dump() {
    let old = single(&format!("{VOLUME}\nvolume \"dumps\" at=\"/backup\"")).replace("shop/db:1.0", "postgres:16.10");
    let new = old.replace(":16.10", ":17.11");
    assert_eq!(plan(&old, &new)["refused"], true);
    assert_eq!(plan(&old, &new.replace("\"data\"", "\"next\""))["refused"], false);
}

/// Otherwise `apply` could not leave the master for last.
#[test]
fn services_of_one_image_do_not_decide_each_others_order() {
    let old = piece("redis", "");
    let [text, ..] = said(Place::of(&old), Place::of(&piece("redis", "listen-on=\"all\""))).unwrap();
    let order: Vec<&str> =
        text.lines().filter_map(|line| line.split_once(": recreate ")?.1.split(' ').next()).collect();
    assert_eq!(order, ["db-sentinel1", "db-sentinel2", "db-sentinel3", "db1", "db2", "db3"]);
}
