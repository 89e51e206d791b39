//! The commands for Compose and Swarm in texts of any format. An unknown value becomes `*`.
//!
//! Quotes are dropped, and a command counts after any words. So `sudo`, `env`, `ssh`, `sh -c` and the like need no list.

use std::collections::{BTreeMap, BTreeSet};

use camino::{Utf8Path, Utf8PathBuf};
use memchr::memmem;
use rustc_hash::FxHashMap;

use super::{MANUALS, MAX_COMPARED, programs};
use crate::readers::among;
use crate::readers::names::clean;
use crate::readers::shell::is_shell;

/// A longer line or value is no command that people write.
const LONGEST: usize = 2000;

/// direnv exports its variables to each command in its folder, and below it.
pub(super) const ENVRC: &str = ".envrc";

/// The other options before the verb that take a value.
const WITH_VALUE: &str =
    "--ansi --context --host --log-level --parallel --profile --progress --project-directory --project-name -H -p";

/// Editors and wikis turn the quotes of a manual into curly ones.
pub(super) const BETWEEN_WORDS: [char; 13] = [' ', '\t', '=', '"', '\'', ',', '[', ']', '“', '”', '„', '‘', '’'];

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
    /// Whether a script only prints it.
    pub is_message: bool,
    /// A number for each branch of an `if` or a `case` around it, from the outside in.
    pub branches: Vec<usize>,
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

/// What a text changes around its commands.
#[derive(Clone, Debug, Default)]
pub(super) struct Changes {
    /// The variables that it sets. `*`: it exports those of another file.
    pub variables: BTreeSet<String>,
    /// The names of the files that it writes.
    pub files: BTreeSet<String>,
    /// Whether it changes the settings or the networks of containers.
    pub has_update: bool,
    /// The services and containers that a recipe stops after its `up`, each with the line.
    pub stopped: BTreeMap<String, usize>,
}

/// What the lines of a text have defined so far.
#[derive(Default)]
struct Scope {
    variables: FxHashMap<String, String>,
    /// The words that an alias, or a function that passes its arguments to Compose, stands for.
    wrappers: FxHashMap<String, String>,
    /// The function that the present line is in.
    function: Option<String>,
    /// The word that ends the present here-document of a `cat`.
    message_end: Option<String>,
    /// How many branches have begun.
    branches: usize,
    /// What the present recipe has stopped since its `up`. `None`: it has no `up` so far.
    stopped: Option<BTreeMap<String, usize>>,
}

impl Scope {
    /// Follows the keyword of a shell or of Make with which these words begin.
    fn follow_branches(&mut self, words: &[&str], around: &mut Vec<usize>) {
        let first = words.first().copied().unwrap_or_default();
        if among("elif else endif esac fi", first) {
            around.pop();
        }
        let begins = among("else ifdef ifeq ifndef ifneq then", first) || (first == "case" && words.contains(&"in"));
        if begins && around.len() < MAX_COMPARED {
            self.branches += 1;
            around.push(self.branches);
        }
    }

    /// Follows a command that stops or starts containers.
    fn follow_stops(&mut self, words: &[&str], number: usize) {
        let is_program = |word: &str| ["compose", "docker", "podman"].iter().any(|end| word.ends_with(end));
        let mut rest = words.iter().copied().skip_while(|word| !is_program(word));
        let verbs = "down exec image kill network pause restart rm run start stop unpause up volume";
        let Some(verb) = rest.find(|word| among(verbs, word)) else { return };
        // `down $(ARGS)` passes options on.
        let names: Vec<&str> = rest.filter(|word| !word.starts_with('-') && (verb != "down" || *word != "*")).collect();
        if verb == "up" {
            self.stopped.get_or_insert_default();
        }
        let Some(stopped) = &mut self.stopped else { return };
        if among("restart start unpause up", verb) {
            stopped.retain(|name, _| !names.is_empty() && !names.contains(&name.as_str()));
        } else if among("down kill pause rm stop", verb)
            && !names.iter().any(|w| w.contains("HUP") || w.contains("USR"))
        {
            stopped.extend(names.into_iter().map(|name| (name.to_owned(), number)));
        }
    }

    fn wrap(&mut self, name: &str, words: &[&str]) {
        let words = words.join(" ");
        if words.len() <= LONGEST {
            self.wrappers.insert(name.to_owned(), words);
        }
    }
}

impl Commands {
    /// Whether a text can have a command.
    pub fn can_be_in(text: &[u8]) -> bool {
        // `ompose` in UTF-16 is for PowerShell.
        let parts = ["ompose", "COMPOSE", "stack deploy", "docker_service", "o\0m\0p\0o\0s\0e"];
        parts.iter().any(|part| memmem::find(text, part.as_bytes()).is_some())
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
        let is_envrc = path.file_name() == Some(ENVRC);
        if !is_envrc && !Self::can_be_in(text.as_bytes()) {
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
            is_message: false,
            branches: Vec::new(),
        };
        let opaque = if programs::is_program(path, text) {
            programs::start(path, text)
        } else {
            if has("docker_compose") || has("docker_service") {
                self.add_tasks(text, &context);
            }
            if is_envrc || has("compose") || has("COMPOSE") || has("stack deploy") {
                self.add_lines(path, text, context.clone());
            }
            programs::resource(text)
        };
        if let Some((number, files)) = opaque {
            let arguments = vec!["up".to_owned()];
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
        let explains = is_manual || name == "README" || text.starts_with("services:") || has("\nservices:");
        let (mut scope, mut set, mut files) = (Scope::default(), BTreeSet::new(), BTreeSet::new());
        // Compose reads `.env` too.
        let exports = ["set -a", "allexport", "export $(", "EnvironmentFile="].into_iter().any(has);
        let exports = exports || (name == ENVRC && ["dotenv ", "dotenv_if_exists ", "source_env"].into_iter().any(has));
        let has_env = || text.split(|c| !is_in_name(c) && c != '.').any(|word| word == ".env");
        set.extend((exports && !explains && !has_env()).then(|| "*".to_owned()));
        // The proof reads the stops of shell scripts from their syntax.
        let has_recipes = is_make || among("gnumakefile justfile", &name.to_ascii_lowercase());
        let mut stopped: BTreeMap<String, usize> = BTreeMap::new();
        for (number, written) in joined(text) {
            let line = written.trim_start_matches([' ', '\t', '#', '@', '>']);
            let is_comment = written.trim_start().starts_with('#');
            context.is_idle = is_comment && !explains;
            // Make starts a shell for each line, and the blocks of a manual stand alone.
            if is_make || line.starts_with("```") || line.starts_with("- ") {
                context.folder.clear();
            }
            if !is_comment && !written.starts_with([' ', '\t']) && written.contains(':') {
                stopped.extend(scope.stopped.take().unwrap_or_default());
            }
            scope.message_end.take_if(|end| end.as_str() == written.trim());
            if line.len() > LONGEST {
                continue;
            }
            // In a manual, stars are emphasis. Jinja, Just and Task write a variable as `{{NAME}}`.
            let line = if is_manual { line.replace('*', " ") } else { line.to_owned() };
            let line = expanded(&line.replace("{{ [", "[").replace("${{", "{{").replace("{{", "${"), &scope.variables);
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
                let names = line.rsplit('=').skip(1).filter_map(|before| before.rsplit(|c| !is_in_name(c)).next());
                set.extend(names.map(str::to_owned));
            }
            if !is_comment && !explains {
                files.extend(line.split([';', '&', '|']).filter_map(written_by).map(str::to_owned));
            }
            if let Some((function, _)) = line.split_once("()") {
                scope.function = function.split_whitespace().next_back().map(str::to_owned);
            }
            self.add_line(&line, number, explains, &mut context, &mut scope);
            if let Some((_, after)) = line.split_once("<<").filter(|_| line.contains("cat ") && !line.contains('|')) {
                let end = after.split(|c| !is_in_name(c)).find(|word| !word.is_empty());
                let end = end.filter(|_| !is_comment && !after.starts_with('<'));
                scope.message_end = scope.message_end.take().or(end.map(str::to_owned));
            }
            if line.trim_end().ends_with('}') {
                scope.function = None;
            }
        }
        set.extend(scope.variables.into_keys().filter(|_| !explains));
        let disconnects = has("network disconnect") && !has("network connect");
        let has_update = !explains && (disconnects || has("docker update") || has("container update"));
        stopped.extend(scope.stopped.unwrap_or_default());
        stopped.retain(|_, _| has_recipes);
        self.changes.insert(path.to_owned(), Changes { variables: set, files, has_update, stopped });
    }

    /// Adds the commands of a line, and follows its `cd`.
    fn add_line(&mut self, line: &str, number: usize, explains: bool, context: &mut Command, scope: &mut Scope) {
        // The quote of a message that goes on in the next part.
        let (mut outer, mut quote) = (None, None::<char>);
        let line = without_redirects(line).replace(";;", ";else;");
        for part in line.split([';', '&', '|', '`', '#', '<', '>', '(', ')']) {
            let words = part.split(BETWEEN_WORDS).filter(|word| !word.is_empty()).map(without_period);
            let words: Vec<&str> = words.skip_while(|word| among("- $ run: sudo", word)).collect();
            let first = words.iter().position(|word| !among("! do else if then {", word)).unwrap_or(0);
            let wrapped = words.get(first).and_then(|name| scope.wrappers.get(*name)).cloned();
            let words: Vec<&str> = match &wrapped {
                Some(wrapped) => wrapped.split(' ').chain(words[first + 1..].iter().copied()).collect(),
                None => words,
            };
            let is_text = quote.is_some() || scope.message_end.is_some();
            let mut before = words.iter().take_while(|word| !word.ends_with("compose"));
            context.is_message = !explains && (is_text || before.any(|word| among("Write-Host echo printf", word)));
            if context.is_message {
                for sign in part.chars().filter(|c| matches!(c, '"' | '\'')) {
                    quote = if quote == Some(sign) { None } else { quote.or(Some(sign)) };
                }
            } else if !context.is_idle {
                scope.follow_stops(&words, number);
            }
            if !explains && !is_text && !context.is_idle {
                scope.follow_branches(&words, &mut context.branches);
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

/// The line without the redirections of a command for Compose, which arguments can follow.
fn without_redirects(line: &str) -> String {
    let (mut kept, mut is_after, mut is_target) = (Vec::new(), false, false);
    for word in line.split([' ', '\t']).filter(|word| !word.is_empty()) {
        let (own, rest) = word.split_at(word.find(['<', '>']).unwrap_or(word.len()));
        let target = if is_target { word } else { rest.trim_start_matches(['<', '>', '&']) };
        // Arrows, tags and `<(command)` are none.
        let is_redirect = is_after && !rest.is_empty() && !among("- =", own) && !target.contains(['>', '(']);
        if is_redirect || is_target {
            kept.extend((!is_target && own.contains(char::is_alphabetic)).then_some(own));
            kept.extend(target.find([';', '&', '|', ')', '`']).map(|end| &target[end..]));
        } else {
            kept.push(word);
        }
        is_target = is_redirect && target.is_empty();
        is_after |= word == "up" || word.ends_with("compose");
    }
    kept.join(" ")
}

/// The lines, joined after a backslash, in the folded texts of YAML and in Ansible's `argv`. Each has the number of its last part.
fn joined(text: &str) -> Vec<(usize, String)> {
    let indent = |line: &str| line.len() - line.trim_start().len();
    let mut all: Vec<(usize, String)> = Vec::new();
    let (mut previous, mut folded, mut argv) = ("", 0, None::<usize>);
    for (number, line) in (1..).zip(text.lines()) {
        let item = line.split('#').next().unwrap_or_default().trim();
        let is_item = |depth: usize| item.is_empty() || indent(line) + usize::from(item.starts_with('-')) > depth;
        if let Some((last, words)) = all.last_mut().filter(|_| argv.is_some_and(is_item)) {
            *last = number;
            words.extend([" ", item.strip_prefix("- ").unwrap_or(item)]);
            continue;
        }
        argv = item.starts_with("argv:").then(|| indent(line));
        let line = if argv.is_some() { item } else { line };
        if indent(line) < folded {
            folded = 0;
        }
        let before = all.pop_if(|_| folded > 0 || previous.ends_with('\\')).map_or_default(|(_, before)| before);
        all.push((number, before + line.strip_suffix('\\').unwrap_or(line)));
        if [": >", "- >"].iter().any(|sign| previous.trim_end_matches('-').ends_with(sign)) {
            folded = indent(line);
        }
        previous = line;
    }
    all
}

/// The name of the file that a command writes. A copy of an example, or of a file to another place, changes nothing.
fn written_by(command: &str) -> Option<&str> {
    let (before, redirected) = command.rsplit_once('>').unwrap_or((command, ""));
    let words: Vec<&str> = before.split(BETWEEN_WORDS).filter(|word| !word.is_empty()).collect();
    let has = |list: &str| words.iter().any(|word| among(list, word));
    let last = words.last().copied().filter(|_| has("cp install ln mv tee") || (has("yq") && has("--inplace -i")));
    let output = words.windows(2).find(|pair| among("-O -o", pair[0])).filter(|_| has("curl wget")).map(|pair| pair[1]);
    let target = last.or(output).or_else(|| redirected.split(BETWEEN_WORDS).find(|word| !word.is_empty()))?;
    let name = target.rsplit('/').next()?;
    let is_original = |word: &&str| {
        let rest = word.rsplit('/').next().and_then(|own| own.strip_prefix(name));
        *word != target
            && rest.is_some_and(|rest| among(".dist .example .sample", rest) || (rest.is_empty() && target != name))
    };
    (!words.iter().any(is_original)).then_some(name)
}

/// A word without the end of its sentence.
fn without_period(word: &str) -> &str {
    word.strip_suffix('.').filter(|rest| rest.ends_with(char::is_alphanumeric)).unwrap_or(word)
}

fn listed(files: &str) -> Vec<String> {
    files.split([':', ';']).filter(|file| !file.is_empty()).map(str::to_owned).collect()
}

fn is_in_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// The variable that a line of a shell, of Make or of YAML sets, and its value.
fn assignment<'l>(line: &'l str, is_make: bool, variables: &FxHashMap<String, String>) -> Option<(&'l str, String)> {
    let line = ["export ", "local ", "readonly ", "- "].iter().fold(line, |line, word| line.trim_start_matches(word));
    let (key, rest) = line.split_at(line.find(|c| !is_in_name(c) && c != '-')?);
    let is_key = key == "working-directory" || !key.contains(char::is_lowercase) && !is_make;
    let signs = ["=", ":=", "?=", "+=", if is_key { ": " } else { "=" }];
    let value = signs.iter().find_map(|sign| rest.trim_start().strip_prefix(sign))?.trim();
    let value = match value.chars().next() {
        Some(quote @ ('"' | '\'')) => value[1..].split(quote).next()?,
        // An array can go on in the next lines.
        Some('(') => value[1..].split_once(')').map_or("*", |(inner, _)| inner),
        _ if is_make => value,
        _ => value.split_whitespace().next()?,
    };
    let value = match variables.get(key).filter(|_| rest.trim_start().starts_with('+')) {
        Some(old) if value.starts_with(':') => format!("{old}{value}"),
        Some(old) => format!("{old} {value}"),
        None => value.to_owned(),
    };
    (!key.is_empty()).then_some((key, value))
}

/// The line with the values of its variables.
pub(super) fn expanded(line: &str, variables: &FxHashMap<String, String>) -> String {
    let (mut out, mut rest) = (String::new(), line);
    while let Some((before, after)) = rest.split_once('$').filter(|_| out.len() <= LONGEST) {
        out.push_str(before);
        let (inner, next) = match after.chars().next() {
            Some('{') => {
                after[1..].split_once('}').map_or((after, ""), |(inner, next)| (inner, next.trim_start_matches('}')))
            }
            Some('(') => {
                let mut depth = 0;
                let end = after.find(|c: char| {
                    depth += i32::from(c == '(') - i32::from(c == ')');
                    depth == 0
                });
                end.map_or((after, ""), |end| (&after[1..end], &after[end + 1..]))
            }
            Some('@' | '*') => after.split_at(1),
            _ => after.split_at(after.find(|c| !is_in_name(c)).unwrap_or(after.len())),
        };
        rest = next;
        let (name, operator) = inner.split_at(inner.find(|c| !is_in_name(c)).unwrap_or(inner.len()));
        let default = operator.trim_start_matches(':').strip_prefix(['-', '=']).filter(|value| !value.contains('$'));
        let is_first = out.trim_matches([' ', '"', '-']).is_empty();
        let is_program = ["COMPOSE", "COMPOSE_CMD", "COMPOSE_COMMAND"].iter().any(|end| name.ends_with(end))
            || is_first && (name.eq_ignore_ascii_case("dc") || name.to_ascii_lowercase().contains("compose"));
        match variables.get(name).filter(|_| !operator.starts_with(' ')).map(String::as_str).or(default) {
            Some(value) if value != "*" => out.push_str(value),
            _ if is_program => out.push_str("docker-compose"),
            // A prompt.
            _ if inner.is_empty() => {}
            _ => out.push('*'),
        }
    }
    out + rest
}
