//! Keys of Consul's store that scripts and programs write.

use super::Builder;
use crate::adopt::consul::keys::{self, Keys};
use crate::adopt::folder::Tree;
use crate::system::{Fact, KeyClaim};

impl Builder<'_> {
    /// Where instances register and deregister, after the readers of the store are known.
    pub(super) fn keys(&mut self) {
        let followed = self.system.follows.values().any(|claim| claim.key.known().is_some());
        for file in &self.folder.files {
            if let Tree::Shell(script) = &file.tree {
                self.keys_in(&keys::read_text(script.print(), script.span().start), followed);
            } else if let Some(keys) = file.tree.get() {
                self.keys_in(keys, followed);
            }
        }
    }

    /// A call such as `kv.put` can be one for another store, unless something names Consul.
    fn keys_in(&mut self, keys: &Keys, followed: bool) {
        for found in keys.uses.iter().filter(|found| found.is_certain || keys.names_consul || followed) {
            let key = Fact::written(found.folder.value.clone(), found.folder.span);
            self.system.keys.push(KeyClaim { key, removes: found.removes });
        }
    }
}
