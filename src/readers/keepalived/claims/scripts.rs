//! What the shell scripts of the folder do that concerns keepalived.

use rustc_hash::{FxHashMap, FxHashSet};

use crate::readers::folder::{Folder, Tree};
use crate::readers::shell::Command;
use crate::system::Fact;

/// What the folder's scripts tell about the commands of keepalived.
#[derive(Debug, Default)]
pub(in crate::readers::keepalived) struct Scripts {
    /// The names of files that mention HAProxy.
    about_haproxy: FxHashSet<String>,
    /// For each file name: whether every script with that name stops keepalived.
    pub(super) stopping: FxHashMap<String, bool>,
    /// Whether one adds the user with whose rights keepalived runs scripts by default.
    pub(super) add_user: bool,
}

impl Scripts {
    pub(in crate::readers::keepalived) fn of(folder: &Folder) -> Self {
        let mut scripts = Self { add_user: folder.names_script_user, ..Self::default() };
        for file in &folder.files {
            let text = match &file.tree {
                Tree::Shell(script) => script.print(),
                Tree::Dockerfile(file) => file.print(),
                _ => continue,
            };
            if let Some(name) = file.path.file_name().filter(|_| text.contains("haproxy")) {
                scripts.about_haproxy.insert(name.to_owned());
            }
            if let (Tree::Shell(script), Some(name)) = (&file.tree, file.path.file_name()) {
                *scripts.stopping.entry(name.to_owned()).or_insert(true) &= script.commands().any(stops);
            }
        }
        scripts
    }

    /// Whether a command may stop keepalived: the VIP then moves, whatever the weight of the check is.
    pub(super) fn stop_keepalived(&self, command: &Fact<String>) -> bool {
        let mut words = command.known().into_iter().flat_map(|command| command.split_whitespace());
        words.any(|word| self.stopping.get(word.rsplit('/').next().unwrap_or(word)) == Some(&true))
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

/// Whether a command is like `systemctl stop keepalived`, `/etc/init.d/keepalived stop` or `pkill keepalived`.
pub(super) fn stops(command: Command<'_>) -> bool {
    let Some(call) = command.invocations().pop() else { return false };
    let has = |text: &str| {
        call.args
            .iter()
            .any(|word| word.raw().contains(text) || word.resolve().is_some_and(|word| word.value.contains(text)))
    };
    // Other signals reload, or only ask.
    let ends = || {
        let mut options = call.args.iter().map(|word| word.raw()).filter(|word| word.starts_with('-'));
        options.all(|option| {
            matches!(option, "-9" | "-15" | "-KILL" | "-TERM" | "-SIGKILL" | "-SIGTERM" | "-f" | "-q" | "-x")
        })
    };
    match call.program.as_str() {
        "keepalived" => has("stop"),
        "systemctl" | "service" | "supervisorctl" | "rc-service" | "docker" => has("stop") && has("keepalived"),
        "kill" | "killall" | "pkill" => {
            (has("keepalived") || call.args.last().is_some_and(|pid| pid.is("1"))) && ends()
        }
        "reboot" | "shutdown" | "poweroff" | "ifdown" => true,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::source::SourceMap;

    #[test]
    fn only_commands_that_end_keepalived_count() {
        for (line, expected) in [
            ("killall -0 haproxy || sudo systemctl stop keepalived", true),
            ("pidof haproxy || kill $(cat /run/keepalived.pid)", true),
            ("[ $# -eq 0 ] && /etc/init.d/keepalived stop", true),
            ("killall -s 0 haproxy 2>> /var/log/keepalived.log", false),
            ("systemctl stop haproxy >> /var/log/keepalived.log", false),
            ("pkill -HUP keepalived", false),
            ("echo \"do not stop keepalived\"", false),
        ] {
            let mut sources = SourceMap::new();
            let id = sources.add("check.sh", line).unwrap();
            let (script, _) = crate::readers::shell::read(sources.get(id));
            assert_eq!(script.commands().any(stops), expected, "{line}");
        }
    }
}
