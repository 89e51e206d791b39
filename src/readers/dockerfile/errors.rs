//! What Docker refuses.

use super::file::Directive;
use super::parser::Parser;
use crate::diagnostic::Diagnostic;
use crate::readers::problems::{clip, error};
use crate::source::Span;

/// What follows from every error here.
const EFFECT: &str = "`docker build` stops before it runs the first instruction";

pub(super) fn empty(span: Span) -> Diagnostic {
    error("this Dockerfile has no instructions").label(span, "").note(EFFECT).help("start it with `FROM IMAGE:TAG`")
}

pub(super) fn unknown(span: Span, name: &str) -> Diagnostic {
    error(format!("Docker does not know the instruction `{}`", clip(name)))
        .label(span, "an instruction must be here")
        .note(EFFECT)
        .help("correct the name; if this line continues the one before it, write `\\` at the end of that line")
}

pub(super) fn before_from(span: Span) -> Diagnostic {
    error("an instruction is before the first `FROM`")
        .label(span, "there is no image yet that it could change")
        .note(EFFECT)
        .help("write `FROM IMAGE:TAG` before it; only `ARG` may be in front of `FROM`")
}

pub(super) fn bad_from(span: Span) -> Diagnostic {
    error("`FROM` needs an image, and nothing else but a name after `AS`")
        .label(span, "this instruction")
        .note(EFFECT)
        .help("write `FROM IMAGE:TAG` or `FROM IMAGE:TAG AS NAME`")
}

pub(super) fn no_target(span: Span) -> Diagnostic {
    error("this instruction needs at least two paths")
        .label(span, "this instruction")
        .note(EFFECT)
        .help("write what to copy, and then the file or folder in the image")
}

pub(super) fn no_arguments(span: Span) -> Diagnostic {
    error("this instruction has no arguments")
        .label(span, "this instruction")
        .note(EFFECT)
        .help("write `NAME=VALUE` after it")
}

pub(super) fn no_value(span: Span, name: &str) -> Diagnostic {
    let name = clip(name);
    error(format!("`{name}` has no value"))
        .label(span, "in this instruction")
        .note(EFFECT)
        .help(format!("write `{name}=VALUE`"))
}

pub(super) fn no_equals(span: Span, word: &str) -> Diagnostic {
    error("a pair of name and value has no `=`")
        .label(span, "this word")
        .note(EFFECT)
        .help(format!("write `{}=VALUE`, or put the value before it in quotes if this word belongs to it", clip(word)))
}

pub(super) fn not_strings(span: Span) -> Diagnostic {
    error("a list in brackets contains something else than strings")
        .label(span, "this list")
        .note(EFFECT)
        .help("put each element in double quotes: `[\"nginx\", \"-g\", \"daemon off;\"]`")
}

pub(super) fn shell_without_list(span: Span) -> Diagnostic {
    error("`SHELL` needs a list in brackets")
        .label(span, "this is none")
        .note(EFFECT)
        .help("write `SHELL [\"/bin/sh\", \"-c\"]`")
}

pub(super) fn second_directive(directive: &Directive) -> Diagnostic {
    error(format!("`{}` is set twice", directive.name))
        .label(directive.span, "this is the second time")
        .note(EFFECT)
        .help("remove one of the two lines")
}

pub(super) fn bad_escape(directive: &Directive) -> Diagnostic {
    error(format!("`{}` cannot be the escape character", clip(&directive.value.value)))
        .label(directive.value.span, "the value is here")
        .note(EFFECT)
        .help("write `\\`, or `` ` `` on Windows")
}

impl Parser<'_> {
    pub(super) fn unclosed(&mut self, span: Span, sign: char) {
        let end = if sign == '$' { '}' } else { sign };
        self.problems.push(|| {
            error(format!("`{sign}` is not closed"))
                .label(span, "it is opened here")
                .note(EFFECT)
                .help(format!("write `{end}` where the text ends that belongs to it"))
        });
    }

    pub(super) fn no_document_end(&mut self, span: Span, name: &str) {
        let name = clip(name);
        self.problems.push(|| {
            error(format!("this here-document has no line `{name}`"))
                .label(span, "it starts after this line")
                .note(EFFECT)
                .help(format!("write `{name}` alone in a line, without blanks before or after it"))
        });
    }
}
