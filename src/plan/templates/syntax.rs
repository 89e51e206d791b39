//! How templates are read, when hacc is compiled and when it runs.

use minijinja::syntax::SyntaxConfig;

/// Blocks on their own lines leave no empty lines.
pub(super) fn syntax() -> SyntaxConfig {
    let syntax = SyntaxConfig::builder().trim_blocks(true).lstrip_blocks(true).keep_trailing_newline(true).build();
    // The builder refuses nothing but odd delimiters, and these are the usual ones.
    syntax.unwrap_or_default()
}
