//! The layout of `hacc fmt`.

use camino::Utf8PathBuf;
use gen_lsp_types::TextEdit;

use super::edits::between;
use super::files::Files;
use crate::source::SourceMap;
use crate::syntax::layout::layout;

/// The changes that give an open topology its layout. `None` if it has errors of syntax. The editor keeps its own line ends.
pub(super) fn format(files: &Files, path: &Utf8PathBuf) -> Option<Vec<TextEdit>> {
    let before = &files.get(path)?.text;
    let mut sources = SourceMap::new();
    let after = layout(sources.add(path.clone(), &**before).map(|id| sources.get(id))?).ok()?;
    let after = if before.contains("\r\n") { after.replace("\r\n", "\n").replace('\n', "\r\n") } else { after };
    Some(between(files, path, before, &after))
}
