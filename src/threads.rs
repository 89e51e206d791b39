//! Work on other processors. No result depends on whether there are any.

pub(crate) mod second;

use std::cmp::Ordering;
use std::num::NonZero;
use std::sync::{LazyLock, mpsc};
use std::thread;

use rayon::prelude::*;
use rayon::{ThreadBuilder, ThreadPool, ThreadPoolBuilder};
use rustix::thread::{sched_getaffinity, sched_getcpu, sched_setaffinity};

/// The threads that share large work, if there is more than one. They start at its first use: as many of the wanted ones as the system
/// allows.
static POOL: LazyLock<Option<ThreadPool>> = LazyLock::new(|| {
    let wanted = named().or_else(|| thread::available_parallelism().ok()).map_or(1, NonZero::get);
    if wanted == 1 {
        return None;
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
    (all > 1).then(|| pool.spawn_handler(hand_over).build().ok())?
});

/// The pool, if it is wanted and exists.
fn pool(is_wanted: bool) -> Option<&'static ThreadPool> {
    is_wanted.then(|| POOL.as_ref())?
}

/// The number of threads that the user asks for.
fn named() -> Option<NonZero<usize>> {
    std::env::var("RAYON_NUM_THREADS").ok()?.parse().ok()
}

/// Whether work of this size is shared: starting the threads takes longer than small work.
pub(crate) fn pay(size: usize, least: usize) -> bool {
    pool(size >= least).is_some()
}

/// The results of `work` for each lot of `size` items, in their order. One lot needs no thread.
pub(crate) fn lots<'l, T: Sync, R: Send>(list: &'l [T], size: usize, work: impl Fn(&'l [T]) -> R + Sync) -> Vec<R> {
    match pool(list.len() > size) {
        Some(pool) => pool.install(|| list.par_chunks(size).with_max_len(1).map(&work).collect()),
        None => list.chunks(size).map(work).collect(),
    }
}

/// The results of `work` for each item, in their order, from all processors.
pub(crate) fn map<T: Send, R: Send>(list: Vec<T>, work: impl Fn(T) -> R + Sync) -> Vec<R> {
    match pool(true) {
        Some(pool) => pool.install(|| list.into_par_iter().map(&work).collect()),
        None => list.into_iter().map(work).collect(),
    }
}

/// Sorts a list, on all processors if `shared`. Equal items keep their order.
pub(crate) fn sort<T: Send>(shared: bool, list: &mut [T], order: impl Fn(&T, &T) -> Ordering + Sync) {
    match pool(shared) {
        Some(pool) => pool.install(|| list.par_sort_by(&order)),
        None => list.sort_by(order),
    }
}

/// The results of both; they run beside each other if `shared`.
pub(crate) fn both<A: Send, B: Send>(
    shared: bool,
    first: impl FnOnce() -> A + Send,
    second: impl FnOnce() -> B + Send,
) -> (A, B) {
    match pool(shared) {
        Some(pool) => pool.join(first, second),
        None => (first(), second()),
    }
}

/// Frees something, on another processor if `shared`.
pub(crate) fn free(shared: bool, unused: impl Send + 'static) {
    if let Some(pool) = pool(shared) {
        pool.spawn(|| drop(unused));
    }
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
