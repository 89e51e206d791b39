//! The files beside a piece.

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
