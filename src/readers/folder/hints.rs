//! What texts of any format tell about how the files are used: scripts, a Makefile, a README, `.env`.

use std::collections::{BTreeMap, BTreeSet};

use camino::{Utf8Path, Utf8PathBuf};
use memchr::memmem;

/// The hints of all files.
#[derive(Clone, Debug, Default)]
pub(super) struct Hints {
    pub nonlocal_bind: NonlocalBind,
    /// See [`Folder::starts_all`](super::Folder::starts_all).
    pub starts_all: Option<bool>,
    pub broker_setup: crate::readers::rabbitmq::setup::Setup,
    pub names_script_user: bool,
    pub stacks: BTreeSet<Stack>,
    /// The names of the `.js` files that texts about MongoDB mention.
    pub mongo_scripts: BTreeSet<String>,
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
    /// Whether the command is `run`, which starts one service once.
    pub is_run: bool,
}

impl Hints {
    pub fn add(&mut self, path: &Utf8Path, text: &str) {
        self.broker_setup.add(text);
        let has = |part: &str| memmem::find(text.as_bytes(), part.as_bytes()).is_some();
        self.nonlocal_bind.add(path, has("ip_nonlocal_bind") && text.lines().any(allows_nonlocal_bind));
        self.names_script_user |= has("keepalived_script");
        if has("mongo") && has(".js") {
            let words = text.split(|c: char| !c.is_alphanumeric() && !"._-".contains(c));
            self.mongo_scripts
                .extend(words.filter(|word| Utf8Path::new(word).extension() == Some("js")).map(str::to_owned));
        }
        if !has("compose") && !has("COMPOSE") && !has("stack deploy") {
            return;
        }
        for line in text.replace("\\\n", " ").replace("; ", "\n").split(['\n', '&', '|']) {
            self.starts_all = self.starts_all.max(starts_all(line));
            let files = compose_files(line);
            if !files.is_empty() {
                let is_default = path.file_name() == Some(".env") && line.starts_with("COMPOSE_FILE");
                let after = line.rsplit(".y").next().unwrap_or_default().split_whitespace();
                let is_run = after.take_while(|word| *word != "up").any(|word| word == "run");
                let folder = path.parent().unwrap_or(path).to_owned();
                self.stacks.insert(Stack { folder, files, is_default, is_run });
            }
        }
    }
}

/// Where files let programs bind addresses that their machine lacks (`ip_nonlocal_bind`).
#[derive(Clone, Debug, Default)]
pub struct NonlocalBind {
    /// For each folder with sysctl files, whether one of them sets it.
    folders: BTreeMap<Utf8PathBuf, bool>,
    /// Whether any sysctl file sets it; `None`: there is none.
    any: Option<bool>,
    /// Whether a script or a note has it, which can be for every machine.
    everywhere: bool,
}

impl NonlocalBind {
    fn add(&mut self, path: &Utf8Path, allows: bool) {
        if !path.as_str().contains("sysctl") || path.extension() != Some("conf") {
            self.everywhere |= allows;
            return;
        }
        let is_inner =
            |at: &Utf8Path| matches!(at.file_name(), Some("etc" | "sysctl" | "sysctl.d" | "common" | "shared"));
        let folder = path.ancestors().skip(1).find(|at| !is_inner(at)).unwrap_or(path);
        *self.folders.entry(folder.to_owned()).or_default() |= allows;
        self.any = self.any.max(Some(allows));
    }

    /// Whether it is set on the machine of this file. `None`: no file has settings of the kernel.
    pub fn of(&self, file: &Utf8Path) -> Option<bool> {
        let own = file.ancestors().filter_map(|at| self.folders.get(at).copied()).max();
        if self.everywhere { Some(true) } else { own.or(self.any) }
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
