//! Shared by the rules about values that have to be unique or equal among members.

use crate::system::{Agreement, SecretId, System, ValueKind};

use super::members::{How, MemberValue, place};

/// A value that can be compared.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Comparable<'a> {
    Text(&'a str),
    Secret(SecretId),
}

/// Each list of values with this agreement, without the members whose value is not known.
pub(super) fn lists(
    system: &System,
    agreement: Agreement,
) -> impl Iterator<Item = (&'static ValueKind, Vec<MemberValue<'_, Comparable<'_>>>)> {
    system.member_values.iter().filter(move |claim| claim.kind.agreement == agreement).map(|claim| {
        let values = claim.values.iter().filter_map(|(unit, fact)| {
            let value = fact.known().map(|text| Comparable::Text(text)).or(fact.secret().map(Comparable::Secret))?;
            let name = &system.units[*unit].name;
            Some(MemberValue { value, name: &name.value, span: place(fact, name.span), how: How::of(fact) })
        });
        (claim.kind, values.collect())
    })
}
