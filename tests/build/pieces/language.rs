//! Lists, blocks and expressions of pieces.

use serde_json::json;

use super::TOP;
use crate::common::on_cpu::on_cpu;
use crate::common::site::Site;

const DECLARED: &str = r#"piece "Workers." {
    parameter "workers" type="integer" default=2 doc="How many."
    parameter "memory" type="size" doc="Their limit."
    parameter "extra-words" many=#true doc="Arguments."
    block "queue" as="queues" doc="A queue." {
        argument "name" doc="Its name."
        parameter "length" type="integer" default=10 doc="Its limit."
        block "reader" as="readers" doc="A user." {
            argument "name" type="name" doc="Its name."
            parameter "password" type="secret" required=#true doc="Its password."
            parameter "access" default="read" doc="Its rights." { values "read" "purge"; }
        }
    }
    block "log" once=#true doc="A log." { parameter "level" default="info" doc="How much."; }
}
service "{{name}}" image="shop/work:1.0.0" memory="{{memory}}" {
    attach "front"
    each "n" in="range(1, workers + 1)" { node "{{name}}{{n}}"; }
"#;

const READERS: &str = r#"each "queue" in="queues" {
        let "number" "loop.index"
        env "QUEUE_{{number}}" "{{queue.name}}:{{queue.length}}"
        each "reader" in="queue.readers" { env "READER_{{number}}_{{loop.index}}" secret="{{reader.password}}"; }
        when "queue.length < 1" { refuse "`{{queue.name}}` holds nothing" at="queue.length" help="write 1 or more"; }
        when "queue.length > 99" { warn "`{{queue.name}}` is long" at="queue.length" note="it is slow" help="write 99"; }
    }"#;

/// The `use` is in line 5, and `body` begins in line 19 of the piece.
fn site(body: &str, used: &str) -> Site {
    let site = Site::of(&format!("{TOP}secret \"pw\" generate=24\nuse \"work.kdl\" name=\"w\" {used}\n"));
    site.write("work.kdl", &format!("{DECLARED}    {body}\n}}\n"));
    site
}

/// The topology with the piece filled in, as the output folder stores it.
fn filled(body: &str, used: &str) -> String {
    let site = site(body, used);
    let path = camino::Utf8PathBuf::try_from(site.path("topo.kdl")).unwrap();
    let (_, documents) = hacc::topology::load_documents(
        &hacc::world::Disk,
        &path,
        &hacc::system::Lock::default(),
        &mut hacc::source::SourceMap::new(),
    )
    .unwrap();
    hacc::topology::said(&documents, &[], &std::collections::BTreeMap::new())
}

#[track_caller]
fn refused(body: &str, used: &str, place: &str, why: &str) {
    let said = site(body, used).run(&["lint"]);
    let all = said.out + &said.err;
    assert!(said.code == Some(2) && all.contains(&format!("{place}:")) && all.contains(why), "{body} {used}: {all}");
}

#[test]
fn blocks_and_lists_give_the_nodes_that_one_would_write() {
    let used = r#"workers=3 memory="1GiB" {
        extra-words "a" "b c"
        queue "mail" { reader "ann" password="pw"; reader "bob" password="pw"; }
        queue "fax" length=5
    }"#;
    let body = format!(
        r#"{READERS}; command "work" "{{{{= extra_words}}}}"
        env "CACHE" "{{{{= (memory|bytes) // 4}}}}"
        env "LEVEL" "{{{{log.level}}}}"
        env "FORMAT" "{{{{.State}}}} {{{{= log is none}}}} {{{{= ['1.5k', '8 MB', 'x']|map('bytes', 1024)|list|json}}}}""#
    );
    let plain = r#"env "QUEUE_1" "mail:10"; env "READER_1_1" secret="pw"; env "READER_1_2" secret="pw"
        env "QUEUE_2" "fax:5"; command "work" "a" "b c"; env "CACHE" "268435456"
        env "FORMAT" "{{.State}} true [1536,8388608,null]""#;
    let text = filled(&body, used);
    assert_eq!(text, filled(plain, "workers=3 memory=\"1GiB\""));
    assert!(text.contains("w3") && !text.contains("w4"), "{text}");
}

#[test]
fn the_text_of_a_user_stays_text_in_every_kind_of_quotes() {
    for text in ["a\"; node \"x", "\"# b", "back\\slash", "two\nlines", "{{= 1 + 1}}", "\"\"\""] {
        let used = format!("{{ extra-words {}; }}", json!(text));
        let expected = hacc::schema::quoted(&format!("<{text}>"));
        for value in [r#""<{{extra-words}}>""#, r##"#"<{{extra-words}}>"#"##, "\"\"\"\n <{{extra-words}}>\n \"\"\""] {
            for body in [format!("env \"A\" {value}"), format!("when \"true\" {{ env \"A\" {value}; }}")] {
                let all = filled(&body, &used);
                assert!(all.contains(&expected), "{body}: {all}");
            }
        }
    }
}

#[test]
fn a_mistake_in_a_block_is_reported_at_the_line_of_the_user() {
    for (line, why) in [
        (r#"queue "a" length="long""#, "length"),
        (r#"queue "a" lenght=1"#, "`length"),
        (r#"queu "a""#, "`queue`"),
        ("queue", "name"),
        (r#"queue "a"; queue "a""#, "two `queue`"),
        ("log; log", "only one `log`"),
        (r#"queue "a" { reader "ann"; }"#, "password"),
        (r#"queue "a" { reader "ann" password="absent"; }"#, "secret"),
        (r#"queue "a" { reader "ann" password="pw" access="all"; }"#, "one of read, purge"),
        (r#"queue "a" length=0"#, "`a` holds nothing"),
    ] {
        refused(READERS, &format!("{{\n{line}\n}}"), "topo.kdl:6", why);
    }
}

#[test]
fn a_mistake_of_the_piece_is_reported_at_its_line() {
    for (body, why) in [
        (r#"when "false" { env "A" "{{= worker}}"; }"#, "did you mean `workers`"),
        (r#"env "A" "{{= n}}""#, "variable `n`"),
        (r#"let "a" "1 +""#, "cannot calculate"),
        (r#"let "a" "'a' is matching('(')""#, "cannot calculate"),
        (r#"let "a" "memory // 2""#, "cannot calculate"),
        (r#"each "a" { env "A" "b"; }"#, "in=\"LIST\""),
        (r#"each "a" in="workers" { env "A" "b"; }"#, "needs a list"),
        (r#"each "a" in="range(999)" { each "b" in="range(999)" { }; }"#, "at most 200000 nodes"),
    ] {
        refused(body, "", "work.kdl:19", why);
    }
    refused(&format!("{READERS}\n    nod \"x\""), "{ queue \"a\"; queue \"b\"; }", "work.kdl:26", "`node`");
}

#[test]
fn a_warning_of_a_piece_can_be_allowed_and_is_no_difference() {
    let site = site(READERS, "{\n    queue \"a\" length=100\n}");
    let found = || site.run(&["lint", "--format", "github"]).out;
    assert!(found().lines().any(|of| of.contains("topo.kdl,line=6") && of.contains("`a` is long")), "{}", found());
    site.build();
    assert_eq!(site.run(&["diff"]).code, Some(0));
    site.edit("length=100", "length=100\n    allow \"piece-setting-unusable\" reason=\"it was measured\"");
    assert!(!found().contains("piece-setting-unusable"), "{}", found());
}

#[test]
fn a_piece_is_checked_without_a_use() {
    let site = site(READERS, "");
    site.write("topo.kdl", TOP);
    let said = site.run(&["lint", "work.kdl"]);
    assert_eq!(said.code, Some(0), "{}{}", said.out, said.err);
    site.write("work.kdl", &site.read("work.kdl").replace("in=\"queues\"", "in=\"queus\""));
    assert_eq!(site.run(&["lint", "work.kdl"]).code, Some(2));
}

#[test]
fn a_pattern_is_compiled_once() {
    let time = |pattern: &str| {
        let before = on_cpu();
        let body =
            format!(r#"each "n" in="range(300)" {{ when "n is matching({pattern})" {{ env "N{{{{n}}}}" "x"; }}; }}"#);
        let text = filled(&body, "");
        assert!(text.contains("N299") && !text.contains("N99"), "{text}");
        on_cpu().saturating_sub(before)
    };
    let (different, same) = (time("'[0-9]{3,300}|x' ~ n"), time("'[0-9]{3,300}|x'"));
    assert!(same * 3 <= different, "{same:?}, {different:?}");
}

#[test]
fn a_node_of_a_standard_piece_is_explained_by_itself() {
    let site = Site::of("");
    let [all, one] = ["galera", "galera.set"].map(|topic| site.run(&["explain", topic]).out);
    assert!(all.contains("galera.tls") && one.contains("galera.set") && !one.contains("galera.tls"), "{one}");
    assert_eq!(site.run(&["explain", "galera.nothing"]).code, Some(2));
}

#[test]
fn the_pages_of_a_standard_piece_lead_to_each_other() {
    let site = Site::of("");
    for piece in ["galera", "patroni", "redis", "mongodb"] {
        let page = |below: &str| site.run(&["explain", &format!("{piece}.{below}")]).out;
        let (database, access) = (page("database"), page("database.user.access"));
        assert!(database.contains(&format!("`hacc explain {piece}.database.user` shows the first")), "{database}");
        assert!(access.contains(&format!("`hacc explain {piece}.database.user` shows the whole")), "{access}");
        assert!(access.contains("\"read-only\"") && !access.contains("Any text"), "{access}");
    }
}
