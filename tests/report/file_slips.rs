//! The files of other programs with one slip of the pen, thousands of times: nothing that is printed of them has a secret, and the rest
//! stays readable.

use camino::Utf8PathBuf;
use hacc::check::lint_files;
use hacc::report::{FORMATS, Item, Report, Style, Summary, diff_of};
use hacc::source::{Kind, SourceMap};
use hacc::world::Memory;
use rayon::prelude::*;

use super::slips::{Random, leaks, slip};
use crate::common::sweep::scaled;

const FILES: [(&str, &str); 6] = [
    ("lb1/keepalived.conf", include_str!("files/lb1/keepalived.conf")),
    ("lb1/haproxy.cfg", include_str!("files/lb1/haproxy.cfg")),
    ("docker-compose.yml", include_str!("files/docker-compose.yml")),
    ("mq1/rabbitmq.conf", include_str!("files/mq1/rabbitmq.conf")),
    ("agent.hcl", include_str!("files/agent.hcl")),
    (".env", include_str!("files/.env")),
];

/// How many variants are tried.
const VARIANTS: usize = 9000;

/// One in so many is judged as well: that takes far longer.
const JUDGED: usize = 25;

/// A report shows lines of the text, here all of them; `judged`: and what `lint` reports on the file.
fn shown(path: &str, text: &str, judged: bool) -> Vec<(&'static str, String)> {
    let mut said = vec![("the text", diff_of(Kind::Adopted, path, "", text))];
    if !judged {
        return said;
    }
    let world = Memory::new().file(path, text);
    let mut sources = SourceMap::new();
    let judged = lint_files(&world, &[Utf8PathBuf::from(".")], &mut sources);
    let items: Vec<Item<'_>> = judged.findings.findings.iter().map(Item::from).collect();
    if items.is_empty() {
        return said;
    }
    let (summary, hidden) = (Summary::of(&items, 0), &judged.hidden);
    let report = Report {
        unchecked: &[],
        checkout: None,
        sources: &sources,
        hidden,
        topologies: Vec::new(),
        rules: Vec::new(),
        items,
        allowed: Vec::new(),
        summary,
    };
    // SARIF has the pages of all rules in it.
    let formats = FORMATS.iter().filter(|format| format.name != "sarif");
    said.extend(formats.map(|format| (format.name, (format.write)(&report, Style::default()))));
    said
}

#[test]
fn no_slip_in_a_file_shows_a_secret() {
    let mut random = Random(7);
    let variants: Vec<(&str, (String, String))> =
        FILES.iter().cycle().take(scaled(VARIANTS, 15)).map(|(path, text)| (*path, slip(text, &mut random))).collect();
    let mut found: Vec<String> = variants
        .par_iter()
        .enumerate()
        .filter_map(|(n, (path, (text, slip)))| {
            let said = shown(path, text, n % JUDGED == 0);
            let (output, line) = said.iter().find_map(|(output, said)| Some((output, leaks(said).next()?)))?;
            Some(format!("{path} {slip}\n    {output}: {line}"))
        })
        .collect();
    found.sort();
    found.dedup();
    assert!(found.is_empty(), "{} variants show a secret:\n{}", found.len(), found[..found.len().min(80)].join("\n"));
}

#[test]
fn what_is_no_secret_stays_readable() {
    let mut covered = String::new();
    for (path, text) in FILES {
        let said = diff_of(Kind::Adopted, path, "", text);
        let lines = said.lines().filter(|line| line.starts_with('+') && line.contains("**"));
        covered.extend(lines.map(|line| format!("{path}: {}\n", line[1..].trim())));
        assert!(!said.contains("marzipan"));
    }
    insta::assert_snapshot!(covered);
}
