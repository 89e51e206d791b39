//! `manifest.json`: what hacc wrote, one line per file, sorted by path, so that two manifests can be compared by eye.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::io::{self, BufWriter, Write};
use std::sync::Arc;

use camino::Utf8Path;
use serde::{Deserialize, Serialize};

use super::Facts;
use super::digest::{Digest, unhex};
use super::output_dir::CHUNK;
use crate::digest::hex;
use crate::emit::{Apply, Keep};
use crate::threads;

/// The version of the format.
const FORMAT: u32 = 1;

/// A manifest in memory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Manifest {
    pub(super) facts: Facts,
    /// The name of the key of keyed digests.
    pub(super) key: Option<String>,
    /// Sorted by path, bytewise; no two with one path.
    pub(super) entries: Vec<Entry>,
    /// Files of removed containers that were [kept](super::Change::Retired); sorted like the entries.
    pub(super) retired: Vec<Entry>,
}

/// One file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) path: Arc<str>,
    pub(super) from: Arc<str>,
    pub(super) mode: u32,
    pub(super) size: u64,
    pub(super) digest: Digest,
    pub(super) keep: Keep,
    pub(super) apply: Apply,
    /// The file on disk was edited, and kept. The entry records what hacc wrote last.
    pub(super) edited: bool,
    /// No report shows it. Only its source told that, and can have changed since.
    pub(super) withheld: bool,
}

/// Why bytes are not a manifest.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Unfit {
    /// The format of another version.
    Version(u32),
    /// Anything else, in words.
    Broken(String),
}

impl Manifest {
    /// The entry of a path.
    pub(super) fn get(&self, path: &str) -> Option<&Entry> {
        self.entries.get(self.entries.binary_search_by(|entry| (*entry.path).cmp(path)).ok()?)
    }

    /// The entry of a path among the retired ones.
    pub(super) fn get_retired(&self, path: &str) -> Option<&Entry> {
        self.retired.get(self.retired.binary_search_by(|entry| (*entry.path).cmp(path)).ok()?)
    }

    /// Writes the file.
    pub(super) fn write(&self, file: &mut dyn Write) -> io::Result<()> {
        let out = &mut BufWriter::with_capacity(64 << 10, file);
        write!(out, "{{\n  \"format\": {FORMAT}")?;
        for (name, value) in [
            ("generator", Some(&self.facts.generator)),
            ("topology", Some(&self.facts.topology)),
            ("model", Some(&self.facts.model)),
            ("secrets", self.facts.secrets.as_ref()),
            ("key", self.key.as_ref()),
        ] {
            if let Some(value) = value {
                write!(out, ",\n  \"{name}\": {}", serde_json::to_string(value)?)?;
            }
        }
        if !self.facts.values.is_empty() {
            write!(out, ",\n  \"values\": {}", serde_json::to_string(&self.facts.values)?)?;
        }
        if !self.facts.abilities.is_empty() {
            write!(out, ",\n  \"abilities\": {}", serde_json::to_string(&self.facts.abilities)?)?;
        }
        write_list(out, "files", &self.entries, Entry::raw)?;
        if !self.retired.is_empty() {
            write_list(out, "retired", &self.retired, Entry::raw)?;
        }
        for (name, text) in [("said", &*self.facts.said), ("lock", &self.facts.lock)] {
            write_list(out, name, &text.lines().collect::<Vec<_>>(), |line| line)?;
        }
        out.write_all(b"\n}\n")?;
        out.flush()
    }

    /// Reads the bytes of the file. They may have been edited: a path that leads out of the folder is refused.
    pub(super) fn parse(bytes: &[u8]) -> Result<Self, Unfit> {
        let broken = |what: &dyn std::fmt::Display| Unfit::Broken(what.to_string());
        // UTF-8 is checked once, and not again in each string.
        let whole = std::str::from_utf8(bytes).map_err(|error| broken(&error))?;
        let raw: Raw<'_> = serde_json::from_str(whole).map_err(|error| broken(&error))?;
        if raw.format != FORMAT {
            return Err(Unfit::Version(raw.format));
        }
        let entries = raw.files.iter().map(RawEntry::check).collect::<Result<Vec<_>, _>>()?;
        let retired = raw.retired.iter().map(RawEntry::check).collect::<Result<Vec<_>, _>>()?;
        for pair in entries.windows(2).chain(retired.windows(2)) {
            if pair[0].path >= pair[1].path {
                return Err(Unfit::Broken(format!("`{}` is there twice, or not in order", pair[1].path)));
            }
        }
        Ok(Self {
            facts: Facts {
                generator: raw.generator.into_owned(),
                topology: raw.topology.into_owned(),
                model: raw.model.into_owned(),
                secrets: raw.secrets.map(Cow::into_owned),
                values: raw.values,
                abilities: raw.abilities,
                said: text(&raw.said).into(),
                lock: text(&raw.lock),
            },
            key: raw.key.map(Cow::into_owned),
            entries,
            retired,
        })
    }
}

impl Entry {
    fn raw(&self) -> RawEntry<'_> {
        let (sha256, hmac) = match &self.digest {
            Digest::Plain(bytes) => (Some(hex(bytes)), None),
            Digest::Keyed(bytes) => (None, Some(hex(bytes))),
        };
        RawEntry {
            path: Cow::Borrowed(&self.path),
            from: Cow::Borrowed(&self.from),
            mode: format!("{:04o}", self.mode).into(),
            size: self.size,
            sha256,
            hmac,
            keep: self.keep.word().into(),
            apply: self.apply.word().into(),
            edited: self.edited,
            withheld: self.withheld,
        }
    }
}

#[derive(Deserialize)]
struct Raw<'a> {
    format: u32,
    #[serde(borrow)]
    generator: Cow<'a, str>,
    #[serde(borrow)]
    topology: Cow<'a, str>,
    #[serde(borrow)]
    model: Cow<'a, str>,
    #[serde(borrow, default)]
    secrets: Option<Cow<'a, str>>,
    #[serde(default)]
    values: BTreeMap<String, String>,
    #[serde(default)]
    abilities: Vec<String>,
    #[serde(borrow, default)]
    key: Option<Cow<'a, str>>,
    #[serde(borrow)]
    files: Vec<RawEntry<'a>>,
    #[serde(borrow, default)]
    retired: Vec<RawEntry<'a>>,
    #[serde(borrow, default)]
    said: Vec<Cow<'a, str>>,
    #[serde(borrow, default)]
    lock: Vec<Cow<'a, str>>,
}

#[derive(Deserialize, Serialize)]
struct RawEntry<'a> {
    #[serde(borrow)]
    path: Cow<'a, str>,
    #[serde(borrow)]
    from: Cow<'a, str>,
    #[serde(borrow)]
    mode: Cow<'a, str>,
    size: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    sha256: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", rename = "hmac-sha256")]
    hmac: Option<String>,
    #[serde(borrow)]
    keep: Cow<'a, str>,
    #[serde(borrow)]
    apply: Cow<'a, str>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    edited: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    withheld: bool,
}

impl RawEntry<'_> {
    fn check(&self) -> Result<Entry, Unfit> {
        let broken = |what: &str| Unfit::Broken(format!("{what} of `{}`", self.path.escape_debug()));
        crate::emit::check_path(Utf8Path::new(&self.path))
            .map_err(|why| Unfit::Broken(format!("the path `{}`: {why}", self.path.escape_debug())))?;
        let mode = u32::from_str_radix(&self.mode, 8).ok().filter(|mode| *mode <= 0o777);
        let digest = match (&self.sha256, &self.hmac) {
            (Some(plain), None) => unhex(plain).map(Digest::Plain),
            (None, Some(keyed)) => unhex(keyed).map(Digest::Keyed),
            _ => None,
        };
        Ok(Entry {
            mode: mode.ok_or_else(|| broken("the mode"))?,
            size: self.size,
            digest: digest.ok_or_else(|| broken("the hash"))?,
            keep: Keep::from_word(&self.keep).ok_or_else(|| broken("`keep`"))?,
            apply: Apply::from_word(&self.apply).ok_or_else(|| broken("`apply`"))?,
            edited: self.edited,
            withheld: self.withheld,
            path: Arc::from(&*self.path),
            from: Arc::from(&*self.from),
        })
    }
}

/// Writes a field with one item on each line, so that a comparison of two manifests shows the changed ones.
fn write_list<'l, T: Sync, S: Serialize>(
    out: &mut impl Write,
    name: &str,
    items: &'l [T],
    raw: fn(&'l T) -> S,
) -> io::Result<()> {
    const BETWEEN: &str = ",\n    ";
    let lines =
        |chunk: &'l [T]| chunk.iter().map(|item| serde_json::to_string(&raw(item))).collect::<Result<Vec<_>, _>>();
    write!(out, ",\n  \"{name}\": [")?;
    let (mut separator, mut end) = ("\n    ", "]");
    for text in threads::map_chunks(items, CHUNK, |chunk| lines(chunk).map(|lines| lines.join(BETWEEN))) {
        write!(out, "{separator}{}", text?)?;
        (separator, end) = (BETWEEN, "\n  ]");
    }
    out.write_all(end.as_bytes())
}

/// The text with these lines.
fn text(lines: &[Cow<'_, str>]) -> String {
    lines.iter().flat_map(|line| [line.as_ref(), "\n"]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    impl Manifest {
        fn render(&self) -> String {
            let mut bytes = Vec::new();
            self.write(&mut bytes).unwrap();
            String::from_utf8(bytes).unwrap()
        }
    }

    fn manifest(entries: Vec<Entry>) -> Manifest {
        let facts = Facts {
            generator: "hacc 0".into(),
            topology: "t\"\n".into(),
            model: "m".into(),
            secrets: Some("s".into()),
            values: [("a".to_owned(), "0f".to_owned())].into(),
            abilities: Vec::new(),
            said: "host a\nhost \"b c\"\n".into(),
            lock: "\n".into(),
        };
        Manifest { facts, key: None, entries, retired: Vec::new() }
    }

    fn entry(path: &str) -> Entry {
        Entry {
            path: path.into(),
            from: "rabbitmq/mq".into(),
            mode: 0o644,
            size: 3,
            digest: Digest::plain(path.as_bytes()),
            keep: Keep::Managed,
            apply: Apply::Reload,
            edited: false,
            withheld: false,
        }
    }

    #[test]
    fn one_file_is_one_line() {
        let mut second = entry("vm/b");
        second.digest = Digest::Keyed([7; 32]);
        second.edited = true;
        let text = manifest(vec![entry("vm/a"), second]).render();
        insta::assert_snapshot!(text);
        assert_eq!(Manifest::parse(manifest(vec![]).render().as_bytes()), Ok(manifest(vec![])));
    }

    #[test]
    fn a_manifest_that_would_lead_elsewhere_is_refused() {
        let good = manifest(vec![entry("vm/a"), entry("vm/b")]).render();
        assert!(Manifest::parse(good.as_bytes()).is_ok());
        for (from, to) in [
            ("vm/a", "../a"),
            ("vm/a", "/etc/passwd"),
            ("vm/a", "vm/b"),
            ("vm/a", "vm/c"),
            ("0644", "4755"),
            ("0644", "rw"),
            ("\"sha256\":\"", "\"sha256\":\"z"),
            ("\"sha256\"", "\"md5\""),
            ("managed", "mine"),
            ("\"reload\"", "null"),
            ("\"format\": 1", "\"format\": 2"),
            ("]\n}", "]"),
        ] {
            let bad = good.replacen(from, to, 1);
            assert_ne!(bad, good);
            assert!(Manifest::parse(bad.as_bytes()).is_err(), "{bad}");
        }
        let deep = "[".repeat(1 << 20);
        for garbage in ["", "{}", "null", "\u{0}", "<<<<<<< HEAD\n", deep.as_str()] {
            assert!(matches!(Manifest::parse(garbage.as_bytes()), Err(Unfit::Broken(_))));
        }
        assert_eq!(Manifest::parse(good.replace("\"format\": 1", "\"format\": 9").as_bytes()), Err(Unfit::Version(9)));
    }

    proptest! {
        #[test]
        fn what_was_written_is_read(
            names in proptest::collection::btree_set("[^/\\\\\\p{Cc}.]{1,20}", 0..9),
            from in any::<String>(),
            size in any::<u64>(),
        ) {
            let entries = names.iter().map(|name| Entry { from: from.as_str().into(), size, ..entry(&format!("h/{name}")) });
            let before = manifest(entries.collect());
            prop_assert_eq!(Manifest::parse(before.render().as_bytes()), Ok(before));
        }
    }
}
