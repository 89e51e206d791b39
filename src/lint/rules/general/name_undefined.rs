use std::collections::BTreeMap;

use rustc_hash::FxHashSet;

use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::suggest::closest;

/// A reference to a name that its closed scope does not define.
pub const RULE: Rule = Rule {
    name: "name-undefined",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: true,
    page: include_str!("../../../../docs/rules/name-undefined.md"),
    check: Check::Files(check),
};

/// Names of one scope that get a suggestion: each is compared with all definitions.
const MAX_SUGGESTIONS: usize = 20;

fn check(context: &Context<'_>, sink: &mut Sink) {
    for scope in &context.system.scopes {
        let names = || scope.defined.iter().map(|name| name.value.as_str());
        let defined: FxHashSet<&str> = names().collect();
        let mut undefined: BTreeMap<&str, Vec<Span>> = BTreeMap::new();
        for name in scope.used.iter().filter(|name| !defined.contains(name.value.as_str())) {
            undefined.entry(&name.value).or_default().push(name.span);
        }
        for (n, (name, mut places)) in undefined.into_iter().enumerate() {
            places.sort();
            places.dedup();
            let kind = scope.kind;
            let finding = sink
                .finding(format!("there is no {} `{name}` in {}", kind.noun, kind.scope))
                .labels(places.into_iter().map(|place| (place, "not defined".to_owned())))
                .consequence(&kind.consequence);
            match (n < MAX_SUGGESTIONS).then(|| closest(name, names())).flatten() {
                Some(meant) => {
                    finding.help_in_files(format!("did you mean `{meant}`? If not, {}", kind.consequence.help)).emit();
                }
                None => finding.emit(),
            }
        }
    }
}
