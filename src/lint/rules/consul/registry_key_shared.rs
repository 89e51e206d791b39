use std::collections::{BTreeMap, BTreeSet};

use crate::lint::keys::{Does, matched, registered, uses};
use crate::lint::members::{few, place};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Component, Form, Id, RegisterClaim, key_folder};
use crate::values::Follow;

/// A folder that a reader requests must contain instances of only one application. Consul returns everything below a
/// folder, and nginx-upsync-module treats the part after the last slash of each key as a server.
pub const RULE: Rule = Rule {
    name: "registry-key-shared",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/registry-key-shared.md"),
    check: Check::Both(check),
};

/// The applications that register in each folder.
type Folders<'a> = BTreeMap<String, BTreeMap<Id<Component>, &'a RegisterClaim>>;

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    if system.form == Form::Files {
        return in_files(context, sink);
    }
    // One `register` applies to all instances of an application.
    let mut registered: BTreeMap<Id<Component>, Folders<'_>> = BTreeMap::new();
    for claim in system.registers.values() {
        if let Some(key) = claim.key.known() {
            let folders = registered.entry(claim.registry).or_default();
            let here = folders.entry(format!("{}/", key_folder(key))).or_default();
            here.entry(system.units[claim.unit].component).or_insert(claim);
        }
    }
    let mut seen = BTreeSet::new();
    for claim in system.follows.values().filter(|claim| claim.method.known() != Some(&Follow::Dns)) {
        let Some(declared) = claim.declared else { continue };
        let (Some(folders), Some(key)) = (registered.get(&declared.registry), claim.key.known()) else { continue };
        let folder = format!("{}/", key_folder(key));
        // If the application registers elsewhere, the reader's key is wrong (registry-key-mismatch).
        if !folders.get(&folder).is_some_and(|here| here.contains_key(&declared.of))
            || !seen.insert((declared.registry, folder.clone()))
        {
            continue;
        }
        // They are sorted, so keys with the same beginning follow each other.
        let below = folders.range(folder.clone()..).take_while(|(there, _)| there.starts_with(&folder));
        let mut there: Vec<_> =
            below.flat_map(|(_, here)| here).map(|(of, claim)| (place(&claim.key, claim.span), *of, *claim)).collect();
        if there.len() < 2 {
            continue;
        }
        // The last one in the text is shown first.
        there.sort_by_key(|(at, of, _)| std::cmp::Reverse((*at, *of)));
        let labels = there.iter().map(|(at, of, claim)| {
            let key = claim.key.known().map_or("", String::as_str);
            (*at, format!("`{}` registers in `{key}`", system.components[*of].name.value))
        });
        sink.finding(format!("readers of `{folder}` get instances of {} applications", there.len()))
            .labels(labels)
            .note(
                "some requests reach the wrong application: clients sometimes get wrong pages, and no log shows an \
                 error",
            )
            .help("give each application its own folder, not inside another one; without key=, it has one")
            .emit();
    }
}

/// The same in files. Consul returns all keys that begin with the text of the reader, which may have no slash at its end.
fn in_files(context: &Context<'_>, sink: &mut Sink) {
    let uses = uses(context);
    let registered = registered(&uses);
    let mut seen = BTreeSet::new();
    for reader in uses.iter().filter(|one| one.does == Does::Reads) {
        let matched = matched(&registered, reader);
        if matched.len() < 2 || !seen.insert(reader.text) {
            continue;
        }
        let places: Vec<_> = matched.iter().map(|one| (one.span, format!("registers in `{}`", one.text))).collect();
        sink.finding(format!("nginx gets the instances of {} applications for `{}`", matched.len(), reader.text))
            .label(reader.span, "Consul returns all keys that begin with this text")
            .labels(few(places.into_iter()))
            .note(
                "some requests reach the wrong application: clients sometimes get wrong pages, and no log shows an \
                 error",
            )
            .help_in_files(
                "end the key of the reader with a slash, and put no folder of an application inside another one",
            )
            .emit();
    }
}
