//! Work on all processors. No result depends on how many there are.

use std::sync::{Arc, LazyLock};
use std::thread::{Builder, Scope};

use rayon::prelude::*;
use rayon::{ThreadPool, ThreadPoolBuilder};

/// The stack of a thread, in bytes: that of a main thread, so that work fits on either.
const STACK: usize = 8 << 20;

/// `None` with one processor, and if the system refuses the threads. rayon's global pool would panic then.
static POOL: LazyLock<Option<ThreadPool>> = LazyLock::new(|| {
    ThreadPoolBuilder::new().stack_size(stack()).build().ok().filter(|pool| pool.current_num_threads() > 1)
});

fn stack() -> usize {
    std::env::var("RUST_MIN_STACK").ok().and_then(|size| size.parse().ok()).unwrap_or(STACK)
}

/// Work stays in the pool of its caller. A thread that waits for another pool starts more and more jobs of its own.
fn is_in_pool() -> bool {
    rayon::current_thread_index().is_some()
}

/// Starts `work` on a thread of its own. The returned function waits for its result, or does the work if the system
/// has refused the thread.
pub(crate) fn start<'scope, R: Send + 'scope>(
    scope: &'scope Scope<'scope, '_>,
    work: impl Fn() -> R + Send + Sync + 'scope,
) -> Box<dyn FnOnce() -> R + 'scope> {
    let work = Arc::new(work);
    let shared = Arc::clone(&work);
    match Builder::new().stack_size(stack()).spawn_scoped(scope, move || shared()) {
        Ok(thread) => Box::new(move || thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))),
        Err(_) => Box::new(move || work()),
    }
}

/// The results of both, which may run at the same time.
pub(crate) fn join<A: Send, B: Send>(one: impl FnOnce() -> A + Send, other: impl FnOnce() -> B + Send) -> (A, B) {
    if is_in_pool() {
        return rayon::join(one, other);
    }
    match &*POOL {
        Some(pool) => pool.join(one, other),
        None => (one(), other()),
    }
}

/// The results of `work` for each item, in their order.
pub(crate) fn map<T: Send, R: Send>(list: Vec<T>, work: impl Fn(T) -> R + Sync) -> Vec<R> {
    let parallel = |list: Vec<T>| -> Vec<R> { list.into_par_iter().with_max_len(1).map(&work).collect() };
    if is_in_pool() {
        return parallel(list);
    }
    if list.len() > 1
        && let Some(pool) = &*POOL
    {
        return pool.install(|| parallel(list));
    }
    list.into_iter().map(work).collect()
}

/// As [`map`], with a thread for each item: for work that waits for other machines.
pub(crate) fn map_waiting<T: Sync, R: Send>(list: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    std::thread::scope(|scope| {
        let work = &work;
        let started: Vec<_> = list.iter().map(|item| start(scope, move || work(item))).collect();
        started.into_iter().map(|result| result()).collect()
    })
}

/// The results of `work` for each chunk of `size` items, in their order.
pub(crate) fn map_chunks<'l, T: Sync, R: Send>(
    list: &'l [T],
    size: usize,
    work: impl Fn(&'l [T]) -> R + Sync,
) -> Vec<R> {
    map(list.chunks(size).collect(), work)
}
