use super::{Outcome, known, pairs, project, request, single};
use crate::readers::compose::{Request, Role, Service};

fn first(outcome: &Outcome, name: &str) -> Service {
    outcome.project.service(name).unwrap().clone()
}

#[test]
fn an_override_file_adds_to_lists_and_replaces_values() {
    let base = "services:\n  a:\n    image: one\n    command: [x]\n    ports: [\"80:80\"]\n    environment: {A: 1, B: 1}\n    volumes: [\"./a:/a\"]\n    networks: {n: {ipv4_address: 10.0.0.2}}\n    healthcheck: {test: x, retries: 3}\n";
    let over = "services:\n  a:\n    image: two\n    command:\n    ports: [\"80:80\", \"443:443\"]\n    environment: [B=2]\n    volumes: [\"./b:/a:ro\"]\n    networks: [n, m]\n    healthcheck: {retries: 5}\n";
    let outcome = project(&[("docker-compose.yml", base), ("docker-compose.override.yml", over)]);
    let service = first(&outcome, "a");
    let image = service.image.as_ref().unwrap();
    assert_eq!((image.known(), outcome.place(image.span)), (Some("two"), "docker-compose.override.yml:3".to_owned()));
    assert!(image.origin.is_override() && !image.origin.is_direct());
    assert!(service.command.is_none(), "an empty command replaces the first one");
    assert_eq!((service.ports.len(), pairs(&service.environment)), (2, vec![("A", "1"), ("B", "2")]));
    assert_eq!(service.volumes.iter().map(|it| it.path.as_ref().unwrap().as_str()).collect::<Vec<_>>(), ["b"]);
    assert!(service.networks[0].ipv4_address.as_ref().unwrap().origin.is_direct());
    let healthcheck = service.healthcheck.as_ref().unwrap();
    assert_eq!((healthcheck.retries.as_ref().unwrap().value, healthcheck.test.is_some()), (Some(5), true));
}

#[test]
fn reset_and_override_take_away_what_was_before() {
    let base = "services:\n  a: {image: x, ports: [\"1:1\"], environment: {A: 1, B: 1}}\n  b: {image: x, ports: [\"1:1\"]}\n  c: {image: x}\n";
    let over = "services:\n  a: {ports: !override [\"2:2\"], environment: {A: !reset null}}\n  b: {ports: !reset []}\n  c: !reset null\n";
    let outcome = project(&[("docker-compose.yml", base), ("docker-compose.override.yml", over)]);
    let a = first(&outcome, "a");
    assert_eq!(a.ports.iter().map(|port| port.text.written()).collect::<Vec<_>>(), ["2:2"]);
    assert_eq!(pairs(&a.environment), [("B", "1")]);
    assert!(first(&outcome, "b").ports.is_empty());
    assert!(outcome.project.service("c").is_none());
}

#[test]
fn what_an_extended_service_resets_stays_in_other_files() {
    let main = "services:\n  a: {image: x, ports: [\"1:1\"], depends_on: {d: {condition: service_healthy}}, build: {context: ./x, args: {A: 1}}}\n";
    let over = "services: {a: {extends: {file: base.yml, service: b}, depends_on: [d], build: ./y}}\n";
    let base = "services:\n  b: {extends: c, ports: !reset []}\n  c: {ports: [\"2:2\"]}\n";
    let outcome = project(&[("docker-compose.yml", main), ("docker-compose.override.yml", over), ("base.yml", base)]);
    let a = first(&outcome, "a");
    assert_eq!(a.ports.iter().map(|port| port.text.written()).collect::<Vec<_>>(), ["1:1"]);
    assert!(a.depends_on[0].condition.is_none(), "a name in a list stands for the defaults");
    let build = a.build.as_ref().unwrap();
    assert_eq!((build.path.as_ref().unwrap().as_str(), pairs(&build.args)), ("y", vec![("A", "1")]));
}

#[test]
fn the_folder_of_a_build_can_be_a_text_or_a_setting() {
    let folder = |first: &str, second: &str| {
        let file = |build: &str| format!("services: {{a: {{build: {build}}}}}\n");
        let files = [("docker-compose.yml", file(first)), ("docker-compose.override.yml", file(second))];
        let outcome = project(&[(files[0].0, &files[0].1), (files[1].0, &files[1].1)]);
        outcome.project.services[0].build.as_ref().unwrap().path.as_ref().unwrap().to_string()
    };
    assert_eq!([folder("x", "{context: y}"), folder("{context: x}", "y"), folder("x", "{target: t}")], ["y", "y", "x"]);
}

#[test]
fn a_merge_key_brings_values_from_their_own_place() {
    let text = "x-mq: &mq\n  image: rabbitmq\n  environment: &env {COOKIE: s}\nservices:\n  a:\n    <<: *mq\n    hostname: a\n  b:\n    <<: *mq\n    image: other\n    environment: {<<: *env, X: 1}\n    ports: !reset []\n";
    let outcome = single(text);
    let (a, b) = (first(&outcome, "a"), first(&outcome, "b"));
    let image = a.image.as_ref().unwrap();
    assert_eq!((outcome.place(image.span), image.origin.is_alias()), ("docker-compose.yml:2".to_owned(), true));
    assert!(a.hostname.as_ref().unwrap().origin.is_direct());
    assert_eq!(b.image.as_ref().unwrap().known(), Some("other"));
    assert_eq!(pairs(&b.environment), [("X", "1"), ("COOKIE", "s")]);
}

#[test]
fn a_value_that_others_take_over_is_shared() {
    let outcome =
        single("services:\n  a: &a\n    image: x\n  b:\n    <<: *a\n  c:\n    image: y\n  d:\n    extends: c\n");
    let origin = |name| first(&outcome, name).image.unwrap().origin;
    assert!(origin("a").is_shared() && origin("c").is_shared(), "a fix here changes two services");
    assert!(origin("b").is_alias() && origin("d").is_extends());
}

#[test]
fn extends_follows_files_and_keeps_their_folders() {
    let main = "services:\n  a:\n    extends: {file: common/base.yml, service: mq}\n    environment: {A: 2}\n  b: {extends: a, image: own}\n";
    let base = "services:\n  mq:\n    extends: root\n    image: rabbitmq\n    environment: [A=1]\n  root:\n    volumes: [\"./conf:/conf\"]\n    environment: {R: 1}\n";
    let outcome = project(&[("docker-compose.yml", main), ("common/base.yml", base)]);
    assert_eq!(outcome.messages(), [""; 0]);
    let (a, b) = (first(&outcome, "a"), first(&outcome, "b"));
    assert_eq!(pairs(&a.environment), [("R", "1"), ("A", "2")]);
    assert_eq!(a.volumes[0].path.as_ref().unwrap(), "common/conf");
    let image = a.image.as_ref().unwrap();
    assert_eq!((outcome.place(image.span), image.origin.is_extends()), ("common/base.yml:4".to_owned(), true));
    assert_eq!((b.image.as_ref().unwrap().known(), b.volumes.len()), (Some("own"), 1));
    assert!(outcome.project.files.iter().any(|file| file.path == "common/base.yml" && file.role == Role::Extends));
}

#[test]
fn a_service_of_an_override_file_does_not_extend_one_of_the_main_file() {
    let outcome = project(&[
        ("docker-compose.yml", "services: {a: {image: x}}\n"),
        ("docker-compose.override.yml", "services: {b: {extends: a}}\n"),
    ]);
    assert_eq!(outcome.messages(), ["`b` extends `a`, which this file does not define [a]"]);
}

#[test]
fn an_included_file_has_its_own_folder_and_variables() {
    let main = "include:\n  - sub/compose.yml\n  - {path: [other.yml, more.yml], env_file: other.env}\nservices:\n  a: {image: \"x:${V}\"}\n  c: {restart: always}\n";
    let sub = "services:\n  b: {image: \"x:${V}-${W}\", volumes: [\"./d:/d\"]}\n";
    let outcome = project(&[
        ("docker-compose.yml", main),
        (".env", "V=main\n"),
        ("sub/compose.yml", sub),
        ("sub/.env", "V=sub\nW=own\n"),
        ("other.yml", "services: {c: {image: \"${O}\"}}\n"),
        ("more.yml", "services: {c: {hostname: h}}\n"),
        ("other.env", "O=other\n"),
    ]);
    assert_eq!(outcome.messages(), [""; 0]);
    let image = |name| first(&outcome, name).image.unwrap().known().unwrap().to_owned();
    assert_eq!([image("a"), image("b"), image("c")], ["x:main", "x:main-own", "other"], "the outer variables win");
    assert_eq!(first(&outcome, "b").volumes[0].path.as_ref().unwrap(), "sub/d");
    assert!(first(&outcome, "b").image.unwrap().origin.is_include());
    let c = first(&outcome, "c");
    assert!(c.hostname.is_some() && c.restart.is_some());
    let again: Vec<_> =
        outcome.project.redefined.iter().map(|it| (it.kind, it.name.as_str(), outcome.place(it.included))).collect();
    assert_eq!(again, [("services", "c", "other.yml:1".to_owned())]);
}

#[test]
fn missing_files_are_noted() {
    let text = "include: [gone.yml, oci://x/y]\nservices:\n  a: {extends: {file: lost.yml, service: b}, env_file: [no.env, {path: maybe.env, required: false}]}\n";
    let outcome = single(text);
    let missing = outcome.project.files.iter().filter(|file| !file.found);
    let missing: Vec<_> = missing.map(|file| (file.path.as_str(), file.role)).collect();
    assert_eq!(
        missing,
        [
            ("gone.yml", Role::Include),
            ("oci://x/y", Role::Include),
            ("lost.yml", Role::Extends),
            ("no.env", Role::ServiceVariables),
            ("maybe.env", Role::ServiceVariables),
        ]
    );
    assert!(!outcome.project.is_complete);
    assert!(!first(&outcome, "a").env_files[1].required);
}

#[test]
fn several_documents_and_absolute_paths_work() {
    let text = "services: {a: {image: x, env_file: /etc/e.env}}\n---\nservices: {a: {image: y}, b: {image: z}}\n";
    let files = [("/srv/compose.yml", text), ("/etc/e.env", "E=1\n")];
    let outcome = request(&files, &Request { files: vec!["/srv/compose.yml".into()], ..Request::default() });
    let a = first(&outcome, "a");
    assert_eq!((a.image.unwrap().known(), outcome.project.services.len()), (Some("y"), 2));
    assert_eq!(pairs(&a.environment), [("E", "1")]);
}

#[test]
fn options_of_another_logging_driver_are_left_out() {
    let file =
        |logging: &str| format!("services: {{a: {{image: x, logging: {logging}, dns: [1.1.1.1], cap_add: [A]}}}}\n");
    let base = file("{driver: json-file, options: {max-size: 10m}}");
    let options = |over: &str| {
        let outcome = project(&[("docker-compose.yml", &base), ("docker-compose.override.yml", &file(over))]);
        let service = first(&outcome, "a");
        assert_eq!(known(&service.cap_add), ["A"]);
        service.logging.unwrap().options.len()
    };
    assert_eq!(options("{options: {max-file: 3}}"), 2);
    assert_eq!(options("{driver: syslog, options: {tag: x}}"), 1);
}
