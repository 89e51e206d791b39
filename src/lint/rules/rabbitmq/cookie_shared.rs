use std::collections::BTreeMap;

use crate::lint::members::{list, place};
use crate::lint::secrets::Identity;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Component, Form, Id, System};

/// Two clusters with one Erlang cookie.
pub const RULE: Rule = Rule {
    name: "cookie-shared",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/cookie-shared.md"),
    check: Check::Both(check),
};

/// Leaves only clusters on machines that are certainly different ones. Two Compose files can describe the same cluster.
fn apart(system: &System, sharing: &mut BTreeMap<Id<Component>, Span>) {
    let host = |id: &Id<Component>| {
        let unit = system.components[*id].units.first()?;
        Some(system.units[*unit].host)
    };
    let Some(row) = sharing.keys().next().and_then(host).map(|host| system.hosts[host].row) else { return };
    let mut seen = rustc_hash::FxHashSet::default();
    sharing.retain(|id, _| host(id).is_some_and(|host| system.hosts[host].row == row && seen.insert(host)));
}

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut clusters: BTreeMap<Identity, BTreeMap<Id<Component>, Span>> = BTreeMap::new();
    for claim in system.cookies.values() {
        let Some(identity) = Identity::of(context, &claim.cookie, None) else { continue };
        let unit = &system.units[claim.unit];
        clusters
            .entry(identity)
            .or_default()
            .entry(unit.component)
            .or_insert_with(|| place(&claim.cookie, unit.name.span));
    }
    for mut sharing in clusters.into_values() {
        // Brokers with one cookie are often one cluster, although no file joins them.
        if system.form == Form::Files {
            sharing.retain(|id, _| system.components[*id].whole);
            apart(system, &mut sharing);
        }
        if sharing.len() < 2 {
            continue;
        }
        let name = |id: &Id<Component>| {
            let component = &system.components[*id];
            let host = component.units.first().map(|unit| &system.hosts[system.units[*unit].host].name.value);
            match host.filter(|_| system.form == Form::Files) {
                Some(host) => format!("`{}` of `{host}`", component.name.value),
                None => format!("`{}`", component.name.value),
            }
        };
        sink.finding(format!("{} share one Erlang cookie", list(sharing.keys().map(name))))
            .labels(sharing.iter().map(|(id, span)| (*span, format!("the cookie of {}", name(id)))))
            .note(
                "an attacker who controls one broker controls both clusters; and a broker that joins the other cluster \
                 by mistake loses its queues",
            )
            .help("give each cluster its own secret: secret \"NAME\" generate=32")
            .help_in_files("give each cluster its own cookie: 32 random letters and digits")
            .emit();
    }
}
