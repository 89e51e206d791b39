//! Scripts read as a shell reads them, as far as it takes to see an expansion that stands outside of quotes: a value with a
//! blank in it would be two words there, and one with a star the names of files.

use std::iter::Peekable;
use std::str::Chars;

use crate::common::site::Site;

/// What the reader is inside of.
enum In {
    /// Commands: the word so far, the one before it, and whether words are the list of a `for`.
    Commands { word: String, before: String, list: bool },
    /// `"…"`
    Quotes,
    /// `${…}`
    Braces,
    /// `$((…))`, with so many parentheses open.
    Sum(usize),
}

const fn commands() -> In {
    In::Commands { word: String::new(), before: String::new(), list: false }
}

/// Whether a value is not split here: a value that is assigned, what `case` looks at, a list that `for` is meant to split.
fn kept_whole(word: &str, before: &str, list: bool) -> bool {
    let assigned =
        word.split_once('=').is_some_and(|(name, _)| name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_'));
    list || before == "case" || assigned && !["export", "local", "readonly"].contains(&before)
}

/// The lines with an expansion that a shell splits, from 1.
fn split(script: &str) -> Vec<usize> {
    let mut found = Vec::new();
    let mut inside = vec![commands()];
    let mut line = 1;
    let mut chars = script.chars().peekable();
    while let Some(c) = chars.next() {
        line += usize::from(c == '\n');
        if c == '\\' {
            line += usize::from(chars.next() == Some('\n'));
            continue;
        }
        if c == '$' {
            let opened = expansion(&mut chars);
            if let (Some(In::Commands { word, before, list }), true) = (inside.last_mut(), opened.splits) {
                if !kept_whole(word, before, *list) {
                    found.push(line);
                }
                word.push('$');
            }
            inside.extend(opened.inside);
            continue;
        }
        let nested = inside.len() > 1;
        match (inside.last_mut().expect("never left"), c) {
            (In::Commands { word, .. }, '#') if word.is_empty() => while chars.next_if(|c| *c != '\n').is_some() {},
            (In::Commands { word, .. }, '\'') => {
                word.push(c);
                line += chars.by_ref().take_while(|c| *c != '\'').filter(|c| *c == '\n').count();
            }
            (In::Commands { word, .. }, '"') => {
                word.push(c);
                inside.push(In::Quotes);
            }
            (In::Commands { .. }, '(') => inside.push(commands()),
            // At the top it ends a pattern of `case`.
            (In::Commands { .. }, ')') if nested => drop(inside.pop()),
            (In::Commands { word, before, list }, ' ' | '\t' | '\n' | ';' | '&' | '|' | '<' | '>' | ')') => {
                *list = matches!(c, ' ' | '\t') && (*list || word == "in" && before != "$");
                if !word.is_empty() {
                    *before = std::mem::take(word);
                }
                if !matches!(c, ' ' | '\t') {
                    before.clear();
                }
            }
            (In::Commands { word, .. }, c) => word.push(c),
            (In::Quotes, '"') | (In::Braces, '}') => drop(inside.pop()),
            (In::Braces, '"') => inside.push(In::Quotes),
            (In::Sum(open), '(') => *open += 1,
            (In::Sum(open), ')') => {
                *open -= 1;
                if *open == 0 {
                    inside.pop();
                }
            }
            _ => {}
        }
    }
    assert_eq!(inside.len(), 1, "everything ends");
    found
}

/// What a `$` begins.
struct Expansion {
    inside: Option<In>,
    /// Whether its value could be several words; numbers (`$?`, `$#`, `$$`, `$!`, sums) cannot.
    splits: bool,
}

fn expansion(chars: &mut Peekable<Chars<'_>>) -> Expansion {
    if chars.next_if_eq(&'{').is_some() {
        while chars.next_if(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | ':')).is_some() {}
        // After a plus stands what the script itself says, word by word.
        return Expansion { inside: Some(In::Braces), splits: chars.peek() != Some(&'+') };
    }
    if chars.next_if_eq(&'(').is_some() {
        let sum = chars.next_if_eq(&'(').is_some();
        return Expansion { inside: Some(if sum { In::Sum(2) } else { commands() }), splits: !sum };
    }
    if chars.next_if(|c| matches!(c, '?' | '#' | '$' | '!')).is_some() {
        return Expansion { inside: None, splits: false };
    }
    let mut splits = false;
    while chars.next_if(|c| c.is_ascii_alphanumeric() || matches!(c, '_' | '@' | '*')).is_some() {
        splits = true;
    }
    Expansion { inside: None, splits }
}

#[test]
fn nothing_is_split_that_is_one_value() {
    let mut met = 0;
    for site in [Site::srm(), Site::quorum(), Site::three_hosts(), Site::wide(), Site::registered(), Site::apart()] {
        for (path, file) in site.build().iter().filter(|(_, file)| file.text.starts_with("#!")) {
            met += 1;
            let lines: Vec<_> = split(&without_here_documents(&file.text))
                .into_iter()
                .map(|n| (n, file.text.lines().nth(n - 1)))
                .collect();
            assert!(lines.is_empty(), "{path}: {lines:?}");
        }
    }
    assert!(met > 100, "{met}");
}

/// A script with empty lines for the text of `<<WORD`, in which a shell splits nothing.
fn without_here_documents(script: &str) -> String {
    let (mut end, mut lines) = (None, Vec::new());
    for line in script.lines() {
        lines.push(if end.is_some() { "" } else { line });
        end = match end {
            Some(word) => (word != line).then_some(word),
            None => line.split_once(" <<").map(|(_, word)| word).filter(|word| word.chars().all(char::is_uppercase)),
        };
    }
    assert_eq!(end, None);
    lines.join("\n") + "\n"
}

/// The reader's own test.
#[test]
fn what_a_shell_splits_is_seen() {
    for whole in [
        "rm \"$x\"",
        "x=$y",
        "x=$(cat \"$y\")",
        "x=${y%/*}/$z",
        "case $x in a) b ;; esac",
        "for x in $y $z; do",
        "[ $# -gt 1 ]",
        "x=$((x + 1))",
        "x ${1+--y -z}",
        "say \"$(cat \"$x\") $y\"",
        "awk '{ print $1 }'",
        "# $x",
        "(exit $?)",
        "printf %s \"${x#\"$y\"}\"",
    ] {
        assert_eq!(split(whole), [0_usize; 0], "{whole}");
    }
    for parted in [
        "rm $x",
        "rm ${x}",
        "rm a/$x",
        "export x=$y",
        "cat <$x",
        "say \"$(cat $x)\"",
        "rm $(cat x)",
        "[ $x = 1 ]",
        "set -- $@",
    ] {
        assert_eq!(split(parted), [1], "{parted}");
    }
    assert_eq!(split("for x in $y; do\nrm $x\ndone"), [2]);
}
