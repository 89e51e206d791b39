//! The tasks of Ansible's modules for Compose, as commands.

use camino::Utf8Path;
use rustc_hash::FxHashMap;

use super::commands::{Command, Commands, Verb};
use super::lines::{BETWEEN_WORDS, expanded};
use crate::readers::among;

const MODULES: &str = "docker_compose docker_compose_v2 docker_service";

/// The parameters that hacc follows, or that do not change which containers run.
const FOLLOWED: &str = "api_version assume_yes build check_files_existing debug dependencies docker_host files \
    ignore_build_events nocache project_name project_src pull recreate remove_images remove_orphans remove_volumes \
    renew_anon_volumes restarted services state stopped timeout wait wait_timeout";

/// How many lines before and after the name of a module can belong to its task or block.
const AROUND: usize = 500;

/// The same for tasks that mean one project. In another role, a variable or a relative path can mean another.
fn project_key(source: &Utf8Path, project_src: &str) -> String {
    if project_src.trim_start_matches(['"', '\'']).starts_with('/') && !project_src.contains('{') {
        return project_src.to_owned();
    }
    let is_of_role = |folder: &&Utf8Path| folder.file_name().is_some_and(|name| among("handlers tasks", name));
    let role = source.ancestors().find(is_of_role).unwrap_or(source).parent();
    format!("{}:{project_src}", role.map_or("", Utf8Path::as_str))
}

impl Commands {
    /// Adds an `up` for each task that does more than start or stop the default files as a whole.
    pub(super) fn add_tasks(&mut self, text: &str, context: &Command) {
        let lines: Vec<&str> = text.lines().map(|line| line.split('#').next().unwrap_or_default().trim_end()).collect();
        for (at, head) in lines.iter().enumerate() {
            let depth = indent(head);
            let Some((module, inline)) = head[depth..].split_once(':') else { continue };
            if !among(MODULES, module.trim_start_matches("community.docker.").trim_start_matches("community.general."))
            {
                continue;
            }
            let after = lines[at + 1..].iter().copied().take(AROUND).filter(|line| !line.is_empty());
            let (mut values, mut key) = (FxHashMap::<&str, String>::default(), "");
            for line in after.clone().take_while(|line| indent(line) > depth) {
                let (own, value) = line.split_once(':').unwrap_or((key, line));
                key = own.trim();
                values.entry(key).or_default().push_str(&value.replace(BETWEEN_WORDS, " "));
            }
            // A variable can have the name of a module.
            if !["project_src", "definition"].iter().any(|key| values.contains_key(key) || inline.contains(key)) {
                continue;
            }
            let words = |key: &str| -> Vec<String> {
                let value =
                    expanded(&values.get(key).map_or_default(|raw| raw.replace("{{", "${")), &FxHashMap::default());
                value.split_whitespace().filter(|word| *word != "-").map(str::to_owned).collect()
            };
            let has = |key: &str, list: &str| words(key).iter().any(|word| among(list, word));
            let (mut arguments, files) = (words("services"), words("files"));
            let stops = has("state", "absent stopped") || has("stopped", "true yes");
            if has("state", "restarted") || (stops && arguments.is_empty()) {
                continue;
            }
            let before = lines[..=at].iter().copied().rev().take(AROUND).filter(|line| !line.is_empty());
            let is_opaque = stops
                || !inline.is_empty()
                || values.keys().any(|key| !among(FOLLOWED, key))
                || ["dependencies", "files", "state", "stopped"]
                    .into_iter()
                    .any(|key| words(key).concat().contains('*'))
                || is_varied(before, depth, true)
                || is_varied(after, depth, false);
            let written = values.get("project_src").map_or_default(|written| written.replace(' ', ""));
            let written = project_key(&context.source, &written);
            if !is_opaque && arguments.is_empty() && files.is_empty() {
                self.started_whole.insert(written);
                continue;
            }
            let is_alone = !arguments.is_empty() && has("dependencies", "false no");
            arguments.insert(0, "up".to_owned());
            arguments.extend(is_alone.then(|| "--no-deps".to_owned()));
            let (folder, project_src) = (words("project_src").join(" "), Some(written));
            let (verb, amends) = (Verb::Up, stops || values.contains_key("scale"));
            let command = Command { folder, files, verb, amends, is_opaque, arguments, project_src, ..context.clone() };
            self.all.entry(command).or_insert(at + 1);
        }
    }
}

fn indent(line: &str) -> usize {
    line.len() - line.trim_start_matches([' ', '-']).len()
}

/// Whether the task, or a block around it, has a condition, a loop or more variables. `lines` lead away from its module.
fn is_varied<'t>(lines: impl Iterator<Item = &'t str>, mut depth: usize, is_upwards: bool) -> bool {
    for line in lines {
        let own = indent(line);
        if own > depth {
            continue;
        }
        // Below the module, a dash begins another task.
        let is_first = line.trim_start().starts_with('-');
        let key = line[own..].split(':').next().unwrap_or_default();
        if (is_upwards || !is_first) && (among("args environment loop when", key) || key.starts_with("with_")) {
            return true;
        }
        depth = own.saturating_sub(usize::from(is_first));
    }
    false
}
