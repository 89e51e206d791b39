//! The places of things in SVG pictures.

use std::fmt::Write as _;

use proptest::prelude::*;

use super::{SHOP, both, examples, system, xml};

/// Left, top, right and bottom.
type Rect = [i64; 4];

fn drawn(text: &str) -> String {
    let [_, picture] = both(&system(text));
    picture
}

fn attribute<'a>(tag: &'a str, name: &str) -> &'a str {
    tag.split_once(&format!(" {name}=\"")).map_or("0", |(_, rest)| rest.split('"').next().unwrap())
}

fn number(tag: &str, name: &str) -> i64 {
    attribute(tag, name).parse().unwrap()
}

/// The frames of these classes.
fn frames(picture: &str, classes: &[&str]) -> Vec<Rect> {
    let tags = picture.split('<').filter(|tag| tag.starts_with("rect ") && classes.contains(&attribute(tag, "class")));
    tags.map(|tag| {
        let [x, y, w, h] = ["x", "y", "width", "height"].map(|name| number(tag, name));
        [x, y, x + w, y + h]
    })
    .collect()
}

/// What each text covers in a narrow font.
fn texts(picture: &str) -> Vec<Rect> {
    let tags = picture.split('<').filter(|tag| tag.starts_with("text "));
    tags.map(|tag| {
        let length = i64::try_from(tag.split_once('>').unwrap().1.chars().count()).unwrap();
        let (x, y) = (number(tag, "x"), number(tag, "y"));
        [x, y - 10, x + 5 * length, y + 3]
    })
    .collect()
}

/// The straight parts of all lines, each with the height at which its line ends.
fn strokes(picture: &str) -> Vec<(Rect, i64)> {
    let mut strokes = Vec::new();
    for tag in picture.split('<').filter(|tag| tag.starts_with("path class=\"line")) {
        let way = attribute(tag, "d");
        let numbers: Vec<i64> = way[1..].split([' ', 'H', 'V']).map(|number| number.parse().unwrap()).collect();
        let (mut x, mut y) = (numbers[0], numbers[1]);
        let end = numbers[numbers.len().min(4) - 1];
        for (direction, to) in way.matches(['H', 'V']).zip(&numbers[2..]) {
            let next = if direction == "H" { (*to, y) } else { (x, *to) };
            strokes.push(([x.min(next.0), y.min(next.1), x.max(next.0), y.max(next.1)], end));
            (x, y) = next;
        }
    }
    strokes
}

fn meet(a: Rect, b: Rect) -> bool {
    a[0] < b[2] && b[0] < a[2] && a[1] < b[3] && b[1] < a[3]
}

fn holds(outer: Rect, inner: Rect) -> bool {
    inner[0] >= outer[0] && inner[1] >= outer[1] && inner[2] <= outer[2] && inner[3] <= outer[3]
}

/// Checks that nothing overlaps or leaves its frame, and that no line runs through a box, a text or along another line.
fn judge(picture: &str) -> Result<(), String> {
    let sheet = frames(picture, &["ground"])[0];
    let (hosts, bands) = (frames(picture, &["host"]), frames(picture, &["component", "vip", "elsewhere"]));
    let (members, texts, strokes) = (frames(picture, &["member", "holder"]), texts(picture), strokes(picture));
    let thick = |s: Rect| [s[0], s[1], s[2] + 1, s[3] + 1];
    for (a, end) in &strokes {
        // Only lines to one end may join.
        let along = |b: &Rect| (a[0] == a[2]) == (b[0] == b[2]) && meet(thick(*a), thick(*b));
        if !holds(sheet, *a) || strokes.iter().any(|(b, other)| end != other && along(b)) {
            return Err(format!("the line {a:?} lies on another one, or leaves the sheet"));
        }
    }
    for rects in [&hosts, &bands, &members, &texts] {
        for (n, a) in rects.iter().enumerate() {
            if !holds(sheet, *a) || rects[n + 1..].iter().any(|b| meet(*a, *b)) {
                return Err(format!("{a:?} overlaps another one, or leaves the sheet"));
            }
        }
    }
    let within = |outer: &[Rect], inner: Rect| outer.iter().any(|outer| holds(*outer, inner));
    if let Some(member) = members.iter().find(|member| !within(&hosts, **member) || !within(&bands, **member)) {
        return Err(format!("{member:?} is not where a host and a band cross"));
    }
    if hosts.windows(2).any(|pair| pair[0][1] != pair[1][1]) || bands.iter().any(|band| within(&hosts, *band)) {
        return Err("hosts are not side by side, or one contains a whole band".to_owned());
    }
    for frame in hosts.iter().chain(&bands).chain(&members) {
        if let Some(text) = texts.iter().find(|text| meet(*frame, **text) && !holds(*frame, **text)) {
            return Err(format!("the text at {text:?} crosses a frame"));
        }
    }
    match strokes.iter().find(|(stroke, _)| bands.iter().chain(&texts).any(|other| meet(*stroke, *other))) {
        Some(stroke) => Err(format!("the line {stroke:?} runs through something")),
        None => Ok(()),
    }
}

#[test]
fn the_judge_sees() {
    let picture = drawn(SHOP);
    assert_eq!(judge(&picture), Ok(()));
    let [x, y, ..] = frames(&picture, &["member"])[0];
    for (added, said) in [
        (format!("<rect class=\"member\" x=\"{x}\" y=\"{y}\" width=\"9\" height=\"9\"/>"), "overlaps"),
        ("<rect class=\"member\" x=\"1\" y=\"1\" width=\"9\" height=\"9\"/>".to_owned(), "is not where"),
        (format!("<text x=\"{}\" y=\"{}\">ab</text>", x - 5, y + 5), "crosses a frame"),
        (format!("<path class=\"line\" d=\"M{x} {y}V{}\"/>", y + 9), "runs through"),
    ] {
        let verdict = judge(&format!("{picture}{added}"));
        assert!(verdict.as_ref().is_err_and(|error| error.contains(said)), "{added}: {verdict:?}");
    }
}

#[test]
fn every_example_fits_one_screen() {
    for (path, picture) in examples("svg") {
        assert_eq!(judge(&picture), Ok(()), "{path}");
        let [_, _, w, h] = frames(&picture, &["ground"])[0];
        assert!(w <= 1700 && h <= 1000, "{path}: {w} x {h}");
        assert!(xml(&picture).iter().all(|(_, text)| !text.contains('?') && text != "service"), "{path}");
    }
}

/// A cluster of `brokers` brokers on one host, balancers with `vips` VIPs on another, and `edges` nginxes beside them.
fn many(brokers: usize, edges: usize, vips: usize) -> String {
    let mut text = String::from(
        "topology \"t\"\nsecret \"c\" generate=32\nhost \"a\" address=\"10.0.0.1\"\nhost \"b\" address=\"10.0.0.2\"\n\
         network \"na\" on=\"a\" subnet=\"172.20.0.0/16\"\nnetwork \"nb\" on=\"b\" subnet=\"172.21.0.0/16\"\n\
         rabbitmq \"mq\" version=\"3.13.7\" on=\"a\" cookie=\"c\" {\n attach \"na\"\n",
    );
    for n in 0..brokers {
        let _ = writeln!(text, r#" node "mq{n}" {{ publish "amqp" bind="0.0.0.0"; publish "management"; }}"#);
    }
    text += "}\nhaproxy \"lb\" version=\"2.6.12\" on=\"b\" {\n attach \"nb\"; node \"lb1\"; node \"lb2\"\n";
    text += " listen \"amqp\" port=5600 to=\"mq/amqp\" { check kind=\"tcp\"; }\n";
    for n in 0..vips {
        let _ = writeln!(text, r#" vip "v{n}" "172.21.200.{}""#, n + 1);
    }
    text += "}\n";
    for n in 0..edges {
        let via = if vips == 0 { "nodes".to_owned() } else { format!("v{}", n % vips) };
        let _ = writeln!(
            text,
            r#"nginx "edge{n}" version="1.26.3" on="b" {{
                attach "nb"
                stream "a" port=7000 to="lb/amqp" via="{via}" {{ publish bind="0.0.0.0"; }}
                stream "b" port=8000 to="mq/amqp"
            }}"#
        );
    }
    text
}

#[test]
fn many_things_have_room() {
    for (brokers, edges, vips) in [(1, 0, 0), (1, 0, 1), (100, 2, 1), (7, 40, 30), (13, 1, 60)] {
        let picture = drawn(&many(brokers, edges, vips));
        assert_eq!(judge(&picture), Ok(()), "{brokers} brokers, {edges} edges, {vips} VIPs");
        let width = frames(&picture, &["ground"])[0][2];
        assert!(width < 2400, "wide things are wrapped: {width}");
    }
}

#[test]
fn nothing_at_all_has_a_picture() {
    assert_eq!(judge(&drawn("topology \"t\"")), Ok(()));
    assert_eq!(judge(&drawn("topology \"t\"\nhost \"h\" address=\"10.0.0.1\"")), Ok(()));
}

/// nginxes here and there, each leading to two before it: chains, forks, hosts that need each other.
pub(super) fn woven(hosts: usize, steps: &[(usize, usize, usize, bool, usize)]) -> String {
    let mut text = String::from("topology \"t\"\nsecret \"c\" generate=32\n");
    for n in 0..hosts {
        let _ = writeln!(text, r#"host "h{n}" address="10.0.0.{}""#, n + 1);
        let _ = writeln!(text, r#"network "n{n}" on="h{n}" subnet="172.{}.0.0/16""#, 20 + n);
    }
    text += r#"
        rabbitmq "mq" version="3.13.7" on="h0" cookie="c" { attach "n0"; node "mq1"; }
        nginx "e0" version="1.26.3" on="h0" { attach "n0"; stream "s" port=79 to="mq/amqp"; }
    "#;
    for (n, (host, to, nodes, publish, second)) in steps.iter().enumerate() {
        let (host, e) = (host % hosts, n + 1);
        let attach = if n % 5 == 4 { String::new() } else { format!("attach \"n{host}\"") };
        let _ = writeln!(text, r#"nginx "e{e}" version="1.26.3" on="h{host}" {{ {attach}"#);
        for node in 0..*nodes {
            let _ = writeln!(text, r#"node "e{e}-{node}""#);
        }
        let publish = if *publish { r#"{ publish bind="0.0.0.0"; }"# } else { "" };
        let _ = writeln!(text, r#"stream "s" port=80 to="e{}/s" {publish}"#, to % e);
        let _ = writeln!(text, r#"stream "another-long-name" port=81 to="e{}/s"; }}"#, second % e);
    }
    text
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 60, failure_persistence: None, ..ProptestConfig::default() })]
    #[test]
    fn whatever_leads_wherever(
        hosts in 1..5_usize,
        steps in proptest::collection::vec((0..5_usize, 0..40_usize, 0..4_usize, any::<bool>(), 0..40_usize), 0..24),
    ) {
        prop_assert_eq!(judge(&drawn(&woven(hosts, &steps))), Ok(()));
    }
}
