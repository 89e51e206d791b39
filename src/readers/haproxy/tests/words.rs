use super::*;

/// The words of a single line.
fn words(line: &str) -> Vec<String> {
    let file = good(&format!("global\n{line}\n"));
    values(&file).remove(1)
}

#[test]
fn quotes_and_escapes_are_resolved() {
    assert_eq!(words(r"a\ b \# \\ \'x\' \x41\x20b"), ["a b", "#", "\\", "'x'", "A b"]);
    assert_eq!(words(r#"log-format "%{+Q}o # %t"' %s'\ %r"#), ["log-format", "%{+Q}o # %t %s %r"]);
    assert_eq!(words(r#"x 'a "b" \n $c' "it's \"d\" \$e\t""#), ["x", r#"a "b" \n $c"#, "it's \"d\" $e\t"]);
    assert_eq!(words(r#"x "" '' a"#), ["x", "", "", "a"]);
    assert_eq!(words(r"x \$a"), ["x", r"\$a"], "a dollar sign is escaped in double quotes only");
    assert_eq!(words("^(a|b)$ \\d+\\.x \\\ty\\"), ["^(a|b)$", "\\d+\\.x", "\\", "y\\"], "other backslashes stay");
    assert_eq!(words(r"x \xC3\xA9 \xFF"), ["x", "é", "\u{FFFD}"]);
}

#[test]
fn a_comment_may_follow_a_word_directly() {
    let (map, file, problems) = read_text("global#the first\n\tauth a:b#c \"\n");
    assert_eq!(problems, []);
    assert_eq!(values(&file), [vec!["global"], vec!["auth", "a:b"]]);
    assert_eq!(file.comments().map(|span| map.text_of(span).unwrap()).collect::<Vec<_>>(), ["#the first", "#c \""]);
}

#[test]
fn line_ends_of_windows_and_other_blanks_separate_words() {
    assert_eq!(
        values(&good("\u{FEFF}global\r\n\t a\x0Bb\x0C \r\n\r\n \"c\"\r\n")),
        [vec!["global"], vec!["a", "b"], vec!["c"]]
    );
    assert_eq!(values(&good("")), [[""; 0]; 0]);
    assert_eq!(words("a \rb"), ["a", "b"], "after a blank, a carriage return is a blank");
}

#[test]
fn variables_are_replaced_in_double_quotes_only() {
    let file = good("global\nbind \"${HOST-10.0.0.1}:$PORT\" $HOST:80 '$HOST' \"${ALL[*]}\" plain\n");
    let line = file.lines().nth(1).unwrap();
    let word = |number| line.word(number).unwrap();
    assert_eq!(line.words().map(Word::is_dynamic).collect::<Vec<_>>(), [false, true, false, false, true, false]);
    assert_eq!(line.words().map(Word::is_quoted).collect::<Vec<_>>(), [false, true, false, true, true, false]);
    let found: Vec<_> = word(1).variables().map(|variable| (variable.name, variable.default)).collect();
    assert_eq!(found, [("HOST", Some("10.0.0.1")), ("PORT", None)]);
    assert_eq!(word(1).value(), "${HOST-10.0.0.1}:$PORT");
    assert_eq!(word(1).resolve(|_| None), None, "nothing is known of PORT");
    let known = |name: &str| (name == "PORT").then_some("80");
    assert_eq!(word(1).resolve(known).unwrap(), "10.0.0.1:80");
    assert_eq!(word(1).resolve(|_| Some("x")).unwrap(), "x:x", "a value that is set wins over the default");
    assert!(word(4).variables().next().unwrap().splits);
    assert_eq!(word(4).resolve(|_| Some("a b")), None, "two words");
    assert_eq!(word(4).resolve(|_| Some("a")).unwrap(), "a");
    assert_eq!(word(5).resolve(|_| None).unwrap(), "plain");
    assert!(word(5).is("plain") && !word(5).is("plai") && !word(5).is("plainer"));
}

#[test]
fn variables_know_their_places() {
    let (map, file, _) = read_text("global\nlog-format é\"x ${.LINE} $b\"\n");
    let word = file.lines().nth(1).unwrap().word(1).unwrap();
    let places: Vec<_> = word.variables().map(|variable| map.text_of(variable.span).unwrap()).collect();
    assert_eq!(places, ["${.LINE}", "$b"]);
}
