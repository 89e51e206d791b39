//! What the editor can do. Only a few of its many capabilities matter, and some editors write others in odd ways, so only
//! these are read.

use camino::Utf8PathBuf;
use gen_lsp_types::Uri;
use serde_json::Value;

use super::uri::path_of;
use crate::source::Unit;

/// What the editor can do, and what it has open.
#[derive(Clone, Debug, Default)]
#[allow(clippy::struct_excessive_bools)] // each is a capability of the protocol
pub(super) struct Client {
    /// How it counts columns.
    pub unit: Unit,
    /// It asks for diagnostics.
    pub pulls: bool,
    /// It asks again when told to.
    pub refreshes: bool,
    /// It asks for the edit of an action only when the user chooses the action.
    pub resolves: bool,
    /// It checks the version of the texts that an edit changes.
    pub versions: bool,
    /// It can insert a text with places to fill in.
    pub snippets: bool,
    /// It watches files on request.
    pub watches: bool,
    /// The folders that are open.
    pub folders: Vec<Utf8PathBuf>,
}

impl Client {
    /// Reads the parameters of `initialize`.
    pub(super) fn of(params: &Value) -> Self {
        let at = |path: &str| params.pointer(path);
        let yes = |path: &str| at(path).and_then(Value::as_bool).unwrap_or(false);
        let lists = |path: &str, word: &str| {
            at(path).and_then(Value::as_array).is_some_and(|list| list.iter().any(|item| item.as_str() == Some(word)))
        };
        let utf8 = lists("/capabilities/general/positionEncodings", "utf-8");
        let path = |uri: &Value| Some(path_of(&Uri(uri.as_str()?.trim_end_matches('/').to_owned())));
        let mut folders: Vec<Utf8PathBuf> = at("/workspaceFolders")
            .and_then(Value::as_array)
            .map_or_default(|folders| folders.iter().filter_map(|folder| path(folder.get("uri")?)).collect());
        if folders.is_empty() {
            folders.extend(at("/rootUri").and_then(path));
        }
        Self {
            unit: if utf8 { Unit::Utf8 } else { Unit::Utf16 },
            pulls: at("/capabilities/textDocument/diagnostic").is_some_and(Value::is_object),
            refreshes: yes("/capabilities/workspace/diagnostics/refreshSupport"),
            resolves: lists("/capabilities/textDocument/codeAction/resolveSupport/properties", "edit"),
            versions: yes("/capabilities/workspace/workspaceEdit/documentChanges"),
            snippets: yes("/capabilities/textDocument/completion/completionItem/snippetSupport"),
            watches: yes("/capabilities/workspace/didChangeWatchedFiles/dynamicRegistration"),
            folders,
        }
    }
}
