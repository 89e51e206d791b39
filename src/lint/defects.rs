//! Which findings concern availability or data. The pages of the rules are the source of the table.

use rustc_hash::FxHashMap;

use super::{Confidence, Finding, Level, Outcome, rules};
use crate::prove::Defect;
use crate::system::Doubt;

/// What the findings of a rule mean for a proof. Advice never counts.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Effect {
    /// Nothing, even as an error.
    Harmless,
    /// Errors rule out "yes", and warnings do not. The default for rules of a lower level than error.
    OnlyErrors,
    /// Warnings rule it out too. The default for rules of the level error.
    Breaks,
    /// The same, and an error is evidence for "no".
    Fatal,
    /// The entry works, but data can be lost.
    LosesData,
}

/// What a finding affects: only its section or service, or all that its file or component configures.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    Section,
    File,
}

const TABLE: &[(Effect, Scope, &str)] = &[
    // Security, and the result of a proof itself.
    (
        Effect::Harmless,
        Scope::File,
        "cookie-guessable expectation-unmet guest-over-network password-guessable stats-without-login",
    ),
    // A program or Compose refuses its files.
    (
        Effect::Fatal,
        Scope::File,
        "backup-with-hash cookie-form exchange-type-unknown file-not-in-container file-refused \
         follow-by-name-too-old gossip-key-form haproxy-cannot-start health-check-missing include-missing \
         link-release-too-old log-out-of-range mirror-parameters module-not-loaded mount-target-wrong \
         mounted-file-missing policy-value-invalid port-out-of-range queue-argument-refused ram-node-removed \
         setting-value-invalid static-address-without-subnet timeout-too-long unknown-rabbitmq-key \
         upsync-without-module vrid-out-of-range worker-user-missing",
    ),
    // A container ends, a cluster does not form, or a port serves no client.
    (
        Effect::Fatal,
        Scope::Section,
        "brokers-apart check-host-unknown check-never-passes command-cannot-run configuration-not-mounted \
         consul-address-unusable consul-without-leader cookie-drift cookie-file-unusable database-does-not-start \
         datacenter-mismatch definitions-not-loaded frame-max-low gossip-key-drift init-path-unusable \
         keepalived-cannot-run members-share-value mode-mismatch node-name-duplicate proxy-protocol-mismatch \
         redirect-loop script-starts-itself servers-apart start-does-not-stay tls-mismatch \
         track-process-in-container vrrp-strict",
    ),
    // Errors of one port or service. Its other servers, paths or clients may work.
    (
        Effect::Breaks,
        Scope::Section,
        "certificate-lacks-name login-refused password-cut port-missing-on-balancer registration-missing \
         registry-key-mismatch registry-key-shared resolver-missing role-unchecked server-address-unusable \
         server-port-closed unreachable-target vip-out-of-reach",
    ),
    // Warnings of something that breaks as written or after a failure, and that is not modelled.
    (
        Effect::Breaks,
        Scope::Section,
        "broker-settings-differ brokers-not-joined certificate-expired check-needs-login cluster-size-hint \
         condition-has-no-data consul-dev-mode default-site-answers echo-option-written gossip-port-unpublished \
         hosts-differ inter-node-port-balanced join-incomplete listener-out-of-reach members-differ \
         notify-state-unread open-files-too-few pass-protocol-mismatch peers-differ script-behind-link script-not-run \
         script-user-missing section-serves-nothing start-needs-bash storage-too-small upsync-misconfigured \
         virtual-server-misdirected",
    ),
    (
        Effect::Breaks,
        Scope::File,
        "image-shadows-official part-ignored registry-key-form service-defined-twice vip-bound-on-backup",
    ),
    (
        Effect::Breaks,
        Scope::Section,
        "database-address-unusable database-login-refused database-member-list database-role-unchecked \
         database-setting-unusable",
    ),
    // With a warning of these rules, the cluster works.
    (Effect::OnlyErrors, Scope::File, "pattern-invalid priority-out-of-range publish-on-host-network"),
    (Effect::OnlyErrors, Scope::Section, "piece-setting-unusable timeout-below-heartbeat timeout-zero"),
    (Effect::LosesData, Scope::Section, "broker-without-hostname link-ends-differ link-queue-not-replicated"),
];

impl Outcome {
    /// The findings that `hacc prove` has to respect, also accepted ones.
    #[must_use]
    pub fn defects(&self) -> Vec<Defect<'_>> {
        let errors = rules::all().iter().filter(|rule| rule.level == Level::Error);
        let mut rows: FxHashMap<_, _> = errors.map(|rule| (rule.name, (Effect::Breaks, Scope::File))).collect();
        for (effect, scope, names) in TABLE {
            rows.extend(names.split(' ').map(|name| (name, (*effect, *scope))));
        }
        let accepted = self.allowed.iter().map(|allowed| (&allowed.finding, true));
        let all = self.findings.iter().map(|finding| (finding, false)).chain(accepted);
        all.filter_map(|(finding, is_accepted)| {
            let (effect, scope) = *rows.get(finding.diagnostic.code).unwrap_or(&(Effect::OnlyErrors, Scope::File));
            let doubt = match effect {
                Effect::Fatal if finding.level == Level::Error && !is_accepted => None,
                Effect::LosesData => Some(Doubt::Data),
                _ => Some(Doubt::Survival),
            };
            let is_local = scope == Scope::Section;
            counts(finding, effect).then_some(Defect { finding: &finding.diagnostic, doubt, is_local })
        })
        .collect()
    }
}

fn counts(finding: &Finding, effect: Effect) -> bool {
    // The proof makes the same guesses as the rule.
    let (level, confidence) = finding.before_guess.unwrap_or((finding.level, finding.confidence));
    let lowest = if effect == Effect::OnlyErrors { Level::Error } else { Level::Warning };
    effect != Effect::Harmless && level >= lowest && confidence > Confidence::Possible
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_table_lists_existing_rules_once() {
        let mut seen = std::collections::BTreeSet::new();
        for name in super::TABLE.iter().flat_map(|(_, _, names)| names.split(' ')) {
            assert!(crate::lint::rule(name).is_some() && seen.insert(name), "{name}");
        }
    }
}
