//! The files beside a piece.

mod changes;
mod galera;
mod images;
mod language;
mod mongodb;
mod patroni;
mod patroni_archive;
mod redis;
mod stages;

use std::fs;
use std::path::Path;

use crate::common::site::{Site, copy};

const TOP: &str = r#"topology "shop"
host "vm" address="192.168.10.10"
network "front" on="vm" subnet="172.30.8.0/24"
"#;

#[test]
fn a_copy_of_a_piece_gives_the_same_files() {
    for piece in ["galera", "mongodb", "patroni", "redis"] {
        let site = Site::of(&format!("{TOP}use \"{piece}\" name=\"db\" network=\"front\"\n"));
        let standard = site.build();
        assert!(standard.keys().any(|path| path.starts_with("vm/db1/files/")), "{piece}");
        assert_eq!(site.run(&["diff"]).code, Some(0), "{piece}");

        fs::create_dir(site.path("mine")).unwrap();
        copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join("stdlib/pieces"), &site.path("mine"));
        site.edit(&format!("use \"{piece}\""), &format!("use \"mine/{piece}.kdl\""));
        let copied = site.build();
        for (path, file) in standard.iter().filter(|(path, _)| path.starts_with("vm/")) {
            assert_eq!(file.text, copied[path].text, "{piece}: {path}");
        }
    }
}

#[test]
fn the_folder_of_a_piece_is_found_from_anywhere() {
    const PIECE: &str = r#"piece "A job."
service "{{name}}" image="shop/job:1.0" shm-size="1MiB" {
    attach "front"
    files "{{piece-folder}}/run"
    node "{{name}}1"
}
"#;
    for folder in ["", "below/deep/", "../beside/"] {
        let site = Site::of("");
        fs::create_dir_all(site.path(&format!("site/{folder}"))).unwrap();
        site.write("site/topo.kdl", &format!("{TOP}use \"{folder}job.kdl\" name=\"job\"\n"));
        site.write(&format!("site/{folder}job.kdl"), PIECE);
        site.write(&format!("site/{folder}run"), "work\n");
        let absolute = site.path("site/topo.kdl");
        let manifests = ["site/topo.kdl", "./site/topo.kdl", absolute.to_str().unwrap()].map(|topology| {
            assert_eq!(site.run(&["build", topology, "-o", "out"]).code, Some(0), "{folder}: {topology}");
            assert_eq!(site.read("out/vm/job1/files/run"), "work\n");
            site.read("out/manifest.json")
        });
        assert!(manifests.iter().all(|manifest| *manifest == manifests[0]), "{folder}");
        assert!(site.read("out/vm/docker-compose.yml").contains("    shm_size: 1048576\n"));
    }
}

const LAN: &str = r#"topology "shop"
host "a" address="192.168.10.11"
host "b" address="192.168.10.12"
host "c" address="192.168.10.13"
network "lan" subnet="192.168.10.0/24"
"#;

#[test]
fn databases_listen_on_their_network_until_a_word_widens_that() {
    for piece in ["galera", "mongodb", "patroni", "redis"] {
        let site = Site::of(&format!("{LAN}use \"{piece}\" name=\"db\" network=\"lan\" {{ on \"a\" \"b\" \"c\"; }}\n"));
        site.build();
        let compose = site.read("out/b/docker-compose.yml");
        assert!(compose.contains("192.168.10.12,127.0.0.1") && !compose.contains("0.0.0.0"), "{compose}");

        site.edit("name=", "listen-on=\"all\" name=");
        let diff = site.run(&["diff"]).out;
        assert!(diff.contains("access") && diff.contains("every network of these hosts"), "{diff}");
        site.build();
        let compose = site.read("out/b/docker-compose.yml");
        // etcd has no clients outside the piece.
        assert!(compose.contains("0.0.0.0") && !compose.contains("http://0.0.0.0"), "{compose}");
    }
}

#[test]
fn a_service_that_begins_to_follow_its_networks_changes_its_access() {
    let service =
        r#"service "s" image="shop/s:1.0" { attach "lan"; port "p" 80; env "URLS" "any"; node "s1" on="a"; }"#;
    let site = Site::of(&format!("{LAN}{service}\n"));
    site.build();
    site.edit("\"any\"", "own=\"http://{listen}:80\"");
    let diff = site.run(&["diff"]).out;
    assert!(diff.contains("access") && diff.contains("clients that connect to another address"), "{diff}");
    site.build();
    assert!(site.read("out/a/docker-compose.yml").contains("http://192.168.10.11:80,http://127.0.0.1:80"));
}

#[test]
fn haproxy_sends_no_more_connections_than_a_server_admits() {
    let balancer = r#"haproxy "lb" version="3.2.26" { attach "front"; node "lb1"; listen "sql" port=3306 to="db/sql" { server "db3" maxconn=7; }; }"#;
    let site = Site::of(&format!("{TOP}use \"galera\" name=\"db\" network=\"front\" connections=1_200\n{balancer}\n"));
    site.build();
    let cfg = site.read("out/vm/lb1/haproxy.cfg");
    assert_eq!([" maxconn 1200", " maxconn 7"].map(|limit| cfg.matches(limit).count()), [2, 2], "{cfg}");
    assert!(cfg.contains("\n    maxconn 7\n"), "{cfg}");
    assert!(
        site.read("out/vm/docker-compose.yml")
            .lines()
            .any(|line| line.contains("CONNECTIONS") && line.contains("1200"))
    );
}

#[test]
fn a_setting_without_effect_is_reported_until_its_advice_is_followed() {
    for (piece, bad, good) in [
        ("galera", r#"options="--loose-wsrep_sst_method=rsync""#, ""),
        ("galera", r#"options="--skip-wsrep-on""#, r#"options="--wsrep-on""#),
        ("galera", r#"options="--bind-address=*""#, r#"listen-on="all""#),
        (
            "galera",
            r#"options="--wsrep-provider-options='gcache.size=1G;pc.recovery=true'""#,
            r#"options="--wsrep-provider-options='gcache.size=1G'""#,
        ),
        ("galera", r#"connections=9 options="--max_connections=5""#, "connections=9"),
        ("redis", r#"memory="1GiB" data="4GiB""#, r#"memory="1GiB""#),
        ("redis", r#"eviction="allkeys-lru""#, r#"eviction="allkeys-lru" memory="1GiB""#),
        ("redis", "connections=20000", "connections=20000 open-files=20128"),
        ("mongodb", "", "open-files=65536"),
    ] {
        for (parameters, is_found) in [(bad, true), (good, false)] {
            let site = Site::of(&format!("{TOP}use \"{piece}\" name=\"db\" network=\"front\" {parameters}\n"));
            let said = site.run(&["lint", "--pedantic", "topo.kdl"]);
            assert_eq!(said.out.contains("piece-setting-unusable"), is_found, "{parameters}: {}", said.out);
            assert!(is_found || site.run(&["build"]).code == Some(0), "{parameters}");
        }
    }
}

#[test]
fn each_option_that_galera_overrides_is_refused() {
    let (_, line) = include_str!("../../stdlib/pieces/galera/options.sh").split_once("galera=(").unwrap();
    let names = line.split_whitespace().filter_map(|word| word.split('=').next());
    let options: Vec<_> =
        names.filter(|name| !name.ends_with("provider-options")).map(|name| format!("{name}=x")).collect();
    let site =
        Site::of(&format!("{TOP}use \"galera\" name=\"db\" network=\"front\" options=\"{}\"\n", options.join(" ")));
    let report = site.run(&["lint", "--format", "github", "topo.kdl"]).out;
    assert_eq!(report.matches("overrides the option").count(), options.len(), "{report}");
    assert_eq!(site.run(&["build"]).code, Some(1));
    assert!(!site.path("out").exists());
}

/// A piece as the releases before `probe` had it: without the nodes for its operation, and without their files.
fn without_operations(site: &Site, piece: &str) {
    let text = site.read(&format!("mine/{piece}.kdl")).replace(" peers=#true", "");
    let (mut older, mut is_left_out, mut depth) = (String::new(), false, 0);
    for line in text.lines() {
        let indent = line.len() - line.trim_start().len();
        if !is_left_out || indent < depth || (indent == depth && line.trim() != "}") {
            depth = indent;
            let word = line.split_whitespace().next().unwrap_or_default();
            is_left_out = ["probe", "client", "switchover", "backup", "metrics", "runbook"].contains(&word);
        }
        let words = line.split(' ').filter(|word| !word.starts_with("protocol="));
        older.extend((!is_left_out).then(|| words.collect::<Vec<_>>().join(" ") + "\n"));
    }
    assert!(!older.contains("operate/") && !older.contains("-check"), "{older}");
    site.write(&format!("mine/{piece}.kdl"), &older);
    fs::remove_dir_all(site.path(&format!("mine/{piece}/operate"))).unwrap();
}

#[test]
fn an_older_copy_of_a_piece_is_operated_like_the_piece() {
    const WATCHED: &str = r#"monitoring
haproxy "lb" version="3.2.26" { attach "front"; node "lb1"; }
"#;
    for piece in ["galera", "mongodb", "patroni", "redis"] {
        let site = Site::of(&format!("{TOP}{WATCHED}use \"{piece}\" name=\"db\" network=\"front\"\n"));
        let standard = site.build();
        assert!(standard.contains_key("vm/db1/probe") && !standard.keys().any(|path| path.contains("operate/")));

        fs::create_dir(site.path("mine")).unwrap();
        copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join("stdlib/pieces"), &site.path("mine"));
        without_operations(&site, piece);
        site.edit(&format!("use \"{piece}\""), &format!("use \"mine/{piece}.kdl\""));
        let diff = site.run(&["diff"]).out;
        let differs = ["probe", "switchover", "backup", "metrics", "runbook", "protocol", "peers"];
        assert!(diff.contains("mine/") && !differs.iter().any(|word| diff.contains(word)), "{diff}");
        let older = site.build();
        assert!(standard.keys().eq(older.keys()), "{piece}");
        for (path, file) in standard.iter().filter(|(path, _)| *path != "manifest.json") {
            assert_eq!(file.text, older[path].text, "{piece}: {path}");
        }

        // As an earlier release has stored it: with hacc's own folder, which has the scripts today.
        let path = format!("mine/{piece}.kdl");
        site.write(&path, &site.read(&path).replace("{{piece-folder}}", "hacc:pieces"));
        assert!(standard.keys().eq(site.build().keys()), "{piece}");
        site.edit(&format!("use \"{path}\""), &format!("use \"{piece}\""));
        assert_eq!(site.run(&["diff"]).code, Some(0), "{piece}");
    }
}

#[test]
fn a_copy_of_a_piece_can_rename_its_variables() {
    let site = Site::of(&format!("{TOP}use \"mine/redis.kdl\" name=\"db\" network=\"front\"\n"));
    fs::create_dir(site.path("mine")).unwrap();
    copy(&Path::new(env!("CARGO_MANIFEST_DIR")).join("stdlib/pieces"), &site.path("mine"));
    site.write("mine/redis.kdl", &site.read("mine/redis.kdl").replace("GROUP", "MASTER_NAME"));
    let files = site.build();
    assert!(["probe", "switchover", "backup"].iter().all(|name| files.contains_key(&format!("vm/db1/{name}"))));
    assert!(site.read("out/vm/README.txt").contains("    { docker exec -i shop-db1 sh <db1/switchover || echo "));
}
