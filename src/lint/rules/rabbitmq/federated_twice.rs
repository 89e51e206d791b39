use std::collections::BTreeMap;

use rustc_hash::FxHashMap;

use crate::lint::links::{VhostName, federations};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};

/// Messages that reach a cluster directly, and again through a third one.
pub const RULE: Rule = Rule {
    name: "federated-twice",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/federated-twice.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let all = federations(system);
    let mut from: FxHashMap<VhostName<'_>, BTreeMap<VhostName<'_>, usize>> = FxHashMap::default();
    for (n, link) in all.iter().enumerate().filter(|(_, link)| !link.what.exchanges.is_empty()) {
        from.entry(link.home).or_default().insert(link.other, n);
    }
    for link in all.iter().filter(|link| !link.what.exchanges.is_empty()) {
        let hops = link.upstream.get("max-hops").filter(|hops| hops.value.whole().is_some_and(|hops| hops > 1));
        let (Some(hops), Some(direct), Some(further)) = (hops, from.get(&link.home), from.get(&link.other)) else {
            continue;
        };
        // A message does not come back to a cluster that it has passed.
        let Some((origin, n)) =
            direct.iter().find(|(origin, _)| **origin != link.home && further.contains_key(*origin))
        else {
            continue;
        };
        let name = |place: VhostName<'_>| &system.components[place.0].name.value;
        let (home, through, origin) = (name(link.home), name(link.other), name(*origin));
        sink.finding(format!("`{home}` gets messages of `{origin}` twice"))
            .label(hops.span, format!("also those that `{through}` got from `{origin}`"))
            .label(all[*n].upstream.name.span, "directly")
            .note("each queue that is bound to the federated exchange gets both copies")
            .help("leave max-hops= out: every cluster has a link to every other one")
            .emit();
    }
}
