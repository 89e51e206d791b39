//! The places of generated files from which no rule and no proof may conclude.

use std::collections::{BTreeMap, BTreeSet};

use crate::readers::among;
use crate::readers::folder::{File, Folder, first_word};
use crate::source::{Generated, Owner, Span};
use crate::system::{Doubt, Gap, Part, System};

/// Keywords whose value has no effect on availability.
const COSMETIC: &str = "description label log-tag lvs_id node notification_email_from realm router_id smtp_server auth";

/// Keywords whose value can be any word: the rest of the file means the same.
const OPAQUE: &str = "auth_pass default_pass dev insecure-password interface masterauth password requirepass";

/// Blocks on which distant lines depend.
const SHARED: &str = "defaults global global_defs track_script vrrp_script";

/// Blocks that only list addresses.
const LISTS: &str = "notification_email unicast_peer upstream virtual_ipaddress";

/// How far before a value its keyword is searched, in bytes.
const NEAR: usize = 256;

/// What the unknown values of a folder can change.
#[derive(Debug, Default)]
pub struct Unknowns {
    /// The values, and the lines that depend on them; sorted, without overlaps.
    places: Vec<Span>,
    /// The files in which a missing setting, server or peer is no finding; sorted.
    open: Vec<Span>,
    /// The same without references to sections, in files whose sections are all known.
    pub assumed: Vec<Span>,
    /// The starts of files that lack lines, or have an unknown value in a shared block.
    incomplete: BTreeSet<u32>,
    /// For a proof, each with the start of its file.
    gaps: Vec<(u32, Gap)>,
}

impl Unknowns {
    /// Examines all generated files.
    pub fn of(folder: &Folder) -> Self {
        let mut all = Self::default();
        let generated = || folder.files.iter().filter_map(|file| Some((file, file.generated.as_deref()?)));
        // A member seems to be alone if the VIP of another one is unknown.
        let mut kinds = BTreeSet::new();
        for (file, made) in generated() {
            if all.add(file, made) || made.is_partial {
                kinds.insert(file.kind);
            }
        }
        all.open = generated().filter(|(file, _)| kinds.contains(file.kind)).map(|(file, _)| file.span).collect();
        for (file, made) in generated().filter(|(file, _)| kinds.contains(file.kind)) {
            let lacks_sections =
                all.incomplete.contains(&file.span.start) || (made.is_partial && matches!(made.owner, Owner::Host(_)));
            let (mut from, mut at) = (file.span.start, file.span.start);
            for line in file.text.split_inclusive('\n').filter(|_| !lacks_sections) {
                let end = at + u32::try_from(line.len()).unwrap_or(0);
                if among("default_backend use_backend", first_word(line.trim_start())) {
                    all.assumed.push(Span::new(from, at));
                    from = end;
                }
                at = end;
            }
            all.assumed.push(Span::new(from, file.span.end));
        }
        all.places.sort_unstable();
        all.places.dedup_by(|next, last| {
            let overlaps = next.start <= last.end;
            *last = if overlaps { last.to(*next) } else { *last };
            overlaps
        });
        all
    }

    /// Returns whether a value can change the meaning of other lines.
    fn add(&mut self, file: &File, made: &Generated) -> bool {
        let span = |start: usize, end: usize| {
            let global = |at: usize| file.span.start + u32::try_from(at.min(file.text.len())).unwrap_or(0);
            Span::new(global(start), global(end.max(start)))
        };
        let mut gap = |at: Span, cause: String, doubt: Doubt| {
            self.gaps.push((file.span.start, Gap::new(Part::All, at, cause).about(doubt)));
        };
        if made.is_conditional {
            gap(span(0, 0), "an unknown condition decides whether this file is written".to_owned(), Doubt::Verdict);
        }
        if made.is_edited {
            gap(span(0, 0), "a later task or a locked vault can change this file".to_owned(), Doubt::Verdict);
        }
        let has_braces = file.text.lines().any(|line| line.trim_end().ends_with('{'));
        let (mut holes, mut is_open) = (made.unknown.iter().peekable(), false);
        // The first lines of the blocks around this line, with their depths: rules report a default there.
        let mut heads: Vec<(usize, Span)> = Vec::new();
        let (mut start, mut braces, mut block) = (0, 0_usize, "");
        for line in file.text.split('\n') {
            let (end, content) = (start + line.len(), line.trim_start());
            let is_comment = file.kind.comments.iter().any(|mark| content.starts_with(mark));
            let depth = if has_braces { braces } else { line.len() - content.len() };
            while let Some((range, name)) = holes.next_if(|(range, _)| range.start <= end) {
                let at = line.floor_char_boundary(range.start.saturating_sub(start));
                let before = line[line.floor_char_boundary(at.saturating_sub(NEAR))..at]
                    .trim_end_matches(|c: char| !c.is_whitespace());
                let keyword = before.split([' ', '\t', '=', ':']).rfind(|word| !word.is_empty()).unwrap_or_default();
                let (place, cause) = (span(range.start, range.end), format!("the value of `{name}` is unknown"));
                self.places.push(place);
                if !range.is_empty() && (is_comment || among(COSMETIC, keyword)) {
                    continue;
                }
                if !range.is_empty() && among(OPAQUE, keyword) {
                    gap(place, cause, Doubt::Survival);
                    continue;
                }
                gap(place, cause, Doubt::Verdict);
                is_open = true;
                let lacks_lines = (range.is_empty() || keyword.is_empty()) && !among(LISTS, block);
                self.incomplete.extend(
                    (lacks_lines
                        || keyword == "acl"
                        || among(SHARED, block)
                        || among("backend listen", first_word(content)) && !has_braces)
                        .then_some(file.span.start),
                );
                // All later sections inherit the mode.
                self.places.extend(
                    (block == "defaults" && (lacks_lines || keyword == "mode")).then(|| span(start, usize::MAX)),
                );
                // Lines that are left out are before this one.
                let is_before = range.is_empty() && at == 0;
                self.places.extend((!is_before).then(|| span(start, end)));
                self.places.extend(
                    heads.drain(..).filter(|(outer, _)| *outer < depth.max(usize::from(at == 0))).map(|(_, head)| head),
                );
            }
            if !content.is_empty() && !is_comment {
                if !content.starts_with('{') {
                    if depth == 0 || content.contains('{') {
                        block = first_word(content);
                    }
                    heads.truncate(heads.partition_point(|(outer, _)| *outer < depth));
                    heads.push((depth, span(start, end)));
                }
                block = if has_braces && content.starts_with('}') { "" } else { block };
                braces = (braces + line.matches('{').count()).saturating_sub(line.matches('}').count());
            }
            start = end + 1;
        }
        is_open
    }

    /// Whether an unknown value can change what this place means.
    pub fn touch(&self, span: Span) -> bool {
        let next = self.places.get(self.places.partition_point(|place| place.end < span.start));
        next.is_some_and(|place| place.start <= span.end)
    }

    /// Whether this place is in an open file.
    pub fn is_open(&self, span: Span) -> bool {
        self.open_file(span).is_some()
    }

    /// Whether this place is in a file of which so much is unknown that only errors hold.
    pub fn is_incomplete(&self, span: Span) -> bool {
        self.open_file(span).is_some_and(|file| self.incomplete.contains(&file.start))
    }

    fn open_file(&self, span: Span) -> Option<&Span> {
        self.open.get(self.open.partition_point(|file| file.end < span.start)).filter(|file| file.covers(span))
    }

    /// Adds the gaps of a proof, in place of those that only say that a placeholder is invalid.
    pub fn add_gaps(&self, system: &mut System) {
        let mut owners: BTreeMap<u32, Vec<Part>> = BTreeMap::new();
        for (at, part) in &system.owners {
            owners.entry(at.start).or_default().push(*part);
        }
        let values: BTreeSet<u32> = self.gaps.iter().map(|(_, gap)| gap.at.start).collect();
        system.gaps.retain(|gap| gap.doubt == Doubt::Verdict || !values.contains(&gap.at.start));
        let mut gaps = Vec::new();
        for (file, gap) in &self.gaps {
            // With an unknown address, a member is on no path that it may belong to.
            let parts =
                owners.get(file).filter(|_| gap.doubt != Doubt::Verdict).map_or(&[Part::All][..], Vec::as_slice);
            gaps.extend(parts.iter().map(|part| Gap { part: *part, ..gap.clone() }));
        }
        system.gaps.splice(..0, gaps);
    }
}
