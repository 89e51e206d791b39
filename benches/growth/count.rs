//! Instructions, counted by valgrind's callgrind, and how they grow.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::OnceLock;
use std::{fmt, fs, io, thread};

/// The program that is measured: a copy, because other work in the same `target/` replaces it with one for tests.
static HACC: OnceLock<PathBuf> = OnceLock::new();

/// Copies the program that was compiled for this bench into a folder.
///
/// # Errors
/// Where that is not possible.
pub fn keep_program(work: &Path) -> io::Result<()> {
    fs::create_dir_all(work)?;
    let own = work.join("hacc");
    fs::copy(env!("CARGO_BIN_EXE_hacc"), &own)?;
    HACC.get_or_init(|| own);
    Ok(())
}

/// Growth that is still called linear: sorting is allowed its logarithm.
pub const LIMIT: f64 = 2.2;

/// Instructions for n, 2n and 4n.
#[derive(Clone, Copy)]
pub struct Growth(pub [f64; 3]);

impl Growth {
    /// How many times as much the second doubling costs; what every run costs is taken off.
    pub fn factor(self) -> f64 {
        let [one, two, four] = self.0;
        // Where hardly anything is added, as where only the first errors are told, there is no growth to speak of.
        if four < one * 1.1 { 1.0 } else { (four - two) / (two - one).max(1.0) }
    }

    pub fn is_linear(self) -> bool {
        self.factor() <= LIMIT
    }
}

impl fmt::Display for Growth {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [one, two, four] = self.0;
        let verdict = if self.is_linear() { "" } else { "  MORE THAN LINEAR" };
        write!(f, "{one:>14} {two:>14} {four:>14} {:>7.2}{verdict}", self.factor())
    }
}

/// What `count` says of these multiples of n, each in an empty folder of its own, all at once.
///
/// # Errors
/// The first one of `count`.
pub fn of_each_size<T: Send, const N: usize>(
    work: &Path,
    sizes: [usize; N],
    count: &(dyn Fn(&Path, usize) -> io::Result<T> + Sync),
) -> io::Result<[T; N]> {
    let one = |factor: usize| {
        let folder = work.join(factor.to_string());
        fs::create_dir_all(&folder)?;
        let counted = count(&folder, factor);
        fs::remove_dir_all(&folder)?;
        counted
    };
    let counted: Vec<io::Result<T>> = thread::scope(|scope| {
        let threads = sizes.map(|factor| scope.spawn(move || one(factor)));
        threads.into_iter().map(|thread| thread.join().expect("it does not panic")).collect()
    });
    let counted: Vec<T> = counted.into_iter().collect::<io::Result<_>>()?;
    Ok(counted.try_into().unwrap_or_else(|_| unreachable!("one for each size")))
}

/// Instructions of one `hacc lint` (or another `command`) of these files, whatever it finds; callgrind writes `out` into the folder.
///
/// # Errors
/// Where valgrind is missing or counts nothing.
pub fn callgrind<'a>(
    command: &str,
    folder: &Path,
    out: &str,
    arguments: &[String],
    files: impl IntoIterator<Item = &'a str>,
) -> io::Result<f64> {
    let output = Command::new("valgrind")
        .args(["--tool=callgrind", &format!("--callgrind-out-file={out}")])
        .args(arguments)
        .arg(HACC.get().expect("kept first"))
        .arg(command)
        .args(files)
        .current_dir(folder)
        // callgrind counts inside a function only on the thread that called it.
        .env("RAYON_NUM_THREADS", "1")
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .output()
        .map_err(|error| io::Error::other(format!("valgrind cannot be started ({error}): install it to measure")))?;
    let said = String::from_utf8_lossy(&output.stderr);
    let count = said.lines().find_map(|line| line.split_once("Collected :")?.1.trim().parse().ok());
    count.ok_or_else(|| io::Error::other(format!("valgrind counted nothing: {said}")))
}
