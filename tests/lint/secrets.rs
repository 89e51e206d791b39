//! What somebody writes where the name of a secret belongs, or as the value of a variable that is one by its name, stands
//! in no output of any command.

use std::fmt::Write as _;

use camino::Utf8Path;
use hacc::check::{LintResult, lint_topology};
use hacc::report::{self, FORMATS, Item, Report, Style, Summary, Text};
use hacc::source::SourceMap;
use hacc::system::Lock;
use hacc::world::Memory;

use crate::common::folder::{Folder, Said};

/// What must not be seen; a part of it, so that no cut or escape hides a leak.
const SEEN: &str = "S3cr3t";

/// A whole topology in which `%` stands where each case puts its text: (brokers' properties, a line in them, one in the
/// application, one at the top). Its layout is to be changed, and so are two lines beside the secrets: they are shown.
fn topology(case: &Case) -> String {
    let Case { cookie, broker, app, top } = case;
    format!(
        "topology \"t\"\n{top}\nsecret \"cookie\"   generate=32\nsecret \"app\"   generate=32\nhost \"vm\" address=\"192.168.1.10\"\n\
         network \"n\"   on=\"vm\" subnet=\"172.30.7.0/24\"\n\
         rabbitmq \"mq\"   version=\"3.10.8\" on=\"vm\" {cookie} {{\n    attach \"n\"\n    node   \"mq1\"\n    {broker}\n}}\n\
         haproxy \"lb\" version=\"2.6.12\" on=\"vm\" {{\n    attach \"n\"\n    node \"lb1\"; node \"lb2\"\n    \
         listen \"amqp\"   port=5600 to=\"mq/amqp\"\n    vip \"v\" \"172.30.7.100\" {{ member \"lb1\" vrid=1; member \"lb2\" vrid=2; }}\n}}\n\
         application \"web\" image=\"web:1.0\" on=\"vm\" {{\n    instance \"web1\" port=9501\n    {app}\n}}\n"
    )
}

#[derive(Clone, Copy)]
struct Case {
    cookie: &'static str,
    broker: &'static str,
    app: &'static str,
    top: &'static str,
}

const SOUND: Case = Case { cookie: "cookie=\"cookie\"", broker: "", app: "", top: "" };

/// What the formats of `lint` say, what `build`, `graph` and `fmt` say of errors, and what changes where all is mended or laid
/// out: without processes, for there are many cases.
fn every_format(text: &str) -> Vec<(&'static str, String)> {
    let world = Memory::new().file("topo.kdl", text);
    let mut sources = SourceMap::new();
    let LintResult { errors, findings, hidden, .. } =
        lint_topology(&world, Utf8Path::new("topo.kdl"), &Lock::default(), &mut sources);
    let items: Vec<Item<'_>> = errors.iter().map(Item::from).chain(findings.findings.iter().map(Item::from)).collect();
    let summary = Summary::of(&items, 0);
    let mut said = vec![("errors", Text::new(&sources, &[], Style::default()).report(&items, summary))];
    said.push(("diff", report::diff("topo.kdl", text, &text.replace("   ", " "))));
    let report = Report {
        unchecked: &[],
        checkout: None,
        sources: &sources,
        hidden: &hidden,
        topologies: Vec::new(),
        rules: Vec::new(),
        items,
        allowed: Vec::new(),
        summary,
    };
    said.extend(FORMATS.iter().map(|format| (format.name, (format.write)(&report, Style::default()))));
    said
}

fn every_output(folder: &Folder) -> Vec<(String, Said)> {
    let mut runs: Vec<Vec<&str>> = ["text", "json", "sarif", "github", "gitlab", "junit"]
        .iter()
        .map(|format| vec!["lint", "topo.kdl", "--pedantic", "--format", format])
        .collect();
    runs.push(vec!["lint", "topo.kdl", "--fix-unsafe", "--diff"]);
    runs.push(vec!["build", "topo.kdl", "--dry-run"]);
    runs.push(vec!["build", "topo.kdl", "--dry-run", "--force", "--format", "json"]);
    runs.push(vec!["fmt", "topo.kdl", "--diff"]);
    runs.extend(["dot", "mermaid", "svg"].map(|format| vec!["graph", "topo.kdl", "--format", format]));
    runs.iter().map(|arguments| (arguments.join(" "), folder.run(arguments))).collect()
}

#[test]
fn no_output_has_what_stands_where_a_secret_belongs() {
    let cookies = [
        "cookie=\"S3cr3t!\"",
        "cookie=\"S3cr3t\"",
        "cookie=S3cr3t",
        "cookie=#\"S3cr3t\"#",
        "cookie = \"S3cr3t\"",
        "cookie=\"cookieS3cr3t\"",
        "coockie=\"S3cr3t\"",
        "\"S3cr3t\"",
        "cookie=(text)\"S3cr3t\"",
        "cookie=\u{201c}S3cr3t\u{201d}",
        "cookie='S3cr3t'",
        "cookie=\"S3cr3t",
        "cookie=1_S3cr3t",
        "cookie=S3cr3t/x",
        "cookie=S3cr3t\"x",
        "cookie=[S3cr3t]",
        "cookie=#S3cr3t",
        "cookie=\"cookie\" /* cookie=\"S3cr3t\" */",
        "\\\n    cookie=\\\n    \"S3cr3t\"",
        "\n    cookie=\"S3cr3t\"",
    ];
    let brokers = [
        "user \"app\" password=\"S3cr3t!\"",
        "user \"app\" pasword=\"S3cr3t\"",
        "user \"app\" passwort=\"S3cr3t\"",
        "user \"app\" pass=\"S3cr3t\"",
        "user \"app\" \"S3cr3t\"",
        "user \"app\" { password \"S3cr3t\"; }",
        "cookie \"S3cr3t\"",
        "// user \"app\" password=\"S3cr3t\"",
        "/- user \"app\" password=\"S3cr3t\"",
        "set \"default_pass\" \"S3cr3t\"",
        "set \"default_passs\" \"S3cr3t\"",
        "set \"ssl_options.password\" \"S3cr3t\"",
    ];
    let apps = [
        "env \"DB_PASSWORD\"\n    \"S3cr3t\"",
        "env\"DB_PASSWORD\" \"S3cr3t\"",
        "\"DB_PASSWORD\" \"S3cr3t\"",
        "env \"BROKER\"   \"amqp://app:S3cr3t@mq\" oops=1",
        "env \"BROKER\"\n    \"amqp://app:S3cr3t@mq\"",
        "env \"DB_PASSWORD\" \"S3cr3t!\"",
        "env \"DB_PASWORD\"   \"S3cr3t\" oops=1",
        "env \"DB_PASSWORD\"   \"S3cr3t\" \"S3cr3t\"",
        "env DB_PASSWORD S3cr3t",
        "env \"DB_PASSWORD\" \\\n    \"S3cr3t\"",
        "env \"DB_PASSWORD\" value=\"S3cr3t\"",
        "env \"DB_PASSWORD\" secret=\"S3cr3t\"",
        "env \"DB_PASSWORD\" \"S3cr3t\" secret=\"app\"",
        "env \"DB_URL\" secret=\"S3cr3t\"",
        "// env \"DB_PASSWORD\" \"S3cr3t\"",
    ];
    let tops = [
        "consul \"kv\" version=\"1.20.6\" on=\"vm\" encrypt=\"S3cr3t==\" { node \"c1\"; }",
        "haproxy \"x\" version=\"2.6.12\" on=\"vm\" { attach \"n\"; node \"x1\"; vip \"w\" \"172.30.7.101\" auth=\"S3cr3t\"; }",
        "haproxy \"x\" version=\"2.6.12\" on=\"vm\" { attach \"n\"; node \"x1\"; stats port=8100 user=\"a\" password=\"S3cr3t\"; }",
        "haproxy \"x\" version=\"2.6.12\" on=\"vm\" { attach \"n\"; node \"x1\"; stats port=8100 user=\"a\" \"S3cr3t\"; }",
        "secret \"x\" \"S3cr3t\"",
        "secret \"x\" {\n    value \"S3cr3t\"\n}",
        "secret \"x\"\nValues \"S3cr3t\"",
        "secret \"x\"\n    literal=\"S3cr3t\"",
    ];
    let cases = (cookies.iter().map(|cookie| Case { cookie, ..SOUND }))
        .chain(brokers.iter().map(|broker| Case { broker, ..SOUND }))
        .chain(apps.iter().map(|app| Case { app, ..SOUND }))
        .chain(tops.iter().map(|top| Case { top, ..SOUND }));
    let mut leaks = String::new();
    for case in cases {
        let text = topology(&case);
        assert!(text.contains(SEEN));
        let conflict = in_conflict(&text);
        for (format, said) in every_format(&text).into_iter().chain(every_format(&conflict)) {
            for line in said.lines().filter(|line| line.contains(SEEN)) {
                let _ = writeln!(leaks, "{format}: {line}");
            }
        }
    }
    assert!(leaks.is_empty(), "{leaks}");
}

/// The same text after a merge that left both sides of the lines with the secret.
fn in_conflict(text: &str) -> String {
    let lines: Vec<&str> = text.lines().collect();
    let first = lines.iter().position(|line| line.contains(SEEN)).unwrap();
    let (before, rest) = lines.split_at(first);
    let (line, after) = rest.split_first().unwrap();
    let (before, after) = (before.join("\n"), after.join("\n"));
    format!("{before}\n<<<<<<< HEAD\n{line}\n=======\n{line}\n>>>>>>> other\n{after}\n")
}

/// The same of whole commands, with a mistake of each kind.
#[test]
fn no_command_prints_a_secret() {
    let broker = "user \"app\"   password=\"S3cr3t\"";
    let literal = "env \"DB_PASSWORD\"   \"S3cr3t\"";
    for case in [Case { broker, ..SOUND }, Case { app: literal, ..SOUND }] {
        for (run, said) in every_output(&Folder::new(&[("topo.kdl", &topology(&case))])) {
            assert!(!format!("{}{}", said.out, said.err).contains(SEEN), "{run}: {said:?}");
        }
    }
}

/// Numbers are told to be no names without being repeated.
#[test]
fn a_password_of_digits_is_not_repeated() {
    for (cookie, app) in [("cookie=73313373", ""), ("cookie=\"cookie\"", "env \"DB_PASS\" 73313373")] {
        for (format, said) in every_format(&topology(&Case { cookie, app, ..SOUND })) {
            assert!(!said.contains("7331337"), "{format}: {said}");
        }
    }
}

#[test]
fn a_misspelt_name_is_told_the_right_one() {
    let folder = Folder::new(&[("topo.kdl", &topology(&Case { cookie: "cookie=\"coockie\"", ..SOUND }))]);
    let said = folder.lint(&["topo.kdl"]);
    assert!(said.out.contains("did you mean `cookie`?"), "{}", said.out);
}

/// Names of secrets that are declared, in this file or in another one, are no secrets.
#[test]
fn names_are_shown() {
    let folder =
        Folder::new(&[("topo.kdl", &topology(&Case { broker: "user \"app\" password=\"app\" oops=1", ..SOUND }))]);
    let said = folder.lint(&["topo.kdl"]);
    assert!(said.out.contains("user \"app\" password=\"app\" oops=1"), "{}", said.out);
}
