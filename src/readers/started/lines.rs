//! The lines of scripts, Makefiles, YAML and manuals, with the values of their variables. An unknown value becomes `*`.

use rustc_hash::FxHashMap;

use crate::readers::among;

/// A longer line or value is no command that people write.
pub(super) const LONGEST: usize = 2000;

/// Editors and wikis turn the quotes of a manual into curly ones.
pub(super) const BETWEEN_WORDS: [char; 13] = [' ', '\t', '=', '"', '\'', ',', '[', ']', '“', '”', '„', '‘', '’'];

/// The line without the redirections of a command for Compose, which arguments can follow.
pub(super) fn without_redirects(line: &str) -> String {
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
pub(super) fn joined(text: &str) -> Vec<(usize, String)> {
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

pub(super) fn is_in_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// The variable that a line of a shell, of Make or of YAML sets, and its value.
pub(super) fn assignment<'l>(
    line: &'l str,
    is_make: bool,
    variables: &FxHashMap<String, String>,
) -> Option<(&'l str, String)> {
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
        _ if rest.starts_with(": ") => value.split(" #").next()?,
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
        // `{{ name }}` of Just and Jinja, and `{{.NAME}}` of Task.
        let inner = inner.trim_matches([' ', '.']);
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
