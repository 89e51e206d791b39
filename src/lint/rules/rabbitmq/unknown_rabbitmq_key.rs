use std::collections::BTreeMap;

use crate::lint::brokers::{ANY_RELEASE, has_own_image};
use crate::lint::members::place;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{ConfKey, Takers, near_conf_keys, rabbitmq_conf_key, stops_hint};
use crate::system::{Component, Form, SettingClaim};
use crate::values::Version;

/// A line of rabbitmq.conf that this release does not support.
pub const RULE: Rule = Rule {
    name: "unknown-rabbitmq-key",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/unknown-rabbitmq-key.md"),
    check: Check::Both(check),
};

/// The effect, in every release since 3.7.
const STOPS: &str = "no broker of the cluster starts with a key that its release does not know";

fn check(context: &Context<'_>, sink: &mut Sink) {
    // The same mistake in many clusters is looked up once.
    let mut meant: BTreeMap<(&str, Version), Vec<String>> = BTreeMap::new();
    for claim in context.system.settings.values().filter(|claim| claim.property.is_none()) {
        let component = &context.system.components[claim.cluster];
        let any = (context.system.form == Form::Files).then_some(ANY_RELEASE);
        let Some(version) = component.release.version.known().copied().or(any) else { continue };
        let key = claim.key.value.as_str();
        match rabbitmq_conf_key(key, version) {
            ConfKey::Accepted | ConfKey::Open => {}
            ConfKey::Malformed => sink
                .finding(format!("`{key}` cannot be a key of rabbitmq.conf"))
                .label(claim.key.span, "letters, digits, `_` and `-`, with dots between words")
                .note("no broker of the cluster starts: RabbitMQ treats the line as a syntax error")
                .help("leave the other characters out")
                .help_in_files("leave the other characters out")
                .emit(),
            ConfKey::Refused(_) if version == ANY_RELEASE => {}
            ConfKey::Refused(takers) => refused(component, claim, version, &takers, sink),
            ConfKey::Unknown { certain } => {
                let meant = meant.entry((key, version)).or_insert_with(|| near_conf_keys(key, version));
                // No release adds a key that differs from another one by one letter.
                let certain =
                    certain || version == ANY_RELEASE && meant.iter().any(|of| crate::suggest::is_one_step(of, key));
                // Your own image may contain plugins with further keys.
                unknown(claim, certain && !has_own_image(context.system, claim.cluster), meant, sink);
            }
        }
    }
}

fn refused(component: &Component, claim: &SettingClaim, version: Version, takers: &Takers, sink: &mut Sink) {
    let key = claim.key.value.as_str();
    let release = &component.release.version;
    let help = if key.starts_with("cluster_formation.randomized_startup_delay_range.") {
        "leave it out: since 3.8.18, brokers that start together wait for each other automatically".to_owned()
    } else if let Some(newer) = takers.after(version) {
        format!(
            "leave it out, or choose {newer} or another release that supports it{}",
            stops_hint("rabbitmq", version, newer)
        )
    } else {
        "leave it out: this release has another setting for it, or needs none".to_owned()
    };
    sink.finding(format!("RabbitMQ {version} does not support the key `{key}`"))
        .label(claim.key.span, format!("supported by {takers}"))
        .label(place(release, component.name.span), "the release")
        .note(STOPS)
        .help(help.clone())
        .help_in_files(help)
        .emit();
}

fn unknown(claim: &SettingClaim, certain: bool, meant: &[String], sink: &mut Sink) {
    let key = claim.key.value.as_str();
    let meant: Vec<String> = meant.iter().map(|key| format!("`{key}`")).collect();
    let draft = sink.finding(format!("no release of RabbitMQ that hacc knows supports the key `{key}`"));
    match (certain, meant.is_empty()) {
        (true, false) => draft
            .label(claim.key.span, "not a key of rabbitmq.conf")
            .note(STOPS)
            .help(format!("did you mean {}?", meant.join(" or ")))
            .help_in_files(format!("did you mean {}?", meant.join(" or ")))
            .emit(),
        (true, true) => draft
            .label(claim.key.span, "not a key of rabbitmq.conf")
            .note(STOPS)
            .help("leave it out; if the key belongs to a third-party plugin, allow the finding with this reason")
            .help_in_files("leave it out, unless it belongs to a plugin of others")
            .emit(),
        (false, false) => draft
            .level(Level::Warning)
            .label(claim.key.span, "perhaps misspelt")
            .note("if the release does not know it either, no broker of the cluster starts")
            .help(format!("did you mean {}?", meant.join(" or ")))
            .help_in_files(format!("did you mean {}?", meant.join(" or ")))
            .emit(),
        (false, true) => {}
    }
}
