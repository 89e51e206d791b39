use crate::lint::member_values::{Comparable, lists};
use crate::lint::members::Disagreement;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Agreement;

/// Members of a cluster with different values of something that has to be equal.
pub const RULE: Rule = Rule {
    name: "members-differ",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/members-differ.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (kind, values) in lists(context.system, Agreement::Equal) {
        let word = |value: &Comparable<'_>| match value {
            Comparable::Text(text) => format!("`{text}`"),
            Comparable::Secret(_) if *value == values[0].value => format!("one {}", kind.noun),
            Comparable::Secret(_) => format!("another {}", kind.noun),
        };
        let Some(disagreement) = Disagreement::of(&values, word) else { continue };
        sink.finding(format!("the {} differs between the members of a cluster", kind.noun))
            .labels(disagreement.places)
            .consequence(&kind.consequence)
            .emit();
    }
}
