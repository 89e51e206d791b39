//! The `hacc` command.

use std::io::Write as _;

/// A fifth of the time of a large topology goes to the system's allocator otherwise (docs/internals/performance.md).
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() {
    // A release build does not unwind: a fault of hacc ends it with the usual code, and without a core dump that has secrets.
    let tell = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |fault| {
        tell(fault);
        std::process::exit(101);
    }));
    let exit = hacc::cli::run();
    let _ = std::io::stdout().flush();
    // A program that counts its branches writes the counts in the clean-up (packaging/compile.sh).
    if std::env::var_os("LLVM_PROFILE_FILE").is_some() {
        std::process::exit(exit.code());
    }
    // Without the clean-up of the allocator, which gives its memory back piece by piece.
    signal_hook::low_level::exit(exit.code());
}
