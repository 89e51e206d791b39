//! Values of a topology that could be read.

use std::ops::Range;

use crate::secret_scan::commands::{passwords_in, passwords_in_request, passwords_in_words};
use crate::secret_scan::harmless::{is_harmless, is_plain};
use crate::secret_scan::names::{
    behind_name, has_unnamed_secret, is_secret_setting, is_swapped, may_be_secret, may_name_secret, names_secret,
};
use crate::source::{Span, Spanned};
use crate::system::native::Format;
use crate::system::{
    MetricsCheck, MetricsSource, MetricsStep, OwnClaim, ProxyClaim, Secret, StepClaim, System, VrrpClaim,
};
use crate::topology::{Topology, Variable, VariableValue};
use crate::values::{PolicyValue, Recipe, SecretSource};

use super::{
    KnownValues, NOT_SHOWN, dockerfile_passwords, forms, has_plain_password, is_tried_first, passwords_in_keys,
};

/// The places of all secrets in plain text in the topology: no output may show them, and an output folder does not
/// store them with its topology.
#[must_use]
pub fn literals(topology: &Topology) -> Vec<Span> {
    let literal = |secret: &Secret| match &secret.source {
        SecretSource::Literal(value) | SecretSource::Command(value) => Some(value.span),
        _ => None,
    };
    // Text that only leads to a secret is hidden as well: hiding too much does less harm.
    let variable = |variable: &Variable| match &variable.value {
        VariableValue::Text(value) => hides_value(&variable.name.value, &value.value).then_some(value.span),
        VariableValue::Secret(_) | VariableValue::To(..) | VariableValue::Own(_) => None,
    };
    let variables = topology.components().flat_map(|component| &component.container.env).filter_map(variable);
    let settings = topology.rabbitmqs.iter().flat_map(|rabbitmq| &rabbitmq.settings);
    let settings = settings
        .filter(|setting| setting.secret.is_none() && hides_value(&setting.key.value, &setting.value.value.line()))
        .map(|setting| setting.value.span);
    let declared = topology.applications.iter().flat_map(|of| &of.database.settings);
    let declared = declared.filter(|(name, value)| hides_value(&name.value, &value.value)).map(|(_, value)| value.span);
    topology.secrets.iter().filter_map(literal).chain(variables).chain(settings).chain(declared).collect()
}

/// Whether the value of a variable or setting is treated as a secret; also if an output folder did not store it.
#[must_use]
pub fn hides_value(name: &str, value: &str) -> bool {
    let is_doubtful = may_name_secret(name) || has_unnamed_secret(name, value) || !passwords_in(value).is_empty();
    is_doubtful || value == NOT_SHOWN || has_plain_password(name, value)
}

/// Whether a variable has a password in plain text, or had one before it was stored.
#[must_use]
pub fn is_password(name: &str, value: &str) -> bool {
    hides_value(name, value) || super::has_or_had_password(value)
}

/// Names whose values are in plain text although they may be secrets: of variables, settings, arguments and keys of
/// policies. A value that an output folder did not store is one.
pub fn named_like_secrets(system: &System) -> impl Iterator<Item = &str> {
    let settings = system.settings.values().filter(|of| of.property.is_none());
    let values = settings.filter_map(|of| named_text(&of.key, &of.value)).chain(definition_values(system));
    let hides = |(name, value): &(&str, &str)| *value == NOT_SHOWN || may_be_secret(name, value);
    let compose = system.natives.values().flatten().filter(|native| native.format == Format::Compose);
    let keys = compose.flat_map(|native| passwords_in_keys(&native.content.entries)).map(|of| of.entry.key.as_str());
    variables(system).chain(values).filter(hides).map(|(name, _)| name).chain(keys.filter(|key| names_secret(key)))
}

/// The texts among the keys of policies, and among the arguments of queues and exchanges.
fn definition_values(system: &System) -> impl Iterator<Item = (&str, &str)> {
    let policies = system.policies.values().flat_map(|of| &of.definition);
    let arguments = system.queues.values().flat_map(|of| &of.arguments);
    let arguments = arguments.chain(system.exchanges.values().flat_map(|of| &of.arguments));
    policies.chain(arguments).filter_map(|(key, value)| named_text(key, value))
}

fn named_text<'a>(key: &'a Spanned<String>, value: &'a Spanned<PolicyValue>) -> Option<(&'a str, &'a str)> {
    match &value.value {
        PolicyValue::Text(text) => Some((key.value.as_str(), text.as_str())),
        _ => None,
    }
}

/// Names of users and values of the brokers' definitions that have a password. A stored topology keeps them, because the steps
/// of a change depend on them.
#[must_use]
pub fn in_definitions(system: &System) -> Vec<&str> {
    let users = system.users.values().map(|user| user.name.value.as_str()).filter(|name| behind_name(name).is_some());
    let values = definition_values(system).filter(|(key, value)| is_secret_setting(key, value));
    users.chain(values.map(|(_, value)| value)).collect()
}

/// Names of variables that are probably values, because the two are swapped: `env "hunter2" "API_TOKEN"`.
pub fn instead_of_names(system: &System) -> impl Iterator<Item = &str> {
    variables(system).filter(|(name, value)| is_swapped(name, value)).map(|(name, _)| name)
}

/// Secrets within longer texts: among the arguments of commands, in the values of variables and settings, after the
/// names of users.
pub fn in_texts(system: &System) -> impl Iterator<Item = &str> {
    let starts = system.applications.values().filter_map(|of| of.start.known());
    let settings = system.settings.values().filter(|of| of.property.is_none()).filter_map(|of| match &of.value.value {
        PolicyValue::Text(text) => Some(text.as_str()),
        _ => None,
    });
    let scripts = system.vrrps.values().flat_map(vrrp_scripts);
    let messages = system.jobs.notify.iter().flat_map(|of| &of.command).map(|command| &command.value);
    let pages = system.stats.values().filter_map(|of| of.path.known());
    let recipes = system.applications.values().filter_map(|of| match &of.own.recipe.as_ref()?.value {
        Recipe::Text(text) => Some(text),
        Recipe::Folder(_) => None,
    });
    let built = recipes.clone().flat_map(|text| dockerfile_passwords(text).into_iter().map(move |place| &text[place]));
    let requests =
        system.proxies.values().flat_map(check_requests).chain(metrics_requests(system)).map(|(_, text)| text);
    let texts = starts.chain(scripts).chain(messages).chain(pages).chain(recipes).map(String::as_str);
    let sent = requests.flat_map(|text| passwords_in_request(text).into_iter().map(move |place| &text[place]));
    let texts = texts.chain(variables(system).map(|(_, value)| value)).chain(settings);
    let behind = system.users.values().filter_map(|user| behind_name(&user.name.value)).map(|(_, password)| password);
    let told = system.applications.values().flat_map(|of| &of.own.told);
    let told = told.flat_map(|(name, told)| forms(&told.value).map(move |form| (name.value.as_str(), form)));
    let parts = told
        .clone()
        .filter(|(name, _)| names_secret(name))
        .flat_map(|(_, form)| between_placeholders(form).map(move |place| &form[place]));
    let commands = system.applications.values().flat_map(|of| in_commands(&of.own)).map(|(_, password)| password);
    let within = texts
        .chain(told.map(|(_, form)| form))
        .flat_map(|text| passwords_in(text).into_iter().map(|range| &text[range]));
    let natives = system.natives.values().flatten().map(|native| native.text.value.as_str());
    let natives = natives.flat_map(|text| super::native_passwords(text).into_iter().map(move |place| &text[place]));
    let keys = system.natives.values().flatten().flat_map(|native| passwords_in_keys(&native.content.entries));
    within
        .chain(built)
        .chain(sent)
        .chain(behind)
        .chain(parts)
        .chain(commands)
        .chain(natives)
        .chain(keys.flat_map(|of| of.forms()))
}

/// The commands that keepalived runs for a member.
pub fn vrrp_scripts(claim: &VrrpClaim) -> impl Iterator<Item = &String> {
    claim.commands().filter_map(|check| check.script.known()).chain(claim.notify.known())
}

/// What the health check of a proxy sends, with its place in the topology.
pub fn check_requests(proxy: &ProxyClaim) -> impl Iterator<Item = (Span, &str)> {
    proxy.check.iter().flat_map(|check| {
        let sent = check.asks.steps.iter().filter_map(|step| match step {
            StepClaim::Send(text, _) => Some((text.span, text.value.as_str())),
            StepClaim::Expect(..) => None,
        });
        sent.chain(check.path.known().map(|path| (check.path.span(), path.as_str())))
    })
}

/// The same for the checks that services declare for Prometheus.
pub fn metrics_requests(system: &System) -> impl Iterator<Item = (Span, &str)> {
    let mut sent = Vec::new();
    for metrics in system.operations.values().filter_map(|of| of.metrics.as_ref()) {
        let MetricsSource::Checked { healthy, primary } = &metrics.source else { continue };
        for check in std::iter::once(healthy).chain(primary) {
            match check {
                MetricsCheck::Http(path) => sent.push(path),
                MetricsCheck::Tcp(steps) => sent.extend(steps.iter().filter_map(|step| match step {
                    MetricsStep::Send(text, _) => Some(text),
                    _ => None,
                })),
            }
        }
    }
    sent.into_iter().map(|text| (text.span, text.value.as_str()))
}

/// The places of the parts around those that hacc fills in, such as `{name}`.
pub(super) fn between_placeholders(form: &str) -> impl Iterator<Item = Range<usize>> {
    let parts = form.split(['{', '}']).scan(0, |next, part| {
        let start = std::mem::replace(next, *next + part.len() + 1);
        Some(start..start + part.len())
    });
    parts.step_by(2).filter(|place| !place.is_empty())
}

/// The passwords that can be searched for. A short word, or a usual one such as `postgres`, would be hidden everywhere.
pub(super) fn distinctive<'a>(values: impl Iterator<Item = &'a str>) -> KnownValues {
    let mut passwords = KnownValues::default();
    let is_word = |value: &str| is_plain(value) && value.len() <= 8 && !value.contains(|c: char| c.is_ascii_digit());
    let values = values.filter(|value| !is_word(value) && !is_tried_first(value) && !is_harmless(value));
    values.for_each(|value| passwords.add(NOT_SHOWN, value));
    passwords
}

/// [Passwords](distinctive) of variables of either system that `system` repeats in a command or in another variable.
pub fn repeated<'a>(system: &'a System, both: [&System; 2]) -> Vec<&'a str> {
    let named = both.into_iter().flat_map(variables).filter(|(name, _)| names_secret(name)).map(|(_, value)| value);
    let passwords = distinctive(named);
    let commands = system.applications.values().flat_map(|of| {
        let health = of.own.health.iter().flat_map(|health| std::iter::once(&health.command).chain(&health.arguments));
        of.own.command.iter().chain(health).map(|word| &word.value).chain(of.start.known())
    });
    let others = variables(system).filter(|(name, _)| !names_secret(name)).map(|(_, value)| value);
    let texts = commands.map(String::as_str).chain(others);
    texts.flat_map(|text| passwords.found(text).map(|(place, _)| &text[place])).collect()
}

/// The passwords in the command, the health check and the hooks of a container, each with the place of its word.
pub fn in_commands(own: &OwnClaim) -> Vec<(Span, &str)> {
    let health = own.health.iter().map(|of| std::iter::once(&of.command).chain(&of.arguments).collect());
    let mut found = Vec::new();
    let hooks = own
        .hooks
        .commands()
        .map(|(_, hook)| hook)
        .chain(own.hooks.data().iter().map(|data| &data.drop))
        .map(|hook| vec![hook]);
    for words in health.chain([own.command.iter().collect::<Vec<_>>()]).chain(hooks) {
        let texts: Vec<&str> = words.iter().map(|word| word.value.as_str()).collect();
        found.extend(passwords_in_words(&texts).into_iter().map(|(n, place)| (words[n].span, &texts[n][place])));
    }
    found
}

/// Variables of applications whose values are written out.
fn variables(system: &System) -> impl Iterator<Item = (&str, &str)> {
    let all = system.applications.values().flat_map(|of| &of.env);
    all.filter_map(|(name, value)| Some((name.value.as_str(), value.known()?.as_str())))
}
