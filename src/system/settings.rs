//! Settings that members can have one by one. Each is in one list, with its type and its word: that list is used to
//! read it, to inherit it from the settings for all members, to compare it and to write it.

use crate::source::{Span, Spanned};
use crate::values::{Plain, Setting};

use super::{Fact, Value};

/// Gets the settings of a claim one by one.
pub trait Visitor<'a> {
    /// `word` is the property in a topology; `name` begins with the word of its node, if it has its own node (`garp
    /// delay`).
    fn setting<T: Setting>(&mut self, word: &'static str, name: &'static str, fact: &'a Fact<T>);
}

/// A struct of facts, each with the word for it in a topology.
macro_rules! settings {
    (
        $(#[$about:meta])*
        $name:ident of $node:literal {
            $($(#[$doc:meta])* $field:ident: $type:ty = $word:literal,)*
        }
    ) => {
        $(#[$about])*
        #[derive(Clone, Debug)]
        pub struct $name {
            $($(#[$doc])* pub $field: $crate::system::Fact<$type>,)*
        }

        impl $name {
            /// What `written` has for each word.
            pub fn read<'t>(
                written: impl Fn(&'static str) -> Option<$crate::source::Spanned<$crate::values::Plain<'t>>>,
            ) -> Self {
                Self { $($field: $crate::system::Fact::read($word, written($word)),)* }
            }

            /// These, and those of `all` for missing ones.
            #[must_use]
            pub fn or(&self, all: &Self) -> Self {
                Self { $($field: self.$field.or(&all.$field),)* }
            }

            /// These, and the defaults in `usual` for missing ones, chosen for the declaration at `at`.
            #[must_use]
            pub fn or_usual(&self, usual: &Self, at: $crate::source::Span) -> Self {
                Self { $($field: self.$field.or_usual(&usual.$field, at),)* }
            }

            /// Shows each to `visitor`.
            pub fn visit<'a>(&'a self, visitor: &mut impl $crate::system::Visitor<'a>) {
                $(visitor.setting($word, concat!($node, $word), &self.$field);)*
            }
        }
    };
}
pub(super) use settings;

impl<T: Setting> Fact<T> {
    /// The written value of the setting `word`.
    pub(super) fn read(word: &'static str, written: Option<Spanned<Plain<'_>>>) -> Self {
        let Some(Spanned { value, span }) = written else { return Self::absent() };
        let value = T::typed(value);
        debug_assert!(value.is_some(), "the schema has another type for {word}");
        value.map_or_else(|| Self::absent(), |value| Self::written(value, span))
    }
}

impl<T: Clone> Fact<T> {
    /// This, or `other` if this is absent.
    #[must_use]
    pub fn or(&self, other: &Self) -> Self {
        if matches!(self.value, Value::Absent) { other.clone() } else { self.clone() }
    }

    /// This, or the default in `usual`, chosen for the declaration at `at`.
    #[must_use]
    pub fn or_usual(&self, usual: &Self, at: Span) -> Self {
        match (&self.value, usual.known()) {
            (Value::Absent, Some(usual)) => Self::chosen(usual.clone(), at),
            _ => self.clone(),
        }
    }

    /// Sets hacc's choice for the declaration at `at` if this is absent.
    pub fn choose(&mut self, choice: T, at: Span) {
        if matches!(self.value, Value::Absent) {
            *self = Self::chosen(choice, at);
        }
    }
}
