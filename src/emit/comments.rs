//! Which changes of a file concern only comments.

use super::Artifact;
use super::grammar::Grammar;
use super::templates::find;

/// The comments of a grammar. Each begins with a word and ends with its line.
#[derive(Clone, Copy)]
struct Comments {
    marks: &'static [char],
    /// Between two of these, no comment begins, even over several lines.
    quotes: &'static [char],
    /// The quote inside which a backslash is text.
    strong: Option<char>,
    /// Whether a comment can follow other text on its line.
    trailing: bool,
}

impl Grammar {
    /// `None`: it has no comments, or hacc does not search for them.
    const fn comments(self) -> Option<Comments> {
        let hash = Comments { marks: &['#'], quotes: &['"', '\''], strong: Some('\''), trailing: true };
        match self {
            Self::Haproxy | Self::Shell => Some(hash),
            Self::Nginx => Some(Comments { strong: None, ..hash }),
            Self::Keepalived => Some(Comments { marks: &['#', '!'], quotes: &['"'], strong: None, ..hash }),
            // The meaning of `#` after a value depends on the release.
            Self::Ini => Some(Comments { quotes: &[], trailing: false, ..hash }),
            _ => None,
        }
    }
}

/// Whether two versions of a file differ only in comments, so that the program sees no difference. If that is not
/// certain, it counts as one.
#[must_use]
pub fn only_comments_differ(before: &Artifact, after: &Artifact) -> bool {
    let comments = find(after.template).and_then(|template| template.grammar.comments());
    let bytes = [before, after].map(|artifact| artifact.body.bytes());
    let [old, new] = bytes.each_ref().map(|bytes| std::str::from_utf8(bytes));
    match (comments, old, new) {
        (Some(comments), Ok(old), Ok(new)) if before.template == after.template && before.mode == after.mode => {
            old != new && comments.without(old).is_some_and(|old| comments.without(new) == Some(old))
        }
        _ => false,
    }
}

impl Comments {
    /// The lines without comments, and without lines that are then empty. `None`: the text may have a here-document,
    /// where `#` is text, or its last line has no end, which HAProxy refuses.
    fn without(self, text: &str) -> Option<Vec<&str>> {
        let text = text.strip_suffix('\n').filter(|text| !text.contains("<<"))?;
        let mut quote = None;
        let mut lines: Vec<&str> = Vec::new();
        // A carriage return belongs to the line, as for the programs.
        for (n, line) in text.split('\n').enumerate() {
            let is_quoted = quote.is_some();
            let end = if n == 0 && line.starts_with("#!") { line.len() } else { self.end(line, &mut quote) };
            let code = line[..end].trim_end_matches([' ', '\t']);
            let line = if end == line.len() || code.ends_with('\\') { &line[..end] } else { code };
            // The line after a `\` belongs to the previous one, even if it is empty.
            if is_quoted
                || !line.trim_matches([' ', '\t']).is_empty()
                || lines.last().is_some_and(|last| last.ends_with('\\'))
            {
                lines.push(line);
            }
        }
        Some(lines)
    }

    /// Where the comment of a line begins, or where the line ends; `quote` is the one that is open there.
    fn end(self, line: &str, quote: &mut Option<char>) -> usize {
        let (mut before, mut escaped) = (' ', false);
        for (at, c) in line.char_indices() {
            if escaped {
                // `\ #` continues its word.
                (before, escaped) = ('\\', false);
                continue;
            } else if c == '\\' && (quote.is_none() || *quote != self.strong) {
                escaped = true;
            } else if let Some(open) = *quote {
                *quote = (c != open).then_some(open);
            } else if self.quotes.contains(&c) {
                *quote = Some(c);
            } else if self.marks.contains(&c)
                && before.is_whitespace()
                && (self.trailing || line[..at].trim().is_empty())
            {
                return at;
            }
            before = c;
        }
        line.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(template: &'static str, old: &str, new: &str, same: bool) {
        let artifact = |text: &str| {
            let mut artifact = Artifact::new("vm/a/file", text, "a").unwrap();
            artifact.template = template;
            artifact
        };
        assert_eq!(only_comments_differ(&artifact(old), &artifact(new)), same, "{template}: {old:?} {new:?}");
        assert_eq!(only_comments_differ(&artifact(new), &artifact(old)), same, "{template}: {new:?} {old:?}");
    }

    #[test]
    fn a_comment_changes_nothing() {
        check("rabbitmq/rabbitmq.conf", "a = 1\n", "# why\na = 1\n\n  # more\n", true);
        check("haproxy/haproxy.cfg", "global\n  maxconn 1\n", "global # all\n  # why\n  maxconn 1 # one\n", true);
        check("haproxy/keepalived.conf", "vrrp_instance a {\n}\n", "! why\nvrrp_instance a { # it's\n}\n", true);
        check("nginx/nginx.conf", "user a;\n", "# why\nuser a; # b\n", true);
        check("rabbitmq/start", "#!/bin/sh\nset -eu\n", "#!/bin/sh\n# why\nset -eu\n", true);
    }

    #[test]
    fn what_a_program_reads_is_no_comment() {
        check("rabbitmq/rabbitmq.conf", "a = 1\n", "a = 2\n", false);
        check("rabbitmq/rabbitmq.conf", "a = x\n", "a = x #y\n", false);
        check("rabbitmq/definitions.json", "{}\n", "{ }\n", false);
        check("rabbitmq/start", "#!/bin/sh\na\n", "#!/bin/bash\na\n", false);
        check("rabbitmq/start", "a\n", "a\n#b\n", true);
        check("rabbitmq/start", "printf 'a\n# b\n'\n", "printf 'a\n# c\n'\n", false);
        check("rabbitmq/start", "printf 'a\\'\n# b\n", "printf 'a\\'\n# c\n", true);
        check("rabbitmq/start", "printf \"\\\"\n# b\"\n", "printf \"\\\"\n# c\"\n", false);
        check("rabbitmq/start", "cat <<E\n# a\nE\n", "cat <<E\n# b\nE\n", false);
        check("rabbitmq/start", "echo a#b\n", "echo a#c\n", false);
        check("rabbitmq/start", "echo \\\n\nb\n", "echo \\\nb\n", false);
        check("rabbitmq/start", "a\n", "a\n", false);
        check("rabbitmq/start", "echo \\ #a\n", "echo \\ #b\n", false);
        check("rabbitmq/start", "a\n", "a\r\n", false);
        check("haproxy/haproxy.cfg", "global\n", "global", false);
        check("haproxy/haproxy.cfg", "global\n", "global\r\n# why\r\n", false);
    }
}
