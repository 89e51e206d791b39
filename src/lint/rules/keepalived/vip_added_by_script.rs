use std::net::IpAddr;

use rustc_hash::FxHashMap;

use crate::lint::members::{name_of, place};
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;

/// A script that adds an address which keepalived manages.
pub const RULE: Rule = Rule {
    name: "vip-added-by-script",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/vip-added-by-script.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let mut vips: FxHashMap<IpAddr, (Span, &str)> = FxHashMap::default();
    for claim in system.vrrps.values() {
        for (vip, ip) in claim.vips.iter().chain(&claim.excluded).filter_map(|vip| Some((vip, *vip.known()?))) {
            vips.entry(ip).or_insert_with(|| (place(vip, claim.span), name_of(system, claim)));
        }
    }
    for added in system.added.values() {
        let ip = added.ip.value;
        let Some((vip, name)) = vips.get(&ip) else { continue };
        sink.finding(format!("a script adds VIP {ip}, which keepalived manages"))
            .label(added.ip.span, "added by hand, and never removed")
            .label(*vip, format!("a VIP of `{name}`"))
            .note(
                "two machines have the address after the next failover, and clients reach either of them: keepalived \
                 does not remove an address that it did not add",
            )
            .help_in_files("remove this command: keepalived adds the address to the machine that should have it")
            .emit();
    }
}
