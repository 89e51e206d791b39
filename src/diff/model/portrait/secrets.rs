use crate::redact::may_be_secret;
use crate::values::{SecretForm, SecretSource};

use super::super::items::{FactValue, Grade, Item, Key, Kind};
use super::Painter;

impl Painter<'_, '_> {
    /// Secrets by name and source; never by value.
    pub(super) fn secrets(&mut self) {
        for secret in self.system.secrets.values() {
            let mut thing = Item::new(Key::new(Kind::Secret, "", &secret.name.value), secret.span);
            let mut source = |value, span| thing.tell("source", value, span, Grade::Written);
            match &secret.source {
                SecretSource::Generate(length) => {
                    source(FactValue::From("generated", ""), length.span);
                    // With another source there is no length.
                    thing.tell("length", FactValue::Number(length.value), length.span, Grade::Allocated);
                    let form = match secret.form.value {
                        SecretForm::Text => "text",
                        SecretForm::Base64 => "base64",
                    };
                    thing.tell("form", FactValue::Text(form), secret.form.span, Grade::Allocated);
                }
                SecretSource::Stored(span) => source(FactValue::From("stored", ""), *span),
                // Its arguments can hold a token.
                SecretSource::Command(command) => source(FactValue::From("command", ""), command.span),
                SecretSource::Env(name) => source(FactValue::From("variable", &name.value), name.span),
                SecretSource::File(path) => source(FactValue::From("file", &path.value), path.span),
                SecretSource::Literal(text) => source(FactValue::Hidden(&text.value), text.span),
            }
            self.things.push(thing);
        }
    }
}

/// A command: a password may be among its arguments.
#[allow(clippy::ptr_arg)] // as facts hold it
pub(super) fn command(line: &String) -> FactValue<'_> {
    careful(line, line)
}

/// A value in plain text, as far as it may be shown.
pub(super) fn careful<'a>(name: &str, value: &'a str) -> FactValue<'a> {
    if may_be_secret(name, value) { FactValue::Hidden(value) } else { FactValue::Text(value) }
}
