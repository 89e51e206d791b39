//! Where a machine has the files of its programs: `stdlib/machine.tsv`.

use std::sync::LazyLock;

use rustc_hash::FxHashMap;

use crate::releases::table;

/// The place of the files of one template.
#[derive(Clone, Copy, Debug)]
pub(super) struct Destination {
    /// The path on the machine, without `/` at the beginning; `*` stands for the file's own name.
    path: &'static str,
    /// Owner and group: `root:root`.
    pub(super) owner: &'static str,
    /// The service that reads it, or `-`.
    pub(super) service: &'static str,
    /// What the service needs to use a new version.
    pub(super) action: &'static str,
}

static TABLE: LazyLock<FxHashMap<&str, Destination>> = LazyLock::new(|| {
    let rows = table::rows(include_str!("../../../stdlib/machine.tsv"));
    rows.filter_map(|mut fields| {
        let (template, path, owner) = (fields.next()?, fields.next()?, fields.next()?);
        Some((template, Destination { path, owner, service: fields.next()?, action: fields.next()? }))
    })
    .collect()
});

/// The place of a template's files; `None`: they are for containers.
pub(super) fn place(template: &str) -> Option<Destination> {
    TABLE.get(template).copied()
}

impl Destination {
    /// Whether only its owner needs the file. Programs also run scripts after they have dropped root.
    pub(super) fn is_read_by_owner(self) -> bool {
        self.path.starts_with("etc/")
    }

    /// The path of the file with this name.
    pub(super) fn of(self, file: &str) -> String {
        self.path.replace('*', file)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::emit::templates::CATALOGUE;

    #[test]
    fn every_row_is_of_a_template_and_names_an_action() {
        let rows = table::rows(include_str!("../../../stdlib/machine.tsv"));
        assert_eq!(rows.count(), TABLE.len());
        for (template, place) in TABLE.iter() {
            assert!(CATALOGUE.iter().any(|known| known.name == *template), "{template}");
            let actions = ["nothing", "reload", "restart", "import", "certificates", "members"];
            assert!(actions.contains(&place.action), "{template}");
            assert_eq!(place.service == "-", place.action == "nothing", "{template}");
        }
    }
}
