use sha2::{Digest as _, Sha256};

use crate::digest::hex;
use crate::redact::{NOT_SHOWN, dockerfile_passwords, is_withheld};
use crate::system::{ApplicationClaim, OwnClaim, Told};
use crate::values::Recipe;

use super::super::items::{FactValue, Grade, Item, What, list};
use super::super::labels::VARIABLE;
use super::Painter;
use super::secrets::careful;

impl<'a> Painter<'a, '_> {
    /// What the user adds to the containers of a component.
    pub(super) fn own(&self, thing: &mut Item<'a>, claim: &'a ApplicationClaim) {
        let system = self.system;
        let variable = |name: &str| if claim.own.is_configured(name) { "configured" } else { VARIABLE };
        for (name, value) in &claim.env {
            let name = name.value.as_str();
            let said = match (value.secret(), value.known()) {
                (Some(secret), _) => FactValue::From("secret", &system.secrets[secret].name.value),
                (None, Some(text)) => careful(name, text),
                (None, None) => continue,
            };
            thing.tell(What(variable(name), name), said, value.span(), Grade::Written);
        }
        let own = &claim.own;
        for (name, told) in &own.told {
            let said = match &told.value {
                Told::Own(own) => FactValue::Text(own),
                Told::To { port, via, form, separator } => {
                    let via = if via.is_empty() { String::new() } else { format!(" via {via}") };
                    let between =
                        if separator == "," { String::new() } else { format!(", with `{separator}` between them") };
                    FactValue::Owned(format!("the addresses of {port}{via}, as {form}{between}"))
                }
            };
            thing.tell(What(variable(&name.value), &name.value), said, told.span, Grade::Written);
        }
        if let Some(recipe) = &own.recipe {
            let said = match &recipe.value {
                Recipe::Folder(folder) => FactValue::Text(folder),
                Recipe::Text(text) if is_withheld(text) || !dockerfile_passwords(text).is_empty() => {
                    FactValue::Text(NOT_SHOWN)
                }
                // It may name a password that hacc does not recognise.
                Recipe::Text(text) => FactValue::Owned(format!("the Dockerfile {}", &hex(&Sha256::digest(text))[..8])),
            };
            thing.tell("built from", said, recipe.span, Grade::Written);
        }
        if let Some(cpus) = &own.cpus {
            thing.tell("cpus", FactValue::Text(&cpus.value), cpus.span, Grade::Written);
        }
        for files in &own.files {
            let (at, span) = (files.at.value.as_str(), files.path.span);
            let said = if files.private { FactValue::Owned(format!("{at}, private")) } else { FactValue::Text(at) };
            thing.tell(What("files", &files.path.value), said, span, Grade::Written);
        }
        for (name, at) in &own.volumes {
            thing.tell(What("volume", &name.value), FactValue::Text(&at.value), at.span, Grade::Written);
        }
        if let Some(first) = own.after.first() {
            let names = own.after.iter().map(|after| self.names.component(&system.components[after.value].name.value));
            thing.tell("starts after", list(names), first.span, Grade::Written);
        }
        if let Some(first) = own.command.first() {
            let words: Vec<&str> = own.command.iter().map(|word| word.value.as_str()).collect();
            thing.tell("command", FactValue::Owned(words.join(" ")), first.span, Grade::Written);
        }
        if let Some(health) = &own.health {
            let span = health.command.span;
            thing.tell("health", FactValue::Text(&health.command.value), span, Grade::Written);
            if let Some(first) = health.arguments.first() {
                let words: Vec<&str> = health.arguments.iter().map(|word| word.value.as_str()).collect();
                thing.tell("health arguments", FactValue::Owned(words.join(" ")), first.span, Grade::Written);
            }
            for (what, ms) in
                [("health every", health.every), ("health timeout", health.timeout), ("health grace", health.grace)]
            {
                thing.tell(what, FactValue::Time(ms), span, Grade::Written);
            }
            thing.tell("health fall", FactValue::Number(health.fall), span, Grade::Written);
        }
        if let Some(needs) = &own.needs {
            thing.tell("needs", FactValue::Number(needs.value), needs.span, Grade::Written);
        }
        if let Some(at) = own.once {
            thing.tell("once", FactValue::Text("yes"), at, Grade::Written);
        }
        if let Some(at) = own.hides_secrets {
            thing.tell("hide-secrets", FactValue::Text("yes"), at, Grade::Written);
        }
        if let Some(size) = own.shm_size {
            thing.tell("shm-size", FactValue::Size(size.value), size.span, Grade::Written);
        }
        self.cluster_words(thing, own);
    }

    /// The hooks of a service, and the roles of its nodes.
    fn cluster_words(&self, thing: &mut Item<'a>, own: &'a OwnClaim) {
        for (word, command) in own.hooks.commands() {
            thing.tell(word, FactValue::Text(&command.value), command.span, Grade::Written);
        }
        for data in own.hooks.data() {
            let said = FactValue::Owned(format!("dropped by {}", data.drop.value));
            thing.tell(What("data", &data.name.value), said, data.name.span, Grade::Written);
        }
        for rule in &own.on_change {
            let said = FactValue::Owned(format!("{} if {}", rule.effect.word(), rule.condition.value));
            thing.tell(What("on change", &rule.says), said, rule.condition.span, Grade::Written);
        }
        for name in &own.exclusive {
            thing.tell(What("exclusive", &name.value), FactValue::Text("yes"), name.span, Grade::Written);
        }
        for (name, stages) in &own.stages {
            thing.tell(What("stages of variable", name), FactValue::Text(&stages.value), stages.span, Grade::Written);
        }
        for (name, change) in &own.changes {
            thing.tell(
                What("change of variable", name),
                FactValue::Text(change.value.word()),
                change.span,
                Grade::Written,
            );
        }
        if let Some(of) = own.witness_of {
            let name = self.names.component(&self.system.components[of.value].name.value);
            thing.tell("witness of", FactValue::Text(name), of.span, Grade::Written);
        }
        if let Some(node) = own.preferred {
            let name = self.names.of(self.system, node.value);
            thing.tell("preferred node", FactValue::Text(name), node.span, Grade::Written);
        }
        for role in &own.roles {
            let said = if role.single { "one node gets connections" } else { "nodes with its role get connections" };
            thing.tell(What("role of port", &role.port.value), FactValue::Text(said), role.port.span, Grade::Written);
        }
    }
}
