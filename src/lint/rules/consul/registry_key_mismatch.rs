use std::collections::BTreeMap;

use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::keys::{Does, KeyUse, traces, uses};
use crate::lint::members::{few, place};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Form, RegisterClaim, key_folder};
use crate::values::Follow;

/// An application and its readers use the same folder.
pub const RULE: Rule = Rule {
    name: "registry-key-mismatch",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/registry-key-mismatch.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    if system.form == Form::Files {
        return in_files(context, sink);
    }
    // One `register` applies to all instances of an application.
    let mut registered: FxHashMap<_, &RegisterClaim> = FxHashMap::default();
    for claim in system.registers.values() {
        registered.entry((system.units[claim.unit].component, claim.registry)).or_insert(claim);
    }
    let mut seen = FxHashSet::default();
    for claim in system.follows.values().filter(|claim| claim.method.known() != Some(&Follow::Dns)) {
        let Some(declared) = claim.declared else { continue };
        let Some(register) = registered.get(&(declared.of, declared.registry)) else { continue };
        let (Some(read), Some(written)) = (claim.key.known(), register.key.known()) else { continue };
        let at = place(&claim.key, claim.span);
        if key_folder(read) == key_folder(written) || !seen.insert(at) {
            continue;
        }
        let of = &system.components[declared.of].name.value;
        sink.finding(format!("`{of}` registers in one folder, but its reader uses another"))
            .label(at, format!("reads `{read}`"))
            .label(place(&register.key, register.span), format!("registers in `{written}`"))
            .note(
                "nginx finds no instances and keeps the servers of its first start: dead instances get requests, new \
                 ones get none",
            )
            .help("leave key= out at the reader: it then uses the application's key")
            .emit();
    }
}

/// In files, nothing names the application. Two folders belong together if their names are nearly the same, and each is used by one side
/// only.
fn in_files(context: &Context<'_>, sink: &mut Sink) {
    let uses = uses(context);
    let (registers, others): (Vec<KeyUse<'_>>, Vec<KeyUse<'_>>) =
        uses.into_iter().partition(|one| one.does == Does::Registers);
    let read: FxHashSet<&str> = others.iter().filter(|one| one.does == Does::Reads).map(KeyUse::folder).collect();
    let mut written: BTreeMap<&str, Vec<KeyUse<'_>>> = BTreeMap::new();
    for one in &registers {
        written.entry(one.folder()).or_default().push(*one);
    }
    let mut alike: FxHashMap<String, &str> = FxHashMap::default();
    for folder in written.keys() {
        for trace in traces(folder) {
            alike.entry(trace).or_insert(folder);
        }
    }
    let mut found: BTreeMap<&str, Vec<KeyUse<'_>>> = BTreeMap::new();
    for one in others.iter().filter(|one| !written.contains_key(one.folder())) {
        // A folder of another application can have the same last name, if it has a reader.
        let fits =
            |trace: &String| alike.get(trace).filter(|folder| !trace.starts_with('/') || !read.contains(**folder));
        if let Some(folder) = traces(one.folder()).iter().find_map(fits) {
            found.entry(folder).or_default().push(*one);
        }
    }
    for (folder, others) in found {
        let own = written.get(folder).map_or(&[][..], Vec::as_slice);
        let is_read = others.iter().any(|one| one.does == Does::Reads);
        // The name that fewer places use is probably the wrong one.
        let places = if others.len() > own.len() { [own, &others] } else { [&others, own] };
        let labels: Vec<_> = places
            .into_iter()
            .flatten()
            .map(|one| (one.span, format!("{} `{}`", one.does.words(), one.text)))
            .collect();
        let (message, note) = if is_read {
            (
                "instances register in one folder, but nginx reads another",
                "nginx finds no instances and keeps the servers of its first start: dead instances get requests, new \
                 ones get none",
            )
        } else {
            (
                "instances register in one folder, but are removed from another",
                "stopped instances stay registered, and still get requests",
            )
        };
        sink.finding(message)
            .labels(few(labels.into_iter()))
            .note(note)
            .help_in_files("write the same folder in all of these places")
            .emit();
    }
}
