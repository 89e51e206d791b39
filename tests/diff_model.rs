//! What `hacc diff` says of the model: pairs of topologies, one change each.

pub mod everything;

use std::fmt::Write as _;

use camino::Utf8Path;
use hacc::diff::Side;
use hacc::diff::model::{Aspect, Change, Subject, changes};
use hacc::source::{SourceMap, Span};
use hacc::system::{Lock, Program};
use hacc::world::Memory;

const BASE: &str = include_str!("diff_model/base.kdl");

/// A side; its errors in plain text.
fn side(name: &str, files: &[(&str, &str)], lock: &Lock, sources: &mut SourceMap) -> Result<Side, String> {
    let world = files.iter().fold(Memory::new(), |world, (path, text)| world.file(path, *text));
    let checked = hacc::check::check(&world, Utf8Path::new(files[0].0), lock, sources);
    let checked = checked.map_err(|errors| crate::common::plain(&errors, sources))?;
    Ok(Side::new(name.to_owned(), checked))
}

/// The changes from one text to another, as lines.
fn between(old: &str, new: &str) -> Result<String, String> {
    let mut sources = SourceMap::new();
    let old = side("old", &[("old.kdl", old)], &Lock::default(), &mut sources)?;
    let new = side("new", &[("new.kdl", new)], &old.checked.lock, &mut sources)?;
    Ok(lines(&changes(&old, &new), &sources))
}

fn lines(changes: &[Change], sources: &SourceMap) -> String {
    let mut out = String::new();
    for change in changes {
        write!(out, "{:?} {}", change.sort, change.about).unwrap();
        if let Some(fact) = &change.fact {
            write!(out, ": {fact}").unwrap();
        }
        if !change.members.is_empty() {
            write!(out, " of {}", change.members.join(", ")).unwrap();
        }
        let said = |value: &Option<String>| value.clone().unwrap_or_else(|| "–".to_owned());
        write!(out, ": {} → {}", said(&change.old), said(&change.new)).unwrap();
        let places = |spans: &[Span]| -> String {
            let place = |span: &Span| sources.place_of(*span).expect("a place lies in a text").line.to_string();
            spans.iter().map(place).collect::<Vec<_>>().join(",")
        };
        writeln!(out, "  [{} → {}]", places(&change.before), places(&change.after)).unwrap();
        if let Some(means) = &change.means {
            writeln!(out, "    {means}").unwrap();
        }
    }
    out
}

/// The base with some of its text replaced.
fn edited(edits: &[(&str, &str)]) -> String {
    edits.iter().fold(BASE.to_owned(), |text, (from, to)| {
        assert!(text.contains(from), "`{from}` stands in the base");
        text.replacen(from, to, 1)
    })
}

/// `tests/diff_model/pairs.txt`: of each case a title, then what is replaced in the base, a line each.
fn cases(text: &str) -> impl Iterator<Item = (&str, String)> {
    let line = |text: &str| if text == "(nothing)" { String::new() } else { text.replace("\\n", "\n") };
    text.split("\n\n").filter_map(move |case| {
        let (title, edits) = case.trim().split_once('\n')?;
        let edits = edits.lines().map(|edit| edit.split_once(" => ").expect("FROM => TO"));
        let edits: Vec<(String, String)> = edits.map(|(from, to)| (line(from), line(to))).collect();
        let edits: Vec<(&str, &str)> = edits.iter().map(|(from, to)| (from.as_str(), to.as_str())).collect();
        Some((title, edited(&edits)))
    })
}

#[test]
fn one_change_each() {
    let text = std::fs::read_to_string("tests/diff_model/pairs.txt").unwrap();
    let case = |(title, new): (&str, String)| {
        let said = between(BASE, &new).unwrap_or_else(|errors| format!("cannot be compared:\n{errors}"));
        assert!(!said.contains("hunter"), "what may be a secret is not shown");
        format!("{title}\n{said}")
    };
    for some in cases(&text).map(case).collect::<Vec<_>>().chunks(50) {
        insta::assert_snapshot!(some.join("\n"));
    }
}

/// The same cluster in other words: formatted, commented and ordered otherwise, parts of it in another file, and what holds
/// anyway written out.
#[test]
fn no_change_at_all() {
    let same = |what: &str, new: &str| {
        assert_eq!(between(BASE, new).as_deref(), Ok(""), "{what}");
    };
    same("itself", BASE);
    same("comments", &BASE.replace("{\n", "{ // so it is\n    /* not this */\n"));
    same("spaces", &BASE.replace("    ", "\t\t").replace(" address=", "  \\\n  address="));
    same(
        "defaults",
        &edited(&[
            ("on=\"vm\" subnet=\"172.30.7.0/24\"", "on=\"vm\" subnet=\"172.30.7.0/24\" gateway=\"172.30.7.1\""),
            (
                "memory=\"4GiB\"",
                "memory=\"4GiB\" heartbeat=\"30s\" partition-handling=\"pause_minority\" stop-grace=\"90s\"",
            ),
            ("node \"mq2\"", "node \"mq2\" kind=\"disc\" cookie=\"cookie\" on=\"vm\""),
            ("apply-to=\"queues\"", "apply-to=\"queues\" priority=0"),
            ("exchange \"shop\" type=\"topic\"", "exchange \"shop\" type=\"topic\" durable=#true internal=#false"),
            (
                "check every=\"2s\"",
                "check every=\"2s\" fast=\"1s\" rise=2 fall=2 kind=\"member\"; timeout connect=\"5s\"",
            ),
            ("server \"mq2\" weight=10", "server \"mq2\" weight=10 backup=#false; server \"mq3\" weight=1"),
            ("prefer=\"lb3\"", "prefer=\"lb3\" version=2 advert=\"1s\" nopreempt=#true weight=0 prefix=24"),
            ("to=\"lb/amqp\"", "to=\"lb/amqp\" via=\"entry\" balance=\"leastconn\""),
            ("to=\"shop/main\"", "to=\"shop\" server-name=\"_\" key=\"upstreams/shop/\""),
            ("node \"c2\"", "node \"c2\" datacenter=\"dc1\" bootstrap-expect=3"),
            ("register \"kv\"", "register \"kv\" key=\"upstreams/shop/\" weight=1 ttl=\"15s\""),
            ("init env=\"/var/www/.env\"", "init env=\"/var/www/.env\" script=\"/var/www/init.sh\" type=\"tcp\""),
            ("instance \"shop1\"", "instance \"shop1\" weight=1"),
        ]),
    );
    // Components, hosts and secrets from the last to the first; so are vhosts, users, ports and plugins.
    let top = BASE.split_inclusive('\n').fold(Vec::<String>::new(), |mut nodes, line| {
        match nodes.last_mut() {
            Some(node) if line.starts_with([' ', '}']) => node.push_str(line),
            _ => nodes.push(line.to_owned()),
        }
        nodes
    });
    let turned: String = top.iter().rev().map(String::as_str).collect();
    same("order", &turned);
    same(
        "order inside",
        &edited(&[
            ("    node \"mq2\" address=\"172.30.7.2\"\n", ""),
            ("    user \"srm\" password", "    node \"mq2\" address=\"172.30.7.2\"\n    user \"srm\" password"),
            ("    plugin \"rabbitmq_shovel\"\n", ""),
            ("    vhost \"/\"", "    plugin \"rabbitmq_shovel\"\n    vhost \"/\""),
            ("        exchange \"shop\" type=\"topic\"\n", ""),
            ("        policy \"ha\"", "        exchange \"shop\" type=\"topic\"\n        policy \"ha\""),
        ]),
    );
    let mut sources = SourceMap::new();
    let old = side("old", &[("old.kdl", BASE)], &Lock::default(), &mut sources).unwrap();
    let (first, rest): (Vec<&String>, Vec<&String>) = top.iter().partition(|node| node.starts_with("haproxy"));
    let (first, rest) = (first.into_iter().cloned().collect::<String>(), rest.into_iter().cloned().collect::<String>());
    let files = [("new.kdl", format!("include \"balancers.kdl\"\n{rest}")), ("balancers.kdl", first)];
    let files = files.each_ref().map(|(path, text)| (*path, text.as_str()));
    let new = side("new", &files, &old.checked.lock, &mut sources).unwrap();
    assert_eq!(lines(&changes(&old, &new), &sources), "", "another file");
}

/// Who follows is decided by the order of declaration where nobody says a priority.
#[test]
fn the_order_of_balancers_is_a_change() {
    let with = |nodes: [&str; 3]| {
        let nodes: String = nodes.map(|name| format!("    node \"{name}\"\n")).concat();
        format!(
            "topology \"t\"\nhost \"vm\" address=\"192.168.1.1\"\nnetwork \"n\" on=\"vm\" subnet=\"172.30.8.0/24\"\n\
             haproxy \"lb\" version=\"2.6.12\" on=\"vm\" {{\n    attach \"n\"\n{nodes}    vip \"entry\" \"172.30.8.100\"\n}}\n"
        )
    };
    let old = with(["a", "b", "c"]);
    insta::assert_snapshot!(between(&old, &with(["a", "c", "b"])).unwrap(), @"Changed VIP 172.30.8.100: order of the others: b, c → c, b  [9 → 9]");
    insta::assert_snapshot!(between(&old, &with(["b", "a", "c"])).unwrap(), @"
    Changed VIP 172.30.8.100: prefer: a → b  [9 → 9]
        b now has priority over a, but takes the address only after a has released it (nopreempt)
    ");
}

/// Each broker of 4000 has another address now, and each VIP of 200 another VRID: four times as many are four times the work.
#[test]
fn the_work_grows_with_the_size_alone() {
    let sides = |count: usize| {
        let text = |third: usize, vrid: usize| {
            let mut text = String::from(
                "topology \"t\"\nhost \"vm\" address=\"192.168.1.1\"\nnetwork \"n\" on=\"vm\" subnet=\"10.0.0.0/8\"\nsecret \"c\" \
                 generate=32\nrabbitmq \"mq\" version=\"3.13.7\" on=\"vm\" cookie=\"c\" {\n    attach \"n\"\n",
            );
            for n in 0..count {
                writeln!(text, "    node \"mq{n}\" address=\"10.{third}.{}.{}\"", n / 250, n % 250 + 1).unwrap();
            }
            text.push_str("    vhost \"/\" {\n");
            for n in 0..count {
                writeln!(text, "        queue \"q{n}\" {{ x-max-length {vrid}; }}").unwrap();
            }
            text.push_str("    }\n}\n");
            text
        };
        let mut sources = SourceMap::new();
        let old = side("old", &[("old.kdl", &text(1, 7))], &Lock::default(), &mut sources).unwrap();
        let new = side("new", &[("new.kdl", &text(2, 8))], &old.checked.lock, &mut sources).unwrap();
        (old, new)
    };
    let time = |(old, new): &(Side, Side), count: usize| {
        let once = || {
            let start = crate::common::on_cpu::on_cpu();
            assert_eq!(changes(old, new).len(), 2 * count);
            crate::common::on_cpu::on_cpu().saturating_sub(start)
        };
        (0..5).map(|_| once()).min().unwrap_or_default()
    };
    let (few, many) = (time(&sides(1000), 1000), time(&sides(4000), 4000));
    assert!(many <= few * 12, "{few:?} for 1000, {many:?} for 4000");
}

/// `hacc import` decides by these values which differences it reports.
#[test]
fn a_change_tells_its_subject_and_aspect_as_values() {
    let port = |proxy: &str, number| Subject::Port { proxy: proxy.to_owned(), number };
    let base = edited(&[("port=80 to", "port=80 server-name=\"a.example b.example\" to")]);
    let (brokers, files) = (Subject::Component(Program::Rabbitmq), Aspect::Files(vec!["/srv/.env".to_owned()]));
    for (from, to, subject, aspect) in [
        ("cookie=\"cookie\"", "cookie=\"other\"", brokers.clone(), Aspect::Secret),
        ("\"channel_max\" 2047", "\"channel_max\" 100", brokers, Aspect::Other),
        ("prefer=\"lb3\"", "prefer=\"lb3\" auth=\"other\"", Subject::Other, Aspect::Secret),
        ("weight=10", "weight=20", port("lb", 5600), Aspect::Servers),
        ("every=\"2s\"", "every=\"3s\"", port("lb", 5600), Aspect::Other),
        ("stats port=8100 user=\"root\" password=\"stats\"", "", port("lb", 8100), Aspect::Whole),
        ("a.example b.example", "b.example a.example", port("site", 80), Aspect::OrderOfNames),
        ("a.example b.example", "a.example", port("site", 80), Aspect::Other),
        ("instance \"shop2\" port=9502", "", Subject::Member(Program::Application), Aspect::Whole),
        ("/var/www/.env", "/srv/.env", Subject::Other, files),
        ("env=\"MQ_PASSWORD\"", "env=\"OTHER\"", Subject::Secret, Aspect::Other),
    ] {
        let mut sources = SourceMap::new();
        let old = side("old", &[("old.kdl", &base)], &Lock::default(), &mut sources).unwrap();
        let new = side("new", &[("new.kdl", &base.replacen(from, to, 1))], &old.checked.lock, &mut sources).unwrap();
        let found = changes(&old, &new);
        assert!(found.iter().any(|change| change.subject == subject && change.aspect == aspect), "{to}: {found:?}");
    }
}
