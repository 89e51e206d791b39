//! Work on a second processor. No result depends on whether there is one.

use std::num::NonZero;
use std::sync::{LazyLock, mpsc};
use std::thread;

use rayon::prelude::*;
use rayon::{ThreadBuilder, ThreadPoolBuilder};
use rustix::thread::{sched_getaffinity, sched_getcpu, sched_setaffinity};

use crate::huge_pages;

/// The number of threads that share work. They start at its first use: as many of the wanted ones as the system allows.
static THREADS: LazyLock<usize> = LazyLock::new(|| {
    // Work that is worth threads needs much memory.
    huge_pages::allow();
    let wanted = named().or_else(|| thread::available_parallelism().ok()).map_or(1, NonZero::get);
    if wanted == 1 {
        return 1;
    }
    // A pool that lacks one of its threads can never be used, so they are started first.
    let start = |_| {
        let (sender, work) = mpsc::channel::<ThreadBuilder>();
        spawn(move || work.recv().map(ThreadBuilder::run)).then_some(sender)
    };
    // The main thread is one of them: to wake it after each step takes as long as a small step.
    let own = usize::from(thread::current().name() == Some("main"));
    let started: Vec<_> = (own..wanted.min(rayon::max_num_threads())).map_while(start).collect();
    let hand_over =
        |work: ThreadBuilder| started[work.index() - own].send(work).map_err(|_| std::io::ErrorKind::Other.into());
    let all = own + started.len();
    let pool = ThreadPoolBuilder::new().num_threads(all);
    let pool = if own == 1 { pool.use_current_thread() } else { pool };
    if all > 1 && pool.spawn_handler(hand_over).build_global().is_ok() { all } else { 1 }
});

/// The number of threads that the user asks for.
fn named() -> Option<NonZero<usize>> {
    std::env::var("RAYON_NUM_THREADS").ok()?.parse().ok()
}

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

/// Whether a thread of its own can run beside this one. It starts faster than the pool.
fn has_second_processor() -> bool {
    named().is_none_or(|number| number.get() > 1)
        && sched_getaffinity(None).is_ok_and(|processors| processors.count() > 1)
}

/// The result of `work`, and that of `extra` if `is_wanted` and another processor can do it in the meantime.
pub(crate) fn beside<A, B: Send>(
    is_wanted: bool,
    work: impl FnOnce() -> A,
    extra: impl FnOnce() -> B + Send,
) -> (A, Option<B>) {
    if !(is_wanted && has_second_processor()) {
        return (work(), None);
    }
    thread::scope(|scope| {
        let thread = thread::Builder::new().spawn_scoped(scope, elsewhere(extra));
        thread::yield_now();
        (work(), thread.ok().and_then(|thread| thread.join().ok()))
    })
}

/// Starts a thread that nothing waits for; `false` if the system refuses.
fn spawn<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> bool {
    let is_started = thread::Builder::new().spawn(elsewhere(work)).is_ok();
    thread::yield_now();
    is_started
}

/// Work for a new thread that first leaves the processor of this one. In a virtual machine, Linux can keep both on one processor for
/// longer than a small build takes, while another is idle. This thread has to yield once, so that the new one can move.
fn elsewhere<T>(work: impl FnOnce() -> T) -> impl FnOnce() -> T {
    let taken = sched_getcpu();
    move || {
        if let Some(all) = sched_getaffinity(None).ok().filter(|all| all.count() > 1 && sched_getcpu() == taken) {
            let mut others = all;
            others.unset(taken);
            let _ = sched_setaffinity(None, &others).and_then(|()| sched_setaffinity(None, &all));
        }
        work()
    }
}
