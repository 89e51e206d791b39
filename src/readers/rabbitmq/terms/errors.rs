//! The messages of the reader of Erlang terms. They never repeat what is written: a value may be a secret.

use super::Kind;
use crate::readers::json::brackets::{Reader, error};

type Erlang<'a> = Reader<'a, Kind>;

/// Whether a text begins with a setting of `rabbitmq.conf`: `key = value`.
pub(super) fn is_sysctl(text: &[u8]) -> bool {
    let key = text.iter().take_while(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'.' | b'-')).count();
    let sign = text[key..].iter().find(|byte| !matches!(byte, b' ' | b'\t'));
    key > 0 && sign == Some(&b'=') && !text[key..].starts_with(b"=>")
}

#[cold]
pub(super) fn sysctl(reader: &mut Erlang<'_>) {
    let start = reader.pos;
    reader.skip_until(|byte| byte == b'\n');
    let span = reader.span(start, reader.pos);
    reader.pos = reader.text.len();
    reader.fail(|| {
        error("this file is in the format of rabbitmq.conf")
            .label(span, "this is `key = value`, not an Erlang term")
            .help("move these lines to rabbitmq.conf, or rename the file")
    });
}

/// Reports comments of other formats.
pub(super) fn comments(reader: &mut Erlang<'_>) {
    let foreign = reader.nodes.comments.iter().find(|(start, _)| reader.text.as_bytes()[*start as usize] != b'%');
    if let Some((start, end)) = foreign.copied() {
        let span = reader.nodes.global(start, end);
        // After `key = value`, this is no surprise.
        if reader.nodes.next() > 0 {
            reader.lost = false;
            reader.slip(|| {
                error("comments in Erlang terms begin with `%`")
                    .label(span, "the first other one")
                    .help("write `%` before it")
            });
        }
    }
}

/// Reports a sign between terms, and moves past it.
#[cold]
pub(super) fn outside(reader: &mut Erlang<'_>) {
    let span = reader.char_at(reader.pos);
    reader.pos += 1;
    reader.fail(|| {
        error("this sign is outside of all terms").label(span, "").help("remove it, or a closing bracket before it")
    });
}

#[cold]
pub(super) fn second_term(reader: &mut Erlang<'_>) {
    let second = reader.char_at(reader.pos);
    reader.slip(|| {
        error("RabbitMQ reads only one term from a file")
            .label(second, "a second one begins here")
            .help("put everything into one list `[ … ]`, with one dot at the end of the file")
    });
}

#[cold]
pub(super) fn no_dot(reader: &mut Erlang<'_>, end: usize) {
    let span = reader.span(end, end);
    let after = (reader.peek().is_some()).then(|| reader.char_at(reader.pos));
    reader.slip(|| {
        let problem = error("the dot after a term is missing").label(span, "the term ends here");
        let problem =
            after.into_iter().fold(problem, |problem, span| problem.label(span, "something else begins here"));
        problem.help("write `.` after the last closing bracket, and a line break after the dot")
    });
}

#[cold]
pub(super) fn no_arrow(reader: &mut Erlang<'_>) {
    let span = reader.char_at(reader.pos);
    reader.fail(|| {
        error("there is no `=>` after a key").label(span, "it is missing before this").help("write `#{key => value}`")
    });
}

#[cold]
pub(super) fn atom_needs_quotes(reader: &mut Erlang<'_>, start: usize) {
    let span = reader.span(start, reader.pos);
    reader.slip(|| {
        error("this name needs single quotes")
            .label(span, "it contains another sign than letters, digits, `_` and `@`")
            .help("write `'name'`")
    });
}

#[cold]
pub(super) fn reserved(reader: &mut Erlang<'_>, start: usize, word: &str) {
    let span = reader.span(start, reader.pos);
    reader.slip(|| {
        error(format!("`{word}` is a word of the language Erlang")).label(span, "").help(format!("write `'{word}'`"))
    });
}

#[cold]
pub(super) fn string_not_closed(reader: &mut Erlang<'_>, start: usize) {
    let span = reader.span(start, start + 1);
    reader.slip(|| error("a string is not closed").label(span, "it begins here").help("write `\"` at its end"));
}

#[cold]
pub(super) fn atom_not_closed(reader: &mut Erlang<'_>, start: usize) {
    let span = reader.span(start, start + 1);
    reader.slip(|| {
        error("a name in single quotes is not closed in its line")
            .label(span, "it begins here")
            .help("write `'` at its end")
    });
}

#[cold]
pub(super) fn binary_not_closed(reader: &mut Erlang<'_>, start: usize) {
    let span = reader.span(start, start + 2);
    reader.fail(|| error("`<<` is not closed").label(span, "it opens here").help("write `<<\"text\">>`"));
}

#[cold]
pub(super) fn escape(reader: &mut Erlang<'_>, at: usize) {
    let span = reader.span(at, at + 1);
    reader.slip(|| {
        error("this `\\` does not begin an escape that Erlang knows")
            .label(span, "")
            .help("write `\\\\` for a backslash")
    });
}

#[cold]
pub(super) fn not_a_term(reader: &mut Erlang<'_>, start: usize) {
    let span = reader.span(start, reader.pos);
    let first = reader.text.as_bytes()[start];
    reader.fail(|| {
        let problem = error("this is not an Erlang term");
        if first.is_ascii_uppercase() || first == b'_' {
            return problem
                .label(span, "words that begin with a capital letter are variables")
                .help("write it in double quotes if it is a text, or in single quotes if it is a name");
        }
        problem.label(span, "").help("write it in double quotes if it is a text")
    });
}
