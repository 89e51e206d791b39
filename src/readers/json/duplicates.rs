use std::hash::{BuildHasher, RandomState};

use super::Kind;
use super::brackets::Reader;
use crate::diagnostic::Diagnostic;

/// The code of the problem. Consul and RabbitMQ accept such a file.
pub(in crate::readers) const REPEATED: &str = "key-repeated";

/// Up to this number of keys, comparing each with each is faster than a table.
const FEW: usize = 8;

/// Reports the keys that an object has twice.
pub(super) fn check(reader: &mut Reader<'_, Kind>, object: u32) {
    let nodes = &reader.nodes;
    if nodes.kind(object) != Kind::Object {
        return;
    }
    let mut repeated = Vec::new();
    let mut few = [""; FEW];
    let keys = || nodes.children(object).step_by(2).filter(|key| nodes.kind(*key) == Kind::String);
    let count = keys().take(FEW + 1).count();
    if count <= FEW {
        for (n, key) in keys().enumerate() {
            few[n] = nodes.content(key);
            if let Some(first) = few[..n].iter().position(|other| *other == few[n]) {
                repeated.extend(keys().nth(first).map(|first| (first, key)));
            }
        }
    } else {
        // The hash is another one in each run, so a text cannot be made to have equal ones.
        let state = RandomState::new();
        let mut hashes: Vec<_> = keys().map(|key| (state.hash_one(nodes.content(key)), key)).collect();
        hashes.sort_unstable();
        let equal =
            |pair: &&[(u64, u32)]| pair[0].0 == pair[1].0 && nodes.content(pair[0].1) == nodes.content(pair[1].1);
        repeated.extend(hashes.windows(2).filter(equal).map(|pair| (pair[0].1, pair[1].1)));
    }
    // Behind an error, what looks like a key may be part of a value.
    let certain = reader.problems.is_empty();
    for (first, second) in repeated {
        let (before, span) = (reader.nodes.span(first), reader.nodes.span(second));
        let name = reader.nodes.content(second);
        let name = if certain && is_plain(name) { format!("the key `{name}`") } else { "a key".to_owned() };
        reader.slip(|| {
            Diagnostic::new(REPEATED, format!("an object has {name} twice"))
                .label(span, "this one counts")
                .label(before, "this one is ignored")
                .note("the program takes only the last value")
                .help("keep one of them")
        });
    }
}

/// Whether a key is a short name that can be repeated in a message.
fn is_plain(key: &str) -> bool {
    key.len() <= 40 && key.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'-' | b'.'))
}
