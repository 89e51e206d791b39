use std::collections::BTreeSet;

use crate::lint::{Category, Check, Context, Level, Proof, Rule, Sink};
use crate::redact::{
    dockerfile_passwords, form_has_password, forms, had_private_key, has_plain_password, in_commands, passwords_in_keys,
};
use crate::schema::clipped;
use crate::source::Span;
use crate::system::native::Format;
use crate::system::{ApplicationClaim, System};
use crate::values::Recipe;

/// A secret becomes a setting of a container. The cluster works, so `lint` passes, but a build needs consent.
pub const RULE: Rule = Rule {
    name: "secret-in-inspect",
    level: Level::Advice,
    category: Category::Consent,
    proof: Proof::Harmless,
    from_absence: false,
    page: include_str!("../../../../docs/rules/secret-in-inspect.md"),
    check: Check::Claims(check),
};

const NOTE: &str = "monitoring agents, dashboards and bug reports copy the settings of containers";
const ACCEPT: &str = "write allow \"secret-in-inspect\" reason=\"…\"";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    natives(system, sink);
    plain_natives(system, sink);
    dockerfiles(system, sink);
    for claim in system.applications.values() {
        let component = &system.components[claim.application];
        if component.units.iter().all(|unit| system.is_packaged(*unit)) {
            continue;
        }
        commands(claim, sink);
        // The task of a release has the variables of its application again.
        let is_open = claim.own.hides_secrets.is_none() && claim.own.release_of.is_none();
        let shown = secret_variables(claim);
        let Some((at, first)) = shown.first().filter(|_| is_open) else { continue };
        let more = if shown.len() > 1 {
            format!("has a secret (and {} more like it)", shown.len() - 1)
        } else {
            "has a secret".to_owned()
        };
        sink.finding(format!("`docker inspect` would show `{}` of `{}`", clipped(first), component.name.value))
            .label(*at, more)
            .note(NOTE)
            .help(if component.program.is_foreign() {
                format!("write hide-secrets=#true and start=. If the image has no shell or no root, {ACCEPT}")
            } else {
                format!("use `files` with private=#true, or {ACCEPT}")
            })
            .emit();
    }
}

/// The variables of a container with a declared secret, or with one in plain text.
fn secret_variables(claim: &ApplicationClaim) -> BTreeSet<(Span, &str)> {
    let written = claim.env.iter().chain(&claim.own.url_secrets).filter(|(name, value)| {
        value.secret().is_some() || value.known().is_some_and(|text| has_plain_password(&name.value, text))
    });
    let told = claim.own.told.iter();
    let told = told.filter(|(name, told)| forms(&told.value).any(|form| form_has_password(&name.value, form)));
    let names = written.map(|(name, _)| name).chain(told.map(|(name, _)| name));
    names.filter(|name| !claim.own.is_configured(&name.value)).map(|name| (name.span, name.value.as_str())).collect()
}

/// Passwords in the words of `command` and `health`. A script is a file, which Docker does not show.
fn commands(claim: &ApplicationClaim, sink: &mut Sink) {
    let own = &claim.own;
    let checks = own.health.iter().filter(|health| !health.arguments.is_empty());
    let words = checks.flat_map(|health| std::iter::once(&health.command).chain(&health.arguments));
    let words: BTreeSet<Span> = words.chain(&own.command).map(|word| word.span).collect();
    let places: BTreeSet<Span> = in_commands(own).into_iter().map(|(at, _)| at).collect();
    for at in places.intersection(&words) {
        sink.finding("`docker inspect` would show the password in a command")
            .label(*at, "in a setting of the container")
            .note(NOTE)
            .help(format!("write `env` with secret=, hide-secrets=#true, and a start= that reads it; or {ACCEPT}"))
            .emit();
    }
}

/// Passwords in a `dockerfile=`, and in the Dockerfile of a folder. A line of that is not quoted, because the file is private.
fn dockerfiles(system: &System, sink: &mut Sink) {
    let mut found = BTreeSet::new();
    for recipe in system.applications.values().filter_map(|claim| claim.own.recipe.as_ref()) {
        if matches!(&recipe.value, Recipe::Text(text) if had_private_key(text) || !dockerfile_passwords(text).is_empty())
        {
            found.insert((recipe.span, "a Dockerfile".to_owned()));
        }
    }
    for (path, text) in &system.dockerfiles {
        if let Some(first) = dockerfile_passwords(text).first() {
            let line = text[..first.start].matches('\n').count() + 1;
            found.insert((path.span, format!("line {line} of `{}`", path.value.escape_debug())));
        }
    }
    for (at, place) in found {
        sink.finding(format!("`docker inspect` or `docker history` would show the password in {place}"))
            .label(at, "anyone who gets the image can read it")
            .note(NOTE)
            .help(format!("write `env` with secret= and hide-secrets=#true, or {ACCEPT}"))
            .emit();
    }
}

/// Secrets in keys of Compose.
fn natives(system: &System, sink: &mut Sink) {
    let compose = system.natives.values().flatten().filter(|native| native.format == Format::Compose);
    let secrets = compose.filter_map(|native| native.content.secrets.first());
    for (at, name) in secrets.map(|secret| (secret.span, &secret.value)).collect::<BTreeSet<_>>() {
        sink.finding(format!("`docker inspect` would show the secret `{}`", clipped(name)))
            .label(at, "in a setting of the container")
            .note(NOTE)
            .help(format!("write `env` with secret= and hide-secrets=#true, or {ACCEPT}"))
            .emit();
    }
}

/// Passwords in plain text in keys of Compose, and files of variables. These may exist only on the host.
fn plain_natives(system: &System, sink: &mut Sink) {
    const SETTINGS: [&str; 9] = [
        "annotations",
        "build",
        "command",
        "driver_opts",
        "entrypoint",
        "environment",
        "healthcheck",
        "labels",
        "logging",
    ];
    let compose = system.natives.values().flatten().filter(|native| native.format == Format::Compose);
    let (mut passwords, mut files) = (BTreeSet::new(), BTreeSet::new());
    // A text with a declared secret has its finding already.
    for native in compose.filter(|native| native.content.secrets.is_empty()) {
        for entry in &native.content.entries {
            if entry.key == "env_file" && !entry.children().is_empty() {
                files.insert(entry.at);
            } else if SETTINGS.contains(&entry.key.as_str()) {
                passwords.extend(passwords_in_keys(std::slice::from_ref(entry)).iter().map(|of| of.entry.at));
            }
        }
    }
    for (places, message) in [
        (passwords, "`docker inspect` would show the password in a native key"),
        (files, "`docker inspect` would show all variables of an `env_file`, with any secret among them"),
    ] {
        for at in places {
            sink.finding(message)
                .label(at, "in the settings of a container or network")
                .note(NOTE)
                .help(format!("write `env` with secret= and hide-secrets=#true, or {ACCEPT}"))
                .emit();
        }
    }
}
