use std::collections::BTreeSet;

use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Form, Secret, SecretId};
use crate::values::{SecretForm, SecretSource};

/// VRRP uses only the first eight bytes of `auth_pass`.
pub const RULE: Rule = Rule {
    name: "auth-truncated",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/auth-truncated.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut judged: BTreeSet<SecretId> = BTreeSet::new();
    for claim in context.system.vrrps.values().filter(|claim| claim.version.known() == Some(&2)) {
        let Some(id) = claim.auth.secret().filter(|id| judged.insert(*id)) else { continue };
        let Some((length, span)) = length(&context.system.secrets[id]).filter(|(length, _)| *length > 8) else {
            continue;
        };
        let name = &context.system.secrets[id].name.value;
        let files = context.system.form == Form::Files;
        let what = if files { "the VRRP password".to_owned() } else { format!("secret `{name}`") };
        sink.finding(format!("{what} has {length} characters, but VRRP uses only 8"))
            // There, it does no harm: the password has no other use.
            .confidence(if files { Confidence::Possible } else { Confidence::Certain })
            .label(span, "longer than 8")
            .label(claim.auth.span(), "used as `auth_pass` here")
            .note(
                "keepalived truncates it with a warning: two secrets with the same first 8 characters are the same \
                 password",
            )
            .help_in_files("write at most 8 characters")
            .help("write generate=8, and do not use this secret for anything else")
            .emit();
    }
}

/// How many bytes a secret will have, if its declaration shows that, and the place that does.
fn length(secret: &Secret) -> Option<(i64, Span)> {
    match &secret.source {
        SecretSource::Generate(length) => Some(match secret.form.value {
            SecretForm::Text => (length.value, length.span),
            SecretForm::Base64 => (length.value.checked_add(2)?.checked_div(3)?.checked_mul(4)?, length.span),
        }),
        SecretSource::Literal(value) => Some((i64::try_from(value.value.len()).ok()?, value.span)),
        SecretSource::Stored(_) | SecretSource::Command(_) | SecretSource::Env(_) | SecretSource::File(_) => None,
    }
}
