//! What texts of any format tell about how the files are used: scripts, a Makefile, a README, `.env`.

use std::collections::BTreeSet;

use camino::{Utf8Path, Utf8PathBuf};
use memchr::memmem;

/// The hints of all files.
#[derive(Clone, Debug, Default)]
pub(super) struct Hints {
    /// See [`Folder::nonlocal_bind`](super::Folder::nonlocal_bind).
    pub nonlocal_bind: Option<bool>,
    /// See [`Folder::starts_all`](super::Folder::starts_all).
    pub starts_all: Option<bool>,
    pub broker_setup: crate::adopt::rabbitmq::setup::Setup,
    pub stacks: BTreeSet<Stack>,
}

/// Compose files that are started together.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Stack {
    /// The folder of the file that says so.
    pub folder: Utf8PathBuf,
    /// Their paths as they are written, without variables at the start.
    pub files: Vec<String>,
    /// Whether Compose takes them if no file is named: `COMPOSE_FILE` in `.env`.
    pub is_default: bool,
}

impl Hints {
    pub fn add(&mut self, path: &Utf8Path, text: &str) {
        self.broker_setup.add(text);
        let has = |part: &str| memmem::find(text.as_bytes(), part.as_bytes()).is_some();
        if has("ip_nonlocal_bind") && text.lines().any(allows_nonlocal_bind) {
            self.nonlocal_bind = Some(true);
        } else if path.as_str().contains("sysctl") && path.extension() == Some("conf") {
            self.nonlocal_bind.get_or_insert(false);
        }
        if !has("compose") && !has("COMPOSE") && !has("stack deploy") {
            return;
        }
        for line in text.replace("\\\n", " ").replace("; ", "\n").split(['\n', '&', '|']) {
            self.starts_all = self.starts_all.max(starts_all(line));
            let files = compose_files(line);
            if !files.is_empty() {
                let is_default = path.file_name() == Some(".env") && line.starts_with("COMPOSE_FILE");
                self.stacks.insert(Stack { folder: path.parent().unwrap_or(path).to_owned(), files, is_default });
            }
        }
    }
}

fn allows_nonlocal_bind(line: &str) -> bool {
    let Some((before, after)) = line.split_once("ip_nonlocal_bind") else { return false };
    !before.trim_start().starts_with(['#', ';'])
        && !after.trim_start_matches([' ', '=', ':', '"', '\'']).starts_with('0')
}

/// Whether a `compose up` in this line names no service.
fn starts_all(line: &str) -> Option<bool> {
    let command =
        line.split_once("compose ").or_else(|| line.split_once("COMPOSE"))?.1.split(['`', '#', '>']).next()?;
    let mut words = command.split_whitespace().skip_while(|word| *word != "up");
    words.next()?;
    // A wrapper passes names in a variable. `always` belongs to `--pull`.
    let is_name = |word: &str| word.starts_with(char::is_alphabetic) || word.contains(['$', '{']);
    Some(!words.any(|word| is_name(word) && !word.contains('=') && word != "always"))
}

/// The files of `-f a.yml -f b.yml` or `COMPOSE_FILE=a.yml:b.yml`.
fn compose_files(line: &str) -> Vec<String> {
    if !line.contains(".y") {
        return Vec::new();
    }
    let is_list = line.contains("COMPOSE_FILE");
    let words = || line.split([' ', '\t', '\r', '=', ':', ';', '"', '\'', '`']).filter(|word| !word.is_empty());
    let named = words().zip(words().skip(1)).filter(|(flag, path)| {
        (is_list || matches!(*flag, "-f" | "--file" | "-c" | "--compose-file"))
            && matches!(Utf8Path::new(path).extension(), Some("yml" | "yaml"))
    });
    let plain = |path: &str| path.split('/').skip_while(|part| part.contains('$')).collect::<Vec<_>>().join("/");
    named.map(|(_, path)| plain(path)).collect()
}
