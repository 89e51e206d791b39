//! Work on a second processor. No result depends on whether there is one.

use std::num::NonZero;
use std::sync::{LazyLock, mpsc};
use std::thread;

use rayon::prelude::*;
use rayon::{ThreadBuilder, ThreadPoolBuilder};

/// The number of threads that share work. They start at its first use: as many of the wanted ones as the system allows.
static THREADS: LazyLock<usize> = LazyLock::new(|| {
    let named = std::env::var("RAYON_NUM_THREADS").ok().and_then(|number| number.parse().ok());
    let wanted = named.or_else(|| thread::available_parallelism().ok()).map_or(1, NonZero::get);
    if wanted == 1 {
        return 1;
    }
    // A pool that lacks one of its threads can never be used, so they are started first.
    let start = |_| {
        let (sender, work) = mpsc::channel::<ThreadBuilder>();
        thread::Builder::new().spawn(move || work.recv().map(ThreadBuilder::run)).ok().map(|_| sender)
    };
    let started: Vec<_> = (0..wanted.min(rayon::max_num_threads())).map_while(start).collect();
    let hand_over =
        |work: ThreadBuilder| started[work.index()].send(work).map_err(|_| std::io::ErrorKind::Other.into());
    let has_pool = started.len() > 1
        && ThreadPoolBuilder::new().num_threads(started.len()).spawn_handler(hand_over).build_global().is_ok();
    if has_pool { started.len() } else { 1 }
});

/// Whether there is more than one thread.
pub(crate) fn exist() -> bool {
    *THREADS > 1
}

/// Whether work of this size is shared: starting the threads takes longer than small work.
pub(crate) fn pay(size: usize, least: usize) -> bool {
    size >= least && exist()
}

/// The results of `work` for each lot of `size` items, in their order. One lot needs no thread.
pub(crate) fn lots<'l, T: Sync, R: Send>(list: &'l [T], size: usize, work: impl Fn(&'l [T]) -> R + Sync) -> Vec<R> {
    if pay(list.len(), size + 1) {
        list.par_chunks(size).with_max_len(1).map(&work).collect()
    } else {
        list.chunks(size).map(work).collect()
    }
}

/// The results of both; they run beside each other if `shared`, which needs threads that [exist].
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
        let _ = thread::Builder::new().spawn(fill);
    }
}
