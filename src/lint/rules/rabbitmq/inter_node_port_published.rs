use std::collections::{BTreeMap, BTreeSet};

use crate::lint::guarded::between_brokers;
use crate::lint::members::{Places, few, names, place};
use crate::lint::proxies::Hops;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Form, Id, ListenClaim, ProxyClaim};

/// Ports by which brokers connect to each other, open to other machines.
pub const RULE: Rule = Rule {
    name: "inter-node-port-published",
    level: Level::Warning,
    category: Category::Hygiene,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/inter-node-port-published.md"),
    check: Check::Both(check),
};

const IN_FILES: &str = "remove it: brokers on one network reach each other without it";

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut hops = Hops::of(context);
    let proxies: rustc_hash::FxHashMap<Id<ListenClaim>, &ProxyClaim> =
        system.proxies.values().map(|proxy| (proxy.listen, proxy)).collect();
    // One line can apply to all nodes.
    let mut seen = BTreeSet::new();
    // In files, one habit is one finding.
    let mut alike: BTreeMap<&str, (&str, Places<'_>)> = BTreeMap::new();
    for claim in system.publishes.values() {
        let unit = &system.units[claim.unit];
        let own = &system.listens[claim.listen];
        let end = proxies.get(&claim.listen).and_then(|proxy| hops.end(proxy)).unwrap_or(own);
        let Some(what) = between_brokers(system, end) else { continue };
        // Brokers on several hosts may need the same port there. Under another number, they never find it.
        let same = own.port.known() == claim.port.known();
        if system.form == Form::Files && same {
            continue;
        }
        // With host networking, Docker ignores it, and another rule reports that.
        if unit.on_host_network
            || claim.bind.known().is_none_or(std::net::IpAddr::is_loopback)
            || !seen.insert(claim.span)
        {
            continue;
        }
        let through = if end.unit == claim.unit { String::new() } else { format!(", through `{}`", unit.name.value) };
        let (port, broker) = (&end.name, &system.units[end.unit].name.value);
        if system.form == Form::Files && end.unit == claim.unit {
            let (_, places) = alike.entry(port).or_insert_with(|| (what, Places::new()));
            places.add(place(&claim.bind, claim.span), broker);
            continue;
        }
        sink.finding(format!("port `{port}` of `{broker}` is open to other machines{through}"))
            .label(place(&claim.bind, claim.span), "not only on this machine")
            .note(format!(
                "{what}; and brokers on other hosts do not use it, because they connect to each other's own addresses"
            ))
            .help(
                "remove it: brokers on one network reach each other without it. Attach brokers on several hosts to a \
                 network without on=",
            )
            .help_in_files(IN_FILES)
            .emit();
    }
    for (port, (what, places)) in alike {
        sink.finding(format!("port `{port}` of {} is open to other machines", names(&places.distinct())))
            .labels(few(places.labels(|_| "not only on this machine".to_owned()).into_iter()))
            .note(format!("{what}; and brokers on other hosts never use this port: they expect its usual number"))
            .help_in_files(IN_FILES)
            .emit();
    }
}
