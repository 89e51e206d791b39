//! One thread beside the one that runs a command. It starts faster than the pool, so small work gains from it too.

use std::iter::from_fn;
use std::sync::{LazyLock, Mutex};

use rayon::{ThreadBuilder, ThreadPool, ThreadPoolBuilder};
use rustix::thread::sched_getaffinity;

use super::{named, spawn};

/// The thread, if there is a processor for it. It stays for later work: to start and end one takes 0.3 ms.
static SECOND: LazyLock<Option<ThreadPool>> = LazyLock::new(|| {
    let has_processor = named().is_none_or(|number| number.get() > 1)
        && sched_getaffinity(None).is_ok_and(|processors| processors.count() > 1);
    let start = |work: ThreadBuilder| spawn(|| work.run()).then_some(()).ok_or(std::io::ErrorKind::Other.into());
    has_processor.then(|| ThreadPoolBuilder::new().num_threads(1).spawn_handler(start).build().ok())?
});

/// Leaves work to the second thread if that runs already. Otherwise it is done here.
pub(crate) fn or_here(work: impl FnOnce() + Send + 'static) {
    match LazyLock::get(&SECOND).and_then(Option::as_ref) {
        Some(second) => second.spawn(work),
        None => work(),
    }
}

/// The result of `work`, and that of `extra` if `is_wanted` and another processor can do it in the meantime. It returns only after
/// all earlier work of the second thread: never call it with a lock or a cell that such work waits for.
pub(crate) fn beside<A, B: Send>(
    is_wanted: bool,
    work: impl FnOnce() -> A,
    extra: impl FnOnce() -> B + Send,
) -> (A, Option<B>) {
    let Some(second) = is_wanted.then(|| SECOND.as_ref()).flatten() else { return (work(), None) };
    let mut of_extra = None;
    let of_work = second.in_place_scope(|scope| {
        scope.spawn(|_| of_extra = Some(extra()));
        work()
    });
    (of_work, of_extra)
}

/// Gives each item to `work` once. If `is_wanted`, another processor takes items from the end as soon as it is free. `work` ends at its
/// first failure; the result is the first one in the order of the list.
pub(crate) fn from_both_ends<'l, T: Sync, E: Send>(
    is_wanted: bool,
    list: &'l [T],
    work: impl Fn(&mut dyn Iterator<Item = &'l T>) -> Result<(), E> + Sync,
) -> Result<(), E> {
    let rest = Mutex::new(list.iter());
    let (front, back) = beside(
        is_wanted,
        || work(&mut from_fn(|| rest.lock().ok()?.next())),
        || work(&mut from_fn(|| rest.lock().ok()?.next_back())),
    );
    front.and(back.unwrap_or(Ok(())))
}

#[cfg(test)]
mod tests {
    use std::thread::sleep;
    use std::time::Duration;

    use super::*;

    /// The result, and the items that were taken, if these fail. Each item takes long enough for the other thread to join.
    fn taken(failing: &[u8]) -> (Result<(), u8>, Vec<u8>) {
        let (list, taken): (Vec<u8>, _) = ((0..20).collect(), Mutex::new(Vec::new()));
        let result = from_both_ends(true, &list, |items| {
            for item in items {
                sleep(Duration::from_millis(1));
                taken.lock().unwrap().push(*item);
                if failing.contains(item) {
                    return Err(*item);
                }
            }
            Ok(())
        });
        let mut taken = taken.into_inner().unwrap();
        taken.sort_unstable();
        (result, taken)
    }

    #[test]
    fn each_item_is_taken_once() {
        assert_eq!(taken(&[]), (Ok(()), (0..20).collect()));
    }

    #[test]
    fn the_failure_is_the_first_of_the_list_from_whichever_end_it_is_met() {
        for failing in [&[0][..], &[19], &[15, 19], &[3, 18], &[17, 18, 19]] {
            assert_eq!(taken(failing).0, Err(failing[0]), "{failing:?}");
        }
    }
}
