use std::collections::BTreeMap;

use crate::lint::member_values::{Comparable, lists};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::Agreement;

/// Members of a cluster with one value of something that each needs for itself.
pub const RULE: Rule = Rule {
    name: "members-share-value",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/members-share-value.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (kind, values) in lists(context.system, Agreement::Unique) {
        let mut by_value: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for member in &values {
            by_value.entry(member.value).or_default().push(member);
        }
        for (value, mut members) in by_value.into_iter().filter(|(_, members)| members.len() > 1) {
            let shown = if let Comparable::Text(text) = value { format!(", `{text}`") } else { String::new() };
            let message = format!("{} members of a cluster have the same {}{shown}", members.len(), kind.noun);
            members.sort_by_key(|member| member.span);
            let mut places: Vec<_> = members
                .chunk_by(|a, b| a.span == b.span)
                .map(|same| match same {
                    [only] => (only.span, format!("for `{}`", only.name)),
                    _ => (same[0].span, format!("for `{}` and {} more", same[0].name, same.len() - 1)),
                })
                .collect();
            // The first place is usually the original, and the others are copies.
            places.rotate_left(1);
            sink.finding(message).labels(places).consequence(&kind.consequence).emit();
        }
    }
}
