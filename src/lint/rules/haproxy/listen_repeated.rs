use rustc_hash::{FxHashMap, FxHashSet};

use crate::lint::proxies::{component, program, proxies};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::{Program, ProxyClaim};

/// Two ports of one balancer that forward in the same way, each with its own checks.
pub const RULE: Rule = Rule {
    name: "listen-repeated",
    level: Level::Advice,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/listen-repeated.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut first: FxHashMap<String, &ProxyClaim> = FxHashMap::default();
    let balancing = || proxies(context).filter(|proxy| program(system, proxy.unit) == Program::Haproxy);
    let mut counts = vec![0_usize; system.components.len()];
    let of = |proxy: &ProxyClaim| system.units[proxy.unit].component.index();
    balancing().for_each(|proxy| counts[of(proxy)] += 1);
    let native: FxHashSet<_> =
        system.natives.iter().flat_map(|(unit, all)| all.iter().map(move |of| (*unit, &of.part))).collect();
    for proxy in balancing()
        .filter(|proxy| counts[of(proxy)] > 1 && !native.contains(&(proxy.unit, &system.listens[proxy.listen].name)))
    {
        let forward = &system.forwards[proxy.forward];
        let times = &proxy.timeouts;
        let servers =
            proxy.servers.iter().map(|server| (server.weight.known(), server.backup.known(), server.maxconn.known()));
        let key = format!(
            "{:?}",
            (
                system.units[proxy.unit].component,
                (&forward.to.value, forward.targets.first().and_then(|target| target.vip).map(|(ip, _)| ip)),
                forward.elsewhere.iter().map(|server| server.address.value).collect::<Vec<_>>(),
                (proxy.mode.known(), proxy.balance.known(), proxy.maxconn.known()),
                (proxy.accept_proxy.known(), proxy.send_proxy.known()),
                (proxy.tls.is_some(), proxy.send_tls.is_some(), proxy.server_name.known(), proxy.path.known()),
                (times.connect.known(), times.client.known(), times.server.known(), times.idle.known()),
                proxy.check.as_ref().map(|probe| (probe.kind.known(), probe.path.known())),
                servers.collect::<Vec<_>>(),
            )
        );
        let Some(before) = first.insert(key, proxy) else { continue };
        let (one, other) = (&system.listens[proxy.listen].name, &system.listens[before.listen].name);
        sink.finding(format!(
            "`{other}` and `{one}` of `{}` forward to the same servers in the same way",
            component(system, proxy.unit).name.value
        ))
        .label(forward.to.span, format!("`{one}`"))
        .label(system.forwards[before.forward].to.span, format!("`{other}`"))
        .confidence(Confidence::Likely)
        .note(
            "HAProxy checks the servers twice as often, and a later change at one port does not apply to the clients \
             of the other",
        )
        .help("keep one of them; one port can be published under several numbers")
        .emit();
    }
}
