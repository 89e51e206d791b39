//! Programs in Python, Go and the like that start Compose. hacc finds the place, but does not follow its arguments.

use std::collections::BTreeSet;

use camino::Utf8Path;

use crate::readers::among;

/// The endings of their files.
pub(in crate::readers) const PROGRAMS: &str =
    "cjs cs ex exs go gradle groovy java js kt kts lua mjs php pl py rake rb rs scala swift ts";

/// Signs that a program runs other programs. Like the following lists, in lower case and divided by `|`.
const LAUNCHERS: &str = "subprocess|system(|popen|child_process|execa|exec(|sh \"|sh '|os/exec|process::|processbuilder|open3|fabric|paramiko";

/// Signs that a line only tells people about a command.
const MESSAGES: &str = "print|eprint|fprint|puts |console.|log.|logger.|logging.|raise |throw |error(|errorf(|exit(\"|exit('|exit(f\"|exit(f'|help=";

/// What follows `compose` where it is the program, and not a word of a sentence or the name of a file.
const AFTER_PROGRAM: &str = "\"|'|.up| \"| '| -| {| $| %| #";

/// `up` as an argument of its own, or as a method.
const UP: &str = "\"up\"|'up'|\"up |'up |\" up |' up |} up |.up(|.upall(|.upmany(|.upone(";

/// What precedes a command at the start of a string.
const QUOTES: &str = "\"|'|(`|$`|= `";

/// How the resources of Terraform, its forks and Pulumi's YAML begin that start a project.
const RESOURCES: &str = "resource \"docker_compose\"|resource \"dockercompose_|resource \"portainer_stack\"|\"docker_compose\": {|\
    type: docker:Compose|type: docker:index:Compose|type: docker:index/compose:";

/// Whether this is the source of a program, and no script for a shell.
pub(super) fn is_program(path: &Utf8Path, text: &str) -> bool {
    let first = text.strip_prefix("#!").and_then(|rest| rest.lines().next()).unwrap_or_default();
    let mut words = first.split(|c: char| !c.is_ascii_alphabetic());
    path.extension().is_some_and(|end| among(PROGRAMS, end))
        || path.file_name() == Some("Rakefile")
        || words.any(|word| among("bun deno node perl php python ruby zx", word))
}

/// The first line in which a program starts Compose, and the first in which it stops containers. Tests do not count.
pub(super) fn start_and_stop(path: &Utf8Path, text: &str) -> [Option<usize>; 2] {
    let stem = path.file_stem().unwrap_or_default();
    if ["Test", "Tests", "conftest", ".spec", "_spec"].iter().any(|end| stem.ends_with(end)) {
        return [None; 2];
    }
    let lower = text.to_ascii_lowercase();
    if !has(&lower, "docker|podman|testcontainers") {
        return [None; 2];
    }
    let is_comment = |line: &str| ["#", "//", "/*", "* "].iter().any(|sign| line.starts_with(sign));
    let lines = (1..).zip(lower.lines().map(str::trim));
    let is_message = |line: &str| {
        // `print` in `blueprint` is none, but `error(` in `valueerror(` is.
        let begins_word = |at: usize| !line[..at].ends_with(|c: char| c.is_alphanumeric());
        let is_in = |sign: &str| line.match_indices(sign).any(|(at, _)| sign.starts_with("error") || begins_word(at));
        MESSAGES.split('|').any(is_in) && !has(line, LAUNCHERS)
    };
    let code: Vec<(usize, &str)> = lines.filter(|(_, line)| !is_comment(line) && !is_message(line)).collect();
    let (launches, is_library) = (has(&lower, LAUNCHERS), has(&lower, "cdktf|pulumi|testcontainers"));
    let is_called = |rest: &str| AFTER_PROGRAM.split('|').any(|next| rest.starts_with(next));
    let calls = code.iter().any(|(_, line)| line.split("compose").skip(1).any(is_called));
    let starts = |line: &str| {
        let Some((before, after)) = line.split_once("compose") else { return calls && has(line, UP) };
        let before = ["docker", "podman", "sudo"]
            .iter()
            .fold(before, |rest, word| rest.trim_end_matches([' ', '-']).trim_end_matches(word));
        let is_command = launches || before == "`" || QUOTES.split('|').any(|quote| before.ends_with(quote));
        let has_up = after.split([' ', '"', '\'', '`']).any(|word| word == "up");
        is_library || (is_command && has_up) || (calls && has(line, UP))
    };
    let stops = |line: &str| {
        let mut after = line.split([' ', '"', '\'', '`', ',', '.', '(']).skip_while(|word| !word.ends_with("compose"));
        (launches || calls) && after.any(|word| among("kill pause stop", word))
    };
    [&starts as &dyn Fn(&str) -> bool, &stops]
        .map(|is| code.iter().find(|(_, line)| is(line)).map(|(number, _)| *number))
}

/// The line of the first resource that starts a project.
pub(super) fn resource(text: &str) -> Option<usize> {
    let at = text.lines().position(|line| RESOURCES.split('|').any(|head| line.trim_start().starts_with(head)))?;
    Some(at + 1)
}

/// The names of the Compose files in a text.
pub(super) fn mentioned(text: &str) -> Vec<String> {
    let words = text.split(|c: char| !c.is_alphanumeric() && !"._-".contains(c));
    let is_file = |word: &&str| {
        word.contains("compose") && Utf8Path::new(word).extension().is_some_and(|end| among("yaml yml", end))
    };
    words.filter(is_file).map(str::to_owned).collect::<BTreeSet<_>>().into_iter().collect()
}

fn has(text: &str, list: &str) -> bool {
    list.split('|').any(|part| text.contains(part))
}
