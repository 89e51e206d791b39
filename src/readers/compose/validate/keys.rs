//! Keys that are unknown, or at the wrong level.

use super::{BY_COMPOSE, Field, Text, Walk, refusal};
use crate::readers::among;
use crate::releases::{ComposeKey, compose_keys};
use crate::suggest::closest;
use crate::system::{Happens, ProblemClaim};

/// Keys without which other checks would report the effects of the same mistake.
const STRUCTURE: &str = "aliases build command configs context entrypoint env_file environment image network_mode networks \
    secrets services source target type volumes";

/// Options of `docker run` and keys of other formats, with the key of Compose.
const SYNONYMS: [(&str, &str); 9] = [
    ("cmd", "command"),
    ("env", "environment"),
    ("ip", "ipv4_address"),
    ("log_driver", "logging"),
    ("log_opt", "logging"),
    ("mounts", "volumes"),
    ("name", "container_name"),
    ("net", "network_mode"),
    ("workdir", "working_dir"),
];

fn has(parent: &ComposeKey, name: &str) -> bool {
    parent.children.get(name).is_some_and(|key| !key.is_legacy)
}

/// The shortest path below `parent` to a mapping that has this key.
fn path_to(parent: &ComposeKey, name: &str) -> Option<Vec<&'static str>> {
    if has(parent, name) {
        return Some(Vec::new());
    }
    let paths = parent.children.iter().filter_map(|(step, child)| Some([vec![*step], path_to(child, name)?].concat()));
    paths.min_by_key(Vec::len)
}

impl Walk<'_> {
    pub(super) fn unknown_key(&mut self, parent: &ComposeKey, key: &Text) {
        let name = key.written();
        let synonym = SYNONYMS.iter().find(|(other, own)| *other == name && has(parent, own)).map(|(_, own)| *own);
        let meant = synonym.or_else(|| closest(name, parent.children.keys().copied().filter(|own| has(parent, own))));
        let is_word = name.chars().all(|c| c.is_ascii_alphanumeric() || "_-".contains(c));
        let help = if self.around.iter().any(|outer| has(outer, name)) {
            Some(format!("indent `{name}` less: it belongs to an outer level"))
        } else if let Some(meant) = meant {
            Some(format!("did you mean `{meant}`?"))
        } else if let Some(path) = path_to(parent, name) {
            Some(format!("move `{name}` below `{}`", path.join(".").replace('*', "NAME").replace(".-", "")))
        } else if !is_word
            || !name.starts_with(|c: char| c.is_ascii_lowercase())
            || name.ends_with(|c: char| c.is_ascii_digit())
        {
            Some("check the indentation; in an item of a list, remove the space after `:`".to_owned())
        } else {
            None
        };
        self.project.is_complete &= !among(STRUCTURE, meant.unwrap_or(name)) && self.around.len() > 1;
        // A release after the table can have more keys.
        let happens = if help.is_some() { Happens::Yes } else { Happens::Unknown };
        let help =
            help.unwrap_or_else(|| "check the indentation, or remove it; begin a key of your own with `x-`".to_owned());
        let message = if is_word {
            format!("Compose has no key `{name}` here")
        } else {
            "Compose has no such key here".to_owned()
        };
        self.report(ProblemClaim { happens, ..refusal(message, (key.span, "unknown key"), BY_COMPOSE, help) });
    }

    /// Reports a service, network or volume that is a key of another level, or has an invalid name.
    pub(super) fn is_misplaced_part(&mut self, kind: &str, table: &ComposeKey, Field { key, layers }: &Field) -> bool {
        let (name, Some(part)) = (key.written(), table.children.get("*")) else { return false };
        let Some(node) = self.reader.last(layers).map(|last| self.reader.node(last)) else { return false };
        let mut keys = node.entries().map(|entry| entry.key.text()).peekable();
        let is_foreign =
            keys.peek().is_some() && keys.all(|key| key != "<<" && !key.starts_with("x-") && !has(part, key));
        let (message, help) = if is_foreign && (has(part, name) || has(compose_keys(), name)) {
            self.project.is_complete = false;
            (format!("Compose takes `{name}` for the name of one of the {kind}"), "correct its indentation")
        } else if kind != "networks"
            && !name.contains(['$', '{'])
            && name.contains(|c: char| !c.is_ascii_alphanumeric() && !"._-".contains(c))
        {
            (format!("one of the {kind} has an invalid name"), "write only letters, digits, `.`, `_` and `-`")
        } else {
            return false;
        };
        self.report(refusal(message, (key.span, "a name at this level"), BY_COMPOSE, help));
        true
    }
}
