//! Roles of the members of databases and other services.

use std::collections::BTreeMap;

use crate::check::Checked;
use crate::system::{Component, Id, System, Unit};

use super::{Live, Scope};

/// A script that makes another member the primary.
pub fn switchover_script(_: &Checked, _: &str) -> Option<String> {
    None
}

pub(super) fn question(_: &System, _: Id<Unit>, _: Scope<'_>) -> Option<String> {
    None
}

pub(super) fn read(_: &System, _: &Component, _: &BTreeMap<Id<Unit>, &str>, _: Scope<'_>, _: &mut Live) {}
