use super::*;

/// The arguments of the only directive.
fn args(text: &str) -> Vec<String> {
    let file = good(text);
    file.directives().next().unwrap().args().map(|word| word.value().into_owned()).collect()
}

#[test]
fn double_quotes_protect_blanks_comments_and_braces() {
    assert_eq!(args(r#"a "b  c" "" "{ # !" d"e f"g "\""#), ["b  c", "", "{ # !", "d", "e f", "g", "\\"]);
    assert_eq!(args(r"a b\#c \!d e\f it's"), ["b#c", "!d", "e\\f", "it's"]);
}

#[test]
fn commands_have_quotes_as_in_a_shell() {
    assert_eq!(args(r#"script "a \"b\" 'c {d}'" user"#), [r#"a "b" 'c {d}'"#, "user"]);
    assert_eq!(args(r#"notify_master '/a b' c\ d"e f""#), ["/a b", "c de f"]);
    assert_eq!(args("notify_down '/a'{ b }"), ["/a"]);
}

#[test]
fn placeholders_of_templates_are_words() {
    let (_, file, problems) =
        read_text("vrrp_instance {{ name }} {\n{% if a != b %}\n  priority 1{{x}}\n  script {{ y }}\n}\n", None);
    assert_eq!(outline(file.directives()), "vrrp_instance {{ name }}{{% if a != b %}|priority 1{{x}}|script {{ y }}}");
    assert!(file.named("priority").next().unwrap().arg(0).unwrap().is_dynamic());
    let messages: Vec<_> = problems.iter().map(|problem| problem.message.as_str()).collect();
    assert_eq!(messages, ["this file is a template"]);
}

#[test]
fn words_know_whether_the_file_tells_their_value() {
    let file = good("$A=1\nx $A ${A}b \"c d\" $B ${B}/24 \"${_PWD}/x\" $1 5$\n");
    let words = || file.directives().next().unwrap().args();
    assert_eq!(
        words().map(Word::is_dynamic).collect::<Vec<_>>(),
        [false, false, false, true, true, true, false, false]
    );
    assert_eq!(
        words().map(Word::is_quoted).collect::<Vec<_>>(),
        [false, false, true, false, false, true, false, false]
    );
    assert!(words().nth(1).unwrap().is("1b") && !words().nth(1).unwrap().is("1"));
}
