use crate::lint::brokers::release_for_values;
use crate::lint::policies::rejected;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::releases::{Key, rabbitmq_policy_keys};

/// A value in a policy that the broker rejects.
pub const RULE: Rule = Rule {
    name: "policy-value-invalid",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/policy-value-invalid.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    for claim in system.policies.values() {
        let Some(version) = release_for_values(system, claim.cluster) else { continue };
        for (key, value) in &claim.definition {
            let Key::Taken(taken) = rabbitmq_policy_keys().ask(&key.value, version) else { continue };
            let Some(wants) = taken.refuses(&value.value) else { continue };
            sink.finding(format!("`{}` is not a valid value for `{}`", value.value.line(), key.value))
                .label(value.span, format!("not {wants}"))
                .note(rejected(system.form))
                .help(format!("write {wants}"))
                .help_in_files(format!("write {wants}"))
                .emit();
        }
    }
}
