//! A small editor: it starts the real server in a folder of its own, and speaks its protocol.

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::path::PathBuf;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;
use std::time::Duration;

use serde_json::{Value, json};
use tempfile::TempDir;

pub struct Editor {
    folder: TempDir,
    server: Child,
    input: ChildStdin,
    /// What the server sends: it is read at once, as editors do, so the server never waits for the test.
    output: Receiver<Value>,
    asked: i64,
    /// Answers that were not looked at yet.
    answers: BTreeMap<i64, Result<Value, Value>>,
    versions: BTreeMap<String, i64>,
    /// What the server published last: version and diagnostics of each file.
    published: BTreeMap<String, (Value, Vec<Value>)>,
    /// Requests of the server.
    pub requests: Vec<String>,
    /// The answer to `initialize`.
    pub server_info: Value,
}

/// What an editor without special abilities says.
pub fn plain() -> Value {
    json!({})
}

/// What VS Code and a new Neovim say, as far as it matters.
pub fn pulling() -> Value {
    json!({
        "general": { "positionEncodings": ["utf-8", "utf-16"] },
        "textDocument": {
            "diagnostic": { "relatedDocumentSupport": true },
            "codeAction": { "resolveSupport": { "properties": ["edit"] } },
            "completion": { "completionItem": { "snippetSupport": true } },
        },
        "workspace": {
            "diagnostics": { "refreshSupport": true },
            "workspaceEdit": { "documentChanges": true },
            "didChangeWatchedFiles": { "dynamicRegistration": true },
        },
    })
}

#[allow(clippy::needless_pass_by_value)] // callers write json!(…)
impl Editor {
    /// An editor with these capabilities, in a folder with these files.
    pub fn new(capabilities: Value, files: &[(&str, &str)]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        for (name, text) in files {
            let path = folder.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, text).unwrap();
        }
        let mut server = Command::new(env!("CARGO_BIN_EXE_hacc"))
            .arg("lsp")
            .current_dir(folder.path())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let (input, stdout) = (server.stdin.take().unwrap(), BufReader::new(server.stdout.take().unwrap()));
        let (sender, output) = mpsc::channel();
        thread::spawn(move || messages(stdout).try_for_each(|message| sender.send(message)));
        let mut editor = Self {
            folder,
            server,
            input,
            output,
            asked: 0,
            answers: BTreeMap::new(),
            versions: BTreeMap::new(),
            published: BTreeMap::new(),
            requests: Vec::new(),
            server_info: Value::Null,
        };
        let root = editor.uri("");
        let folders = json!([{ "uri": root.trim_end_matches('/'), "name": "test" }]);
        let params = json!({ "processId": null, "capabilities": capabilities, "workspaceFolders": folders });
        editor.server_info = editor.ask("initialize", params).unwrap();
        editor.tell("initialized", json!({}));
        editor
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    pub fn uri(&self, name: &str) -> String {
        format!("file://{}", self.path(name).to_str().unwrap())
    }

    /// The name of a file in the folder.
    pub fn name(&self, uri: &Value) -> String {
        uri.as_str().unwrap().strip_prefix(&self.uri("")).unwrap().to_owned()
    }

    fn write(&mut self, message: &Value) {
        let text = message.to_string();
        write!(self.input, "Content-Length: {}\r\n\r\n{text}", text.len()).unwrap();
        self.input.flush().unwrap();
    }

    pub fn tell(&mut self, method: &str, params: Value) {
        self.write(&json!({ "jsonrpc": "2.0", "method": method, "params": params }));
    }

    /// Sends a request without waiting for the answer; returns its number.
    pub fn send(&mut self, method: &str, params: Value) -> i64 {
        self.asked += 1;
        self.write(&json!({ "jsonrpc": "2.0", "id": self.asked, "method": method, "params": params }));
        self.asked
    }

    /// The result of a request, or its error.
    pub fn ask(&mut self, method: &str, params: Value) -> Result<Value, Value> {
        let id = self.send(method, params);
        self.answer(id)
    }

    pub fn answer(&mut self, id: i64) -> Result<Value, Value> {
        loop {
            if let Some(answer) = self.answers.remove(&id) {
                return answer;
            }
            self.read();
        }
    }

    /// Reads the next message. What the server tells is noted, and what it asks is answered.
    fn read(&mut self) {
        let message = self.output.recv_timeout(Duration::from_mins(1)).expect("the server says nothing");
        let params = &message["params"];
        match message["method"].as_str() {
            Some("textDocument/publishDiagnostics") => {
                let found = params["diagnostics"].as_array().unwrap().clone();
                self.published.insert(self.name(&params["uri"]), (params["version"].clone(), found));
            }
            Some(method) if message.get("id").is_some() => {
                self.requests.push(method.to_owned());
                self.write(&json!({ "jsonrpc": "2.0", "id": message["id"], "result": null }));
            }
            Some(_) => {}
            None => {
                let answer =
                    message.get("error").map_or_else(|| Ok(message["result"].clone()), |error| Err(error.clone()));
                self.answers.insert(message["id"].as_i64().unwrap(), answer);
            }
        }
    }

    pub fn open(&mut self, name: &str, text: &str) {
        self.versions.insert(name.to_owned(), 1);
        let document = json!({ "uri": self.uri(name), "languageId": "kdl", "version": 1, "text": text });
        self.tell("textDocument/didOpen", json!({ "textDocument": document }));
    }

    /// Opens a file as it is on the disk.
    pub fn open_file(&mut self, name: &str) {
        let text = fs::read_to_string(self.path(name)).unwrap();
        self.open(name, &text);
    }

    /// Replaces a range (line and column of its ends), or the whole text.
    pub fn change(&mut self, name: &str, range: Option<[u32; 4]>, text: &str) {
        let version = self.versions.get_mut(name).unwrap();
        *version += 1;
        let document = json!({ "uri": format!("file://{}", self.folder.path().join(name).to_str().unwrap()), "version": *version });
        let change = match range {
            Some(range) => json!({ "range": self::range(range), "text": text }),
            None => json!({ "text": text }),
        };
        self.tell("textDocument/didChange", json!({ "textDocument": document, "contentChanges": [change] }));
    }

    /// What the server publishes for the present text of an open file.
    pub fn diagnostics(&mut self, name: &str) -> Vec<Value> {
        let version = self.versions[name];
        while self.published.get(name).is_none_or(|(of, _)| *of != version) {
            self.read();
        }
        // What belongs to other files comes together with it, before the next answer.
        self.ask("hacc/nothing", Value::Null).unwrap_err();
        self.published[name].1.clone()
    }

    /// What was published last for a file.
    pub fn published(&self, name: &str) -> &[Value] {
        self.published.get(name).map_or(&[], |(_, found)| found)
    }

    /// A request about a place.
    pub fn at(&mut self, method: &str, name: &str, line: u32, column: u32) -> Value {
        self.ask(method, self.place(name, line, column)).unwrap()
    }

    pub fn place(&self, name: &str, line: u32, column: u32) -> Value {
        json!({ "textDocument": { "uri": self.uri(name) }, "position": { "line": line, "character": column } })
    }

    /// Says goodbye; the server must end without an error.
    pub fn close(mut self) {
        self.ask("shutdown", Value::Null).unwrap();
        self.tell("exit", Value::Null);
        assert_eq!(self.exit_code(), Some(0));
    }

    /// Waits for the end of the server.
    pub fn exit_code(&mut self) -> Option<i32> {
        self.server.wait().unwrap().code()
    }
}

impl Drop for Editor {
    fn drop(&mut self) {
        // After a failed test.
        let _ = self.server.kill();
        let _ = self.server.wait();
    }
}

/// The messages of a server, until it ends.
fn messages(mut stdout: BufReader<ChildStdout>) -> impl Iterator<Item = Value> {
    std::iter::from_fn(move || {
        let mut length = 0;
        loop {
            let mut line = String::new();
            if stdout.read_line(&mut line).ok()? == 0 {
                return None;
            }
            match line.trim_end().split_once(": ") {
                Some(("Content-Length", number)) => length = number.parse().unwrap(),
                Some(_) => {}
                None => break,
            }
        }
        let mut text = vec![0; length];
        stdout.read_exact(&mut text).unwrap();
        Some(serde_json::from_slice(&text).unwrap())
    })
}

pub fn range([line, column, end_line, end_column]: [u32; 4]) -> Value {
    json!({ "start": { "line": line, "character": column }, "end": { "line": end_line, "character": end_column } })
}

/// A text after the edits of an answer, whose columns count UTF-16.
pub fn edited(text: &str, edits: &Value) -> String {
    let offset = |position: &Value| {
        let line = usize::try_from(position["line"].as_u64().unwrap()).unwrap();
        let start: usize = text.split_inclusive('\n').take(line).map(str::len).sum();
        let mut left = position["character"].as_u64().unwrap();
        for (at, c) in text[start..].char_indices() {
            if left == 0 {
                return start + at;
            }
            left -= u64::try_from(c.len_utf16()).unwrap();
        }
        text.len()
    };
    let edits = edits.as_array().unwrap().iter();
    let mut edits: Vec<(usize, usize, &str)> = edits
        .map(|edit| (offset(&edit["range"]["start"]), offset(&edit["range"]["end"]), edit["newText"].as_str().unwrap()))
        .collect();
    edits.sort_unstable();
    let mut out = String::new();
    let mut done = 0;
    for (start, end, new) in edits {
        assert!(done <= start, "edits overlap");
        out.extend([&text[done..start], new]);
        done = end;
    }
    out + &text[done..]
}
