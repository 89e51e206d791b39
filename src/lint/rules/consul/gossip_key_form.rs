use std::collections::BTreeMap;

use crate::lint::members::{Places, names};
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::secrets::{GOSSIP_KEY_BYTES, gossip_key_bytes};
use crate::source::Span;
use crate::system::{Form, Secret, SecretId};
use crate::values::{SecretForm, SecretSource};

/// A gossip key is 16, 24 or 32 bytes in base64.
pub const RULE: Rule = Rule {
    name: "gossip-key-form",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/gossip-key-form.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let mut keys: BTreeMap<SecretId, Places<'_>> = BTreeMap::new();
    for claim in context.system.consuls.values() {
        if let Some(secret) = claim.gossip.secret() {
            let unit = &context.system.units[claim.unit].name;
            keys.entry(secret).or_insert_with(Places::new).add(claim.gossip.span(), &unit.value);
        }
    }
    for (id, places) in keys {
        let secret = &context.system.secrets[id];
        let Some((span, is)) = wrong(secret) else { continue };
        let fix = match &secret.source {
            SecretSource::Generate(length) if secret.form.value == SecretForm::Base64 => Some(Fix {
                title: "generate 32 bytes".to_owned(),
                safe: true,
                edits: vec![(length.span, "32".to_owned())],
            }),
            _ => None,
        };
        let (message, users) = match context.system.form {
            Form::Topology => (
                format!("secret `{}` is not a valid gossip key", secret.name.value),
                places.labels(|who| format!("the gossip key of {}", names(who))),
            ),
            Form::Files => ("`encrypt` is not a valid gossip key".to_owned(), Vec::new()),
        };
        sink.finding(message)
            .label(span, is)
            .labels(users)
            .note("the server does not start: Consul needs 16, 24 or 32 bytes in base64")
            .help("write generate=32 as=\"base64\": hacc then creates a random key")
            .help_in_files("write the output of `consul keygen`")
            .fix(fix)
            .emit();
    }
}

/// What is certainly wrong with the value of a secret, and where. `hacc build` checks values of environment variables
/// and files.
fn wrong(secret: &Secret) -> Option<(Span, String)> {
    match &secret.source {
        SecretSource::Generate(length) => {
            let is = length.value;
            match secret.form.value {
                SecretForm::Base64 => {
                    let fits = usize::try_from(is).is_ok_and(|bytes| GOSSIP_KEY_BYTES.contains(&bytes));
                    (!fits).then(|| (length.span, format!("{is} bytes")))
                }
                // Any 32 letters and digits are the base64 of 24 bytes; no other number of them is a valid key.
                SecretForm::Text => (is != 32).then(|| (length.span, format!("{is} letters and digits"))),
            }
        }
        SecretSource::Literal(value) => match gossip_key_bytes(&value.value) {
            Some(bytes) if GOSSIP_KEY_BYTES.contains(&bytes) => None,
            Some(bytes) => Some((value.span, format!("{bytes} bytes"))),
            None => Some((value.span, "not base64".to_owned())),
        },
        SecretSource::Stored(_) | SecretSource::Command(_) | SecretSource::Env(_) | SecretSource::File(_) => None,
    }
}
