use crate::lint::haproxy::{effects, others};
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::haproxy::{HaproxyEffect, Stickiness};

/// Cookies and shared stick tables that do not lead a client back to its server.
pub const RULE: Rule = Rule {
    name: "stickiness-broken",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::OnlyErrors(Extent::File),
    from_absence: false,
    page: include_str!("../../../../docs/rules/stickiness-broken.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context) {
        let (message, label, other, help) = match effect {
            HaproxyEffect::NotSticky(Stickiness::NoCookie) => (
                "the servers have cookie values, but the backend sets no cookie",
                "ignored",
                "",
                "add `cookie SERVERID insert indirect nocache`, or remove the values",
            ),
            HaproxyEffect::NotSticky(Stickiness::NoValue) => (
                "this server has no cookie value",
                "without `cookie`",
                "needs a value at each server",
                "add `cookie NAME` to each server",
            ),
            HaproxyEffect::NotSticky(Stickiness::SameValue) => (
                "two servers have the same cookie value",
                "its clients move to the other server",
                "the same value",
                "give each server its own value",
            ),
            HaproxyEffect::NoLocalPeer => (
                "no peer has the name of this HAProxy",
                "HAProxy drops this section, and shares no stick table",
                "has another host name",
                "set `hostname:` of the service to the name of its `peer` line",
            ),
            _ => continue,
        };
        // Values without a cookie are usually left over from an example.
        let is_unused = matches!(effect, HaproxyEffect::NotSticky(Stickiness::NoCookie));
        sink.finding(message)
            .confidence(if is_unused { Confidence::Possible } else { Confidence::Likely })
            .label(line.at, label)
            .labels(others(line, &[other]))
            .note("a client can reach another server with its next request, and loses its session there")
            .help_in_files(help)
            .emit();
    }
}
