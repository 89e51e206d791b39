//! Broken text at every keystroke: the examples are typed and deleted again, and each answer is that of the present text.

use serde_json::{Value, json};

use super::editor::{Editor, plain, pulling};
use crate::common::sweep::{sample, scaled};

const EXAMPLES: [&str; 2] =
    [include_str!("../../examples/quorum/topo.kdl"), include_str!("../../examples/three-hosts/topo.kdl")];

/// Errors and findings of an open file.
fn found(editor: &mut Editor) -> Value {
    let params = json!({ "textDocument": { "uri": editor.uri("topo.kdl") } });
    let found = editor.ask("textDocument/diagnostic", params).unwrap()["items"].to_string();
    // Each editor has a folder of its own.
    serde_json::from_str(&found.replace(editor.path("").to_str().unwrap(), "/")).unwrap()
}

/// The same from a server that has seen no other text.
fn afresh(text: &str) -> Value {
    let mut editor = Editor::new(pulling(), &[]);
    editor.open("topo.kdl", text);
    found(&mut editor)
}

/// Line and column (in UTF-8) behind a text. In the protocol, a line also ends at a CR alone.
fn end(text: &str) -> (u32, u32) {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let last = text.rsplit('\n').next().unwrap_or_default();
    (u32::try_from(text.matches('\n').count()).unwrap(), u32::try_from(last.len()).unwrap())
}

/// Types a text and deletes it; every `step`th character, the server must answer.
fn type_and_delete(text: &str, step: usize) {
    let mut editor = Editor::new(pulling(), &[]);
    editor.open("topo.kdl", "");
    let ends: Vec<usize> = text.char_indices().map(|(at, c)| at + c.len_utf8()).collect();
    let checked = ends.len() / 5;
    for (n, at) in ends.iter().enumerate() {
        let (line, column) = end(&text[..n.checked_sub(1).map_or(0, |before| ends[before])]);
        let typed = &text[n.checked_sub(1).map_or(0, |before| ends[before])..*at];
        editor.change("topo.kdl", Some([line, column, line, column]), typed);
        ask(&mut editor, &text[..*at], n, step);
        if n % checked == checked - 1 {
            assert_eq!(found(&mut editor), afresh(&text[..*at]), "{}", &text[..*at]);
        }
    }
    for n in (0..ends.len()).rev() {
        let start = n.checked_sub(1).map_or(0, |before| ends[before]);
        let ((line, column), (end_line, end_column)) = (end(&text[..start]), end(&text[..ends[n]]));
        if text[..ends[n]].ends_with("\r\n") {
            // No position is between CR and LF.
            editor.change("topo.kdl", None, &text[..start]);
        } else {
            editor.change("topo.kdl", Some([line, column, end_line, end_column]), "");
        }
        ask(&mut editor, &text[..start], n, step);
    }
    assert_eq!(found(&mut editor), afresh(""));
    editor.close();
}

fn ask(editor: &mut Editor, text: &str, n: usize, step: usize) {
    if n.is_multiple_of(step) {
        let (line, column) = end(text);
        for method in ["completion", "hover", "definition"] {
            editor.at(&format!("textDocument/{method}"), "topo.kdl", line, column);
        }
    }
}

#[test]
fn examples_are_typed_and_deleted() {
    std::thread::scope(|scope| {
        for text in sample(EXAMPLES, 2) {
            scope.spawn(move || type_and_delete(text, 17));
        }
    });
}

#[test]
fn a_small_topology_answers_at_every_character() {
    type_and_delete(
        "topology \"t\"\r\nhost \"ü𝄞\" address=\"10.0.0.1\"\r\nnginx \"n\" { stream \"s\" port=1 to=\"x/y\"; } // é\r\n",
        1,
    );
}

/// What an editor sends while somebody types faster than the server answers.
#[test]
fn requests_that_are_cancelled_or_late_do_not_pile_up() {
    let text = EXAMPLES[0];
    let mut editor = Editor::new(pulling(), &[]);
    editor.open("topo.kdl", text);
    let mut asked = Vec::new();
    let pairs = scaled(100, 5);
    for n in 0..2 * pairs {
        editor.change("topo.kdl", Some([0, 0, 0, 0]), if n % 2 == 0 { "/" } else { " " });
        let document = json!({ "textDocument": { "uri": editor.uri("topo.kdl") } });
        asked.push(editor.send("textDocument/diagnostic", document));
        let place = editor.place("topo.kdl", 3, 0);
        let completion = editor.send("textDocument/completion", place);
        editor.tell("$/cancelRequest", json!({ "id": completion }));
        asked.push(completion);
    }
    for id in asked {
        // Each request has an answer: a result, or that it is outdated.
        if let Err(error) = editor.answer(id) {
            assert!([-32800, -32802].contains(&error["code"].as_i64().unwrap()), "{error}");
        }
    }
    let typed = "/ ".repeat(pairs).chars().rev().collect::<String>();
    assert_eq!(found(&mut editor), afresh(&format!("{typed}{text}")));
    editor.close();
}

#[test]
fn an_editor_may_exit_without_waiting_for_the_answer_to_shutdown() {
    let mut editor = Editor::new(plain(), &[]);
    editor.open("topo.kdl", EXAMPLES[1]);
    let place = editor.place("topo.kdl", 3, 0);
    // The rest arrives while the server checks the file for this answer.
    editor.send("textDocument/hover", place.clone());
    let shutdown = editor.send("shutdown", Value::Null);
    let late = editor.send("textDocument/hover", place);
    editor.tell("exit", Value::Null);
    assert_eq!(editor.answer(shutdown), Ok(Value::Null));
    assert_eq!(editor.answer(late).unwrap_err()["code"], -32600);
    assert_eq!(editor.exit_code(), Some(0));
}
