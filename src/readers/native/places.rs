//! How a program reads a word of a native text after it has removed the quotes, and what that means for a secret in it.
//!
//! The log formats are the arguments that HAProxy's manual calls `<fmt>`.

use crate::readers::among;
use crate::readers::shell::is_shell;
use crate::system::native::Format;

/// Keywords of HAProxy whose first argument is a log format, and those whose second one is.
const FORMAT_FIRST: &str = "add-acl binary-lf body-lf del-acl del-map error-log-format lf-string log-format log-format-sd \
    name-lf on-error on-success send-binary-lf send-lf set-cookie-fmt set-map set-method set-path set-pathq \
    set-proxy-v2-tlv-fmt set-query set-uri set-var-fmt string-lf unique-id-format uri-lf use-server use_backend value-lf";
const FORMAT_SECOND: &str = "add-header early-hint hdr set-header set-map";

/// The signs of regular expressions.
const PATTERN: &str = "\\.+*?()[]{}|^$";

/// What a word is to its program.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Place {
    /// Only text.
    Text,
    /// An argument of HAProxy, which can be an expression such as `hmac(sha256,KEY)`.
    Argument,
    /// A value of an ACL, or a key of an nginx `map`. With one of these signs at its start, it is something else.
    Compared(&'static str),
    /// A log format of HAProxy.
    LogFormat,
    /// The same, in which `\1` is a group.
    Replacement,
    /// A regular expression.
    Pattern,
    /// A command that is split into words.
    Words,
    /// Code for a shell.
    Code,
}

impl Place {
    /// Of the word number `n` of a line of HAProxy, keepalived or nginx.
    #[must_use]
    pub fn of(format: Format, words: &[&str], n: usize) -> Self {
        let (Some(before), Some(word)) = (words.get(..n), words.get(n)) else { return Self::Text };
        let (first, last) = (words[0], before.last().copied().unwrap_or_default());
        match format {
            Format::Haproxy => Self::in_haproxy(before),
            Format::Nginx
                if among("~ ~* !~ !~* rewrite", last) || word.trim_start_matches(['"', '\'']).starts_with('~') =>
            {
                Self::Pattern
            }
            Format::Nginx if n == 0 => Self::Compared("~\\"),
            Format::Keepalived
                if among("misc_path quorum_down quorum_up script", first)
                    || first.starts_with("notify")
                    || first.ends_with("_script") =>
            {
                Self::Words
            }
            _ => Self::Text,
        }
    }

    /// Of the value of a key of Compose, if that is one text.
    #[must_use]
    pub fn of_key(key: &str) -> Self {
        match key {
            "command" | "entrypoint" => Self::Words,
            "test" => Self::Code,
            _ => Self::Text,
        }
    }

    fn in_haproxy(before: &[&str]) -> Self {
        let name = |word: &str| word.split('(').next().unwrap_or_default().to_owned();
        let is_back = |distance: usize, names: &str| {
            before.len().checked_sub(distance).is_some_and(|at| among(names, &name(before[at])))
        };
        let brace = before.iter().rposition(|word| matches!(*word, "{" | "}")).filter(|at| before[*at] == "{");
        let start = brace.map(|at| at + 1).or((before.first() == Some(&"acl")).then_some(2));
        if let Some(acl) = start.and_then(|start| before.get(start..)) {
            return if acl.iter().any(|word| *word == "reg" || name(word).ends_with("_reg")) {
                Self::Pattern
            } else {
                Self::Compared(if acl.contains(&"--") { "" } else { "-" })
            };
        }
        // The keyword `redirect` of a section takes plain text.
        let is_redirect = before.get(1) == Some(&"redirect") && is_back(1, "location prefix scheme");
        let (of_uri, of_header) = ("replace-path replace-pathq replace-uri", "replace-header replace-value");
        if is_back(1, of_uri) || is_back(2, of_header) || is_back(1, "reg rstatus rstring") {
            Self::Pattern
        } else if is_back(2, of_uri) || is_back(3, of_header) {
            Self::Replacement
        } else if is_redirect || is_back(1, FORMAT_FIRST) || (is_back(2, FORMAT_SECOND) && !is_back(3, "expect")) {
            Self::LogFormat
        } else {
            Self::Argument
        }
    }

    /// A value as it has to be written between `before` and `after` in this word. `None`: there is no certain way.
    #[must_use]
    pub fn escape(self, value: &str, before: &str, after: &str) -> Option<String> {
        let has = |signs: &str| value.contains(|c| signs.contains(c));
        let in_call = || before.rfind('(') > before.rfind(')');
        match self {
            Self::Text => Some(value.to_owned()),
            Self::Pattern => {
                Some(value.chars().flat_map(|c| PATTERN.contains(c).then_some('\\').into_iter().chain([c])).collect())
            }
            Self::Words | Self::Code => self.is_one_word(value, before, after).then(|| value.to_owned()),
            _ if has(",()[]\\\"' %") && in_call() => None,
            Self::Compared(signs) if value.starts_with(|c| signs.contains(c)) && matches!(before, "" | "\"" | "'") => {
                None
            }
            Self::Compared(_) | Self::Argument => Some(value.to_owned()),
            Self::LogFormat => Some(value.replace('%', "%%")),
            Self::Replacement => Some(value.replace('%', "%%").replace('\\', "\\\\")),
        }
    }

    /// Whether a command takes a value as it is.
    fn is_one_word(self, value: &str, before: &str, after: &str) -> bool {
        let has = |signs: &str| value.contains(|c| signs.contains(c));
        let is_word = !has(" \t\n\"'\\`;&|<>()") && !value.starts_with(['#', '~']);
        // Without a blank around it, the secret is the command, or a part of the only item of a list.
        let is_alone = !before.contains(char::is_whitespace) && !after.contains(char::is_whitespace);
        if (is_word && !has("$")) || (is_alone && (before.is_empty() || self == Self::Code)) {
            return true;
        }
        // A second shell reads what the first one has left.
        if has_other_quoting(before) || before.split_whitespace().any(is_shell) {
            return false;
        }
        match quote_after(before, None) {
            Some('\'') => !has("'"),
            Some(_) => !has(if self == Self::Code { "\"\\`$" } else { "\"\\" }),
            None => is_word && self == Self::Words,
        }
    }
}

/// The signs that mean something in the arguments of a line of HAProxy or nginx, but not in the value of a secret there.
#[must_use]
pub fn syntax_in(line: &str) -> &'static str {
    /// HAProxy reads no more in one line.
    const MOST: usize = 64;
    let words: Vec<&str> = line.split_whitespace().take(MOST).collect();
    let has = |format, places: &[Place]| (0..words.len()).any(|n| places.contains(&Place::of(format, &words, n)));
    if has(Format::Haproxy, &[Place::Pattern]) || has(Format::Nginx, &[Place::Pattern]) {
        "%~\\.+*?()[]{}|^$"
    } else if has(Format::Haproxy, &[Place::LogFormat]) {
        "%"
    } else {
        ""
    }
}

/// Whether quotation marks follow other rules after this code: here-documents, comments, substitutions, and strings of Bash.
#[must_use]
pub fn has_other_quoting(code: &str) -> bool {
    ["<<", "#", "$(", "`", "$'"].iter().any(|sign| code.contains(sign))
}

/// The quotation mark that is open after code for a shell, if `quote` was open before it.
#[must_use]
pub fn quote_after(code: &str, mut quote: Option<char>) -> Option<char> {
    let mut escaped = false;
    for c in code.chars() {
        match (c, quote) {
            _ if std::mem::take(&mut escaped) => {}
            ('\\', None | Some('"')) => escaped = true,
            ('"' | '\'', None) => quote = Some(c),
            (c, Some(open)) if c == open => quote = None,
            _ => {}
        }
    }
    quote
}
