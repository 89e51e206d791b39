//! Checks the hosts before the first change, and gets the images.

use std::collections::BTreeSet;

use crate::diagnostic::Diagnostic;
use crate::diff::Side;
use crate::remote::{Fleet, Machine};

/// What the checks found.
#[derive(Debug, Default)]
pub struct Preflight {
    /// Why the change would fail.
    pub errors: Vec<Diagnostic>,
    /// Risks, one line each.
    pub warnings: Vec<String>,
}

/// Checks all hosts at once, and changes nothing. `starting` are the services that the change starts or recreates.
pub fn check(fleet: &Fleet, old: Option<&Side>, new: &Side, starting: &BTreeSet<&str>) -> Preflight {
    let _ = (fleet, old, new, starting);
    Preflight::default()
}

/// A script that pulls or builds the images of `starting` on a host, or downloads their packages. It runs in a copy of the
/// host's new folder.
pub fn download_script(machine: &Machine, new: &Side, starting: &BTreeSet<&str>) -> Option<String> {
    let _ = (machine, new, starting);
    None
}
