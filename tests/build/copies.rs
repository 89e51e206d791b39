//! Private files of the user: no copy is less protected than its source, and no report shows one.

use std::fs;

use crate::common::site::Site;

fn site(properties: &str, inside: &str) -> Site {
    let site = Site::of(&format!(
        "topology \"shop\"\nhost \"vm\" address=\"192.168.10.10\"\nservice \"web\" {properties} {{ node \"web1\"; {inside} }}\n"
    ));
    fs::create_dir(site.path("app")).unwrap();
    site.write("app/Dockerfile", "FROM debian:13\n");
    site.write("app/.env", "TOKEN=MadeUp1xK9\n");
    for (file, mode) in [("topo.kdl", 0o644), ("app/Dockerfile", 0o644), ("app/.env", 0o600)] {
        site.chmod(file, mode);
    }
    site
}

const IMAGE: &str = r#"image="shop/web:1.0""#;

#[test]
fn a_private_file_is_copied_only_if_it_is_declared() {
    site(IMAGE, r#"files "app";"#).refuses("`app/.env` is private");
    let site = site(IMAGE, r#"files "app"; files "app/.env" at="/run/env" private=#true;"#);
    let tree = site.build();
    let modes: Vec<u32> = tree.values().filter(|file| file.text.contains("MadeUp")).map(|file| file.mode).collect();
    assert_eq!(modes, [0o600]);
}

#[test]
fn an_image_gets_no_private_file() {
    let site = site(r#"build="app""#, "");
    site.refuses("`app/.env` is private");
    site.write("app/.dockerignore", ".env\n");
    site.chmod("app/.dockerignore", 0o644);
    assert!(site.build().values().all(|file| !file.text.contains("MadeUp")));
}

#[test]
fn a_file_that_looks_like_a_secret_is_ignored_by_git_and_never_printed() {
    let site = site(IMAGE, r#"files "app";"#);
    site.chmod("app/.env", 0o644);
    site.build();
    assert!(site.read("out/.gitignore").contains("/.env\n"));
    site.write("app/.env", "TOKEN=MadeUp2xK9\n");
    let changed = site.run(&["diff"]).out;
    fs::remove_file(site.path("app/.env")).unwrap();
    for said in [changed, site.run(&["diff"]).out] {
        assert!(said.contains("/.env") && !said.contains("MadeUp"), "{said}");
    }
}

#[test]
fn the_passwords_of_a_piece_are_not_in_the_configuration_of_its_containers() {
    for piece in ["patroni", "galera", "redis", "mongodb"] {
        let head = "topology \"shop\"\nhost \"vm\" address=\"192.168.10.10\"\nnetwork \"n\" on=\"vm\" subnet=\"172.30.8.0/24\"";
        let tree = Site::of(&format!("{head}\nuse \"{piece}\" name=\"db\" network=\"n\"\n")).build();
        assert!(tree["vm/db1/environment"].text.contains("PASSWORD"), "{piece}");
        assert!(!tree["vm/docker-compose.yml"].text.contains("env_file"), "{piece}");
    }
}

#[test]
fn a_closed_folder_a_secret_of_the_topology_and_a_stricter_mode_make_a_file_private() {
    let plain = || {
        let site = site(IMAGE, r#"files "app";"#);
        fs::remove_file(site.path("app/.env")).unwrap();
        fs::create_dir(site.path("app/inner")).unwrap();
        site.write("app/inner/db.conf", "MadeUp1xK9MadeUp1xK9\n");
        site.chmod("app/inner/db.conf", 0o644);
        site
    };
    plain().build();
    let changes: [fn(&Site); 3] = [
        |site| site.chmod("app/inner", 0o700),
        |site| site.edit("service", "secret \"db\" file=\"app/inner/db.conf\"\nservice"),
        |site| {
            site.chmod("topo.kdl", 0o640);
            site.chmod("app/inner/db.conf", 0o600);
        },
    ];
    for change in changes {
        let site = plain();
        change(&site);
        site.refuses("`app/inner/db.conf` is private");
    }
}
