//! The findings that a repository already has, so that only new ones fail.

use std::collections::BTreeMap;
use std::io::ErrorKind;

use camino::{Utf8Path, Utf8PathBuf};
use serde::{Deserialize, Serialize};

use crate::check::LintResult;
use crate::cli::output;
use crate::digest::{self, hex};
use crate::lint::{Finding, unmarked};
use crate::redact::Cover;
use crate::source::{Encoding, SourceMap, Span};
use crate::store::{self, Rewrite};
use crate::world::{World, why};

/// The version of the file's format.
const FORMAT: u32 = 1;

/// The file.
#[derive(Serialize, Deserialize)]
struct Stored {
    hacc_baseline: u32,
    #[serde(default)]
    findings: Vec<Entry>,
}

/// A finding. It has no line number, so lines can move, and no source text, which can hold a secret.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
struct Entry {
    /// From the folder of the baseline.
    path: String,
    rule: String,
    level: String,
    /// For the reader of the file only: a release of hacc can change it.
    message: String,
    /// A digest of each marked line.
    lines: Vec<String>,
    /// How many further places it has. Earlier releases did not count them.
    #[serde(default)]
    more: Option<usize>,
}

impl Entry {
    /// What has to be in the baseline, and how often: one key for each marked line, and one for the further places.
    fn keys(&self) -> impl Iterator<Item = ([String; 4], usize)> {
        let lines = self.lines.iter().chain(self.lines.is_empty().then_some(&self.message));
        let more = self.lines.first().map(|first| (format!("after {first}"), self.more.unwrap_or(usize::MAX)));
        let all = lines.map(|line| (line.clone(), 1)).chain(more.filter(|(_, count)| *count > 0));
        all.map(|(line, count)| ([self.path.clone(), self.rule.clone(), self.level.clone(), line], count))
    }
}

/// A baseline, as read from its file.
pub(super) struct Baseline<'p> {
    path: &'p Utf8Path,
    /// `None`: the file does not exist yet.
    text: Option<String>,
    entries: Vec<Entry>,
    /// Whether this run replaces the entries.
    update: bool,
}

impl<'p> Baseline<'p> {
    /// Reads the file. For an update, it may be missing, empty or have a merge conflict.
    ///
    /// # Errors
    /// The message, if it cannot be read or is another kind of file.
    pub fn read(world: &dyn World, path: &'p Utf8Path, update: bool) -> Result<Self, String> {
        let failed =
            |cause: &str| format!("hacc: cannot use the baseline `{}`: {cause}\n", path.as_str().escape_debug());
        let bytes = match world.read(path) {
            Ok(bytes) => bytes,
            Err(error) if error.kind() != ErrorKind::NotFound => return Err(failed(&why(&error))),
            Err(_) if update => return Ok(Self { path, text: None, entries: Vec::new(), update }),
            Err(_) => return Err(failed("it does not exist; add --update-baseline to create it")),
        };
        let foreign = || failed("it is another kind of file; name a new file, and add --update-baseline");
        let (text, _) = Encoding::decode_with_others(bytes).map_err(|_| foreign())?;
        let entries = match serde_json::from_str::<Stored>(text.trim_start_matches('\u{feff}')) {
            Ok(stored) if stored.hacc_baseline == FORMAT => stored.findings,
            Ok(stored) => return Err(failed(&format!("it has format {}; use a newer hacc", stored.hacc_baseline))),
            Err(_) if !text.trim().is_empty() && !text.contains("\"hacc_baseline\"") => return Err(foreign()),
            Err(_) if update => Vec::new(),
            Err(error) => {
                return Err(failed(&format!(
                    "line {} is damaged; add --update-baseline to write it again",
                    error.line()
                )));
            }
        };
        Ok(Self { path, text: Some(text), entries, update })
    }

    /// Removes the findings that it lists from the results, and returns their number. An update first records all that are `shown`.
    ///
    /// # Errors
    /// The message, if the file cannot be written.
    pub fn apply(
        mut self,
        results: &mut [(&str, LintResult)],
        sources: &SourceMap,
        shown: &dyn Fn(&Finding) -> bool,
    ) -> Result<usize, String> {
        let hidden: Vec<_> = results.iter().flat_map(|(_, result)| result.hidden.iter().copied()).collect();
        let (cover, folder) = (Cover::new(sources, &hidden), real_folder(self.path));
        let entry = |finding: &Finding| {
            let source = finding.diagnostic.labels.first().and_then(|label| sources.source_of(label.span));
            Entry {
                path: source.map(|(_, source)| relative(source.path(), &folder)).unwrap_or_default(),
                rule: finding.diagnostic.code.to_owned(),
                level: finding.level.word().to_owned(),
                message: cover.text(&finding.diagnostic.message).into_owned(),
                lines: finding
                    .diagnostic
                    .labels
                    .iter()
                    .filter_map(|label| line_digest(sources, &cover, label.span))
                    .collect(),
                more: Some(unmarked(finding)),
            }
        };
        let has_errors = results.iter().any(|(_, result)| !result.errors.is_empty());
        if self.update && has_errors {
            output::say("hacc: the baseline is unchanged, because errors kept hacc from checking everything\n");
        } else if self.update {
            let findings = results.iter().flat_map(|(_, result)| &result.findings.findings);
            self.entries = findings.filter(|finding| shown(finding)).map(entry).collect();
            self.entries.sort();
            self.write()?;
        }
        let mut left: BTreeMap<_, usize> = BTreeMap::new();
        for (key, count) in self.entries.iter().flat_map(Entry::keys) {
            let left = left.entry(key).or_default();
            *left = left.saturating_add(count);
        }
        let (mut known, mut has_more) = (0, false);
        for (_, result) in results {
            result.findings.findings.retain(|finding| {
                let mut needed: BTreeMap<_, usize> = BTreeMap::new();
                entry(finding).keys().for_each(|(key, count)| *needed.entry(key).or_default() += count);
                if needed.iter().any(|(key, count)| left.get(key).is_none_or(|left| left < count)) {
                    return true;
                }
                for (key, count) in needed {
                    left.entry(key).and_modify(|left| *left -= count);
                }
                has_more |= unmarked(finding) > 0;
                known += usize::from(shown(finding));
                false
            });
        }
        let gone = self.entries.iter().filter(|entry| entry.keys().all(|(key, _)| left[&key] > 0)).count();
        if has_more && self.entries.iter().any(|entry| entry.more.is_none()) {
            output::say("hacc: this baseline can hide further copies of a mistake; --update-baseline counts them\n");
        }
        if gone > 0 && !has_errors {
            output::say(&format!(
                "hacc: entries of the baseline that match no finding: {gone}; --update-baseline removes them\n"
            ));
        }
        Ok(known)
    }

    fn write(&self) -> Result<(), String> {
        let stored = Stored { hacc_baseline: FORMAT, findings: self.entries.clone() };
        // Strings and numbers can always be written.
        let after = serde_json::to_string_pretty(&stored).unwrap_or_default() + "\n";
        let name = self.path.as_str().escape_debug();
        match &self.text {
            Some(before) if *before == after => return Ok(()),
            Some(before) => Rewrite { path: self.path.to_owned(), before: before.as_str().into(), after }
                .write()
                .map_err(|error| format!("hacc: {}\n", error.message))?,
            None => store::create(self.path, &after)
                .map_err(|error| format!("hacc: cannot write `{name}`: {}\n", why(&error)))?,
        }
        output::say(&format!("hacc: wrote the baseline `{name}`\n"));
        Ok(())
    }
}

/// A digest of the line at a place, without blanks and masked text. Its 16 bits cannot confirm a guess of what the line holds.
fn line_digest(sources: &SourceMap, cover: &Cover, at: Span) -> Option<String> {
    /// Bytes before and after the place that count: JSON can be one long line.
    const NEAR: u32 = 500;
    let (_, source) = sources.source_of(at)?;
    let (starts, offset) = (source.line_starts(), at.start - source.base());
    let start = offset.saturating_sub(NEAR).max(*starts[..starts.partition_point(|start| *start <= offset)].last()?);
    let line = (start..offset.saturating_add(NEAR))
        .zip(&source.text().as_bytes()[start as usize..])
        .take_while(|(_, byte)| **byte != b'\n');
    let shown = line.filter(|(at, byte)| byte.is_ascii_graphic() && !cover.hides(source.base() + at));
    let text: String = shown.map(|(_, byte)| char::from(*byte)).collect();
    Some(hex(&digest::of([text.as_str()]))[..4].to_owned())
}

/// The absolute folder of a file, without links.
fn real_folder(file: &Utf8Path) -> Utf8PathBuf {
    let folder = Utf8Path::new(".").join(file.parent().unwrap_or(file));
    folder.canonicalize_utf8().unwrap_or(folder)
}

/// The path of a file as seen from an absolute folder, so that it is the same in every checkout and working folder.
fn relative(file: &Utf8Path, folder: &Utf8Path) -> String {
    let file = real_folder(file).join(file.file_name().unwrap_or_default());
    let shared = file.iter().zip(folder).take_while(|(a, b)| a == b).count();
    folder.iter().skip(shared).map(|_| "..").chain(file.iter().skip(shared)).collect::<Vec<_>>().join("/")
}
