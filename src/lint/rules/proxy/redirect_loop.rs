use rustc_hash::FxHashMap;

use crate::lint::proxies::proxies;
use crate::lint::{Category, Check, Context, Extent, Level, Proof, Rule, Sink};
use crate::source::Span;
use crate::system::{Id, ListenClaim, ProxyClaim};

/// Requests that were decrypted go to a port that only redirects to HTTPS.
pub const RULE: Rule = Rule {
    name: "redirect-loop",
    level: Level::Error,
    category: Category::Mistake,
    proof: Proof::Fatal(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/redirect-loop.md"),
    check: Check::Claims(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    let system = context.system;
    let redirects: FxHashMap<Id<ListenClaim>, &ProxyClaim> =
        system.proxies.values().filter_map(|proxy| Some((proxy.redirect?, proxy))).collect();
    for proxy in proxies(context).filter(|proxy| proxy.tls.is_some()) {
        let forward = &system.forwards[proxy.forward];
        let declared = forward.targets.iter().map(|target| (target.listen, forward.to.span));
        let elsewhere = forward.elsewhere.iter().filter_map(|server| Some((server.declared?, server.address.span)));
        let found: Option<(&ProxyClaim, Span)> =
            declared.chain(elsewhere).find_map(|(listen, at)| Some((*redirects.get(&listen)?, at)));
        let Some((to, at)) = found else { continue };
        let own = &system.listens[proxy.listen].name;
        sink.finding(format!("`{own}` decrypts requests, and forwards them to a port that redirects to HTTPS"))
            .label(at, "each answer is a redirect")
            .label(proxy.tls.as_ref().map_or(proxy.span, |tls| tls.span), "clients are already on HTTPS here")
            .note("browsers report too many redirects: they follow each one to this port again")
            .help(format!(
                "forward to `{}`, with `send-tls`, or directly to the servers; or remove `tls` here, to forward the \
                 encrypted bytes",
                system.listens[to.listen].name
            ))
            .emit();
    }
}
