use super::{project, single};

fn messages(text: &str) -> Vec<String> {
    project(&[("docker-compose.yml", text)]).messages()
}

#[test]
fn a_value_of_the_wrong_kind_is_reported_with_its_cause() {
    let cases = [
        ("services:\n  - a\n", "`services` must be a mapping (`key: value` lines) [- a]"),
        ("services:\n  a:\n    image:x\n", "`a` must be a mapping (`key: value` lines) [image:x]"),
        ("services: {a: {ports: {x: 1}}}\n", "`ports` must be a list (`- value` lines) [{x: 1}]"),
        ("services: {a: {image: [x]}}\n", "`image` must be a single value [[x]]"),
        ("services: {a: {depends_on: b}}\n", "`depends_on` must be a list or a mapping [b]"),
        ("services: {a: {ports: [\"x:80\"]}}\n", "Compose does not understand this port [\"x:80\"]"),
        ("services: {a: {ports: [\"80-82:90-91\"]}}\n", "Compose does not understand this port [\"80-82:90-91\"]"),
        ("services: {a: {ports: [\"80/foo\"]}}\n", "Compose does not understand this port [\"80/foo\"]"),
        ("services: {a: {volumes: [\":/x\"]}}\n", "a part of this volume is empty [\":/x\"]"),
        ("services: {a: {image: \"x${y\"}}\n", "this `${` is not a variable that Compose understands [$]"),
    ];
    for (text, expected) in cases {
        assert_eq!(messages(text), [expected], "{text}");
    }
    let outcome = project(&[("docker-compose.yml", "services:\n  a:\n    image:x\n")]);
    assert_eq!(outcome.problems[0].help.as_deref(), Some("a space is missing after `:`"));
}

#[test]
fn curly_quotes_are_named() {
    let outcome =
        project(&[("docker-compose.yml", "services: {a: {image: x, ports: [“80:80”], restart: “always”}}\n")]);
    let problems = outcome.problems.iter().chain(outcome.project.problems.iter().map(|problem| &problem.text));
    let helps: Vec<_> = problems.map(|problem| problem.help.as_deref()).collect();
    assert_eq!(helps, [Some("replace the curly quotes with `\"`"); 2]);
}

#[test]
fn circles_are_errors() {
    let extends = "services:\n  a: {extends: b}\n  b: {extends: c}\n  c: {extends: a, image: x}\n";
    let found = messages(extends);
    assert_eq!(found, ["`a` extends itself [a]"]);
    let files = [
        ("docker-compose.yml", "include: [b.yml]\nservices: {a: {image: x}}\n"),
        ("b.yml", "include: [docker-compose.yml]\n"),
    ];
    let outcome = project(&files);
    assert_eq!(outcome.messages(), ["docker-compose.yml includes itself [docker-compose.yml]"]);
    assert_eq!(outcome.project.services.len(), 1);
}

#[test]
fn a_mistake_that_many_services_take_over_is_reported_once() {
    let text = "x: &x {ports: [\"x:1\"]}\nservices: {a: {<<: *x}, b: {<<: *x, extends: a}, c: {<<: *x}}\n";
    assert_eq!(messages(text), ["Compose does not understand this port [\"x:1\"]"]);
}

#[test]
fn files_that_include_each_other_again_and_again_come_to_an_end() {
    let twice = |next: &str| format!("include: [{next}, {next}, {next}]\n");
    let names = ["docker-compose.yml", "1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11", "12"];
    let texts: Vec<_> = names[1..].iter().map(|next| twice(next)).collect();
    let files: Vec<_> = names.iter().copied().zip(texts.iter().map(String::as_str)).collect();
    let outcome = project(&files);
    assert_eq!(outcome.problems.len(), 1);
    assert_eq!(outcome.problems[0].message, "the project reads more than 4096 files");
}

#[test]
fn an_alias_bomb_comes_to_an_end() {
    let lists: Vec<_> =
        (1..12).map(|n| format!("x-{n}: &l{n} {{<<: [{}]}}\n", vec![format!("*l{}", n - 1); 9].join(", "))).collect();
    let text = format!(
        "x-0: &l0 {{A: 1}}\n{}services: {{a: {{image: x, environment: *l11}}, b: {{image: y}}}}\n",
        lists.concat()
    );
    let found = messages(&text);
    let said = |start: &str| found.iter().any(|message| message.starts_with(start));
    assert!(found.len() == 2 && said("the project has more than") && said("aliases of aliases"), "{found:?}");
}

#[test]
fn a_broken_file_still_gives_the_other_services() {
    let text = "services:\n  a:\n    image: 'x\n  b:\n    image: y\nnetworks:\n  n:\n";
    let outcome = project(&[("docker-compose.yml", text)]);
    assert_eq!(outcome.messages(), ["a quote is not closed [']"]);
    assert!(!outcome.project.is_complete);
    assert_eq!((outcome.project.services.len(), outcome.project.networks.len()), (2, 1));
}

#[test]
fn an_empty_file_is_an_empty_project() {
    for text in ["", "# nothing\n", "services:\n", "services: {a: }\n"] {
        assert!(single(text).project.is_complete);
    }
}
