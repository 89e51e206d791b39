//! The `hacc` command.

use std::process::ExitCode;

/// A fifth of the time of a large topology goes to the system's allocator otherwise (docs/performance.md).
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    hacc::cli::run()
}
