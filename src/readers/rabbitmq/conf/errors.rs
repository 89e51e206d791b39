//! The messages of the reader of rabbitmq.conf. They never repeat what is written: a value may be a secret.

use super::parser::Lines;
use crate::readers::json;
use crate::readers::json::brackets::error;

/// Whether a text is in the classic format: its first sign that is no comment of this one begins an Erlang term.
pub(super) fn is_classic(text: &str) -> bool {
    let lines = text.lines().map(str::trim_start);
    let line = lines.take(1000).find(|line| !line.is_empty() && !line.starts_with('#')).unwrap_or("");
    match line.split_at_checked(1) {
        Some(("%", rest)) => !rest.starts_with('}'),
        // `[section]` is of other formats.
        Some(("[", rest)) => matches!(rest.trim_start().chars().next(), None | Some('{' | ']' | '%')),
        _ => false,
    }
}

#[cold]
pub(super) fn classic(lines: &mut Lines<'_>, start: usize) {
    let text = lines.text;
    let skipped: usize = text[start..]
        .split_inclusive('\n')
        .take_while(|line| line.trim().is_empty() || line.trim_start().starts_with('#'))
        .map(str::len)
        .sum();
    let from = start + skipped;
    let end = text[from..].find(['\r', '\n']).map_or(text.len(), |length| from + length);
    let span = lines.span(from, end);
    lines.problems.push(|| {
        error("this file is in the classic format of RabbitMQ, Erlang terms")
            .label(span, "this is not `key = value`")
            .help("rename it to `rabbitmq.config`, or to `advanced.config` if there is a rabbitmq.conf too")
    });
}

#[cold]
pub(super) fn template(lines: &mut Lines<'_>, start: usize, end: usize) {
    let span = lines.span(start, end);
    lines.problems.push(|| json::placeholder(span));
}

/// Reports a line that is neither a setting nor an `include`. What looks like its key is from `start` to `key`.
#[cold]
pub(super) fn no_setting(lines: &mut Lines<'_>, start: usize, key: usize, end: usize) {
    if lines.problems.is_full() {
        return;
    }
    let line = &lines.text[start..end];
    let whole = lines.span(start, end);
    let rest = line[key - start..].trim_start();
    let problem = if line.starts_with(['%', ';', '!']) || line.starts_with("//") || line.starts_with("--") {
        error("comments in rabbitmq.conf begin with `#`")
            .label(whole, "this is read as a setting")
            .help("write `#` before it")
    } else if line.starts_with('[') {
        error("rabbitmq.conf has no sections")
            .label(whole, "")
            .help("remove this line, and write whole keys: `log.file.level = info`")
    } else if line[..key - start].eq("include") {
        error("`include` does not allow this path").label(whole, "").help(
            "use only letters, digits, `-`, `_`, `.`, `*` and `/`, and nothing after the path, not even white space",
        )
    } else if rest.starts_with(':') {
        let at = end - rest.len();
        error("rabbitmq.conf writes `=` between a key and its value, not `:`")
            .label(lines.span(at, at + 1), "")
            .help("write `=` instead")
    } else if line.starts_with('=') {
        error("there is no key before `=`").label(lines.span(start, start + 1), "").help("write `key = value`")
    } else if line.contains('=') {
        let sign = line[key - start..].chars().next().unwrap_or(' ');
        let what = if line[key - start..].trim_start_matches([' ', '\t']).starts_with('\u{a0}') {
            "a no-break space (U+00A0)"
        } else if matches!(sign, ' ' | '\t') {
            "white space"
        } else {
            "a sign that is not allowed"
        };
        error(format!("a key contains {what}"))
            .label(lines.span(key, key + sign.len_utf8()), "")
            .help("use letters, digits, `-`, `_`, and single dots between names")
    } else {
        error("there is no `=` in this line")
            .label(whole, "")
            .help("write `key = value`; a value is always in one line")
    };
    lines.problems.push(|| problem);
}

#[cold]
pub(super) fn no_value(lines: &mut Lines<'_>, key: (usize, usize), sign: usize) {
    let span = lines.span(key.0, sign + 1);
    lines.problems.push(|| {
        error("a key has no value")
            .label(span, "nothing follows `=`")
            .help("write a value, or `#` before the line; `#` begins a comment everywhere")
    });
}

/// Reports a value that begins with a single quote and does not end with one.
#[cold]
pub(super) fn quote(lines: &mut Lines<'_>, start: usize, end: usize) {
    let span = lines.span(start, end);
    let triple = lines.text[start..].starts_with("'''");
    lines.problems.push(|| {
        let problem = error("a value begins with a single quote, but does not end with one").label(span, "");
        if triple {
            return problem.help("write `'''` at its end, and nothing after that");
        }
        problem
            .note("RabbitMQ since 3.13.7 and 4.0.1 refuses the whole file, or reads up to a quote in a later line")
            .help("write a second quote at the end of the value; a quote inside of it is not possible")
    });
}
