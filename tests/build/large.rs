//! Large topologies are read, checked and written by several threads: the result is that of one thread.

#[allow(dead_code)] // the benches have more shapes
#[path = "../../benches/topology.rs"]
mod topology;

use crate::common::site::{Site, changed, said, tree};
use topology::{Spread, topology};

/// Above every size from which threads are used: 64 KiB, 300 nodes at the top level, 200 containers, 2000 files.
fn large() -> String {
    let text = topology(180, Spread::TenAHost);
    assert!(text.len() > 64 << 10);
    text
}

/// The exit code and both outputs.
fn run(site: &Site, threads: &str, arguments: &[&str]) -> (Option<i32>, String, String) {
    let said = said(site.command(arguments).env("RAYON_NUM_THREADS", threads));
    (said.code, said.out, said.err)
}

#[test]
fn threads_change_no_file() {
    // The second half of the nodes has the name.
    let site = Site::of(&(large().replacen("topology \"large\"\n", "", 1) + "topology \"late\"\n"));
    assert_eq!(run(&site, "1", &["build", "topo.kdl", "-o", "one"]).0, Some(0));
    assert_eq!(run(&site, "3", &["build", "topo.kdl", "-o", "three"]).0, Some(0));
    let one = tree(&site.path("one"));
    assert!(one.len() > 2000);
    assert_eq!(changed(&one, &tree(&site.path("three"))), [""; 0]);
}

#[test]
fn threads_change_no_report() {
    let text = large();
    // Each half of the nodes has one.
    let twice = |from: &str, to: &str| text.replace(&from.replace('N', "1"), to).replace(&from.replace('N', "59"), to);
    for (text, code) in [
        (text.replace("\"3.10.8\"", "\"4.1.2\""), "policy-rejected-by-version"),
        (twice("secret \"appN\" generate=24", "secret \"app\" generate=24"), "duplicate-name"),
        // With the misspelt property, the secret has no source: that follows, and is not reported.
        (twice("secret \"cookieN\" generate=32", "secret \"c\" generat=32"), "unknown-property"),
        (format!("{text}topology \"late\"\n"), "repeated-node"),
    ] {
        let site = Site::of(&text);
        let one = run(&site, "1", &["lint", "topo.kdl", "--pedantic"]);
        assert!(one.1.contains(code), "{code}: {one:?}");
        assert!(one == run(&site, "3", &["lint", "topo.kdl", "--pedantic"]), "{code}");
    }
}

/// No thread gets a stack of this size, so none can be started.
#[test]
fn without_threads_everything_works() {
    let site = Site::srm();
    for arguments in [&["build", "topo.kdl", "-o", "out"][..], &["diff", "topo.kdl", "out"], &["prove", "topo.kdl"]] {
        let said = said(site.command(arguments).env("RUST_MIN_STACK", (1_u64 << 60).to_string()));
        assert!(matches!(said.code, Some(0 | 1)) && said.err.is_empty(), "{arguments:?}: {}", said.err);
    }
}
