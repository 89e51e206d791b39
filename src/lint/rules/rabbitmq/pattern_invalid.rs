use std::collections::BTreeSet;

use crate::lint::members::place;
use crate::lint::patterns::{fault, is_glob};
use crate::lint::policies::rejected;
use crate::lint::proxies::proxies;
use crate::lint::{Category, Check, Confidence, Context, Extent, Fix, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Form, StepClaim};

/// A regular expression that is invalid, or was meant as a shell pattern.
pub const RULE: Rule = Rule {
    name: "pattern-invalid",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/pattern-invalid.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.policies.values() {
        if let Some(pattern) = claim.pattern.known() {
            let whose = format!("policy `{}`", claim.policy.value);
            let note = rejected(system.form);
            judge(pattern, place(&claim.pattern, claim.policy.span), &whose, note, sink);
        }
    }
    for claim in system.users.values() {
        let Some(permission) = &claim.permission else { continue };
        for (what, pattern) in
            [("configure", &permission.configure), ("write", &permission.write), ("read", &permission.read)]
        {
            let whose = format!("`{what}=` of `{}`", claim.name.value);
            let note = match system.form {
                Form::Topology => "the broker rejects the permission in its definitions, and does not boot",
                Form::Files => {
                    "RabbitMQ rejects the permission: `rabbitmqctl` fails, and a broker that loads it with its \
                     definitions does not boot"
                }
            };
            judge(&pattern.value, pattern.span, &whose, note, sink);
        }
    }
    let mut seen = BTreeSet::new();
    for step in proxies(context).filter_map(|proxy| proxy.check.as_ref()).flat_map(|check| &check.asks.steps) {
        if let StepClaim::Expect(pattern, true) = step
            && fault(&pattern.value).is_some()
            && seen.insert(pattern.span)
        {
            judge(&pattern.value, pattern.span, "a check", "HAProxy refuses its configuration", sink);
        }
    }
}

fn judge(pattern: &str, at: Span, whose: &str, note: &str, sink: &mut Sink) {
    if let Some(fault) = fault(pattern) {
        let help = if pattern.starts_with('*') {
            "write \".*\" for any text: in a regular expression, `*` repeats the character before it"
        } else {
            "close the open bracket, or write a backslash before a character that stands for itself"
        };
        sink.finding(format!("the pattern of {whose} is not a valid regular expression"))
            .label(at, fault)
            .note(note.to_owned())
            .help(help)
            .help_in_files(help)
            .emit();
    } else if is_glob(pattern) {
        let right = format!("{}.*", pattern.trim_end_matches('$').trim_end_matches('*'));
        let right = if right.starts_with('^') { right } else { format!("^{right}") };
        sink.finding(format!("the pattern of {whose} repeats one character"))
            .level(Level::Warning)
            .confidence(Confidence::Likely)
            .label(at, "`*` repeats the character before it")
            .note(
                "it is a regular expression, not a shell pattern, and matches more names than those that begin like \
                 this",
            )
            .help(format!("write \"{right}\""))
            .help_in_files(format!("write `{right}`"))
            .fix(Some(Fix {
                title: "match all names that begin like this".to_owned(),
                safe: false,
                edits: vec![(at, format!("\"{right}\""))],
            }))
            .emit();
    }
}
