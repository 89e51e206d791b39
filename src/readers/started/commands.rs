//! The commands for Compose and Swarm in texts of any format. An unknown value becomes `*`.
//!
//! Quotes are dropped, and a command counts after any words. So `sudo`, `env`, `ssh`, `sh -c` and the like need no list.

use std::collections::{BTreeMap, BTreeSet};

use camino::{Utf8Path, Utf8PathBuf};
use memchr::memmem;
use rustc_hash::FxHashMap;

use super::changes::{self, Changes};
use super::lines::{BETWEEN_WORDS, LONGEST, assignment, expanded, joined, without_redirects};
use super::{MANUALS, programs};
use crate::readers::among;
use crate::readers::names::clean;
use crate::readers::shell::is_shell;

/// The other options before the verb that take a value.
const WITH_VALUE: &str =
    "--ansi --context --host --log-level --parallel --profile --progress --project-directory --project-name -H -p";

/// What a command does with its files; the strongest evidence first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Verb {
    Deploy,
    Up,
    /// It needs them running, or what it does is unknown.
    Use,
    Run,
    Build,
    /// `pull` or `config`.
    Check,
    /// It only names them, as the value of a variable does.
    Name,
}

/// One command, without its line.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about the command")]
pub(super) struct Command {
    /// The file that has it.
    pub source: Utf8PathBuf,
    /// Where it runs, from the folder of that file.
    pub folder: String,
    /// Without any, Compose takes the default files.
    pub files: Vec<String>,
    pub verb: Verb,
    pub env_files: Vec<String>,
    /// Whether a variable or `xargs` may add arguments.
    pub has_more: bool,
    /// Whether it is `COMPOSE_FILE` of a `.env`, which replaces the default files.
    pub is_default: bool,
    /// Whether its file also has `docker service update` or `docker service scale`; or a task stops or scales services.
    pub amends: bool,
    /// Whether hacc sees only that it starts Compose, but not how.
    pub is_opaque: bool,
    /// Whether it is no sign of a start: it is commented out, or it only stops or inspects containers.
    pub is_idle: bool,
    /// Its words from `up`, `run`, `create` or `start` on, or only `scale`. Other commands have none.
    pub arguments: Vec<String>,
    /// For a task of Ansible, its folder as it is written.
    pub project_src: Option<String>,
    /// Whether it is in a text for people: a manual, or a message of a script.
    pub is_manual: bool,
}

/// The commands of all texts.
#[derive(Clone, Debug, Default)]
pub(in crate::readers) struct Commands {
    /// Each with its first line.
    pub(super) all: BTreeMap<Command, usize>,
    /// Whether a text has `docker stack deploy`.
    pub(super) deploys: bool,
    /// The `project_src` of the tasks of Ansible that start all services.
    pub(super) started_whole: BTreeSet<String>,
    pub(super) changes: BTreeMap<Utf8PathBuf, Changes>,
}

/// What the lines of a text have defined so far.
#[derive(Default)]
struct Scope {
    variables: FxHashMap<String, String>,
    /// The words that an alias, or a function that passes its arguments to Compose, stands for.
    wrappers: FxHashMap<String, String>,
    /// The function that the present line is in.
    function: Option<String>,
}

impl Scope {
    fn wrap(&mut self, name: &str, words: &[&str]) {
        let words = words.join(" ");
        if words.len() <= LONGEST {
            self.wrappers.insert(name.to_owned(), words);
        }
    }
}

impl Commands {
    /// Whether a file can have a command. Programs and manuals are many, and only count if they name Compose.
    pub fn can_be_in(path: &Utf8Path, text: &[u8]) -> bool {
        // `ompose` in UTF-16 is for PowerShell.
        let parts = ["ompose", "COMPOSE", "stack deploy", "o\0m\0p\0o\0s\0e"];
        !path.extension().is_some_and(|end| among(MANUALS, end) || among(programs::PROGRAMS, end))
            || parts.iter().any(|part| memmem::find(text, part.as_bytes()).is_some())
    }

    /// Adds the commands of other texts.
    pub fn append(&mut self, other: Self) {
        self.all.extend(other.all);
        self.deploys |= other.deploys;
        self.started_whole.extend(other.started_whole);
        self.changes.extend(other.changes);
    }

    pub fn add(&mut self, path: &Utf8Path, text: &str) {
        let has = |part: &str| memmem::find(text.as_bytes(), part.as_bytes()).is_some();
        let signs = ["ompose", "COMPOSE", "stack deploy", "docker ", "docker_", "podman "];
        if !Self::can_be_in(path, text.as_bytes()) || !(changes::is_runner(path, text) || signs.into_iter().any(has)) {
            return;
        }
        let context = Command {
            source: path.to_owned(),
            folder: String::new(),
            files: Vec::new(),
            verb: Verb::Name,
            env_files: Vec::new(),
            has_more: false,
            is_default: false,
            amends: has("service update") || has("service scale"),
            is_opaque: false,
            is_idle: false,
            arguments: Vec::new(),
            project_src: None,
            is_manual: false,
        };
        let opaque = if programs::is_program(path, text) {
            let [start, stop] = programs::start_and_stop(path, text);
            if let Some(number) = stop {
                self.changes.entry(path.to_owned()).or_default().note_stops(["*"], number);
            }
            start
        } else {
            if has("docker_compose") || has("docker_service") {
                self.add_tasks(text, &context);
            }
            self.add_lines(path, text, context.clone());
            programs::resource(text)
        };
        if let Some(number) = opaque {
            let (arguments, files) = (vec!["up".to_owned()], programs::mentioned(text));
            self.all.insert(Command { files, verb: Verb::Up, is_opaque: true, arguments, ..context }, number);
        }
    }

    fn add_lines(&mut self, path: &Utf8Path, text: &str, mut context: Command) {
        let has = |part: &str| memmem::find(text.as_bytes(), part.as_bytes()).is_some();
        self.deploys |= has("stack deploy");
        let name = path.file_name().unwrap_or_default();
        let is_make = name.eq_ignore_ascii_case("makefile") || path.extension() == Some("mk");
        // In a manual, `#` is a prompt. The comments of a Compose file tell how to start it.
        let is_manual = path.extension().is_some_and(|end| end == "txt" || among(MANUALS, end));
        let (mut scope, mut changes) = (Scope::default(), Changes::new(path, text));
        let is_compose = text.starts_with("services:") || has("\nservices:");
        let explains = is_manual || (!changes.is_runner && (is_compose || !name.contains(char::is_lowercase)));
        context.is_manual = explains;
        for (number, written) in joined(text) {
            let line = written.trim_start_matches([' ', '\t', '#', '@', '>']);
            let is_comment = written.trim_start().starts_with('#');
            context.is_idle = is_comment && !explains;
            // Make starts a shell for each line, and the blocks of a manual stand alone.
            if is_make || line.starts_with("```") || line.starts_with("- ") {
                context.folder.clear();
            }
            let line = match line.find("docker") {
                _ if line.len() <= LONGEST => line.to_owned(),
                Some(at) if changes.is_runner => format!("{} *", &line[at..line.floor_char_boundary(at + LONGEST)]),
                _ => continue,
            };
            // In a manual, stars are emphasis, and `<name>` is unknown. Jinja, Just and Task write a variable as `{{NAME}}`.
            let line = if is_manual { line.replace('*', " ").replace(" <", " * <") } else { line };
            let line = line.replace("{{ [", "[").replace("${{", "{{").replace("{{", "${");
            // A caller or another branch can give the services of a command other values.
            for verb in [" up ", " stop ", " kill ", " pause ", " down "].into_iter().filter(|_| !explains) {
                let Some((before, after)) = line.split_once(verb) else { continue };
                let services = after.split([';', '&', '|']).next().unwrap_or_default().replace(":-", ":");
                if services.contains('$') {
                    let parts = [expanded(before, &scope.variables), expanded(&services, &FxHashMap::default())];
                    self.add_line(&parts.join(verb), number, &mut context.clone(), &mut scope, &mut changes);
                }
            }
            let line = expanded(&line, &scope.variables);
            // Backticks add arguments, and so does the next line of PowerShell.
            let line = if explains { line } else { line.replace(" `", " * `") };
            if let Some((key, value)) = assignment(&line, is_make, &scope.variables) {
                if key == "COMPOSE_FILE" {
                    let verb = if name.contains("env") { Verb::Up } else { Verb::Name };
                    let (files, is_default) = (listed(&value), name == ".env" && !is_comment);
                    self.all.entry(Command { files, verb, is_default, ..context.clone() }).or_insert(number);
                } else if key == "working-directory" {
                    context.folder.clone_from(&value);
                }
                if !is_comment && value.len() <= LONGEST {
                    scope.variables.insert(key.to_owned(), value);
                }
            }
            if !context.is_idle && (!explains || line.contains("compose ")) {
                changes.add_assignments(&line);
            }
            if !is_comment && !explains {
                changes.add_line(&written, &line);
            }
            if let Some((function, _)) = line.split_once("()") {
                scope.function = function.split_whitespace().next_back().map(str::to_owned);
            }
            self.add_line(&line, number, &mut context, &mut scope, &mut changes);
            if line.trim_end().ends_with('}') {
                scope.function = None;
            }
        }
        changes.variables.extend(scope.variables.into_keys().filter(|_| !explains));
        self.changes.insert(path.to_owned(), changes);
    }

    /// Adds the commands of a line, and follows its `cd`.
    fn add_line(&mut self, line: &str, number: usize, context: &mut Command, scope: &mut Scope, changes: &mut Changes) {
        let (explains, is_shown) = (context.is_manual, !line.contains(['|', '>']));
        let (mut outer, line) = (None, without_redirects(line));
        for part in line.split([';', '&', '|', '`', '#', '<', '>', '(', ')']) {
            let words = part.split(BETWEEN_WORDS).filter(|word| !word.is_empty()).map(without_period);
            let words: Vec<&str> = words.skip_while(|word| among("- $ run: sudo", word)).collect();
            let first = words.iter().position(|word| !among("! do else if then {", word)).unwrap_or(0);
            let wrapped = words.get(first).and_then(|name| scope.wrappers.get(*name)).cloned();
            let words: Vec<&str> = match &wrapped {
                Some(wrapped) => wrapped.split(' ').chain(words[first + 1..].iter().copied()).collect(),
                None => words,
            };
            let is_message = is_shown && words.get(first).is_some_and(|word| among("Write-Host echo printf", word));
            context.is_manual = explains || is_message;
            if !context.is_idle && !context.is_manual {
                changes.add_stop(&words, number);
            }
            if let ["alias", name, rest @ ..] = words.as_slice() {
                scope.wrap(name, rest);
            }
            if let ["cd" | "pushd", folder, ..] | [.., "cd", folder] = words[..] {
                // Behind a wrapper or in parentheses, it is for another shell.
                if outer.is_none() && (!among("cd pushd", words[0]) || line.contains("(cd ")) {
                    outer = Some(context.folder.clone());
                }
                let from =
                    if folder.starts_with("..") && context.folder.len() < LONGEST { &*context.folder } else { "" };
                context.folder = Utf8Path::new(from).join(folder).into_string();
            } else if words == ["popd"] {
                context.folder.clear();
            } else if let Some(mut command) = context.with(&words) {
                if let (Some(name), [rest @ .., "*"]) = (scope.function.clone(), words.as_slice())
                    && command.verb == Verb::Use
                    && command.has_more
                    && !command.is_idle
                {
                    scope.wrap(&name, rest);
                }
                let own = words.windows(2).find(|pair| pair[0] == "COMPOSE_FILE").map(|pair| pair[1]);
                if command.files.is_empty() {
                    let set = scope.variables.get("COMPOSE_FILE").map(String::as_str);
                    command.files = own.or(set).map_or_default(listed);
                }
                // Before a program, an assignment is only for that program.
                if matches!(words[..], ["COMPOSE_FILE", file, ..] if !file.starts_with('-')) {
                    scope.variables.remove("COMPOSE_FILE");
                }
                // An unknown file, or standard input, can be the default one.
                if command.verb == Verb::Up && (command.files == ["*"] || command.files == ["-"]) {
                    (command.files, command.has_more) = (Vec::new(), true);
                }
                self.all.entry(command).or_insert(number);
            }
        }
        context.is_manual = explains;
        if let Some(folder) = outer {
            context.folder = folder;
        }
    }
}

impl Command {
    /// The command of these words. People wrap Compose in variables and functions, so `-f` with a Compose file counts after any program.
    fn with(&self, words: &[&str]) -> Option<Self> {
        let is_stack = words.windows(2).any(|pair| matches!(pair, ["stack", "deploy" | "up"]));
        let program =
            words.iter().position(|word| *word == "compose" || word.trim_end_matches(".exe").ends_with("-compose"));
        // `$TOOL up -d`
        let program = program.or_else(|| words.windows(3).position(|three| matches!(three, ["*", "up", "-d"])));
        let is_file =
            |at: &usize| among("-f --file -c --compose-file", words[*at]) && (*at == 0 || !is_shell(words[at - 1]));
        let start = program.filter(|_| !is_stack).map(|at| at + 1).or_else(|| (0..words.len()).find(is_file))?;
        let mut command = self.clone();
        command.has_more = (words[..start].last() == Some(&"*") && start > 1) || words[..start].contains(&"xargs");
        let mut rest = words[start..].iter().copied();
        while let Some(word) = rest.next() {
            match word {
                "-f" | "--file" | "-c" | "--compose-file" => {
                    // The quotes are gone, so a path with blanks ends at its extension.
                    let mut parts = rest.clone().take(4).take_while(|part| !part.starts_with(['-', '*']));
                    let length = parts.position(|part| part.contains(".y")).unwrap_or(0) + 1;
                    let path = rest.by_ref().take(length).collect::<Vec<_>>().join(" ");
                    command.files.extend((!path.is_empty()).then_some(path));
                }
                "--env-file" => command.env_files.extend(rest.next().map(str::to_owned)),
                "--project-directory" if !words.iter().any(|word| among("-f --file", word)) => {
                    rest.next().unwrap_or_default().clone_into(&mut command.folder);
                }
                _ if among(WITH_VALUE, word) => {
                    rest.next();
                }
                // It stands for further options, or for the verb of a wrapper.
                "*" => (command.has_more, command.verb) = (true, Verb::Use),
                _ if word.starts_with('-') || is_stack => {}
                _ => {
                    command.verb = match word {
                        "up" => Verb::Up,
                        "run" => Verb::Run,
                        "build" | "push" | "bake" => Verb::Build,
                        "config" | "pull" => Verb::Check,
                        _ if among("start restart create scale watch exec logs ps stop down kill", word) => Verb::Use,
                        _ => command.verb,
                    };
                    command.is_idle |= among("exec logs ps stop down kill", word);
                    if among("up run create start", word) {
                        let is_held = word == "up" && rest.clone().any(|word| word == "--no-start");
                        let verb = if is_held { "create" } else { word };
                        command.arguments = [verb].into_iter().chain(rest.clone()).map(str::to_owned).collect();
                    } else if word == "scale" {
                        command.arguments = vec![word.to_owned()];
                    }
                    break;
                }
            }
        }
        if is_stack {
            command.verb = Verb::Deploy;
        }
        // The paths in the files then begin in another folder.
        let moved = words.windows(2).find(|pair| pair[0] == "--project-directory").map(|pair| pair[1]);
        if let Some((to, file)) = moved.zip(command.files.first()) {
            command.has_more |= !to.contains('*') && clean(Utf8Path::new(to)) != clean(&Utf8Path::new(file).join(".."));
        }
        let is_compose = command.files.iter().any(|file| file.contains(".y"));
        // `echo "Using docker compose $VERSION"`
        let is_mention = command.verb == Verb::Use
            && command.has_more
            && words[..start].iter().any(|word| among("cp echo install ln mv printf", word));
        (is_compose || program.is_some() && command.verb != Verb::Name && !is_mention).then_some(command)
    }
}

/// A word without the end of its sentence.
fn without_period(word: &str) -> &str {
    word.strip_suffix('.').filter(|rest| rest.ends_with(char::is_alphanumeric)).unwrap_or(word)
}

fn listed(files: &str) -> Vec<String> {
    files.split([':', ';']).filter(|file| !file.is_empty()).map(str::to_owned).collect()
}
