//! What a text changes around its commands: variables, files and containers. hacc does not know which of its lines run, so all count.

use std::collections::{BTreeMap, BTreeSet};

use camino::Utf8Path;
use memchr::memmem;

use super::lines::{BETWEEN_WORDS, is_in_name};
use crate::readers::among;

/// direnv and mise export the variables of these files to each command in their folder, and below it.
pub(super) const EXPORTERS: [&str; 3] = [".envrc", ".mise.toml", "mise.toml"];

/// The words with which shells, Make, direnv, mise, Task, Just and systemd take variables from another file.
const LOADERS: &str = "-include . EnvironmentFile _.file _.source dotenv dotenv-filename dotenv-path dotenv: \
    dotenv_if_exists eval include source source_env source_env_if_exists";

/// What scripts often load, and what has no variable of a project.
const UNRELATED: [&str; 3] = ["/activate", "/etc/os-release", "ssh-agent"];

/// The verbs of Docker and Compose that can stop a container, and those whose arguments only look so.
const VERBS: &str = "down exec image kill network pause rm run start stop volume";

#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the text")]
pub(super) struct Changes {
    /// The variables that it sets. `*`: it can set any.
    pub variables: BTreeSet<String>,
    /// The names of the files that it writes.
    pub files: BTreeSet<String>,
    /// Whether it changes the settings or the networks of containers.
    pub has_update: bool,
    /// The services and containers that it stops, each with the first line. `*`: any.
    pub stopped: BTreeMap<String, usize>,
    /// See [`is_runner`].
    pub is_runner: bool,
    /// Whether it runs another script or a task runner, which gets its variables.
    pub has_call: bool,
    /// The paths of the shell scripts that it runs, other than tests.
    pub scripts: BTreeSet<String>,
    /// Whether it has stopped all services so far.
    has_ended: bool,
    /// Whether it stops brokers, and starts none.
    leaves_brokers: bool,
}

/// Whether a text is a script, the file of a task runner, or a job of CI.
pub(super) fn is_runner(path: &Utf8Path, text: &str) -> bool {
    /// Before the commands of CI services and of Task. Translations are large, and have other keys.
    const KEYS: [&str; 7] = [" bash:", " commands:", " run:", " script:", "_script:", "\nscript:", "\ntasks:"];
    let name = path.file_name().unwrap_or_default().to_ascii_lowercase();
    let has_ending = |list: &str| path.extension().is_some_and(|end| among(list, end));
    text.starts_with("#!")
        || EXPORTERS.contains(&name.as_str())
        || among("composer.json deno.json gnumakefile jenkinsfile justfile makefile package.json", &name)
        || has_ending("bash bat cmd mk ps1 service sh")
        || (has_ending("yaml yml") && KEYS.iter().any(|key| memmem::find(text.as_bytes(), key.as_bytes()).is_some()))
}

impl Changes {
    pub fn new(path: &Utf8Path, text: &str) -> Self {
        let leaves_brokers = text.contains("stop_app") && !text.contains("start_app");
        let mut own = Self { is_runner: is_runner(path, text), leaves_brokers, ..Self::default() };
        // A task of Ansible names its container in another line.
        if text.contains("docker_container") && ["absent", "stopped"].iter().any(|state| text.contains(state)) {
            for (number, line) in (1..).zip(text.lines()) {
                let name = line.trim().strip_prefix("name:").map(|name| name.trim_matches(BETWEEN_WORDS));
                own.note_stops(name.map(|name| if name.contains("{{") { "*" } else { name }), number);
            }
        }
        own
    }

    pub fn add_assignments(&mut self, line: &str) {
        let names = line.rsplit('=').skip(1).filter_map(|before| before.rsplit(|c| !is_in_name(c)).next());
        self.variables.extend(names.map(str::to_owned));
    }

    /// `line`: the written one, with the values of its variables.
    pub fn add_line(&mut self, written: &str, line: &str) {
        let line = line.split(" #").next().unwrap_or_default();
        let parts = || line.split([';', '&', '|']);
        // Compose reads `.env` too.
        let has_env = || written.split(|c| !is_in_name(c) && c != '.').any(|word| word == ".env");
        let loads = parts().any(loads_variables) || (written.contains("export $") && !has_env());
        if loads && !UNRELATED.iter().any(|part| written.contains(part)) {
            self.variables.insert("*".to_owned());
        }
        self.files.extend(parts().flat_map(written_by).flatten().map(str::to_owned));
        self.has_update |=
            ["container update", "docker update", "network disconnect"].iter().any(|of| line.contains(of));
        let scripts = parts().filter_map(script_of).filter(|path| !path.contains("test") && !path.contains("e2e"));
        self.scripts.extend(scripts.map(str::to_owned));
        self.has_call |= written.contains("$(MAKE)")
            || line.split(BETWEEN_WORDS).any(|word| {
                word.starts_with("./") || word.contains(".sh") || among("just make mise npm pnpm task yarn", word)
            });
    }

    /// Notes the containers that a command stops. People wrap Docker in variables and functions, so a name counts after any program.
    pub fn add_stop(&mut self, words: &[&str], number: usize) {
        let is_docker = |word: &&str| {
            ["compose", "docker", "podman"].iter().any(|end| word.trim_end_matches(".exe").ends_with(end))
        };
        let program = words.iter().position(is_docker);
        let unknown = program.map(|at| at + 1).filter(|at| words.get(*at) == Some(&"*"));
        let known = (program.unwrap_or(0)..words.len()).find(|at| among(VERBS, words[*at]));
        let Some(at) = known.or(unknown) else { return };
        let (verb, after) = (words[at], &words[at + 1..]);
        let has = |list: &str| words.iter().any(|word| among(list, word));
        let may_be_docker = program.is_some() || words[..at].contains(&"*");
        let is_name = |n: &usize| !words[*n].starts_with('-') && !among("--signal --time --timeout -t", words[n - 1]);
        let names = (at + 1..words.len()).filter(is_name).map(|n| words[n]).chain(has("xargs").then_some("*"));
        let mut names: Vec<&str> = names
            .map(|name| if name.contains(['*', '{']) || name.starts_with(['%', '@']) { "*" } else { name })
            .collect();
        let stops = match verb {
            _ if after.iter().any(|word| word.contains("HUP") || word.contains("USR")) => false,
            "exec" => has("forget_cluster_node kill leave shutdown stop") || (self.leaves_brokers && has("stop_app")),
            "rm" => may_be_docker && after.iter().any(|word| word.starts_with('-') && word.contains(['f', 's'])),
            "down" | "*" => may_be_docker,
            "kill" | "pause" | "stop" => program.is_some() || !has("service services systemctl"),
            _ => false,
        };
        // `kill $PID` is for no container.
        names.retain(|name| *name != "*" || (verb != "*" && (program.is_some() || (may_be_docker && verb == "stop"))));
        if stops {
            // The end of all services is no loss of a member, unless only some return.
            self.has_ended |= may_be_docker && verb == "stop" && names.is_empty();
            self.note_stops(names, number);
        } else if may_be_docker && verb == "start" && self.has_ended && !names.is_empty() {
            self.note_stops(["*"], number);
        }
    }

    pub fn note_stops<'n>(&mut self, names: impl IntoIterator<Item = &'n str>, number: usize) {
        for name in names {
            // Compose makes `shop-mq1-1` of the service `mq1`.
            let stem = name.rsplit_once(['-', '_']).filter(|(_, last)| last.parse::<u32>().is_ok());
            let stem = stem.map_or("", |(stem, _)| stem);
            let ends = stem.rmatch_indices(['-', '_']).take(4).map(|(start, _)| &stem[start + 1..]);
            for name in ends.chain([name]) {
                self.stopped.entry(name.to_owned()).or_insert(number);
            }
        }
    }
}

/// Whether a command takes variables from a file other than `.env`, which Compose reads too.
fn loads_variables(command: &str) -> bool {
    let words = command.split(BETWEEN_WORDS).filter(|word| !word.is_empty() && *word != ":");
    let mut words = words.skip_while(|word| among("- do else run: set then", word));
    let Some(first) = words.next().filter(|first| among(LOADERS, first)) else { return false };
    // The list of Task can be in the next lines.
    words.next().map_or(first == "dotenv:", |file| !among(".env ./.env */.env -*/.env -.env", file))
}

/// The path of the shell script that a command runs.
fn script_of(command: &str) -> Option<&str> {
    let words = command.split(BETWEEN_WORDS).filter(|word| !word.is_empty());
    let mut words = words.skip_while(|word| among("- do else exec run: sudo then", word));
    let first = words.next()?;
    let is_script = first.contains('/') && Utf8Path::new(first).extension() == Some("sh");
    if among("bash sh", first) {
        words.next().filter(|word| !word.starts_with('-'))
    } else {
        is_script.then_some(first)
    }
}

/// The names of the files that a command writes: by a redirection, and by its arguments.
fn written_by(command: &str) -> [Option<&str>; 2] {
    let (before, redirected) = command.split_once('>').unwrap_or((command, ""));
    let redirected = redirected.split(BETWEEN_WORDS).map(|word| word.trim_matches('>')).find(|word| !word.is_empty());
    let before = before.strip_suffix(" 2").unwrap_or(before);
    let words: Vec<&str> = before.split(BETWEEN_WORDS).filter(|word| !word.is_empty()).collect();
    let has = |list: &str| words.iter().any(|word| among(list, word));
    let is_edit =
        has("perl sed yq") && words.iter().any(|word| ["--in", "-i", "-pi"].iter().any(|of| word.starts_with(of)));
    let target = match words[..] {
        [.., source, target] if has("cp install ln mv") => {
            // Into a folder, a file is copied with its own name.
            let name = if name_of(target).trim_matches('.').contains('.') || name_of(target) == ".env" {
                name_of(target)
            } else {
                name_of(source)
            };
            // A copy of the project's own file to another place changes nothing.
            let is_sent = target.starts_with(['/', '~']) || !source.trim_start_matches("./").contains('/');
            (!is_sent || name != name_of(source)).then_some(name)
        }
        [.., target] if is_edit || has("tee") => Some(name_of(target)),
        _ => words.windows(2).find(|pair| has("curl wget") && among("-O -o", pair[0])).map(|pair| name_of(pair[1])),
    };
    let is_example = |name: &&str| {
        words
            .iter()
            .any(|word| name_of(word).strip_prefix(*name).is_some_and(|end| among(".dist .example .sample", end)))
    };
    [redirected.map(name_of), target].map(|name| name.filter(|name| !is_example(name)))
}

fn name_of(path: &str) -> &str {
    path.rsplit('/').next().unwrap_or(path)
}
