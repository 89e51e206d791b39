use std::net::IpAddr;

use rustc_hash::FxHashSet;

use crate::lint::balancers::teams;
use crate::lint::members::few;
use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::system::Fact;

/// Several balancers bind one address that no VIP has: at most one of them can have it.
pub const RULE: Rule = Rule {
    name: "bound-address-missing",
    level: Level::Error,
    page: include_str!("../../../../docs/rules/bound-address-missing.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let vips = context.system.vrrps.values().flat_map(|claim| &claim.vips);
    if vips.clone().any(|vip| vip.known().is_none()) {
        return;
    }
    let vips: FxHashSet<IpAddr> = vips.filter_map(Fact::known).copied().collect();
    for team in teams(context) {
        let Some((first, others)) = team.balancers.split_first() else { continue };
        for (ip, span) in first.binds.iter().filter(|(ip, _)| !vips.contains(*ip)) {
            let also: Vec<_> = others.iter().filter_map(|other| Some((*other.binds.get(ip)?, other.name))).collect();
            if also.is_empty() {
                continue;
            }
            sink.finding(format!("several balancers bind {ip}, but keepalived moves {}", team.vip))
                .confidence(Confidence::Likely)
                .label(*span, format!("`{}`", first.name))
                .labels(few(also.into_iter().map(|(span, name)| (span, format!("`{name}`")))))
                .label(team.at, "another address")
                .note("a proxy cannot bind an address that its machine does not have: it does not start")
                .help_in_files("write the address that keepalived has, or `*` for all addresses")
                .emit();
        }
    }
}
