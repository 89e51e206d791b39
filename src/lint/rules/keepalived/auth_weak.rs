use std::collections::{BTreeMap, BTreeSet};

use crate::lint::members::{few, name_of, names};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Form, Secret, SecretId, VrrpClaim};
use crate::values::SecretSource;

/// A VRRP password that is short or common.
pub const RULE: Rule = Rule {
    name: "auth-weak",
    level: Level::Warning,
    category: Category::WeakLogin,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/auth-weak.md"),
    check: Check::Both(check),
};

/// Passwords of examples and tutorials. (Those of one character, and short ones, are found without a list.)
const COMMON: [&str; 14] = [
    "1234", "12345", "123456", "1234567", "12345678", "abcd", "admin", "keepaliv", "pass", "passwd", "password",
    "secret", "test", "vrrp",
];

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut uses: BTreeMap<SecretId, Vec<&VrrpClaim>> = BTreeMap::new();
    for claim in system.vrrps.values().filter(|claim| claim.version.known() == Some(&2)) {
        if let Some(id) = claim.auth.secret() {
            uses.entry(id).or_default().push(claim);
        }
    }
    for (id, claims) in uses {
        let Some((span, why)) = weak(&system.secrets[id]) else { continue };
        let files = system.form == Form::Files;
        let what = if files {
            let mut who: Vec<&str> = claims.iter().map(|claim| name_of(system, claim)).collect();
            who.dedup();
            format!("the VRRP password of {}", names(&who))
        } else {
            format!("secret `{}`", system.secrets[id].name.value)
        };
        // In files, another program can have the same password: its place tells nothing about this one.
        let first = if files { claims[0].auth.span() } else { span };
        let draft = sink
            .finding(format!("{what} is a weak password: another VIP may well have the same"))
            .level(if files { Level::Advice } else { Level::Warning })
            .confidence(if files { Confidence::Possible } else { Confidence::Certain })
            .label(first, why);
        // Declared secrets have one place; files repeat them.
        let places = claims.iter().take(if files { usize::MAX } else { 1 }).map(|claim| claim.auth.span());
        let mut seen = BTreeSet::from([first]);
        let others: Vec<Span> = places.filter(|place| seen.insert(*place)).collect();
        draft
            .labels(few(others.into_iter().map(|place| (place, "used as `auth_pass` here".to_owned()))))
            .note(
                "a VRRP password is sent in plain text and stops no attacker; it only separates this VIP from another \
                 one with the same VRID, and a common password does not even do that",
            )
            .help("write generate=8")
            .help_in_files("write 8 random characters, the same ones for every member")
            .emit();
    }
}

fn weak(secret: &Secret) -> Option<(Span, &'static str)> {
    match &secret.source {
        SecretSource::Generate(length) => (length.value < 4).then_some((length.span, "fewer than 4 characters")),
        SecretSource::Literal(value) => {
            let mut bytes = value.value.bytes().take(8);
            let first = bytes.next();
            let why = if value.value.len() < 4 {
                "fewer than 4 characters"
            } else if bytes.all(|byte| Some(byte) == first) {
                "one repeated character"
            } else if COMMON.iter().any(|common| value.value.eq_ignore_ascii_case(common)) {
                "a password from examples"
            } else {
                return None;
            };
            Some((value.span, why))
        }
        SecretSource::Stored(_) | SecretSource::Command(_) | SecretSource::Env(_) | SecretSource::File(_) => None,
    }
}
