use crate::lint::brokers::ANY_RELEASE;
use crate::lint::deprecated::{Denied, MASTER_LOCATOR, MIRRORING};
use crate::lint::members::place;
use crate::lint::policies::rejected;
use crate::lint::{Category, Check, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::releases::{Key, rabbitmq_has, rabbitmq_policy_keys};
use crate::source::{Span, Spanned};
use crate::system::{Fact, Form, PolicyClaim};
use crate::values::Version;

/// A policy that this release does not accept.
pub const RULE: Rule = Rule {
    name: "policy-rejected-by-version",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/policy-rejected-by-version.md"),
    check: Check::Both(check),
};

/// What happens to the policy.
const fn note(form: Form) -> &'static str {
    match form {
        Form::Topology => "the broker rejects the whole policy in its definitions, and may not boot",
        Form::Files => rejected(form),
    }
}

const QUORUM: &str = "declare quorum queues (x-queue-type \"quorum\", or default_queue_type) and remove the ha- keys, or \
                      stay with 3.13";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let (settings, form) = (context.settings(), context.system.form);
    for claim in context.system.policies.values() {
        let component = &context.system.components[claim.cluster];
        let release = &component.release.version;
        let Some(version) = release.known().copied() else {
            if form == Form::Files {
                without_release(sink, claim, &component.release.image);
            }
            continue;
        };
        let at = place(release, component.name.span);
        let mirrors = rabbitmq_has("mirrored-queues", version);
        let mut mirroring = Vec::new();
        for (key, _) in &claim.definition {
            let name = key.value.as_str();
            match rabbitmq_policy_keys().ask(name, version) {
                // One finding for all keys of a policy that fail for the same reason.
                Key::Refused(None, Some(_)) if name.starts_with("ha-") && !mirrors => mirroring.push(key),
                Key::Refused(since, until) => {
                    let when = match (since, until) {
                        (Some(since), _) => format!("available from {since} on"),
                        (None, Some(until)) => format!("removed in {until}"),
                        (None, None) => "not available".to_owned(),
                    };
                    sink.finding(format!("RabbitMQ {version} does not know the policy key `{name}`"))
                        .label(key.span, when)
                        .label(at, "the release")
                        .note(note(form))
                        .help("leave the key out, or write a version= that supports it")
                        .help_in_files("leave the key out, or install a release that supports it")
                        .emit();
                }
                Key::Unknown { certain } => unknown_key(sink, key, certain, form),
                Key::Taken(_) => {
                    let deprecated = match name {
                        "queue-master-locator" => Some((&MASTER_LOCATOR, "write queue-leader-locator instead")),
                        "ha-mode" => Some((&MIRRORING, "declare quorum queues, and leave the policy out")),
                        _ => None,
                    };
                    let denied =
                        deprecated.and_then(|(of, help)| Some((of.denied(settings, claim.cluster, version)?, help)));
                    if let Some((denied, help)) = denied {
                        deprecated_key(sink, key, denied, help, (version, at), form);
                    }
                }
            }
        }
        if !mirroring.is_empty() {
            sink.finding(format!(
                "policy `{}` asks for mirrored queues, which RabbitMQ {version} does not have",
                claim.policy.value
            ))
            .labels(mirroring.iter().map(|key| (key.span, format!("`{}` was removed in 4.0", key.value))))
            .label(at, "the release")
            .note(match form {
                Form::Topology => "a broker of 4.0 or newer rejects the policy in its definitions, and does not boot",
                Form::Files => rejected(form),
            })
            .help(QUORUM)
            .help_in_files(QUORUM)
            .emit();
        }
        if let Some(to) = claim.apply_to.known().filter(|to| !accepts(version, to)) {
            wrong_target(sink, claim, to, (version, at), form);
        }
    }
}

/// What no release accepts, and mirroring under a tag that has moved on to 4.
fn without_release(sink: &mut Sink, claim: &PolicyClaim, image: &Fact<String>) {
    for (key, _) in &claim.definition {
        if let Key::Unknown { .. } = rabbitmq_policy_keys().ask(&key.value, ANY_RELEASE) {
            unknown_key(sink, key, false, Form::Files);
        }
    }
    if let Some(to) = claim.apply_to.known().filter(|to| !accepts(ANY_RELEASE, to)) {
        sink.finding(format!("a policy cannot apply to `{to}`"))
            .level(Level::Warning)
            .label(claim.apply_to.span(), "unknown")
            .note(note(Form::Files))
            .help_in_files("write queues, exchanges or all")
            .emit();
    }
    let tag = image.known().and_then(|image| {
        image.strip_prefix("rabbitmq")?.split('-').next().filter(|_| !image.starts_with("rabbitmq-"))
    });
    if let (Some(at), Some("" | ":4" | ":alpine" | ":latest" | ":management")) = (claim.place_of("ha-mode"), tag) {
        sink.finding(format!(
            "policy `{}` asks for mirrored queues, which RabbitMQ 4 does not have",
            claim.policy.value
        ))
        .level(Level::Warning)
        .label(at, "removed in 4.0")
        .label(image.span(), "Docker pulls RabbitMQ 4 for this tag")
        .note(note(Form::Files))
        .help_in_files(QUORUM)
        .emit();
    }
}

fn deprecated_key(
    sink: &mut Sink,
    key: &Spanned<String>,
    denied: Denied<'_>,
    help: &str,
    (version, release): (Version, Span),
    form: Form,
) {
    let draft =
        sink.finding(format!("this cluster denies the policy key `{}`", key.value)).label(key.span, "deprecated");
    let draft = match denied {
        Denied::ByRelease => draft.label(release, format!("{version} denies it by default")),
        Denied::By(line) => draft.label(line.key.span, "denied here"),
    };
    draft.note(note(form)).help(help.to_owned()).help_in_files(help.to_owned()).emit();
}

fn wrong_target(sink: &mut Sink, claim: &PolicyClaim, to: &str, (version, release): (Version, Span), form: Form) {
    let newer = NEWER_TARGETS.contains(&to);
    let text = if newer {
        "needs 3.12 or newer"
    } else if form == Form::Files {
        "not a value of `apply-to`"
    } else {
        "not a value of apply-to="
    };
    let typed = rabbitmq_has("typed-apply-to", version);
    let choice = if typed {
        "`queues`, `classic_queues`, `quorum_queues`, `streams`, `exchanges` or `all`"
    } else {
        "`queues`, `exchanges` or `all`"
    };
    let fix = (newer && claim.apply_to.is_written()).then(|| Fix {
        title: "apply it to queues of every type".to_owned(),
        safe: false,
        edits: vec![(claim.apply_to.span(), "\"queues\"".to_owned())],
    });
    sink.finding(format!("policy `{}` applies to `{to}`, which RabbitMQ {version} does not know", claim.policy.value))
        .label(place(&claim.apply_to, claim.policy.span), text)
        .label(release, "the release")
        .note(note(form))
        .help(format!("write {choice}"))
        .help_in_files(format!("write {choice}"))
        .fix(fix)
        .emit();
}

/// Values of `apply-to` that came with 3.12.
const NEWER_TARGETS: [&str; 3] = ["classic_queues", "quorum_queues", "streams"];

fn accepts(version: Version, apply_to: &str) -> bool {
    match apply_to {
        "all" | "queues" | "exchanges" => true,
        newer => NEWER_TARGETS.contains(&newer) && rabbitmq_has("typed-apply-to", version),
    }
}

/// A release newer than the table may have keys that are not in it: then only what looks like a typing error is
/// reported.
fn unknown_key(sink: &mut Sink, written: &Spanned<String>, certain: bool, form: Form) {
    let key = written.value.as_str();
    let type_of_queue = key == "queue-type";
    let near = rabbitmq_policy_keys().near(key);
    if !certain && !type_of_queue && near.is_none() {
        return;
    }
    let help = match near {
        _ if type_of_queue => {
            "a policy cannot set the type of a queue: declare it (x-queue-type), or set default_queue_type".to_owned()
        }
        Some(known) => format!("did you mean `{known}`?"),
        None => "if a plugin brings the key, allow this rule at the policy".to_owned(),
    };
    sink.finding(format!("no release of RabbitMQ that hacc knows has the policy key `{key}`"))
        .level(if certain || type_of_queue { Level::Error } else { Level::Warning })
        .label(written.span, format!("not among the keys known on {}", rabbitmq_policy_keys().as_of))
        .note(note(form))
        .help(help.clone())
        .help_in_files(help)
        .emit();
}
