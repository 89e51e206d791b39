//! The images that the pieces and the examples name.

use serde_json::Value;

use super::TOP;
use crate::common::site::{Site, examples, hacc, said};

fn site(piece: &str, properties: &str) -> Site {
    Site::of(&format!("{TOP}use \"{piece}\" name=\"db\" network=\"front\" {properties}\n"))
}

#[test]
fn an_image_that_a_piece_cannot_use_is_refused_at_its_line() {
    for (piece, parameter, refused, accepted) in [
        ("galera", "image", "mariadb:11.8.9-ubi9", "mariadb:11.8.9-noble"),
        ("galera", "image", "example.org/mariadb:11.8-ubi", "example.org/ubi/mariadb:11.8.9"),
        ("galera", "image", "mariadb:12.3.1", "mariadb:12.3.10"),
        ("galera", "image", "docker.io/library/mysql:8.4.3", "example.org/mysql:11.8.9"),
        ("galera", "image", "bitnami/mariadb-galera:11.8.2", "mariadb:10.11.9"),
        ("patroni", "base", "postgres:17.12-alpine", "postgres:17.12-bookworm"),
        ("patroni", "base", "postgis/postgis:17-3.5-alpine", "pgvector/pgvector:pg17"),
        ("patroni", "base", "timescale/timescaledb:2.22.1-pg17", "shop/timescaledb:2.22.1-pg17"),
        ("patroni", "base", "postgres:11.16", "postgres:16.10"),
        ("patroni", "base", "example.org:5000/postgres:17.5-bullseye", "example.org/alpine/postgres:17.12"),
        ("patroni", "etcd", "bitnamilegacy/etcd:3.6.4", "registry.k8s.io/etcd:v3.6.4"),
        ("redis", "image", "redis:6.0.20", "redis:6.2.20-alpine"),
        ("redis", "image", "memcached:1.6.39", "valkey/valkey:8.1.0"),
        ("mongodb", "image", "percona/percona-server-mongodb:8.0.4", "example.org/mongo:8.0.38"),
        ("mongodb", "image", "mongo:4.4.29", "mongo:5.0.31"),
        ("mongodb", "image", "mongo:8.0.38-windowsservercore-ltsc2022", "mongo:8.0.38-noble"),
    ] {
        let said = site(piece, &format!("{parameter}=\"{refused}\"")).run(&["build"]);
        assert!(said.code != Some(0) && said.err.contains("topo.kdl:4"), "{refused}: {}", said.err);
        assert!(said.err.contains(&format!("`{refused}`")), "{}", said.err);
        site(piece, &format!("{parameter}=\"{accepted}\"")).build();
    }
}

#[test]
fn all_members_get_the_stated_patroni_and_locale() {
    let tree = site("patroni", r#"patroni="4.1.10" locale="de_DE.utf8""#).build();
    let dockerfiles: Vec<_> = tree.iter().filter(|(path, _)| path.ends_with("Dockerfile")).collect();
    assert!(!dockerfiles.is_empty());
    for (path, file) in dockerfiles {
        assert!(file.text.contains(" patroni==4.1.10 "), "{path}");
        assert_eq!(file.text.contains("localedef -i de_DE -f UTF-8 de_DE.utf8"), !path.contains("etcd"), "{path}");
    }
    for (properties, reason) in [(r#"patroni="4.1.3""#, "4.1.4 or later"), (r#"locale="de_DE; id""#, "this locale")] {
        assert!(site("patroni", properties).run(&["build"]).err.contains(reason), "{properties}");
    }
}

#[test]
fn the_locale_cannot_change_on_the_data() {
    let site = site("patroni", "");
    site.build();
    site.edit("name=", "locale=\"C\" name=");
    let plan: Value = serde_json::from_str(&site.run(&["diff", "--format", "json"]).out).unwrap();
    assert!(plan["refused"] == true && plan["outages"].to_string().contains("LOCALE"), "{plan:#}");
}

#[test]
fn each_public_image_of_an_example_or_a_default_is_in_the_table() {
    let table = include_str!("../../../stdlib/releases/default-images.tsv");
    let starter = Site::of("");
    assert_eq!(starter.run(&["init", "new.kdl"]).code, Some(0));
    let sites = ["galera", "mongodb", "patroni", "redis"].map(|piece| site(piece, ""));
    let topologies = sites.iter().map(|site| site.path("topo.kdl")).chain([starter.path("new.kdl")]);
    for topology in topologies.map(|path| path.display().to_string()).chain(examples()) {
        let listed = said(hacc().args(["images", &topology, "--format", "json"]));
        // An example can lack its certificates.
        if listed.err.contains(".pem") {
            continue;
        }
        let listed: Value = serde_json::from_str(&listed.out).expect(&listed.err);
        for image in listed["images"].as_array().unwrap() {
            let pulled = (image["kind"] == "pulled").then_some(&image["name"]);
            for name in image["from"].as_array().unwrap().iter().chain(pulled).map(|name| name.as_str().unwrap()) {
                let is_public = !name.contains('/') || name.starts_with("hashicorp/") || name.starts_with("quay.io/");
                assert!(!is_public || table.contains(&format!("\t{name}\t")), "{topology}: {name}");
            }
        }
    }
}
