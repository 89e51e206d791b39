use crate::lint::haproxy::effects;
use crate::lint::{Category, Check, Confidence, Context, Extent, Level, Proof, Rule, Sink};
use crate::system::line::haproxy::{Blind, HaproxyEffect};

/// A fetch that has no value when HAProxy evaluates its condition.
pub const RULE: Rule = Rule {
    name: "condition-has-no-data",
    level: Level::Warning,
    category: Category::Mistake,
    proof: Proof::Breaks(Extent::Section),
    from_absence: false,
    page: include_str!("../../../../docs/rules/condition-has-no-data.md"),
    check: Check::Files(check),
};

fn check(context: &Context<'_>, sink: &mut Sink) {
    for (line, effect) in effects(context) {
        let HaproxyEffect::ConditionFails(why) = effect else { continue };
        let (label, help) = match why {
            Blind::Decrypted => ("reads TLS that passes through, but this port decrypts it", "write `ssl_fc_sni`"),
            Blind::NotDecrypted => {
                ("needs `ssl` on the `bind` line", "write `req.ssl_sni`, with `tcp-request inspect-delay 5s`")
            }
            Blind::NotWaiting => (
                "in `mode tcp`, HAProxy does not wait for this data",
                "for HTTP, write `mode http`; for TLS, add `tcp-request inspect-delay 5s` and `tcp-request content accept if { req.ssl_hello_type 1 }`",
            ),
            Blind::RequestGone => (
                "reads the request, which is gone",
                "keep the value with `http-request set-var(txn.NAME)`, and test `var(txn.NAME)`",
            ),
        };
        let (when, note) = if *why == Blind::RequestGone {
            ("handles the response", "the ACL never matches, whatever the request was")
        } else {
            ("chooses the backend", "some or all clients reach the default backend instead, or none")
        };
        sink.finding(format!("this condition has no data when HAProxy {when}"))
            .confidence(Confidence::Likely)
            .label(line.at, label)
            .note(note)
            .help_in_files(help)
            .emit();
    }
}
