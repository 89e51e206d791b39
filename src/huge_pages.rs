//! The size of pages of memory. With pages of 4 KiB, a large topology spends a quarter of its time on their first use. A small one would
//! wait longer for pages of 2 MiB to be cleared. The allocator asks for those wherever the process allows them.

use std::sync::atomic::{AtomicBool, Ordering};

use rustix::thread::{disable_transparent_huge_pages, transparent_huge_pages_are_disabled};

/// Whether hacc itself has turned huge pages off.
static IS_FORBIDDEN: AtomicBool = AtomicBool::new(false);

/// Uses small pages from now on.
pub(crate) fn forbid() {
    if transparent_huge_pages_are_disabled() == Ok(false) {
        IS_FORBIDDEN.store(disable_transparent_huge_pages(true).is_ok(), Ordering::Relaxed);
    }
    // Its arenas ask for huge pages. Until now it had none, by `.cargo/config.toml`: one such page can cost a small command 2 ms.
    mimalloc::option_set_enabled(mimalloc::sys::mi_option_disallow_arena_alloc, false);
}

/// Takes [`forbid`] back.
pub(crate) fn allow() {
    if IS_FORBIDDEN.swap(false, Ordering::Relaxed) {
        let _ = disable_transparent_huge_pages(false);
    }
}
