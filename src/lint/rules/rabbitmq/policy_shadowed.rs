use crate::lint::policies::{Plain, nested, plain};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// Two policies for the same names: one never applies, or the choice between them is not defined.
pub const RULE: Rule = Rule {
    name: "policy-shadowed",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/policy-shadowed.md"),
    check: Check::Both(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for policies in plain(context.system) {
        for inner in nested(&policies) {
            let priority = inner.policy.priority;
            // It never applies if for each kind another policy has the same or a higher priority.
            let over = inner.around.iter().map(|(_, outer)| outer.filter(|outer| outer.priority >= priority));
            let over: Option<Vec<_>> = over.collect();
            if let Some(outer) = over.as_ref().and_then(|over| over.first()) {
                report(inner.policy, outer, sink);
            }
        }
    }
}

fn report(inner: &Plain<'_>, outer: &Plain<'_>, sink: &mut Sink) {
    let (name, other) = (inner.name(), outer.name());
    let tie = inner.priority == outer.priority;
    let message = if tie {
        format!("policies `{name}` and `{other}` match the same names and have the same priority")
    } else {
        format!("policy `{name}` never applies: `{other}` has a higher priority and matches the same names")
    };
    let help =
        format!("give `{name}` a higher priority and all keys that its queues need: RabbitMQ does not merge policies");
    sink.finding(message)
        .label(inner.at(), format!("priority {}", inner.priority))
        .label(outer.at(), format!("`{other}`: priority {}", outer.priority))
        .note(if tie {
            "only one of them applies to a queue; which one is not defined, and can change with a restart"
        } else {
            "its keys have no effect: only the matching policy with the highest priority applies to a queue"
        })
        .help(help.clone())
        .help_in_files(help)
        .emit();
}
