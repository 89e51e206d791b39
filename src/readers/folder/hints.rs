//! What texts of any format tell about how the files are used: scripts, a Makefile, a README, `.env`.

use std::collections::{BTreeMap, BTreeSet};

use camino::{Utf8Path, Utf8PathBuf};
use memchr::memmem;

use crate::readers::started::Commands;

/// The hints of all files.
#[derive(Clone, Debug, Default)]
pub(super) struct Hints {
    pub nonlocal_bind: NonlocalBind,
    pub broker_setup: crate::readers::rabbitmq::setup::Setup,
    pub names_script_user: bool,
    pub commands: Commands,
    /// The names of the `.js` files that texts about MongoDB mention.
    pub mongo_scripts: BTreeSet<String>,
}

impl Hints {
    pub fn add(&mut self, path: &Utf8Path, text: &str) {
        self.add_without_commands(path, text);
        self.commands.add(path, text);
    }

    pub fn add_without_commands(&mut self, path: &Utf8Path, text: &str) {
        self.broker_setup.add(text);
        let has = |part: &str| memmem::find(text.as_bytes(), part.as_bytes()).is_some();
        self.nonlocal_bind.add(path, has("ip_nonlocal_bind") && text.lines().any(allows_nonlocal_bind));
        self.names_script_user |= has("keepalived_script");
        if has("mongo") && has(".js") {
            let words = text.split(|c: char| !c.is_alphanumeric() && !"._-".contains(c));
            self.mongo_scripts
                .extend(words.filter(|word| Utf8Path::new(word).extension() == Some("js")).map(str::to_owned));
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
