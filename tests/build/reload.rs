//! `reload`: what is mounted, what runs, and what cannot be written.

use crate::common::site::Site;

fn shop(application: &str) -> Site {
    Site::of(&format!(
        "topology \"shop\"
host \"vm\" address=\"192.168.10.10\"
application \"web\" image=\"shop/web:1.0\" {application}
"
    ))
}

#[test]
fn the_watcher_runs_first_and_the_folder_is_mounted() {
    let tree = shop(
        "start=\"php server.php\" {
    instance \"web1\" port=8080
    reload watch=\"src/\" at=\"/srv/src\"
    reload watch=\"../my config\" at=\"/srv/config/\"
}",
    )
    .build();
    let compose = &tree["vm/docker-compose.yml"].text;
    for line in [
        "entrypoint: [\"/etc/hacc/reload\"]",
        "- \"./web1:/etc/hacc:ro,z\"\n      - \"../../src:/srv/src:ro\"\n      - \"../../../my config:/srv/config:ro\"\n",
        "init: true",
    ] {
        assert!(compose.contains(line), "{line}: {compose}");
    }
    // docker-compose 1.29 refuses the word.
    assert!(!compose.contains("develop"));
    insta::assert_snapshot!(tree["vm/develop.yml"].text);
    let script = &tree["vm/web1/reload"];
    assert_eq!(script.mode, 0o755);
    assert!(
        script.text.contains("find /srv/src /srv/config \\\n") && script.text.contains("delete /srv/src /srv/config\n")
    );
}

#[test]
fn mistakes_are_errors_with_a_place() {
    for (start, reload, why) in [
        ("", "reload watch=\"src\" at=\"/srv\"", "cannot restart an unknown command"),
        ("start=\"x\"", "reload watch=\"src\" at=\"srv\"", "has to begin with `/`"),
        ("start=\"x\"", "reload watch=\"src\" at=\"/\"", "has to begin with `/`"),
        ("start=\"x\"", "reload watch=\"src\" at=\"/etc/hacc/\"", "/etc/hacc is taken"),
        ("start=\"x\"", "reload watch=\"a:b\" at=\"/srv\"", "`:` ends the path"),
        ("start=\"x\"", "reload watch=\"a\" at=\"/srv\"; reload watch=\"b\" at=\"/srv/\"", "two folders"),
    ] {
        shop(&format!("{start} {{ instance \"web1\" port=8080; {reload}; }}")).refuses(why);
    }
}

#[test]
fn a_program_that_begins_to_reload_is_recreated() {
    let site = shop("start=\"x\" { instance \"web1\" port=8080; }");
    site.build();
    site.edit("port=8080; }", "port=8080; reload watch=\"src\" at=\"/srv/src\"; }");
    let said = site.run(&["diff", "out", "topo.kdl"]);
    assert!(said.out.contains("reload at /srv/src") && said.out.contains("up -d"), "{}{}", said.out, said.err);
}

#[test]
fn the_folder_keeps_its_name_in_the_container() {
    let tree = shop("start=\"x\" { instance \"web1\" port=8080; reload watch=\"app/src/\"; }").build();
    assert!(tree["vm/docker-compose.yml"].text.contains("\"../../app/src:/srv/src:ro\""));
}
