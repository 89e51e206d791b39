//! Long sweeps have a short form for `cargo test`. With `HACC_TESTS=full` they run whole.
//!
//! The short form is a fixed part of the whole one.

/// Whether every case is tried.
pub fn is_full() -> bool {
    let wanted = std::env::var("HACC_TESTS").unwrap_or_default();
    assert!(["", "full"].contains(&wanted.as_str()), "HACC_TESTS is `full` or empty, not `{wanted}`");
    wanted == "full"
}

/// `all`, or in the short form that divided by `by`: for numbers of cases, and for the counts that they must reach.
pub fn scaled(all: usize, by: usize) -> usize {
    if is_full() { all } else { all / by }
}

/// The number of cases of a property test. Unlike those of other sweeps, its cases differ from run to run.
pub fn random_cases(all: u32) -> u32 {
    if is_full() { all } else { all / 4 }
}

/// All cases, or in the short form one in `by`.
pub fn sample<I: IntoIterator>(cases: I, by: usize) -> impl Iterator<Item = I::Item> {
    cases.into_iter().step_by(if is_full() { 1 } else { by })
}
