//! Names, words and their pages, the outline, the layout.

use serde_json::{Value, json};

use super::editor::{Editor, edited, plain, pulling};

const SHOP: &str = r#"topology "shop"
include "parts/mq.kdl"
host "vm" address="192.168.10.10"
network "front" on="vm" subnet="172.30.8.0/24"
haproxy "lb" version="3.2.26" {
    attach "front"
    node "lb1"
    node "lb2"
    listen "amqp" port=5600 to="mq/amqp"
    vip "entry" "172.30.8.100" prefer="lb2"
}
nginx edge version="1.30.4" {
    attach front
    stream "amqp" port=5672 to="lb/amqp" via="entry"
}
"#;
const MQ: &str = r#"secret "cookie" generate=32
rabbitmq "mq" version="4.4.1" cookie="cookie" {
    attach "front"
    node "mq1"
    node "mq2"
    node "mq3"
}
"#;

fn shop(capabilities: Value) -> Editor {
    let mut editor = Editor::new(capabilities, &[("topo.kdl", SHOP), ("parts/mq.kdl", MQ)]);
    editor.open_file("topo.kdl");
    editor
}

/// Line and column of the last character of `words` in a text.
fn find(text: &str, words: &str) -> (u32, u32) {
    let at = text.find(words).unwrap() + words.len() - 1;
    let line = text[..at].matches('\n').count();
    let start = text[..at].rfind('\n').map_or(0, |at| at + 1);
    (u32::try_from(line).unwrap(), u32::try_from(at - start).unwrap())
}

/// Files and lines (from 0) of locations.
fn places(editor: &Editor, found: &Value) -> Vec<(String, u64)> {
    let place = |found: &Value| (editor.name(&found["uri"]), found["range"]["start"]["line"].as_u64().unwrap());
    found.as_array().unwrap().iter().map(place).collect()
}

#[test]
fn names_lead_to_their_declarations_in_other_files() {
    let mut editor = shop(plain());
    for (words, file, line) in [
        ("to=\"mq", "parts/mq.kdl", 1),
        ("prefer=\"lb2", "topo.kdl", 7),
        ("via=\"entr", "topo.kdl", 9),
        ("to=\"lb/am", "topo.kdl", 8),
        ("on=\"v", "topo.kdl", 2),
        ("attach fro", "topo.kdl", 3),
        ("parts/m", "parts/mq.kdl", 0),
    ] {
        let (at, column) = find(SHOP, words);
        let found = editor.at("textDocument/definition", "topo.kdl", at, column);
        assert_eq!(places(&editor, &found), [(file.to_owned(), line)], "{words}");
    }
    let mut params = editor.place("topo.kdl", 3, 10);
    params["context"] = json!({ "includeDeclaration": true });
    let found = editor.ask("textDocument/references", params).unwrap();
    let expected = [("topo.kdl", 3), ("topo.kdl", 5), ("topo.kdl", 12), ("parts/mq.kdl", 2)];
    let mut found = places(&editor, &found);
    found.sort_by_key(|(file, line)| (file != "topo.kdl", *line));
    assert_eq!(found, expected.map(|(file, line)| (file.to_owned(), line)));
    editor.close();
}

fn renamed(editor: &mut Editor, words: &str, new: &str) -> Result<[String; 2], String> {
    let (line, column) = find(SHOP, words);
    let mut params = editor.place("topo.kdl", line, column);
    params["newName"] = json!(new);
    let edit =
        editor.ask("textDocument/rename", params).map_err(|error| error["message"].as_str().unwrap().to_owned())?;
    Ok([("topo.kdl", SHOP), ("parts/mq.kdl", MQ)].map(|(name, text)| {
        let edits = &edit["changes"][editor.uri(name)];
        if edits.is_null() { text.to_owned() } else { edited(text, edits) }
    }))
}

#[test]
fn a_new_name_goes_everywhere() {
    let mut editor = shop(plain());
    let [topo, mq] = renamed(&mut editor, "to=\"mq", "brokers").unwrap();
    assert_eq!(topo, SHOP.replace("mq/amqp", "brokers/amqp"));
    assert_eq!(mq, MQ.replace("rabbitmq \"mq\"", "rabbitmq \"brokers\""));
    // Without quotes, this would be a number.
    let [topo, mq] = renamed(&mut editor, "attach fro", "1st").unwrap();
    assert!(topo.contains("attach \"1st\"") && mq.contains("attach \"1st\""), "{topo}{mq}");
    for (new, why) in [("Ü", "cannot be"), ("lb", "declared already"), ("", "is empty")] {
        let error = renamed(&mut editor, "to=\"mq", new).unwrap_err();
        assert!(error.contains(why), "{error}");
    }
    editor.change("topo.kdl", Some([0, 0, 0, 0]), "\" ");
    assert!(renamed(&mut editor, "to=\"mq", "brokers").unwrap_err().contains("syntax"));
    editor.close();
}

#[test]
fn a_secret_is_renamed_in_urls_and_native_texts() {
    const TEXT: &str = r#"secret "key" generate=24
topology "shop"
host "vm" address="10.0.0.1"
application "web" image="shop/web:1.0" {
    env "URL" to="lb/sql" as="postgres://key:${secret:key}@{addresses}/app"
}
haproxy "lb" {
    native "global" "setenv A ${secret:key}"
}
"#;
    let mut editor = Editor::new(plain(), &[("topo.kdl", TEXT)]);
    editor.open_file("topo.kdl");
    let mut params = editor.place("topo.kdl", 0, 9);
    params["newName"] = json!("other");
    let edit = editor.ask("textDocument/rename", params).unwrap();
    let expected = TEXT.replace("\"key\"", "\"other\"").replace(":key}", ":other}");
    assert_eq!(edited(TEXT, &edit["changes"][editor.uri("topo.kdl")]), expected);
    editor.close();
}

#[test]
fn a_node_that_was_built_keeps_its_address() {
    const LOCK: &str = "hacc-lock 1\naddress \"front/lb2\" \"172.30.8.77\"\nvrid \"lb/entry\" 140\nsecret \"cookie\"\n";
    let mut editor = Editor::new(plain(), &[("topo.kdl", SHOP), ("parts/mq.kdl", MQ), ("topo.lock", LOCK)]);
    editor.open_file("topo.kdl");
    let hover = editor.at("textDocument/hover", "topo.kdl", 7, 11);
    assert!(hover["contents"]["value"].as_str().unwrap().contains("172.30.8.77"), "{hover}");
    let [topo, _] = renamed(&mut editor, "prefer=\"lb2", "second").unwrap();
    assert!(topo.contains("node \"second\" was=\"lb2\"\n") && topo.contains("prefer=\"second\""), "{topo}");
    for place in ["via=\"entry", "to=\"lb"] {
        let [topo, _] = renamed(&mut editor, place, "other").unwrap();
        assert!(topo.contains("\"172.30.8.100\" vrid=140 prefer="), "{topo}");
    }
    // The store has the value of the secret under this name.
    editor.open("parts/mq.kdl", MQ);
    let mut params = editor.place("parts/mq.kdl", 0, 10);
    params["newName"] = json!("other");
    assert!(editor.ask("textDocument/rename", params).unwrap_err()["message"].as_str().unwrap().contains("generate"));
    editor.close();
}

#[test]
fn a_renamed_nginx_keeps_its_vrid() {
    const TEXT: &str = r#"topology "shop"
nginx "edge" version="1.30.6" {
    attach "front"
    node "edge1"; node "edge2"
    vip "www" "172.30.8.100"
    http "site" port=80 { server "old" "172.30.8.50:80"; }
}
host "vm" address="192.168.10.10"
network "front" on="vm" subnet="172.30.8.0/24"
"#;
    let mut editor = Editor::new(plain(), &[("topo.kdl", TEXT), ("topo.lock", "hacc-lock 1\nvrid \"edge/www\" 140\n")]);
    editor.open_file("topo.kdl");
    let mut params = editor.place("topo.kdl", 1, 8);
    params["newName"] = json!("other");
    let edit = editor.ask("textDocument/rename", params).unwrap();
    let text = edited(TEXT, &edit["changes"][editor.uri("topo.kdl")]);
    assert!(text.contains("nginx \"other\"") && text.contains("\"172.30.8.100\" vrid=140\n"), "{text}");
    editor.close();
}

fn labels(found: &Value) -> Vec<&str> {
    found.as_array().unwrap().iter().map(|item| item["label"].as_str().unwrap()).collect()
}

/// The proposals at `|` in a line that replaces the last `}` of the topology's first balancer.
fn proposed(editor: &mut Editor, line: &str) -> Value {
    let column = u32::try_from(line.find('|').unwrap()).unwrap();
    editor.change("topo.kdl", None, &SHOP.replacen("    node \"lb2\"", &line.replace('|', ""), 1));
    editor.at("textDocument/completion", "topo.kdl", 7, column)
}

#[test]
fn what_exists_is_proposed() {
    let mut editor = shop(plain());
    for (line, some, none) in [
        ("    |", "listen", "rabbitmq"),
        ("    li|", "listen", "host"),
        ("    listen \"x\" |", "port=", "node"),
        ("    listen \"x\" port=1 |", "to=", "port="),
        ("    listen \"x\" port=1 to=|", "mq/amqp", "lb/amqp"),
        ("    listen \"x\" port=1 to=\"|", "mq/management", "lb/amqp"),
        ("    listen \"x\" port=1 to=\"mq/|\"", "mq/amqp", "mq"),
        ("    listen \"x\" port=1 mode=\"|\"", "http", "leastconn"),
        ("    listen \"x\" { server \"|\"; }", "mq1", "lb1"),
        ("    vip \"x\" \"1.2.3.4\" prefer=\"|\"", "lb1", "mq1"),
        ("    vip \"x\" \"1.2.3.4\" nopreempt=|", "#true", "lb1"),
        ("    allow \"|\"", "vrid-mismatch", "lb1"),
        ("    attach \"|\"", "front", "vm"),
        ("    stats port=1 password=\"|\"", "cookie", "front"),
    ] {
        let found = proposed(&mut editor, line);
        let labels = labels(&found);
        assert!(labels.contains(&some) && !labels.contains(&none), "{line}: {labels:?}");
    }
    for line in ["    // |", "    node \"|\"", "    listen \"x\"|", "    nothing |"] {
        let found = proposed(&mut editor, line);
        assert!(labels(&found).is_empty(), "{line}: {found}");
    }
    let found = proposed(&mut editor, "    listen \"x\" to=\"m|q\"");
    let amqp = found.as_array().unwrap().iter().find(|item| item["label"] == "mq/amqp").unwrap();
    assert_eq!(amqp["textEdit"]["newText"], "mq/amqp");
    assert_eq!(amqp["textEdit"]["range"], super::editor::range([7, 19, 7, 21]));
    editor.close();
}

#[test]
fn a_proposed_node_has_what_it_needs() {
    let mut editor = shop(pulling());
    let found = proposed(&mut editor, "    li|");
    let listen = found.as_array().unwrap().iter().find(|item| item["label"] == "listen").unwrap();
    assert_eq!(listen["textEdit"]["newText"], "listen \"${1}\" port=${2}");
    assert_eq!(listen["insertTextFormat"], 2);
    editor.close();
}

fn page(editor: &mut Editor, words: &str) -> String {
    let (line, column) = find(SHOP, words);
    let hover = editor.at("textDocument/hover", "topo.kdl", line, column);
    hover["contents"]["value"].as_str().unwrap_or_default().to_owned()
}

#[test]
fn words_have_their_page_and_what_was_chosen() {
    let mut editor = shop(plain());
    assert!(page(&mut editor, "    liste").contains("forwards connections"));
    assert!(page(&mut editor, " prefe").contains("the highest priority"));
    let vip = page(&mut editor, "    vi");
    assert!(vip.contains("Chosen by hacc") && vip.contains("vrid") && vip.contains("priority"), "{vip}");
    let node = page(&mut editor, "node \"lb");
    assert!(node.contains("address on front: `172.30.8."), "{node}");
    // A name tells the same as its declaration.
    assert!(page(&mut editor, "prefer=\"lb").contains("address on front: `172.30.8."));
    editor.change("topo.kdl", Some([9, 0, 9, 0]), "    allow \"vrid-mismatch\" reason=\"x\"\n");
    let hover = editor.at("textDocument/hover", "topo.kdl", 9, 14);
    assert!(hover["contents"]["value"].as_str().unwrap().contains("# vrid-mismatch"));
    // Where something is wrong, the page of its rule.
    let wrong = "    vip \"b\" \"172.30.8.101\" { member \"lb1\" vrid=51; member \"lb2\" vrid=52; }\n";
    editor.change("topo.kdl", Some([9, 0, 10, 0]), wrong);
    let column = u32::try_from(wrong.find("52").unwrap()).unwrap();
    let hover = editor.at("textDocument/hover", "topo.kdl", 9, column);
    assert!(hover["contents"]["value"].as_str().unwrap().contains("# vrid-mismatch"), "{hover}");
    editor.close();
}

#[test]
fn the_outline_has_what_has_a_name() {
    let mut editor = shop(plain());
    let params = json!({ "textDocument": { "uri": editor.uri("topo.kdl") } });
    let found = editor.ask("textDocument/documentSymbol", params).unwrap();
    let names = |found: &Value| -> Vec<String> {
        found.as_array().unwrap().iter().map(|symbol| symbol["name"].as_str().unwrap().to_owned()).collect()
    };
    assert_eq!(names(&found), ["shop", "parts/mq.kdl", "vm", "front", "lb", "edge"]);
    assert_eq!(names(&found[4]["children"]), ["front", "lb1", "lb2", "amqp", "entry"]);
    editor.close();
}

#[test]
fn the_layout_is_that_of_fmt_with_the_line_ends_of_the_editor() {
    for ends in ["\n", "\r\n"] {
        let text = "topology   \"é𝄞\";host \"vm\"   address=\"10.0.0.1\"\n\n\n\nsecret \"a\" generate=24\n"
            .replace('\n', ends);
        let mut editor = Editor::new(plain(), &[]);
        editor.open("topo.kdl", &text);
        let options = json!({ "tabSize": 4, "insertSpaces": true });
        let params = json!({ "textDocument": { "uri": editor.uri("topo.kdl") }, "options": options });
        let edits = editor.ask("textDocument/formatting", params.clone()).unwrap();
        let expected =
            "topology \"é𝄞\"\nhost \"vm\" address=\"10.0.0.1\"\n\nsecret \"a\" generate=24\n".replace('\n', ends);
        assert_eq!(edited(&text, &edits), expected);
        editor.change("topo.kdl", None, &expected);
        assert_eq!(editor.ask("textDocument/formatting", params.clone()), Ok(json!([])));
        editor.change("topo.kdl", None, "a \"");
        assert_eq!(editor.ask("textDocument/formatting", params), Ok(Value::Null), "broken text is left alone");
        editor.close();
    }
}

#[test]
fn a_new_name_goes_into_expect_and_use() {
    let text = format!(
        "{}use \"redis\" name=\"db\" network=\"front\" {{ on \"vm\"; }}\nexpect \"lb/entry\"\nexpect \"edge/amqp\"\nexpect \"entry\"\n\
         haproxy \"dbs\" version=\"3.2.26\" {{ attach \"front\"; listen \"redis\" port=6379 to=\"db/redis\"; }}\n",
        SHOP.replace("include \"parts/mq.kdl\"\n", MQ)
    );
    let mut editor = Editor::new(plain(), &[("topo.kdl", &text)]);
    editor.open_file("topo.kdl");
    let mut renamed = |words: &str, new: &str| {
        let (line, column) = find(&text, words);
        let mut params = editor.place("topo.kdl", line, column);
        params["newName"] = json!(new);
        let edit = editor.ask("textDocument/rename", params).map_err(|error| error["message"].to_string())?;
        Ok::<_, String>(edited(&text, &edit["changes"][editor.uri("topo.kdl")]))
    };
    assert_eq!(renamed("host \"v", "big").unwrap(), text.replace("\"vm\"", "\"big\""));
    assert_eq!(
        renamed("network=\"fro", "net").unwrap(),
        text.replace("\"front\"", "\"net\"").replace("attach front", "attach \"net\"")
    );
    assert_eq!(renamed("expect \"lb/ent", "door").unwrap(), text.replace("entry\"", "door\""));
    assert_eq!(renamed("haproxy \"l", "mid").unwrap(), text.replace("\"lb\"", "\"mid\"").replace("\"lb/", "\"mid/"));
    assert!(renamed("to=\"d", "cache").unwrap_err().contains("a piece declares this name"));
    // nginx has a node of its own name.
    assert!(renamed("node \"lb", "edge").unwrap_err().contains("with this name"));
}

#[test]
fn the_parameters_and_blocks_of_a_piece_are_proposed() {
    let mut editor = shop(plain());
    for (line, expected) in [
        ("use \"patroni\" name=\"db\" |", "witness="),
        ("use \"patroni\" name=\"db\" { | }", "database"),
        ("use \"patroni\" name=\"db\" { database \"a\" { user \"b\" password=\"|\"; }; }", "cookie"),
    ] {
        editor.change("topo.kdl", None, &format!("{}\n{SHOP}", line.replace('|', "")));
        let column = u32::try_from(line.find('|').unwrap()).unwrap();
        let found = editor.at("textDocument/completion", "topo.kdl", 0, column);
        assert!(labels(&found).contains(&expected), "{line}: {found}");
    }
    editor.close();
}
