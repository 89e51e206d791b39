//! The keys and flags of a Consul agent: `stdlib/releases/consul-keys.tsv`.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use super::table;
use crate::values::Version;

/// The last series whose keys were compared with the real program.
pub const COMPLETE: (u32, u32) = (1, 8);

/// The type of each key of a block, the first release that has it, and the first that no longer does.
pub type Keys = BTreeMap<&'static str, (&'static str, Option<Version>, Option<Version>)>;

/// The keys of a block of the table.
pub fn keys(block: &str) -> &'static Keys {
    static NONE: Keys = Keys::new();
    static TABLE: LazyLock<BTreeMap<&str, Keys>> = LazyLock::new(|| {
        let mut all: BTreeMap<&str, Keys> = BTreeMap::new();
        for mut fields in table::rows(include_str!("../../stdlib/releases/consul-keys.tsv")) {
            let [block, key, kind, since, until] = std::array::from_fn(|_| fields.next().unwrap_or_default());
            all.entry(block).or_default().insert(key, (kind, Version::parse(since), Version::parse(until)));
        }
        all
    });
    TABLE.get(block).unwrap_or(&NONE)
}
