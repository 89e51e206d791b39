use similar::TextDiff;

use super::clean::substitute;
use crate::redact::Cover;
use crate::source::{Kind, Source, SourceMap};

/// With more lines between the first and the last change, all of them are shown as one change: finding the fewest takes
/// quadratic time.
const COMPARED: usize = 5000;

/// The changes from one text of a file to another, as in `diff -u`; empty if there are none. Likely secrets are not
/// shown.
#[must_use]
pub fn diff(path: &str, before: &str, after: &str) -> String {
    diff_of(Kind::Topology, path, before, after)
}

/// The same for a text of any kind.
#[must_use]
pub fn diff_of(kind: Kind, path: &str, before: &str, after: &str) -> String {
    let mut map = SourceMap::new();
    let (Some(old), Some(new)) = (map.add_as(kind, path, before), map.add_as(kind, path, after)) else {
        return format!("--- {path}\n+++ {path}\n");
    };
    let cover = Cover::new(&map, &[]);
    let (old, new) = (shown(map.get(old), &cover), shown(map.get(new), &cover));
    if before == after {
        return String::new();
    }
    let (old_lines, new_lines): (Vec<&str>, Vec<&str>) =
        (old.split_inclusive('\n').collect(), new.split_inclusive('\n').collect());
    let same = |pairs: &mut dyn Iterator<Item = (&&str, &&str)>| pairs.take_while(|(a, b)| a == b).count();
    let head = same(&mut old_lines.iter().zip(&new_lines));
    let tail = same(&mut old_lines[head..].iter().rev().zip(new_lines[head..].iter().rev()));
    let changed = [&old_lines[head..old_lines.len() - tail], &new_lines[head..new_lines.len() - tail]];
    // hacc cannot recognise every secret in the files of other programs, so it shows only the changed lines.
    let context = if kind == Kind::Adopted { 0 } else { 3 };
    let is_short = changed.iter().all(|lines| lines.len() <= COMPARED);
    if kind == Kind::Adopted && !is_short && old_lines.len() == new_lines.len() {
        let pairs = (1..).zip(old_lines.iter().zip(&new_lines)).filter(|(_, (old, new))| old != new);
        let hunks = pairs.map(|(n, (old, new))| format!("@@ -{n} +{n} @@\n-{old}{}+{new}{}", ending(old), ending(new)));
        return std::iter::once(format!("--- {path}\n+++ {path}\n")).chain(hunks).collect();
    }
    if kind == Kind::Adopted || is_short {
        return TextDiff::from_lines(&old, &new).unified_diff().context_radius(context).header(path, path).to_string();
    }
    let counts = changed.map(|lines| format!("{},{}", head + usize::from(!lines.is_empty()), lines.len()));
    let mut out = format!("--- {path}\n+++ {path}\n@@ -{} +{} @@\n", counts[0], counts[1]);
    for (mark, lines) in ['-', '+'].into_iter().zip(changed) {
        for line in lines {
            out.push(mark);
            out.push_str(line);
            out.push_str(ending(line));
        }
    }
    out
}

/// What follows a line in a patch.
fn ending(line: &str) -> &'static str {
    if line.ends_with('\n') { "" } else { "\n\\ No newline at end of file\n" }
}

/// A text without secrets.
fn shown(source: &Source, cover: &Cover) -> String {
    let base = source.base();
    let show = |(at, c): (usize, char)| match c {
        '\n' | '\t' | '\r' => c,
        _ if cover.hides(base.saturating_add(u32::try_from(at).unwrap_or(u32::MAX))) => '*',
        _ => substitute(c, false).unwrap_or(c),
    };
    source.text().char_indices().map(show).collect()
}
