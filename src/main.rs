//! The `hacc` command.

use std::process::ExitCode;

/// A fifth of the time of a large topology goes to the system's allocator otherwise (docs/performance.md).
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    // A release build does not unwind: a fault of hacc ends it with the usual code, and without a core dump that has secrets.
    let tell = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |fault| {
        tell(fault);
        std::process::exit(101);
    }));
    hacc::cli::run()
}
