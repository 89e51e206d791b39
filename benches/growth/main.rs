//! Whether work grows no faster than the topology: `benches/instructions`.
//!
//! Counts the instructions of `hacc lint` and `hacc prove` on topologies of n, 2n and 4n parts with valgrind's callgrind, since
//! instructions, unlike seconds, are the same on a busy machine: first all of it for many shapes, then each rule by itself. Twice
//! as much text may cost at most 2.2 times as many instructions (what every run costs is taken off first); else the exit code is
//! 1. An argument (a part of the name of a shape or rule) selects.

mod count;
mod everything;
mod examples;
mod folders;
mod imports;
mod rules;
mod shapes;
mod stack;
#[path = "../topology.rs"]
mod topology;

use std::path::Path;
use std::process::ExitCode;
use std::{env, fs, io};

use count::{Growth, callgrind, of_each_size};
use shapes::{PROVED, SHAPES, Shape};

fn main() -> ExitCode {
    // `cargo test --all-targets` starts this as well: there is nothing to test.
    if !env::args().any(|arg| arg == "--bench") {
        return ExitCode::SUCCESS;
    }
    let selected: Vec<String> = env::args().skip(1).filter(|arg| !arg.starts_with('-')).collect();
    let wanted = |name: &str| selected.is_empty() || selected.iter().any(|part| name.contains(&**part));
    let work = env::temp_dir().join(format!("hacc-instructions-{}", std::process::id()));
    let measured = count::keep_program(&work)
        .and_then(|()| shapes(&work, &wanted))
        .and_then(|faster| Ok([faster, rules::measure(&work, &wanted)?].concat()));
    let _ = fs::remove_dir_all(&work);
    match measured {
        Ok(faster) if faster.is_empty() => ExitCode::SUCCESS,
        // Once more at the end, where a log that is cut still has them.
        Ok(faster) => {
            eprintln!("\n{} grow faster than their input:\n{}", faster.len(), faster.join("\n"));
            ExitCode::FAILURE
        }
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}

/// Prints each shape of topology; returns the lines of those that cost more than they grow.
fn shapes(work: &Path, wanted: &dyn Fn(&str) -> bool) -> io::Result<Vec<String>> {
    println!("{:<34} {:>14} {:>14} {:>14} {:>7}", "shape", "Ir of n", "of 2n", "of 4n", "growth");
    let mut faster = Vec::new();
    let linted = SHAPES.iter().map(|shape| ("lint", shape));
    let proved = PROVED.iter().map(|shape| ("prove", shape));
    let imported = imports::IMPORTED.iter().map(|shape| ("import", shape));
    for (command, shape) in
        linted.chain(proved).chain(imported).filter(|(_, shape): &(&str, &Shape)| wanted(shape.name))
    {
        let growth = Growth(of_each_size(work, [1, 2, 4], &|folder, factor| {
            for (name, text) in (shape.files)(shape.n * factor) {
                let path = folder.join(name);
                path.parent().map_or(Ok(()), fs::create_dir_all)?;
                fs::write(path, text)?;
            }
            let input = if folder.join("topo.kdl").exists() { "topo.kdl" } else { "." };
            callgrind(
                command,
                folder,
                "/dev/null",
                &[],
                [input].into_iter().chain((command == "import").then_some("--out=-")),
            )
        })?);
        let line = format!("{:<34} {growth}", shape.name);
        println!("{line}");
        if !growth.is_linear() {
            faster.push(line);
        }
    }
    Ok(faster)
}
