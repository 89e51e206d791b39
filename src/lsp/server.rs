//! Reads messages in their order, and answers them.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::rc::Rc;
use std::time::{Duration, Instant};

use camino::{Utf8Path, Utf8PathBuf};
use gen_lsp_types::{
    self as lsp, CodeActionOptions, CompletionOptions, DiagnosticOptions, DocumentDiagnosticReport,
    FullDocumentDiagnosticReport, LspErrorCodes, PositionEncodingKind, PublishDiagnosticsParams,
    RelatedFullDocumentDiagnosticReport, RenameOptions, ServerCapabilities, TextDocumentPositionParams,
    TextDocumentSyncKind, TextDocumentSyncOptions,
};
use lsp_server::{Connection, ErrorCode, Message, Notification, ProtocolError, Request, RequestId, Response};
use rustc_hash::FxHashSet;
use serde_json::{Value, json};

use super::analysis::Analysis;
use super::client::Client;
use super::files::Files;
use super::targets::{Target, Targets, names_files};
use super::uri::path_of;
use super::{actions, completion, diagnostics, edits, format, hover, names, rename, symbols};
use crate::source::Unit;
use crate::world::World;

/// How long no message may arrive before a check begins, at least and at most. Between them, it is the time that the last
/// check took: what is typed without a longer break is checked once.
const PAUSE: [Duration; 2] = [Duration::from_millis(5), Duration::from_secs(1)];

/// Files whose changes on the disk matter.
const WATCHED: &str = "**/*.{kdl,lock,conf,cfg,yml,yaml,json,hcl,env,sh}";

/// Answers an editor until it sends `exit`. Returns false if it has not sent `shutdown` before, which the protocol counts as a
/// failure.
///
/// # Errors
/// If the editor breaks the protocol.
pub fn serve(world: &'static dyn World, connection: &Connection) -> Result<bool, ProtocolError> {
    let (id, params) = connection.initialize_start()?;
    let client = Client::of(&params);
    let info = json!({ "name": "hacc", "version": env!("CARGO_PKG_VERSION") });
    let result = json!({ "capabilities": capabilities(&client), "serverInfo": info });
    connection.initialize_finish(id, result)?;
    let mut server = Server::new(world, client, connection);
    server.watch();
    Ok(server.run())
}

fn capabilities(client: &Client) -> ServerCapabilities {
    let encoding = if client.unit == Unit::Utf8 { PositionEncodingKind::UTF8 } else { PositionEncodingKind::UTF16 };
    let sync = TextDocumentSyncOptions {
        open_close: Some(true),
        change: Some(TextDocumentSyncKind::Incremental),
        save: Some(true.into()),
        ..TextDocumentSyncOptions::default()
    };
    let completion = CompletionOptions {
        trigger_characters: Some(["\"", "=", "/", " "].map(str::to_owned).to_vec()),
        ..CompletionOptions::default()
    };
    let actions = CodeActionOptions {
        code_action_kinds: Some(vec![lsp::CodeActionKind::QuickFix, actions::FIX_ALL]),
        resolve_provider: Some(true),
        ..CodeActionOptions::default()
    };
    let pulled = DiagnosticOptions { inter_file_dependencies: true, ..DiagnosticOptions::default() };
    ServerCapabilities {
        position_encoding: Some(encoding),
        text_document_sync: Some(sync.into()),
        completion_provider: Some(completion),
        hover_provider: Some(true.into()),
        definition_provider: Some(true.into()),
        references_provider: Some(true.into()),
        document_symbol_provider: Some(true.into()),
        code_action_provider: Some(actions.into()),
        document_formatting_provider: Some(true.into()),
        rename_provider: Some(RenameOptions { prepare_provider: Some(true), ..RenameOptions::default() }.into()),
        diagnostic_provider: client.pulls.then(|| pulled.into()),
        ..ServerCapabilities::default()
    }
}

/// Why a request gets no result.
struct Refused {
    code: LspErrorCodes,
    message: String,
}

impl From<String> for Refused {
    fn from(message: String) -> Self {
        Self { code: LspErrorCodes::RequestFailed, message }
    }
}

struct Server<'c> {
    connection: &'c Connection,
    client: Client,
    files: Files,
    targets: Targets,
    /// What is known, as long as it is true.
    analyses: BTreeMap<Target, Rc<Analysis>>,
    /// Messages that wait.
    queue: VecDeque<Message>,
    /// Whether the editor may show old diagnostics.
    outdated: bool,
    /// How long no message may arrive before the next check.
    pause: Duration,
    /// Whether a check has begun: its next step needs no pause.
    checking: bool,
    /// What was published last: with the version of the text, if it is open.
    published: BTreeMap<Utf8PathBuf, (Option<i32>, Vec<lsp::Diagnostic>)>,
    /// What the editor got when it last asked.
    pulled: BTreeMap<Utf8PathBuf, Vec<lsp::Diagnostic>>,
    /// The number of the last own request.
    asked: i32,
}

impl<'c> Server<'c> {
    fn new(world: &'static dyn World, client: Client, connection: &'c Connection) -> Self {
        Self {
            connection,
            files: Files::new(world, client.unit),
            client,
            targets: Targets::default(),
            analyses: BTreeMap::new(),
            queue: VecDeque::new(),
            outdated: false,
            pause: PAUSE[0],
            checking: false,
            published: BTreeMap::new(),
            pulled: BTreeMap::new(),
            asked: 0,
        }
    }

    fn run(&mut self) -> bool {
        loop {
            self.take();
            let Some(message) = self.queue.pop_front() else {
                if !self.wait() {
                    return true;
                }
                continue;
            };
            match message {
                Message::Request(request) if request.method == "shutdown" => {
                    self.shut_down(request.id);
                    return true;
                }
                Message::Request(request) => {
                    let response = self.answer(request);
                    self.send(response);
                }
                Message::Notification(notification) if notification.method == "exit" => return false,
                Message::Notification(notification) => self.note(notification),
                Message::Response(_) => {}
            }
        }
    }

    /// Answers `shutdown`, and refuses all requests until `exit`, which may be in the queue already.
    fn shut_down(&mut self, id: RequestId) {
        self.send(Response::new_ok(id, ()));
        for message in std::mem::take(&mut self.queue).into_iter().chain(&self.connection.receiver) {
            match message {
                Message::Notification(notification) if notification.method == "exit" => return,
                Message::Request(request) => {
                    self.send(Response::new_err(request.id, ErrorCode::InvalidRequest as i32, "shut down".to_owned()));
                }
                Message::Notification(_) | Message::Response(_) => {}
            }
        }
    }

    /// Takes all messages that have arrived. Requests that the editor no longer needs are not answered.
    fn take(&mut self) {
        while let Ok(message) = self.connection.receiver.try_recv() {
            self.add(message);
        }
    }

    fn add(&mut self, message: Message) {
        let cancelled = match &message {
            Message::Notification(Notification { method, params }) if method == "$/cancelRequest" => params.get("id"),
            _ => return self.queue.push_back(message),
        };
        let Some(id) = cancelled.and_then(|id| serde_json::from_value::<RequestId>(id.clone()).ok()) else { return };
        let waiting = self.queue.iter().position(|other| matches!(other, Message::Request(other) if other.id == id));
        if waiting.and_then(|at| self.queue.remove(at)).is_some() {
            self.send(Response::new_err(id, ErrorCode::RequestCanceled as i32, "cancelled".to_owned()));
        }
    }

    /// Waits for the next message. If none comes for a moment, one step of the check is done. Returns whether the editor is
    /// still there.
    fn wait(&mut self) -> bool {
        let message = if self.outdated {
            match self.connection.receiver.recv_timeout(if self.checking { Duration::ZERO } else { self.pause }) {
                Err(error) if error.is_timeout() => {
                    self.check();
                    return true;
                }
                received => received.ok(),
            }
        } else {
            self.connection.receiver.recv().ok()
        };
        message.map(|message| self.add(message)).is_some()
    }

    fn send(&self, message: impl Into<Message>) {
        // Without an editor, the next message is the end.
        let _ = self.connection.sender.send(message.into());
    }

    /// The clusters of all open files.
    fn open_targets(&mut self) -> BTreeSet<Target> {
        let open: Vec<Utf8PathBuf> = self.files.iter().map(|(path, _)| path.clone()).collect();
        open.iter().filter_map(|path| self.targets.of(&self.files, &self.client.folders, path)).collect()
    }

    fn analysis(&mut self, target: &Target) -> Rc<Analysis> {
        if let Some(known) = self.analyses.get(target) {
            return Rc::clone(known);
        }
        let new = Rc::new(Analysis::of(&self.files.world, target));
        self.analyses.insert(target.clone(), Rc::clone(&new));
        new
    }

    /// What is known of the cluster of a file; `None` if the file is not for hacc.
    fn of(&mut self, path: &Utf8Path) -> Option<Rc<Analysis>> {
        let target = self.targets.of(&self.files, &self.client.folders, path)?;
        Some(self.analysis(&target))
    }

    /// Whether a file is a topology, or a part of one.
    fn is_topology(&mut self, path: &Utf8Path) -> bool {
        matches!(self.targets.of(&self.files, &self.client.folders, path), Some(Target::Topology(_) | Target::Piece(_)))
    }

    /// Checks the next cluster; after the last one, shows what was found.
    fn check(&mut self) {
        let targets = self.open_targets();
        let next = targets.iter().find(|target| !self.analyses.get(*target).is_some_and(|known| known.is_judged()));
        self.checking = next.is_some();
        if let Some(next) = next {
            let start = Instant::now();
            self.analysis(next).judged();
            self.pause = start.elapsed().clamp(PAUSE[0], PAUSE[1]);
            return;
        }
        self.outdated = false;
        self.analyses.retain(|target, _| targets.contains(target));
        let mut found: BTreeMap<Utf8PathBuf, Vec<lsp::Diagnostic>> =
            self.files.iter().map(|(path, _)| (path.clone(), Vec::new())).collect();
        // Two topologies may include one file.
        let mut seen = FxHashSet::default();
        for target in &targets {
            let analysis = self.analysis(target);
            for shown in diagnostics::shown(&self.files, &analysis) {
                let message = shown.item.diagnostic.message.clone();
                if seen.insert((shown.path.clone(), shown.diagnostic.range, message)) {
                    found.entry(shown.path).or_default().push(shown.diagnostic);
                }
            }
        }
        self.publish(found);
    }

    /// Shows what is new. An editor that asks gets only what it does not ask for: about files that are not open.
    fn publish(&mut self, mut found: BTreeMap<Utf8PathBuf, Vec<lsp::Diagnostic>>) {
        let mut ask_again = false;
        if self.client.pulls {
            for (path, _) in self.files.iter() {
                let new = found.remove(path).unwrap_or_default();
                ask_again |= self.pulled.get(path).is_some_and(|old| *old != new);
            }
        }
        let gone = self.published.keys().filter(|path| !found.contains_key(*path)).cloned();
        let gone: Vec<Utf8PathBuf> = gone.collect();
        found.extend(gone.into_iter().map(|path| (path, Vec::new())));
        for (path, diagnostics) in found {
            let version = self.files.get(&path).map(|open| open.version);
            let new = (version, diagnostics);
            let old = self.published.get(&path);
            let nothing = new.1.is_empty() && (version.is_none() || self.client.pulls);
            if old == Some(&new) || (old.is_none() && nothing) {
                continue;
            }
            let params = PublishDiagnosticsParams { uri: self.files.uri(&path), version, diagnostics: new.1.clone() };
            self.send(Notification::new("textDocument/publishDiagnostics".to_owned(), params));
            if nothing {
                self.published.remove(&path);
            } else {
                self.published.insert(path, new);
            }
        }
        if ask_again && self.client.refreshes {
            self.pulled.clear();
            self.ask("workspace/diagnostic/refresh", Value::Null);
        }
    }

    fn ask(&mut self, method: &str, params: Value) {
        self.asked += 1;
        self.send(Request { id: self.asked.into(), method: method.to_owned(), params });
    }

    /// Asks to be told when files change on the disk.
    fn watch(&mut self) {
        if self.client.watches {
            let watchers = json!({ "watchers": [{ "globPattern": WATCHED }] });
            let one =
                json!({ "id": "files", "method": "workspace/didChangeWatchedFiles", "registerOptions": watchers });
            self.ask("client/registerCapability", json!({ "registrations": [one] }));
        }
    }

    /// A text changed: what depends on it is not true any more.
    fn changed(&mut self, path: &Utf8Path, includes: bool) {
        (self.outdated, self.checking) = (true, false);
        self.analyses.retain(|_, known| !known.reads(path));
        if includes {
            self.targets.forget_includes();
        }
    }

    fn note(&mut self, notification: Notification) {
        fn read<N: lsp::Notification>(params: Value) -> Option<N::Params> {
            serde_json::from_value(params).ok()
        }
        let Notification { method, params } = notification;
        match method.as_str() {
            "textDocument/didOpen" => {
                let Some(params) = read::<lsp::DidOpenTextDocumentNotification>(params) else { return };
                let path = self.files.open(params.text_document);
                // The text may differ from the file.
                self.changed(&path, true);
            }
            "textDocument/didChange" => {
                let Some(params) = read::<lsp::DidChangeTextDocumentNotification>(params) else { return };
                let path = path_of(&params.text_document.text_document_identifier.uri);
                let includes = |server: &Self| server.files.get(&path).is_some_and(|open| names_files(&open.text));
                let before = includes(self);
                self.files.change(params);
                let after = includes(self);
                self.changed(&path, before || after);
            }
            "textDocument/didClose" => {
                let Some(params) = read::<lsp::DidCloseTextDocumentNotification>(params) else { return };
                let path = self.files.close(&params.text_document.uri);
                self.pulled.remove(&path);
                self.changed(&path, true);
            }
            "textDocument/didSave" | "workspace/didChangeWatchedFiles" => {
                self.outdated = true;
                self.analyses.clear();
                self.targets.forget();
            }
            _ => {}
        }
    }

    fn answer(&mut self, request: Request) -> Response {
        let Request { id, method, params } = request;
        match method.as_str() {
            "textDocument/completion" => self.on::<lsp::CompletionRequest>(id, params, |server, params| {
                let (path, at) = place(&params.text_document_position_params);
                let snippets = server.client.snippets;
                let found = server.of(&path).map(|of| completion::completion(&server.files, &of, &path, at, snippets));
                Ok(found.map(Into::into))
            }),
            "textDocument/hover" => self.on::<lsp::HoverRequest>(id, params, |server, params| {
                let (path, at) = place(&params.text_document_position_params);
                Ok(server.of(&path).and_then(|of| hover::hover(&server.files, &of, &path, at)))
            }),
            "textDocument/definition" => self.on::<lsp::DefinitionRequest>(id, params, |server, params| {
                let (path, at) = place(&params.text_document_position_params);
                let found = server.of(&path).map(|of| names::definition(&server.files, &of, &path, at));
                Ok(found.map(|found| lsp::Definition::LocationList(found).into()))
            }),
            "textDocument/references" => self.on::<lsp::ReferencesRequest>(id, params, |server, params| {
                let (path, at) = place(&params.text_document_position_params);
                let all = params.context.include_declaration;
                Ok(server.of(&path).map(|of| names::references(&server.files, &of, &path, at, all)))
            }),
            "textDocument/prepareRename" => self.on::<lsp::PrepareRenameRequest>(id, params, |server, params| {
                let (path, at) = place(&params.text_document_position_params);
                Ok(server.of(&path).and_then(|of| rename::prepare(&server.files, &of, &path, at)))
            }),
            "textDocument/rename" => self.on::<lsp::RenameRequest>(id, params, |server, params| {
                let (path, at) = place(&params.text_document_position_params);
                let Some(of) = server.of(&path) else { return Ok(None) };
                let changes = rename::rename(&server.files, &of, &path, at, &params.new_name)?;
                Ok(Some(edits::together(&server.files, changes, server.client.versions)))
            }),
            "textDocument/documentSymbol" => self.on::<lsp::DocumentSymbolRequest>(id, params, |server, params| {
                let path = path_of(&params.text_document.uri);
                Ok(if server.is_topology(&path) {
                    symbols::symbols(&server.files, &path).map(Into::into)
                } else {
                    None
                })
            }),
            "textDocument/formatting" => self.on::<lsp::DocumentFormattingRequest>(id, params, |server, params| {
                let path = path_of(&params.text_document.uri);
                Ok(if server.is_topology(&path) { format::format(&server.files, &path) } else { None })
            }),
            "textDocument/codeAction" => self.on::<lsp::CodeActionRequest>(id, params, |server, params| {
                let path = path_of(&params.text_document.uri);
                let Some(of) = server.of(&path) else { return Ok(None) };
                let only = params.context.only.as_deref();
                let found = actions::actions(&server.files, &server.client, &of, &path, params.range, only);
                Ok(Some(found.into_iter().map(Into::into).collect()))
            }),
            "codeAction/resolve" => self.on::<lsp::CodeActionResolveRequest>(id, params, |server, mut action| {
                let path = action.data.as_ref().and_then(|data| data.get("path")?.as_str().map(Utf8PathBuf::from));
                if let Some(of) = path.and_then(|path| server.of(&path)) {
                    action.edit = Some(actions::all_safe(&server.files, &server.client, &of));
                }
                Ok(action)
            }),
            "textDocument/diagnostic" => self.diagnostic(id, params),
            _ => Response::new_err(id, ErrorCode::MethodNotFound as i32, format!("hacc has no {method}")),
        }
    }

    fn on<R: lsp::Request>(
        &mut self,
        id: RequestId,
        params: Value,
        answer: impl FnOnce(&mut Self, R::Params) -> Result<R::Result, Refused>,
    ) -> Response {
        match serde_json::from_value(params) {
            Ok(params) => match answer(self, params) {
                Ok(result) => Response::new_ok(id, result),
                Err(Refused { code, message }) => Response::new_err(id, code.into(), message),
            },
            Err(error) => Response::new_err(id, ErrorCode::InvalidParams as i32, error.to_string()),
        }
    }

    /// The errors and findings of one file, for an editor that asks for them.
    fn diagnostic(&mut self, id: RequestId, params: Value) -> Response {
        let typed = |message: &Message| matches!(message, Message::Notification(note) if note.method == "textDocument/didChange");
        if self.queue.iter().any(typed) {
            let mut response =
                Response::new_err(id, LspErrorCodes::ServerCancelled.into(), "the text changed".to_owned());
            if let Err(error) = &mut response.response_result {
                error.data = Some(json!({ "retriggerRequest": true }));
            }
            return response;
        }
        self.on::<lsp::DocumentDiagnosticRequest>(id, params, |server, params| {
            let path = path_of(&params.text_document.uri);
            let known = server.of(&path);
            let found = known.iter().flat_map(|of| diagnostics::shown(&server.files, of));
            let of_file = found.filter(|shown| shown.path == path);
            let items: Vec<lsp::Diagnostic> = of_file.map(|shown| shown.diagnostic).collect();
            server.pulled.insert(path, items.clone());
            let full_document_diagnostic_report = FullDocumentDiagnosticReport { items, result_id: None };
            let report =
                RelatedFullDocumentDiagnosticReport { full_document_diagnostic_report, related_documents: None };
            Ok(DocumentDiagnosticReport::from(report))
        })
    }
}

/// The file and the position of a request.
fn place(params: &TextDocumentPositionParams) -> (Utf8PathBuf, lsp::Position) {
    (path_of(&params.text_document.uri), params.position)
}
