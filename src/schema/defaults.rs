//! Defaults as values: hacc uses what `schemas/` documents.

use std::net::IpAddr;

use crate::values::{Follow, LOOPBACK, Mode, NodeKind, Plain, Restart, TlsVersion, Verify};

use super::{Schema, Slot, Type, value};

/// A type whose default the schema can hold.
pub trait FromDefault: Sized {
    /// What stands for a default that the schema lacks. Tests show that it lacks none.
    const LACKING: Self;

    /// Reads the text of `slot`'s default; `None` if that describes a choice in words.
    fn read(slot: &Slot, text: &str) -> Option<Self>;
}

/// The default of the property or argument `name` of the node at `path` (`haproxy/listen/check`). `None` if there is no
/// such slot, or no fixed default.
#[must_use]
pub fn default<T: FromDefault>(path: &str, name: &str) -> Option<T> {
    let slot = slot(path, name)?;
    T::read(slot, slot.default.as_deref()?)
}

/// The same where the default has cases: `90s for brokers, 20s for the others`.
#[must_use]
pub fn default_for<T: FromDefault>(path: &str, name: &str, case: &str) -> Option<T> {
    let slot = slot(path, name)?;
    let mut cases = slot.default.as_deref()?.split(", ").filter_map(|one| one.split_once(" for "));
    T::read(slot, cases.find(|(_, of)| of.starts_with(case))?.0)
}

/// The same for a type that depends on the schema.
#[must_use]
pub fn usual(path: &str, name: &str) -> Option<Plain<'static>> {
    let slot = slot(path, name)?;
    let text = slot.default.as_deref()?;
    match slot.ty {
        Type::Integer | Type::Port => i64::read(slot, text).map(Plain::Number),
        Type::Duration => u64::read(slot, text).map(Plain::Time),
        Type::Bool => bool::read(slot, text).map(Plain::Yes),
        Type::Ipv4 => text.parse().ok().map(Plain::Ip),
        Type::Ref(_) => None,
        _ => (!text.contains(' ') && text != "none").then_some(Plain::Text(text)),
    }
}

fn slot(path: &str, name: &str) -> Option<&'static Slot> {
    let shape = Schema::builtin().shapes().find(|shape| shape.path == path)?;
    shape.prop(name).or_else(|| shape.arg(name).map(|(_, slot)| slot))
}

impl FromDefault for u64 {
    const LACKING: Self = 0;

    /// Milliseconds or bytes.
    fn read(slot: &Slot, text: &str) -> Option<Self> {
        value::amount(slot.ty, text)
    }
}

impl FromDefault for i64 {
    const LACKING: Self = 0;

    fn read(slot: &Slot, text: &str) -> Option<Self> {
        matches!(slot.ty, Type::Integer | Type::Port).then(|| text.parse().ok()).flatten()
    }
}

impl FromDefault for bool {
    const LACKING: Self = false;

    fn read(slot: &Slot, text: &str) -> Option<Self> {
        match text {
            _ if slot.ty != Type::Bool => None,
            "#true" => Some(true),
            "#false" => Some(false),
            _ => None,
        }
    }
}

impl FromDefault for String {
    const LACKING: Self = Self::new();

    /// One word: more describe a choice.
    fn read(_: &Slot, text: &str) -> Option<Self> {
        (!text.contains(' ')).then(|| text.to_owned())
    }
}

impl FromDefault for IpAddr {
    const LACKING: Self = LOOPBACK;

    fn read(_: &Slot, text: &str) -> Option<Self> {
        text.parse().ok()
    }
}

/// Types whose values are words.
macro_rules! choices {
    ($($type:ident: $first:ident $($other:ident)*;)*) => {
        $(impl FromDefault for $type {
            const LACKING: Self = Self::$first;

            fn read(_: &Slot, text: &str) -> Option<Self> {
                [Self::$first, $(Self::$other),*].into_iter().find(|value| value.word() == text)
            }
        })*
    };
}

choices! {
    Follow: Upsync Dns;
    Mode: Tcp Http;
    NodeKind: Disc Ram;
    Restart: UnlessStopped Always OnFailure No;
    TlsVersion: V12 V13;
    Verify: None Optional Required;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_are_read_and_words_are_not() {
        assert_eq!(default::<u64>("haproxy/listen/check", "every"), Some(5_000));
        assert_eq!(default::<u64>("haproxy/listen/check", "fast"), None, "it depends on `every`");
        assert_eq!(default::<u64>("nginx/http", "max-body"), Some(64 << 20));
        assert_eq!(default::<i64>("haproxy/listen/check", "rise"), Some(2));
        assert_eq!(default::<bool>("haproxy/vip", "strict"), Some(false));
        assert_eq!(default::<String>("haproxy/stats", "path").as_deref(), Some("/"));
        assert_eq!(default::<String>("haproxy/listen/check", "host"), None);
        assert_eq!(default::<i64>("haproxy/listen", "nothing"), None);
        assert_eq!(default_for::<u64>("consul", "stop-grace", "Consul"), Some(30_000));
        assert_eq!(default_for::<u64>("consul", "stop-grace", "nginx"), None);
    }
}
