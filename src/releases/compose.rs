//! The keys of Compose files: `stdlib/releases/compose.tsv`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::table;

static ROOT: LazyLock<ComposeKey> = LazyLock::new(|| {
    let mut root = ComposeKey { types: "mapping", ..ComposeKey::default() };
    for mut fields in table::rows(include_str!("../../stdlib/releases/compose.tsv")) {
        let [path, types, format, flags, releases] = std::array::from_fn(|_| fields.next().unwrap_or_default());
        let key = path.split('.').fold(&mut root, |key, name| key.children.entry(name).or_default());
        (key.types, key.format, key.flags, key.is_legacy) = (types, format, flags, releases == "1");
    }
    root
});

/// What Compose takes at one place of a file. The table explains the words.
#[derive(Debug, Default)]
pub struct ComposeKey {
    /// The YAML types of its value.
    pub types: &'static str,
    /// The format of its value.
    pub format: &'static str,
    /// `required`, `open`, `unique`.
    pub flags: &'static str,
    /// Whether only version 1 of the file format has it.
    pub is_legacy: bool,
    /// The keys below it; `*` is any name, and `-` an item of a list.
    pub children: BTreeMap<&'static str, Self>,
}

/// The top level of a Compose file.
pub fn compose_keys() -> &'static ComposeKey {
    &ROOT
}
