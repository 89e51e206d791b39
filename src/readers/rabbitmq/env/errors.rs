//! The messages of the reader of rabbitmq-env.conf. They never repeat what is written: a value may be a secret.

use super::parser::Script;
use crate::readers::json::brackets::error;

#[cold]
pub(super) fn carriage_return(script: &mut Script<'_>, at: usize) {
    let span = script.span(at, at + 1);
    script.problems.push(|| {
        error("the lines of this shell script end as in Windows")
            .label(span, "an invisible carriage return, the first one")
            .note("the shell takes it as a part of the value, and of the name of a command")
            .help("save the file with line breaks of Unix (LF)")
    });
}

#[cold]
pub(super) fn white_space(script: &mut Script<'_>, start: usize, end: usize) {
    let span = script.span(start, end);
    script.problems.push(|| {
        error("there is white space before the `=` of a variable")
            .label(span, "the shell takes this as the name of a program")
            .help("write `NAME=value`, without white space on both sides of `=`")
    });
}

#[cold]
pub(super) fn after_value(script: &mut Script<'_>, start: usize, end: usize) {
    let span = script.span(start, end);
    script.problems.push(|| {
        error("there is more text after the value of a variable")
            .label(span, "the shell takes this as a program")
            .help("write the whole value in quotes, and no white space after `=`")
    });
}

#[cold]
pub(super) fn quote(script: &mut Script<'_>, at: usize) {
    let span = script.span(at, at + 1);
    script.problems.push(|| {
        error("a quote is not closed").label(span, "it opens here").help("write it at the end of the value, too")
    });
}
