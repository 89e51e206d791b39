//! General advice on hand-written files is shown by default only for projects that describe something redundant.

use super::{Confidence, Finding};
use crate::source::Span;
use crate::system::System;

/// Rules whose findings do not keep a single server from working.
const RULES: &[&str] = &[
    "admin-port-public",
    "auth-weak",
    "broker-open-files-low",
    "check-too-frequent",
    "check-too-slow",
    "connect-timeout-too-long",
    "consul-api-public",
    "cookie-guessable",
    "disk-limit-low",
    "gossip-in-clear",
    "guest-over-network",
    "image-prerelease",
    "image-unpinned",
    "inter-node-port-published",
    "no-memory-limit",
    "password-guessable",
    "port-in-ephemeral-range",
    "privileged-container",
    "public-subnet",
    "release-drift",
    "release-unmaintained",
    "release-vulnerable",
    "restart-off",
    "secret-literal",
    "single-server",
    "stats-password-weak",
    "stats-without-login",
    "stop-grace-too-short",
    "tls-version-old",
    "user-may-too-much",
];

/// Whether a rule gives general advice.
pub(super) fn has(rule: &str) -> bool {
    RULES.contains(&rule)
}

/// Makes general advice possible if none of its places is in a redundant project.
pub(super) fn apply(system: &System, findings: &mut [Finding]) {
    let files = &system.redundant;
    let is_redundant = |at: Span| {
        files[..files.partition_point(|file| file.start <= at.start)].last().is_some_and(|file| file.covers(at))
    };
    for finding in findings.iter_mut().filter(|finding| has(finding.diagnostic.code)) {
        if !finding.diagnostic.labels.iter().any(|label| is_redundant(label.span)) {
            finding.confidence = Confidence::Possible;
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_listed_rules_exist() {
        for name in super::RULES.iter().chain(crate::lint::guesses::FROM_ABSENCE) {
            assert!(crate::lint::rule(name).is_some(), "{name}");
        }
    }
}
