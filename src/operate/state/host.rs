//! Reads the state of one host, with the functions of `stdlib/operate/state.sh`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use super::{Journal, Snapshot};
use crate::remote::{Machine, quoted};

/// The time for a login and a script that waits for nothing.
pub const LIMIT: Duration = Duration::from_mins(1);

/// The time to send or fetch the files of a host.
pub const TRANSFER_LIMIT: Duration = Duration::from_mins(10);

/// The version of the format.
const FORMAT: &str = "1";

/// Runs a script that uses the functions. Returns its output, or why it failed.
pub fn call(machine: &Machine, topology: &str, script: &str, limit: Duration) -> Result<String, String> {
    let functions = include_str!("../../../stdlib/operate/state.sh");
    let reply =
        machine.run(&format!("topology={}\n{functions}{script}", quoted(topology)), limit).map_err(|why| why.0)?;
    match (reply.code, reply.stderr.trim()) {
        (0, _) => Ok(reply.stdout),
        (code, "") => Err(format!("exit code {code}")),
        (_, message) => Err(message.to_owned()),
    }
}

/// The line of a script that writes a file of the state.
pub fn put(path: &str, bytes: &[u8]) -> String {
    format!("put {} '{}'\n", quoted(path), STANDARD.encode(bytes))
}

/// The line of a script that stores contents, each under its digest.
pub fn store<'c>(contents: impl Iterator<Item = (&'c str, &'c [u8])>) -> String {
    let words: String =
        contents.flat_map(|(digest, bytes)| [format!(" {digest} '"), STANDARD.encode(bytes), "'".to_owned()]).collect();
    if words.is_empty() { words } else { format!("store{words}\n") }
}

/// What one host has.
#[derive(Debug, Default)]
pub struct HostState {
    /// The name of the host that hacc has installed there.
    pub name: Option<String>,
    /// The home folder of the login.
    pub home: String,
    /// The folder into which hacc has installed.
    pub folder: Option<String>,
    /// The folder from which existing services were started.
    pub found: Option<String>,
    /// Whether that folder is missing, or belongs to another login.
    pub is_foreign: bool,
    /// Whether `~/HOST` has the files of something else.
    pub is_home_taken: bool,
    /// The text of the lock.
    pub lock: Option<String>,
    pub journal: Option<Journal>,
    pub generations: BTreeMap<u32, Snapshot>,
    /// The digests of the stored contents.
    pub objects: BTreeSet<String>,
    /// The files in its folder, as far as they were asked for.
    pub files: Snapshot,
    /// When they were last changed, in seconds since 1970, by their paths in the folder.
    pub modified: BTreeMap<String, i64>,
    /// With packages: nodes, each with an installed file that was edited or deleted.
    pub edited: BTreeSet<(String, String)>,
}

impl HostState {
    pub fn read(machine: &Machine, topology: &str) -> Result<Self, String> {
        let kind = if machine.packages { "packages" } else { "docker" };
        let text = call(machine, topology, &format!("read_state {} {kind}", quoted(&machine.name)), LIMIT)?;
        let damaged = |file: &str| format!("~/hacc/{topology}/.state/{file} is damaged: restore or delete it");
        let mut state = Self::default();
        for (word, value) in text.lines().filter_map(|line| line.split_once(' ')) {
            match word {
                "format" if value != FORMAT => {
                    return Err(format!("its state has format {value}, and this hacc reads {FORMAT}: upgrade hacc"));
                }
                "home" => value.clone_into(&mut state.home),
                "host" => state.name = Some(value.to_owned()),
                "folder" => state.folder = Some(value.to_owned()),
                "found" => state.found = Some(value.to_owned()),
                "foreign" => state.is_foreign = true,
                "taken" => state.is_home_taken = true,
                "lock" => state.lock = Some(value.to_owned()),
                "journal" => state.journal = Some(serde_json::from_str(value).map_err(|_| damaged("journal.json"))?),
                "generation" => {
                    let (number, line) = value.split_once(' ').unwrap_or_default();
                    let files = number.parse().ok().map(|number| state.generations.entry(number).or_default());
                    let added = files.and_then(|files| files.add_line(&machine.name, line));
                    added.ok_or_else(|| damaged(&format!("generations/{number}")))?;
                }
                "object" => state.objects.extend([value.to_owned()]),
                _ => {}
            }
        }
        Ok(state)
    }

    /// Takes the output of `list_files`.
    pub fn add_files(&mut self, host: &str, text: &str) {
        let lines = |word: &'static str| text.lines().filter_map(move |line| line.strip_prefix(word));
        let digests = text.lines().filter(|line| !line.starts_with("stat ")).filter_map(|line| line.split_once("  "));
        let digests: BTreeMap<&str, &str> = digests.map(|(digest, path)| (path, digest)).collect();
        for line in lines("stat ") {
            if let [mode, time, path] = line.splitn(3, ' ').collect::<Vec<_>>()[..]
                && let Some(digest) = digests.get(path)
            {
                self.files.add_line(host, &format!("{mode} {digest} {path}"));
                self.modified.insert(path.to_owned(), time.parse().unwrap_or_default());
            }
        }
        let edited = lines("edited ").filter_map(|line| line.split_once(' '));
        self.edited.extend(edited.map(|(node, path)| (node.to_owned(), path.to_owned())));
    }
}
