//! What the shell scripts of the folder do that concerns keepalived.

use rustc_hash::FxHashSet;

use crate::adopt::folder::{Folder, Tree};
use crate::system::Fact;

/// What the folder's scripts tell about the commands of keepalived.
#[derive(Debug, Default)]
pub(in crate::adopt::claims) struct Scripts {
    /// The names of files that mention HAProxy.
    about_haproxy: FxHashSet<String>,
    /// The names of scripts that stop keepalived.
    stopping: FxHashSet<String>,
    /// Whether one adds the user with whose rights keepalived runs scripts by default.
    pub(super) add_user: bool,
}

impl Scripts {
    pub(in crate::adopt::claims) fn of(folder: &Folder) -> Self {
        let mut scripts = Self::default();
        for file in &folder.files {
            let text = match &file.tree {
                Tree::Shell(script) => script.print(),
                Tree::Dockerfile(file) => file.print(),
                _ => continue,
            };
            scripts.add_user |= text.contains("keepalived_script");
            if let Some(name) = file.path.file_name().filter(|_| text.contains("haproxy")) {
                scripts.about_haproxy.insert(name.to_owned());
            }
            if let Some(name) = file.path.file_name().filter(|_| text.lines().any(stops)) {
                scripts.stopping.insert(name.to_owned());
            }
        }
        scripts
    }

    /// Whether a command may stop keepalived: the VIP then moves, whatever the weight of the check is.
    pub(super) fn stop_keepalived(&self, command: &Fact<String>) -> bool {
        let mut words = command.known().into_iter().flat_map(|command| command.split_whitespace());
        words.any(|word| self.stopping.contains(word.rsplit('/').next().unwrap_or(word)))
    }

    /// Whether a script with this name and command checks HAProxy.
    pub(super) fn check_haproxy(&self, name: &str, command: &Fact<String>) -> bool {
        let is_about = |text: &str| text.to_ascii_lowercase().contains("haproxy");
        let runs = |command: &String| {
            is_about(command)
                || command
                    .split_whitespace()
                    .any(|word| self.about_haproxy.contains(word.rsplit('/').next().unwrap_or(word)))
        };
        is_about(name) || command.known().is_some_and(runs)
    }
}

/// Whether a line of a script is like `systemctl stop keepalived`, `/etc/init.d/keepalived stop` or `pkill keepalived`.
fn stops(line: &str) -> bool {
    let words = || line.split('#').next().unwrap_or_default().split([' ', '\t', ';', '/', '.']);
    words().any(|word| word == "keepalived")
        && words().any(|word| matches!(word, "stop" | "killall" | "pkill"))
        && !words().any(|word| word == "-0")
}
