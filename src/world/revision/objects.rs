use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

use camino::{Utf8Path, Utf8PathBuf};

use crate::world::LIMIT;
use crate::world::disk::too_large;

/// The objects of a repository: one `git cat-file --batch` answers for all of them. No filter, textconv or hook runs.
pub(super) struct Objects {
    process: Child,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
}

/// The target of a name.
pub(super) enum Answer {
    /// An object; links inside the repository are followed.
    Object(Object),
    /// A link that leads out of the repository: its target, absolute or from the top folder.
    Outside(Utf8PathBuf),
    /// Nothing.
    Missing,
}

/// An object as git stores it.
pub(super) struct Object {
    /// `blob`, `tree`, `commit` or `tag`.
    pub(super) kind: String,
    pub(super) bytes: Vec<u8>,
}

/// One entry of a folder.
pub(super) struct Entry {
    pub(super) name: String,
    pub(super) id: String,
    /// Kind and permissions, as `st_mode` has them.
    mode: u32,
}

impl Entry {
    pub(super) const fn is_folder(&self) -> bool {
        self.mode == 0o040_000
    }

    pub(super) const fn is_link(&self) -> bool {
        self.mode == 0o120_000
    }

    /// Whether it is a commit of another repository.
    pub(super) const fn is_submodule(&self) -> bool {
        self.mode == 0o160_000
    }
}

impl Object {
    /// The id after the first word of a commit or a tag (`tree`, `object`).
    pub(super) fn first_id(&self) -> Option<String> {
        let line = self.bytes.split(|byte| *byte == b'\n').next()?;
        let (_, id) = std::str::from_utf8(line).ok()?.split_once(' ')?;
        is_id(id).then(|| id.to_owned())
    }

    /// The entries of a folder: for each its mode in octal, a blank, its name, a NUL, and its id of `length` bytes.
    pub(super) fn entries(&self, length: usize) -> io::Result<Vec<Entry>> {
        let entry = |bytes: &mut &[u8]| {
            let end = memchr::memchr(0, bytes)?;
            let (head, rest) = (&bytes[..end], &bytes[end + 1..]);
            let blank = memchr::memchr(b' ', head)?;
            let mode = u32::from_str_radix(std::str::from_utf8(&head[..blank]).ok()?, 8).ok()?;
            let id = crate::digest::hex(rest.get(..length)?);
            *bytes = &rest[length..];
            Some(Entry { name: String::from_utf8_lossy(&head[blank + 1..]).into_owned(), id, mode })
        };
        let (mut entries, mut bytes) = (Vec::new(), self.bytes.as_slice());
        while !bytes.is_empty() {
            entries.push(entry(&mut bytes).ok_or_else(stopped)?);
        }
        Ok(entries)
    }
}

/// Whether git could have given this id: hexadecimal, of SHA-1 or SHA-256.
pub(super) fn is_id(id: &str) -> bool {
    matches!(id.len(), 40 | 64) && id.bytes().all(|byte| byte.is_ascii_hexdigit())
}

impl Objects {
    /// Starts git, which is ready for its subcommand.
    pub(super) fn start(mut git: Command) -> io::Result<Self> {
        // Its messages are not read: a pipe could fill up and block it.
        git.args(["cat-file", "--batch", "--follow-symlinks"]);
        git.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut process = git.spawn()?;
        match (process.stdin.take(), process.stdout.take()) {
            (Some(input), Some(output)) => Ok(Self { process, input, output: BufReader::new(output) }),
            _ => Err(stopped()),
        }
    }

    /// The target of `path` below the folder `root`. The path does not begin with `..`.
    pub(super) fn at(&mut self, root: &str, path: &Utf8Path) -> io::Result<Answer> {
        // A name ends with its line.
        if path.as_str().contains('\n') { Ok(Answer::Missing) } else { self.ask(&format!("{root}:{path}")) }
    }

    /// The object with this id.
    pub(super) fn get(&mut self, id: &str) -> io::Result<Option<Object>> {
        match self.ask(id)? {
            Answer::Object(object) => Ok(Some(object)),
            Answer::Outside(_) | Answer::Missing => Ok(None),
        }
    }

    fn ask(&mut self, name: &str) -> io::Result<Answer> {
        self.input.write_all(format!("{name}\n").as_bytes()).map_err(|_| stopped())?;
        let mut head = String::new();
        self.output.read_line(&mut head)?;
        if head.ends_with(" missing\n") {
            return Ok(Answer::Missing);
        }
        let mut words = head.split_whitespace();
        let (Some(first), Some(size)) = (words.next(), words.next_back().and_then(|size| size.parse::<u64>().ok()))
        else {
            return Err(stopped());
        };
        // A line break follows.
        let mut rest = self.output.by_ref().take(size.saturating_add(1));
        if size > LIMIT {
            io::copy(&mut rest, &mut io::sink())?;
            return Err(too_large(LIMIT));
        }
        let mut bytes = Vec::new();
        rest.read_to_end(&mut bytes)?;
        if bytes.pop() != Some(b'\n') || bytes.len() as u64 != size {
            return Err(stopped());
        }
        match first {
            "symlink" => {
                let target = String::from_utf8(bytes).map_err(|_| io::ErrorKind::InvalidData)?;
                Ok(Answer::Outside(target.into()))
            }
            "dangling" => Ok(Answer::Missing),
            "notdir" => Err(io::ErrorKind::NotADirectory.into()),
            "loop" => Err(rustix::io::Errno::LOOP.into()),
            _ => Ok(Answer::Object(Object { kind: words.next().unwrap_or_default().to_owned(), bytes })),
        }
    }
}

impl Drop for Objects {
    fn drop(&mut self) {
        // It only reads, so it can be stopped at any time; waiting leaves no dead process behind.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn stopped() -> io::Error {
    io::Error::other(
        "git stopped without an answer (`git fsck` checks whether the repository is damaged; old versions of git also \
         stop if a partial clone lacks a file)",
    )
}

pub(super) fn lacking() -> io::Error {
    io::Error::other(
        "this partial clone lacks it, and hacc does not fetch files (`git archive REVISION >/dev/null` fetches all \
         files of a revision)",
    )
}
