//! A topology with one slip of the pen, thousands of times: no output of any command has a secret that stands in it.
//!
//! Without processes: each output is made by what the command calls. Left out are those that are the user's own file (`fmt -`,
//! `lint - --fix`, `parse`).

use std::collections::BTreeMap;
use std::sync::Mutex;

use camino::Utf8Path;
use hacc::autofix::{Limits, fix_all};
use hacc::check::{LintResult, check, lint_topology};
use hacc::diff::{UnrenderedSide, compare, sides};
use hacc::report::{self, Compared, FORMATS, Item, Report, Style, Summary, Text};
use hacc::source::SourceMap;
use hacc::syntax::layout::layout;
use hacc::system::Lock;
use hacc::world::{Memory, Overlay};
use rayon::prelude::*;

use crate::common::sweep::{sample, scaled};

/// Small ones: there are thousands of variants.
const TOPOLOGIES: [&str; 4] = [
    include_str!("slips/brokers.kdl"),
    include_str!("slips/balancers.kdl"),
    include_str!("slips/application.kdl"),
    include_str!("slips/service.kdl"),
];

/// What must not be seen, in small letters. Of those that nobody takes for a word each half counts: one slip leaves one of them as
/// it is.
const SECRETS: [&str; 16] = [
    "kq7vt2",
    "xw9mz4",
    "hd5kr9",
    "bf3sj8",
    "gx8nc2",
    "yt6pl5",
    "vm4wq7",
    "nz1ek6",
    "rb3np8",
    "lc6yd1",
    "jf2sv9",
    "uh7at3",
    "marzipan",
    "quicksilver",
    "hippogriff",
    "swordfish",
];

/// How many variants are tried.
const VARIANTS: usize = 5100;

/// One in so many is compared, drawn and fixed as well, if it is a whole topology: that takes far longer.
const COMPARED: usize = 20;

/// Numbers that are the same in every run (splitmix64).
pub struct Random(pub u64);

impl Random {
    fn below(&mut self, limit: usize) -> usize {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut z = self.0;
        z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        usize::try_from((z ^ (z >> 31)) % limit as u64).unwrap()
    }
}

/// Words, quoted texts, signs and white space, each with where it begins.
fn parts(text: &str) -> Vec<&str> {
    let mut parts = Vec::new();
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let length = match first {
            '"' => rest[1..].find(['"', '\n']).map_or(rest.len(), |end| end + 2),
            c if c.is_whitespace() => rest.find(|c: char| !c.is_whitespace()).unwrap_or(rest.len()),
            '=' | ';' | '{' | '}' => 1,
            _ => rest.find(|c: char| c.is_whitespace() || "\"=;{}".contains(c)).unwrap_or(rest.len()),
        };
        let (part, behind) = rest.split_at(length);
        parts.push(part);
        rest = behind;
    }
    parts
}

/// The text with one slip, and what it is.
pub fn slip(topology: &str, random: &mut Random) -> (String, String) {
    const INSERTED: [&str; 20] =
        ["\"", "'", " ", "\n", "=", ";", "{", "}", "/", "\\", "#", "(", ")", "-", "_", "x", "0", "“", ":", "@"];
    let kind = random.below(12);
    if kind < 5 {
        let mut letters: Vec<String> = topology.chars().map(String::from).collect();
        let at = random.below(letters.len() - 1);
        let what = match kind {
            0 => {
                letters.remove(at);
                "without a character"
            }
            1 => {
                letters.insert(at, INSERTED[random.below(INSERTED.len())].to_owned());
                "one character more"
            }
            2 => {
                letters.swap(at, at + 1);
                "characters swapped"
            }
            3 => {
                letters.insert(at, letters[at].clone());
                "a character twice"
            }
            _ => {
                let other = |c: char| {
                    if c.is_uppercase() { c.to_lowercase().to_string() } else { c.to_uppercase().to_string() }
                };
                letters[at] = letters[at].chars().map(other).collect();
                "another case"
            }
        };
        return (letters.concat(), format!("{what} at {at}"));
    }
    let mut parts: Vec<String> = parts(topology).into_iter().map(str::to_owned).collect();
    let words: Vec<usize> = (0..parts.len()).filter(|n| !parts[*n].trim().is_empty()).collect();
    let n = random.below(words.len() - 1);
    let at = words[n];
    let what = match kind {
        5 => {
            parts.remove(at);
            "without a word"
        }
        6 => {
            parts.swap(at, words[n + 1]);
            "words swapped"
        }
        7 => {
            parts.insert(at, format!("{} ", parts[at]));
            "a word twice"
        }
        8 => {
            parts.insert(at, "\n".to_owned());
            "a line ends early"
        }
        9 => {
            let end = (at..parts.len()).find(|n| parts[*n].contains('\n')).unwrap();
            " ".clone_into(&mut parts[end]);
            "two lines in one"
        }
        10 => {
            let start = (0..at).rev().find(|n| parts[*n].contains('\n')).map_or(0, |end| end + 1);
            let mark = ["// ", "# ", "/-", "#", "-- ", "//"][random.below(6)];
            parts.insert(start, mark.to_owned());
            "a line commented out"
        }
        _ => {
            let quotes = [["“", "”"], ["‘", "’"], ["'", "'"], ["„", "“"], ["", ""]][random.below(5)];
            let word = parts[at].trim_matches('"').to_owned();
            parts[at] = format!("{}{word}{}", quotes[0], quotes[1]);
            "other quotes"
        }
    };
    (parts.concat(), format!("{what} at `{}`", parts.get(at).map_or("", String::as_str)))
}

/// Everything that the commands print of a topology; `before`: also what mends, pictures and comparisons with this one say.
fn outputs(text: &str, before: Option<&str>) -> Vec<(&'static str, String)> {
    let path = Utf8Path::new("topo.kdl");
    let world = Memory::new().file(path, text);
    let mut sources = SourceMap::new();
    let LintResult { errors, findings, hidden, .. } = lint_topology(&world, path, &Lock::default(), &mut sources);
    let items: Vec<Item<'_>> = errors.iter().map(Item::from).chain(findings.findings.iter().map(Item::from)).collect();
    let allowed: Vec<Item<'_>> = findings.allowed.iter().map(Item::from).collect();
    let summary = Summary::of(&items, 0);
    let style = Style { width: 400, ..Style::default() };
    let mut said = Vec::new();
    if before.is_some() {
        said.push(("build", Text::new(&sources, &[], style).report(&items, summary)));
        said.push(("build --format json", report::json(&sources, &items, summary)));
    }
    let report = Report {
        unchecked: &[],
        checkout: None,
        sources: &sources,
        hidden: &hidden,
        topologies: Vec::new(),
        rules: Vec::new(),
        items,
        allowed,
        summary,
    };
    // SARIF has the pages of rules in it, and `build` says what `lint` says: once in a while is enough.
    let formats = FORMATS.iter().filter(|format| before.is_some() || format.name != "sarif");
    said.extend(formats.map(|format| (format.name, (format.write)(&report, style))));
    let mut source = SourceMap::new();
    let id = source.add(path, text).unwrap();
    if let Ok(laid_out) = layout(source.get(id)) {
        said.push(("fmt --diff", report::diff("topo.kdl", text, &laid_out)));
    }
    let Some(before) = before.filter(|_| errors.is_empty()) else { return said };
    let limits = Limits { behaviour: true, wanted: &|_| true, may_edit: &|_| true };
    if let Ok(fixed) = fix_all(Overlay::over(&world), path, &Lock::default(), limits) {
        said.extend(
            fixed.files.iter().map(|file| ("lint --diff", report::diff("topo.kdl", &file.before, &file.after))),
        );
        said.extend(fixed.done.iter().map(|done| ("lint --fix", done.title.clone())));
    }
    if let Ok(checked) = check(&world, path, &Lock::default(), &mut SourceMap::new()) {
        said.push(("graph dot", report::dot(&checked.system, &checked.derived)));
        said.push(("graph mermaid", report::mermaid(&checked.system, &checked.derived)));
        said.push(("graph svg", report::svg(&checked.system, &checked.derived)));
    }
    said.extend(differences(before, text));
    said.extend(differences(text, before));
    said
}

/// What `diff` says, and what `build` says of what it does.
fn differences(old: &str, new: &str) -> Vec<(&'static str, String)> {
    let path = Utf8Path::new("topo.kdl");
    let mut sources = SourceMap::new();
    let mut read = |text: &str| UnrenderedSide::topology(&Memory::new().file(path, text), path, &mut sources);
    let sides = read(old).and_then(|old| read(new).map(|new| (old, new))).and_then(|(old, new)| sides(old, new));
    let Ok((old, new)) = sides else { return Vec::new() };
    let difference = compare(&old, &new);
    let compared = Compared {
        sources: &sources,
        old: &old,
        new: &new,
        findings: &new.checked.findings,
        difference: &difference,
        unfolded: true,
    };
    vec![
        ("diff", report::difference_text(&compared, Style::default())),
        ("diff --format json", report::difference_json(&compared)),
        ("diff --format markdown", report::difference_markdown(&compared)),
        ("build, what it does", report::consequences(&compared, Style::default())),
    ]
}

/// The lines of an output that show a secret.
pub fn leaks(said: &str) -> impl Iterator<Item = &str> {
    said.lines().filter(|line| {
        let line = line.to_lowercase();
        SECRETS.iter().any(|secret| line.contains(secret))
    })
}

#[test]
fn no_slip_of_the_pen_shows_a_secret() {
    for topology in TOPOLOGIES {
        for (output, said) in outputs(topology, Some(topology)) {
            assert_eq!(leaks(&said).next(), None, "{output}");
        }
    }
    let mut random = Random(12);
    let variants: Vec<(&str, (String, String))> = TOPOLOGIES
        .iter()
        .cycle()
        .take(scaled(VARIANTS, 25))
        .map(|topology| (*topology, slip(topology, &mut random)))
        .collect();
    let found: Mutex<BTreeMap<String, String>> = Mutex::default();
    variants.par_iter().enumerate().for_each(|(n, (topology, (text, slip)))| {
        for (output, said) in outputs(text, (n % COMPARED == 0).then_some(*topology)) {
            if let Some(line) = leaks(&said).next() {
                let line: String = line.chars().take(300).collect();
                found.lock().unwrap().entry(slip.clone()).or_insert(format!("{output}: {line}"));
            }
        }
    });
    let found = found.into_inner().unwrap();
    let shown: Vec<String> = found.iter().take(60).map(|(slip, line)| format!("{slip}\n    {line}")).collect();
    assert!(found.is_empty(), "{} of {} variants show a secret:\n{}", found.len(), variants.len(), shown.join("\n"));
}

/// A mistyped word can be as near to another one: `en` to `on`.
#[test]
fn no_word_that_lacks_a_letter_shows_a_secret() {
    for topology in TOPOLOGIES {
        let letters = topology.match_indices(|c: char| c.is_ascii_lowercase()).map(|(at, _)| at);
        let line_of = |at: usize| topology[..at].rsplit('\n').next().unwrap_or_default().trim_start();
        for at in letters.filter(|at| !line_of(*at).contains(' ')) {
            let text = [&topology[..at], &topology[at + 1..]].concat();
            for (output, said) in outputs(&text, None) {
                assert_eq!(leaks(&said).next(), None, "{output}: {text}");
            }
        }
    }
}

/// What people write with a secret in it, as it is meant or with one slip, and what it stands instead of.
const WRITTEN: [(&str, &str); 17] = [
    (r#"user "app" password="app""#, r#"user "app:swordfish" password="app""#),
    (r#"user "app" password="app""#, r#"user "app:swordfish""#),
    ("serve --port 9501 --db-password Gx8nC2-Yt6pL5 -v", "php x --password=swordfish"),
    (r#""LOG_LEVEL" "debug""#, r#""JDBC" "jdbc:mysql://db/x?user=u&password=swordfish""#),
    (r#""LOG_LEVEL" "debug""#, r#""OPTS" "-Xmx1g -Dspring.password=swordfish""#),
    (r#""LOG_LEVEL" "debug""#, r#""DSN" "Server=db;Uid=u;Pwd=swordfish;""#),
    (r#""LOG_LEVEL" "debug""#, "\"CONFIG\" \"\"\"\n        user: u\n        password: swordfish\n        \"\"\""),
    (r#""LOG_LEVEL" "debug""#, r#""" "swordfish""#),
    ("/usr/bin/probe --password hippogriff -v", "curl -u admin:swordfish http://10.1.1.1/"),
    (r#""stats" literal="marzipan""#, r#""stats" generate="swordfish""#),
    (r#""stats" literal="marzipan""#, r#""swordfish""#),
    (r#""stats" literal="marzipan""#, r#""stats" as="swordfish""#),
    (r#"literal="marzipan""#, r#"generate=32 as="swordfish""#),
    (r#"vip "entry""#, "listen \"web\" port=80 to=\"u:swordfish@10.1.1.1:80\"\n    vip \"entry\""),
    ("shop/web:1.0", "u:swordfish@reg/x:1"),
    (r#"address="192.168.1.10""#, r#"address="root:swordfish@1.2.3.4""#),
    (r#"address="192.168.1.10""#, r#"address="192.168.1.10" note="root:swordfish@1.2.3.4""#),
];

#[test]
fn no_way_to_write_a_secret_shows_it() {
    let mut found = Vec::new();
    for (instead, written) in sample(WRITTEN, 3) {
        let topologies: Vec<&str> = TOPOLOGIES.into_iter().filter(|topology| topology.contains(instead)).collect();
        assert!(!topologies.is_empty(), "{instead}");
        for topology in topologies {
            let text = topology.replacen(instead, written, 1);
            for (output, said) in outputs(&text, Some(topology)) {
                found.extend(leaks(&said).next().map(|line| format!("{written}\n    {output}: {line}")));
            }
        }
    }
    assert!(found.is_empty(), "{}", found.join("\n"));
}
