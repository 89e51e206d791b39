use super::{pairs, project, request, service};
use crate::readers::compose::{Outcome, Request};

#[test]
fn a_password_with_a_dollar_can_be_seen() {
    let outcome = service("environment:\n  GOOD: pa$$word\n  BAD: pa$word\n  ODD: pa$1\n  DEFAULT: ${P:-secret}");
    let environment = &outcome.project.services[0].environment;
    assert_eq!(pairs(environment), [("GOOD", "pa$word"), ("BAD", "?"), ("ODD", "pa$1"), ("DEFAULT", "secret")]);
    let bad = environment[1].value.as_ref().unwrap();
    assert!(bad.is_unresolved());
    assert_eq!((bad.written(), bad.blanked().as_deref()), ("pa$word", Some("pa")));
    assert_eq!((bad.variables()[0].name.as_str(), bad.variables()[0].outcome), ("word", Outcome::Unset));
}

#[test]
fn a_password_that_env_cuts_can_be_seen_too() {
    let files = [
        ("docker-compose.yml", "services: {a: {image: x, environment: {P: \"${PASS}\", Q: \"${QUOTED}\"}}}\n"),
        (".env", "PASS=pa$word\nQUOTED='pa$word'\n"),
    ];
    let outcome = project(&files);
    let environment = &outcome.project.services[0].environment;
    assert_eq!(pairs(environment), [("P", "?"), ("Q", "pa$word")]);
    assert_eq!(environment[0].value.as_ref().unwrap().blanked().as_deref(), Some("pa"));
    let defined = outcome.project.variables[0].value.as_ref().unwrap();
    assert_eq!((outcome.place(defined.span), defined.written()), (".env:1".to_owned(), "pa$word"));
}

#[test]
fn the_env_file_of_a_service_does_not_count_for_its_settings() {
    let text = "services:\n  a:\n    image: x:${TAG}\n    env_file: a.env\n    environment: [B=own, C, D]\n";
    let files = [("docker-compose.yml", text), ("a.env", "TAG=1\nB=file\nE=${TAG}\nNOTHING\n"), (".env", "C=outer\n")];
    let outcome = project(&files);
    let service = &outcome.project.services[0];
    let image = service.image.as_ref().unwrap();
    assert!(image.is_unresolved());
    assert_eq!(image.masked(), "x:\u{FFFC}");
    assert_eq!(pairs(&service.environment), [("TAG", "1"), ("B", "own"), ("E", "1"), ("C", "outer"), ("D", "-")]);
    let tag = service.environment[0].value.as_ref().unwrap();
    assert!(tag.origin.is_env_file());
    assert_eq!(outcome.place(tag.span), "a.env:1");
}

#[test]
fn a_raw_env_file_keeps_its_signs() {
    let text = "services: {a: {image: x, env_file: [{path: a.env, format: raw}]}}\n";
    let outcome = project(&[("docker-compose.yml", text), ("a.env", "P='pa$word'\n")]);
    assert_eq!(pairs(&outcome.project.services[0].environment), [("P", "'pa$word'")]);
}

#[test]
fn the_folder_of_the_shell_makes_paths_known() {
    let files = [("x/docker-compose.yml", "services: {a: {image: x, volumes: [\"${PWD}/haproxy.cfg:/h\"]}}\n")];
    let variables = [("PWD".to_owned(), ".".to_owned())].into();
    let outcome =
        request(&files, &Request { files: vec!["x/docker-compose.yml".into()], variables, ..Request::default() });
    assert_eq!(outcome.project.services[0].volumes[0].path.as_ref().unwrap(), "x/haproxy.cfg");
}

#[test]
fn the_shell_wins_over_env_and_env_files_can_be_named() {
    let files = [
        ("docker-compose.yml", "name: shop\nservices: {a: {image: \"$A-$B-$C-$COMPOSE_PROJECT_NAME\"}}\n"),
        (".env", "A=no\n"),
        ("one.env", "A=1\nB=1\nC=1\n"),
        ("two.env", "B=2\n"),
    ];
    let request_for = |env_files: &[&str]| Request {
        files: vec!["docker-compose.yml".into()],
        env_files: env_files.iter().map(Into::into).collect(),
        variables: [("C".to_owned(), "shell".to_owned())].into(),
    };
    let image = |env_files: &[&str]| {
        let outcome = request(&files, &request_for(env_files));
        outcome.project.services[0].image.as_ref().unwrap().masked().to_owned()
    };
    assert_eq!(image(&["one.env", "two.env"]), "1-2-shell-shop");
    assert_eq!(image(&[]), "no-\u{FFFC}-shell-shop");
}
