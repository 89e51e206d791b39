//! The topologies of a folder, their included files, and pieces.

use super::PROXY;
use crate::common::folder::{CLEAN, Folder, WARNS, said};

const PIECE: &str = r#"piece "Mailers." {
    parameter "image" type="image" required=#true doc="Their image."
}
service "{{name}}" image="{{image}}" { node "{{name}}1"; }
"#;
const PUBLIC: &str = "network \"n\" on=\"a\" subnet=\"8.8.8.0/24\"\n";
const BALANCED: &str = r#"topology "t"
host "a" address="10.0.0.1"
network "n" on="a" subnet="172.30.8.0/24"
service "web" image="shop/web:1.0.0" { attach "n"; port "http" 80; node "web1" { publish "http" port=8080 bind="10.0.0.1"; }; }
"#;

#[test]
fn a_folder_is_checked_with_its_topologies() {
    for other in [("lb/haproxy.cfg", PROXY), ("zellij.kdl", "keybinds { 1 2")] {
        let folder = Folder::new(&[("sites/paris.kdl", WARNS), ("examples/topo.kdl", "{"), other]);
        for paths in [&["."][..], &[".", "./sites/paris.kdl"], &[]] {
            let said = folder.lint(&[paths, &["--format", "concise"]].concat());
            assert_eq!((said.code, said.out.matches("public-subnet").count()), (Some(1), 1), "{said:?}");
        }
        assert!(folder.lint(&[".", "--explain-inputs"]).out.starts_with("sites/paris.kdl: topology\n"));
        assert!(!folder.lint(&[".", "--exclude", "sites"]).out.contains("public-subnet"));
    }
}

#[test]
fn an_included_file_is_checked_through_its_topology() {
    let main = format!("{CLEAN}include \"parts/net.kdl\"\n");
    let folder = Folder::new(&[("shop.kdl", &main), ("parts/net.kdl", PUBLIC), ("parts/lost.kdl", PUBLIC)]);
    for (from, paths) in [("", "parts/net.kdl"), ("", "shop.kdl parts/net.kdl"), ("", "."), ("parts", "net.kdl")] {
        let arguments: Vec<_> = ["lint", "--format", "concise"].into_iter().chain(paths.split(' ')).collect();
        let said = said(folder.command(&arguments).current_dir(folder.path(from)), "");
        assert_eq!((said.code, said.out.matches("public-subnet").count()), (Some(1), 1), "{said:?}");
    }
    assert!(folder.lint(&["parts/lost.kdl"]).out.contains("there is no `topology`"));
}

#[test]
fn a_piece_is_checked_as_one() {
    let lint = |piece: &str| Folder::new(&[("mail.kdl", piece)]).lint(&["mail.kdl", "--format", "concise"]);
    let said = lint(PIECE);
    assert!(said.code == Some(0) && said.err.contains("is a piece") && said.out.contains("not checked"), "{said:?}");
    for (right, wrong, code) in [("node", "noed", "unknown-node"), ("{{image}}", "{{imgae}}", "unknown-parameter")] {
        let said = lint(&PIECE.replace(right, wrong));
        assert!(said.code == Some(2) && said.out.contains(code), "{said:?}");
    }
    let main = format!("{CLEAN}{PUBLIC}use \"mail.kdl\" name=\"mail\" image=\"shop/mail:1.0.0\"\n");
    let said = Folder::new(&[("mail.kdl", PIECE), ("topo.kdl", &main)]).lint(&["mail.kdl"]);
    assert!(said.out.contains("public-subnet") && said.err.contains("a part of `topo.kdl`"), "{said:?}");
}

#[test]
fn too_few_hosts_are_reported_at_the_use() {
    let main = format!("{CLEAN}host \"b\" address=\"10.0.0.2\"\nnetwork \"lan\" subnet=\"10.0.0.0/24\"\n")
        + "use \"patroni\" name=\"db\" network=\"lan\" { on \"a\" \"b\"; }\n";
    let said = Folder::new(&[("topo.kdl", &main)]).lint(&["--format", "concise"]);
    assert!(said.out.contains("`on` has 2 hosts, but the piece needs 3") && !said.out.contains("etcd"), "{said:?}");
}

#[test]
fn a_folder_is_proven_with_its_topologies() {
    let folder = Folder::new(&[("topo.kdl", BALANCED), ("deploy.sh", "true\n")]);
    for format in ["text", "json"] {
        let (named, found) =
            (folder.run(&["prove", "--format", format]), folder.run(&["prove", ".", "--format", format]));
        assert!(named.out.contains("web1"), "{named:?}");
        assert_eq!((named.code, named.out), (found.code, found.out));
    }
    let folder = Folder::new(&[("topo.kdl", BALANCED), ("lb/haproxy.cfg", PROXY)]);
    let out = folder.run(&["prove", "."]).out;
    assert!(out.contains("haproxy.cfg") && out.contains("The topology `topo.kdl`") && out.contains("web1"), "{out}");
    let said = folder.run(&["prove", ".", "--format", "json"]);
    let alone = folder.run(&["prove", ".", "--format", "json", "--map", "topo.kdl=none"]);
    assert!(said.err.contains("not checked: topo.kdl is a topology"), "{said:?}");
    assert_eq!((said.code, said.out), (alone.code, alone.out));
    let said = Folder::new(&[("a.kdl", BALANCED), ("b.kdl", BALANCED)]).run(&["prove", ".", "--format", "json"]);
    assert!(said.code == Some(2) && said.err.contains("a.kdl is a topology"), "{said:?}");
}
