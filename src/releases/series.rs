//! Series of releases, the newest release of each, and which are no longer maintained: `stdlib/releases/series.tsv`.

use std::sync::LazyLock;

use rustc_hash::FxHashMap;

use crate::values::Version;

use super::table;

static TEXT: &str = include_str!("../../stdlib/releases/series.tsv");

/// What is known of the releases of one program.
#[derive(Default)]
struct Program {
    as_of: &'static str,
    /// From the oldest to the newest.
    series: Vec<Series>,
}

/// Releases that differ only in their last number.
#[derive(Debug)]
pub struct Series {
    /// The numbers that they share: `3.13`, or `17` of `postgres`.
    pub name: &'static str,
    /// The newest release that is known. Its second number is 0 if the name has only one.
    newest: Version,
    /// Whether there may be newer ones.
    open: bool,
    /// The end of its maintenance, if it has ended: a day, a quarter, or the release that replaced it.
    pub ended: Option<&'static str>,
}

impl Series {
    /// The newest known release, as its image's tag has it.
    #[must_use]
    pub fn newest_tag(&self) -> String {
        format!("{}.{}", self.name, self.newest.patch)
    }

    /// Its last release, if there will be no other.
    #[must_use]
    pub fn last(&self) -> Option<Version> {
        (!self.open).then_some(self.newest)
    }

    /// The numbers of its name.
    pub fn numbers(&self) -> impl Iterator<Item = u32> {
        [self.newest.major, self.newest.minor].into_iter().take(self.name.split('.').count())
    }
}

static PROGRAMS: LazyLock<FxHashMap<&'static str, Program>> = LazyLock::new(|| {
    let mut programs: FxHashMap<&str, Program> = FxHashMap::default();
    for mut fields in table::rows(TEXT) {
        let mut field = || fields.next().unwrap_or_default();
        let (program, series, newest, ended) = (field(), field(), field(), field());
        let of = programs.entry(program).or_default();
        let minor = if series.contains('.') { "" } else { ".0" };
        if series == "all" {
            of.as_of = ended;
        } else if let Some(version) = Version::parse(&format!("{series}{minor}.{}", newest.trim_end_matches('+'))) {
            let ended = Some(ended).filter(|ended| *ended != "-");
            of.series.push(Series { name: series, newest: version, open: newest.ends_with('+'), ended });
        }
    }
    programs
});

/// Whether a release was published, as far as that is known without asking: there is no clock, and no network.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Published {
    /// Yes, or it is too old to be known.
    Yes,
    /// It is newer than the known ones: this is the newest of its series, or of all.
    Newer(Version),
    /// No: its series ended with this release, or there is no such series.
    Never(Option<Version>),
}

/// The newest known release of a series: what Docker pulls for the tag `3.13`.
#[must_use]
pub fn newest(program: &str, major: u32, minor: u32) -> Option<Version> {
    let series = PROGRAMS.get(program)?.series.iter().map(|series| series.newest);
    series.into_iter().find(|newest| newest.series() == (major, minor))
}

/// Whether `version` of `program` was published.
pub fn published(program: &str, version: Version) -> Published {
    let all = PROGRAMS.get(program).map_or(&[][..], |program| &program.series);
    let (Some(first), Some(last)) = (all.first(), all.last()) else { return Published::Yes };
    let of = |version: Version| (version.major, version.minor);
    match all.iter().find(|series| of(series.newest) == of(version)) {
        Some(series) if version <= series.newest => Published::Yes,
        Some(series) if series.open => Published::Newer(series.newest),
        Some(series) => Published::Never(Some(series.newest)),
        None if of(version) < of(first.newest) => Published::Yes,
        None if of(version) > of(last.newest) => Published::Newer(last.newest),
        None => Published::Never(None),
    }
}

/// The date of the rows of `program`.
pub fn series_as_of(program: &str) -> &'static str {
    PROGRAMS.get(program).map_or("", |program| program.as_of)
}

/// The series of a release or tag with these numbers. Of several, it is the newest: `7` of Redis is 7.4.
pub fn series_of(program: &str, numbers: &[u32]) -> Option<&'static Series> {
    let fits = |series: &&Series| !numbers.is_empty() && series.numbers().zip(numbers).all(|(a, b)| a == *b);
    PROGRAMS.get(program)?.series.iter().rfind(fits)
}

/// The newest release of the first maintained series after `version`.
pub fn first_maintained(program: &str, version: Version) -> Option<Version> {
    let maintained = PROGRAMS.get(program)?.series.iter().filter(|series| series.ended.is_none());
    maintained.map(|series| series.newest).find(|newest| *newest > version)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_series_ends_as_a_whole() {
        let ended = |program, version| {
            let version = Version::parse(version).unwrap();
            series_of(program, &[version.major, version.minor])?.ended
        };
        assert_eq!(ended("rabbitmq", "3.13.7"), Some("2024-09-17"));
        assert_eq!(ended("rabbitmq", "4.3.6"), Some("2026-11-30"));
        assert_eq!(ended("rabbitmq", "4.4.0"), None);
        assert_eq!(ended("consul", "1.22.7"), Some("2026-10-31"));
        assert_eq!(ended("haproxy", "2.6.12"), None);
        assert_eq!(ended("nginx", "1.26.3"), Some("1.28.0"));
        assert_eq!(ended("application", "1.0.0"), None);
    }

    #[test]
    fn what_was_never_published_and_what_is_too_new_are_told_apart() {
        let of = |program, version| published(program, Version::parse(version).unwrap());
        let newest = |version| Version::parse(version).unwrap();
        assert_eq!(of("rabbitmq", "4.3.6"), Published::Yes);
        assert_eq!(of("rabbitmq", "4.3.99"), Published::Newer(newest("4.3.7")));
        assert_eq!(of("rabbitmq", "4.1.9"), Published::Never(Some(newest("4.1.8"))));
        assert_eq!(of("rabbitmq", "3.14.0"), Published::Never(None));
        assert_eq!(of("rabbitmq", "5.0.0"), Published::Newer(newest("4.4.1")));
        assert_eq!(of("consul", "1.21.99"), Published::Never(Some(newest("1.21.5"))));
        assert_eq!(of("nginx", "1.28.9"), Published::Never(Some(newest("1.28.3"))));
        assert_eq!(of("nginx", "1.9.1"), Published::Yes, "before the first row");
        assert_eq!(of("application", "9.9.9"), Published::Yes);
    }

    #[test]
    fn every_row_reads_and_series_stand_in_their_order() {
        assert_eq!(PROGRAMS.len(), 9);
        let rows = table::rows(TEXT).count();
        assert_eq!(rows, PROGRAMS.values().map(|program| program.series.len() + 1).sum::<usize>());
        for program in PROGRAMS.values() {
            assert_eq!(program.as_of.len(), 10);
            assert!(program.series.is_sorted_by_key(|series| series.newest));
        }
    }
}
