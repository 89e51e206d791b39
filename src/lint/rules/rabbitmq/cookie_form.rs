use crate::lint::members::names;
use crate::lint::secrets::used_as_cookie;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::values::SecretSource;

/// A cookie that Erlang refuses: it needs 1 to 255 characters from blank to tilde (measured with OTP 23 and 29).
pub const RULE: Rule = Rule {
    name: "cookie-form",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/cookie-form.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (secret, brokers) in used_as_cookie(context) {
        let (span, is) = match &secret.source {
            SecretSource::Literal(value) => {
                let text = &value.value;
                let is = if text.is_empty() {
                    "empty"
                } else if text.len() > 255 {
                    "longer than 255 characters"
                } else if !text.bytes().all(|byte| (b' '..=b'~').contains(&byte)) {
                    "has a character that is not plain ASCII"
                } else {
                    continue;
                };
                (value.span, is)
            }
            // What cannot be generated at all is an error of its own.
            SecretSource::Generate(length) if (256..=4_096).contains(&length.value) => {
                (length.span, "longer than 255 characters")
            }
            SecretSource::Generate(_)
            | SecretSource::Stored(_)
            | SecretSource::Command(_)
            | SecretSource::Env(_)
            | SecretSource::File(_) => continue,
        };
        sink.finding(format!("secret `{}` is not a valid Erlang cookie", secret.name.value))
            .label(span, is)
            .labels(brokers.labels(|who| format!("the cookie of {}", names(who))))
            .note("no broker of the cluster boots: Erlang refuses the cookie")
            .help("write generate=32: hacc then creates a random cookie")
            .emit();
    }
}
