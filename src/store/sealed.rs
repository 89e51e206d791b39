//! When a build ended. That is the time of its manifest, but `touch`, an editor or a copy would move that behind an edit of a file.
//! So hacc sets a time with a mark in its last digits, and skips files only by such a time.
//! A second mark tells that the folders of the hosts held nothing else then.

/// Seconds and nanoseconds.
pub(super) type Time = (i64, i64);

/// The nanoseconds of a marked time within its millisecond.
const MARK: i64 = 424_243;
/// The same if the folders held only the files of the manifest.
const ONLY_OURS: i64 = MARK - 1;
const MILLISECOND: i64 = 1_000_000;
const SECOND: i64 = 1_000 * MILLISECOND;

/// The last marked time that is not after `now`.
pub(super) const fn marked((seconds, nanoseconds): Time) -> Time {
    let before = nanoseconds - (nanoseconds - MARK).rem_euclid(MILLISECOND);
    (seconds + before.div_euclid(SECOND), before.rem_euclid(SECOND))
}

/// Whether hacc has set a time. On a file system without nanoseconds, it never has.
pub(super) const fn is_marked((_, nanoseconds): Time) -> bool {
    matches!(nanoseconds % MILLISECOND, MARK | ONLY_OURS)
}

/// A marked time with the second mark.
pub(super) const fn with_only_ours((seconds, nanoseconds): Time) -> Time {
    (seconds, nanoseconds - nanoseconds % MILLISECOND + ONLY_OURS)
}

/// Whether a time has the second mark.
pub(super) const fn has_only_ours((_, nanoseconds): Time) -> bool {
    nanoseconds % MILLISECOND == ONLY_OURS
}

/// A marked time with the first mark.
pub(super) const fn plain((seconds, nanoseconds): Time) -> Time {
    (seconds, nanoseconds - nanoseconds % MILLISECOND + MARK)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_marked_time_is_never_later() {
        assert_eq!(marked((7, 5_500_000)), (7, 5_424_243));
        assert_eq!(marked((7, 5_424_243)), (7, 5_424_243));
        assert_eq!(marked((7, 5_000_000)), (7, 4_424_243));
        assert_eq!(marked((7, 0)), (6, 999_424_243));
        assert!(is_marked((7, 5_424_243)) && !is_marked((7, 5_000_000)));
        let second = with_only_ours((7, 5_424_243));
        assert!(is_marked(second) && has_only_ours(second) && !has_only_ours(plain(second)));
        assert!(second < plain(second) && plain(second) == (7, 5_424_243));
    }
}
