//! Work on a second processor. No result depends on whether there is one.

/// Whether work of this size is shared: starting the threads takes longer than small work.
pub(crate) fn pay(size: usize, least: usize) -> bool {
    size >= least && rayon::current_num_threads() > 1
}

/// The results of both; they run beside each other if `shared`.
pub(crate) fn both<A: Send, B: Send>(
    shared: bool,
    first: impl FnOnce() -> A + Send,
    second: impl FnOnce() -> B + Send,
) -> (A, B) {
    if shared { rayon::join(first, second) } else { (first(), second()) }
}

/// Frees something, on another processor if `shared`.
pub(crate) fn free(shared: bool, unused: impl Send + 'static) {
    if shared {
        rayon::spawn(|| drop(unused));
    }
}

/// Fills tables that are read on first use, on another processor. The process does not wait for that at its end.
pub(crate) fn ahead(fill: fn()) {
    if rustix::thread::sched_getaffinity(None).is_ok_and(|processors| processors.count() > 1) {
        // Without the thread, the first use fills them.
        let _ = std::thread::Builder::new().spawn(fill);
    }
}
