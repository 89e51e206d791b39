//! Pairs of topologies, one change each, through the whole of it: the base and the changes are those of `tests/diff_model/`.

use std::sync::LazyLock;

use camino::Utf8Path;
use hacc::diff::{Difference, Side, UnrenderedSide, compare, sides};
use hacc::report::{Compared, Style, difference_json, difference_markdown, difference_text};
use hacc::source::SourceMap;
use hacc::store::LockFile;
use hacc::world::Memory;
use rayon::prelude::*;

use super::schema::Form;
use super::secrets::{holds_none, values};
use crate::common;
use crate::common::sweep::is_full;

pub const BASE: &str = include_str!("../diff_model/base.kdl");

/// A topology with what stands beside it.
#[derive(Clone, Copy)]
pub struct Place<'a> {
    pub text: &'a str,
    pub store: &'a str,
    /// The value of `MQ_PASSWORD`.
    pub variable: &'a str,
    /// What the file `mq` holds.
    pub file: &'a str,
}

/// Secret values that are easy to find.
pub const STORE: &str = r#"hacc-secrets 1
fingerprint-key "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8="
secret "app" "APPpasswordNobodyShouldS"
secret "cookie" "COOKIEthatNobodyShouldSee2345678"
secret "gossip" "R09TU0lQa2V5VGhhdE5vYm9keVNob3VsZFNlZTIzNDU="
secret "other" "OTHERcookieThatNobodyShouldSee23"
secret "stats" "STATSpasswordOfTheRoot23"
salt "mq/srm" "AQIDBA=="
"#;

impl<'a> Place<'a> {
    pub const fn of(text: &'a str) -> Self {
        Self { text, store: STORE, variable: "ENVIRONMENTpassword7", file: "FILEpassword7" }
    }

    fn world(&self, lock: &str) -> Memory {
        let world = Memory::new().file("topo.kdl", self.text).file("topo.secrets", self.store);
        let world = world.file("mq", self.file).file("mine/haproxy/vip-fallback.j2", "mine\n");
        let world = if lock.is_empty() { world } else { world.file("topo.lock", lock) };
        world.var("MQ_PASSWORD", self.variable)
    }
}

/// Two topologies with their texts, or errors in plain text. The new side has the lock of the old one.
fn read(old: Place<'_>, new: Place<'_>) -> Result<(Side, Side, SourceMap), String> {
    let mut sources = SourceMap::new();
    let path = Utf8Path::new("topo.kdl");
    let world = old.world("");
    let mut read = || {
        let mut lock = LockFile::read(&world, &mut sources, path)?;
        lock.lock = hacc::check::check(&world, path, &lock.lock, &mut sources)?.lock;
        let old = UnrenderedSide::topology(&old.world(&lock.text()), path, &mut sources)?;
        let new = UnrenderedSide::topology(&new.world(&lock.text()), path, &mut sources)?;
        sides(old, new)
    };
    let (old, new) = read().map_err(|errors| common::plain(&errors, &sources))?;
    Ok((old, new, sources))
}

fn report<'a>((old, new, sources): &'a (Side, Side, SourceMap), difference: &'a Difference<'a>) -> Compared<'a> {
    Compared { sources, old, new, findings: &new.checked.findings, difference, unfolded: false }
}

/// Compares two topologies, and asks for something of that.
pub fn compared<T>(old: Place<'_>, new: Place<'_>, ask: impl FnOnce(&Compared<'_>) -> T) -> Result<T, String> {
    let sides = read(old, new)?;
    Ok(ask(&report(&sides, &compare(&sides.0, &sides.1))))
}

fn formats(compared: &Compared<'_>) -> [String; 3] {
    [difference_text(compared, Style::default()), difference_markdown(compared), difference_json(compared)]
}

/// What the three formats say of a change.
pub fn said(old: Place<'_>, new: Place<'_>) -> Result<[String; 3], String> {
    compared(old, new, formats)
}

/// A pair in one direction.
pub struct Change {
    pub title: &'static str,
    pub is_back: bool,
    /// Some pairs have errors on purpose.
    pub compared: Result<Compared<'static>, String>,
}

/// All pairs, there and back; the short form goes back for one in six. They are compared once for all tests.
pub static CHANGES: LazyLock<Vec<Change>> = LazyLock::new(|| {
    let change = |title, is_back, old: &str, new: &str| {
        let compared = read(Place::of(old), Place::of(new)).map(|sides| {
            let sides = &*Box::leak(Box::new(sides));
            report(sides, Box::leak(Box::new(compare(&sides.0, &sides.1))))
        });
        Change { title, is_back, compared }
    };
    // Few jobs: a thread that waits for hacc's own pool runs further ones on its stack.
    let pairs = pairs().into_par_iter().enumerate().with_min_len(32);
    let both = pairs.flat_map_iter(|(n, (title, old, new))| {
        let back = (is_full() || n % 6 == 0).then(|| change(title, true, &new, old));
        [change(title, false, old, &new)].into_iter().chain(back)
    });
    both.collect()
});

/// All pairs: a title, the old text and the new one. Of each case, `tests/diff_model/pairs.txt` and the lists beside this file have
/// the title, then what is replaced in the old text, a line each.
pub fn pairs() -> Vec<(&'static str, &'static str, String)> {
    let line = |text: &str| if text == "(nothing)" { String::new() } else { text.replace("\\n", "\n") };
    let cases = [
        (BASE, include_str!("../diff_model/pairs.txt")),
        (BASE, include_str!("pairs.txt")),
        (include_str!("../../examples/three-hosts/topo.kdl"), include_str!("hosts.txt")),
        (include_str!("../../examples/srm/topo.kdl"), include_str!("srm.txt")),
    ];
    let case = |old: &'static str, case: &'static str| {
        let (title, edits) = case.trim().split_once('\n').expect("a title, and edits");
        let edit = |text: String, edit: &str| {
            let (from, to) = edit.split_once(" => ").expect("FROM => TO");
            assert!(text.contains(&line(from)), "{title}: `{from}` stands there");
            text.replacen(&line(from), &line(to), 1)
        };
        (title.trim_start_matches("# "), old, edits.lines().fold(old.to_owned(), edit))
    };
    cases.into_iter().flat_map(|(old, text)| text.trim().split("\n\n").map(move |text| case(old, text))).collect()
}

/// JSON without the lines of files, which the other formats show.
fn without_hunks(json: &str) -> String {
    let mut kept = true;
    let keep = |line: &&str| {
        let was = kept;
        match *line {
            "      \"hunks\": [" => kept = false,
            "      ]" => kept = true,
            _ => {}
        }
        was
    };
    json.lines().filter(keep).collect::<Vec<_>>().join("\n")
}

/// The pairs whose snapshots have every format in full. Together they have each section of a report.
const IN_ALL_FORMATS: [&str; 4] = ["Consul server renamed", "nginx moved", "queue removed", "source of a secret"];

/// A pair's snapshot has its effects and steps: the text up to the files. The other formats are checked for secrets and
/// against their schema, in the short form for one pair in six.
#[test]
fn one_change_each() {
    let mut settings = insta::Settings::clone_current();
    settings.set_snapshot_path("snapshots");
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    let _bound = settings.bind_to_scope();
    let (values, form) = (values(), Form::read());
    let mut in_all_formats = 0;
    for (n, Change { title, compared, .. }) in CHANGES.iter().filter(|change| !change.is_back).enumerate() {
        let name: String = title.chars().map(|c| if c.is_ascii_alphanumeric() { c } else { '-' }).collect();
        let compared = match compared {
            Ok(compared) => compared,
            Err(errors) => {
                holds_none(title, std::slice::from_ref(errors), &values);
                insta::assert_snapshot!(name, errors);
                continue;
            }
        };
        let text = difference_text(compared, Style::default());
        let (steps, files) = text.split_at(text.find("\nFILES\n").unwrap_or(text.len()));
        insta::assert_snapshot!(name.as_str(), steps);
        if !(is_full() || n % 6 == 0 || IN_ALL_FORMATS.contains(title)) {
            holds_none(title, &[text], &values);
            continue;
        }
        let said = [text.clone(), difference_markdown(compared), difference_json(compared)];
        holds_none(title, &said, &values);
        let [_, markdown, json] = said;
        form.holds(title, &json);
        if IN_ALL_FORMATS.contains(title) {
            in_all_formats += 1;
            for (format, said) in [("files", files), ("markdown", &markdown), ("json", &without_hunks(&json))] {
                insta::assert_snapshot!(format!("format-{format}-{name}"), said);
            }
        }
    }
    assert_eq!(in_all_formats, IN_ALL_FORMATS.len());
}

/// GitHub takes 65536 characters.
#[test]
fn a_comment_is_never_too_long() {
    let many = |version: &str| {
        let hosts = (0..200).map(|n| {
            format!(
                "host \"h{n}\" address=\"10.0.0.{}\"\nnetwork \"n{n}\" on=\"h{n}\" subnet=\"172.30.{n}.0/24\"\n\
                 rabbitmq \"mq{n}\" version=\"{version}\" on=\"h{n}\" cookie=\"cookie\" {{ attach \"n{n}\"; node \"a{n}\"; node \"b{n}\"; }}\n",
                n + 1
            )
        });
        format!("topology \"t\"\nsecret \"cookie\" generate=32\n{}", hosts.collect::<Vec<_>>().concat())
    };
    let (old, new) = (many("3.13.7"), many("4.2.9"));
    let [_, markdown, _] = said(Place::of(&old), Place::of(&new)).unwrap();
    assert!(markdown.len() > 50_000 && markdown.len() < 65_536, "{}", markdown.len());
    let count = |text| markdown.matches(text).count();
    assert_eq!((count("<details>"), count("</details>"), count("```") % 2), (2, 2, 0));
    assert!(count("more steps") == 1 && count(" more ") >= 4, "{}", &markdown[markdown.len() - 500..]);
}
