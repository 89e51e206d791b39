use std::collections::BTreeMap;

use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::VrrpClaim;

/// VRRPv3 has no authentication, so a password has no effect. `auth_hmac` of keepalived 2.4.0 is a different feature,
/// which hacc does not write.
pub const RULE: Rule = Rule {
    name: "auth-ignored",
    level: Level::Warning,
    category: Category::Pedantic,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/auth-ignored.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    // One finding for each `auth=` that is written.
    let mut found: BTreeMap<Span, &VrrpClaim> = BTreeMap::new();
    for claim in context.system.vrrps.values() {
        let Some(auth) = claim.auth.stated() else { continue };
        if claim.version.known() == Some(&3) {
            found.entry(auth.span()).or_insert(claim);
        }
    }
    for (span, claim) in found {
        let version = claim.version.span();
        sink.finding("VRRP version 3 has no authentication, and this secret protects nothing")
            .label(span, "ignored")
            .label(version, "version 3")
            .note("keepalived logs \"VRRP version 3 does not support authentication\" and continues without it")
            .help(
                "leave `auth=` out, or use version 2 if the password separates this VIP from another one with the same \
                 VRID",
            )
            .help_in_files(
                "remove `authentication`, or use `vrrp_version 2` if the password separates this VIP from another one \
                 with the same VRID",
            )
            .emit();
    }
}
