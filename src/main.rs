//! The `hacc` command.

/// Threads free each other's memory, which is slow with glibc's allocator.
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() {
    // A release build does not unwind: a fault of hacc ends it with the usual code, and without a core dump that has secrets.
    let report = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |fault| {
        report(fault);
        std::process::exit(101);
    }));
    std::process::exit(hacc::cli::run().code());
}
