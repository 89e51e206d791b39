use crate::lint::haproxy::effects;
use crate::lint::{Check, Confidence, Context, Level, Rule, Sink};
use crate::system::line::haproxy::{Blind, HaproxyEffect};

/// A fetch that has no value when HAProxy chooses the backend.
pub const RULE: Rule = Rule {
    name: "condition-has-no-data",
    level: Level::Warning,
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
        };
        sink.finding("this condition has no data when HAProxy chooses the backend")
            .confidence(Confidence::Likely)
            .label(line.at, label)
            .note("some or all clients reach the default backend instead, or none")
            .help_in_files(help)
            .emit();
    }
}
