//! DOT, and what Graphviz makes of it, if it is installed.

use std::io::Write as _;
use std::process::{Command, Stdio};

use hacc::derive::Derived;
use hacc::report::dot;
use hacc::system::System;

use super::layout::woven;
use super::{SHOP, examples, ids, system};

fn graph(system: &System) -> String {
    dot(system, &Derived::of(system))
}

/// The output of Graphviz, which must not even warn.
fn graphviz(text: &str, format: &str) -> Option<String> {
    let mut command = Command::new("dot");
    let mut child =
        command.arg(format).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().ok()?;
    child.stdin.take().unwrap().write_all(text.as_bytes()).unwrap();
    let said = child.wait_with_output().unwrap();
    let errors = String::from_utf8_lossy(&said.stderr);
    assert!(said.status.success() && !errors.contains("Warning") && !errors.contains("Error"), "{errors}\n{text}");
    Some(String::from_utf8(said.stdout).unwrap())
}

/// Members are at the height of their component, and hosts stand beside each other.
fn is_a_table(text: &str) {
    let Some(plain) = graphviz(text, "-Tplain") else { return };
    let nodes: Vec<Vec<&str>> =
        plain.lines().filter(|line| line.starts_with("node ")).map(|line| line.split(' ').collect()).collect();
    for node in &nodes {
        let Some((_, rank)) = node[1].split_once('_') else { continue };
        let row = nodes.iter().find(|row| row[1].strip_prefix('r') == Some(rank)).unwrap();
        assert_eq!(node[3], row[3], "{} in {text}", node[1]);
    }
}

#[test]
fn every_example_passes() {
    for (path, text) in examples("dot") {
        assert!(!text.contains('?'), "{path}");
        is_a_table(&text);
    }
}

#[test]
fn tangled_and_empty_topologies_pass() {
    let steps: Vec<_> = (0..14).map(|n| (n * 3, n * n, n % 4, n % 3 == 0, n * 7 + 2)).collect();
    for text in [SHOP, &woven(4, &steps), "topology \"t\"", "topology \"t\"\nhost \"h\" address=\"10.0.0.1\""] {
        is_a_table(&graph(&system(text)));
    }
}

#[test]
fn dot_is_well_formed_whatever_things_are_called() {
    let mut system = system(SHOP);
    let evil = "a\"b\\c]>{}|<p>&lt;é\n\u{1b}\0-> x;\\";
    evil.clone_into(&mut system.name.value);
    for id in ids(&system.units) {
        evil.clone_into(&mut system.units[id].name.value);
    }
    for id in ids(&system.segments) {
        evil.clone_into(&mut system.segments[id].name.value);
    }
    let text = graph(&system);
    // Outside of quoted strings nothing of the names is left, and every string is closed on its line.
    for line in text.lines() {
        let mut outside = String::new();
        let (mut quoted, mut escaped) = (false, false);
        for c in line.chars() {
            match (quoted, escaped, c) {
                (true, false, '\\') => escaped = true,
                (true, true, _) => escaped = false,
                (_, false, '"') => quoted = !quoted,
                (false, ..) => outside.push(c),
                _ => {}
            }
        }
        assert!(!quoted, "{line}");
        assert!(outside.chars().all(|c| c.is_ascii_alphanumeric() || " _=,;[]{}->".contains(c)), "{outside}");
        assert!(!line.contains(|c: char| c.is_control()), "{line:?}");
    }
    if let Some(picture) = graphviz(&text, "-Tsvg") {
        let whole = picture.matches(">a&quot;b\\c]&gt;{}|&lt;p&gt;&amp;lt;é").count();
        assert!(whole >= system.units.len(), "the name of each member can be read: {picture}");
    }
}
