use std::collections::BTreeSet;

use crate::lint::keys::{Does, matched, registered, uses};
use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::releases::consul_has;
use crate::source::Span;
use crate::system::{Fact, Form, key_folder};
use crate::values::Follow;

/// A key in Consul does not begin with a slash; the folder of an application ends with one.
pub const RULE: Rule = Rule {
    name: "registry-key-form",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/registry-key-form.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    if system.form == Form::Files {
        return in_files(context, sink);
    }
    let registered = system.registers.values().map(|claim| (&claim.key, claim.span));
    // A reader that uses DNS reads no key.
    let by_key = system.follows.values().filter(|claim| claim.method.known() != Some(&Follow::Dns));
    let mut seen = BTreeSet::new();
    for (key, declaration) in registered.chain(by_key.map(|claim| (&claim.key, claim.span))) {
        if key.is_written() && seen.insert(key.span()) {
            judge(key, place(key, declaration), sink);
        }
    }
    colons(context, sink);
}

/// The same in files, whose programs use the key as it is written.
fn in_files(context: &Context<'_>, sink: &mut Sink) {
    let uses = uses(context);
    let registered = registered(&uses);
    for one in &uses {
        let folder = one.folder();
        let right = format!("{folder}/");
        let (message, note) = if one.text.starts_with('/') {
            (
                "the key begins with a slash, but keys in Consul do not",
                if one.does == Does::Reads {
                    "nginx finds no instances: Consul redirects a request for /v1/kv//… (301)"
                } else {
                    "nothing is stored or removed: Consul redirects a request for /v1/kv//… (301), and few clients repeat it"
                },
            )
        } else if one.does == Does::Reads && !one.text.ends_with('/') && matched(&registered, one).len() < 2 {
            // With several applications, `registry-key-shared` reports it.
            (
                "the key of a folder does not end with a slash",
                "instances of another application can get the requests: Consul returns all keys that begin with this text, \
                 also those of `shop2` for `shop`",
            )
        } else {
            continue;
        };
        sink.finding(message)
            .level(if one.text.starts_with('/') { Level::Warning } else { Level::Advice })
            .label(one.span, "no slash in front, one at the end")
            .note(note)
            .help_in_files(format!("write `{right}`"))
            .fix_in_files((!folder.is_empty()).then(|| Fix {
                title: "write the folder as it is stored".to_owned(),
                safe: false,
                edits: vec![(one.span, right)],
            }))
            .emit();
    }
}

/// Instances are stored under `IP:PORT`, as nginx-upsync-module reads them, and one release of Consul refuses colons.
fn colons(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut seen = BTreeSet::new();
    for claim in system.registers.values() {
        let registry = &system.components[claim.registry];
        let Some(version) =
            registry.release.version.known().filter(|version| !consul_has("keys-with-colon", **version))
        else {
            continue;
        };
        if !seen.insert((claim.registry, claim.span)) {
            continue;
        }
        sink.finding(format!(
            "Consul {version} stores no instance of `{}`",
            system.components[system.units[claim.unit].component].name.value
        ))
        .level(Level::Error)
        .label(place(&registry.release.version, registry.name.span), "refuses keys with a colon")
        .label(claim.span, "stores each instance under a key that ends with IP:PORT")
        .note("Consul answers each registration with 500 (`invalid key name`), so no reader finds an instance")
        .help("choose Consul 1.21.4, or 1.22.0 or newer")
        .emit();
    }
}

fn judge(key: &Fact<String>, at: Span, sink: &mut Sink) {
    let Some(text) = key.known() else { return };
    let folder = key_folder(text);
    if folder.is_empty() || folder.split('/').any(|part| matches!(part, "" | "." | "..")) {
        sink.finding("a part of the key is empty, `.` or `..`")
            .level(Level::Error)
            .label(at, "cannot be requested over HTTP")
            .note("Consul resolves such a path and redirects the request: a client that does not follow stores nothing")
            .help("write names between single slashes, such as key=\"upstreams/shop/\"")
            .emit();
        return;
    }
    let (message, note) = if text.starts_with('/') {
        (
            "the key begins with a slash, but keys in Consul do not",
            "other programs that use the key as written read or store nothing: Consul redirects /v1/kv//… (301), and \
             few clients follow; hacc itself leaves the slash out",
        )
    } else if !text.ends_with('/') || text.ends_with("//") {
        (
            "the key of a folder does not end with exactly one slash",
            "instances of other applications can get the requests: a reader gets all keys that begin with this text, \
             so `shop` also matches `shop2` and `shop-test`",
        )
    } else {
        return;
    };
    let certain = folder.chars().all(|c| c.is_ascii_alphanumeric() || matches!(c, '/' | '-' | '_' | '.'));
    let right = format!("\"{folder}/\"");
    sink.finding(message)
        .label(at, "no slash in front, one at the end")
        .note(note)
        .help(if certain {
            format!("write {right}")
        } else {
            "write it without the first slash and with one at the end".to_owned()
        })
        .fix(certain.then(|| Fix {
            title: "write the folder as it is stored".to_owned(),
            safe: true,
            edits: vec![(at, right)],
        }))
        .emit();
}
