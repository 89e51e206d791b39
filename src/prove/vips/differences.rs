//! Why two members of a VIP ignore each other's adverts.

use crate::source::Span;
use crate::system::{Fact, Value, VrrpClaim};

/// A setting that two members have to share, and do not.
pub(in crate::prove) struct Difference {
    /// Its name.
    pub what: &'static str,
    /// Where each member has it, and its value.
    pub places: [(Span, String); 2],
}

/// The first setting that keeps `one` and `other` from hearing each other, if it is known.
pub(in crate::prove) fn difference(one: &VrrpClaim, other: &VrrpClaim) -> Option<Difference> {
    let spans = [one.span, other.span];
    let second = one.version.known() != Some(&3);
    plain("VRID", &one.vrid, &other.vrid, spans)
        .or_else(|| plain("version of VRRP", &one.version, &other.version, spans))
        .or_else(|| sending(one, other))
        .or_else(|| plain("interval of adverts", &one.advert, &other.advert, spans).filter(|_| second))
        .or_else(|| password(one, other).filter(|_| second))
        .or_else(|| addresses(one, other))
}

fn place<T>(fact: &Fact<T>, declaration: Span) -> Span {
    let span = fact.span();
    if span.is_some() { span } else { declaration }
}

fn plain<T: PartialEq + ToString>(
    what: &'static str,
    one: &Fact<T>,
    other: &Fact<T>,
    spans: [Span; 2],
) -> Option<Difference> {
    let (first, second) = (one.known()?, other.known()?);
    let said = |value: &T| format!("{what} {}", value.to_string());
    let places = || [(place(one, spans[0]), said(first)), (place(other, spans[1]), said(second))];
    (first != second).then(|| Difference { what, places: places() })
}

/// By multicast, or to peers that are not the other member.
fn sending(one: &VrrpClaim, other: &VrrpClaim) -> Option<Difference> {
    let said = |claim: &VrrpClaim| {
        let place =
            claim.peers.first().map_or_else(|| place(&claim.unicast, claim.span), |peer| place(peer, claim.span));
        let peers: Vec<String> = claim.peers.iter().filter_map(Fact::known).map(ToString::to_string).collect();
        (place, if peers.is_empty() { "by multicast".to_owned() } else { format!("only to {}", peers.join(", ")) })
    };
    let misses = |from: &VrrpClaim, to: &VrrpClaim| {
        let ip = to.source.known();
        !from.peers.is_empty() && ip.is_some() && !from.peers.iter().any(|peer| peer.known() == ip)
    };
    let differs = one.peers.is_empty() != other.peers.is_empty() || misses(one, other) || misses(other, one);
    differs.then(|| Difference { what: "way of sending adverts", places: [said(one), said(other)] })
}

/// Passwords are never shown.
fn password(one: &VrrpClaim, other: &VrrpClaim) -> Option<Difference> {
    let said = |claim: &VrrpClaim| {
        let text = if claim.auth.stated().is_some() { "a password" } else { "no password" };
        (place(&claim.auth, claim.span), text.to_owned())
    };
    let same = match (&one.auth.value, &other.auth.value) {
        (Value::Known(one), Value::Known(other)) => one.bytes().take(8).eq(other.bytes().take(8)),
        (one, other) => one == other,
    };
    (!same).then(|| Difference { what: "password", places: [said(one), said(other)] })
}

fn addresses(one: &VrrpClaim, other: &VrrpClaim) -> Option<Difference> {
    let all = |claim: &VrrpClaim| {
        let mut all: Vec<_> = claim.vips.iter().filter_map(Fact::known).copied().collect();
        all.sort_unstable();
        all
    };
    let said = |claim: &VrrpClaim| {
        let text: Vec<String> = all(claim).iter().map(ToString::to_string).collect();
        (claim.vips.first().map_or(claim.span, |vip| place(vip, claim.span)), text.join(", "))
    };
    (all(one) != all(other)).then(|| Difference { what: "list of addresses", places: [said(one), said(other)] })
}
