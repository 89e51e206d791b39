//! Native keys in `docker-compose.yml` and `consul.json`.

use std::collections::BTreeSet;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::source::Span;
use crate::system::native::{Data, Entry, Format};

use super::{Pending, among};

pub(super) fn consul(file: &mut Vec<Entry>, pending: &mut Pending<'_>) {
    let texts = std::mem::take(&mut pending.0).into_values().flatten();
    merge(file, texts.flat_map(|(_, content)| content.entries).collect(), Format::Consul);
}

pub(super) fn compose(file: &mut Vec<Entry>, pending: &mut Pending<'_>, topology: &str) {
    let (mut volumes, mut networks) = (BTreeSet::new(), BTreeSet::new());
    for service in file.iter_mut().filter(|entry| entry.key == "services").flat_map(Entry::children_mut) {
        let Data::Map(keys) = &mut service.value else { continue };
        let Some(texts) = pending.0.remove(&["compose", service.key.as_str(), ""].map(str::to_owned)) else { continue };
        let mut added: Vec<Entry> = texts.into_iter().flat_map(|(_, content)| content.entries).collect();
        if added.iter().any(|entry| entry.key == "network_mode" && !entry.text().is_empty()) {
            keys.retain(|entry| entry.key != "networks");
        }
        for entry in &mut added {
            // hacc's options are for its own driver and its own test.
            entry.overrides |= entry.key == "logging" && entry.get("driver").is_some();
            entry.overrides |= entry.key == "healthcheck" && entry.get("disable").is_some_and(|of| of.text() == "true");
        }
        merge(keys, added, Format::Compose);
        let sources = service.get("volumes").into_iter().flat_map(Entry::children).map(|item| item.mount()[0]);
        volumes.extend(sources.filter(|of| of.starts_with(|c: char| c.is_ascii_alphanumeric())).map(str::to_owned));
        networks.extend(service.get("networks").into_iter().flat_map(Entry::children).map(|of| of.key.clone()));
    }
    for network in file.iter_mut().filter(|entry| entry.key == "networks").flat_map(Entry::children_mut) {
        let Data::Map(keys) = &mut network.value else { continue };
        let texts = pending.0.remove(&["network", network.key.as_str(), ""].map(str::to_owned)).unwrap_or_default();
        merge(keys, texts.into_iter().flat_map(|(_, content)| content.entries).collect(), Format::Compose);
    }
    networks.remove("default");
    declare(file, "networks", networks, |_| Entry::new("external", Data::Plain("true".to_owned()), Span::NONE));
    declare(file, "volumes", volumes, |name| Entry::new("name", Data::Text(format!("{topology}_{name}")), Span::NONE));
}

/// Adds the names that a mapping of the top level lacks.
fn declare(file: &mut Vec<Entry>, key: &str, mut names: BTreeSet<String>, setting: impl Fn(&str) -> Entry) {
    for known in file.iter().filter(|entry| entry.key == key).flat_map(Entry::children) {
        names.remove(&known.key);
    }
    let entry =
        |name: &String| Entry { is_quoted: true, ..Entry::new(name, Data::Map(vec![setting(name)]), Span::NONE) };
    if !names.is_empty() {
        merge(file, vec![Entry::new(key, Data::Map(names.iter().map(entry).collect()), Span::NONE)], Format::Compose);
    }
}

fn merge(entries: &mut Vec<Entry>, added: Vec<Entry>, format: Format) {
    let mut index: FxHashMap<String, usize> =
        entries.iter().enumerate().map(|(n, entry)| (entry.key.clone(), n)).collect();
    for Entry { key, is_quoted, overrides, value, at } in added {
        let n = *index.entry(key.clone()).or_insert(entries.len());
        if n == entries.len() {
            entries.push(Entry { is_quoted, ..Entry::new(&key, Data::Reset, at) });
        }
        let old = std::mem::replace(&mut entries[n].value, Data::Reset);
        let appends = format == Format::Compose && !among("command entrypoint test", &key);
        entries[n].at = at;
        entries[n].value = match (if overrides { Data::Reset } else { old }, value) {
            (old, Data::Map(new)) => {
                let mut inner = if let Data::Map(inner) = old { inner } else { Vec::new() };
                merge(&mut inner, new, format);
                Data::Map(inner)
            }
            (Data::List(mut items, is_flow), Data::List(new, _)) if appends => {
                let identity = |item: &Entry| match key.as_str() {
                    "volumes" => item.mount()[1].trim_end_matches('/').to_owned(),
                    "tmpfs" => item.text().split(':').next().unwrap_or_default().to_owned(),
                    _ => item.text().to_owned(),
                };
                let replaced: FxHashSet<String> = new.iter().map(identity).filter(|of| !of.is_empty()).collect();
                items.retain(|item| !replaced.contains(&identity(item)));
                items.extend(new);
                Data::List(items, is_flow)
            }
            // A network that is only named keeps its address.
            (old @ (Data::Map(_) | Data::List(..)), Data::Plain(word)) if appends && word == "null" => old,
            (_, new) => new,
        };
    }
    entries.retain(|entry| !matches!(entry.value, Data::Reset));
}
